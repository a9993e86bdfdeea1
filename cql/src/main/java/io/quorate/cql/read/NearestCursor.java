package io.quorate.cql.read;

import io.quorate.coordinator.read.SearchReads;
import io.quorate.coordinator.request.NearestRead;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.Neighbours.Neighbour;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.environment.Callback;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.WantedRows;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows that a vector index names, nearest first. The rows decide: {@link NearestRows}
 * gets those that match at the level of the request. If they are too few, or a replica may have a
 * nearer one, the next <em>round</em> asks the replicas for more.
 *
 * <p>The way to treat a filter depends on the number of rows that its indexes name:
 *
 * <ul>
 *   <li>Few rows, or a small partition: all of them are read, and the vector index is not used.
 *   <li>Some thousands: the replicas get a Bloom filter of them, and search only among these.
 *   <li>More: the replicas search among all rows. If few of their rows match, the Bloom filter is
 *       tried after all.
 * </ul>
 *
 * <p>If the rounds do not find enough rows, all matching rows are read, as in an exact search. So a
 * search returns too few rows only if no more match.
 */
final class NearestCursor extends SelectCursor {
  /** It is cheaper to read this number of rows than to search. */
  private static final int FEW_ROWS = 128;

  /** Up to this number of candidates, a Bloom filter is made before the first round. */
  private static final int SOME_CANDIDATES = 2_048;

  private static final int MAX_CANDIDATES = 1 << 16;

  /** A Bloom filter is worth its lookups if less than one in this number of rows matches. */
  private static final int RARE = 8;

  private static final int MAX_READS = 32;

  private final NearestRows nearest;
  private final @Nullable PartitionKey partition;
  private final @Nullable TokenRange tokens;
  private final ArrayDeque<Neighbour> unread = new ArrayDeque<>();
  private final Set<RangePosition> read = new TreeSet<>();

  /** The next step. Each step ends with {@link #continueWith}, or ends the execution. */
  private Runnable step;

  /** The number of rows for which the last round has asked each replica. */
  private int count;

  private Neighbours round = Neighbours.ABANDONED;

  /** The candidates of the filter's indexes so far, and the position to which they reach. */
  private final List<RangePosition> candidates = new ArrayList<>();

  private @Nullable RangePosition candidatesEnd;

  /** The estimated number of all candidates; infinite if they are not to be looked up. */
  private double expectedCandidates = Double.POSITIVE_INFINITY;

  private long @Nullable [] bloomFilter;

  /**
   * @param partition the only partition that is searched; null for a range of tokens
   */
  NearestCursor(SelectExecution execution, NearestRows nearest, @Nullable PartitionKey partition) {
    super(
        execution,
        ClusteringSlices.of(execution.plan.restrictions().clustering(), execution.context),
        null);
    this.nearest = nearest;
    this.partition = partition;
    this.tokens =
        partition == null
            ? RangeCursor.tokens(plan, context)
            : new TokenRange(partition.token(), partition.token());
    this.step = partition == null ? this::begin : () -> readFirstRows(partition);
  }

  @Override
  void read() {
    if (tokens == null || slices.isEmpty()) {
      execution.finish(null);
    } else {
      step.run();
    }
  }

  private void continueWith(Runnable next) {
    step = next;
    execution.advance();
  }

  /** Returns an answer whose value the next step takes. */
  private <T> Callback<T, RequestFailure> then(Consumer<T> next) {
    return Callback.of(value -> continueWith(() -> next.accept(value)), execution::failed);
  }

  private ReadLimits limits(List<Slice> wanted, int rows) {
    return new ReadLimits(wanted, includeStatic, false, rows, context.nowSeconds(), cells);
  }

  private TokenRange tokens() {
    return Objects.requireNonNull(tokens);
  }

  /** Reads the start of the partition. If that is all of it, the search is complete. */
  private void readFirstRows(PartitionKey key) {
    PartitionRead first =
        new PartitionRead(plan.table(), key.token(), key.key(), limits(slices, FEW_ROWS));
    context
        .coordinator()
        .read(
            first,
            execution.request(),
            then(result -> {
              if (result.cut()) {
                begin();
              } else {
                add(
                    List.of(new PartitionRows(key.token(), key.key(), result.fragment())),
                    () -> execution.finish(null));
              }
            }));
  }

  private void begin() {
    if (searches.isEmpty()) {
      search(wantedRows());
    } else {
      candidatesEnd = RangePosition.startOf(tokens().first());
      lookUpCandidates();
    }
  }

  private int wantedRows() {
    return Math.max(nearest.limit, nearest.order.leastRows());
  }

  // ---- the candidates of the filter

  private void lookUpCandidates() {
    RangeRead range =
        new RangeRead(
            plan.table(),
            Objects.requireNonNull(candidatesEnd),
            tokens().last(),
            limits(slices, Integer.MAX_VALUE),
            candidates.isEmpty() ? FEW_ROWS : CHUNK_ROWS);
    context
        .coordinator()
        .findCandidates(range, searches, execution.request(), then(this::addCandidates));
  }

