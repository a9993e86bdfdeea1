package io.quorate.sstable.row;

/** One partition's rows in a range. */
public record PartitionRows(long token, byte[] key, byte[] fragment) {}
