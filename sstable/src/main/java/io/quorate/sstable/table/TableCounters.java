package io.quorate.sstable.table;

import io.quorate.environment.ShardCounters;

/**
 * Counts the requests for one table on one shard. Changed by that shard, and read by any thread.
 */
public final class TableCounters {
  private static final int WRITES = 0;
  private static final int READS = 1;
  private static final int SCANS = 2;
  private static final int SSTABLES = 3;
  private static final int DELETED_ROWS = 4;
  private static final int TOMBSTONE_READS = 5;

  /** Cassandra warns of reads with as many tombstones. */
  private static final int MANY_DELETED_ROWS = 1_000;

  private final ShardCounters counts = new ShardCounters(6);

  private final RequestSamples samples;

  TableCounters(RequestSamples samples) {
    this.samples = samples;
  }

  /** Returns the durations of the table's requests, for the shard to add some. */
  public RequestSamples samples() {
    return samples;
  }

  /** Counts an applied mutation. */
  public void write() {
    counts.add(WRITES, 1);
  }

  /**
   * Counts a read of one partition.
   *
   * @param sstables number of SSTables that were searched
   * @param deletedRows number of deleted and expired rows that were read
   * @param liveRows number of rows that were returned
   */
  public void read(int sstables, int deletedRows, int liveRows) {
    counts.add(READS, 1);
    counts.add(SSTABLES, sstables);
    skipped(deletedRows, liveRows);
  }

  /** Counts a page of a read of a token range. */
  public void scan(int deletedRows, int liveRows) {
    counts.add(SCANS, 1);
    skipped(deletedRows, liveRows);
  }

  private void skipped(int deletedRows, int liveRows) {
    counts.add(DELETED_ROWS, deletedRows);
    if (deletedRows >= MANY_DELETED_ROWS && deletedRows > liveRows) {
      counts.add(TOMBSTONE_READS, 1);
    }
  }

  public long writes() {
    return counts.get(WRITES);
  }

  public long reads() {
    return counts.get(READS);
  }

  long scans() {
    return counts.get(SCANS);
  }

  long sstablesRead() {
    return counts.get(SSTABLES);
  }

  long deletedRowsRead() {
    return counts.get(DELETED_ROWS);
  }

  long tombstoneReads() {
    return counts.get(TOMBSTONE_READS);
  }
}
