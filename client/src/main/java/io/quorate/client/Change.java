package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * One change of a {@link FeedPage}. It concerns the rows from {@code key} up to, but without,
 * {@code end}. So a sorted map applies a deletion of any size with {@code subMap(key,
 * end).clear()}.
 *
 * @param row the selected columns. Only a {@link Kind#ROW} has values besides the key. The static
 *     columns are a row of their own, whose clustering columns are null
 * @param key the key of the row, or the start of a cleared slice
 * @param end a position before the next row that the change does not concern
 * @param bounds of a {@link Kind#CLEAR}, the columns {@code [from]}, {@code [to]} and {@code
 *     [bounds]} as the server has sent them; otherwise null
 */
public record Change(Kind kind, Row row, PrimaryKey key, PrimaryKey end, @Nullable Row bounds) {
  /** The step that a copy has to take. */
  public enum Kind {
    /** Store the row, in place of the one with its key. */
    ROW,
    /** Remove the row. */
    DELETE,
    /** Remove all rows of a slice of one partition. */
    CLEAR,
    /** The row has changed, and one answer cannot hold it. */
    TOO_LARGE
  }

  /** Returns whether this change concerns a row, such as one that lies in a cleared slice. */
  public boolean covers(PrimaryKey other) {
    return key.compareTo(other) <= 0 && other.compareTo(end) < 0;
  }
}
