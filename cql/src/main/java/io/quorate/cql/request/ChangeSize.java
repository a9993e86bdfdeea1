package io.quorate.cql.request;

import io.quorate.metadata.schema.RowCopies;

/**
 * The total size of the changes that one request writes. It is limited because a short request can
 * write a large value to many rows: {@code UPDATE t SET b = ? WHERE k IN ?}.
 */
public final class ChangeSize {
  public static final long MAX_BYTES = RowCopies.MAX_BYTES;

  private long finishedBytes;

  /** Adds a complete mutation with its {@link RowCopies}, and refuses too large a sum. */
  public void add(long bytes) {
    finishedBytes += bytes;
    check(0);
  }

  /**
   * Refuses the request if its changes are too large.
   *
   * @param unfinishedBytes the size of the mutation that is being written
   */
  public void check(int unfinishedBytes) {
    if (finishedBytes + unfinishedBytes > MAX_BYTES) {
      throw RequestException.invalid(
          "The changes of this request have more than "
              + MAX_BYTES
              + " bytes. Split it into several requests");
    }
  }

  void clear() {
    finishedBytes = 0;
  }
}
