package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.replica.ScanAnswer;
import io.quorate.coordinator.replica.ScanRequest;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One read of partitions in token order. The range is split into subranges that have the same
 * replicas. The subranges are read one after the other, each with a {@link ReadProgress}, in one of
 * two ways:
 *
 * <ul>
 *   <li>One replica filters, projects and aggregates its rows, and all send a digest of their whole
 *       rows. If the digests are equal, the reduced rows are the answer.
 *   <li>Otherwise all return their whole rows. These are reconciled partition by partition, and
 *       replicas that lack rows are repaired before the client gets the answer.
 * </ul>
 *
 * <p>As in {@link Reconciliation}, answers are used only up to the end of the shortest truncated
 * one. The next subrange starts there.
 *
 * <p>With a limit of rows per partition, an answer is also truncated within partitions. Example
 * with the limit 1, the rows 1 to 3, and two replicas that have missed different deletions:
 *
 * <pre>
 *   A returns     row 1                        nothing is known about its rows 2 and 3
 *   B returns     the deletion of row 1, row 2
 *   merged        the deletion of row 1        answers are used up to row 1
 *   next subrange starts after row 1, where A returns the deletion of row 2, and row 3
 * </pre>
 *
 * <p>Owned by the calling shard.
 */
public final class RangeCoordination {
  /**
   * Limit of truncated subranges. Where most rows are deleted, the read returns few rows instead of
   * timing out.
   */
  private static final int MAX_TRUNCATED_SUBRANGES = 4;

  private static final byte[] NO_ROWS = {0};

  private static final Comparator<PartitionRows> RING_ORDER =
      (one, other) ->
          RangePosition.comparePartitions(one.token(), one.key(), other.token(), other.key());

  private final Replicas replicas;
  private final ClusterMetadata metadata;
  private final RangeRead read;
  private final RequestContext context;

  /** Replicas that a repair leaves out. */
  private final Set<UUID> without;

  private final Repairs repairs;

  private final Callback<RangeRows, RequestFailure> answer;
  private final List<PartitionRows> rows = new ArrayList<>();
  private final List<byte[]> summaries = new ArrayList<>();

  /** True until replicas have differed. Then the next subranges are likely to differ too. */
  private boolean reduces;

  private int rowsLeft;
  private int truncatedSubranges;

  /** Size of the replicas' rows that this read holds in memory. */
  private final MemoryHold held;

  /** The repairs of replicas that lack rows. */
  private enum Repairs {
    BY_OPTION,
    /** For anti-entropy. It waits for no intent, as the checksums that it follows do not. */
    ALWAYS,
    /** Always, and the replicas answer only with rows that survive a power loss. */
    SYNCED
  }

  private RangeCoordination(
      Replicas replicas,
      ClusterMetadata metadata,
      RangeRead read,
      Set<UUID> without,
      Repairs repairs,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    this.without = without;
    this.repairs = repairs;
    this.replicas = replicas;
    this.metadata = metadata;
    this.read = read;
    this.context = context;
    this.held =
        new MemoryHold(repairs == Repairs.ALWAYS ? replicas.repairMemory() : replicas.memory());
    this.answer = answer.runningFirst(held::release);
    this.rowsLeft = read.rowLimit();
    this.reduces = read.reduction() != null;
  }

  /** Reads rows at the level of the context. */
  public static void start(
      Replicas replicas,
      RangeRead read,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    start(replicas, read, Set.of(), Repairs.BY_OPTION, context, answer);
  }

  /**
   * The same, but the replicas that answer have the rows on disk, whatever the table's options say.
   */
  public static void startDurable(
      Replicas replicas,
      RangeRead read,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    start(replicas, read, Set.of(), Repairs.SYNCED, context, answer);
  }

  /**
   * Reads rows from all replicas, which repairs them.
   *
   * @param without replicas that are left out because they are down
   */
  public static void startRepair(
      Replicas replicas,
      RangeRead read,
      Set<UUID> without,
      long deadlineNanos,
      Callback<RangeRows, RequestFailure> answer) {
    RequestContext all = new RequestContext(ConsistencyLevel.ALL, deadlineNanos);
    start(replicas, read, without, Repairs.ALWAYS, all, answer);
  }

