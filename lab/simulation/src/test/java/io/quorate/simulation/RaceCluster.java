package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Wire;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepCodec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Seven simulated nodes whose messages a {@link TransactionRace} holds back and lets pass. The
 * tables {@code ks.a} and {@code ks.b} have one row each, with {@code n = 0}. Three nodes are the
 * replicas of the first row, three are those of the second, and the last one coordinates.
 */
final class RaceCluster {
  private static final int REQUEST_HEADER_BYTES = 22;
  private static final int PREPARE = 1;

  final SimulatedWorld world = new SimulatedWorld(1);
  final SimulatedCluster cluster = new SimulatedCluster(world, 7);
  final Row a;
  final Row b;
  final SimulatedHost coordinator;
  private final List<Gate> gates = new ArrayList<>();
  private final CqlClient client = new CqlClient(cluster);

  /**
   * A row with its partition.
   *
   * @param replicas the first one is the proposer
   */
  record Row(String table, UUID tableId, int key, int number, List<SimulatedHost> replicas) {
    /** Returns another row of the same partition. */
    Row next() {
      return new Row(table, tableId, key, number + 1, replicas);
    }

    SimulatedHost proposer() {
      return replicas.getFirst();
    }

    String where() {
      return " WHERE k = " + key + " AND c = " + number;
    }

    String select() {
      return "SELECT n FROM " + table + where();
    }

    String set(String assignment) {
      return "UPDATE " + table + " SET " + assignment + where();
    }

    String increment() {
      return set("n = n + 1");
    }
  }

  /**
   * A message between two nodes.
   *
   * @param table of a message to a proposer or an acceptor; else null
   * @param step null if it is no step of a transaction
   * @param isPrepare whether it begins a ballot
   */
  record Message(
      SimulatedHost sender,
      String receiver,
      @Nullable UUID table,
      @Nullable Step step,
      boolean isPrepare,
      Runnable send) {
    boolean is(Class<? extends Step> kind) {
      return kind.isInstance(step);
    }

    boolean is(Class<? extends Step> kind, Row row) {
      return is(kind) && row.tableId().equals(table);
    }

    boolean isPaxos(Row row) {
      return step == null && row.tableId().equals(table);
    }

    boolean isTo(SimulatedHost host) {
      return receiver.equals(host.name());
    }
  }

  /** Holds back messages. */
  final class Gate {
    final List<Message> held = new ArrayList<>();
    private final Predicate<Message> holds;

    private Gate(Predicate<Message> holds) {
      this.holds = holds;
    }

    /** Delivers some of the held messages, and gives them time to take effect. */
    void pass(Predicate<Message> which) {
      held.stream().filter(which).forEach(each -> each.send().run());
      held.removeIf(which);
      run(30);
    }

    /** Delivers the held messages, and holds no more. */
    void open() {
      gates.remove(this);
      pass(any -> true);
    }

    /** Loses the held messages, and holds no more. */
    void lose() {
      gates.remove(this);
    }
  }

  RaceCluster(Consumer<SimulatedCluster> settings) {
    cluster.filterMessaging(Gated::new);
    settings.accept(cluster);
    cluster.startAll();
    SimulatedHost any = cluster.hosts().getFirst();
    execute(any, "CREATE KEYSPACE ks" + replication(3));
    for (String table : List.of("a", "b")) {
      run(100);
      execute(any, creation("ks." + table));
    }
    run(100);
    List<Row[]> pairs = new ArrayList<>();
    for (int k = 0; pairs.isEmpty(); k++) {
      Row[] pair = {row("a", k), row("b", k + 1)};
      if (Collections.disjoint(pair[0].replicas(), pair[1].replicas())) {
        pairs.add(pair);
      }
    }
    a = pairs.getFirst()[0];
    b = pairs.getFirst()[1];
    List<SimulatedHost> others = new ArrayList<>(cluster.hosts());
    others.removeAll(a.replicas());
    others.removeAll(b.replicas());
    coordinator = others.getFirst();
    execute(coordinator, transaction(a.set("n = 0"), b.set("n = 0")));
    run(200);
  }

  static String creation(String table) {
    return "CREATE TABLE " + table + " (k int, c int, n int, w int, PRIMARY KEY (k, c))";
  }

  static String replication(int factor) {
    return " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': " + factor + "}";
  }

  private Row row(String table, int key) {
    ClusterMetadata metadata = cluster.node(cluster.hosts().getFirst()).coordinator().metadata();
    List<SimulatedHost> replicas = new ArrayList<>();
    for (NodeInfo replica : metadata.replicas("ks", KeyedTables.token(key))) {
      cluster.hosts().stream()
          .filter(host -> cluster.node(host).core().hostId().equals(replica.hostId()))
          .forEach(replicas::add);
    }
    return new Row("ks." + table, metadata.table("ks", table).id(), key, 0, replicas);
  }

