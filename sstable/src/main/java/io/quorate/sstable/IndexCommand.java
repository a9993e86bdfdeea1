package io.quorate.sstable;

import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.RangePosition;
import java.util.UUID;

/**
 * A search in a secondary index.
 *
 * @param signature names the index; see {@link SecondaryIndex#signature}
 * @param from the position after which candidates are wanted
 * @param lastToken the last token, inclusive
 * @param limit the greatest number of candidates, 1 to {@link #MAX_LIMIT}
 */
public record IndexCommand(
    UUID tableId,
    String signature,
    TermRange terms,
    RangePosition from,
    long lastToken,
    int limit) {

  public static final int MAX_LIMIT = 1_000;

  public IndexCommand {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException("a limit of " + limit + " candidates");
    }
  }

  /** Returns the same search in another part of the ring, with another limit. */
  public IndexCommand within(RangePosition start, long last, int otherLimit) {
    return new IndexCommand(tableId, signature, terms, start, last, otherLimit);
  }
}
