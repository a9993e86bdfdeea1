package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.TupleType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses scalar values from the text of literals, without quotes. */
public final class Literals {
  private Literals() {}

  /** The length of the longest address, an IPv6 address that ends with an IPv4 address. */
  private static final int MAX_IP_LENGTH = 45;

  private static final int MAX_IPV4_LENGTH = 15;
  private static final Pattern SHORT_IPV4 = Pattern.compile("\\d+(?:\\.\\d+){0,3}");

  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
  private static final String IPV4 = "(?:" + OCTET + "\\.){3}" + OCTET;
  private static final Pattern IP =
      Pattern.compile(IPV4 + "|[0-9a-fA-F:]*:(?:[0-9a-fA-F]*|" + IPV4 + ")");
  private static final int UUID_LENGTH = 36;

  /**
   * Parses and encodes a value.
   *
   * @throws InvalidValueException with the same message as in Cassandra
   */
  public static byte[] parse(Scalar type, String text) {
    try {
      return JavaValues.encode(type, object(type, text));
    } catch (NumberFormatException | ArithmeticException e) {
      throw new InvalidValueException(unableToMake(type) + " from '" + text + "'", e);
    }
  }

  /**
   * Parses a tuple of scalars in the form {@code 1:text:@}. The field {@code @} is null. A
   * backslash before {@code :} or {@code @} makes it a part of the field.
   *
   * @throws InvalidValueException with the same message as in Cassandra
   */
  public static byte[] parse(TupleType type, String text) {
    String[] fields = text.isEmpty() ? new String[0] : text.split("(?<!\\\\):", -1);
    if (fields.length > type.parts().size()) {
      throw new InvalidValueException(
          "Invalid tuple literal: too many elements. Type %s expects %d but got %d"
              .formatted(type, type.parts().size(), fields.length));
    }
    List<byte @Nullable []> parts = new ArrayList<>();
    for (String field : fields) {
      Scalar scalar = (Scalar) type.parts().get(parts.size());
      parts.add(
          field.equals("@") ? null : parseOrEmpty(scalar, field.replaceAll("\\\\([:@])", "$1")));
    }
    return Parts.join(type, parts);
  }

  /**
   * Like {@link #parse(Scalar, String)}, but an empty text is the value without bytes if the type
   * has one. Statements are parsed like this, as in Cassandra.
   */
  public static byte[] parseOrEmpty(Scalar type, String text) {
    boolean isEmpty = text.isEmpty() && type != Scalar.BLOB && type != Scalar.BOOLEAN;
    if (isEmpty && type.allowsEmpty()) {
      return new byte[0];
    }
    return parse(type, type == Scalar.INET ? completeAddress(text) : text);
  }

  /**
   * Returns the usual form of an address that Cassandra also accepts in a statement. Of a short
   * IPv4 address, the last number stands for all remaining bytes: 127.1 is 127.0.0.1.
   */
  private static String completeAddress(String text) {
    if (text.equalsIgnoreCase("localhost")) {
      return "127.0.0.1";
    }
    if (text.length() > 2 * MAX_IP_LENGTH) {
      return text;
    }
    if (text.contains(":")) {
      boolean hasBrackets = text.startsWith("[") && text.endsWith("]");
      return (hasBrackets ? text.substring(1, text.length() - 1) : text).replaceFirst("%\\w+$", "");
    }
    if (text.length() > MAX_IPV4_LENGTH || !SHORT_IPV4.matcher(text).matches()) {
      return text;
    }
    String[] parts = text.split("\\.", -1);
    long address = 0;
    for (int i = 0; i < parts.length; i++) {
      int bits = i == parts.length - 1 ? Integer.SIZE - Byte.SIZE * i : Byte.SIZE;
      long part = Long.parseLong(parts[i]);
      if (part >> bits != 0) {
        return text;
      }
      address = address << bits | part;
    }
    return (address >> 24)
        + "."
        + (address >> 16 & 0xFF)
        + "."
        + (address >> 8 & 0xFF)
        + "."
        + (address & 0xFF);
  }

