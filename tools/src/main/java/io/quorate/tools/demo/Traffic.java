package io.quorate.tools.demo;

import io.quorate.client.ConnectionError;
import io.quorate.client.RequestError;
import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Quorate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client of the playground, and the outcomes of its requests in the last minute.
 *
 * <p>The client has a row for each node. In each turn, it writes a higher number to the row of a
 * node through that node, and then reads the row of the next node. A read is stale if it returns
 * less than a write that was acknowledged before the read began.
 *
 * <p>Safe for concurrent use, with one thread for each node.
 */
final class Traffic {
  static final int HISTORY_SECONDS = 60;

  enum Outcome {
    FRESH,
    STALE,
    REFUSED,
    /** The request has timed out. A write may or may not have taken effect. */
    UNKNOWN;

    static Outcome of(RuntimeException failure) {
      return failure instanceof RequestError error
          ? switch (error.code()) {
            case READ_TIMEOUT, WRITE_TIMEOUT, CAS_WRITE_UNKNOWN -> UNKNOWN;
            default -> REFUSED;
          }
          : UNKNOWN;
    }
  }

  /** A request that ended in the given second of the playground. */
  record Sample(long second, Outcome outcome, long micros) {}

  /** The last turn at a node. It has an error if one of its requests failed. */
  record Turn(int node, @Nullable String error) {}

  record View(String name, List<Sample> samples, List<Turn> turns) {}

  private final String name;
  private final @Nullable ConsistencyLevel level;
  private final List<PlaygroundNode> nodes;
  private final LongSupplier second;
  private final AtomicLong lastValue = new AtomicLong();
  private final Map<PlaygroundNode, Long> acknowledged = new ConcurrentHashMap<>();
  private final Map<PlaygroundNode, Turn> turns = new ConcurrentHashMap<>();
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * @param level null for the client that changes the schema
   */
  Traffic(@Nullable ConsistencyLevel level, List<PlaygroundNode> nodes, LongSupplier second) {
    this.name = level == null ? "schema" : level.name();
    this.level = level;
    this.nodes = nodes;
    this.second = second;
  }

  void takeTurn(PlaygroundNode node) {
    if (!node.isRunning()) {
      turns.remove(node);
      return;
    }
    String error = level == null ? measure(() -> changeSchema(node)) : writeAndRead(node, level);
    turns.put(node, new Turn(node.number(), error));
  }

  private @Nullable String writeAndRead(PlaygroundNode node, ConsistencyLevel level) {
    String writeError = measure(() -> write(node, level));
    String readError = measure(() -> read(node, level));
    return writeError == null ? readError : writeError;
  }

  private Outcome changeSchema(PlaygroundNode node) {
    long value = lastValue.incrementAndGet();
    node.execute(Statement.of("ALTER TABLE traffic.changing WITH comment = '" + value + "'"));
    return Outcome.FRESH;
  }

  private Outcome write(PlaygroundNode node, ConsistencyLevel level) {
    long value = lastValue.incrementAndGet();
    String update = "UPDATE traffic.numbers SET value = ? WHERE key = ?";
    node.execute(
        level.isSerial()
            ? Statement.of(update + " IF value != -1", value, key(node))
                .withConsistency(ConsistencyLevel.QUORUM)
            : Statement.of(update, value, key(node)).withConsistency(level));
    acknowledged.put(node, value);
    return Outcome.FRESH;
  }

  private Outcome read(PlaygroundNode node, ConsistencyLevel level) {
    PlaygroundNode writer = nodes.get(node.number() % nodes.size());
    long expected = acknowledged.getOrDefault(writer, 0L);
    Statement select = Statement.of("SELECT value FROM traffic.numbers WHERE key = ?", key(writer));
    Row row = node.execute(select.withConsistency(level)).first();
    return (row == null ? 0 : row.getLong("value")) < expected ? Outcome.STALE : Outcome.FRESH;
  }

  private String key(PlaygroundNode writer) {
    return name + writer.number();
  }

  /** Records the outcome of a request, and returns its error. */
  private @Nullable String measure(Supplier<Outcome> request) {
    long beginNanos = System.nanoTime();
    try {
      add(request.get(), beginNanos);
      return null;
    } catch (RequestError | ConnectionError e) {
      add(Outcome.of(e), beginNanos);
      return Quorate.describe(e);
    } catch (CommandFailed notSent) {
      return null; // the node was stopped during this turn
    }
  }

  private synchronized void add(Outcome outcome, long beginNanos) {
    long now = second.getAsLong();
    samples.add(new Sample(now, outcome, (System.nanoTime() - beginNanos) / 1_000));
    while (samples.getFirst().second() < now - HISTORY_SECONDS) {
      samples.removeFirst();
    }
  }

  synchronized View view() {
    return new View(
        name,
        List.copyOf(samples),
        nodes.stream()
            .filter(PlaygroundNode::isRunning)
            .flatMap(node -> Stream.ofNullable(turns.get(node)))
            .toList());
  }
}
