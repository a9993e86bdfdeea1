package io.quorate.kafka;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The offset of a {@link TablePart}. Version 0.2.0 stored only the cursor.
 *
 * @param copy the topic, and the generation of the table if it has one
 * @param format the setting with which the keys of the topic were made
 * @param id tells the rows of this copy from all others in the table of keys. Names cannot do that:
 *     two clusters of Kafka may have the same connector and topic. Null if 0.2.0 began the copy
 * @param cursor that of the feed, in Base64; null before the first page
 * @param scan the cursor of the scan that notes the keys of unpublished rows. Empty before its
 *     first page, and null if no scan is needed
 * @param expirySeconds the {@link ExpiryQueue} has nothing to do before this time
 */
record PartOffset(
    String copy,
    String format,
    @Nullable String id,
    @Nullable String cursor,
    @Nullable String scan,
    long expirySeconds) {

  /** No expiry was ever noted. The queue then begins at the time when it is switched on. */
  private static final long NO_EXPIRY = Long.MAX_VALUE;

  static PartOffset first(ConnectorSettings settings, String table) {
    return new PartOffset(
        settings.copy(table),
        settings.format(),
        UUID.randomUUID().toString(),
        null,
        settings.startsNow(table) && settings.keysTable() != null ? "" : null,
        NO_EXPIRY);
  }

  /**
   * Returns null unless a cursor is stored.
   *
   * @param topic the present one, to which an offset of 0.2.0 belongs
   */
  static @Nullable PartOffset of(@Nullable Map<String, Object> stored, String topic) {
    if (stored == null || !(stored.get("cursor") instanceof String cursor)) {
      return null;
    }
    return new PartOffset(
        (String) stored.getOrDefault("copy", topic),
        (String) stored.getOrDefault("format", ConnectorSettings.NESTED),
        (String) stored.get("id"),
        cursor,
        (String) stored.get("scan"),
        ((Number) stored.getOrDefault("expiry", NO_EXPIRY)).longValue());
  }

  Map<String, ?> toMap() {
    Map<String, @Nullable Object> stored = new HashMap<>();
    stored.put("copy", copy);
    stored.put("format", format);
    stored.put("id", id);
    stored.put("cursor", cursor);
    stored.put("scan", scan);
    stored.put("expiry", expirySeconds);
    stored.values().removeIf(Objects::isNull);
    return stored;
  }

  PartOffset withCursor(byte[] next) {
    String text = Base64.getEncoder().encodeToString(next);
    return new PartOffset(copy, format, id, text, scan, expirySeconds);
  }

  PartOffset withScan(byte @Nullable [] next) {
    String text = next == null ? null : Base64.getEncoder().encodeToString(next);
    return new PartOffset(copy, format, id, cursor, text, expirySeconds);
  }

  PartOffset withExpiry(long seconds) {
    return new PartOffset(copy, format, id, cursor, scan, seconds);
  }

  static byte @Nullable [] decode(@Nullable String cursor) {
    return cursor == null || cursor.isEmpty() ? null : Base64.getDecoder().decode(cursor);
  }
}
