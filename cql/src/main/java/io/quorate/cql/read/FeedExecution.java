package io.quorate.cql.read;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.read.FeedQuery.Added;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.request.Work;
import io.quorate.environment.Callback;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a {@code SELECT … CHANGES AFTER}: reads one {@link ChangePage}, and writes its changes
 * as rows. The column {@code [change]} tells a consumer what to do with each:
 *
 * <pre>
 * row         store this row. The static columns are a row of their own, without clustering values
 * delete      remove this row
 * clear       remove the rows of this slice, which has none now
 * too large   this row has changed, and one answer cannot hold it
 * end         store this cursor
 * </pre>
 *
 * <p>Owned by one thread. A large page is written off the shard ({@link Work}).
 */
final class FeedExecution {
  private static final int DEFAULT_ROWS = 1_000;
  private static final int CHANGE_STEPS = 64;
  private static final byte[] ROW = text("row");
  private static final byte[] DELETE = text("delete");
  private static final byte[] CLEAR = text("clear");
  private static final byte[] TOO_LARGE = text("too large");
  private static final byte[] END = text("end");

  private final SelectPlan plan;
  private final ExecutionContext context;
  private final @Nullable Md5 knownMetadata;
  private final SelectedRows rows;
  private final RowBuffer row;
  private final RowSource source;

  /** The changes of the current partition that are not written yet. */
  private final ArrayDeque<Runnable> changes = new ArrayDeque<>();

  /** The cleared slices of the current partition that lie after its last written row. */
  private final ArrayDeque<Slice> uncleared = new ArrayDeque<>();

  /** True if the time of the page may be far too early. */
  private final boolean isTimeUnknown;

  private int nextPart;

  private FeedExecution(
      SelectPlan plan,
      ExecutionContext context,
      @Nullable Md5 knownMetadata,
      boolean isTimeUnknown) {
    this.plan = plan;
    this.context = context;
    this.knownMetadata = knownMetadata;
    this.isTimeUnknown = isTimeUnknown;
    this.rows = new SelectedRows(plan, context, false);
    this.row = new RowBuffer(plan.columns().size() + Added.values().length, context);
    this.source = new RowSource(plan.slots(), row);
    Arrays.stream(Added.values()).forEach(column -> set(column, null));
  }

  /** Reads a page and answers exactly once, also in case of an error. */
  static void start(
      SelectPlan plan,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    // A consumer keeps a deletion for good, so no single clock may let a value expire.
    ExecutionContext confirmed = context.atConfirmedTime();
    boolean isTimeUnknown = confirmed.nowSeconds() == 0 || context.coordinator().isTimeDisputed();
    Supplier<FeedExecution> fresh =
        () -> new FeedExecution(plan, confirmed, knownMetadata, isTimeUnknown);
    Consumer<ChangePage> write =
        page ->
            Errors.answering(
                answer, () -> confirmed.compute(() -> fresh.get().write(page), answer, answer));
    Consumer<ChangeRead> read =
        wanted ->
            context
                .coordinator()
                .readChanges(
                    wanted,
                    context.request(ConsistencyLevel.LOCAL_QUORUM, deadlineNanos),
                    Callback.of(write, failure -> answer.accept(failure.response())));
    Errors.answering(
        answer,
        () ->
            confirmed.compute(
                () -> fresh.get().request(Objects.requireNonNull(plan.changes())), read, answer));
  }

  private ChangeRead request(FeedQuery query) {
    TokenRange tokens = RangeCursor.tokens(plan, context);
    if (tokens == null) {
      throw RequestException.invalid(
          "The range of tokens of CHANGES AFTER is empty. Correct the bounds of token()");
    }
    ValueSlot cursor = new ValueSlot();
    if (query.cursor() != null) {
      query.cursor().evaluate(context, cursor);
    }
    if (cursor.isUnset()) {
      throw RequestException.invalid("The cursor is unset. Bind null to begin with all rows");
    }
    long limit = SelectPlan.limit(plan.limit(), context);
    WantedCells cells = new WantedCells();
    plan.selection().cells().addTo(cells, context);
    ReadLimits limits =
        new ReadLimits(
            List.of(Slice.ALL),
            plan.selection().selected().stream().anyMatch(ColumnMetadata::isStatic),
            false,
            limit == SelectPlan.NO_LIMIT
                ? DEFAULT_ROWS
                : (int) Math.min(limit, ChangeRead.MAX_ROWS),
            context.nowSeconds(),
            cells.selection());
    byte[] given = cursor.copy();
    return new ChangeRead(
        plan.table(),
        tokens,
        given == null ? null : SealedPositions.openCursor(given, plan.table(), context),
        query.cursor() != null,
        limits,
        context.access().isSuperuser() ? null : context.access().name());
  }

  private Response write(ChangePage page) {
    try {
      Work work = context.work();
      while (!changes.isEmpty() || nextPart < page.parts().size()) {
        work.resetTimeSlice();
        work.beginRow();
        work.expects(CHANGE_STEPS);
        work.examined(0);
        if (changes.isEmpty()) {
          begin(page.parts().get(nextPart++));
        } else {
          changes.remove().run();
        }
      }
      addEnd(page);
      return rows.response(knownMetadata, null);
    } finally {
      rows.release();
    }
  }

