package io.quorate.node.ownership;

import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the rows of this node once more, from another data centre. Fetches each range from a
 * majority of its replicas in the other data centre, so that every node that has completed its
 * rebuild has all writes that were acknowledged at LOCAL_QUORUM there, or at QUORUM. Concurrent
 * writes reach this node directly: by then the other replicas know the new owners, and refuse
 * requests of coordinators that do not.
 *
 * <p>A change of ownership delays or suspends the rebuild. Afterwards it starts over, with the new
 * ranges and sources.
 *
 * <p>Owned by the first shard.
 */
public final class Rebuild {
  private static final String FILE = "rebuild";

  /** With the name of a keyspace, an empty log that exists until a rebuild of it has finished. */
  private static final String MARKER = "rebuilding-";

  private final NodeCore node;
  private final StreamingFactory streamingFactory;
  private volatile @Nullable Job job;

  /** The fetch of the job; null while it is suspended. */
  private volatile @Nullable Streaming running;

  private long runningFor;

  private record Job(
      String datacenter, @Nullable String keyspace, StorageTask task, Runnable finished) {}

  Rebuild(NodeCore node, StreamingFactory streamingFactory) {
    this.node = node;
    this.streamingFactory = streamingFactory;
    node.onMetadata(this::reconcile);
  }

  private void reconcile() {
    Job now = job;
    ClusterMetadata metadata = node.metadata();
    if (now == null || isDone(now) || metadata.ownershipEpoch() == runningFor) {
      return;
    }
    suspend();
    if (!metadata.isChanging()) {
      List<Streaming.Subrange> subranges;
      try {
        subranges = subranges(metadata, now.datacenter(), now.keyspace());
      } catch (IllegalArgumentException e) {
        end(now, StorageTask.State.FAILED, "after a change of ownership, " + e.getMessage());
        return;
      }
      fetch(now, subranges);
    }
  }

  private static boolean isDone(Job job) {
    return job.task().state() == StorageTask.State.DONE;
  }

  private void suspend() {
    Streaming now = running;
    running = null;
    if (now != null) {
      now.abandon();
    }
  }

  private void end(Job ended, StorageTask.State how, String why) {
    if (ended.equals(job) && !isDone(ended)) {
      suspend();
      job = null;
      ended.task().end(how, why);
    }
  }

  /**
   * Cancels the rebuild with a task. Fetched rows are kept, and the next rebuild continues from
   * there. Safe for any thread.
   *
   * @return whether the task belongs to the current rebuild
   */
  public boolean cancel(StorageTask task) {
    Job now = job;
    if (now == null || now.task() != task) {
      return false;
    }
    String why = "cancelled; 'nodetool rebuild' continues from here";
    node.shard().execute(() -> end(now, StorageTask.State.CANCELLED, why));
    return true;
  }

  /**
   * Starts a rebuild after catching up with the metadata. Safe for any thread; callbacks run on the
   * shard.
   *
   * @param datacenter data centre to fetch from
   * @param keyspace null for all keyspaces that both data centres have
   * @param begun receives the task when the rebuild has started
   * @param refused receives the reason if it is impossible
   * @param finished called when all rows have been fetched
   */
  public void start(
      String datacenter,
      @Nullable String keyspace,
      Consumer<StorageTask> begun,
      Consumer<String> refused,
      Runnable finished) {
    node.ring()
        .catchUp(
            node.ringDeadlineNanos(),
            () -> {
              StorageTask task;
              try {
                task = start(datacenter, keyspace, finished);
              } catch (IllegalArgumentException e) {
                refused.accept(String.valueOf(e.getMessage()));
                return;
              }
              begun.accept(task);
            },
            why -> refused.accept("cannot read the current metadata: " + why));
  }

  private StorageTask start(String datacenter, @Nullable String keyspace, Runnable finished) {
    ClusterMetadata metadata = node.metadata();
    if (job != null) {
      throw new IllegalArgumentException(
          "a rebuild of this node is already in progress: see 'nodetool netstats'");
    }
    List<Streaming.Subrange> subranges = subranges(metadata.settled(), datacenter, keyspace);
    StorageTask task = streamingFactory.newTask("rebuild from " + datacenter);
    Job begun = new Job(datacenter, keyspace, task, finished);
    job = begun;
    if (metadata.isChanging()) {
      runningFor = metadata.ownershipEpoch();
    } else {
      fetch(begun, subranges);
    }
    return task;
  }

