package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats values as CQL literals or as JSON. */
public final class ValueFormat {
  private ValueFormat() {}

  /**
   * The JSON of a short value can be huge: each use of a user type repeats the names of its fields,
   * and each map in the key of another map doubles the backslashes.
   */
  private static final int MAX_JSON_LENGTH = 16 << 20;

  private static final HexFormat UPPER_CASE_HEX = HexFormat.of().withUpperCase();
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.nnnnnnnnn", Locale.ROOT);

  /** Returns a CQL literal, or {@code null} for no bytes. */
  public static String toCql(CqlType type, byte @Nullable [] value) {
    return cql(type, JavaValues.decode(type, value));
  }

  /** Returns JSON as in {@code SELECT JSON} and {@code toJson}, or {@code null} for no bytes. */
  public static String toJson(CqlType type, byte @Nullable [] value) {
    StringBuilder out = new StringBuilder();
    appendJson(type, value, out);
    return out.toString();
  }

  /**
   * Appends a value as JSON.
   *
   * @throws InvalidValueException if {@code out} becomes too long
   */
  public static void appendJson(CqlType type, byte @Nullable [] value, StringBuilder out) {
    if (value == null) {
      out.append("null");
    } else {
      json(type, value, 0, value.length, out);
    }
  }

  /** Returns a scalar without quotes, for display in a table. */
  public static String plain(Scalar type, Object value) {
    return switch (type) {
      case TIMESTAMP -> TIMESTAMP.format((Instant) value);
      case TIME -> TIME.format((LocalTime) value);
      case INET -> ((InetAddress) value).getHostAddress();
      case BLOB -> hex((ByteBuffer) value);
      case VARINT -> ExactNumbers.checked((BigInteger) value).toString();
      case DECIMAL -> ExactNumbers.checked((BigDecimal) value).toString();
      default -> value.toString();
    };
  }

  private static String hex(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return "0x" + HexFormat.of().formatHex(bytes);
  }

  private static String cql(CqlType type, @Nullable Object value) {
    if (value == null) {
      return "null";
    }
    return switch (type.kind()) {
      case SCALAR -> literal((Scalar) type, plain((Scalar) type, value));
      case LIST, VECTOR -> "[" + elements(type.parts(), (Collection<?>) value) + "]";
      case SET -> "{" + elements(type.parts(), (Collection<?>) value) + "}";
      case TUPLE -> "(" + elements(type.parts(), (Collection<?>) value) + ")";
      case MAP, USER -> "{" + entries(type, (Map<?, ?>) value) + "}";
    };
  }

  private static String literal(Scalar type, String text) {
    return switch (type) {
      case ASCII, TEXT, TIMESTAMP, DATE, TIME, INET -> "'" + text.replace("'", "''") + "'";
      default -> text;
    };
  }

  /** A tuple has a type for each value; the others have one for all. */
  private static String elements(List<CqlType> types, Collection<?> values) {
    List<String> texts = new ArrayList<>();
    for (Object value : values) {
      texts.add(cql(types.get(texts.size() % types.size()), value));
    }
    return String.join(", ", texts);
  }

  private static String entries(CqlType type, Map<?, ?> entries) {
    List<String> texts = new ArrayList<>();
    entries.forEach((key, value) ->
        texts.add(
            type instanceof MapType map
                ? cql(map.key(), key) + ": " + cql(map.value(), value)
                : Identifiers.quoteIfNeeded((String) key)
                    + ": "
                    + cql(type.parts().get(texts.size()), value)));
    return String.join(", ", texts);
  }

  /** Reads the encoded value directly. As Java objects, a collection takes many times its size. */
  private static void json(CqlType type, byte[] bytes, int offset, int length, StringBuilder out) {
    if (length < 0) {
      out.append("null");
    } else if (type instanceof Scalar scalar) {
      jsonScalar(scalar, JavaValues.decode(type, bytes, offset, length), out);
    } else {
      ElementCursor parts = ElementCursor.of(type, bytes, offset, length);
      boolean isObject = type instanceof MapType || type instanceof UserType;
      out.append(isObject ? '{' : '[');
      if (type instanceof TupleType || type instanceof UserType) {
        jsonFields(type, parts, out);
      } else {
        jsonElements(type, parts, out);
      }
      out.append(isObject ? '}' : ']');
    }
    checkLength(out);
  }

  private static void json(CqlType type, ElementCursor part, StringBuilder out) {
    if (part.length() == 0 && type instanceof Scalar && type != Scalar.BLOB) {
      out.append("\"\""); // as null, it could not be read into a collection again
    } else {
      json(type, part.bytes(), part.offset(), part.length(), out);
    }
  }

  private static void jsonScalar(Scalar type, @Nullable Object value, StringBuilder out) {
    // JSON has neither NaN nor infinity.
    if (value == null
        || (value instanceof Double d && !Double.isFinite(d))
        || (value instanceof Float f && !Float.isFinite(f))) {
      out.append("null");
    } else if (type == Scalar.BOOLEAN || type.isNumeric()) {
      out.append(plain(type, value));
    } else {
      quote(plain(type, value), out);
    }
  }

  private static void jsonElements(CqlType type, ElementCursor parts, StringBuilder out) {
    CqlType element = type instanceof MapType map ? map.value() : type.parts().get(0);
    for (String separator = ""; parts.next(); separator = ", ") {
      out.append(separator);
      if (type instanceof MapType map) {
        jsonKey(map.key(), parts, out);
        parts.next();
      }
      json(element, parts, out);
    }
  }

  /** Appends the key of a map, which is always a string in JSON. */
  private static void jsonKey(CqlType type, ElementCursor key, StringBuilder out) {
    int start = out.length();
    json(type, key, out);
    if (out.charAt(start) != '"') {
      String text = out.substring(start);
      out.setLength(start);
      quote(text, out);
    }
    out.append(": ");
  }

  private static void jsonFields(CqlType type, ElementCursor fields, StringBuilder out) {
    List<CqlType> types = type.parts();
    for (int i = 0; i < types.size(); i++) {
      out.append(i == 0 ? "" : ", ");
      if (type instanceof UserType user) {
        quoteName(user.fieldNames().get(i), out);
        out.append(": ");
      }
      if (fields.next()) {
        json(types.get(i), fields, out);
      } else {
        out.append("null");
      }
    }
  }

  private static void checkLength(StringBuilder json) {
    if (json.length() > MAX_JSON_LENGTH) {
      throw new InvalidValueException("The JSON has more than " + MAX_JSON_LENGTH + " characters");
    }
  }

  /**
   * Appends the name of a column or field as a JSON string. A name with upper-case letters keeps
   * its double quotes, so that the JSON can be inserted again.
   */
  public static void quoteName(String name, StringBuilder out) {
    quote(name.equals(name.toLowerCase(Locale.ROOT)) ? name : '"' + name + '"', out);
  }

  /** Appends a JSON string. */
  public static void quote(String text, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\b' -> out.append("\\b");
        case '\f' -> out.append("\\f");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          if (c < 0x20) {
            out.append("\\u").append(UPPER_CASE_HEX.toHexDigits(c));
          } else {
            out.append(c);
          }
        }
      }
      checkLength(out);
    }
    out.append('"');
  }
}
