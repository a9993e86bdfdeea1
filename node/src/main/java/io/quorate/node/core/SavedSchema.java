package io.quorate.node.core;

import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The metadata in a snapshot. Immutable.
 *
 * <pre>
 * data := 1 | schema      of some keyspaces or tables
 *       | 2 | snapshot    of all metadata, with roles and settings; both as in {@link MetadataCodec}
 *       | 3 | length i32 | schema | grants    the latter as a change of roles
 * </pre>
 *
 * @param keyspaces by name, with their types and the selected tables
 * @param whole null if the snapshot has only some keyspaces or tables
 * @param grants the roles that had permissions on dropped tables, with nothing but these
 */
public record SavedSchema(
    SortedMap<String, KeyspaceMetadata> keyspaces,
    @Nullable ClusterMetadata whole,
    List<Role> grants) {
  private static final byte SOME = 1;
  private static final byte WHOLE = 2;
  private static final byte GRANTED = 3;

  public SavedSchema(
      SortedMap<String, KeyspaceMetadata> keyspaces, @Nullable ClusterMetadata whole) {
    this(keyspaces, whole, List.of());
  }

  /** Selects a keyspace, and perhaps one of its tables; null stands for all. */
  public static SavedSchema of(
      ClusterMetadata metadata, @Nullable String keyspace, @Nullable String table) {
    return new SavedSchema(
        select(metadata.keyspaces(), keyspace, table), keyspace == null ? metadata : null);
  }

  public static SortedMap<String, KeyspaceMetadata> select(
      Collection<KeyspaceMetadata> all, @Nullable String onlyKeyspace, @Nullable String table) {
    String onlyTable = onlyKeyspace == null ? null : table;
    SortedMap<String, KeyspaceMetadata> selected = new TreeMap<>();
    for (KeyspaceMetadata keyspace : all) {
      SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
      tables.keySet().removeIf(name -> onlyTable != null && !name.equals(onlyTable));
      if ((onlyKeyspace == null || onlyKeyspace.equals(keyspace.name()))
          && (onlyTable == null || !tables.isEmpty())) {
        selected.put(keyspace.name(), keyspace.with(tables, keyspace.types()));
      }
    }
    return Collections.unmodifiableSortedMap(selected);
  }

  /**
   * Reads a keyspace or table of a snapshot's schema; null stands for all.
   *
   * @throws IOException when this release cannot read it
   */
  public static SavedSchema read(
      SnapshotManifest.Origin origin, @Nullable String keyspace, @Nullable String table)
      throws IOException {
    try {
      byte[] data = origin.schema().data();
      if (data.length == 0 || data[0] < SOME || data[0] > GRANTED) {
        throw new IllegalArgumentException("it is of an unknown kind");
      }
      byte[] encoded = Arrays.copyOfRange(data, 1, data.length);
      if (data[0] == GRANTED) {
        return readGranted(encoded, keyspace, table);
      }
      ClusterMetadata whole = data[0] == WHOLE ? MetadataCodec.decode(encoded) : null;
      return new SavedSchema(
          select(
              whole == null ? MetadataCodec.decodeSchema(encoded) : whole.keyspaces(),
              keyspace,
              table),
          whole);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the schema in the export of node "
              + origin.hostId()
              + " cannot be read: "
              + e.getMessage(),
          e);
    }
  }

  private static SavedSchema readGranted(
      byte[] bytes, @Nullable String keyspace, @Nullable String table) {
    int end = bytes.length < Integer.BYTES ? 0 : Integer.BYTES + ByteBuffer.wrap(bytes).getInt();
    if (end < Integer.BYTES
        || end > bytes.length
        || !(MetadataCodec.decodeChange(Arrays.copyOfRange(bytes, end, bytes.length))
            instanceof MetadataChange.ChangeRoles roles)) {
      throw new IllegalArgumentException("its permissions are damaged");
    }
    byte[] schema = Arrays.copyOfRange(bytes, Integer.BYTES, end);
    return new SavedSchema(
        select(MetadataCodec.decodeSchema(schema), keyspace, table), null, roles.stored());
  }

  public SnapshotManifest.Schema encode() {
    byte[] encoded =
        whole == null
            ? MetadataCodec.encodeSchema(keyspaces.values())
            : MetadataCodec.encode(whole);
    ByteBuffer data;
    if (grants.isEmpty()) {
      data = ByteBuffer.allocate(1 + encoded.length).put(whole == null ? SOME : WHOLE).put(encoded);
    } else {
      byte[] roles =
          MetadataCodec.encode(new MetadataChange.ChangeRoles(0, grants, new TreeSet<>()));
      data = ByteBuffer.allocate(1 + Integer.BYTES + encoded.length + roles.length);
      data.put(GRANTED).putInt(encoded.length).put(encoded).put(roles);
    }
    // The script is not encrypted, so it must not have the roles.
    return new SnapshotManifest.Schema(data.array(), Descriptions.script(keyspaces.values()));
  }

  /** Returns a table by its name in a snapshot, {@code keyspace.table}; null if there is none. */
  public @Nullable TableMetadata table(String name) {
    int dot = name.indexOf('.');
    KeyspaceMetadata keyspace = dot < 0 ? null : keyspaces.get(name.substring(0, dot));
    return keyspace == null ? null : keyspace.table(name.substring(dot + 1));
  }
}
