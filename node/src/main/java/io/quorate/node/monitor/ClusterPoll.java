package io.quorate.node.monitor;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Answer;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes for their metrics, through the connections between nodes. Nothing is sent while
 * nobody looks, and at most one question a second to each node: all requests in this time share the
 * answers.
 *
 * <p>Each node has one second to answer. A node that did not answer last time is awaited for a
 * fifth of a second only, so that a dead node does not delay each request.
 *
 * <p>{@link #ask} may be called on any shard. Everything else belongs to the first shard.
 */
public final class ClusterPoll {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Enough for an answer from another continent. */
  private static final long SHORT_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A single slow answer is no problem. */
  private static final int SILENT_ROUNDS = 3;

  /** After this time without a request, silent nodes are awaited again. */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Environment environment;
  private final Shard shard;
  private final AdministeredNode node;
  private final OwnMetrics own;

  /** The number of rounds in a row that a node has not answered. */
  private final Map<UUID, Integer> silentRounds = new TreeMap<>();

  private long lastNanos;
  private @Nullable Round last;

  /**
   * The answer of a node.
   *
   * @param metrics null if it has refused
   * @param refusal the reason; empty if it has not refused
   */
  public record Heard(@Nullable ReportedMetrics metrics, String refusal) {}

  public ClusterPoll(Environment environment, AdministeredNode node, OwnMetrics own) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.node = node;
    this.own = own;
    this.lastNanos = environment.clock().nanos();
  }

  /** Answers the questions of other nodes. To be called before the messaging starts. */
  public void handleQuestions() {
    node.internode()
        .onRequest(
            Verb.METRICS,
            payload -> "",
            (from, epoch, deadline, nothing, reply) ->
                own.ask(metrics -> shard.execute(() -> answer(reply, metrics))));
  }

  private static void answer(Internode.Reply reply, ReportedMetrics metrics) {
    ByteBuf response = reply.begin(Internode.Status.OK, 1 << 10);
    metrics.write(response);
    reply.send(response);
  }

  /**
   * Asks all nodes.
   *
   * @param done gets a copy of the answers by host ID, on the first shard. Silent nodes are missing
   */
  public void ask(Consumer<Map<UUID, Heard>> done) {
    shard.execute(() -> {
      Round current = last;
      if (current == null || current.isOld()) {
        current = new Round();
        last = current;
        current.begin();
      }
      current.join(done);
    });
  }

  /** Returns the nodes that have not answered several rounds in a row. */
  public Set<UUID> silent() {
    Set<UUID> silent = new TreeSet<>();
    silentRounds.forEach((hostId, rounds) -> {
      if (rounds >= SILENT_ROUNDS) {
        silent.add(hostId);
      }
    });
    return silent;
  }

  /** One question to all nodes. */
  private final class Round {
    private final long beganNanos = environment.clock().nanos();
    private final Map<UUID, Heard> answers = new TreeMap<>();
    private final Set<UUID> awaited = new TreeSet<>();
    private final List<Consumer<Map<UUID, Heard>>> waiting = new ArrayList<>();
    private @Nullable Timer limit;
    private boolean isOver;

    void begin() {
      if (beganNanos - lastNanos > FORGET_NANOS) {
        silentRounds.clear();
      }
      lastNanos = beganNanos;
      awaited.add(node.hostId());
      own.ask(metrics -> shard.execute(() -> heard(node.hostId(), new Heard(metrics, ""))));
      for (NodeInfo info : node.metadata().members()) {
        UUID hostId = info.hostId();
        if (!hostId.equals(node.hostId())) {
          awaited.add(hostId);
          node.internode()
              .ask(
                  info.internode(),
                  Verb.METRICS,
                  beganNanos + PATIENCE_NANOS,
                  ReportedMetrics::read,
                  Answer.of(
                      metrics -> heard(hostId, new Heard(metrics, "")),
                      refusal -> refused(hostId, refusal.why())));
        }
      }
      limit = shard.schedule(PATIENCE_NANOS, this::end);
      if (!silentRounds.isEmpty()) {
        shard.schedule(SHORT_PATIENCE_NANOS, this::endIfComplete);
      }
    }

    boolean isOld() {
      return isOver && environment.clock().nanos() - beganNanos >= FRESH_NANOS;
    }

    void join(Consumer<Map<UUID, Heard>> done) {
      if (isOver) {
        done.accept(new TreeMap<>(answers));
      } else {
        waiting.add(done);
      }
    }

    private void refused(UUID hostId, String refusal) {
      // A node that is silent expires at the end of the round.
      if (environment.clock().nanos() - beganNanos < PATIENCE_NANOS) {
        heard(hostId, new Heard(null, refusal));
      }
    }

    private void heard(UUID hostId, Heard answer) {
      silentRounds.remove(hostId);
      answers.put(hostId, answer);
      awaited.remove(hostId);
      endIfComplete();
    }

    private void endIfComplete() {
      boolean isLate = environment.clock().nanos() - beganNanos >= SHORT_PATIENCE_NANOS;
      if (awaited.isEmpty() || (isLate && silentRounds.keySet().containsAll(awaited))) {
        end();
      }
    }

    private void end() {
      if (!isOver) {
        isOver = true;
        if (limit != null) {
          limit.cancel();
        }
        awaited.forEach(hostId -> silentRounds.merge(hostId, 1, Integer::sum));
        waiting.forEach(done -> done.accept(new TreeMap<>(answers)));
      }
    }
  }
}
