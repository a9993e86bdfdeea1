package io.quorate.node.monitor;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Answer;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.api.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
 * Asks all nodes for one kind of metrics, through the connections between nodes. Nothing is sent
 * while nobody looks, and at most one question a second to each node: all requests in this time
 * share the answers.
 *
 * <p>Each node has one second to answer. A node that did not answer last time is awaited for a
 * fifth of a second only, so that a dead node does not delay each request.
 *
 * <p>{@link #ask} may be called on any shard. Everything else belongs to the first shard.
 *
 * @param <T> the record with which a node answers. A message has it as {@link Json}
 */
public final class ClusterPoll<T> {
  private static final int MAX_BYTES = 1 << 20;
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
  private final Verb verb;
  private final Class<T> type;
  private final Consumer<Consumer<T>> own;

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
  public record Heard<T>(@Nullable T metrics, String refusal) {}

  /**
   * @param own collects the metrics of this node, and passes them to its argument on any thread
   */
  ClusterPoll(
      Environment environment,
      AdministeredNode node,
      Verb verb,
      Class<T> type,
      Consumer<Consumer<T>> own) {
    this.verb = verb;
    this.type = type;
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.node = node;
    this.own = own;
    this.lastNanos = environment.clock().nanos();
  }

  /** Returns a poll for the metrics of the overview. */
  public static ClusterPoll<ReportedMetrics> ofMetrics(
      Environment environment, AdministeredNode node, OwnMetrics own) {
    return new ClusterPoll<>(environment, node, Verb.METRICS, ReportedMetrics.class, own::ask);
  }

  /** Answers the questions of other nodes. To be called before the messaging starts. */
  public void handleQuestions() {
    node.internode()
        .onRequest(
            verb,
            payload -> "",
            (from, epoch, deadline, nothing, reply) ->
                own.accept(metrics -> shard.execute(() -> answer(reply, metrics))));
  }

  private void answer(Internode.Reply reply, T metrics) {
    ByteBuf response = reply.begin(Internode.Status.OK, 1 << 10);
    response.writeCharSequence(Json.write(metrics), StandardCharsets.UTF_8);
    reply.send(response);
  }

  /**
   * @throws IllegalArgumentException if the bytes are not a valid record of this type
   */
  static <T> T read(ByteBuf in, Class<T> type) {
    if (in.readableBytes() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "metrics of " + in.readableBytes() + " bytes are too long");
    }
    try {
      return Json.read(in.readString(in.readableBytes(), StandardCharsets.UTF_8), type);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * Asks all nodes.
   *
   * @param done gets a copy of the answers by host ID, on the first shard. Silent nodes are missing
   */
  public void ask(Consumer<Map<UUID, Heard<T>>> done) {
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
    private final Map<UUID, Heard<T>> answers = new TreeMap<>();
    private final Set<UUID> awaited = new TreeSet<>();
    private final List<Consumer<Map<UUID, Heard<T>>>> waiting = new ArrayList<>();
    private @Nullable Timer limit;
    private boolean isOver;

    void begin() {
      if (beganNanos - lastNanos > FORGET_NANOS) {
        silentRounds.clear();
      }
      lastNanos = beganNanos;
      awaited.add(node.hostId());
      own.accept(metrics -> shard.execute(() -> heard(node.hostId(), new Heard<>(metrics, ""))));
      for (NodeInfo info : node.metadata().members()) {
        UUID hostId = info.hostId();
        if (!hostId.equals(node.hostId())) {
          awaited.add(hostId);
          node.internode()
              .ask(
                  info.internode(),
                  verb,
                  beganNanos + PATIENCE_NANOS,
                  payload -> read(payload, type),
                  Answer.of(
                      metrics -> heard(hostId, new Heard<>(metrics, "")),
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

    void join(Consumer<Map<UUID, Heard<T>>> done) {
      if (isOver) {
        done.accept(new TreeMap<>(answers));
      } else {
        waiting.add(done);
      }
    }

    private void refused(UUID hostId, String refusal) {
      // A node that is silent expires at the end of the round.
      if (environment.clock().nanos() - beganNanos < PATIENCE_NANOS) {
        heard(hostId, new Heard<>(null, refusal));
      }
    }

    private void heard(UUID hostId, Heard<T> answer) {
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
