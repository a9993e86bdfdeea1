package io.quorate.migrate.rows;

import org.jspecify.annotations.Nullable;

/** The rows of one table. Safe for concurrent use. */
public interface TableRows {
  /** Rows in the order of their addresses. Used by one thread. */
  interface Scan extends AutoCloseable {
    /** Returns the next row, or null at the end. */
    @Nullable MovedRow next();

    @Override
    default void close() {}
  }

  /** Begins to read the rows whose tokens are above {@code after}, up to {@code last}. */
  Scan scan(long after, long last);

  /**
   * Reads a row again. Returns null if there is none.
   *
   * @param before the row as it was read last
   */
  @Nullable MovedRow readAgain(RowAddress address, @Nullable MovedRow before);
}