  /** Lists the changes of a partition: its rows and cleared slices, and then its deleted rows. */
  private void begin(ChangePage.Part part) {
    byte[] fragment = part.rows().fragment();
    source.beginPartition(part.rows().token(), part.rows().key(), fragment);
    SortedSet<byte[]> absent = new TreeSet<>(Arrays::compareUnsigned);
    absent.addAll(part.named());
    for (Slice slice : part.cleared()) {
      if (plan.table().clustering().isEmpty()) {
        absent.add(RowKey.onlyRow());
      } else {
        absent.subSet(slice.start(), slice.end()).clear();
        uncleared.add(slice);
      }
    }
    FragmentReader stored = new FragmentReader().reset(fragment);
    changes.add(() -> addNextRow(stored, part.below(), absent));
  }

  private void addNextRow(FragmentReader stored, byte[] below, SortedSet<byte[]> absent) {
    FragmentReader.Entry entry = stored.next();
    if (entry == FragmentReader.Entry.END) {
      uncleared.forEach(slice -> changes.add(() -> addClear(slice)));
      uncleared.clear();
      absent.forEach(key -> changes.add(() -> addKey(DELETE, key)));
      return;
    }
    if (entry == FragmentReader.Entry.ROW
        && RowKeys.compare(below, stored.bytes(), stored.keyOffset(), stored.keyLength()) > 0) {
      byte[] key = stored.rowKey();
      boolean isShown = !stored.isTooLarge() && source.showRow(stored);
      if (isShown) {
        checkTime(stored);
        add(ROW);
      } else if (stored.knownBelow() != null) {
        addKey(TOO_LARGE, key);
      }
      IrreversibleStep.EXPIRY_IN_CHANGE_FEED.reachedIf(
          () -> !isShown && !stored.isTooLarge() && expires(stored.row(new RowReader())));
      if (isShown || stored.knownBelow() != null) {
        absent.remove(key);
        clearUpTo(key);
      }
    }
    changes.add(() -> addNextRow(stored, below, absent));
  }

  /**
   * Lists the cleared slices before a row that exists, and cuts the row out of its slice (F10). A
   * consumer may crash after a {@code clear}, and no later page need name the row again.
   */
  private void clearUpTo(byte[] rowKey) {
    while (!uncleared.isEmpty()
        && Arrays.compareUnsigned(uncleared.getFirst().start(), rowKey) <= 0) {
      Slice slice = uncleared.removeFirst();
      if (Arrays.compareUnsigned(slice.start(), rowKey) < 0) {
        changes.add(() -> addClear(new Slice(slice.start(), RowKeys.lesser(slice.end(), rowKey))));
      }
      // Each bound that begins with the whole key lies directly after the row.
      int differsAt = Arrays.mismatch(rowKey, slice.end());
      if (Arrays.compareUnsigned(rowKey, slice.end()) < 0 && differsAt < rowKey.length) {
        uncleared.addFirst(new Slice(RowKeys.after(rowKey), slice.end()));
      }
    }
  }

  /** Refuses a row that may have expired, and whose remaining TTL is unknown. */
  private void checkTime(FragmentReader stored) {
    if (isTimeUnknown && expires(stored.row(new RowReader()))) {
      throw new RequestException(
          ErrorCode.OVERLOADED,
          "The changes of %s have a TTL, and no other node confirms the clock of this one. Retry the statement, and check the clocks"
              .formatted(plan.table()));
    }
  }

  private static boolean expires(RowReader row) {
    boolean expires = row.livenessExpires();
    while (!expires && row.nextCell()) {
      expires = row.isExpiring();
    }
    return expires;
  }

  private void addKey(byte[] change, byte[] rowKey) {
    source.showKey(rowKey);
    add(change);
  }

  private void addClear(Slice slice) {
    RowKey.Bound from = bound(slice.start());
    RowKey.Bound to = bound(slice.end());
    boolean isFromStart = Arrays.equals(slice.start(), RowKey.onlyRow());
    set(Added.FROM, isFromStart ? null : tuple(from));
    set(Added.TO, tuple(to));
    set(Added.BOUNDS, text((from.isAfter() ? "(" : "[") + (to.isAfter() ? "]" : ")")));
    addKey(CLEAR, RowKey.staticRow());
    List.of(Added.FROM, Added.TO, Added.BOUNDS).forEach(column -> set(column, null));
  }

  private RowKey.Bound bound(byte[] bytes) {
    try {
      return RowKey.decodeBound(plan.slots().clustering(), bytes);
    } catch (InvalidValueException e) {
      throw RequestException.invalid("The cursor has a damaged key: " + e.getMessage());
    }
  }

  /** Returns the values of a bound, followed by nulls; null if it has none. */
  private byte @Nullable [] tuple(RowKey.Bound bound) {
    ByteSink tuple = new ByteSink();
    for (int i = 0; i < plan.table().clustering().size(); i++) {
      tuple.writeValue(i < bound.values().size() ? bound.values().get(i) : null);
    }
    return bound.values().isEmpty() ? null : tuple.toByteArray();
  }

  private void add(byte[] change) {
    set(Added.CHANGE, change);
    rows.add(row, null);
  }

  private void addEnd(ChangePage page) {
    set(Added.CHANGE, END);
    set(Added.CURSOR, SealedPositions.closeCursor(page.cursor(), context));
    set(Added.COMPLETE, new byte[] {(byte) (page.isComplete() ? 1 : 0)});
    List<byte @Nullable []> values = new ArrayList<>();
    for (ColumnValue column : plan.selection().columns()) {
      boolean isAdded =
          column instanceof ColumnValue.Plain it && it.slot() >= plan.columns().size();
      values.add(isAdded ? column.bytes(row) : null);
    }
    rows.add(values);
  }

  private void set(Added column, byte @Nullable [] value) {
    row.set(column.slot(plan.slots()), value);
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
