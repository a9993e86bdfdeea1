package io.quorate.sstable;

import io.quorate.sstable.index.KeyRange;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;

/**
 * A search for the first postings of a range, in an index whose terms are keys.
 *
 * @param signature names the index; see {@link io.quorate.sstable.index.SecondaryIndex#signature}
 * @param tokens the tokens of the wanted rows, in order
 * @param limit the greatest number of terms
 * @param deadlineNanos after this time the search does not begin a scan of rows
 */
public record OrderedCommand(
    UUID tableId,
    String signature,
    KeyRange range,
    List<TokenRange> tokens,
    int limit,
    long deadlineNanos) {

  /** Returns a range that has all wanted tokens. */
  TokenRange span() {
    return new TokenRange(tokens.getFirst().first(), tokens.getLast().last());
  }
}
