package io.quorate.sstable.row;

import io.quorate.environment.simulated.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Random fragments with few keys, columns and timestamps, so that everything collides and every
 * rule for ties is used.
 */
public final class RandomFragments {
  private static final int TIMESTAMPS = 8;
  private static final int SECONDS = 6;

  private final Random random;
  private final int keyCount;
  private long baseSeconds;
  private long monotoneMicros;
  private boolean isLarge;

  public RandomFragments(long seed, int keyCount) {
    this.random = Seeds.random(seed);
    this.keyCount = keyCount;
  }

  /** Changes the base of all expiries and deletion times. */
  public RandomFragments withBaseSeconds(long seconds) {
    baseSeconds = seconds;
    return this;
  }

  /** Makes each timestamp greater than all before, as from one client with a good clock. */
  public RandomFragments withMonotoneTimestamps() {
    monotoneMicros = 1;
    return this;
  }

  /** Lets some fragments have collections of many elements, or many narrow range tombstones. */
  public RandomFragments withLargeData() {
    isLarge = true;
    return this;
  }

  public static byte[] rowKey(int number) {
    return new byte[] {0x40, (byte) (number >>> 8), (byte) number};
  }

  /** A random fragment in the form of a client's update: ranges may overlap. */
  public byte[] next() {
    FragmentWriter out = new FragmentWriter().begin();
    write(out);
    return out.finish();
  }

  public void write(FragmentWriter out) {
    if (random.nextInt(8) == 0) {
      out.partitionDeletion(timestamp(), date());
    }
    List<RangeTombstone> ranges = new ArrayList<>();
    for (int i = random.nextInt(3) == 0 ? random.nextInt(4) : 0; i > 0; i--) {
      ranges.add(range());
    }
    for (int i = isLarge && random.nextInt(6) == 0 ? random.nextInt(60) : 0; i > 0; i--) {
      ranges.add(narrowRange());
    }
    ranges.sort((left, right) -> Arrays.compareUnsigned(left.start(), right.start()));
    if (random.nextInt(4) == 0 && (ranges.isEmpty() || ranges.getFirst().start().length > 0)) {
      staticRow(out);
    }
    TreeSet<Integer> keys = new TreeSet<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      keys.add(random.nextInt(keyCount));
    }
    int next = 0;
    for (int key : keys) {
      while (next < ranges.size()
          && Arrays.compareUnsigned(ranges.get(next).start(), rowKey(key)) <= 0) {
        out.rangeTombstone(ranges.get(next++));
      }
      row(out, key);
    }
    while (next < ranges.size()) {
      out.rangeTombstone(ranges.get(next++));
    }
  }

  private RangeTombstone range() {
    int from = random.nextInt(keyCount);
    int to = from + 1 + random.nextInt(keyCount);
    byte[] start = random.nextInt(6) == 0 ? RowKeys.LOWEST : rowKey(from);
    byte[] end = to >= keyCount ? RowKeys.HIGHEST : rowKey(to);
    return new RangeTombstone(start, end, new Deletion(timestamp(), date()));
  }

  /** A range just after a row, where its pieces are stored. It covers the row in some cases. */
  private RangeTombstone narrowRange() {
    byte[] row = rowKey(random.nextInt(keyCount));
    int from = random.nextInt(40) - 1;
    byte[] start = Arrays.copyOf(row, from < 0 ? row.length : row.length + 1);
    byte[] end = Arrays.copyOf(row, row.length + 1);
    if (from >= 0) {
      start[row.length] = (byte) from;
    }
    end[row.length] = (byte) (from + 1 + random.nextInt(3));
    return new RangeTombstone(start, end, new Deletion(timestamp(), date()));
  }

  private void staticRow(FragmentWriter out) {
    out.beginRow(RowKeys.STATIC);
    cells(out);
    out.endRow();
  }

  private void row(FragmentWriter out, int key) {
    out.beginRow(rowKey(key));
    switch (random.nextInt(4)) {
      case 0 -> out.rowLiveness(timestamp(), 1 + random.nextInt(2), date());
      case 1 -> {
        // An UPDATE writes no liveness.
      }
      default -> out.rowLiveness(timestamp());
    }
    if (random.nextInt(5) == 0) {
      out.rowDeletion(timestamp(), date());
    }
    if (random.nextInt(5) == 0) {
      out.originalKey(timestamp(), new byte[] {(byte) random.nextInt(3)});
    }
    cells(out);
    out.endRow();
  }

  private void cells(FragmentWriter out) {
    for (int column = 0; column < 3; column++) {
      if (random.nextInt(3) > 0) {
        cell(out, column, null);
      }
    }
    for (int column = 3; column < 5; column++) {
      if (random.nextInt(4) == 0) {
        out.complexDeletion(column, timestamp(), date());
      }
      int step = isLarge && random.nextInt(5) == 0 ? 4 : 100;
      for (int element = 0; element <= 200; element += step) {
        if (random.nextInt(3) == 0) {
          cell(out, column, new byte[] {(byte) element});
        }
      }
    }
  }

  private void cell(FragmentWriter out, int column, byte @Nullable [] path) {
    switch (random.nextInt(4)) {
      case 0 -> out.tombstone(column, path, timestamp(), date());
      case 1 -> out.expiringCell(column, path, timestamp(), 1 + random.nextInt(2), date(), value());
      default -> out.cell(column, path, timestamp(), value());
    }
  }

  private byte[] value() {
    byte[] value = new byte[random.nextInt(20) == 0 ? 200 : random.nextInt(3)];
    Arrays.fill(value, (byte) random.nextInt(3));
    return value;
  }

  /** The next timestamp; greater than all before when timestamps are monotone. */
  public long nextTimestamp() {
    return timestamp();
  }

  private long timestamp() {
    if (monotoneMicros > 0) {
      return monotoneMicros++;
    }
    return random.nextInt(TIMESTAMPS) - 1L;
  }

  private long date() {
    int mark = Math.max(0, random.nextInt(6) - 3);
    return Dates.of(baseSeconds + 1 + random.nextInt(SECONDS), mark);
  }
}
