package io.quorate.paxos.lock;

import io.quorate.coordinator.request.Transaction;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The rows of one partition that a request needs. The static columns count as a row.
 *
 * @param rows the rows that it reads or may write, sorted and disjoint
 * @param written the rows that it may write, sorted and disjoint
 */
public record Claim(List<Slice> rows, List<Slice> written) {
  public static final Claim NONE = new Claim(List.of(), List.of());

  /** Returns the claim of a transaction that reads some rows of one of its partitions. */
  public static Claim of(Transaction.Part part, ReadLimits read) {
    return new Claim(
        slices(part.table(), read.slices(), read.includeStatic()),
        slices(part.table(), part.written(), part.writesStatic()));
  }

  /** Returns the claim of a SERIAL read, or of a conditional update that may write all its rows. */
  public static Claim of(TableMetadata table, ReadLimits read, boolean mayWrite) {
    List<Slice> rows = slices(table, read.slices(), read.includeStatic());
    return new Claim(rows, mayWrite ? rows : List.of());
  }

  private static List<Slice> slices(TableMetadata table, List<Slice> rows, boolean withStatic) {
    if (!withStatic
        || table.columns().stream().noneMatch(each -> each.kind() == ColumnMetadata.Kind.STATIC)) {
      return rows;
    }
    List<Slice> all = new ArrayList<>(rows);
    all.add(Slice.ofRow(RowKeys.staticRow()));
    return Slice.union(all);
  }

  /** Returns whether one of the two claims may write a row of the other. */
  public boolean conflicts(Claim other) {
    return overlap(written, other.rows) || overlap(rows, other.written);
  }

  private static boolean overlap(List<Slice> left, List<Slice> right) {
    int i = 0;
    int j = 0;
    while (i < left.size() && j < right.size()) {
      if (Arrays.compareUnsigned(left.get(i).end(), right.get(j).start()) <= 0) {
        i++;
      } else if (Arrays.compareUnsigned(right.get(j).end(), left.get(i).start()) <= 0) {
        j++;
      } else {
        return true;
      }
    }
    return false;
  }

  public long sizeBytes() {
    return sizeBytes(rows) + sizeBytes(written);
  }

  private static long sizeBytes(List<Slice> slices) {
    long bytes = 4;
    for (Slice slice : slices) {
      bytes += 8 + slice.start().length + slice.end().length;
    }
    return bytes;
  }
}
