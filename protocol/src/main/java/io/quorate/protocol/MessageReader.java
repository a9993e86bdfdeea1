package io.quorate.protocol;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Utf8;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data types of the native protocol (v5, section 3) from a message body. Throws a {@link
 * ProtocolException} when data is missing, or a string is not valid UTF-8. Not thread-safe.
 */
final class MessageReader {
  private final byte[] bytes;
  private int position;

  MessageReader(byte[] bytes) {
    this.bytes = bytes;
  }

  byte[] bytes() {
    return bytes;
  }

  int position() {
    return position;
  }

  void position(int newPosition) {
    position = newPosition;
  }

  int remaining() {
    return bytes.length - position;
  }

  /** Skips {@code count} bytes and returns the offset of the first one. */
  int skip(int count) {
    if (count < 0 || count > bytes.length - position) {
      throw new ProtocolException(
          "A message is truncated: "
              + count
              + " bytes expected at offset "
              + position
              + " of "
              + bytes.length);
    }
    int start = position;
    position += count;
    return start;
  }

  int unsignedByte() {
    return bytes[skip(1)] & 0xFF;
  }

  int unsignedShort() {
    return BigEndian.readUnsignedShort(bytes, skip(2));
  }

  int readInt() {
    return BigEndian.readInt(bytes, skip(4));
  }

  long readLong() {
    return BigEndian.readLong(bytes, skip(8));
  }

  UUID uuid() {
    return new UUID(readLong(), readLong());
  }

  String string() {
    return text(unsignedShort());
  }

  String longString() {
    return text(readInt());
  }

  private String text(int length) {
    try {
      return Utf8.decode(bytes, skip(length), length);
    } catch (InvalidValueException e) {
      throw new ProtocolException(String.valueOf(e.getMessage()), e);
    }
  }

  byte @Nullable [] value() {
    int length = readInt();
    if (length < 0) {
      return null;
    }
    int start = skip(length);
    return Arrays.copyOfRange(bytes, start, start + length);
  }

  Md5 md5() {
    int length = unsignedShort();
    if (length != Md5.LENGTH_BYTES) {
      throw new ProtocolException("Invalid length of an id: " + length);
    }
    return Md5.read(bytes, skip(length));
  }

  /** Reads the id by which a request names a prepared statement. */
  Md5 statementId() {
    int length = unsignedShort();
    int start = skip(length);
    if (length != Md5.LENGTH_BYTES) {
      throw new ForeignIdException(Arrays.copyOfRange(bytes, start, start + length));
    }
    return Md5.read(bytes, start);
  }

  /** Reads the id of the columns that a client knows. One of another length matches no result. */
  Md5 resultMetadataId() {
    int length = unsignedShort();
    int start = skip(length);
    return length == Md5.LENGTH_BYTES ? Md5.read(bytes, start) : new Md5(0, 0);
  }

  List<String> stringList() {
    int count = unsignedShort();
    List<String> strings = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      strings.add(string());
    }
    return strings;
  }

  Map<String, String> stringMap() {
    int count = unsignedShort();
    Map<String, String> map = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      String key = string();
      map.put(key, string());
    }
    return map;
  }

  Map<String, List<String>> stringMultimap() {
    int count = unsignedShort();
    Map<String, List<String>> map = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      String key = string();
      map.put(key, stringList());
    }
    return map;
  }

  void skipBytesMap() {
    int count = unsignedShort();
    for (int i = 0; i < count; i++) {
      string();
      skip(Math.max(0, readInt()));
    }
  }

  ConsistencyLevel consistency() {
    return ConsistencyLevel.ofCode(unsignedShort());
  }

  InetAddress address() {
    int length = unsignedByte();
    int start = skip(length);
    try {
      return InetAddress.getByAddress(Arrays.copyOfRange(bytes, start, start + length));
    } catch (UnknownHostException e) {
      throw new ProtocolException("Invalid length of an address: " + length, e);
    }
  }

  InetSocketAddress socketAddress() {
    InetAddress address = address();
    int port = readInt();
    if (port < 0 || port > 0xFFFF) {
      throw new ProtocolException("Invalid port: " + port);
    }
    return new InetSocketAddress(address, port);
  }

  <E extends Enum<E>> E name(Class<E> type) {
    String name = string();
    for (E constant : type.getEnumConstants()) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    throw new ProtocolException("Unknown " + type.getSimpleName() + " " + name);
  }
}
