package io.quorate.cql.expression;

import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Work;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.ByteSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values of the current row, with a slot for each column that the statement needs. Reused for
 * all rows; owned by its execution.
 */
public final class RowBuffer {
  /** From this size on, a result may refer to a value instead of copying it. */
  public static final int LARGE_VALUE_BYTES = 16 << 10;

  private static final byte[] NOTHING = {};

  private final byte[][] bytes;
  private final int[] offsets;
  private final int[] lengths;
  final long[] timestampsMicros;

  /** The expiry of each value; 0 if it does not expire. */
  final long[] expiresAtSeconds;

  /** The cells of each value that has several, by slot. Only if the statement needs them. */
  private @Nullable Map<Integer, List<CellTime.@Nullable Cell>> cells;

  /** The fragment from which the row comes. It does not change. */
  byte[] fragment = NOTHING;

  public long token;
  final long nowSeconds;
  private final Work work;
  private final @Nullable ExecutionContext context;

  public RowBuffer(int slots, ExecutionContext context) {
    this(slots, context.nowSeconds(), context.work(), context);
  }

  /** Creates a row on a replica. It can be read, but no terms can be computed from it. */
  public RowBuffer(int slots, long nowSeconds, Work work) {
    this(slots, nowSeconds, work, null);
  }

  private RowBuffer(int slots, long nowSeconds, Work work, @Nullable ExecutionContext context) {
    this.context = context;
    this.work = work;
    this.nowSeconds = nowSeconds;
    this.bytes = new byte[slots][];
    Arrays.fill(bytes, NOTHING);
    this.offsets = new int[slots];
    this.lengths = new int[slots];
    this.timestampsMicros = new long[slots];
    this.expiresAtSeconds = new long[slots];
  }

  /** The context of the execution. */
  ExecutionContext context() {
    return Objects.requireNonNull(context);
  }

  public Work work() {
    return work;
  }

  void set(int slot, byte[] source, int offset, int length) {
    bytes[slot] = source;
    offsets[slot] = offset;
    lengths[slot] = length;
  }

  public void set(int slot, byte @Nullable [] value) {
    if (value == null) {
      clear(slot);
    } else {
      set(slot, value, 0, value.length);
    }
  }

  void setCells(int slot, List<CellTime.@Nullable Cell> ofSlot) {
    if (cells == null) {
      cells = new HashMap<>();
    }
    cells.put(slot, ofSlot);
  }

  /** Returns the cells of a collection or user type. A virtual table has none. */
  List<CellTime.@Nullable Cell> cells(int slot) {
    return cells == null ? Collections.emptyList() : Objects.requireNonNull(cells.get(slot));
  }

  void clear(int slot) {
    lengths[slot] = -1;
  }

  boolean isNull(int slot) {
    return lengths[slot] < 0;
  }

  /** Returns whether a slot has this value. */
  public boolean has(int slot, byte @Nullable [] value) {
    if (value == null || isNull(slot)) {
      return value == null && isNull(slot);
    }
    int from = offsets[slot];
    return Arrays.equals(bytes[slot], from, from + lengths[slot], value, 0, value.length);
  }

  public byte @Nullable [] copy(int slot) {
    work.computed(Math.max(0, lengths[slot]));
    return lengths[slot] < 0
        ? null
        : Arrays.copyOfRange(bytes[slot], offsets[slot], offsets[slot] + lengths[slot]);
  }

  /**
   * Returns a value without a copy if it is most of a large fragment; otherwise null. A smaller
   * value would keep much more memory alive than its own size.
   */
  @SuppressWarnings("ReferenceEquality") // other arrays may be reused for the next row
  @Nullable ByteBuffer largeValue(int slot) {
    int length = lengths[slot];
    return length >= LARGE_VALUE_BYTES && bytes[slot] == fragment && length > fragment.length / 2
        ? ByteBuffer.wrap(fragment, offsets[slot], length)
        : null;
  }

  /** Appends the value in the format of a result. */
  void write(int slot, ByteSink out) {
    if (lengths[slot] < 0) {
      out.writeInt(-1);
    } else {
      out.writeValue(bytes[slot], offsets[slot], lengths[slot]);
    }
  }

  /** Assigns slots to columns while a statement is planned. */
  public static final class Layout {
    private final List<ColumnMetadata> columns = new ArrayList<>();
    private boolean keepsCellTimes;

    /** Asks for the times of each cell of collections and user types. */
    void keepCellTimes() {
      keepsCellTimes = true;
    }

    public boolean keepsCellTimes() {
      return keepsCellTimes;
    }

    public int slot(ColumnMetadata column) {
      int known = columns.indexOf(column);
      if (known >= 0) {
        return known;
      }
      columns.add(column);
      return columns.size() - 1;
    }

    public List<ColumnMetadata> columns() {
      return List.copyOf(columns);
    }
  }
}
