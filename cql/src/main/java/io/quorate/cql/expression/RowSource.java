package io.quorate.cql.expression;

import io.quorate.cql.request.PartitionKeyFormat;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.request.Work;
import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a fragment one by one, in either direction, into a {@link RowBuffer}. Values
 * are not copied, except for collections and counters with several cells, which are assembled.
 * Owned by its execution; reused for all partitions.
 */
public final class RowSource {
  private static final long CELL_STEPS = 8;

  /** A long key may be a decimal, whose digits are slow to decode. */
  private static final long KEY_STEPS_PER_BYTE = 16;

  private final RowBuffer row;
  private final ColumnSlots slots;
  private final List<ColumnMetadata> columns;
  private final int[] clusteringEnds;

  private final FragmentReader fragment = new FragmentReader();
  private final RowReader body = new RowReader();
  private final ByteSink clusteringValues = new ByteSink(0);
  private final ByteSink collections = new ByteSink(0);

  /** For each live row: key offset, key length, body offset, body length. */
  private int[] positions = new int[4];

  private int rowCount;
  private int tombstones;
  private int tombstonesInGrace;
  private int current;
  private int step;
  private boolean hasStatic;
  private boolean hasHiddenRows;
  private boolean showsOriginalKey;
  private byte[] partitionKey = RowKeys.LOWEST;

  /** The partial rows by their number; null if the fragment has none. */
  private @Nullable BitSet partialRows;

  /** Those of the partial rows that are too large. */
  private @Nullable BitSet tooLargeRows;

  /** The key of a partial row without a visible cell; null if there was none. */
  private byte @Nullable [] undecidedRow;

  public RowSource(ColumnSlots slots, RowBuffer row) {
    this.row = row;
    this.slots = slots;
    this.columns = slots.columns();
    this.clusteringEnds = new int[slots.clustering().size()];
  }

  /**
   * Starts a partition whose rows the caller chooses, by {@link #showKey} and {@link #showRow}.
   * Fills the slots of its key columns.
   */
  public void beginPartition(long token, byte[] key, byte[] fragmentBytes) {
    row.token = token;
    row.fragment = fragmentBytes;
    ValueSlot component = new ValueSlot();
    for (int slot = 0; slot < columns.size(); slot++) {
      ColumnMetadata column = columns.get(slot);
      if (column.kind() == ColumnMetadata.Kind.PARTITION_KEY) {
        PartitionKeyFormat.component(key, column.position(), slots.keyColumns(), component);
        row.set(slot, component.bytes, component.offset, component.length);
      } else {
        row.clear(slot);
      }
    }
    partitionKey = key;
    fragment.reset(fragmentBytes);
  }

  /**
   * Fills the slots of a row's clustering columns, and clears those of all values. Of several forms
   * of a key, such as 2.5 and 2.50, it always shows the same one: a deleted row has no other.
   */
  public void showKey(byte[] rowKey) {
    for (int slot = 0; slot < columns.size(); slot++) {
      if (columns.get(slot).kind() != ColumnMetadata.Kind.PARTITION_KEY) {
        row.clear(slot);
      }
    }
    if (slots.needsClustering() && !RowKey.isStaticRow(rowKey, 0, rowKey.length)) {
      clusteringValues.clear();
      RowKey.decode(slots.clustering(), rowKey, 0, rowKey.length, clusteringValues, clusteringEnds);
      setClustering();
    }
  }

  /**
   * Fills the slots of one row alone, without those of the static row.
   *
   * @param at a reader of the partition's fragment
   * @return false if the row has nothing visible
   */
  public boolean showRow(FragmentReader at) {
    showKey(at.rowKey());
    return fill(at.bodyOffset(), at.bodyLength(), at.isStaticRow());
  }

  /** Starts a partition, and fills the slots of its key columns and static columns. */
  public void begin(long token, byte[] key, byte[] fragmentBytes, boolean reversed) {
    beginPartition(token, key, fragmentBytes);
    rowCount = 0;
    hasStatic = false;
    hasHiddenRows = false;
    boolean isPartial = FragmentReader.hasPartialRows(fragmentBytes);
    partialRows = isPartial ? new BitSet() : null;
    tooLargeRows = isPartial ? new BitSet() : null;
    FragmentReader.Entry entry = fragment.next();
    while (entry != FragmentReader.Entry.END) {
      if (entry == FragmentReader.Entry.ROW) {
        if (fragment.isStaticRow()) {
          fillStatic();
        } else {
          addPosition();
        }
      } else {
        tombstones += 2; // Cassandra counts both ends of a deleted range
        tombstonesInGrace += isInGrace(fragment.localSeconds()) ? 2 : 0;
      }
      entry = fragment.next();
    }
    current = reversed ? rowCount : -1;
    step = reversed ? -1 : 1;
  }

