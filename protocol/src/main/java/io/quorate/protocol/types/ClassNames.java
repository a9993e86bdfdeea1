package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Types as the names of Cassandra's Java classes. The protocol has no code for vectors, and
 * describes them by these names. Each name has the prefix {@code org.apache.cassandra.db.marshal.}:
 *
 * <pre>
 * vector&lt;float, 3&gt;               VectorType(FloatType , 3)
 * frozen&lt;map&lt;text, int&gt;&gt;         FrozenType(MapType(UTF8Type,Int32Type))
 * type t (a int) in keyspace ks  UserType(ks,74,61:Int32Type), with names in hexadecimal
 * </pre>
 */
final class ClassNames {
  private static final String PACKAGE = "org.apache.cassandra.db.marshal.";

  private final String text;
  private int position;

  private ClassNames(String text) {
    this.text = text;
  }

  static String of(CqlType type) {
    return of(type, false);
  }

  private static String of(CqlType type, boolean insideFrozen) {
    String name;
    if (type instanceof Scalar scalar) {
      return PACKAGE + name(scalar);
    } else if (type instanceof VectorType vector) {
      String element = of(vector.element(), insideFrozen);
      return PACKAGE + "VectorType(" + element + " , " + vector.dimension() + ")";
    } else if (type instanceof UserType user) {
      StringBuilder fields = new StringBuilder();
      for (int i = 0; i < user.fieldNames().size(); i++) {
        fields.append(',').append(hex(user.fieldNames().get(i)));
        fields.append(':').append(of(user.fieldTypes().get(i), true));
      }
      name = PACKAGE + "UserType(" + user.keyspace() + "," + hex(user.name()) + fields + ")";
    } else {
      String parts =
          type.parts().stream().map(part -> of(part, true)).collect(Collectors.joining(","));
      name = PACKAGE + capitalized(type.kind()) + "Type(" + parts + ")";
    }
    return insideFrozen || type instanceof TupleType ? name : PACKAGE + "FrozenType(" + name + ")";
  }

  private static String name(Scalar type) {
    return switch (type) {
      case BIGINT -> "LongType";
      case BLOB -> "BytesType";
      case COUNTER -> "CounterColumnType";
      case DATE -> "SimpleDateType";
      case INET -> "InetAddressType";
      case INT -> "Int32Type";
      case SMALLINT -> "ShortType";
      case TEXT -> "UTF8Type";
      case TIMEUUID -> "TimeUUIDType";
      case TINYINT -> "ByteType";
      case UUID -> "UUIDType";
      case VARINT -> "IntegerType";
      default -> capitalized(type) + "Type";
    };
  }

  private static String capitalized(Enum<?> word) {
    return word.name().charAt(0) + word.name().substring(1).toLowerCase(Locale.ROOT);
  }

  private static String hex(String name) {
    return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the type with a name.
   *
   * @throws InvalidTypeException if it is unknown
   */
  static CqlType parse(String name) {
    ClassNames parser = new ClassNames(name.replace(PACKAGE, "").replace(" ", ""));
    CqlType type = parser.type(0);
    if (parser.position < parser.text.length()) {
      throw parser.unknown();
    }
    return type;
  }

  private CqlType type(int depth) {
    // Cassandra's functions return a LegacyTimeUUIDType.
    String name = word().replace("Legacy", "");
    if (!accept('(')) {
      for (Scalar scalar : Scalar.values()) {
        if (name(scalar).equals(name)) {
          return scalar;
        }
      }
      throw unknown();
    }
    if (depth > 2 * TypeSize.MAX_DEPTH) {
      throw unknown();
    }
    CqlType type =
        switch (name) {
          case "FrozenType" -> type(depth + 1);
          case "ListType" -> new ListType(type(depth + 1), true);
          case "SetType" -> new SetType(type(depth + 1), true);
          case "MapType" -> new MapType(type(depth + 1), after(',').type(depth + 1), true);
          case "VectorType" -> new VectorType(type(depth + 1), after(',').number());
          case "TupleType" -> tuple(depth + 1);
          case "UserType" -> user(depth + 1);
          default -> throw unknown();
        };
    after(')');
    return type;
  }

  private TupleType tuple(int depth) {
    List<CqlType> fields = new ArrayList<>();
    do {
      fields.add(type(depth));
    } while (accept(','));
    return new TupleType(fields);
  }

  private UserType user(int depth) {
    String keyspace = word();
    String name = after(',').hexWord();
    List<String> names = new ArrayList<>();
    List<CqlType> types = new ArrayList<>();
    while (accept(',')) {
      names.add(hexWord());
      types.add(after(':').type(depth));
    }
    return new UserType(keyspace, name, names, types, true);
  }

  private int number() {
    String digits = word();
    if (!digits.matches("\\d{1,9}")) {
      throw unknown();
    }
    return Integer.parseInt(digits);
  }

  private String hexWord() {
    String digits = word();
    if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw unknown();
    }
    return new String(HexFormat.of().parseHex(digits), StandardCharsets.UTF_8);
  }

  private String word() {
    int start = position;
    while (position < text.length() && "(),:".indexOf(text.charAt(position)) < 0) {
      position++;
    }
    return text.substring(start, position);
  }

  private boolean accept(char c) {
    boolean isThere = position < text.length() && text.charAt(position) == c;
    position += isThere ? 1 : 0;
    return isThere;
  }

  private ClassNames after(char c) {
    if (!accept(c)) {
      throw unknown();
    }
    return this;
  }

  private InvalidTypeException unknown() {
    return new InvalidTypeException("Unknown custom type " + text);
  }
}
