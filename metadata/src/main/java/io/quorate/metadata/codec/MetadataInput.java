package io.quorate.metadata.codec;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Reads the parts of encoded metadata, which {@link MetadataOutput} draws. Not thread-safe. */
final class MetadataInput extends DataInputStream {
  /** Reads one value. */
  interface Reader<T> {
    T read(MetadataInput in) throws IOException;
  }

  MetadataInput(byte[] bytes) {
    super(new ByteArrayInputStream(bytes));
  }

  /** Moves into the next section if it has this tag. Returns whether it has. */
  boolean beginSection(int tag) throws IOException {
    mark(1);
    if (readUnsignedByte() == tag) {
      return true;
    }
    reset();
    return false;
  }

  /** Reads a section with a list. The list is empty if the section is absent. */
  <T> List<T> readSection(int tag, Reader<T> element) throws IOException {
    return beginSection(tag) ? readList(element) : List.of();
  }

  /**
   * Reads the end of a record, and returns the value that was read from the record. An unknown
   * section is never skipped: this node would then have other metadata than the others.
   */
  <T> T endRecord(T value) throws IOException {
    return endRecord(value, value.getClass().getSimpleName());
  }

  /** As {@link #endRecord(Object)}, with the name of the record for the error. */
  <T> T endRecord(T value, String name) throws IOException {
    int tag = readUnsignedByte();
    if (tag != 0) {
      throw unknown("section " + tag + " of " + name);
    }
    return value;
  }

  /** Returns the error for a tag, code or name that this release does not know. */
  static IOException unknown(String part) {
    return new IOException(part + " is unknown; a later release may have written it");
  }

  <T> List<T> readList(Reader<T> element) throws IOException {
    List<T> values = new ArrayList<>();
    for (int left = readInt(); left > 0; left--) {
      values.add(element.read(this));
    }
    return values;
  }

  <K, V> SortedMap<K, V> readMap(Reader<K> key, Reader<V> value) throws IOException {
    SortedMap<K, V> map = new TreeMap<>();
    for (int left = readInt(); left > 0; left--) {
      map.put(key.read(this), value.read(this));
    }
    return map;
  }

  String readText() throws IOException {
    return readUTF();
  }

  UUID readUuid() throws IOException {
    return new UUID(readLong(), readLong());
  }

  SortedSet<UUID> readUuids() throws IOException {
    return new TreeSet<>(readList(MetadataInput::readUuid));
  }

  SortedSet<String> readTexts() throws IOException {
    return new TreeSet<>(readList(MetadataInput::readText));
  }

  SortedMap<String, String> readTextMap() throws IOException {
    return readMap(MetadataInput::readText, MetadataInput::readText);
  }

  <E extends Enum<E>> E readEnum(E[] known) throws IOException {
    String name = readText();
    for (E constant : known) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    throw unknown(known[0].getDeclaringClass().getSimpleName() + " " + name);
  }
}
