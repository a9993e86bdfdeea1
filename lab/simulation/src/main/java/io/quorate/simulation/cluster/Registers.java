package io.quorate.simulation.cluster;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RowReader;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A table of registers {@code (k int PRIMARY KEY, v bigint)}, with the operations of clients. An
 * operation is passed to the coordinator of one node. It ends with the answer or the client's
 * timeout.
 *
 * <p>Writes carry a client timestamp, as drivers send them. It equals the value, so that a later
 * write never loses against an earlier one because of different clocks. After {@link
 * #useNodeTimestamps}, the coordinators assign the timestamps.
 */
public final class Registers {
  static final UUID TABLE_ID = new UUID(0x7265676973746572L, 1);
  private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int READ_ATTEMPTS = 20;
  public static final String KEYSPACE = "registers";

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final History history;
  private final TableMetadata table;
  private boolean usesNodeTimestamps;

  public Registers(SimulatedCluster cluster, History history) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.history = history;
    this.table = KeyedTables.of(TABLE_ID, KEYSPACE, "r", Scalar.BIGINT);
  }

  public TableMetadata table() {
    return cluster.current(table);
  }

  /** Lets the coordinators assign the timestamps of writes from now on. */
  public void useNodeTimestamps() {
    usesNodeTimestamps = true;
  }

  public void create(int replicationFactor) {
    create(new Replication.Simple(replicationFactor));
  }

  /** Creates the keyspace and the table, or throws an exception. */
  public void create(Replication replication) {
    change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(KEYSPACE, replication, true), false));
    change(new MetadataChange.CreateTable(table, false));
    Predicate<SimulatedHost> hasTable = host -> cluster.metadata(host).table(TABLE_ID) != null;
    long limitNanos = cluster.limit(TimeUnit.SECONDS.toNanos(10));
    if (!world.runUntil(() -> cluster.hosts().stream().allMatch(hasTable), limitNanos)) {
      throw new IllegalStateException("seed " + world.seed() + ": not all nodes have the table");
    }
  }

  /** Changes the metadata through the first node, or throws an exception. */
  public void change(MetadataChange change) {
    SimulatedHost host = cluster.hosts().getFirst();
    if (cluster.<Outcome>result(2 * CLIENT_TIMEOUT_NANOS, done -> attempt(host, change, done))
        != Outcome.OK) {
      throw new IllegalStateException("seed " + world.seed() + ": " + change + " failed");
    }
  }

  /** Tries to change the metadata through one node. */
  public void attempt(SimulatedHost host, MetadataChange change, Consumer<Outcome> done) {
    Once<Outcome> once = new Once<>(done);
    cluster.propose(
        host,
        change,
        CLIENT_TIMEOUT_NANOS,
        Callback.of(
            outcome ->
                once.accept(
                    outcome instanceof ChangeOutcome.Applied
                            || outcome instanceof ChangeOutcome.Unchanged
                        ? Outcome.OK
                        : Outcome.REFUSED),
            failure -> once.accept(outcome(failure))));
    once.timeOut(cluster, CLIENT_TIMEOUT_NANOS, Outcome.UNKNOWN);
  }

  /** Truncates the table through one node. */
  public void truncate(SimulatedHost host, Consumer<Outcome> done) {
    RingCoordinator coordinator = cluster.node(host).coordinator();
    Once<Outcome> once = new Once<>(done);
    cluster.execute(
        host,
        () ->
            coordinator.truncate(
                SimulatedCluster.current(table, coordinator.metadata()),
                Requester.NODE,
                cluster.deadline(CLIENT_TIMEOUT_NANOS),
                answer(once)));
    once.timeOut(cluster, CLIENT_TIMEOUT_NANOS, Outcome.UNKNOWN);
  }

  /** Writes a value. {@code done} receives the operation that was added to the history. */
  public void write(
      int client,
      SimulatedHost host,
      int register,
      long value,
      ConsistencyLevel level,
      Consumer<Operation> done) {
    write(client, host, register, value, level, null, done);
  }

  /**
   * Writes a value.
   *
   * @param session the causal context of the client; null for none
   */
  public void write(
      int client,
      SimulatedHost host,
      int register,
      long value,
      ConsistencyLevel level,
      @Nullable CausalSession session,
      Consumer<Operation> done) {
    Once<Outcome> once = begin(client, Kind.WRITE, register, () -> value, level, host, done);
    if (!cluster.serves(host)) {
      once.accept(Outcome.REFUSED);
      return;
    }
    long micros =
        usesNodeTimestamps ? cluster.node(host).coordinator().nextTimestampMicros() : value;
    if (micros == QueryParameters.NO_TIMESTAMP) {
      once.accept(Outcome.REFUSED);
      return;
    }
    TableMetadata known = SimulatedCluster.current(table, cluster.metadata(host));
    byte[] mutation = SmallRows.insertion(known, register, value, micros).finish();
    cluster.request(
        host,
        coordinator ->
            coordinator.write(
                known,
                mutation,
                new RequestContext(level, cluster.deadline(WRITE_NANOS), null, session, false),
                answer(once)));
    once.timeOut(cluster, CLIENT_TIMEOUT_NANOS, Outcome.UNKNOWN);
  }

  /** Reads a register. */
  public void read(
      int client,
      SimulatedHost host,
      int register,
      ConsistencyLevel level,
      Consumer<Operation> done) {
    read(client, host, register, level, null, done);
  }

  /**
   * Reads a register.
   *
   * @param session the causal context of the client; null for none
   */
  public void read(
      int client,
      SimulatedHost host,
      int register,
      ConsistencyLevel level,
      @Nullable CausalSession session,
      Consumer<Operation> done) {
    long[] value = new long[1];
    Once<Outcome> once = begin(client, Kind.READ, register, () -> value[0], level, host, done);
    if (!cluster.serves(host)) {
      once.accept(Outcome.REFUSED);
      return;
    }
    cluster.request(
        host,
        coordinator ->
            coordinator.read(
                KeyedTables.read(SimulatedCluster.current(table, coordinator.metadata()), register),
                new RequestContext(level, cluster.deadline(READ_NANOS), null, session, false),
                Callback.of(
                    result -> {
                      value[0] = value(result.fragment());
                      once.accept(Outcome.OK);
                    },
                    failure -> once.accept(outcome(failure)))));
    once.timeOut(cluster, CLIENT_TIMEOUT_NANOS, Outcome.UNKNOWN);
  }

  /** Reads a register from all its replicas. Returns -1 if twenty attempts fail. */
  public long readAtAll(int register) {
    SimulatedHost host = cluster.hosts().getFirst();
    return insist(
        cluster,
        (found, _) ->
            read(
                -1,
                host,
                register,
                ConsistencyLevel.ALL,
                read -> {
                  if (read.outcome() == Outcome.OK) {
                    found.accept(read.value());
                  }
                }));
  }

  /**
   * Repeats the read of a number until it has an answer. Returns -1 if twenty attempts fail.
   *
   * @param read gets the receiver of the answer, and the number of earlier attempts
   */
  public static long insist(SimulatedCluster cluster, ObjIntConsumer<Consumer<Long>> read) {
    for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      int earlier = attempt;
      Long value = cluster.result(CLIENT_TIMEOUT_NANOS, found -> read.accept(found, earlier));
      if (value != null) {
        return value;
      }
    }
    return -1;
  }

  public static long value(byte[] fragment) {
    FragmentReader entries = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    for (var entry = entries.next(); entry != FragmentReader.Entry.END; entry = entries.next()) {
      if (entry == FragmentReader.Entry.ROW && entries.row(row).nextCell() && !row.isTombstone()) {
        return ByteBuffer.wrap(row.bytes()).getLong(row.valueOffset());
      }
    }
    return 0;
  }

  /** Returns an answer that passes on only the outcome of a request. */
  public static <T> Callback<T, RequestFailure> answer(Consumer<Outcome> done) {
    return Callback.of(result -> done.accept(Outcome.OK), failure -> done.accept(outcome(failure)));
  }

  public static Outcome outcome(RequestFailure failure) {
    return failure.hasNoEffect() ? Outcome.REFUSED : Outcome.UNKNOWN;
  }

  /** Begins an operation. Its first outcome adds it to the history. */
  private Once<Outcome> begin(
      int client,
      Kind kind,
      int register,
      LongSupplier value,
      ConsistencyLevel level,
      SimulatedHost host,
      Consumer<Operation> done) {
    long begin = world.nowNanos();
    return new Once<>(outcome -> {
      Operation operation =
          new Operation(
              client,
              kind,
              register,
              value.getAsLong(),
              level,
              host.name(),
              begin,
              world.nowNanos(),
              outcome);
      history.add(operation);
      world.mix(operation.value() * 31 + outcome.name().hashCode());
      done.accept(operation);
    });
  }
}
