package io.quorate.cql.request;

import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Arrays;

/**
 * The tombstones that a read has skipped, and the partition with most of them. Owned by its
 * execution.
 */
public final class TombstoneCount {
  private static final byte[] NO_KEY = {};

  /** Formatting a long number would hold the shard. */
  private static final int MAX_SHOWN_BYTES = 256;

  private int total;
  private long currentToken;
  private int inCurrent;
  private long worstToken;
  private byte[] worstKey = NO_KEY;
  private int inWorst;

  /**
   * Counts a fragment of a partition. The fragments of one partition follow each other.
   *
   * @param newTotal the tombstones of all partitions so far
   */
  public void update(long token, byte[] key, int newTotal) {
    inCurrent = (token == currentToken ? inCurrent : 0) + newTotal - total;
    currentToken = token;
    total = newTotal;
    if (inCurrent > inWorst) {
      inWorst = inCurrent;
      worstToken = token;
      worstKey = key;
    }
  }

  public int total() {
    return total;
  }

  /** Names the worst partition to the receiver, if its tombstones are most of the read's rows. */
  public void blame(TableMetadata table, long liveRows, ResponseReceiver receiver) {
    if (2L * inWorst > total + liveRows) {
      receiver.concerns(table.id(), worstToken, worstKey, 0, worstKey.length);
    }
  }

  /** Returns a text such as {@code table shop.jobs, all in partition queue = 'mail'}. */
  String place(TableMetadata table, Access viewer) {
    return "table %s, %s in partition %s"
        .formatted(
            table,
            inWorst == total ? "all" : inWorst + " of them",
            OutlierText.partition(
                table,
                Arrays.copyOf(worstKey, Math.min(worstKey.length, MAX_SHOWN_BYTES)),
                viewer));
  }
}
