package io.quorate.sstable.transfer;

/**
 * The next part of a table that a source has prepared: the wanted tokens up to a certain one.
 *
 * @param id names the files of the part at the source; {@link #ROWS} if there are none
 * @param lastToken inclusive
 * @param bytes the estimated size of the files
 */
public record Offer(long id, long lastToken, long bytes) {
  /** The id of a part that has to be fetched as rows. */
  public static final long ROWS = 0;

  public boolean hasFiles() {
    return id != ROWS;
  }
}
