package io.quorate.coordinator.read;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.protocol.ErrorCode;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One read of rows through secondary indexes. It has two steps:
 *
 * <ol>
 *   <li>A {@link CandidateLookup} finds the candidates that all conditions allow.
 *   <li>The candidates are read like any other rows, at the level of the request and with repair.
 * </ol>
 *
 * <p>The caller checks the rows against the conditions. So an outdated index entry cannot lead to
 * an outdated row. Example: row 1 was changed from red to blue while C was down. A client wants red
 * rows at QUORUM, and B and C are asked.
 *
 * <pre>
 *   step                  B       C
 *   search for red        -       row 1
 *   read row 1            blue    red      blue is newer, and C is repaired
 *   the caller's check                     row 1 is not returned
 * </pre>
 *
 * <p>Owned by the calling shard.
 */
public final class IndexedRead {
  /** The greatest number of reads that have begun and whose rows are not in the result yet. */
  private static final int WINDOW = 32;

  /**
   * Limits the number of candidates times the number of slices. Each slice is compared with each
   * candidate, or read in each partition, and that work runs on the shard.
   */
  private static final int MAX_SLICES = 1 << 16;

  /**
   * The result ends with the partition that reaches this size, or a quarter of the memory that a
   * request can have. So the largest row still fits behind the others.
   */
  private static final int RESULT_BYTES = 1 << 20;

  private final Replicas replicas;
  private final RequestContext context;
  private final MemoryHold held;
  private final SearchReads searchReads;
  private final RangeRead range;
  private final List<IndexCondition> conditions;
  private final Callback<RangeRows, RequestFailure> answer;

  /** The candidates whose reads have not begun. */
  private final ArrayDeque<RangePosition> unread = new ArrayDeque<>();

  private final ArrayDeque<Read> reads = new ArrayDeque<>();
  private final List<PartitionRows> rows = new ArrayList<>();

  /** The position up to which all candidates are known; null for the end of the range. */
  private @Nullable RangePosition reached;

  private int rowsLeft;
  private long resultBytes;

  /** Grows while the rows are small, so that 32 large partitions are seldom read at once. */
  private int window = 4;

  private boolean isAdvancing;
  private boolean done;

  /** The read of the candidates in one partition. */
  private final class Read implements Callback<ReadResult, RequestFailure> {
    final RangePosition lastCandidate;
    @Nullable ReadResult result;

    Read(RangePosition lastCandidate) {
      this.lastCandidate = lastCandidate;
    }

    @Override
    public void succeeded(ReadResult value) {
      result = value;
      advance();
    }

    @Override
    public void failed(RequestFailure failure) {
      if (failure.code() == ErrorCode.INVALID && !equals(reads.peekFirst())) {
        endWithFirstRead(); // this partition is too large, but the caller may not need it
      } else {
        fail(failure);
      }
    }
  }

  /**
   * @param conditions at least one; those that probably match few rows come first
   */
  public IndexedRead(
      Replicas replicas,
      RangeRead range,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    this.replicas = replicas;
    this.context = context;
    this.held = new MemoryHold(replicas.memory());
    this.searchReads =
        new SearchReads(
            context, replicas.memory(), held::bytes, this::hold, this::endWithFirstRead);
    this.range = range;
    this.conditions = conditions;
    this.answer = answer.runningFirst(this::finish);
    this.rowsLeft = range.rowLimit();
  }

  public void start() {
    new CandidateLookup(replicas, range, conditions, context)
        .start(Callback.of(this::readCandidates, this::fail));
  }

  private void readCandidates(Candidates candidates) {
    List<RangePosition> positions = candidates.positions();
    int most = Math.max(1, MAX_SLICES / Math.max(1, range.limits().slices().size()));
    boolean areTooMany = positions.size() > most;
    reached = areTooMany ? positions.get(most - 1) : candidates.reached();
    for (RangePosition candidate : areTooMany ? positions.subList(0, most) : positions) {
      if (!candidate.isInsidePartition() || isInSlices(candidate.afterRow())) {
        unread.add(candidate);
      }
    }
    advance();
  }

