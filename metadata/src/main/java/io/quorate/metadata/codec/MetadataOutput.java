package io.quorate.metadata.codec;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;

/**
 * Writes the parts of encoded metadata; {@link MetadataInput} reads them. Not thread-safe.
 *
 * <pre>
 *   record  := fields | section* | 0 u8          sections in the order of their tags
 *   section := tag u8 (1 to 255) | content
 *   list    := count i32 | element*
 *   map     := count i32 | (key | value)*        in the order of the keys
 *   text    := length u16 | modified UTF-8
 * </pre>
 */
final class MetadataOutput extends DataOutputStream {
  /** Writes one value. */
  interface Writer<T> {
    void write(MetadataOutput out, T value) throws IOException;
  }

  MetadataOutput(OutputStream bytes) {
    super(bytes);
  }

  /** Begins a section. A record has no section for a value that it lacks. */
  void beginSection(int tag) throws IOException {
    writeByte(tag);
  }

  /** Writes a section with a list, unless the list is empty. */
  <T> void writeSection(int tag, Collection<T> values, Writer<T> element) throws IOException {
    if (!values.isEmpty()) {
      beginSection(tag);
      writeList(values, element);
    }
  }

  void endRecord() throws IOException {
    writeByte(0);
  }

  <T> void writeList(Collection<T> values, Writer<T> element) throws IOException {
    writeInt(values.size());
    for (T value : values) {
      element.write(this, value);
    }
  }

  <K, V> void writeMap(Map<K, V> sorted, Writer<K> key, Writer<V> value) throws IOException {
    writeInt(sorted.size());
    for (Map.Entry<K, V> entry : sorted.entrySet()) {
      key.write(this, entry.getKey());
      value.write(this, entry.getValue());
    }
  }

  void writeUuid(UUID uuid) throws IOException {
    writeLong(uuid.getMostSignificantBits());
    writeLong(uuid.getLeastSignificantBits());
  }

  void writeUuids(Collection<UUID> uuids) throws IOException {
    writeList(uuids, MetadataOutput::writeUuid);
  }

  void writeTexts(Collection<String> texts) throws IOException {
    writeList(texts, MetadataOutput::writeUTF);
  }

  void writeTexts(Map<String, String> sorted) throws IOException {
    writeMap(sorted, MetadataOutput::writeUTF, MetadataOutput::writeUTF);
  }

  /**
   * Writes a constant by its name, so that an enum can get new constants in any place. Never rename
   * one.
   */
  void writeEnum(Enum<?> constant) throws IOException {
    writeUTF(constant.name());
  }
}
