package io.quorate.sstable.file;

import io.quorate.environment.Histogram;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import java.util.Arrays;

/**
 * The sizes of the partitions in an SSTable.
 *
 * <pre>
 * PartitionSizes := histogram of bytes | histogram of cells
 * histogram      := bucketCount u8 | (bucket u8 | count i64) * bucketCount      see {@link Histogram}
 * </pre>
 *
 * @param bytes size of keys and values before compression
 * @param cells number of cells, deleted ones included
 */
public record PartitionSizes(Histogram bytes, Histogram cells) {

  /** Returns the sizes of a share of the partitions. */
  PartitionSizes times(double share) {
    return new PartitionSizes(times(bytes, share), times(cells, share));
  }

  private static Histogram times(Histogram histogram, double share) {
    long[] counts = new long[histogram.length()];
    Arrays.setAll(counts, bucket -> Math.round(histogram.count(bucket) * share));
    return new Histogram(counts);
  }

  void write(ByteWriter out) {
    write(out, bytes);
    write(out, cells);
  }

  private static void write(ByteWriter out, Histogram histogram) {
    int used = 0;
    for (int bucket = 0; bucket < histogram.length(); bucket++) {
      used += histogram.count(bucket) > 0 ? 1 : 0;
    }
    out.putByte(used);
    for (int bucket = 0; bucket < histogram.length(); bucket++) {
      if (histogram.count(bucket) > 0) {
        out.putByte(bucket);
        out.putLong(histogram.count(bucket));
      }
    }
  }

  static PartitionSizes read(ByteReader in) {
    return new PartitionSizes(readHistogram(in), readHistogram(in));
  }

  private static Histogram readHistogram(ByteReader in) {
    long[] counts = new long[Histogram.BUCKETS];
    int used = in.readByte();
    for (int i = 0; i < used; i++) {
      int bucket = in.readByte();
      long count = in.readLong();
      if (bucket >= counts.length || count < 0) {
        throw new MalformedException("its sizes of partitions are out of range");
      }
      counts[bucket] = count;
    }
    return new Histogram(counts);
  }
}
