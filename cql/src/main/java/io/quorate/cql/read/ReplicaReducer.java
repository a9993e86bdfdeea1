package io.quorate.cql.read;

import io.quorate.coordinator.request.ScanReducer;
import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.functions.Aggregates;
import io.quorate.cql.functions.MergeableAccumulator;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.cql.where.RowFilter;
import io.quorate.environment.Clock;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Projection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Does a {@link Reduction} for one answer of a replica. It drops the rows that the filter rejects,
 * adds the others to the aggregates if there are any, and otherwise drops the columns that the
 * statement does not read. Two things are returned as they are:
 *
 * <ul>
 *   <li>Partitions with a large row, because {@link LargeRows} may have to read more of them.
 *   <li>Deleted rows. The guardrail for tombstones counts those before the end of the page, which
 *       only the coordinator knows.
 * </ul>
 */
public final class ReplicaReducer implements ScanReducer {
  /**
   * Only {@code min} and {@code max} of large values exceed this. The coordinator computes them.
   */
  private static final int MAX_SUMMARY_BYTES = 1 << 20;

  private final Work work;
  private final RowFilter filter;
  private final List<Aggregated> aggregates = new ArrayList<>();
  private final RowBuffer row;
  private final RowSource source;
  private final Projection projection;
  private final boolean wantsAllColumns;

  /** The numbers of the rows of the current partition that were rejected or aggregated. */
  private final BitSet leftOut = new BitSet();

  private int rejectedRows;
  private int aggregatedRows;
  private boolean hasFailed;

  /**
   * @param slot of the argument; negative if there is none
   */
  private record Aggregated(MergeableAccumulator accumulator, int slot) {}

  /** Returns the factory for a node. */
  public static Factory factory(Clock clock) {
    return (table, reduction, nowSeconds) -> {
      try {
        ByteReader in = ByteReader.of(ByteBuffer.wrap(reduction));
        return new ReplicaReducer(table, in, nowSeconds, new Work(clock));
      } catch (MalformedException | InvalidValueException | RequestException e) {
        return null; // for example, a column was dropped after the statement was planned
      }
    };
  }

  private ReplicaReducer(TableMetadata table, ByteReader in, long nowSeconds, Work work) {
    this.work = work;
    BitSet columns = new BitSet();
    for (int left = in.readLength(); left > 0; left--) {
      int id = in.readUvarint();
      if (id < table.nextColumnId()) {
        columns.set(id);
      }
    }
    wantsAllColumns =
        table.columns().stream()
            .allMatch(column -> column.isPrimaryKey() || columns.get(column.id()));
    RowBuffer.Layout layout = new RowBuffer.Layout();
    filter = RowFilter.read(in, id -> column(table, id), layout, work);
    for (int left = Math.min(in.readUvarint(), Reduction.MAX_AGGREGATES); left > 0; left--) {
      aggregates.add(readAggregate(in, table, layout));
    }
    ColumnSlots slots = ColumnSlots.of(table, layout.columns());
    row = new RowBuffer(slots.columns().size(), nowSeconds, work);
    source = new RowSource(slots, row);
    projection =
        new Projection(
            columns, nowSeconds, cell -> slots.hides(cell.columnId(), cell.timestampMicros()));
  }

  private static Aggregated readAggregate(
      ByteReader in, TableMetadata table, RowBuffer.Layout layout) {
    String name = new String(in.readBytes(in.readLength()), StandardCharsets.US_ASCII);
    int argument = in.readUvarint();
    ColumnMetadata column = argument == 0 ? null : column(table, argument - 1);
    MergeableAccumulator accumulator =
        Aggregates.mergeable(name, column == null ? null : column.type());
    if (accumulator == null) {
      throw new MalformedException("an unknown aggregate");
    }
    return new Aggregated(accumulator, column == null ? -1 : layout.slot(column));
  }

  private static ColumnMetadata column(TableMetadata table, int id) {
    return table.columns().stream()
        .filter(column -> column.id() == id)
        .findFirst()
        .orElseThrow(() -> new MalformedException("an unknown column " + id));
  }

  @Override
  public byte @Nullable [] reduce(long token, byte[] key, byte[] fragment) {
    if (hasFailed) {
      return null;
    }
    if (FragmentReader.hasPartialRows(fragment)) {
      return fragment;
    }
    if (filter.isEmpty() && aggregates.isEmpty()) {
      return wantsAllColumns ? fragment : projection.apply(fragment, number -> true);
    }
    try {
      return examine(token, key, fragment)
          ? projection.apply(fragment, number -> !leftOut.get(number))
          : null;
    } catch (InvalidValueException | RequestException e) {
      hasFailed = true; // the coordinator meets the same error, and tells the client
      return null;
    }
  }

  /** Filters and aggregates the rows of a partition. Returns whether some have to be returned. */
  private boolean examine(long token, byte[] key, byte[] fragment) {
    leftOut.clear();
    work.resetTimeSlice();
    source.begin(token, key, fragment, false);
    while (source.next()) {
      work.beginRow();
      if (!filter.accepts(row)) {
        rejectedRows++;
        leftOut.set(source.rowNumber());
      } else if (!aggregates.isEmpty()) {
        aggregate();
        leftOut.set(source.rowNumber());
      }
    }
    return leftOut.isEmpty() || leftOut.cardinality() < source.rowCount();
  }

  private void aggregate() {
    aggregatedRows++;
    for (Aggregated aggregate : aggregates) {
      aggregate.accumulator.add(aggregate.slot < 0 ? null : row.copy(aggregate.slot));
    }
  }

  @Override
  public byte @Nullable [] summary() {
    List<byte[]> states = aggregates.stream().map(each -> each.accumulator.state()).toList();
    return hasFailed || states.stream().mapToLong(state -> state.length).sum() > MAX_SUMMARY_BYTES
        ? null
        : new Reduction.Summary(rejectedRows, aggregatedRows, states).encode();
  }
}