  private void fillStatic() {
    if (fragment.isTooLarge()) {
      throw tooLarge(slots.table(), partitionKey, fragment.rowKey());
    }
    hasStatic = fill(fragment.bodyOffset(), fragment.bodyLength(), true);
    if (!hasStatic && fragment.knownBelow() != null) {
      undecidedRow = fragment.rowKey();
    }
  }

  /** Returns the error for a row of which a statement needs more than an answer can hold. */
  public static RequestException tooLarge(TableMetadata table, byte[] partitionKey, byte[] rowKey) {
    String collection =
        table.columns().stream()
            .filter(column ->
                WantedCells.hasKeys(column)
                    && column.isStatic() == RowKeys.isStatic(rowKey, 0, rowKey.length))
            .map(column -> Identifiers.quoteIfNeeded(column.name()))
            .findFirst()
            .orElse(null);
    return RequestException.invalid(
        ErrorDetails.Reason.ROW_TOO_LARGE,
        "The statement needs more of "
            + OutlierText.row(table, partitionKey, rowKey)
            + " than one answer can hold. Select fewer columns"
            + (collection == null
                ? ""
                : ", or read a set or map in slices: SELECT %1$s[<from>..<to>] or %1$s[<key>]"
                    .formatted(collection))
            + ". The row can still be changed and deleted");
  }

  /**
   * Refuses a statement that depends on whether a certain row exists, if that is unknown.
   *
   * @param rowKey of the static row, or of a row that {@link #next} has passed
   */
  public void requireDecided(byte[] rowKey) {
    if (Arrays.equals(undecidedRow, rowKey)) {
      throw undecided(slots.table());
    }
  }

  /** Refuses a statement if it is unknown whether one of the rows that it has passed exists. */
  public void requireDecided() {
    if (undecidedRow != null) {
      throw undecided(slots.table());
    }
  }

  /**
   * Returns the error for a large row of which one read cannot tell whether it exists. It may be
   * deleted, so its key is left out.
   */
  public static RequestException undecided(TableMetadata table) {
    return RequestException.invalid(
        "It is unknown whether a row of "
            + table
            + " exists: it begins with too many deleted values. Use a condition on a column or an"
            + " element, or read it at QUORUM");
  }

  private void addPosition() {
    if (partialRows != null && tooLargeRows != null) {
      partialRows.set(rowCount, fragment.knownBelow() != null);
      tooLargeRows.set(rowCount, fragment.isTooLarge());
    }
    int at = rowCount * 4;
    if (at == positions.length) {
      positions = Arrays.copyOf(positions, 2 * at);
    }
    positions[at] = fragment.keyOffset();
    positions[at + 1] = fragment.keyLength();
    positions[at + 2] = fragment.bodyOffset();
    positions[at + 3] = fragment.bodyLength();
    rowCount++;
  }

  /** Returns whether the partition has a visible static row. */
  public boolean hasStatic() {
    return hasStatic;
  }

  /**
   * Returns whether rows were skipped because they only have cells of dropped columns. The replicas
   * counted these rows towards the limit.
   */
  public boolean hasHiddenRows() {
    return hasHiddenRows;
  }

  /**
   * Returns the tombstones of all partitions so far, as Cassandra counts them: each deleted or
   * expired cell, each deleted row without such cells, and both ends of each deleted range.
   */
  public int tombstones() {
    return tombstones;
  }

  /**
   * Returns those of the {@link #tombstones} that are not older than {@code gc_grace_seconds}. Only
   * these count for the guardrails, as in Cassandra.
   */
  public int tombstonesInGrace() {
    return tombstonesInGrace;
  }

  private boolean isInGrace(long deletedSeconds) {
    return deletedSeconds > row.nowSeconds - slots.table().stored().options().gcGraceSeconds();
  }

  /** Counts the dead cell at which the body is. An expired one is as old as its write. */
  private void countCell() {
    long seconds =
        body.isExpiring() ? body.expiresAtSeconds() - body.ttlSeconds() : body.localSeconds();
    // A merge turns an expired cell into a tombstone. The marker of its INSERT still has the TTL.
    if (body.hasLiveness() && body.livenessExpiresAtSeconds() == seconds) {
      seconds -= body.livenessTtlSeconds();
    }
    tombstones++;
    tombstonesInGrace += isInGrace(seconds) ? 1 : 0;
  }

  /** Counts the invisible row at which the body is. */
  private void countRow() {
    boolean isRecent =
        (body.hasDeletion() && isInGrace(body.deletionLocalSeconds()))
            || (body.hasLiveness()
                && isInGrace(body.livenessExpiresAtSeconds() - body.livenessTtlSeconds()));
    tombstones++;
    tombstonesInGrace += isRecent ? 1 : 0;
  }

