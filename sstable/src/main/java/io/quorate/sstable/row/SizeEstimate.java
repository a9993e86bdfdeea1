package io.quorate.sstable.row;

/**
 * The approximate amount of a table's data in a range of tokens.
 *
 * @param partitions number of partitions, counted once for each SSTable that has them
 * @param bytes size of keys and values before compression
 */
public record SizeEstimate(long partitions, long bytes) {
  public long meanPartitionBytes() {
    return partitions == 0 ? 0 : bytes / partitions;
  }
}
