package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of types (native protocol v5, section 4.2.5.2).
 *
 * <pre>
 * type := u16 id, then for
 *   0000 custom  string: one of the {@link ClassNames}; used for vectors
 *   0020 list    type                 0021 map    type | type              0022 set  type
 *   0030 user    string keyspace | string name | u16 n | n times: string name | type
 *   0031 tuple   u16 n | n times: type
 * </pre>
 *
 * <p>The encoding does not say whether a type is frozen. Collections and user types are decoded as
 * not frozen.
 */
public final class TypeCode {
  private TypeCode() {}

  private static final int CUSTOM = 0x0000;
  private static final int LIST = 0x0020;
  private static final int MAP = 0x0021;
  private static final int SET = 0x0022;
  private static final int USER = 0x0030;
  private static final int TUPLE = 0x0031;
  private static final int LEGACY_VARCHAR = 0x000A;

  private static int code(Scalar type) {
    return switch (type) {
      case ASCII -> 0x0001;
      case BIGINT -> 0x0002;
      case BLOB -> 0x0003;
      case BOOLEAN -> 0x0004;
      case COUNTER -> 0x0005;
      case DECIMAL -> 0x0006;
      case DOUBLE -> 0x0007;
      case FLOAT -> 0x0008;
      case INT -> 0x0009;
      case TIMESTAMP -> 0x000B;
      case UUID -> 0x000C;
      case TEXT -> 0x000D;
      case VARINT -> 0x000E;
      case TIMEUUID -> 0x000F;
      case INET -> 0x0010;
      case DATE -> 0x0011;
      case TIME -> 0x0012;
      case SMALLINT -> 0x0013;
      case TINYINT -> 0x0014;
      case DURATION -> 0x0015;
    };
  }

  /** Appends the encoding of a type. */
  public static void encode(CqlType type, ByteSink out) {
    encode(type, false, out);
  }

  /**
   * Appends the encoding of a type.
   *
   * @param isVersion3 true to describe the types that version 3 lacks by their class names
   */
  public static void encode(CqlType type, boolean isVersion3, ByteSink out) {
    switch (type.kind()) {
      case SCALAR -> {
        boolean isCustom = isVersion3 && code((Scalar) type) > code(Scalar.INET);
        out.writeShort(isCustom ? CUSTOM : code((Scalar) type));
        if (isCustom) {
          string(ClassNames.of(type), out);
        }
      }
      case LIST -> {
        out.writeShort(LIST);
        encode(((ListType) type).element(), isVersion3, out);
      }
      case SET -> {
        out.writeShort(SET);
        encode(((SetType) type).element(), isVersion3, out);
      }
      case MAP -> {
        out.writeShort(MAP);
        encode(((MapType) type).key(), isVersion3, out);
        encode(((MapType) type).value(), isVersion3, out);
      }
      case USER -> {
        UserType user = (UserType) type;
        out.writeShort(USER);
        string(user.keyspace(), out);
        string(user.name(), out);
        out.writeShort(user.fieldNames().size());
        for (int i = 0; i < user.fieldNames().size(); i++) {
          string(user.fieldNames().get(i), out);
          encode(user.fieldTypes().get(i), isVersion3, out);
        }
      }
      case TUPLE -> {
        List<CqlType> fields = ((TupleType) type).fieldTypes();
        out.writeShort(TUPLE);
        out.writeShort(fields.size());
        for (CqlType field : fields) {
          encode(field, isVersion3, out);
        }
      }
      case VECTOR -> {
        out.writeShort(CUSTOM);
        string(ClassNames.of(type), out);
      }
    }
  }

  private static void string(String text, ByteSink out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > 0xFFFF) {
      throw new InvalidTypeException("The name of a type is too long for the protocol");
    }
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  /** Decodes types in a message. Not thread-safe. */
  public static final class Reader {
    private final byte[] bytes;
    private final int end;
    private int position;

    public Reader(byte[] bytes, int offset, int end) {
      this.bytes = bytes;
      this.position = offset;
      this.end = end;
    }

    /** The offset after the last decoded type. */
    public int position() {
      return position;
    }

    /**
     * Decodes a type.
     *
     * @throws InvalidTypeException when it is unknown or truncated
     */
    public CqlType read() {
      return read(0);
    }

    private CqlType read(int depth) {
      if (depth > TypeSize.MAX_DEPTH) {
        throw new InvalidTypeException(
            "A type is nested deeper than " + TypeSize.MAX_DEPTH + " levels");
      }
      int id = unsignedShort();
      return switch (id) {
        case CUSTOM -> ClassNames.parse(string());
        case LIST -> new ListType(read(depth + 1), false);
        case SET -> new SetType(read(depth + 1), false);
        case MAP -> new MapType(read(depth + 1), read(depth + 1), false);
        case USER -> user(depth);
        case TUPLE -> tuple(depth);
        case LEGACY_VARCHAR -> Scalar.TEXT;
        default -> scalar(id);
      };
    }

    private static Scalar scalar(int id) {
      for (Scalar scalar : Scalar.values()) {
        if (code(scalar) == id) {
          return scalar;
        }
      }
      throw new InvalidTypeException("Unknown type id " + id);
    }

    private TupleType tuple(int depth) {
      int count = unsignedShort();
      List<CqlType> fields = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        fields.add(read(depth + 1));
      }
      return new TupleType(fields);
    }

    private UserType user(int depth) {
      String keyspace = string();
      String name = string();
      int count = unsignedShort();
      List<String> names = new ArrayList<>();
      List<CqlType> types = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        names.add(string());
        types.add(read(depth + 1));
      }
      return new UserType(keyspace, name, names, types, false);
    }

    private int unsignedShort() {
      if (end - position < 2) {
        throw new InvalidTypeException("A type is truncated");
      }
      int value = BigEndian.readUnsignedShort(bytes, position);
      position += 2;
      return value;
    }

    private String string() {
      int length = unsignedShort();
      if (end - position < length) {
        throw new InvalidTypeException("The name of a type is truncated");
      }
      String text = new String(bytes, position, length, StandardCharsets.UTF_8);
      position += length;
      return text;
    }
  }
}
