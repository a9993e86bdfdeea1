package io.quorate.hintedhandoff;

import static io.quorate.hintedhandoff.HintConfig.DEFAULT;

/** Configurations for tests. */
final class HintConfigs {
  private HintConfigs() {}

  /** The default with other size limits. */
  static HintConfig withRoom(long perTarget, long total, int file) {
    return new HintConfig(
        DEFAULT.windowNanos(),
        perTarget,
        total,
        DEFAULT.maxBufferedBytes(),
        file,
        DEFAULT.syncIntervalNanos(),
        DEFAULT.maxInflight(),
        DEFAULT.maxTargets(),
        DEFAULT.bytesPerSecond(),
        DEFAULT.batchBytes(),
        DEFAULT.retryNanos());
  }

  /** The default with another window. */
  static HintConfig withWindow(long window) {
    return new HintConfig(
        window,
        DEFAULT.maxBytesPerTarget(),
        DEFAULT.maxBytes(),
        DEFAULT.maxBufferedBytes(),
        DEFAULT.fileBytes(),
        DEFAULT.syncIntervalNanos(),
        DEFAULT.maxInflight(),
        DEFAULT.maxTargets(),
        DEFAULT.bytesPerSecond(),
        DEFAULT.batchBytes(),
        DEFAULT.retryNanos());
  }

  /** The default with other delivery limits. */
  static HintConfig withDelivery(int inflight, long throttleBytesPerSecond, int batch) {
    return new HintConfig(
        DEFAULT.windowNanos(),
        DEFAULT.maxBytesPerTarget(),
        DEFAULT.maxBytes(),
        DEFAULT.maxBufferedBytes(),
        DEFAULT.fileBytes(),
        DEFAULT.syncIntervalNanos(),
        inflight,
        DEFAULT.maxTargets(),
        throttleBytesPerSecond,
        batch,
        DEFAULT.retryNanos());
  }
}
