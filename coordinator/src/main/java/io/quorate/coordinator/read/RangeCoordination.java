package io.quorate.coordinator.read;

import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.ReadCodec;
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
import io.quorate.metadata.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One read of partitions in token order. The range is split into pieces that have the same
 * replicas. The pieces are read one after the other, each by a {@link RingLookup}, in one of two
 * ways:
 *
 * <ul>
 *   <li>One replica filters, projects and aggregates its rows, and all send a digest of their whole
 *       rows. If the digests are equal, the reduced rows are the answer.
 *   <li>Otherwise all return their whole rows. These are reconciled partition by partition, and
 *       replicas that lack rows are repaired before the client gets the answer.
 * </ul>
 *
 * <p>As in {@link Reconciliation}, answers are used only up to the end of the shortest truncated
 * one. The next piece starts there.
 *
 * <p>With a limit of rows per partition, an answer is also truncated within partitions. Example
 * with the limit 1, the rows 1 to 3, and two replicas that have missed different deletions:
 *
 * <pre>
 *   A returns     row 1                        nothing is known about its rows 2 and 3
 *   B returns     the deletion of row 1, row 2
 *   merged        the deletion of row 1        answers are used up to row 1
 *   next piece    starts after row 1, where A returns the deletion of row 2, and row 3
 * </pre>
 *
 * <p>Owned by the calling shard.
 */
public final class RangeCoordination {
  /**
   * Limit of truncated pieces. Where most rows are deleted, the read returns few rows instead of
   * timing out.
   */
  private static final int MAX_TRUNCATED_PIECES = 4;

  private final Replicas replicas;
  private final ClusterMetadata metadata;
  private final RangeRead read;
  private final RequestContext context;

  /** Replicas that a repair leaves out. */
  private final Set<UUID> without;

  private final Repairs repairs;

  /** True if replicas get the rows that they lack. */
  private final boolean sendsRepairs;

  private final WriteClass repairer;
  private final Callback<RangeRows, RequestFailure> answer;
  private final List<PartitionRows> rows = new ArrayList<>();
  private final List<byte[]> summaries = new ArrayList<>();

  /** True until replicas have differed. Then the next pieces are likely to differ too. */
  private boolean reduces;

