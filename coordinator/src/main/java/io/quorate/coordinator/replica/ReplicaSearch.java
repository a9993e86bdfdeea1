package io.quorate.coordinator.replica;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.Neighbours.Neighbour;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.environment.WorkloadId;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.VectorCommand;
import io.quorate.sstable.index.CodeSearch;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Answers one {@link VectorRequest} on this node. The codes of the index name rows with a bound of
 * their scores. This class reads these rows and scores their present vectors, until the next bound
 * is below the scores that it has. Example for two rows:
 *
 * <pre>
 *   row   bound   present vector   best so far
 *   a     0.95    deleted
 *   b     0.93    0.88             b
 *   c     0.91    0.90             c, b
 *   d     0.87    not read: the bound is below 0.88
 * </pre>
 *
 * <p>So codes of overwritten and deleted rows never fill the answer. If the rows of the index run
 * out before that, the index is asked for four times as many. If even that does not end, the search
 * is abandoned, and the coordinator reads all rows. Owned by the calling shard.
 */
final class ReplicaSearch {
  /** The index is first asked for this number of rows for each wanted one, and some more. */
  private static final int ROWS_PER_WANTED = 16;

  private static final int EXTRA_ROWS = 256;
  private static final int MAX_ROWS = 1 << 16;
  private static final int GROWTH = 4;

  /** The most reads at once. Between two groups of reads, the shard serves other requests. */
  private static final int MAX_READS = 128;

  /** The largest size of the keys that a search remembers, and of those in its answer. */
  private static final int MAX_KEY_BYTES = 8 << 20;

  private final LocalReplica local;
  private final WorkloadId workload;
  private final Clock clock;
  private final Shard home;
  private final VectorRequest request;
  private final VectorCommand command;
  private final long deadlineNanos;
  private final Callback<Neighbours, ReplicaRefusal> answer;
  private final CellSelection cells;
  private final Set<RangePosition> read = new TreeSet<>();
  private final NavigableSet<Neighbour> best = new TreeSet<>();
  private int askedRows;
  private CodeSearch.Result named = new CodeSearch.Result(List.of(), false, false);
  private int next;
  private int liveRows;
  private long keyBytes;
  private int openReads;
  private boolean hasFailed;

  ReplicaSearch(
      LocalReplica local,
      Clock clock,
      Shard home,
      VectorRequest request,
      long deadlineNanos,
      Callback<Neighbours, ReplicaRefusal> answer) {
    this.local = local;
    this.workload = local.shards().workload();
    this.clock = clock;
    this.home = home;
    this.request = request;
    this.command = request.command();
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
    this.cells = CellSelection.of(List.of(CellSelection.column(command.space().columnId())));
    this.askedRows = Math.min(EXTRA_ROWS + ROWS_PER_WANTED * command.count(), MAX_ROWS / GROWTH);
  }

  /** Begins once the rows have the conditional updates that this node has accepted. */
  void start() {
    List<TokenRange> ranges = command.wanted().ranges();
    local.awaitUpdates(
        new AwaitedRange(
            request.updates(),
            command.tableId(),
            ranges.getFirst().first(),
            ranges.getLast().last(),
            ChangeFilters.ofColumn(command.space().columnId())),
        answer,
        this::searchIndex);
  }

  private void searchIndex() {
    local
        .engine()
        .search(
            command.withCount(askedRows),
            deadlineNanos,
            Callback.of(
                result ->
                    home.execute(() -> {
                      named = result;
                      next = 0;
                      advance();
                    }),
                failure -> home.execute(() -> fail(LocalReplica.refusal(failure)))));
  }

  private void advance() {
    if (clock.nanos() - deadlineNanos > 0) {
      fail(new ReplicaRefusal("the search has timed out"));
      return;
    }
    if (named.isAbandoned() || keyBytes > MAX_KEY_BYTES) {
      answer.succeeded(Neighbours.ABANDONED);
      return;
    }
    List<RangePosition> rows = nextRows();
    if (!rows.isEmpty()) {
      readAll(rows);
    } else if (next < named.rows().size() || named.areAll()) {
      boolean areAll = named.areAll() && next == named.rows().size() && liveRows == best.size();
      float floor = areAll ? Neighbours.NO_FLOOR : best.last().score();
      answer.succeeded(new Neighbours(List.copyOf(best), floor, false));
    } else if (askedRows < MAX_ROWS) {
      askedRows = Math.min(GROWTH * askedRows, MAX_ROWS);
      searchIndex();
    } else {
      answer.succeeded(Neighbours.ABANDONED);
    }
  }

  /** Returns the next rows whose bounds are above the scores that are good enough so far. */
  private List<RangePosition> nextRows() {
    int most = Math.clamp(Math.max(2L * command.count(), read.size()), 1, MAX_READS);
    List<RangePosition> rows = new ArrayList<>();
    for (; next < named.rows().size() && rows.size() < most; next++) {
      CodeSearch.Bounded candidate = named.rows().get(next);
      if (best.size() == command.count() && !mayBeat(candidate.bound(), best.last().score())) {
        break;
      }
      RangePosition row = candidate.row();
      if (read.add(row)) {
        keyBytes += row.key().length + row.afterRow().length;
        rows.add(row);
      }
    }
    return rows;
  }

  /** A bound and a score are rounded in different ways. Equal vectors must not all be read. */
  private static boolean mayBeat(float bound, float score) {
    return !(bound <= score + 2 * Math.ulp(score));
  }

  private void readAll(List<RangePosition> rows) {
    openReads = rows.size();
    for (RangePosition row : rows) {
      ReadLimits limits =
          new ReadLimits(
              List.of(Slice.ofRow(row.afterRow())), false, false, 1, request.nowSeconds(), cells);
      local.read(
          new ReadCommand(command.tableId(), row.token(), row.key(), limits),
          Callback.of(result -> score(row, result), this::fail));
    }
  }

  private void score(RangePosition row, ReadResult result) {
    FragmentReader rows = new FragmentReader().reset(result.fragment());
    while (rows.nextRow()) {
      float[] vector = command.space().vectorOf(rows.row(new RowReader()), request.nowSeconds());
      if (vector != null) {
        liveRows++;
        best.add(new Neighbour(row, command.space().measure().rank(vector, command.vector())));
        if (best.size() > command.count()) {
          best.removeLast();
        }
      }
    }
    if (--openReads > 0) {
      return;
    }
    if (read.size() < MAX_READS) {
      advance();
    } else {
      local.shards().turns(home).later(workload, this::advance);
    }
  }

  private void fail(ReplicaRefusal refusal) {
    if (!hasFailed) {
      hasFailed = true;
      answer.failed(refusal);
    }
  }
}
