package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects some cells of a row that is read in parts, and puts the result in place of a partial
 * row. Used once, by one thread at a time.
 */
public final class RowParts {
  private final byte[] rowKey;
  private final ByteWriter body = new ByteWriter(512);
  private final RowWriter writer = new RowWriter(body);
  private boolean hasPart;

  public RowParts(byte[] rowKey) {
    this.rowKey = rowKey;
    writer.begin();
  }

  /**
   * Adds the answer to the read of a part.
   *
   * @param keeps selects cells; it is asked only about values that are live
   * @return the key of the cell with which the next part begins; null after the last part
   */
  public byte @Nullable [] add(byte[] fragment, long nowSeconds, Predicate<RowReader> keeps) {
    FragmentReader part = new FragmentReader().reset(fragment);
    for (Entry entry = part.next(); entry != Entry.END; entry = part.next()) {
      if (entry == Entry.ROW) {
        RowReader row = part.row(new RowReader());
        if (!hasPart) {
          writer.copyHead(row);
          hasPart = true;
        }
        while (row.nextCell()) {
          if (row.isLiveCell(nowSeconds) && keeps.test(row)) {
            writer.copy(row);
          }
        }
        return part.knownBelow();
      }
    }
    return null;
  }

  public int sizeBytes() {
    return body.length;
  }

  /**
   * Returns a fragment in which the collected cells replace the row.
   *
   * @param isComplete false if the row stays {@linkplain FragmentReader#isTooLarge too large}
   */
  public byte[] replaceIn(byte[] fragment, boolean isComplete) {
    FragmentReader in = new FragmentReader().reset(fragment);
    FragmentWriter out = new FragmentWriter().begin();
    out.partitionDeletion(in.partitionDeletion());
    for (Entry entry = in.next(); entry != Entry.END; entry = in.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        out.rangeTombstone(in.rangeTombstone());
      } else if (RowKeys.compare(rowKey, fragment, in.keyOffset(), in.keyLength()) != 0) {
        out.row(
            fragment, in.keyOffset(), in.keyLength(), fragment, in.bodyOffset(), in.bodyLength());
        byte[] knownBelow = in.knownBelow();
        if (knownBelow != null) {
          out.markPartial(knownBelow);
        }
      } else if (!isComplete) {
        out.row(rowKey, 0, rowKey.length, new byte[1], 0, 1).markPartial(RowKeys.LOWEST);
      } else if (writer.end()) {
        out.row(rowKey, 0, rowKey.length, body.bytes, 0, body.length);
      }
    }
    return out.finish();
  }
}
