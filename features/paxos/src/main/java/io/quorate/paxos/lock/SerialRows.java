package io.quorate.paxos.lock;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The rules about rows that conditional updates and transactions share. */
public final class SerialRows {
  /** More rows are left to the next batch. */
  public static final int MAX_SLICES = 8_192;

  /** The number of slices that a message can contain. */
  public static final int MAX_SLICES_OF_MESSAGE = 65_535;

  public static final RequestFailure TOO_LARGE_FOR_TRANSACTION =
      RequestFailure.invalid(
          "The rows that the transaction reads or may write are too large together. Name fewer"
              + " rows, or narrower ranges of rows. A very small heap lowers this limit");

  private SerialRows() {}

  /** Returns one read for the rows of several. These have no limit, and are not reversed. */
  public static ReadLimits union(List<ReadLimits> reads, long nowSeconds) {
    if (reads.size() == 1) {
      return reads.getFirst().at(nowSeconds);
    }
    List<Slice> slices = new ArrayList<>();
    List<Slice> cells = new ArrayList<>();
    boolean includeStatic = false;
    for (ReadLimits each : reads) {
      slices.addAll(each.slices());
      cells.addAll(each.cells().wanted());
      includeStatic |= each.includeStatic();
    }
    return new ReadLimits(
        Slice.union(slices),
        includeStatic,
        false,
        Integer.MAX_VALUE,
        nowSeconds,
        CellSelection.of(cells));
  }

  /**
   * Returns whether a read has returned all wanted rows. A replica ends a large answer early.
   *
   * @param table null if it was dropped
   */
  public static boolean isComplete(
      ReadResult read, ReadLimits wanted, @Nullable TableMetadata table) {
    byte[] reached = read.reached();
    if (reached == null || wanted.slices().isEmpty()) {
      return true;
    }
    // An answer may end with the deletion of one row, whose bound is just behind that row.
    byte[] shorter = Arrays.copyOf(reached, Math.max(0, reached.length - 1));
    if (table != null
        && Arrays.equals(RowKeys.after(shorter), reached)
        && isRowKey(table, shorter)) {
      reached = shorter;
    }
    boolean isRow = hasRow(read.fragment(), reached) || (table != null && isRowKey(table, reached));
    if (isRow && table != null && table.clustering().isEmpty()) {
      return true; // the slice has the whole partition, but no further row can follow
    }
    byte[] behind = RowKeys.after(reached);
    if (isRow) {
      behind[reached.length] = (byte) 0xFF; // no other row begins with the key of a row
    }
    return Arrays.compareUnsigned(wanted.slices().getLast().end(), behind) <= 0;
  }

  /** An answer may end at a prefix of keys, and at a row that it lacks because it is deleted. */
  private static boolean isRowKey(TableMetadata table, byte[] key) {
    if (table.clustering().isEmpty()) {
      return Arrays.equals(key, RowKey.onlyRow());
    }
    List<RowKey.Column> columns =
        table.clustering().stream()
            .map(each -> new RowKey.Column(each.type(), each.descending()))
            .toList();
    try {
      RowKey.decode(columns, key, 0, key.length, new ByteSink(), new int[columns.size()]);
      return true;
    } catch (InvalidValueException prefix) {
      return false;
    }
  }

  private static boolean hasRow(byte[] fragment, byte[] key) {
    FragmentReader rows = new FragmentReader().reset(fragment);
    while (rows.nextRow()) {
      if (Arrays.equals(rows.rowKey(), key)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a value or a row of a fragment expires or is deleted between two times. */
  public static boolean endsBetween(byte[] fragment, long firstSeconds, long lastSeconds) {
    LongPredicate isBetween = seconds -> seconds >= firstSeconds && seconds <= lastSeconds;
    FragmentReader rows = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    while (rows.nextRow()) {
      rows.row(row);
      if (row.livenessExpires() && isBetween.test(row.livenessExpiresAtSeconds())) {
        return true;
      }
      while (row.nextCell()) {
        if ((row.isExpiring() && isBetween.test(row.expiresAtSeconds()))
            || (row.isTombstone() && isBetween.test(row.localSeconds()))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns one encoded mutation with several fragments; empty if there are none. */
  public static byte[] mutation(UUID table, long token, byte[] key, List<byte[]> changes) {
    if (changes.isEmpty()) {
      return new byte[0];
    }
    byte[] fragment = changes.getFirst();
    if (changes.size() > 1) {
      FragmentMerger merger = new FragmentMerger().begin();
      changes.forEach(merger::add);
      fragment = merger.merge();
    }
    return Mutation.of(table, token, key, fragment).bytes();
  }
}
