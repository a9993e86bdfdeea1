package io.quorate.hintedhandoff;

/**
 * The limits of hinted handoff.
 *
 * @param windowNanos the longest downtime of a target for which hints are stored
 * @param maxBytesPerTarget the largest size of the hints on disk for one target
 * @param maxBytes the largest size of the hints on disk for all targets
 * @param maxBufferedBytes the largest size of hints that wait to be written to disk
 * @param fileBytes the size at which a file is closed and the next one started
 * @param syncIntervalNanos the longest time before a written hint is synced
 * @param maxInflight the largest number of unanswered hints to one target that answers quickly
 * @param maxTargets the largest number of simultaneous deliveries
 * @param bytesPerSecond the throttle of the delivery to one target
 * @param batchBytes the size of one read from a file, for a target that is near
 * @param retryNanos the pause after a failed delivery, and between checks for new hints
 */
public record HintConfig(
    long windowNanos,
    long maxBytesPerTarget,
    long maxBytes,
    long maxBufferedBytes,
    int fileBytes,
    long syncIntervalNanos,
    int maxInflight,
    int maxTargets,
    long bytesPerSecond,
    int batchBytes,
    long retryNanos) {

  private static final long SECOND = 1_000_000_000L;

  /** Hints for three hours of downtime, up to 4 GiB per target and 8 GiB in total. */
  public static final HintConfig DEFAULT =
      new HintConfig(
          3 * 3_600 * SECOND,
          4L << 30,
          8L << 30,
          64L << 20,
          16 << 20,
          SECOND,
          32,
          4,
          32L << 20,
          256 << 10,
          5 * SECOND);

  public HintConfig {
    if (windowNanos < 0 || syncIntervalNanos <= 0 || retryNanos <= 0) {
      throw new IllegalArgumentException("the window and the intervals of hints must be positive");
    }
    if (maxBytesPerTarget <= 0 || maxBytes <= 0 || maxBufferedBytes <= 0 || fileBytes <= 0) {
      throw new IllegalArgumentException("the size limits of hints must be positive");
    }
    if (maxInflight <= 0 || maxTargets <= 0 || bytesPerSecond <= 0 || batchBytes <= 0) {
      throw new IllegalArgumentException("the delivery limits of hints must be positive");
    }
  }

  /** Returns a copy with another limit of disk space. One target may take half of it. */
  public HintConfig withMaxBytes(long bytes) {
    return new HintConfig(
        windowNanos,
        bytes / 2,
        bytes,
        maxBufferedBytes,
        fileBytes,
        syncIntervalNanos,
        maxInflight,
        maxTargets,
        bytesPerSecond,
        batchBytes,
        retryNanos);
  }
}