  /** The key of the last row in the fragment, visible or not. */
  public byte[] lastRowKey() {
    return rowKey(rowCount - 1);
  }

  /** Moves to the next visible row and fills its slots. Returns false at the end. */
  public boolean next() {
    while (true) {
      current += step;
      if (current < 0 || current >= rowCount) {
        return false;
      }
      if (tooLargeRows != null && tooLargeRows.get(current)) {
        throw tooLarge(slots.table(), partitionKey, rowKey());
      }
      int before = tombstones;
      if (fill(positions[current * 4 + 2], positions[current * 4 + 3], false)) {
        if (slots.needsClustering()) {
          fillClustering();
        }
        if (slots.table().isView()) {
          fillPartitionKeyOfView();
        }
        return true;
      }
      if (partialRows != null && partialRows.get(current)) {
        undecidedRow = rowKey();
      }
      if (tombstones == before) {
        countRow();
      }
    }
  }

  /** The number of regular rows in the fragment, visible or not. */
  public int rowCount() {
    return rowCount;
  }

  /** The number of the current row among the regular rows of its fragment, visible or not. */
  public int rowNumber() {
    return current;
  }

  /** The key of the current row. */
  public byte[] rowKey() {
    return rowKey(current);
  }

  /** The part of the current row's key that has its first clustering columns. */
  public byte[] rowKeyPrefix(int columnCount) {
    fillClustering();
    ByteSink prefix = new ByteSink();
    for (int i = 0, start = 0; i < columnCount; start = clusteringEnds[i++]) {
      RowKey.append(
          slots.clustering().get(i),
          clusteringValues.array(),
          start,
          clusteringEnds[i] - start,
          prefix);
    }
    return prefix.toByteArray();
  }

  private byte[] rowKey(int index) {
    int offset = positions[index * 4];
    return Arrays.copyOfRange(fragment.bytes(), offset, offset + positions[index * 4 + 1]);
  }

  private void fillClustering() {
    row.work().expects(KEY_STEPS_PER_BYTE * positions[current * 4 + 1]);
    clusteringValues.clear();
    if (body.hasOriginalKey()) {
      RowKey.decodeOriginal(
          body.bytes(),
          body.originalKeyOffset(),
          body.originalKeyLength(),
          clusteringValues,
          clusteringEnds);
    } else {
      RowKey.decode(
          slots.clustering(),
          fragment.bytes(),
          positions[current * 4],
          positions[current * 4 + 1],
          clusteringValues,
          clusteringEnds);
    }
    setClustering();
  }

  /** The rows in one partition of a view can have different forms of its key: 2.5 and 2.50. */
  private void fillPartitionKeyOfView() {
    if (!body.hasOriginalKey() && !showsOriginalKey) {
      return;
    }
    showsOriginalKey = body.hasOriginalKey();
    List<byte[]> values =
        showsOriginalKey
            ? slots.table().keys().originalPartitionKey(body)
            : CompositeKey.decode(partitionKey, slots.keyColumns());
    for (int slot = 0; slot < columns.size(); slot++) {
      if (columns.get(slot).kind() == ColumnMetadata.Kind.PARTITION_KEY) {
        byte[] value = values.get(columns.get(slot).position());
        row.set(slot, value, 0, value.length);
      }
    }
  }

  private void setClustering() {
    int[] clusteringSlots = slots.clusteringSlots();
    for (int i = 0; i < clusteringSlots.length; i++) {
      if (clusteringSlots[i] != ColumnSlots.NO_SLOT) {
        int start = i == 0 ? 0 : clusteringEnds[i - 1];
        row.set(clusteringSlots[i], clusteringValues.array(), start, clusteringEnds[i] - start);
      }
    }
  }

