package io.quorate.tools.demo;

import io.quorate.client.ConnectionError;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Quorate;
import io.quorate.tools.demo.Traffic.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A traced write and a traced read of one key, with an explanation of the result. The explanation
 * takes the replicas from the traces. Safe for concurrent use.
 */
final class QuorumExperiment {
  /**
   * @param n the number of replicas
   * @param w the number of replicas that the write waits for
   * @param r the number of replicas that the read waits for
   */
  record Choice(String key, int n, int w, int r) {
    Choice {
      if (w > n || r > n) {
        throw new CommandFailed("R and W cannot be greater than N");
      }
    }
  }

  /** An event of a trace. It has a sender and a receiver if it is a request or an answer. */
  record Step(int micros, String text, @Nullable Integer from, @Nullable Integer to) {}

  /**
   * @param answered the replicas that answered before the coordinator had enough answers
   * @param value the value that was written or read; 0 if the read found no row
   */
  record Traced(
      int coordinator,
      List<Step> steps,
      Set<Integer> answered,
      long value,
      @Nullable String error) {}

  record Report(Traced write, Traced read, Outcome outcome, String explanation) {}

  /**
   * The value that one replica stores.
   *
   * @param value 0 if the replica has no row; null if it does not answer
   */
  record Copy(int node, @Nullable Long value) {}

  private static final List<ConsistencyLevel> LEVELS =
      List.of(ConsistencyLevel.ONE, ConsistencyLevel.TWO, ConsistencyLevel.THREE);
  private static final Pattern REQUEST = Pattern.compile("(?:asking|.*: sending) node (\\d)");
  private static final Pattern ANSWER = Pattern.compile("node (\\d) has (?:stored|sent)");

  private final List<PlaygroundNode> nodes;

  /** Starts high, so that nobody takes a value for the number of a node. */
  private final AtomicLong lastValue = new AtomicLong(100);

  QuorumExperiment(List<PlaygroundNode> nodes) {
    this.nodes = nodes;
  }

  /** Returns the keyspace that has n replicas of each row. */
  static String keyspace(int n) {
    return "copies" + n;
  }

  Report run(Choice choice, PlaygroundNode writer, PlaygroundNode reader) {
    String table = keyspace(choice.n()) + ".numbers";
    long value = lastValue.incrementAndGet();
    Statement update =
        Statement.of("UPDATE " + table + " SET value = ? WHERE key = ?", value, choice.key());

    // The read follows the write at once. The traces are fetched afterwards.
    Sent written = send(writer, update, choice.w());
    Sent found = send(reader, select(choice.key(), choice.n()), choice.r());

    return explain(
        choice, trace(writer, written, value), trace(reader, found, valueOf(found.row())));
  }

  /** Asks a replica for its own value. At ONE, a replica asks no other node, and repairs none. */
  static Copy copy(PlaygroundNode replica, String key, int n) {
    try {
      Statement select = select(key, n).withConsistency(ConsistencyLevel.ONE);
      return new Copy(replica.number(), valueOf(replica.execute(select).first()));
    } catch (CommandFailed | RequestError | ConnectionError noAnswer) {
      return new Copy(replica.number(), null);
    }
  }

  /** Reads a key from all replicas. Read repair updates those that are behind. */
  static long readAll(PlaygroundNode reader, String key, int n) {
    return valueOf(reader.execute(select(key, n).withConsistency(ConsistencyLevel.ALL)).first());
  }

  private static Statement select(String key, int n) {
    return Statement.of("SELECT value FROM " + keyspace(n) + ".numbers WHERE key = ?", key);
  }

  private static long valueOf(@Nullable Row row) {
    return row == null ? 0 : row.getLong("value");
  }

  private record Sent(@Nullable UUID traceId, @Nullable Row row, @Nullable String error) {}

  private static Sent send(PlaygroundNode node, Statement statement, int replicas) {
    try {
      ResultPage page =
          node.execute(statement.withConsistency(LEVELS.get(replicas - 1)).withTracing());
      return new Sent(page.traceId(), page.first(), null);
    } catch (RequestError e) {
      return new Sent(e.traceId(), null, Quorate.describe(e));
    } catch (ConnectionError e) {
      return new Sent(null, null, Quorate.describe(e));
    }
  }

