package io.quorate.migrate.rows;

import java.time.Duration;

/**
 * The result of a short scan from the first token of a table.
 *
 * @param share the part of the table that was read, up to 1; 0 if too few partitions tell it
 */
public record ScanSample(long bytes, double share, double seconds) {
  /** Tokens are random, so this many partitions give the share to about a fifth. */
  private static final int ENOUGH_PARTITIONS = 25;

  public static ScanSample take(TableRows table, Duration limit) {
    long beginNanos = System.nanoTime();
    long bytes = 0;
    long partitions = 0;
    long token = Long.MIN_VALUE;
    try (TableRows.Scan scan = table.scan(Long.MIN_VALUE, Long.MAX_VALUE)) {
      MovedRow row;
      while ((row = scan.next()) != null) {
        bytes += row.sizeBytes();
        partitions += row.address().token() == token ? 0 : 1;
        token = row.address().token();
        if (System.nanoTime() - beginNanos > limit.toNanos()) {
          break;
        }
      }
      double share = row == null ? 1 : partitions < ENOUGH_PARTITIONS ? 0 : token / 0x1p64 + 0.5;
      return new ScanSample(bytes, share, (System.nanoTime() - beginNanos) / 1e9);
    }
  }
}
