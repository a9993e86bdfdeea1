package io.quorate.sstable;

import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.RowReader;

/** An index for tests: each value of a column is a term, and ends with a full stop. */
record WordIndex(int columnId, boolean isOfPartitions) implements SecondaryIndex {
  @Override
  public String signature() {
    return "column " + columnId;
  }

  @Override
  public void terms(byte[] key, int keyOffset, int keyLength, RowReader row, Terms out) {
    while (row.nextCell()) {
      if (row.columnId() == columnId && row.isLiveCell(Long.MIN_VALUE)) {
        out.add(row.bytes(), row.valueOffset(), row.valueLength());
      }
    }
  }
}