  static String transaction(String... statements) {
    return "BEGIN TRANSACTION " + String.join("; ", statements) + "; COMMIT TRANSACTION";
  }

  String incrementBoth() {
    return transaction(a.increment(), b.increment());
  }

  void run(int millis) {
    world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.SECONDS.toNanos(60))).as("in time").isTrue();
  }

  Gate hold(Predicate<Message> which) {
    gates.add(new Gate(which));
    return gates.getLast();
  }

  /** Sends a statement. The result waits for its answer. */
  Supplier<Response> send(SimulatedHost host, String cql, ConsistencyLevel level) {
    List<Response> answers = new ArrayList<>();
    send(host, cql, level, answers::add);
    return () -> {
      await(() -> !answers.isEmpty());
      return answers.getFirst();
    };
  }

  void send(SimulatedHost host, String cql, ConsistencyLevel level, Consumer<Response> then) {
    client.send(host, cql, QueryParameters.of(level), then);
  }

  /** Executes a statement with a request id. */
  Response repeat(String cql, UUID id) {
    List<Response> answers = new ArrayList<>();
    repeat(cql, id, answers::add);
    await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  void repeat(String cql, UUID id, Consumer<Response> then) {
    QueryParameters parameters =
        TransactionClients.parameters(ConsistencyLevel.QUORUM, ConsistencyLevel.SERIAL, id);
    client.send(coordinator, cql, parameters, then);
  }

  /** Sends a statement to the coordinator, and gives it time to reach a gate. */
  Supplier<Response> begin(String cql) {
    Supplier<Response> answer = send(coordinator, cql, ConsistencyLevel.QUORUM);
    run(30);
    return answer;
  }

  /** As {@link #begin}, but in the session of a connection, which repeats some requests itself. */
  Supplier<Response> beginInSession(String cql) {
    List<Response> answers = new ArrayList<>();
    Request query = new Request.Query(cql, QueryParameters.of(ConsistencyLevel.QUORUM));
    InetSocketAddress from = new InetSocketAddress("127.0.0.1", 1);
    var session =
        cluster
            .node(coordinator)
            .queries()
            .newSession(new MemoryBudget(1 << 30).open(), from, null, ClientAddresses.BROADCAST);
    cluster.shard(coordinator, 0).execute(() -> session.process(query, answers::add));
    run(30);
    return () -> {
      await(() -> !answers.isEmpty());
      return answers.getFirst();
    };
  }

  /** Returns the lines of the answer to a statement that must succeed. */
  List<String> execute(SimulatedHost host, String cql) {
    return lines(send(host, cql, ConsistencyLevel.QUORUM).get());
  }

  static List<String> lines(Response response) {
    assertThat(response).isNotInstanceOf(Response.Failure.class);
    return response instanceof Response.Rows rows ? CqlClient.lines(rows) : List.of();
  }

  void restart(SimulatedHost host) {
    host.kill();
    cluster.start(host);
    await(() -> cluster.serves(host));
  }

  /** Loses all held messages, waits for recoveries, and returns the values of some rows. */
  String end(Row... rows) {
    gates.clear();
    run(2_000);
    return Stream.of(rows)
        .map(row -> lines(send(coordinator, row.select(), ConsistencyLevel.SERIAL).get()))
        .map(found -> found.isEmpty() ? "none" : found.getFirst())
        .collect(Collectors.joining(" "));
  }

  private final class Gated extends MessageTap {
    private final SimulatedHost host;
    private final Messaging real;

    Gated(SimulatedHost host, Messaging real) {
      super(real, (to, bytes) -> false);
      this.host = host;
      this.real = real;
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf bytes) {
      Message message = gates.isEmpty() ? null : read(to, ByteBufUtil.getBytes(bytes));
      for (Gate gate : gates) {
        if (gate.holds.test(message)) {
          gate.held.add(message);
          bytes.release();
          return;
        }
      }
      real.send(to, traffic, bytes);
    }

    private Message read(NodeAddress to, byte[] bytes) {
      ByteBuf in = Unpooled.wrappedBuffer(bytes);
      UUID table = null;
      Step step = null;
      if (MessageTap.isToAcceptor(in) && bytes[0] == 1) {
        table = Wire.readId(in.skipBytes(REQUEST_HEADER_BYTES + 1));
      } else if (MessageTap.isStep(in)) {
        table = Wire.readId(in.skipBytes(REQUEST_HEADER_BYTES));
        Wire.readKey(in);
        Wire.readBytes16(in); // the data centre
        in.skipBytes(5); // the hop and the lease
        step = StepCodec.readStep(in);
      }
      Runnable send = () -> real.send(to, Unpooled.copiedBuffer(bytes));
      boolean isPrepare = table != null && step == null && bytes[REQUEST_HEADER_BYTES] == PREPARE;
      return new Message(
          host, to.host(), table, step, isPrepare, () -> cluster.shard(host, 0).execute(send));
    }
  }
}
