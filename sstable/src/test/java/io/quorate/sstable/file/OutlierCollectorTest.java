package io.quorate.sstable.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.sstable.block.KeyStep;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.Outlier.Kind;
import io.quorate.sstable.row.StoreKey;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, an operator is shown the wrong partitions, or none. */
class OutlierCollectorTest {
  private final OutlierCollector collector = new OutlierCollector();
  private final KeyStep step = new KeyStep();

  /** Moves to the entry with a row key, which is empty for the head of the partition. */
  private void moveTo(long token, int... rowKey) {
    ByteWriter key = new ByteWriter(32);
    key.put(StoreKey.partition(token, new byte[] {1}));
    IntStream.of(rowKey).forEach(key::putByte);
    step.to(key.bytes(), 0, key.length());
    if (step.newPartition) {
      collector.beginPartition();
    }
  }

  private void addRow(long token, int bytes, int tombstones) {
    moveTo(token, 0x40);
    collector.beginRow(step.keyLength);
    collector.addEntry(step, bytes, 1, tombstones);
  }

  @Test
  void smallDataIsNotRecorded() {
    for (int token = 0; token < 10_000; token++) {
      addRow(token, 60_000, 99);
    }
    assertThat(collector.outliers()).isEmpty();
  }

  @Test
  void theLargestAreKeptAndThoseWithMostTombstones() {
    for (int token = 0; token < 10_000; token++) {
      addRow(token, token == 7 ? 1_000 : 200_000 - token, token == 7 ? 500 : 0);
    }
    assertThat(collector.outliers())
        .filteredOn(each -> each.place().kind() == Kind.PARTITION)
        .extracting(each -> (int) each.place().token())
        .containsExactly(0, 1, 2, 3, 4, 5, 6, 8, 9, 10, 11, 12, 13, 14, 15, 16, 7);
  }

  @Test
  void theEntriesOfARowAddUpAndRangeTombstonesBelongToThePartition() {
    addRow(1, 10, 0);
    for (int range = 0; range < 200; range++) {
      moveTo(2, 0, range);
      collector.addEntry(step, 10, 0, 1);
    }
    addRow(2, 1_000, 0);
    for (int piece = 0; piece < 99; piece++) {
      moveTo(2, 0x40, 0, piece);
      collector.addEntry(step, 1_000, 1, 0);
    }
    addRow(3, 10, 0);

    List<Outlier> outliers = collector.outliers();
    assertThat(outliers)
        .extracting(
            each -> each.place().rowKey().remaining(),
            Outlier::bytes,
            Outlier::items,
            Outlier::tombstones)
        .containsExactly(tuple(0, 102_000L, 1L, 200L), tuple(1, 100_000L, 100L, 0L));
  }
}