  private static String unableToMake(Scalar type) {
    return switch (type) {
      case TINYINT -> "Unable to make byte";
      case SMALLINT -> "Unable to make short";
      case BIGINT, COUNTER -> "Unable to make long";
      case VARINT -> "unable to make int";
      case DECIMAL -> "unable to make BigDecimal";
      default -> "Unable to make " + type;
    };
  }

  private static Object object(Scalar type, String text) {
    return switch (type) {
      case ASCII -> ascii(text);
      case TEXT -> text;
      case BIGINT, COUNTER -> Long.valueOf(text);
      case BLOB -> blob(text);
      case BOOLEAN -> bool(text);
      case DATE -> TimeLiterals.date(text);
      case DECIMAL -> new BigDecimal(digits(text));
      case DOUBLE -> Double.valueOf(special(text));
      case DURATION -> Durations.parse(text);
      case FLOAT -> Float.valueOf(special(text));
      case INET -> inet(text);
      case INT -> Integer.valueOf(text);
      case SMALLINT -> Short.valueOf(text);
      case TIME -> TimeLiterals.time(text);
      case TIMESTAMP -> TimeLiterals.timestamp(text);
      case TIMEUUID -> timeUuid(text);
      case UUID -> uuid(text);
      case TINYINT -> Byte.valueOf(text);
      case VARINT -> new BigInteger(digits(text));
    };
  }

  private static String ascii(String text) {
    if (text.chars().anyMatch(c -> c > 127)) {
      throw new InvalidValueException("Invalid ASCII character in string literal");
    }
    return text;
  }

  /** Limits the length of a number, because the cost of parsing grows faster than the length. */
  private static String digits(String text) {
    if (text.length() > 2 * ExactNumbers.MAX_DIGITS) {
      throw new InvalidValueException(
          "A number of " + text.length() + " characters is too long to be parsed");
    }
    return text;
  }

  private static String special(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "nan", "-nan" -> "NaN";
      case "infinity" -> "Infinity";
      case "-infinity" -> "-Infinity";
      default -> text;
    };
  }

  private static ByteBuffer blob(String text) {
    if (!text.startsWith("0x") && !text.startsWith("0X")) {
      throw new InvalidValueException(
          "String representation of blob is missing 0x prefix: " + text);
    }
    try {
      return ByteBuffer.wrap(HexFormat.of().parseHex(text, 2, text.length()));
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("cannot parse '" + text.substring(2) + "' as hex bytes", e);
    }
  }

  private static Boolean bool(String text) {
    if (text.equalsIgnoreCase("true")) {
      return true;
    }
    if (text.equalsIgnoreCase("false")) {
      return false;
    }
    throw new InvalidValueException("Unable to make boolean from '" + text + "'");
  }

  private static InetAddress inet(String text) {
    // Only literal addresses are accepted, because a host name would cause a DNS lookup. The JDK
    // also treats 999.1.1.1 as a host name.
    if (text.length() > MAX_IP_LENGTH || !IP.matcher(text).matches()) {
      throw new InvalidValueException("Unable to make inet address from '" + text + "'");
    }
    try {
      return InetAddress.getByName(text);
    } catch (UnknownHostException e) {
      throw new InvalidValueException("Unable to make inet address from '" + text + "'", e);
    }
  }

  /** Returns whether a text has groups of 8, 4, 4, 4 and 12 hex digits, with hyphens between. */
  public static boolean isUuid(String text) {
    boolean matches = text.length() == UUID_LENGTH;
    for (int i = 0; matches && i < UUID_LENGTH; i++) {
      char next = text.charAt(i);
      boolean isBetweenGroups = i == 8 || i == 13 || i == 18 || i == 23;
      matches = isBetweenGroups ? next == '-' : HexFormat.isHexDigit(next);
    }
    return matches;
  }

  private static UUID timeUuid(String text) {
    if (!isUuid(text)) {
      throw new InvalidValueException("Unknown timeuuid representation: " + text);
    }
    UUID uuid = UUID.fromString(text);
    if (uuid.version() != 1) {
      throw new InvalidValueException("TimeUUID supports only version 1 UUIDs");
    }
    return uuid;
  }

  private static UUID uuid(String text) {
    if (!isUuid(text)) {
      throw new InvalidValueException("Unable to make UUID from '" + text + "'");
    }
    return UUID.fromString(text);
  }
}
