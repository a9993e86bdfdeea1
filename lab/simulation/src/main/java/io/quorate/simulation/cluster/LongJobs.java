package io.quorate.simulation.cluster;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.node.data.HintedHandoff;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs long jobs on the table of {@link BulkRows}, as an operator would: it looks at each job from
 * time to time, and begins it again if it has failed.
 */
public final class LongJobs {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final UUID TABLE = BulkRows.TABLE.id();

  /** The first four jobs need an {@link Operator} that has begun. */
  public enum Job {
    JOIN,
    MOVE,
    DECOMMISSION,
    /** A node dies and is removed. It is decommissioned if its death could lose rows. */
    REMOVAL,
    REPAIR,
    BACKUP,
    INDEX_BUILD,
    /**
     * All nodes serve, and each has had a moment without hints. Clients may outrun a replica whose
     * disk is behind, so that one needs only the hints from before all nodes served.
     */
    HINTS
  }

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Story story;
  private final Operator operator;
  private final List<Job> running = new ArrayList<>();

  public LongJobs(SimulatedCluster cluster, Operator operator) {
    this.cluster = cluster;
    this.operator = operator;
    world = cluster.world();
    story = cluster.story();
  }

  public List<Job> running() {
    return List.copyOf(running);
  }

  public void begin(Job job) {
    story.tell("the job " + job + " begins");
    running.add(job);
    watch(
        steps(job),
        () -> {
          story.tell("the job " + job + " has ended");
          story.count("ended_jobs");
          running.remove(job);
        });
  }

  private void watch(Steps steps, Runnable ended) {
    List<SimulatedHost> hosts = cluster.serving();
    if (!hosts.isEmpty() && steps.advance(hosts.get(world.random().nextInt(hosts.size())))) {
      ended.run();
    } else {
      world.after(CHECK_INTERVAL_NANOS, () -> watch(steps, ended));
    }
  }

  private interface Steps {
    /** Gives a command to a node if one is due. Returns whether the job has succeeded. */
    boolean advance(SimulatedHost via);
  }

  private Steps steps(Job job) {
    return switch (job) {
      case JOIN -> change(Transition.Kind.JOIN, "join");
      case MOVE -> change(Transition.Kind.MOVE, "move");
      case DECOMMISSION -> change(Transition.Kind.LEAVE, "leave");
      case REMOVAL -> change(Transition.Kind.REMOVE, "remove", "leave");
      case REPAIR -> new Repair();
      case BACKUP -> this::backUp;
      case INDEX_BUILD -> this::buildIndex;
      case HINTS -> hints();
    };
  }

  private Steps change(Transition.Kind kind, String... counts) {
    LongSupplier done = () -> Stream.of(counts).mapToLong(story::counted).sum();
    long before = done.getAsLong();
    return _ -> {
      if (done.getAsLong() == before && operator.isIdle()) {
        operator.plan(kind);
      }
      return done.getAsLong() > before;
    };
  }

  private final class Repair implements Steps {
    private @Nullable StorageTask task;
    private BooleanSupplier isLost = () -> false;

    @Override
    public boolean advance(SimulatedHost via) {
      if (task == null) {
        RunningNode node = cluster.node(via);
        if (!cluster.metadata(via).members().stream()
            .map(NodeInfo::hostId)
            .allMatch(node.coordinator()::isAlive)) {
          return false;
        }
        task = node.parts().repair().tables().add(TableRepair.Scope.ofAll(TABLE, false), () -> {});
        isLost = () -> !node.equals(cluster.process(via));
      } else if (task.state() == StorageTask.State.DONE) {
        return true;
      } else if (task.outcome() != null || isLost.getAsBoolean()) {
        story.tell(
            "the repair has failed: " + Objects.toString(task.outcome(), "its node is gone"));
        story.count("failed_repairs");
        task = null;
      }
      return false;
    }
  }

  private boolean backUp(SimulatedHost via) {
    BackupState state = cluster.metadata().backups();
    if (state.kept().isEmpty() && state.running() == null) {
      SimulatedBackups.request(cluster, via, "loaded");
    }
    return !state.kept().isEmpty();
  }

  private boolean buildIndex(SimulatedHost via) {
    if (table(via).indexes().isEmpty()) {
      String cql = "CREATE INDEX IF NOT EXISTS ON bulk.t (v) USING 'sai'";
      new CqlClient(cluster).attempt(via, cql, ConsistencyLevel.ONE, () -> {});
    }
    return cluster.dataHosts().stream().allMatch(host -> cluster.serves(host) && hasIndex(host));
  }

  private boolean hasIndex(SimulatedHost host) {
    TableMetadata table = table(host);
    return ColumnIndex.of(table).stream()
        .anyMatch(index -> cluster.node(host).coordinator().isBuilt(table, index));
  }

  private TableMetadata table(SimulatedHost host) {
    return Objects.requireNonNull(cluster.metadata(host).table(TABLE));
  }

  private Steps hints() {
    List<SimulatedHost> left = new ArrayList<>(cluster.hosts());
    Map<HintedHandoff, Map<UUID, Long>> marks = new HashMap<>();
    return _ -> {
      if (cluster.hosts().stream().allMatch(cluster::serves)) {
        left.removeIf(host -> !cluster.hosts().contains(host) || hasDelivered(host, marks));
      }
      return left.isEmpty();
    };
  }

  /**
   * @param marks the last files of hints that each process had when it was first asked
   */
  private boolean hasDelivered(SimulatedHost host, Map<HintedHandoff, Map<UUID, Long>> marks) {
    if (!cluster.hasHints(host)) {
      return true;
    }
    HintedHandoff hints = cluster.node(host).parts().data().hints();
    Map<UUID, Long> mark = marks.get(hints);
    if (mark == null) {
      hints.mark(cluster.shard(host, 0), files -> marks.putIfAbsent(hints, files));
      return false;
    }
    return hints.undelivered(mark).isEmpty()
        && hints.stats().targets().stream().allMatch(each -> isBehind(each.target()));
  }

  private boolean isBehind(UUID hostId) {
    return cluster.serving().stream()
        .map(cluster::node)
        .anyMatch(node ->
            node.core().hostId().equals(hostId) && node.engine().writePacer().isDiskBehind());
  }
}