  private Traced trace(PlaygroundNode coordinator, Sent sent, long value) {
    List<Step> steps = new ArrayList<>();
    if (sent.traceId() != null) {
      String events = "SELECT * FROM system_traces.events WHERE session_id = " + sent.traceId();
      for (Row event :
          coordinator.execute(Statement.of(events).withConsistency(ConsistencyLevel.ONE))) {
        String text = withNodeNames(String.valueOf(event.getString("activity")));
        steps.add(step(coordinator.number(), event.getInt("source_elapsed"), text));
      }
    }
    Set<Integer> answered = new TreeSet<>();
    for (Step step : steps) {
      Matcher answer = ANSWER.matcher(step.text());
      if (answer.lookingAt()) {
        answered.add(Integer.valueOf(answer.group(1)));
      } else if (step.text().startsWith("this node alone")) {
        answered.add(coordinator.number());
      } else if (step.text().startsWith("enough replicas")) {
        break;
      }
    }
    return new Traced(coordinator.number(), steps, answered, value, sent.error());
  }

  private String withNodeNames(String activity) {
    String text = activity;
    for (PlaygroundNode node : nodes) {
      String address = node.config().broadcastAddress() + ":" + node.config().internodePort();
      text = text.replace(address, "node " + node.number());
    }
    return text;
  }

  private static Step step(int coordinator, int micros, String text) {
    Matcher request = REQUEST.matcher(text);
    if (request.lookingAt()) {
      return new Step(micros, text, coordinator, Integer.valueOf(request.group(1)));
    }
    if (text.startsWith("this node")) {
      return new Step(micros, text, coordinator, coordinator);
    }
    Matcher answer = ANSWER.matcher(text);
    return answer.lookingAt()
        ? new Step(micros, text, Integer.valueOf(answer.group(1)), coordinator)
        : new Step(micros, text, null, null);
  }

  private static Report explain(Choice choice, Traced write, Traced read) {
    if (write.error() != null || read.error() != null) {
      String text =
          write.error() != null
              ? "The write was not acknowledged: node %d did not get answers from W = %d replicas."
                      .formatted(write.coordinator(), choice.w())
                  + " If it timed out, some replicas may have stored it all the same."
              : "The read failed: node %d did not get answers from R = %d replicas."
                      .formatted(read.coordinator(), choice.r())
                  + " The client gets an error, not an old value.";
      return new Report(write, read, Outcome.REFUSED, text);
    }
    boolean isFresh = read.value() >= write.value();
    boolean mustOverlap = choice.r() + choice.w() > choice.n();
    String facts =
        "The read was %s. The write of %d was acknowledged by %s. The read was answered by %s and found %s. "
            .formatted(
                isFresh ? "fresh" : "stale",
                write.value(),
                names(write.answered()),
                names(read.answered()),
                read.value() == 0 ? "no row" : Long.toString(read.value()));
    String sum =
        "R + W = %d is %sgreater than N = %d, so "
            .formatted(choice.r() + choice.w(), mustOverlap ? "" : "not ", choice.n());
    String reason;
    if (mustOverlap) {
      reason = "every read asks at least one replica that has the write.";
    } else if (!isFresh) {
      reason = "a read can miss all replicas that have the write. This read missed them.";
    } else if (Collections.disjoint(write.answered(), read.answered())) {
      reason = "this was luck: the write reached a further replica before the read did.";
    } else {
      reason = "this was luck: the read happened to ask a replica that acknowledged the write.";
    }
    return new Report(write, read, isFresh ? Outcome.FRESH : Outcome.STALE, facts + sum + reason);
  }

  private static String names(Set<Integer> numbers) {
    String list = numbers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return (numbers.size() == 1 ? "node " : "nodes ") + list.replaceFirst(", (\\d)$", " and $1");
  }
}
