package io.quorate.simulation;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.BulkRows;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.row.RowSizes;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Two seconds in which the threads of each node have much to do at once. The scenarios are too long
 * and too calm for that. Most recipes have one replica, because a quorum hides the error of a node.
 */
enum DenseRecipe {
  FLUSHES(Setting.ONE_REPLICA, Setting.HOT_REGISTERS),
  SCHEMA(Setting.ONE_REPLICA, Setting.HOT_REGISTERS, Workload.SCHEMA_CHANGES),
  TRUNCATIONS(Setting.ONE_REPLICA, Setting.ERASURES),
  JOIN(Setting.ONE_REPLICA, Setting.HOT_REGISTERS, Fault.ONE_JOIN),
  BACKUP(Setting.ONE_REPLICA, Setting.HOT_REGISTERS, Workload.RESTORES),
  /** Large rows on 16 shards: flushes have several parts, and merges have subcompactions. */
  PARTS(Setting.ONE_REPLICA),
  INDEXES(Setting.ONE_REPLICA, Workload.QUERIES, Workload.CONDITIONAL_UPDATES),
  REPAIRS(Workload.CONDITIONAL_UPDATES, Workload.COUNTERS, Setting.ROUNDS, Fault.SHORT_OUTAGES);

  private final List<Ingredient> ingredients;

  DenseRecipe(Ingredient... ingredients) {
    this.ingredients = List.of(ingredients);
  }

  Verdict run(long seed, Consumer<SimulatedCluster> prepare) {
    int shards =
        this == PARTS
            ? 16
            : RandomQuery.any(List.of(2, 3, 8, 16), SimulatedWorld.stream(seed, "shards"));
    Consumer<SimulatedCluster> equip =
        cluster -> {
          cluster.beforeStart(host -> host.setShardCount(shards));
          if (this == PARTS) {
            LargeRows.equip(cluster);
          }
        };
    return Simulation.run(
        new Recipe(seed, 2, 0, 1, ingredients, FaultSelection.ALL).with(Fault.FLUSHES),
        equip.andThen(prepare),
        furtherClients());
  }

  private Actor[] furtherClients() {
    Actor schemaClient = run -> new SchemaClient(run.cluster, 1).begin(run);
    return switch (this) {
      case SCHEMA -> Collections.nCopies(15, schemaClient).toArray(Actor[]::new);
      case PARTS -> new Actor[] {new LargeRows()};
      default -> new Actor[0];
    };
  }

  private static final class LargeRows implements Actor {
    private static final long DISK_BYTES = 128 << 20;

    /** The least sizes of parts and subcompactions are shares of the memory and of the disk. */
    static void equip(SimulatedCluster cluster) {
      cluster.settings().memtableBytes = 1 << 20;
      cluster.settings().rowSizes = RowSizes.DEFAULT;
      long usableBytes = EngineOptions.DEFAULT.reservedDiskBytes() + DISK_BYTES;
      cluster.beforeStart(
          host -> host.disk().pretendSpace("/tables/", DISK_BYTES, () -> usableBytes));
    }

    @Override
    public void create(Simulation run) {
      run.schema.create(BulkRows.TABLE);
    }

    @Override
    public void begin(Simulation run) {
      BulkRows rows = new BulkRows(run.cluster, 192, ConsistencyLevel.QUORUM);
      run.repeat(4, () -> rows.write(_ -> rows.read(rows.anyKey(), _ -> {})));
    }
  }
}
