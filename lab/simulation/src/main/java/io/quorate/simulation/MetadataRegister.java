package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.RecordedOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A register in the metadata ring, with clients that read it and change it by compare-and-set at
 * any node. It is the option {@code gc_grace_seconds} of a table that nothing else changes.
 *
 * <p>A compare-and-set is an {@code ALTER TABLE}, which takes effect only if the table is
 * unchanged. A read first requests the read index from the ring. Each value is written only once,
 * so the history shows which change a read has seen.
 */
final class MetadataRegister implements Actor {
  static final long INITIAL = TableOptions.DEFAULT.gcGraceSeconds();
  private static final UUID TABLE_ID = new UUID(0x7265676973746572L, 2);
  static final TableMetadata TABLE =
      KeyedTables.of(TABLE_ID, Registers.KEYSPACE, "metadata_register");
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final List<Operation> history = new ArrayList<>();
  private int nextValue = 1;

  MetadataRegister(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.world = run.world;
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(TABLE);
  }

  @Override
  public void begin(Simulation run) {
    List.of("m0", "m1", "m2").forEach(this::pause);
  }

  @Override
  public void check(Simulation run) {
    if (!Linearizability.holds(history, INITIAL)) {
      run.story.violate("the metadata register is not linearisable: " + history);
    }
  }

  private void pause(String client) {
    run.after(50 + world.random().nextInt(700), () -> work(client));
  }

  private void work(String client) {
    if (!run.isWorking()) {
      return;
    }
    SimulatedHost host = RandomQuery.any(cluster.hosts(), world.random());
    TableMetadata table = cluster.serves(host) ? cluster.metadata(host).table(TABLE_ID) : null;
    if (table == null) {
      pause(client);
      return;
    }
    RecordedOperation attempt =
        new RecordedOperation(world, history, client, action -> ended(client, action));
    if (world.random().nextInt(2) == 0) {
      read(host, attempt);
    } else {
      swap(host, table, attempt);
    }
  }

  private void ended(String client, @Nullable Action action) {
    if (action != null) {
      run.story.count("metadata_operations");
      run.story.count("metadata_reads", action instanceof Action.Read ? 1 : 0);
    }
    pause(client);
  }

  private void read(SimulatedHost host, RecordedOperation attempt) {
    RunningNode node = cluster.node(host);
    Runnable answer = () -> attempt.end(new Action.Read(value(node)));
    Runnable catchUp =
        () ->
            node.core()
                .ring()
                .catchUp(cluster.deadline(TIMEOUT_NANOS), answer, _ -> attempt.end(null));
    cluster.execute(host, run.has(NegativeControl.NO_READ_INDEX) ? answer : catchUp);
    world.after(cluster.limit(TIMEOUT_NANOS), () -> attempt.end(null));
  }

  private static long value(RunningNode node) {
    TableMetadata table = node.coordinator().metadata().table(TABLE_ID);
    return table == null ? -1 : table.options().gcGraceSeconds();
  }

  private void swap(SimulatedHost host, TableMetadata before, RecordedOperation attempt) {
    int next = nextValue++;
    long expected = before.options().gcGraceSeconds();
    TableMetadata after =
        before.withOptions(KeyedTables.options(before.options().compaction(), next));
    Action.Swap swap = new Action.Swap(expected, next);
    cluster.propose(
        host,
        new MetadataChange.AlterTable(before, after),
        TIMEOUT_NANOS,
        Callback.of(
            outcome -> {
              boolean isApplied = outcome instanceof ChangeOutcome.Applied;
              cluster.story().count("metadata_swaps", isApplied ? 1 : 0);
              attempt.end(isApplied ? swap : new Action.Miss(expected));
            },
            failure -> {
              if (failure.hasNoEffect()) {
                attempt.end(null); // nothing was changed
              } else {
                attempt.endUnknown(swap);
              }
            }));
    world.after(cluster.limit(TIMEOUT_NANOS), () -> attempt.endUnknown(swap));
  }
}
