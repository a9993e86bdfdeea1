package io.quorate.lab.demo;

import io.quorate.client.ConnectionException;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Statement;
import io.quorate.lab.demo.PlaygroundNode.Version;
import io.quorate.lab.demo.PlaygroundRing.RowKey;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of the playground, and finds their messages in their traces. Safe for
 * concurrent use.
 */
record TracedRequests(Playground playground) {
  enum Outcome {
    DONE,
    /** The request has had no effect. */
    REFUSED,
    /** The table was created before. */
    EXISTS,
    /** The request has timed out. A change may or may not have taken effect. */
    UNKNOWN;

    static Outcome of(ServerException error) {
      return switch (error.code()) {
        case READ_TIMEOUT, WRITE_TIMEOUT -> UNKNOWN;
        case ALREADY_EXISTS -> EXISTS;
        default -> REFUSED;
      };
    }
  }

  /** The things that a coordinator does with a replica, or hears from it. */
  enum Kind {
    ASK,
    ANSWER,
    /** The coordinator has stopped waiting for this replica, and may ask another one. */
    LATE,
    REPAIR,
    /** The consistency level is reached. The node of this step is the coordinator. */
    ENOUGH
  }

  record Step(Kind kind, String node) {}

  /**
   * @param version the version that a read has returned, or a write has stored
   * @param millis the time until the client had its answer
   */
  record Result(
      Outcome outcome, @Nullable String error, Version version, long millis, List<Step> steps) {}

  private static final Map<Kind, Pattern> ACTIVITIES =
      Map.of(
          Kind.ASK, Pattern.compile("asking (\\S+) "),
          Kind.ANSWER, Pattern.compile("(\\S+) has (?:stored|sent)"),
          Kind.LATE, Pattern.compile("(\\S+) is late"),
          Kind.REPAIR, Pattern.compile("read repair: sending (\\S+) "));

  private static final Duration LATE_ANSWER_LIMIT = Duration.ofSeconds(3);
  private static final long TRACE_POLL_MILLIS = 30;

  Result write(String node, RowKey row, long value, ConsistencyLevel level) {
    PlaygroundRing ring = playground.ring();
    Result result = send(node, row.update(value).withConsistency(level));
    Version stored =
        result.steps().stream()
            .filter(step -> step.kind() == Kind.ANSWER)
            .map(step -> ring.node(step.node()).copy(row.select()))
            .filter(copy -> copy != null && copy.value() == value)
            .findFirst()
            .orElse(new Version(value, 0));
    if (result.outcome() != Outcome.REFUSED) {
      ring.sent().add(row, new SentRequests.Write(stored, result.outcome() == Outcome.DONE));
    }
    return new Result(result.outcome(), result.error(), stored, result.millis(), result.steps());
  }

  Result read(String node, RowKey row, ConsistencyLevel level) {
    return send(node, row.select().withConsistency(level));
  }

  /** The result has no steps, because the messages of Raft are in no trace. */
  Result createTable(String node, String table) {
    Result result =
        send(node, Statement.of("CREATE TABLE shop." + table + " (key text PRIMARY KEY)"));
    if (result.outcome() != Outcome.REFUSED) {
      playground.ring().sent().addTable(table);
    }
    return result;
  }

  private Result send(String node, Statement statement) {
    PlaygroundRing ring = playground.ring();
    long startNanos = System.nanoTime();
    Outcome outcome = Outcome.DONE;
    String error = null;
    Row row = null;
    UUID trace = null;
    try {
      ResultPage page = ring.node(node).execute(statement.withTracing());
      row = page.first();
      trace = page.traceId();
    } catch (ServerException e) {
      outcome = Outcome.of(e);
      error = ErrorText.describe(e);
      trace = e.traceId();
    } catch (ConnectionException e) {
      outcome = Outcome.UNKNOWN;
      error = ErrorText.describe(e);
    }
    long millis = (System.nanoTime() - startNanos) / 1_000_000;
    return new Result(outcome, error, Version.of(row), millis, allSteps(ring, node, trace));
  }

  /** Replicas may answer after the client has its answer. Waits for those that can. */
  private List<Step> allSteps(PlaygroundRing ring, String coordinator, @Nullable UUID trace) {
    if (trace == null) {
      return List.of();
    }
    long deadline = System.nanoTime() + LATE_ANSWER_LIMIT.toNanos();
    while (true) {
      List<Step> steps = steps(ring, coordinator, trace);
      boolean isComplete =
          steps.stream()
              .filter(step -> step.kind() == Kind.ASK)
              .map(Step::node)
              .filter(node -> ring.node(node).isRunning() && !playground.isCut(coordinator, node))
              .allMatch(node -> steps.contains(new Step(Kind.ANSWER, node)));
      if (isComplete || System.nanoTime() - deadline > 0) {
        return steps;
      }
      Pause.millis(TRACE_POLL_MILLIS);
    }
  }

  private static List<Step> steps(PlaygroundRing ring, String coordinator, UUID trace) {
    Statement events =
        Statement.of("SELECT activity FROM system_traces.events WHERE session_id = " + trace);
    List<Step> steps = new ArrayList<>();
    for (Row event : ring.node(coordinator).execute(events.withConsistency(ConsistencyLevel.ONE))) {
      String activity = String.valueOf(event.getString("activity"));
      if (activity.startsWith("this node alone")) {
        steps.add(new Step(Kind.ASK, coordinator));
        steps.add(new Step(Kind.ANSWER, coordinator));
      } else if (activity.startsWith("enough replicas")) {
        steps.add(new Step(Kind.ENOUGH, coordinator));
      }
      ACTIVITIES.forEach((kind, pattern) -> {
        Matcher matcher = pattern.matcher(activity);
        if (matcher.lookingAt()) {
          steps.add(new Step(kind, ring.nameOf(matcher.group(1))));
        }
      });
    }
    return steps;
  }
}
