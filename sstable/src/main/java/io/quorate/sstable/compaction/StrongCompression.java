package io.quorate.sstable.compaction;

import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.DictionaryTrainer;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rules that decide which SSTables get strong compression, and with which dictionary.
 *
 * <p>Strong compression takes several times the CPU of LZ4. That is wasted on an SSTable that is
 * merged again soon. So a flush does not use it, and a compaction only for data that has lasted.
 *
 * @param lastingSeconds an SSTable that was not merged for this time will probably last much longer
 * @param leastBlocks an SSTable with fewer blocks is not worth a compaction of its own
 * @param forcesDictionaries whether an SSTable gets a dictionary even if that does not pay
 */
public record StrongCompression(long lastingSeconds, int leastBlocks, boolean forcesDictionaries) {
  public static final StrongCompression DEFAULT = new StrongCompression(600, 256, false);

  /** For simulations, whose tables are small and short-lived. */
  public static final StrongCompression EAGER = new StrongCompression(2, 1, true);

  /** After this time a new dictionary is trained, because the data may have changed. */
  static final long REUSE_SECONDS = 86_400;

  /** Returns whether the result of a merge gets strong compression. */
  boolean suits(List<SSTable> inputs, long nowSeconds) {
    return inputs.stream().anyMatch(input -> input.isStrong() || hasLasted(input, nowSeconds));
  }

  /** Returns whether an SSTable is rewritten alone when its table has no other work. */
  boolean isDue(SSTable sstable, TableSettings settings, long nowSeconds) {
    return settings.allowsStrongCompression()
        && !sstable.isStrong()
        && sstable.blockCount() >= leastBlocks
        && hasLasted(sstable, nowSeconds);
  }

  private boolean hasLasted(SSTable sstable, long nowSeconds) {
    return nowSeconds - sstable.statistics().dropTimes().writtenSeconds() >= lastingSeconds;
  }

  /**
   * Returns the dictionary for the result of a merge; null if none pays. A recent dictionary of the
   * table is used again. That saves the training, and thousands of SSTables then need only a few
   * dictionaries in memory.
   *
   * @param present the SSTables of the table. The caller holds references
   * @param reusesAfterSeconds only a dictionary that was trained after this time is used again
   */
  @Nullable CompressionDictionary dictionary(
      List<SSTable> inputs,
      List<SSTable> present,
      long reusesAfterSeconds,
      long nowSeconds,
      IntConsumer bytesRead)
      throws IOException {
    long dataBytes = inputs.stream().mapToLong(input -> input.statistics().dataBytes()).sum();
    DictionaryTrainer trainer =
        new DictionaryTrainer(
            forcesDictionaries
                ? Math.max(dataBytes, DictionaryTrainer.LEAST_DATA_BYTES)
                : dataBytes);
    int wantedBytes = trainer.dictionaryBytes();
    if (wantedBytes == 0) {
      return null;
    }

    StoredDictionary newest = null;
    for (SSTable sstable : present) {
      StoredDictionary stored = sstable.dictionary();
      if (stored != null
          && stored.trainedSeconds() > reusesAfterSeconds
          && stored.trainedSeconds() <= nowSeconds
          && stored.length() >= wantedBytes / 2
          && stored.length() <= wantedBytes * 4
          && (newest == null || stored.trainedSeconds() > newest.trainedSeconds())) {
        newest = stored;
      }
    }
    if (newest != null) {
      return newest.read();
    }

    long blocks = inputs.stream().mapToLong(SSTable::blockCount).sum();
    double share = (double) trainer.wantedSamples(dataBytes / blocks) / blocks;
    for (SSTable input : inputs) {
      input.sampleBlocks(share, trainer, bytesRead);
    }
    CompressionDictionary trained = trainer.train(nowSeconds);
    return trained == null && forcesDictionaries ? trainer.excerpt(nowSeconds) : trained;
  }
}
