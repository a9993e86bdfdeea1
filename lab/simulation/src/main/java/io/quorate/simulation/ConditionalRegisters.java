package io.quorate.simulation;

import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Md5;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.ElleHistory;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.RecordedOperation;
import io.quorate.sstable.row.ReadLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Registers that clients change only by conditional updates, and read at SERIAL and at QUORUM. The
 * history of each register must be linearisable. Each value is written only once, so the history
 * shows which update a read has seen.
 */
public final class ConditionalRegisters implements Actor {
  private static final UUID TABLE_ID = new UUID(0x7265676973746572L, 3);
  private static final int REGISTERS = 6;
  private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final TableMetadata TABLE =
      KeyedTables.of(TABLE_ID, Registers.KEYSPACE, "conditional_registers", Scalar.BIGINT);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final List<List<Operation>> histories = new ArrayList<>();
  private final long[] lastSeen = new long[REGISTERS];
  private long nextValue = 1;
  private long applied;
  private boolean working;

  ConditionalRegisters(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    for (int i = 0; i < REGISTERS; i++) {
      histories.add(new ArrayList<>());
    }
  }

  /** The change that creates the table. The keyspace must exist. */
  public static MetadataChange creation() {
    return new MetadataChange.CreateTable(TABLE, false);
  }

  /** Returns the history of the first register that is not linearisable; null if all are. */
  @Nullable List<Operation> anomaly() {
    return histories.stream()
        .filter(history -> !Linearizability.holds(history, 0))
        .findFirst()
        .orElse(null);
  }

  @Override
  public String elleHistory() {
    return ElleHistory.json(histories);
  }

  /** Number of updates that were applied. */
  long applied() {
    return applied;
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(TABLE);
  }

  @Override
  public void check(Simulation run) {
    for (int register = 0; register < REGISTERS; register++) {
      // The second read would complete an update that is still open.
      if (readLast(run, register, ConsistencyLevel.QUORUM)
          != readLast(run, register, ConsistencyLevel.SERIAL)) {
        run.story.violate("an update of register " + register + " was left open");
      }
    }
    List<Operation> anomaly = anomaly();
    if (anomaly != null) {
      run.story.violate("a register of conditional updates is not linearisable: " + anomaly);
    }
  }

  private long readLast(Simulation run, int register, ConsistencyLevel level) {
    RecordedOperation read = new RecordedOperation(world, histories.get(register), "last", _ -> {});
    List<List<String>> rows =
        run.clients.execute(
            "SELECT v FROM registers.conditional_registers WHERE k = " + register, level);
    long value = rows.isEmpty() ? 0 : Long.parseLong(rows.getFirst().getFirst());
    read.end(new Action.Read(value));
    return value;
  }

  @Override
  public void begin(Simulation run) {
    begin(run.has(Workload.DELETES) ? 2 : 4); // runs with deletes are long
  }

  void begin(int clients) {
    working = true;
    for (int i = 0; i < clients; i++) {
      pause("s" + i);
    }
  }

  @Override
  public void end() {
    working = false;
  }

  private void pause(String client) {
    world.after(
        TimeUnit.MILLISECONDS.toNanos(20 + world.random().nextInt(600)),
        () -> {
          if (working) {
            work(client);
          }
        });
  }

  private void work(String client) {
    SimulatedHost host = RandomQuery.any(cluster.hosts(), world.random());
    int register = world.random().nextInt(REGISTERS);
    if (!cluster.serves(host)) {
      pause(client);
      return;
    }
    RecordedOperation attempt =
        new RecordedOperation(world, histories.get(register), client, _ -> pause(client));
    if (world.random().nextInt(3) == 0) {
      read(host, register, attempt);
    } else {
      long expected =
          world.random().nextInt(6) == 0 ? world.random().nextLong(nextValue) : lastSeen[register];
      swap(host, register, attempt, new Swap(register, expected, nextValue++));
    }
  }

  private void read(SimulatedHost host, int register, RecordedOperation attempt) {
    read(
        cluster,
        host,
        register,
        world.random().nextInt(2) == 0 ? ConsistencyLevel.SERIAL : ConsistencyLevel.QUORUM,
        Callback.of(
            value -> {
              lastSeen[register] = value;
              attempt.end(new Action.Read(value));
            },
            failure -> {
              checkCause(failure);
              attempt.end(null);
            }));
    world.after(cluster.limit(TIMEOUT_NANOS), () -> attempt.end(null));
  }