  private static void start(
      Replicas replicas,
      RangeRead read,
      Set<UUID> without,
      Repairs repairs,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    Replanning.startRead(
        replicas,
        read.table(),
        context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new RangeCoordination(replicas, metadata, read, without, repairs, context, planned)
                .readSubrange(read.from()));
  }

  /** Reads from {@code from} to the end of the tokens that have the same replicas. */
  private void readSubrange(RangePosition from) {
    RequestQuorum quorum = quorum(from.token());
    Optional<RequestFailure> unavailable = replicas.unavailable(quorum);
    if (unavailable.isPresent()) {
      answer.failed(unavailable.get());
      return;
    }
    long last =
        metadata
            .placement()
            .lastWithSameReplicas(read.table().keyspace(), from.token(), read.lastToken());
    RangeRead subrange = read.within(from, last, rowsLeft);
    new SubrangeRead(subrange, quorum).begin();
  }

  private RequestQuorum quorum(long token) {
    String keyspace = read.table().keyspace();
    String datacenter = replicas.localDatacenter();
    RequestQuorum quorum =
        without.isEmpty()
            ? RequestQuorum.ofRead(metadata, keyspace, token, context.level(), datacenter)
            : RequestQuorum.ofRepair(metadata, keyspace, token, without, datacenter);
    return switch (repairs) {
      case BY_OPTION -> quorum;
      case ALWAYS -> quorum.ignoringUpdates();
      case SYNCED -> quorum.awaitingSync();
    };
  }

  private void addRows(RangeRead subrange, RangeRows found) {
    rows.addAll(found.partitions());
    summaries.addAll(found.summaries());
    rowsLeft -= found.countedRows();
    RangePosition next = found.next();
    RangePosition following =
        next == null && subrange.lastToken() < Long.MAX_VALUE
            ? RangePosition.startOf(subrange.lastToken() + 1)
            : next;
    if (following == null || following.token() > read.lastToken()) {
      succeed(null);
    } else if (rowsLeft <= 0 || (next != null && ++truncatedSubranges == MAX_TRUNCATED_SUBRANGES)) {
      succeed(following);
    } else {
      readSubrange(following);
    }
  }

  private void succeed(@Nullable RangePosition next) {
    answer.succeeded(new RangeRows(rows, next, read.rowLimit() - rowsLeft, summaries));
  }

  /** The read of one subrange. Its steps are those of a {@link ReadCoordination}. */
  private final class SubrangeRead extends ReadRound<RangeRows> implements ReadProgress.Steps {
    private final RangeRead subrange;
    private final RequestQuorum quorum;
    private final RangeRequest request;
    private final ReadProgress progress;
    private final Map<NodeInfo, ScanAnswer> reduced = new LinkedHashMap<>();
    private final Map<NodeInfo, RangeRows> whole = new LinkedHashMap<>();

    /** The partitions that each replica should have. */
    private final Map<PartitionRows, Reconciliation> merged = new TreeMap<>(RING_ORDER);

    private @Nullable RangeRows result;

    SubrangeRead(RangeRead subrange, RequestQuorum quorum) {
      super(
          RangeCoordination.this.replicas,
          quorum.epoch(),
          true,
          RangeCoordination.this.context,
          RangeCoordination.this.answer.onSuccess(found -> addRows(subrange, found)));
      this.subrange = subrange;
      this.quorum = quorum;
      this.request =
          RangeRequest.of(
              subrange, quorum.awaitedUpdates(context.deadlineNanos() - replicas.nowNanos()));
      this.progress = progress(read.table(), quorum, this);
    }

    void begin() {
      begin(List.of(progress));
    }

    @Override
    public void ask(NodeInfo replica) {
      if (reduces) {
        boolean wantsDigest = !quorum.isReachedBy(List.of(replica));
        ScanRequest scan =
            new ScanRequest(request, wantsDigest, needsRows() ? subrange.reduction() : null);
        send(replica, scan, found -> addReduced(replica, found));
      } else {
        send(replica, request, found -> addWhole(replica, found));
      }
    }

    private void addReduced(NodeInfo replica, ScanAnswer found) {
      if (!reduces) {
        progress.askAgain(replica);
      } else if (hold(held, found.sizeBytes())) {
        reduced.put(replica, found);
      }
    }

    private void addWhole(NodeInfo replica, RangeRows found) {
      if (hold(held, found.sizeBytes())) {
        whole.put(replica, found);
      }
    }

