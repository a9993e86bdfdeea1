package io.quorate.sstable.file;

import io.quorate.environment.Invariant;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Writes a {@link BloomFilter} while the partitions arrive in the order of their tokens. A group is
 * written as soon as it is full, so the writer needs about a megabyte for any number of partitions.
 * Not thread-safe.
 */
final class FilterWriter {
  /** The tokens of a group. Their array takes less than a megabyte. */
  static final int GROUP_TOKENS = 120_000;

  /** More bits would not make a filter of runs more precise. */
  private static final double MOST_BITS_PER_KEY = 64;

  private static final int MOST_PROBES = 30;
  private static final int PAGE_BYTES = BloomFilter.PAGE_RUNS * BloomFilter.RUN_BYTES;

  private final BlockOutput out;
  private final double bitsPerKey;
  private final int probes;
  private final ByteWriter section = new ByteWriter(64);

  /** The tokens of the open group. */
  private long[] tokens = new long[256];

  private int count;

  /** The indexes of the tokens that have a head. */
  private final BitSet heads = new BitSet();

  FilterWriter(BlockOutput out, double falsePositiveChance) {
    Invariant.check(
        falsePositiveChance > 0 && falsePositiveChance <= 1, "a chance is within (0, 1]");
    double ideal = -Math.log(falsePositiveChance) / (Math.log(2) * Math.log(2));
    this.out = out;
    this.bitsPerKey = Math.min(1.1 * ideal, MOST_BITS_PER_KEY);
    this.probes = Math.clamp(Math.round(bitsPerKey * Math.log(2)), 1, MOST_PROBES);
    section.putByte(probes);
  }

  void addPartition(long token) throws IOException {
    if (count > 0 && token == tokens[count - 1]) {
      return;
    }
    if (count == GROUP_TOKENS) {
      endGroup();
    } else if (count == tokens.length) {
      tokens = Arrays.copyOf(tokens, Math.min(2 * count, GROUP_TOKENS));
    }
    tokens[count++] = token;
  }

  /** Adds that the last partition has a head. */
  void addHead() {
    heads.set(count - 1);
  }

  private void endGroup() throws IOException {
    double bits = bitsPerKey * (count + heads.cardinality());
    int runCount = Math.max(1, (int) Math.ceil(bits / (Byte.SIZE * BloomFilter.RUN_BYTES)));
    byte[] runs = new byte[runCount * BloomFilter.RUN_BYTES];
    for (int i = 0; i < count; i++) {
      long hash = BloomFilter.partitionHash(tokens[i]);
      int run = BloomFilter.run(hash, runCount);
      setBits(runs, run, BloomFilter.firstState(hash));
      if (heads.get(i)) {
        long state = BloomFilter.headState(tokens[i]);
        setBits(runs, BloomFilter.headRun(run, state, runCount), state);
      }
    }
    section.putLong(tokens[count - 1]);
    section.putLong(out.position());
    section.putInt(runCount);
    ByteWriter page = new ByteWriter(1 + PAGE_BYTES);
    for (int start = 0; start < runs.length; start += PAGE_BYTES) {
      page.clear();
      page.putByte(BloomFilter.PAGE_KIND);
      page.put(runs, start, Math.min(PAGE_BYTES, runs.length - start));
      out.appendPage(page);
    }
    count = 0;
    heads.clear();
  }

  private void setBits(byte[] runs, int run, long firstState) {
    long state = firstState;
    for (int probe = 0; probe < probes; probe++) {
      int bit = BloomFilter.bit(state);
      runs[run * BloomFilter.RUN_BYTES + (bit >>> 3)] |= (byte) (1 << (bit & 7));
      state = BloomFilter.nextState(state, probe);
    }
  }

  /** Writes the last group, and returns the content of the section. */
  ByteWriter finish() throws IOException {
    endGroup();
    return section;
  }
}
