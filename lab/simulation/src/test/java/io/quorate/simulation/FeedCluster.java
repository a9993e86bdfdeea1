package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes A, B and C with all rows of {@code ks.t (k, v)}, and one consumer. A story holds back
 * single messages. There are no hints, and the table has no read repair.
 */
final class FeedCluster {
  static final String COMPLETE = "complete";
  static final String INCOMPLETE = "incomplete";

  final SimulatedWorld world = new SimulatedWorld(1);
  final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  final SimulatedHost a = cluster.hosts().get(0);
  final SimulatedHost b = cluster.hosts().get(1);
  final SimulatedHost c = cluster.hosts().get(2);
  final Map<Integer, Integer> copy = new TreeMap<>();
  byte @Nullable [] cursor;
  @Nullable String role;

  /** The selectors and the table of the consumer. The copy has the first and the last selector. */
  String source = "k, v FROM ks.t";

  /** The clause after the cursor. */
  String limit = "";

  /** The kind and the selected values of each change so far. */
  final List<String> changes = new ArrayList<>();

  /** The values of {@code [from]}, {@code [to]} and {@code [bounds]} so far. */
  final List<Object> bounds = new ArrayList<>();

  private final CqlClient client = new CqlClient(cluster);
  private final List<Gate> gates = new ArrayList<>();
  private String where = "";

  /** Holds back messages. */
  final class Gate {
    private final LostMessages.Rule rule;
    private final List<Runnable> held = new ArrayList<>();

    private Gate(LostMessages.Rule rule) {
      this.rule = rule;
    }

    /** Delivers the held messages, and holds no more. */
    void open() {
      lose();
      held.forEach(Runnable::run);
    }

    /** Loses the held messages, and holds no more. */
    void lose() {
      gates.remove(this);
    }
  }

  FeedCluster() {
    this(true, cluster -> {});
  }

  FeedCluster(boolean hasFeed, Consumer<SimulatedCluster> settings) {
    cluster.filterMessaging((host, real) ->
        new MessageTap(
            real,
            (to, message) -> {
              byte[] bytes = ByteBufUtil.getBytes(message);
              Runnable send = () -> real.send(to, Unpooled.wrappedBuffer(bytes));
              return holds(host, to.host(), message, () -> cluster.shard(host, 0).execute(send));
            }));
    hold((from, to, message) -> LostMessages.asks(message, Verb.HINT));
    settings.accept(cluster);
    cluster.startAll();
    execute(a, "CREATE KEYSPACE ks" + RaceCluster.replication(3));
    execute(
        a,
        "CREATE TABLE ks.t (k int PRIMARY KEY, v int) WITH read_repair = 'NONE' AND cdc = "
            + hasFeed);
    run(200);
  }

  private boolean holds(SimulatedHost from, String to, ByteBuf message, Runnable send) {
    for (Gate gate : gates) {
      if (gate.rule.loses(from.name(), to, message)) {
        return gate.held.add(send);
      }
    }
    return false;
  }

  Gate hold(LostMessages.Rule rule) {
    gates.add(new Gate(rule));
    return gates.getLast();
  }

  Gate hold(SimulatedHost receiver, Verb... verbs) {
    return hold(
        (from, to, message) -> to.equals(receiver.name()) && LostMessages.asks(message, verbs));
  }

  /** Lets a node seem to other coordinators as if it did not answer for its feed. */
  Gate silence(SimulatedHost host) {
    return hold(host, Verb.READ_FEED);
  }

  Gate holdReads(SimulatedHost host) {
    return hold(host, Verb.READ, Verb.READ_DIGEST, Verb.READ_RANGE);
  }

  void run(long millis) {
    world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  void await(BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      if (step == 120_000) {
        throw new IllegalStateException("the story does not go on");
      }
      run(1);
    }
  }

  /** Sends a statement. The result waits for its answer. */
  Supplier<Response> send(SimulatedHost via, String cql, QueryParameters parameters) {
    List<Response> answers = new ArrayList<>();
    client.send(via, cql.contains("CHANGES") ? role : null, cql, parameters, answers::add);
    return () -> {
      await(() -> !answers.isEmpty());
      return answers.getFirst();
    };
  }