  /** Fills the slots of a row's columns. Returns false if the row has nothing visible. */
  private boolean fill(int offset, int length, boolean isStatic) {
    ColumnMetadata.Kind kind = isStatic ? ColumnMetadata.Kind.STATIC : ColumnMetadata.Kind.REGULAR;
    for (int slot = 0; slot < columns.size(); slot++) {
      if (columns.get(slot).kind() == kind) {
        row.clear(slot);
      }
    }
    long nowSeconds = row.nowSeconds;
    body.reset(fragment.bytes(), offset, length);
    boolean visible = body.hasLiveness() && !body.livenessExpired(nowSeconds);
    boolean hid = false;
    CollectionBuilder collection = null;
    while (body.nextCell()) {
      int id = body.columnId();
      if (visible && slots.endsBefore(id) && !body.hasTombstones()) {
        break;
      }
      if (body.isComplexDeletion() || !body.isLiveCell(nowSeconds)) {
        if (!body.isComplexDeletion()) {
          countCell();
        }
        continue;
      }
      if (slots.hides(id, body.timestampMicros())) {
        hid = true;
        continue;
      }
      visible = true;
      int slot = slots.slot(id);
      if (collection != null && collection.slot != slot) {
        collection.end();
        collection = null;
      }
      if (slot == ColumnSlots.NO_SLOT) {
        continue;
      }
      if (body.hasPath() != slots.isMultiCell()[slot]) {
        throw damaged(columns.get(slot));
      }
      if (body.hasPath()) {
        if (collection == null) {
          // Each collection needs its own array, because its slot is used until the row is
          // complete.
          collection = new CollectionBuilder(slot, columns.get(slot).type());
        }
        collection.add();
      } else {
        row.set(slot, body.bytes(), body.valueOffset(), body.valueLength());
        row.timestampsMicros[slot] = body.timestampMicros();
        row.expiresAtSeconds[slot] = body.isExpiring() ? body.expiresAtSeconds() : 0;
      }
    }
    if (collection != null) {
      collection.end();
    }
    hasHiddenRows |= hid && !visible && !isStatic;
    return visible;
  }

  /**
   * A damaged message between nodes, or a damaged disk, can bring cells of another column's form. A
   * wrong value must not reach the client.
   */
  private static RequestException damaged(ColumnMetadata column) {
    return new RequestException(
        ErrorCode.SERVER_ERROR,
        "The stored value of column "
            + column.name()
            + " is damaged: it is not of type "
            + column.type()
            + ". Write the value again, or delete the row");
  }

  /** Assembles the cells of a collection or user type into one value. */
  private final class CollectionBuilder {
    final int slot;
    private final CqlType type;
    private final @Nullable List<CellTime.@Nullable Cell> cells =
        slots.keepsCellTimes() ? new ArrayList<>() : null;
    private int count;
    private int nextField;
    private long total;

    CollectionBuilder(int slot, CqlType type) {
      this.slot = slot;
      this.type = type;
      collections.clear();
      if (type.isCollection()) {
        collections.writeInt(0);
      }
    }

    void add() {
      row.work().expects(CELL_STEPS + Work.steps(type, body.pathLength()));
      switch (type) {
        case ListType list -> value();
        case SetType set -> key();
        case MapType map -> {
          int start = key();
          collections.writeValue(
              body.bytes(), start, body.valueOffset() + body.valueLength() - start);
        }
        case UserType user -> {
          int field = BigEndian.readUnsignedShort(body.bytes(), body.pathOffset());
          nulls(field);
          value();
          nextField = field + 1;
        }
        case Scalar.COUNTER -> part();
        default -> throw new IllegalStateException(type + " is stored as one cell");
      }
      count++;
      if (cells != null) {
        long expiresAtSeconds = body.isExpiring() ? body.expiresAtSeconds() : 0;
        cells.add(new CellTime.Cell(body.timestampMicros(), expiresAtSeconds));
      }
    }

    /**
     * Adds a part of a counter. Its value is the sum, and its timestamp that of the latest part.
     */
    private void part() {
      // Release 0.3.0 has put a mark behind some totals.
      if (body.valueLength() != Long.BYTES && body.valueLength() != 2 * Long.BYTES) {
        throw damaged(columns.get(slot));
      }
      total += BigEndian.readLong(body.bytes(), body.valueOffset());
      row.timestampsMicros[slot] =
          count == 0
              ? body.timestampMicros()
              : Math.max(row.timestampsMicros[slot], body.timestampMicros());
      row.expiresAtSeconds[slot] = 0;
    }

    private void value() {
      collections.writeValue(body.bytes(), body.valueOffset(), body.valueLength());
    }

    /** Adds the key of a cell, and returns the offset of the value of a map's entry. */
    private int key() {
      int lengthAt = collections.length();
      collections.writeInt(0);
      int valueStart = ColumnMetadata.elementKey(type, body, collections);
      collections.overwriteInt(lengthAt, collections.length() - lengthAt - 4);
      return valueStart;
    }

    private void nulls(int until) {
      for (; nextField < until; nextField++) {
        collections.writeInt(-1);
        if (cells != null) {
          cells.add(null);
        }
      }
    }

    void end() {
      if (type instanceof UserType user) {
        nulls(user.fieldNames().size());
      } else if (type == Scalar.COUNTER) {
        collections.writeLong(total);
      } else {
        collections.overwriteInt(0, count);
      }
      row.set(slot, collections.toByteArray());
      if (cells != null) {
        row.setCells(slot, cells);
      }
    }
  }
}
