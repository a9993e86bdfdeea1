package io.quorate.sstable.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.snapshot.RemovedWrites.Horizon;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, an undo after a restart or an upgrade brings back the wrong late writes. */
class RemovedWritesTest {
  private static final UUID TABLE = new UUID(1, 2);

  /** The epoch, one horizon, and one table. */
  private static final int BYTES_OF_LAST_RELEASE = 8 + 16 + 4 + 24;

  private final RemovedWrites removed =
      new RemovedWrites(
          9,
          new TreeMap<>(Map.of(TABLE, 3L)),
          new TreeMap<>(Map.of(Long.MIN_VALUE, new Horizon(5, 50), 0L, new Horizon(7, 70))),
          new TreeMap<>(Map.of(TABLE, 60L)));

  private ByteBuffer encoded() {
    ByteWriter out = new ByteWriter(16);
    removed.write(out);
    return ByteBuffer.wrap(out.toBytes());
  }

  @Test
  void theHorizonOfEachRangeIsStored() {
    assertThat(RemovedWrites.read(ByteReader.of(encoded()))).isEqualTo(removed);
  }

  @Test
  void theFormatOfTheLastReleaseHasTheLatestHorizonForAllRanges() {
    RemovedWrites read = RemovedWrites.read(ByteReader.of(encoded().limit(BYTES_OF_LAST_RELEASE)));

    assertThat(read.sinceEpochs()).isEqualTo(removed.sinceEpochs());
    assertThat(read.horizons()).isEqualTo(Map.of(Long.MIN_VALUE, new Horizon(7, 70)));
  }
}
