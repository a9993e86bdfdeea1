package io.quorate.cql.functions;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.Parts;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The masking functions of Cassandra 5.0. They can be called, or attached to a column.
 *
 * <pre>
 * mask_null('Alice')             null       mask_inner('Alice', 1, 1)        'A***e'
 * mask_default('Alice')          '****'     mask_outer('Alice', 1, 1, '#')   '#lic#'
 * mask_replace('Alice', 'x')     'x'        mask_hash('Alice', 'SHA-256')    0x3bc5…
 * </pre>
 */
public final class MaskFunctions {
  private MaskFunctions() {}

  /** The limit for the default value of a type, which grows with each vector in a vector. */
  private static final int MAX_DEFAULT_BYTES = 8 << 20;

  /** A larger default value is computed for each row, so that plans stay small. */
  private static final int MAX_KEPT_BYTES = 256;

  static List<Template> templates() {
    List<String> partial = List.of("[text|varchar|ascii]", "int", "int", "[text]");
    return List.of(
        new Template("mask_null", List.of("any"), MaskFunctions::create),
        new Template("mask_default", List.of("any"), MaskFunctions::create),
        new Template("mask_replace", List.of("any", "any"), MaskFunctions::create),
        new Template("mask_inner", partial, MaskFunctions::create),
        new Template("mask_outer", partial, MaskFunctions::create),
        new Template("mask_hash", List.of("any", "[text]"), MaskFunctions::create));
  }

  private static Function create(Template.Call call) {
    String name = call.name();
    boolean replaces = name.equals("mask_replace");
    CqlType type =
        isPartial(name)
            ? call.require(0, Scalar.TEXT)
            : call.type(0, replaces ? call.receiver() : null);
    ScalarFunction function = of(name, type, call.arguments().size());
    for (int i = 1; !replaces && i < call.arguments().size(); i++) {
      call.require(i, (Scalar) function.parameters().get(i));
    }
    return function;
  }

  public static boolean isPartial(String name) {
    return name.equals("mask_inner") || name.equals("mask_outer");
  }

  /**
   * Returns a masking function for values of a type.
   *
   * @param argumentCount a permitted number of arguments, including the value
   */
  public static ScalarFunction of(String name, CqlType type, int argumentCount) {
    List<CqlType> parameters = new ArrayList<>(List.of(type));
    for (int i = 1; i < argumentCount; i++) {
      parameters.add(
          name.equals("mask_replace") ? type : isPartial(name) && i < 3 ? Scalar.INT : Scalar.TEXT);
    }
    CqlType result = name.equals("mask_hash") ? Scalar.BLOB : type;
    boolean isKept = name.equals("mask_default") && defaultBytes(type) <= MAX_KEPT_BYTES;
    byte[] fixed = isKept ? defaultValue(type) : null;
    return new ScalarFunction(
        name,
        List.copyOf(parameters),
        result,
        (context, of) -> fixed != null ? fixed : apply(name, type, of));
  }

  /**
   * Checks the arguments of a masking function. The first one, the value, may be null.
   *
   * @throws InvalidValueException for an invalid padding or algorithm
   */
  public static void check(String name, CqlType type, List<byte @Nullable []> arguments) {
    if (name.equals("mask_default")) {
      defaultBytes(type);
    } else {
      apply(name, type, arguments);
    }
  }

  private static byte @Nullable [] apply(String name, CqlType type, List<byte @Nullable []> of) {
    return switch (name) {
      case "mask_default" -> defaultValue(type);
      case "mask_replace" -> of.get(1);
      case "mask_inner", "mask_outer" -> partial(name, type, of);
      case "mask_hash" -> hash(of.getFirst(), text(of, 1, "SHA-256"));
      default -> null;
    };
  }

  private static String text(List<byte @Nullable []> arguments, int index, String otherwise) {
    byte[] value = index < arguments.size() ? arguments.get(index) : null;
    return value == null ? otherwise : new String(value, StandardCharsets.UTF_8);
  }

  private static byte @Nullable [] partial(String name, CqlType type, List<byte @Nullable []> of) {
    int padding = padding(name, type, text(of, 3, "*"));
    if (of.getFirst() == null) {
      return null;
    }
    boolean hidesInner = name.equals("mask_inner");
    long begin = number(of.get(1));
    long end = number(of.get(2));
    int[] characters = text(of, 0, "").codePoints().toArray();
    for (int i = 0; i < characters.length; i++) {
      boolean isInner = i >= begin && i < characters.length - end;
      characters[i] = isInner == hidesInner ? padding : characters[i];
    }
    return new String(characters, 0, characters.length).getBytes(StandardCharsets.UTF_8);
  }

  private static int number(byte @Nullable [] value) {
    return value == null || value.length == 0 ? 0 : BigEndian.readInt(value, 0);
  }

  private static int padding(String name, CqlType type, String padding) {
    if (padding.length() != 1) {
      throw new InvalidValueException(
          ("The padding argument for function system.%s should be single-character, but '%s' has"
                  + " %s characters.")
              .formatted(name, padding, padding.length()));
    }
    if (type == Scalar.ASCII && padding.charAt(0) > 127) {
      throw new InvalidValueException("The padding for an ascii value must be an ASCII character");
    }
    return padding.charAt(0);
  }

  private static byte @Nullable [] hash(byte @Nullable [] value, String algorithm) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      return value == null ? null : digest.digest(value);
    } catch (NoSuchAlgorithmException e) {
      throw new InvalidValueException("Hash algorithm not found: " + algorithm, e);
    }
  }

  /**
   * Returns about the size of the default value of a type.
   *
   * @throws InvalidValueException if it is too large
   */
  private static long defaultBytes(CqlType type) {
    long bytes =
        switch (type) {
          case Scalar scalar -> defaultValue(scalar).length;
          case VectorType vector -> (1 + defaultBytes(vector.element())) * vector.dimension();
          default ->
              type.isCollection()
                  ? Integer.BYTES
                  : type.parts().stream()
                      .mapToLong(part -> Integer.BYTES + defaultBytes(part))
                      .sum();
        };
    if (bytes > MAX_DEFAULT_BYTES) {
      throw new InvalidValueException("The default value of " + type + " is too large");
    }
    return bytes;
  }

  private static byte[] defaultValue(CqlType type) {
    if (type instanceof Scalar scalar) {
      return defaultValue(scalar);
    }
    List<byte @Nullable []> parts = new ArrayList<>();
    int copies = type instanceof VectorType vector ? vector.dimension() : 1;
    for (CqlType part : type.isCollection() ? List.<CqlType>of() : type.parts()) {
      parts.addAll(Collections.nCopies(copies, defaultValue(part)));
    }
    return Parts.join(type, parts);
  }

  private static byte[] defaultValue(Scalar type) {
    return switch (type) {
      case ASCII, TEXT -> Literals.parse(type, "****");
      case BLOB -> new byte[0];
      case DATE -> Literals.parse(type, "1970-01-01");
      case DECIMAL, VARINT -> Literals.parse(type, "0");
      case DURATION -> Literals.parse(type, "0s");
      case INET -> new byte[4];
      case TIMEUUID -> JavaValues.encode(type, TimeUuids.lowestAt(0));
      case BIGINT, BOOLEAN, COUNTER, DOUBLE, FLOAT, INT, SMALLINT, TIME, TIMESTAMP, TINYINT, UUID ->
          new byte[type.fixedLengthBytes()];
    };
  }
}
