package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.ViewRequest;
import io.quorate.coordinator.replica.ViewRow;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewKeys;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.index.KeyRange;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read of a materialized view. Its result looks like that of a table with the key of the view,
 * so the query language treats both alike. It has two steps:
 *
 * <ol>
 *   <li>A {@link ViewLookup} asks the replicas of the table for their first rows in the order of
 *       the view. A row that all of them return alike is final.
 *   <li>Each other row is read from the table, at the level of the request and with repair. It is
 *       kept if its key is still in the range.
 * </ol>
 *
 * <p>Example: the view has the key (color, id). C was down while row 1 changed from red to blue,
 * and while the red row 3 was written. A client reads the red rows at QUORUM.
 *
 * <pre>
 *   row   B returns   C returns   the coordinator
 *   1     -           red         reads it: blue. C is repaired, and the row is left out
 *   2     red         red         keeps it
 *   3     red         -           reads it: red. C is repaired, and the row is kept
 * </pre>
 *
 * <p>Owned by the calling shard.
 */
public final class ViewRead {
  /** After this number of truncated lookups, the read returns fewer rows than are wanted. */
  private static final int MAX_ROUNDS = 3;

  /** If a round ends early, a few nodes have most rows. The next one asks for so many more. */
  private static final int SKEW_GROWTH = 8;

  /** The greatest number of rows that are read from the table at once. */
  private static final int WINDOW = 16;

  private final Replicas replicas;
  private final RequestContext context;
  private final TableMetadata view;
  private final TokenRange tokens;

  /** The slices, the cells and the number of rows of the whole read. */
  private final ReadLimits limits;

  private final Callback<ViewRows, RequestFailure> answer;
  private final ViewRows rows;
  private final MemoryHold held;
  private final SearchReads searchReads;
  private final ArrayDeque<byte[]> disputed = new ArrayDeque<>();

  /** The range of this round. */
  private KeyRange range;

  /** The key up to which this round is complete; null for the end of the range. */
  private byte @Nullable [] reached;

  private double skew;
  private int rounds;
  private int openReads;
  private boolean isAdvancing;
  private boolean done;

  private ViewRead(
      Replicas replicas,
      TableMetadata view,
      KeyRange range,
      TokenRange tokens,
      ReadLimits wanted,
      RequestContext context,
      Callback<ViewRows, RequestFailure> answer) {
    this.replicas = replicas;
    this.context = context;
    this.view = view;
    this.range = range;
    this.tokens = tokens;
    this.limits =
        wanted
            .withLiveRows(Math.min(wanted.liveRows(), ViewRequest.MAX_ROWS))
            .withCells(withKey(view, wanted.cells()));
    this.answer = answer.runningFirst(this::finish);
    this.held = new MemoryHold(replicas.memory());
    this.searchReads =
        new SearchReads(context, replicas.memory(), held::bytes, held::take, () -> {});
    this.rows = new ViewRows(view.keys(), range);
    this.skew = 1 / ViewRequest.share(List.of(tokens));
  }

  /** Adds the cell on which the key in the view depends. */
  private static CellSelection withKey(TableMetadata view, CellSelection cells) {
    OptionalInt column = view.keys().regularColumn();
    if (column.isEmpty() || cells.wantsAll()) {
      return cells;
    }
    List<Slice> ranges = new ArrayList<>(cells.wanted());
    ranges.add(CellSelection.column(column.getAsInt()));
    return CellSelection.of(ranges);
  }

  /** Reads one partition of a view, at a level that is not serial. */
  public static void start(
      Replicas replicas,
      PartitionRead read,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    ViewKeys keys = read.table().keys();
    ReadLimits limits = read.limits();
    byte[] key = keys.partitionKey(read.key());
    KeyRange range =
        KeyRange.ofPartition(ViewKeys.token(key), key, limits.slices(), limits.reversed());
    byte[] ofTable = keys.partitionOfTable(key);
    long token = ofTable == null ? 0 : Murmur3.token(ofTable);
    boolean isPart = limits.cells().isInParts();
    new ViewRead(
            replicas,
            read.table(),
            range,
            ofTable == null ? TokenRange.ALL : new TokenRange(token, token),
            isPart ? limits.withCells(CellSelection.of(List.of())) : limits,
            context,
            answer.onSuccess(rows -> {
              if (isPart) {
                readPart(replicas, read, rows, context, answer);
              } else {
                answer.succeeded(rows.ofPartition(limits.liveRows()));
              }
            }))
        .beginRound();
  }

