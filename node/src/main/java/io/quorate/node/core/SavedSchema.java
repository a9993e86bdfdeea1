package io.quorate.node.core;

import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.restore.SavedRoles;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The metadata in a snapshot. Immutable.
 *
 * <pre>
 * data := 1 | schema      of some keyspaces or tables
 *       | 2 | snapshot    of all metadata, with roles and settings; both as in {@link MetadataCodec}
 *       | 3 | length i32 | schema | grants    the latter as a change of roles
 *       | 4 | length i32 | schema | length i32 | grants | readers
 *       | 5 | version i32 | data              above the cluster version of 0.5.0, which refuses it
 * </pre>
 *
 * @param version the cluster version, whose formats the rows may have; 0 if it is not stored
 * @param keyspaces by name, with their types and the selected tables
 * @param whole null if the snapshot has only some keyspaces or tables
 * @param grants the roles that had permissions on dropped tables, with nothing but these
 * @param readers the {@linkplain SavedRoles#readers roles with access}, unless it has all metadata
 */
public record SavedSchema(
    int version,
    SortedMap<String, KeyspaceMetadata> keyspaces,
    @Nullable ClusterMetadata whole,
    List<Role> grants,
    List<Role> readers) {
  private static final byte SOME = 1;
  private static final byte WHOLE = 2;
  private static final byte GRANTED = 3;
  private static final byte WITH_READERS = 4;
  private static final byte VERSIONED = 5;

  /** The cluster version of 0.5.0. */
  private static final int LAST_UNVERSIONED = 511;

  /** Selects a keyspace, and perhaps one of its tables; null stands for all. */
  public static SavedSchema of(
      ClusterMetadata metadata, @Nullable String keyspace, @Nullable String table) {
    SortedMap<String, KeyspaceMetadata> selected = select(metadata.keyspaces(), keyspace, table);
    return keyspace == null
        ? new SavedSchema(metadata.version(), selected, metadata, List.of(), List.of())
        : of(metadata, selected, _ -> false);
  }

  /** Describes some tables, with the permissions that a statement has dropped. */
  public static SavedSchema of(
      ClusterMetadata metadata,
      SortedMap<String, KeyspaceMetadata> some,
      Predicate<Resource> isDropped) {
    List<Role> grants = Role.grants(metadata.roles().all(), isDropped);
    List<Role> readers = SavedRoles.readers(metadata, some.keySet());
    return new SavedSchema(metadata.version(), some, null, grants, readers);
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
      ByteBuffer data = ByteBuffer.wrap(origin.schema().data());
      byte kind = data.hasRemaining() ? data.get() : 0;
      int version = 0;
      if (kind == VERSIONED && data.remaining() > Integer.BYTES) {
        version = data.getInt();
        kind = data.get();
      }
      if (kind < SOME || kind > WITH_READERS) {
        throw new IllegalArgumentException("it is of an unknown kind");
      }
      byte[] schema = part(data, kind < GRANTED);
      ClusterMetadata whole = kind == WHOLE ? MetadataCodec.decode(schema) : null;
      return new SavedSchema(
          version,
          select(
              whole == null ? MetadataCodec.decodeSchema(schema) : whole.keyspaces(),
              keyspace,
              table),
          whole,
          kind < GRANTED ? List.of() : SavedRoles.decode(part(data, kind == GRANTED)),
          kind < WITH_READERS ? List.of() : SavedRoles.decode(part(data, true)));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the schema in the export of node "
              + origin.hostId()
              + " cannot be read: "
              + e.getMessage(),
          e);
    }
  }

  /** Reads the next part of the data. The last part has no length before it. */
  private static byte[] part(ByteBuffer data, boolean isLast) {
    int length = isLast ? data.remaining() : data.remaining() < Integer.BYTES ? -1 : data.getInt();
    if (length < 0 || length > data.remaining()) {
      throw new IllegalArgumentException("its permissions are damaged");
    }
    byte[] part = new byte[length];
    data.get(part);
    return part;
  }

  public SnapshotManifest.Schema encode() {
    List<byte[]> parts = new ArrayList<>();
    parts.add(
        whole == null
            ? MetadataCodec.encodeSchema(keyspaces.values())
            : MetadataCodec.encode(whole));
    byte kind = whole == null ? SOME : WHOLE;
    if (!grants.isEmpty() || !readers.isEmpty()) {
      kind = GRANTED;
      parts.add(SavedRoles.encode(grants));
    }
    if (!readers.isEmpty()) {
      kind = WITH_READERS;
      parts.add(SavedRoles.encode(readers));
    }
    byte[] last = parts.removeLast();
    int othersLength = parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum();
    int headLength = version > LAST_UNVERSIONED ? 1 + Integer.BYTES : 0;
    ByteBuffer data = ByteBuffer.allocate(headLength + 1 + othersLength + last.length);
    if (headLength > 0) {
      data.put(VERSIONED).putInt(version);
    }
    data.put(kind);
    parts.forEach(part -> data.putInt(part.length).put(part));
    data.put(last);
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
