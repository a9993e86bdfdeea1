package io.quorate.metadata.codec;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.types.InvalidTypeException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;

/**
 * The binary encoding of metadata. Each form begins with its version, the byte 1:
 *
 * <pre>
 *   change      code u8 | record                  ({@link ChangeLayouts})
 *   snapshot    all parts of the metadata         ({@link StoredMetadata})
 *   difference  the parts that a change replaces
 *   schema      [1] list of keyspace | 0 u8       for backups
 * </pre>
 *
 * <p><b>An addition needs no new version.</b> A new table option, for example, is a new section of
 * the options. A section is absent while it has the value that earlier releases imply. So the bytes
 * stay the same until the addition is used, and a {@link ClusterVersion} delays that until all
 * nodes can read it. The components of a stored record must keep their order.
 *
 * <p>Equal values have equal bytes, so replicas can compare their states by comparing snapshots.
 * The methods that decode throw {@link IllegalArgumentException} for bytes that they cannot read.
 */
public final class MetadataCodec {
  /** The first byte of each form. */
  public static final int VERSION = 1;

  private static final Codec<MetadataChange> CHANGE;
  private static final Codec<StoredMetadata> METADATA;
  private static final Codec<Schema> SCHEMA;

  private record Schema(List<KeyspaceMetadata> keyspaces) {}

  static {
    Layouts all = new Layouts();
    SchemaLayouts.declare(all);
    StateLayouts.declare(all);
    ChangeLayouts.declare(all);
    CHANGE = all.of(MetadataChange.class);
    METADATA = StoredMetadata.declare(all);
    SCHEMA = all.record(Schema.class).section(1, "keyspaces", List.of()).closed();
  }

  private MetadataCodec() {}

  public static byte[] encode(MetadataChange change) {
    return write(change, CHANGE::write);
  }

  public static MetadataChange decodeChange(byte[] bytes) {
    return read(bytes, CHANGE::read);
  }

  /** Encodes metadata for a snapshot. */
  public static byte[] encode(ClusterMetadata metadata) {
    return write(StoredMetadata.whole(metadata), METADATA::write);
  }

  public static ClusterMetadata decode(byte[] bytes) {
    return read(bytes, METADATA::read).restored(ClusterMetadata.EMPTY);
  }

  public static byte[] encodeDifference(ClusterMetadata before, ClusterMetadata after) {
    return write(
        StoredMetadata.parts(after),
        (out, parts) -> METADATA.writeDifference(out, StoredMetadata.parts(before), parts));
  }

  /** Puts the parts of a difference in place, in the metadata from which it was computed. */
  public static ClusterMetadata applyDifference(ClusterMetadata before, byte[] bytes) {
    return read(bytes, in -> METADATA.readDifference(in, StoredMetadata.parts(before)))
        .restored(before);
  }

  /** Encodes keyspaces with their types and tables, for a backup. */
  public static byte[] encodeSchema(Collection<KeyspaceMetadata> keyspaces) {
    return write(new Schema(List.copyOf(keyspaces)), SCHEMA::write);
  }

  public static Collection<KeyspaceMetadata> decodeSchema(byte[] bytes) {
    return read(bytes, SCHEMA::read).keyspaces;
  }

  private static <T> byte[] write(T value, Codec.Writer<T> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(VERSION);
    try {
      writer.write(new DataOutputStream(bytes), value);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode the metadata: a text may be too long", e);
    }
    return bytes.toByteArray();
  }

  private static <T> T read(byte[] bytes, Codec.Reader<T> reader) {
    MetadataInput in = new MetadataInput(bytes);
    try {
      int version = in.readByte();
      if (version != VERSION) {
        throw MetadataInput.unknown("version " + version);
      }
      T value = reader.read(in);
      if (in.available() > 0) {
        throw new IOException(in.available() + " unexpected bytes at the end");
      }
      return value;
    } catch (EOFException e) {
      throw new IllegalArgumentException("cannot decode metadata: the bytes end too early", e);
    } catch (IOException | InvalidTypeException e) {
      throw new IllegalArgumentException("cannot decode metadata: " + e.getMessage(), e);
    }
  }
}
