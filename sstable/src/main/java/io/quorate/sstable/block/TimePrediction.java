package io.quorate.sstable.block;

/**
 * Predicts the times in a block from the times before them. Encoder and decoder make the same
 * predictions, so only the errors are stored. All sums may overflow. Reused, not thread-safe.
 *
 * <ul>
 *   <li>The first timestamp of a row follows that of the row before, after the same interval as
 *       last time in this partition.
 *   <li>Any other timestamp equals the one before it.
 *   <li>The wall time of a write is as far from its timestamp as that of the write before.
 * </ul>
 */
final class TimePrediction {
  private long rowMicros;
  private long intervalMicros;
  private long lastMicros;
  private int lastSeconds;
  private int offsetSeconds;
  private boolean isFirstOfRow;
  private boolean isFirstOfPartition;

  void beginBlock() {
    rowMicros = 0;
    intervalMicros = 0;
    lastMicros = 0;
    lastSeconds = 0;
    offsetSeconds = 0;
    isFirstOfPartition = true;
  }

  void beginRow(boolean beginsPartition) {
    isFirstOfRow = true;
    if (beginsPartition) {
      isFirstOfPartition = true;
      intervalMicros = 0;
    }
  }

  /** Predicts the next timestamp. */
  long micros() {
    return isFirstOfRow ? rowMicros + intervalMicros : lastMicros;
  }

  void noteMicros(long timestamp) {
    if (isFirstOfRow) {
      intervalMicros = isFirstOfPartition ? 0 : timestamp - rowMicros;
      rowMicros = timestamp;
      isFirstOfRow = false;
      isFirstOfPartition = false;
    }
    lastMicros = timestamp;
    lastSeconds = (int) (timestamp / 1_000_000);
  }

  /** Predicts the wall time at which the data with the last timestamp was written. */
  int seconds() {
    return lastSeconds + offsetSeconds;
  }

  void noteSeconds(int written) {
    offsetSeconds = written - lastSeconds;
  }
}