  /** Reads a register at a node. */
  public static void read(
      SimulatedCluster cluster,
      SimulatedHost host,
      int register,
      ConsistencyLevel level,
      Callback<Long, RequestFailure> answer) {
    cluster.request(
        host,
        coordinator ->
            coordinator.read(
                KeyedTables.read(TABLE, register),
                new RequestContext(level, cluster.deadline(REQUEST_NANOS)),
                Callback.of(
                    result -> answer.succeeded(Registers.value(result.fragment())),
                    answer::failed)));
  }

  private void swap(SimulatedHost host, int register, RecordedOperation attempt, Swap statement) {
    Action.Swap swap = new Action.Swap(statement.expected(), statement.next());
    swap(
        cluster,
        host,
        statement,
        Callback.of(
            outcome -> {
              if (outcome.applied()) {
                applied++;
                cluster.story().count("swaps");
                lastSeen[register] = statement.next();
                attempt.end(swap);
              } else {
                long found = Registers.value(outcome.rows().fragment());
                if (found == statement.expected()) {
                  cluster.story().violate("wrong rejection: " + statement + " finds its value");
                }
                lastSeen[register] = found;
                attempt.end(new Action.Read(found));
              }
            },
            failure -> {
              checkCause(failure);
              if (CqlClient.hasNoEffect(failure.response())) {
                attempt.end(null);
              } else {
                attempt.endUnknown(swap);
              }
            }));
    world.after(cluster.limit(TIMEOUT_NANOS), () -> attempt.endUnknown(swap));
  }

  private static void checkCause(RequestFailure failure) {
    if (!CqlClient.isExplainedByFaults(failure.response())) {
      throw new Simulation.Stuck("unexpected error: " + failure);
    }
  }

  /** Sends a conditional update to a node. */
  public static void swap(
      SimulatedCluster cluster,
      SimulatedHost host,
      Swap statement,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    UUID id = cluster.world().random().nextUuid();
    cluster.request(
        host,
        coordinator ->
            coordinator.decide(
                id,
                false,
                statement,
                ConsistencyLevel.SERIAL,
                new RequestContext(ConsistencyLevel.QUORUM, cluster.deadline(REQUEST_NANOS)),
                answer));
  }

  /** {@code UPDATE … SET v = next WHERE k = register IF v = expected}; no row counts as 0. */
  public record Swap(int register, long expected, long next) implements SerialStatement {

    /** Encodes the statement as CQL, as the node of a client does. */
    @Override
    public byte[] encoded() {
      String text =
          "UPDATE registers.conditional_registers SET v = %d WHERE k = %d IF v = %s"
              .formatted(next, register, expected == 0 ? "null" : expected);
      ByteSink out = new ByteSink(256);
      out.writeShort(key().length);
      out.write(key());
      out.writeShort(1);
      out.writeShort(0); // the statement was planned without a keyspace
      ByteSink identified = new ByteSink(); // as in StatementId, without a keyspace or markers
      identified.writeInt(text.length());
      identified.writeUtf8(text);
      identified.writeInt(0);
      Md5.of(identified.array(), 0, identified.length()).write(out);
      RequestCodec.encode(
          new Request.Batch(
              Request.Batch.Kind.UNLOGGED,
              List.of(new Request.Batch.Text(text, BoundValues.NONE)),
              QueryParameters.of(ConsistencyLevel.QUORUM)),
          ProtocolVersion.V5,
          out);
      return out.toByteArray();
    }

    @Override
    public TableMetadata table() {
      return TABLE;
    }

    @Override
    public byte[] key() {
      return KeyedTables.key(register);
    }

    @Override
    public ReadLimits rows(long nowSeconds) {
      return ReadLimits.all(nowSeconds);
    }

    @Override
    public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
      if (Registers.value(fragment) != expected) {
        return new NotApplied();
      }
      return new Applied(
          KeyedTables.row(TABLE, register)
              .cell(1, null, timestampMicros, KeyedTables.bigint(next))
              .endRow()
              .finish());
    }
  }
}