    @Override
    public boolean hasRows() {
      return !whole.isEmpty() || reduced.values().stream().anyMatch(ScanAnswer::hasRows);
    }

    @Override
    public boolean merge() {
      trace.reached(quorum);
      result = reduces ? confirmedRows() : mergedRows();
      if (result != null) {
        return true;
      }
      reduces = false;
      reduced.keySet().forEach(progress::askAgain);
      return false;
    }

    /** Returns the reduced rows; null if the replicas differ, or none could reduce its rows. */
    private @Nullable RangeRows confirmedRows() {
      List<ScanAnswer> answers = List.copyOf(reduced.values());
      if (!answers.stream().allMatch(answers.getFirst()::agreesWith)) {
        trace.add("the replicas have different rows: comparing all their rows");
        return null;
      }
      return answers.stream()
          .filter(ScanAnswer::hasRows)
          .map(ScanAnswer::rows)
          .findFirst()
          .orElse(null);
    }

    private RangeRows mergedRows() {
      RangePosition end =
          whole.values().stream()
              .map(RangeRows::next)
              .filter(Objects::nonNull)
              .min(Comparator.naturalOrder())
              .orElse(null);
      ReadLimits limits = subrange.limits();
      List<PartitionRows> found = new ArrayList<>();
      int countedRows = 0;
      RangePosition cutAt = null;
      for (var entry : versionsBefore(end).entrySet()) {
        PartitionRows partition = entry.getKey();
        byte[] boundary = end != null && compare(partition, end) == 0 ? end.afterRow() : null;
        byte[] cut = whole.size() > 1 ? Reconciliation.cut(entry.getValue(), limits) : null;
        if (cut != null && boundary != null && Arrays.compareUnsigned(boundary, cut) <= 0) {
          cut = null;
        }
        Reconciliation versions =
            Reconciliation.upTo(cut == null ? boundary : cut, entry.getValue(), limits);
        // Partitions behind a cut are read again. They are repaired now, so that this happens once.
        merged.put(partition, versions);
        if (cutAt == null) {
          ReadResult wanted = versions.result();
          found.add(new PartitionRows(partition.token(), partition.key(), wanted.fragment()));
          countedRows += Reconciliation.countedRows(wanted, limits);
          if (cut != null && wanted.liveRows() < limits.liveRows()) {
            cutAt = new RangePosition(partition.token(), partition.key(), cut);
          }
        }
      }
      return new RangeRows(found, cutAt == null ? end : cutAt, countedRows, List.of());
    }

    /** Returns the fragments of each partition that begins before a position, if there is one. */
    private Map<PartitionRows, List<byte[]>> versionsBefore(@Nullable RangePosition end) {
      Map<PartitionRows, List<byte[]>> versions = new TreeMap<>(RING_ORDER);
      for (RangeRows ofReplica : whole.values()) {
        for (PartitionRows partition : ofReplica.partitions()) {
          if (end == null
              || compare(partition, end) < 0
              || (compare(partition, end) == 0 && end.afterRow().length > 0)) {
            versions.computeIfAbsent(partition, _ -> new ArrayList<>()).add(partition.fragment());
          }
        }
      }
      return versions;
    }

    @Override
    public boolean repair(NodeInfo replica) {
      boolean sendsRepairs = repairs != Repairs.BY_OPTION || read.table().options().repairsOnRead();
      if (!sendsRepairs || whole.size() < 2) {
        return false;
      }
      Map<PartitionRows, byte[]> has = new TreeMap<>(RING_ORDER);
      Objects.requireNonNull(whole.get(replica))
          .partitions()
          .forEach(each -> has.put(each, each.fragment()));
      Repair repair =
          new Repair(
              replica, repairs == Repairs.ALWAYS ? WriteClass.BACKGROUND : WriteClass.URGENT);
      merged.forEach((partition, versions) ->
          repair.send(
              new PartitionRead(
                  subrange.table(), partition.token(), partition.key(), subrange.limits()),
              versions.missingIn(has.getOrDefault(partition, NO_ROWS))));
      return repair.isNeeded();
    }

    @Override
    public void succeed() {
      complete(Objects.requireNonNull(result));
    }
  }

  private static int compare(PartitionRows partition, RangePosition position) {
    return RangePosition.comparePartitions(
        partition.token(), partition.key(), position.token(), position.key());
  }
}
