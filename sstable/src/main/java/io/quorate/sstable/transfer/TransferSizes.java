package io.quorate.sstable.transfer;

/**
 * The sizes by which streaming divides its work. They are no settings, but simulations use small
 * ones.
 *
 * @param leastBytes less data is fetched as rows. It is not worth a flush and files of its own
 * @param partBytes the most data that is installed at once, unless one token has more. A crash
 *     repeats at most this much of a fetch
 * @param partFiles the most files in a part. A part with more is fetched as rows
 * @param chunkBytes the most bytes of a file in one message
 */
public record TransferSizes(long leastBytes, long partBytes, int partFiles, int chunkBytes) {
  public static final TransferSizes DEFAULT = new TransferSizes(1 << 20, 1 << 30, 1_024, 1 << 20);

  /**
   * Returns the size from which a part ends with its range. Files that span several ranges overlap
   * those of other sources, so the receiver would soon compact them.
   */
  long rangeBytes() {
    return partBytes / 64;
  }

  /**
   * Returns the least average size of the files of a part. Each file takes a request, a sync and a
   * pause on both nodes, and adds to the compaction backlog of the receiver. Rows arrive merged.
   */
  long leastFileBytes() {
    return leastBytes / 8;
  }
}