  /** Reads a part of a large row from the table, after the view has found the row. */
  private static void readPart(
      Replicas replicas,
      PartitionRead read,
      ViewRows found,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    ViewRow row = found.first();
    if (row == null) {
      answer.succeeded(found.ofPartition(1));
      return;
    }
    ReadLimits part = read.limits();
    ReadCoordination.start(
        replicas,
        ofTable(read.table(), row.candidate(), part.nowSeconds(), part.cells()),
        context,
        answer.from(result -> found.part(row, result.fragment())));
  }

  /** Reads the partitions of a view in the order of their tokens. */
  public static void start(
      Replicas replicas,
      RangeRead read,
      RequestContext context,
      Callback<Coordinator.RangeRows, RequestFailure> answer) {
    ReadLimits limits = read.limits();
    new ViewRead(
            replicas,
            read.table(),
            KeyRange.ofScan(read.from(), read.lastToken(), limits.slices()),
            TokenRange.ALL,
            limits.withLiveRows(read.rowLimit()),
            context,
            answer.from(rows -> rows.ofRange(limits.liveRows())))
        .beginRound();
  }

  private static PartitionRead ofTable(
      TableMetadata view, byte[] candidate, long nowSeconds, CellSelection cells) {
    return new PartitionRead(
        view.stored(),
        StoreKey.token(candidate, 0),
        StoreKey.partitionKey(candidate),
        ViewRow.limits(candidate, nowSeconds, cells));
  }

  private void beginRound() {
    reached = null;
    lookUp(tokens.first());
  }

  /** Searches the tokens from one on. In a large ring, that takes several round trips. */
  private void lookUp(long firstToken) {
    ViewLookup.start(
        replicas,
        new ViewLookup.Search(view, range, new TokenRange(firstToken, tokens.last()), limits, skew),
        context,
        Callback.of(this::addFound, this::fail));
  }

  private void addFound(ViewLookup.Found found) {
    reached = range.nearer(reached, found.reached());
    found.agreed().forEach(rows::add);
    disputed.addAll(found.disputed());
    if (found.lastToken() < tokens.last()) {
      lookUp(found.lastToken() + 1);
      return;
    }
    if (!disputed.isEmpty()) {
      replicas.countMismatch();
      CoordinationTrace.of(context).readsDisputed(disputed.size());
    }
    advance();
  }

  /** Begins further reads of disputed rows. A read may end at once. */
  private void advance() {
    if (isAdvancing || done) {
      return;
    }
    isAdvancing = true;
    while (!done && openReads < WINDOW && !disputed.isEmpty()) {
      openReads++;
      resolve(disputed.removeFirst());
    }
    isAdvancing = false;
    if (!done && openReads == 0) {
      endRound();
    }
  }

  private void resolve(byte[] candidate) {
    read(
        candidate,
        limits.cells(),
        row -> {
          if (row == null || row.key() != null) {
            resolved(row);
            return;
          }
          // The row is too large for one answer, but the cell of its key is not.
          read(
              candidate,
              withKey(view, CellSelection.of(List.of())),
              small ->
                  resolved(
                      small == null
                          ? null
                          : new ViewRow(row.stored(), candidate, small.key(), true)));
        });
  }

  private void read(byte[] candidate, CellSelection cells, Consumer<@Nullable ViewRow> then) {
    PartitionRead read = ofTable(view, candidate, limits.nowSeconds(), cells);
    searchReads.start(
        (its, answer) -> ReadCoordination.start(replicas, read, its, answer),
        () -> !done,
        Callback.of(
            result -> {
              PartitionRows stored = new PartitionRows(read.token(), read.key(), result.fragment());
              then.accept(ViewRow.of(view.keys(), stored, limits.nowSeconds()));
            },
            this::fail));
  }

  private void resolved(@Nullable ViewRow row) {
    openReads--;
    if (row != null && row.mayBeIn(range, reached)) {
      rows.add(row);
    }
    advance();
  }

  private void endRound() {
    byte[] end = reached;
    rows.endAt(end);
    if (end == null
        || ++rounds == MAX_ROUNDS
        || rows.count() >= limits.liveRows()
        || rows.sizeBytes() >= ViewRequest.MAX_BYTES / 2) {
      answer.succeeded(rows);
    } else {
      range = range.after(end);
      skew *= SKEW_GROWTH;
      beginRound();
    }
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