  private boolean isInSlices(byte[] row) {
    return range.limits().slices().stream().anyMatch(slice -> slice.contains(row, 0, row.length));
  }

  /** Adds finished reads to the result, and begins further ones. A read may finish at once. */
  private void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    while (!done) {
      Read first = reads.peekFirst();
      if (first != null && first.result != null) {
        add(reads.removeFirst().lastCandidate, first.result);
      } else if (!unread.isEmpty() && reads.size() < Math.min(window, rowsLeft)) {
        beginRead();
      } else if (first == null) {
        succeed(reached);
      } else {
        break;
      }
    }
    isAdvancing = false;
  }

  private void beginRead() {
    RangePosition last = unread.removeFirst();
    List<Slice> slices = new ArrayList<>();
    if (last.isInsidePartition()) {
      slices.add(Slice.ofRow(last.afterRow()));
      while (!unread.isEmpty()
          && unread.getFirst().isInsidePartition()
          && Arrays.equals(unread.getFirst().key(), last.key())) {
        last = unread.removeFirst();
        slices.add(Slice.ofRow(last.afterRow()));
      }
    } else {
      slices = remainingSlices(last.key());
    }
    ReadLimits wanted = range.limits();
    ReadLimits limits =
        new ReadLimits(
            slices, wanted.includeStatic(), false, rowsLeft, wanted.nowSeconds(), wanted.cells());
    Read read = new Read(last);
    reads.add(read);
    PartitionRead partition = new PartitionRead(range.table(), last.token(), last.key(), limits);
    searchReads.start(
        (its, then) -> ReadCoordination.start(replicas, partition, its, then),
        () -> !done && reads.contains(read),
        read);
  }

  /** Returns the wanted slices of a partition, without the rows before the start of the range. */
  private List<Slice> remainingSlices(byte[] key) {
    RangePosition from = range.from();
    if (!from.isInsidePartition() || !Arrays.equals(from.key(), key)) {
      return range.limits().slices();
    }
    return range.limits().after(from.afterRow()).slices();
  }

  private boolean hold(long bytes) {
    if (bytes < LocalReplica.LARGE_BYTES) {
      window = Math.min(2 * window, WINDOW);
      held.add(bytes);
    } else if (held.take(bytes)) {
      window = 1;
    } else {
      return false;
    }
    return true;
  }

  /** Lets the result end early, so that no later read takes memory from its next one. */
  private void endWithFirstRead() {
    if (reads.size() > 1 || !unread.isEmpty()) {
      reached = reads.getFirst().lastCandidate;
    }
    unread.clear();
    while (reads.size() > 1) {
      ReadResult result = reads.removeLast().result;
      held.add(result == null ? 0 : -result.sizeBytes());
    }
  }

  private void add(RangePosition lastCandidate, ReadResult result) {
    long token = lastCandidate.token();
    byte[] key = lastCandidate.key();
    rows.add(new PartitionRows(token, key, result.fragment()));
    rowsLeft -= result.liveRows();
    resultBytes += result.sizeBytes();
    byte[] cut = result.reached();
    boolean isLast = reads.isEmpty() && unread.isEmpty();
    long mostBytes = Math.min(RESULT_BYTES, replicas.memory().mostBytes() / 4);
    if (cut != null && !Arrays.equals(cut, lastCandidate.afterRow())) {
      succeed(new RangePosition(token, key, cut));
    } else if (!isLast && (rowsLeft <= 0 || resultBytes >= mostBytes)) {
      succeed(lastCandidate);
    }
  }

  private void succeed(@Nullable RangePosition next) {
    answer.succeeded(new RangeRows(rows, next));
  }

  private void fail(RequestFailure failure) {
    if (!done) {
      answer.failed(failure);
    }
  }

  private void finish() {
    done = true;
    held.release();
  }
}
