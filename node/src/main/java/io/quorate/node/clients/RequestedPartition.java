package io.quorate.node.clients;

import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Access;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The partition of a request. It becomes text only when it is shown, because masks depend on the
 * viewer and on the current schema.
 *
 * @param table the ID of a table or a view
 * @param key the first bytes of the partition key, in hexadecimal
 */
public record RequestedPartition(UUID table, long token, String key) {
  private static final int MAX_KEY_BYTES = 128;

  public RequestedPartition {
    if (HexFormat.of().parseHex(key).length > MAX_KEY_BYTES) {
      throw new IllegalArgumentException("a partition key is too long");
    }
  }

  static RequestedPartition of(UUID table, long token, byte[] bytes, int offset, int length) {
    int end = offset + Math.min(length, MAX_KEY_BYTES);
    return new RequestedPartition(table, token, HexFormat.of().formatHex(bytes, offset, end));
  }

  /**
   * Returns the key as in a WHERE clause; null if the table was dropped. Any key can appear in a
   * request, so it is masked unless the viewer may read the table.
   */
  public @Nullable String text(ClusterMetadata metadata, Access viewer) {
    return Optional.ofNullable(metadata.table(table))
        .or(() ->
            metadata.keyspaces().stream()
                .flatMap(keyspace -> keyspace.views().stream())
                .filter(view -> view.id().equals(table))
                .findAny())
        .map(found -> OutlierText.partition(found, keyBytes(), viewer))
        .orElse(null);
  }

  public byte[] keyBytes() {
    return HexFormat.of().parseHex(key);
  }
}