  private int rowsLeft;
  private int truncatedPieces;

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
    this.sendsRepairs = repairs != Repairs.BY_OPTION || read.table().options().repairsOnRead();
    this.repairer = repairs == Repairs.ALWAYS ? WriteClass.BACKGROUND : WriteClass.URGENT;
    this.repairs = repairs;
    this.replicas = replicas;
    this.metadata = metadata;
    this.read = read;
    this.context = context;
    this.answer = answer;
    this.held = new MemoryHold(replicas.memory());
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
    start(
        replicas,
        read,
        without,
        Repairs.ALWAYS,
        new RequestContext(ConsistencyLevel.ALL, deadlineNanos),
        answer);
  }

  private static void start(
      Replicas replicas,
      RangeRead read,
      Set<UUID> without,
      Repairs repairs,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    Replanning.start(
        replicas,
        context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new RangeCoordination(replicas, metadata, read, without, repairs, context, planned)
                .readPiece(read.from()));
  }

  /** Reads from {@code from} to the end of the tokens that have the same replicas. */
  private void readPiece(RangePosition from) {
    RequestQuorum quorum = quorum(from.token());
    Optional<RequestFailure> unavailable = quorum.unavailable(replicas::isAlive);
    if (unavailable.isPresent()) {
      fail(unavailable.get());
      return;
    }
    long last =
        metadata.lastWithSameReplicas(read.table().keyspace(), from.token(), read.lastToken());
    RangeRead piece = read.within(from, last, rowsLeft);
    PieceRead<?> lookup = reduces ? new ReducedRead(piece, quorum) : new MergedRead(piece, quorum);
    lookup.begin();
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

  private void addRows(RangeRead piece, RangeRows found) {
    rows.addAll(found.partitions());
    summaries.addAll(found.summaries());
    rowsLeft -= found.countedRows();
    RangePosition next = found.next();
    RangePosition following = next;
    if (following == null) {
      following =
          piece.lastToken() == Long.MAX_VALUE ? null : RangePosition.startOf(piece.lastToken() + 1);
    }
    if (following == null || following.token() > read.lastToken()) {
      succeed(null);
    } else if (rowsLeft <= 0 || (next != null && ++truncatedPieces == MAX_TRUNCATED_PIECES)) {
      succeed(following);
    } else {
      readPiece(following);
    }
  }

  private void succeed(@Nullable RangePosition next) {
    held.release();
    answer.succeeded(new RangeRows(rows, next, read.rowLimit() - rowsLeft, summaries));
  }

  private void fail(RequestFailure failure) {
    held.release();
    answer.failed(failure);
  }

  /** The read of one piece. It collects the answers of the replicas until the level is reached. */
  private abstract class PieceRead<T> extends RingLookup<T, RangeRows> {
    final RangeRead piece;
    final RequestQuorum quorum;

    /** The answers, in the order of {@link #answered}. */
    final List<T> answers = new ArrayList<>();

    boolean isMerged;

    PieceRead(RangeRead piece, RequestQuorum quorum) {
      super(
          RangeCoordination.this.replicas,
          RangeCoordination.this.metadata,
          RangeCoordination.this.context,
          Callback.of(found -> addRows(piece, found), RangeCoordination.this::fail));
      this.piece = piece;
      this.quorum = quorum;
      addPiece(new TokenRange(piece.from().token(), piece.lastToken()), quorum);
    }

    abstract long sizeBytes(T answer);

    abstract void traceAnswer(NodeInfo replica, T answer);

    /** Called when the level is reached. */
    abstract void merge();

    final List<NodeInfo> answered() {
      return pieces.getFirst().answered();
    }

    @Override
    final void addAnswer(NodeRequest request, T value) {
      traceAnswer(request.node(), value);
      if (isDone()) {
        return;
      }
      if (!held.takeAnswer(sizeBytes(value))) {
        fail(RequestFailure.noMemory());
        return;
      }
      request.countAnswer();
      answers.add(value);
      mergeIfEnough();
    }

    final void mergeIfEnough() {
      if (!isDone() && !isMerged && firstOpen() == null) {
        isMerged = true;
        trace.reached(quorum);
        merge();
      }
    }
  }

  /** A piece that one replica reduces, and the others confirm. */
  private final class ReducedRead extends PieceRead<ScanAnswer> {
    private boolean hasAsked;

    ReducedRead(RangeRead piece, RequestQuorum quorum) {
      super(piece, quorum);
    }

    @Override
    void send(NodeRequest request, AwaitedUpdates updates) {
      NodeInfo replica = request.node();
      // A replacement is asked for rows too, because it may replace the first replica.
      boolean wantsRows = !hasAsked || isReplacing();
      hasAsked = true;
      if (wantsRows) {
        trace.asksForRange(replica, piece);
      } else {
        trace.asksForDigest(replica);
      }
      RangeRead wanted = wantsRows ? piece : piece.reducedBy(null);
      boolean wantsDigest = !quorum.isReachedBy(List.of(replica));
      deliver(
          request,
          Verb.SCAN,
          piece.table().id(),
          out -> ScanRequest.write(out, wanted, updates, wantsDigest),
          ScanAnswer::read,
          taker -> replicas.scanLocally(wanted, updates, wantsDigest, taker));
    }

    @Override
    long sizeBytes(ScanAnswer answer) {
      return answer.sizeBytes();
    }

    @Override
    void traceAnswer(NodeInfo replica, ScanAnswer answer) {
      if (answer.hasRows()) {
        trace.sentRange(replica, answer.rows());
      } else {
        trace.sentDigest(replica);
      }
    }

    @Override
    void merge() {
      finish();
      if (answers.stream().allMatch(answers.getFirst()::agreesWith)) {
        for (ScanAnswer each : answers) {
          if (each.hasRows()) {
            answer.succeeded(each.rows());
            return;
          }
        }
      } else {
        trace.foundMismatch();
      }
      reduces = false;
      readPiece(piece.from());
    }
  }

  /** A piece of which all replicas return their whole rows. */
  private final class MergedRead extends PieceRead<RangeRows> {
    MergedRead(RangeRead piece, RequestQuorum quorum) {
      super(piece, quorum);
    }

    @Override
    void send(NodeRequest request, AwaitedUpdates updates) {
      trace.asksForRange(request.node(), piece);
      deliver(
          request,
          Verb.READ_RANGE,
          piece.table().id(),
          out -> ReadCodec.writeRange(out, piece, updates),
          ReadCodec::readRows,
          taker -> replicas.readRangeLocally(piece, updates, taker));
    }

    @Override
    long sizeBytes(RangeRows answer) {
      return answer.sizeBytes();
    }

    @Override
    void traceAnswer(NodeInfo replica, RangeRows answer) {
      trace.sentRange(replica, answer);
    }

    @Override
    void merge() {
      RangePosition end = earliestNext();
      TreeMap<Position, List<@Nullable PartitionRows>> byPosition = new TreeMap<>();
      for (int i = 0; i < answers.size(); i++) {
        for (PartitionRows partition : answers.get(i).partitions()) {
          Position position = new Position(partition.token(), partition.key());
          if (end == null || position.isNotBehind(end)) {
            List<@Nullable PartitionRows> versions =
                byPosition.computeIfAbsent(position, p -> none(answers.size()));
            versions.set(i, partition);
          }
        }
      }
      Merged merged = new Merged(end);
      ReadRepairs<NodeInfo> repairs =
          new ReadRepairs<>(Callback.of(done -> repaired(merged), this::replaceRefusing));
      // Partitions behind a cut are read again. They are repaired now, so that this happens once.
      for (var entry : byPosition.entrySet()) {
        mergePartition(entry.getKey(), entry.getValue(), merged, repairs);
      }
      repairs.allSent();
    }

    private void repaired(Merged merged) {
      if (!isDone()) {
        finish();
        answer.succeeded(new RangeRows(merged.found, merged.next, merged.countedRows, List.of()));
      }
    }

    private static List<@Nullable PartitionRows> none(int count) {
      List<@Nullable PartitionRows> none = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        none.add(null);
      }
      return none;
    }

    /** Merges the versions of one partition, and sends repairs to replicas that lack rows. */
    private void mergePartition(
        Position position,
        List<@Nullable PartitionRows> versions,
        Merged merged,
        ReadRepairs<NodeInfo> repairs) {
      RangePosition end = merged.end;
      byte[] boundary =
          end != null && position.isAt(end.token(), end.key()) ? end.afterRow() : null;
      List<byte[]> fragments = new ArrayList<>();
      for (PartitionRows version : versions) {
        fragments.add(version == null ? EMPTY : version.fragment());
      }
      byte[] cut = answers.size() > 1 ? Reconciliation.cut(fragments, read.limits()) : null;
      if (cut != null && boundary != null && Arrays.compareUnsigned(boundary, cut) <= 0) {
        cut = null;
      }
      byte[] everything =
          Reconciliation.mergeUpTo(fragments, read.limits(), cut == null ? boundary : cut);
      ReadResult wanted = Reconciliation.limited(everything, read.limits());
      for (int i = 0; sendsRepairs && answers.size() > 1 && i < versions.size(); i++) {
        byte[] missing = FragmentDiff.missing(everything, fragments.get(i));
        if (missing != null && !replicas.isFromTheFuture(read.limits(), missing)) {
          PartitionRead repaired =
              new PartitionRead(read.table(), position.token, position.key, read.limits());
          NodeInfo replica = answered().get(i);
          trace.repairs(replica, missing);
          replicas.repair(
              replica,
              repaired,
              missing,
              metadata.epoch(),
              context.deadlineNanos(),
              repairer,
              repairs.of(replica));
        }
      }
      boolean hasEnough = wanted.liveRows() >= read.limits().liveRows();
      merged.add(
          new PartitionRows(position.token, position.key, wanted.fragment()),
          Reconciliation.countedRows(wanted, read.limits()),
          cut == null || hasEnough ? null : new RangePosition(position.token, position.key, cut));
    }

    private @Nullable RangePosition earliestNext() {
      RangePosition earliest = null;
      for (RangeRows rows : answers) {
        if (rows.next() != null && (earliest == null || rows.next().compareTo(earliest) < 0)) {
          earliest = rows.next();
        }
      }
      return earliest;
    }

    /** Uses another replica instead of one that refused its repair. */
    private void replaceRefusing(ReadRepairs.Refused<NodeInfo> refused) {
      if (isDone()) {
        return;
      }
      answers.remove(answered().indexOf(refused.replica()));
      isMerged = false;
      handleRefusal(new NodeRequest(refused.replica(), pieces), refused.why());
      mergeIfEnough();
    }
  }

  private static final byte[] EMPTY = {0};

  /** The merged partitions of a piece. */
  private static final class Merged {
    /** The position up to which all replicas have answered; null for the end of the piece. */
    final @Nullable RangePosition end;

    final List<PartitionRows> found = new ArrayList<>();

    /** The start of the next piece. */
    @Nullable RangePosition next;

    int countedRows;
    private boolean isCut;

    Merged(@Nullable RangePosition end) {
      this.end = end;
      this.next = end;
    }

    /**
     * Adds the next partition, unless the piece ends before it.
     *
     * @param cut the position in this partition at which the piece ends; null if it goes on
     */
    void add(PartitionRows partition, int rows, @Nullable RangePosition cut) {
      if (isCut) {
        return;
      }
      found.add(partition);
      countedRows += rows;
      if (cut != null) {
        isCut = true;
        next = cut;
      }
    }
  }

  /** The position of a partition on the ring. */
  private record Position(long token, byte[] key) implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      return RangePosition.comparePartitions(token, key, other.token, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Position position && compareTo(position) == 0;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(token);
    }

    boolean isAt(long otherToken, byte[] otherKey) {
      return token == otherToken && Arrays.equals(key, otherKey);
    }

    /** Returns whether this partition, or a part of it, comes before {@code next}. */
    boolean isNotBehind(RangePosition next) {
      int order = RangePosition.comparePartitions(token, key, next.token(), next.key());
      return order < 0 || (order == 0 && next.afterRow().length > 0);
    }
  }
}
