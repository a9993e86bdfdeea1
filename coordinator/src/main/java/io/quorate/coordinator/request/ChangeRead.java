package io.quorate.coordinator.request;

import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.TokenRange;
import org.jspecify.annotations.Nullable;

/**
 * A read of one page of a table's change feed.
 *
 * @param cursor as the last page had it; null for the first page
 * @param withRows for a first page: true if the feed begins with all existing rows
 * @param limits the wanted parts of each partition. Its limit of rows is that of the page
 * @param reader the name of the client's role; null for a superuser
 */
public record ChangeRead(
    TableMetadata table,
    TokenRange tokens,
    byte @Nullable [] cursor,
    boolean withRows,
    ReadLimits limits,
    @Nullable String reader) {

  /** The greatest limit of a page. */
  public static final int MAX_ROWS = 10_000;

  /** The message for bytes that were changed, or never were a cursor. */
  public static final String NO_CURSOR =
      "This is not a cursor of a change feed. Use the column [cursor] of the last page";

  /** Returns the message after which a consumer has to begin again. */
  public static String invalidCursor(String why) {
    return Response.Failure.INVALID_CURSOR
        + why
        + ". Begin again with an empty copy and a null cursor";
  }
}