  private void fetch(Job of, List<Streaming.Subrange> subranges) {
    runningFor = node.metadata().ownershipEpoch();
    List<String> keyspaces =
        subranges.stream().map(Streaming.Subrange::keyspace).distinct().toList();
    List<String> interrupted = keyspaces.stream().filter(name -> marker(name).exists()).toList();
    Streaming begun =
        streamingFactory.of(
            subranges,
            subrange -> interrupted.contains(subrange.keyspace()),
            streamingFactory.openLog(FILE, runningFor),
            () -> finish(keyspaces, of.finished()),
            of.task());

    running = begun;
    Procedure.steps()
        .forEach(keyspaces, name -> Procedure.steps().io(marker(name)::create))
        .run(begun::start)
        .ifFailed(why -> end(of, StorageTask.State.FAILED, "cannot record the rebuild: " + why))
        .onlyWhile(() -> running == begun)
        .start(node.shard());
  }

  private StreamingLog marker(String keyspace) {
    return streamingFactory.openLog(MARKER + keyspace, 0);
  }

  /** Deletes the log, since the next rebuild has to fetch all rows again. */
  private void finish(List<String> keyspaces, Runnable finished) {
    keyspaces.forEach(name -> streamingFactory.deleteLog(MARKER + name, () -> {}));
    streamingFactory.deleteLog(
        FILE,
        () -> {
          running = null;
          job = null;
          finished.run();
        });
  }

  /** Returns the progress; null if no rebuild is running. Safe for concurrent use. */
  public Streaming.@Nullable Progress progress() {
    Streaming now = running;
    if (now != null) {
      return now.progress();
    }
    return job == null ? null : new Streaming.Progress(0, 0, 0, "waits for a change of ownership");
  }

  /** Returns the ranges that this node has to fetch from another data centre. */
  private List<Streaming.Subrange> subranges(
      ClusterMetadata metadata, String datacenter, @Nullable String only) {
    if (metadata.nodes().stream().noneMatch(each -> each.datacenter().equals(datacenter))) {
      throw new IllegalArgumentException(
          "there is no data centre '" + datacenter + "'; see 'nodetool status'");
    }
    NodeInfo here = metadata.node(node.hostId());
    if (here != null && here.datacenter().equals(datacenter)) {
      throw new IllegalArgumentException(
          "this node is in " + datacenter + " itself: name the data centre that has the rows");
    }
    if (only != null && metadata.keyspace(only) == null) {
      throw new IllegalArgumentException("keyspace '" + only + "' does not exist");
    }
    List<Streaming.Subrange> subranges = new ArrayList<>();
    for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
      boolean isWanted = only == null || keyspace.name().equals(only);
      if (isWanted && keyspace.replication() instanceof Replication.NetworkTopology) {
        addSubranges(subranges, metadata, keyspace, datacenter);
      }
    }
    if (subranges.isEmpty()) {
      throw new IllegalArgumentException(
          "no keyspace has replicas both here and in "
              + datacenter
              + ": add this data centre to its replication first (ALTER KEYSPACE)");
    }
    return subranges;
  }

  private void addSubranges(
      List<Streaming.Subrange> subranges,
      ClusterMetadata metadata,
      KeyspaceMetadata keyspace,
      String datacenter) {
    for (TokenRange range : metadata.placement().ranges(TokenRange.ALL)) {
      long first = range.first();
      List<UUID> lacking = metadata.missed().gainedBy(keyspace.name(), first);
      List<NodeInfo> replicas = metadata.replicas(keyspace.name(), first);
      if (replicas.stream().anyMatch(replica -> replica.hostId().equals(node.hostId()))) {
        for (NodeInfo source :
            sources(
                replicas,
                datacenter,
                host -> node.storesMetadata(host) && !lacking.contains(host))) {
          subranges.addAll(
              Streaming.subranges(metadata, source, keyspace, first, range.last(), false));
        }
      }
    }
  }

  /**
   * Returns a majority of a range's replicas in a data centre, all alive, and healthy if possible.
   */
  private List<NodeInfo> sources(
      List<NodeInfo> replicas, String datacenter, Predicate<UUID> isUsable) {
    List<NodeInfo> there =
        replicas.stream()
            .filter(replica -> replica.datacenter().equals(datacenter))
            .filter(replica -> !replica.hostId().equals(node.hostId()))
            .toList();
    List<NodeInfo> living =
        there.stream().filter(replica -> isUsable.test(replica.hostId())).toList();
    int wanted = there.isEmpty() ? 0 : there.size() / 2 + 1;
    if (living.size() < wanted) {
      throw new IllegalArgumentException(
          "too few of the replicas "
              + there.stream().map(NodeInfo::internode).toList()
              + " are alive, so the rebuild could miss rows: start a majority of them, and try"
              + " again");
    }
    Map<Boolean, List<NodeInfo>> bySickness =
        living.stream().collect(Collectors.partitioningBy(node.internode().peers()::isSick));
    return Stream.of(false, true)
        .flatMap(isSick -> bySickness.getOrDefault(isSick, List.of()).stream())
        .limit(wanted)
        .toList();
  }
}