  List<String> execute(SimulatedHost via, String cql) {
    return RaceCluster.lines(send(via, cql, QueryParameters.of(ConsistencyLevel.QUORUM)).get());
  }

  Supplier<Response> beginWrite(SimulatedHost via, int k, int v, ConsistencyLevel level) {
    return send(
        via,
        "UPDATE ks.t USING TIMEOUT 5s SET v = " + v + " WHERE k = " + k,
        QueryParameters.of(level));
  }

  /** Writes a row through A, on all replicas but one. */
  void writeWithout(SimulatedHost missing, int k, int v) {
    Gate gate = hold(missing, Verb.MUTATION);
    RaceCluster.lines(beginWrite(a, k, v, ConsistencyLevel.QUORUM).get());
    run(50);
    gate.lose();
  }

  /** Lets the consumer follow only one row from now on. */
  void follow(int k) {
    where = " WHERE token(k) >= %d AND token(k) <= %1$d".formatted(KeyedTables.token(k));
  }

  /** Applies one page to the copy. Returns {@link #COMPLETE}, {@link #INCOMPLETE} or the error. */
  String page(SimulatedHost via) {
    BoundValues values = BoundValues.of(Collections.singletonList(cursor));
    String cql = "SELECT " + source + where + " CHANGES AFTER ?" + limit;
    Response response = send(via, cql, QueryParameters.of(ConsistencyLevel.ONE, values)).get();
    if (response instanceof Response.Failure failure) {
      return failure.message();
    }
    List<List<Object>> rows = CqlClient.values((Response.Rows) response);
    List<Object> end = rows.removeLast();
    int added = 0;
    while (!(end.get(added) instanceof ByteBuffer)) {
      added++;
    }
    for (List<Object> row : rows) {
      List<Object> change = row.subList(0, added);
      changes.add(change.toString());
      row.subList(added + 2, row.size()).stream().filter(Objects::nonNull).forEach(bounds::add);
      copy.compute((Integer) row.get(1), (k, before) -> (Integer) change.getLast());
    }
    cursor = ((ByteBuffer) end.get(added)).array();
    return (Boolean) end.get(added + 1) ? COMPLETE : INCOMPLETE;
  }

  /** Requests a few pages. Returns the last outcome: only it can be other than incomplete. */
  String pages(SimulatedHost via) {
    String outcome = page(via);
    for (int i = 0; i < 4 && outcome.equals(INCOMPLETE); i++) {
      outcome = page(via);
    }
    return outcome;
  }

  void catchUp(SimulatedHost via) {
    assertThat(pages(via)).isEqualTo(COMPLETE);
  }

  void start(SimulatedHost... hosts) {
    List.of(hosts).forEach(cluster::start);
    await(() -> List.of(hosts).stream().allMatch(cluster::serves));
    run(3_000);
  }

  SimulatedHost join() {
    cluster.serving().forEach(this::flush);
    SimulatedHost added = cluster.addHost();
    cluster.start(added);
    await(() -> cluster.serves(added) && !cluster.metadata().isChanging());
    run(200);
    return added;
  }

  boolean owns(SimulatedHost host, int k) {
    return cluster.metadata().replicas("ks", KeyedTables.token(k)).stream()
        .anyMatch(node -> node.internode().host().equals(host.name()));
  }

  void flush(SimulatedHost host) {
    cluster.node(host).engine().flushAll(Callback.ended(() -> {}));
    run(200);
  }

  static List<Path> files(SimulatedHost host, String pattern) {
    return host.disk().files().stream()
        .filter(file -> file.toString().matches(pattern))
        .sorted()
        .toList();
  }

  static List<Path> entryFiles(SimulatedHost host) {
    return files(host, ".*/tables/" + InternalTable.FEED.id() + "/.*[.]sst");
  }

  /** Damages all entries of a node, and lets it find that. */
  void damageEntries(SimulatedHost host) throws IOException {
    flush(host);
    host.kill();
    assertThat(entryFiles(host)).isNotEmpty();
    for (Path file : entryFiles(host)) {
      host.disk().flipBit(file, 80);
    }
    start(host);
    cluster
        .node(host)
        .engine()
        .maintenance()
        .verify(InternalTable.FEED.id(), Callback.ended(() -> {}));
    run(8_000);
  }
}
