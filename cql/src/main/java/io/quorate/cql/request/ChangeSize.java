package io.quorate.cql.request;

/**
 * The total size of the changes that one request writes. It is limited because a short request can
 * write a large value to many rows: {@code UPDATE t SET b = ? WHERE k IN ?}.
 */
public final class ChangeSize {
  public static final long MAX_BYTES = 64 << 20;

  private long finishedBytes;

  /** Adds a complete mutation. */
  public void add(int bytes) {
    finishedBytes += bytes;
  }

  /**
   * Refuses the request if its changes are too large.
   *
   * @param unfinishedBytes the size of the mutation that is being written
   */
  public void check(int unfinishedBytes) {
    if (finishedBytes + unfinishedBytes > MAX_BYTES) {
      throw RequestException.invalid(
          "The changes of this request have more than " + MAX_BYTES + " bytes");
    }
  }
}