  private void addCandidates(Candidates found) {
    for (RangePosition candidate : found.positions()) {
      execution.rows.hold(NearestRows.sizeBytes(candidate));
      candidates.add(candidate);
    }
    candidatesEnd = found.reached();
    if (candidatesEnd == null) {
      boolean areRows = candidates.stream().allMatch(RangePosition::isInsidePartition);
      if (areRows && candidates.size() <= Math.max(FEW_ROWS, 2 * wantedRows())) {
        candidates.forEach(row -> unread.add(new Neighbour(row, Float.NaN)));
        round = new Neighbours(List.of(), Neighbours.NO_FLOOR, false);
        readNext();
      } else {
        expectedCandidates = Double.POSITIVE_INFINITY;
        bloomFilter = WantedRows.filterOf(candidates);
        search(wantedRows() + wantedRows() / 2);
      }
      return;
    }
    double covered =
        ((double) candidatesEnd.token() - tokens().first() + 1)
            / ((double) tokens().last() - tokens().first() + 1);
    expectedCandidates = candidates.size() / covered;
    if (expectedCandidates <= (count == 0 ? SOME_CANDIDATES : MAX_CANDIDATES)) {
      lookUpCandidates();
    } else {
      search(count == 0 ? 3 * wantedRows() : 4 * count);
    }
  }

  // ---- rounds

  private void search(int rows) {
    if (count == Neighbours.MAX_COUNT) {
      execution.readAllRows();
      return;
    }
    count = Math.min(rows, Neighbours.MAX_COUNT);
    NearestRead search =
        new NearestRead(
            plan.table(),
            nearest.order.space(),
            nearest.query,
            tokens(),
            bloomFilter,
            count,
            context.nowSeconds());
    context.coordinator().findNearest(search, execution.request(), then(this::beginRound));
  }

  private void beginRound(Neighbours found) {
    if (found.isAbandoned()) {
      execution.readAllRows();
      return;
    }
    round = found;
    unread.clear();
    unread.addAll(found.rows());
    readNext();
  }

  private void readNext() {
    List<RangePosition> rows = new ArrayList<>();
    int most = Math.clamp(Math.max(nearest.missing(), read.size() / 2), 1, MAX_READS);
    while (rows.size() < most
        && !unread.isEmpty()
        && !nearest.needsNone(unread.element().score())) {
      RangePosition row = unread.remove().row();
      if (isSelected(row) && read.add(row)) {
        execution.rows.hold(NearestRows.sizeBytes(row));
        rows.add(row);
      }
    }
    if (!rows.isEmpty()) {
      readRows(rows);
    } else if (round.areAll() || nearest.needsNone(round.floor())) {
      execution.finish(null);
    } else if (expectedCandidates <= MAX_CANDIDATES && RARE * matches() < read.size()) {
      lookUpCandidates();
    } else {
      search(count * Math.clamp(2L * nearest.limit / Math.max(1, matches()), 2, RARE));
    }
  }

  private long matches() {
    return examinedRows - filteredRows;
  }

  private boolean isSelected(RangePosition row) {
    byte[] rowKey = row.afterRow();
    context.work().examined(slices.size());
    return (partition == null || Arrays.equals(partition.key(), row.key()))
        && tokens().contains(row.token())
        && slices.stream().anyMatch(slice -> slice.contains(rowKey, 0, rowKey.length));
  }

  /** Reads some rows at once, and adds them when all have arrived. */
  private void readRows(List<RangePosition> rows) {
    List<PartitionRows> arrived = new ArrayList<>();
    SelectedRows page = execution.rows;
    SearchReads reads =
        new SearchReads(
            execution.request(), context.memory(), page::neededBytes, page::tryToHold, () -> {});
    for (RangePosition row : rows) {
      ReadLimits limits = limits(List.of(Slice.ofRow(row.afterRow())), Integer.MAX_VALUE);
      Consumer<ReadResult> take =
          result -> {
            arrived.add(new PartitionRows(row.token(), row.key(), result.fragment()));
            if (arrived.size() == rows.size()) {
              page.hold(-sizeBytes(arrived));
              continueWith(() -> add(arrived, this::readNext));
            }
          };
      PartitionRead one = new PartitionRead(plan.table(), row.token(), row.key(), limits);
      reads.start(
          (its, answer) -> context.coordinator().read(one, its, answer),
          () -> !execution.isDone(),
          Callback.of(take, execution::failed));
    }
  }

  private static long sizeBytes(List<PartitionRows> partitions) {
    return partitions.stream().mapToLong(each -> each.fragment().length).sum();
  }

  private void add(List<PartitionRows> partitions, Runnable next) {
    LargeRows.complete(this, partitions, whole -> continueWith(() -> addFrom(whole, 0, next)));
  }

  private void addFrom(List<PartitionRows> partitions, int first, Runnable next) {
    for (int i = first; i < partitions.size(); i++) {
      PartitionRows rows = partitions.get(i);
      if (!addPartition(rows.token(), rows.key(), rows.fragment(), null, false)) {
        int current = i;
        execution.pause(sizeBytes(partitions), () -> addFrom(partitions, current, next));
        return;
      }
    }
    continueWith(next);
  }
}
