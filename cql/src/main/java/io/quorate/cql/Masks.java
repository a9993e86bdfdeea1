package io.quorate.cql;

import io.quorate.coordinator.metadata.ColumnMask;
import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.parser.Term;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.ValueFormat;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The masking functions of Cassandra 5.0. They can be attached to a column, or called in a SELECT.
 * Stateless.
 *
 * <pre>
 * mask_null('Alice')             null       mask_inner('Alice', 1, 1)        'A***e'
 * mask_default('Alice')          '****'     mask_outer('Alice', 1, 1, '#')   '#lic#'
 * mask_replace('Alice', 'x')     'x'        mask_hash('Alice', 'SHA-256')    0x3bc5…
 * </pre>
 */
final class Masks {
  /** The permitted numbers of arguments after the value, by function. */
  private static final Map<String, Set<Integer>> ARGUMENT_COUNTS =
      Map.of(
          "mask_null", Set.of(0),
          "mask_default", Set.of(0),
          "mask_replace", Set.of(1),
          "mask_inner", Set.of(2, 3),
          "mask_outer", Set.of(2, 3),
          "mask_hash", Set.of(0, 1));

  /** The arguments of a mask are stored in the metadata. */
  private static final int MAX_ARGUMENT_BYTES = 4 << 10;

  private Masks() {}

  static boolean isMask(String function) {
    return ARGUMENT_COUNTS.containsKey(function);
  }

  // ---- planning

  /** Returns the mask for {@code MASKED WITH call}; null for no call. */
  static @Nullable ColumnMask ofColumn(
      Term.@Nullable Call call, ColumnMetadata column, TypeParser.UserTypes userTypes) {
    if (call == null) {
      return null;
    }
    String function = call.function();
    if (!isMask(function)) {
      throw RequestException.invalid(
          Functions.named(function).isEmpty()
              ? "Unable to find masking function for %s, no declared function matches the signature %s()"
                  .formatted(column.name(), function)
              : "Not-masking function " + function + "() cannot be used for masking table columns");
    }
    if (function.equals("mask_hash") && column.type() != Scalar.BLOB) {
      throw RequestException.invalid(
          ("Masking function mask_hash() return type is blob. This is different to the type of the"
                  + " masked column %s of type %s. Masking functions can only be attached to table"
                  + " columns if they return the same data type as the masked column.")
              .formatted(column.name(), column.type()));
    }
    return plan(function, column.name(), column.type(), call.arguments(), userTypes);
  }

  /**
   * Checks the arguments of a masking function.
   *
   * @param valueName the name of the masked value, for messages
   * @param arguments the arguments after the value
   */
  static ColumnMask plan(
      String function,
      String valueName,
      CqlType type,
      List<Term> arguments,
      TypeParser.UserTypes userTypes) {
    if (!ARGUMENT_COUNTS.getOrDefault(function, Set.of()).contains(arguments.size())) {
      throw RequestException.invalid("Invalid number of arguments for function system." + function);
    }
    if (isPartial(function) && type != Scalar.TEXT && type != Scalar.ASCII) {
      throw RequestException.invalid(
          ("Function system.%s requires an argument of type [text|varchar|ascii], but found"
                  + " argument %s of type %s")
              .formatted(function, valueName, type));
    }
    List<ColumnMask.Argument> constants = new ArrayList<>();
    for (Term argument : arguments) {
      CqlType wanted = ColumnMask.argumentType(function, constants.size(), type);
      constants.add(constant(argument, new ColumnSpec("", "", function, wanted), userTypes));
    }
    ColumnMask mask = new ColumnMask(function, constants);
    function(mask, type); // refuses an invalid padding or algorithm
    return mask;
  }

  private static boolean isPartial(String function) {
    return function.equals("mask_inner") || function.equals("mask_outer");
  }

  private static ColumnMask.Argument constant(
      Term argument, ColumnSpec receiver, TypeParser.UserTypes userTypes) {
    ExpressionBuilder expressions = new ExpressionBuilder(new Markers(0), userTypes, List.of());
    if (!(expressions.build(argument, receiver) instanceof Expression.Constant constant)) {
      throw RequestException.invalid("The arguments of " + receiver.name() + " must be literals");
    }
    byte[] bytes = constant.value() == null ? null : constant.value().bytes();
    if (bytes != null && bytes.length > MAX_ARGUMENT_BYTES) {
      throw RequestException.invalid(
          "An argument of a mask can have at most " + MAX_ARGUMENT_BYTES + " bytes");
    }
    return ColumnMask.Argument.of(bytes);
  }

  /** Returns a column as a client sees it: masked, unless the client has {@code UNMASK}. */
  static ColumnValue visible(TableMetadata table, ColumnMetadata column, ColumnValue stored) {
    ColumnMask mask = column.mask();
    return mask == null ? stored : new ColumnValue.Masked(table, stored, applied(mask, stored));
  }

  static ColumnValue applied(ColumnMask mask, ColumnValue value) {
    return new ColumnValue.Applied(function(mask, value.type()), List.of(value));
  }

  /**
   * Returns the clause of a column's definition, such as {@code MASKED WITH system.mask_null()}.
   */
  static String clause(ColumnMask mask, CqlType type) {
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < mask.arguments().size(); i++) {
      CqlType argumentType = ColumnMask.argumentType(mask.function(), i, type);
      arguments.add(ValueFormat.toCql(argumentType, mask.argument(i)));
    }
    return "MASKED WITH system." + mask.function() + "(" + String.join(", ", arguments) + ")";
  }

  // ---- the functions

  private static Function function(ColumnMask mask, CqlType type) {
    Function.Body body =
        switch (mask.function()) {
          case "mask_default" -> always(defaultValue(type));
          case "mask_replace" -> always(mask.argument(0));
          case "mask_inner", "mask_outer" -> partial(mask, type);
          case "mask_hash" -> hash(mask.argument(0));
          default -> always(null);
        };
    CqlType result = mask.function().equals("mask_hash") ? Scalar.BLOB : type;
    return new Function(mask.function(), List.of(type), result, true, body);
  }

  private static Function.Body always(byte @Nullable [] value) {
    return (context, arguments) -> value;
  }

  private static Function.Body partial(ColumnMask mask, CqlType type) {
    boolean hidesInner = mask.function().equals("mask_inner");
    long begin = number(mask.argument(0));
    long end = number(mask.argument(1));
    int padding = padding(mask, type);
    return (context, arguments) -> {
      if (!(arguments[0] instanceof byte[] value)) {
        return null;
      }
      int[] characters = new String(value, StandardCharsets.UTF_8).codePoints().toArray();
      for (int i = 0; i < characters.length; i++) {
        boolean isInner = i >= begin && i < characters.length - end;
        characters[i] = isInner == hidesInner ? padding : characters[i];
      }
      return new String(characters, 0, characters.length).getBytes(StandardCharsets.UTF_8);
    };
  }

  private static int number(byte @Nullable [] value) {
    return value == null || value.length == 0 ? 0 : BigEndian.readInt(value, 0);
  }

  private static int padding(ColumnMask mask, CqlType type) {
    byte[] given = mask.argument(2);
    String padding = given == null ? "*" : new String(given, StandardCharsets.UTF_8);
    if (padding.length() != 1) {
      throw RequestException.invalid(
          ("The padding argument for function system.%s should be single-character, but '%s' has"
                  + " %s characters.")
              .formatted(mask.function(), padding, padding.length()));
    }
    if (type == Scalar.ASCII && padding.charAt(0) > 127) {
      throw RequestException.invalid("The padding for an ascii value must be an ASCII character");
    }
    return padding.charAt(0);
  }

  private static Function.Body hash(byte @Nullable [] name) {
    String algorithm = name == null ? "SHA-256" : new String(name, StandardCharsets.UTF_8);
    digest(algorithm);
    return (context, arguments) ->
        arguments[0] instanceof byte[] value ? digest(algorithm).digest(value) : null;
  }

  private static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw RequestException.invalid("Hash algorithm not found: " + algorithm);
    }
  }

  private static byte[] defaultValue(CqlType type) {
    return switch (type) {
      case Scalar scalar -> defaultValue(scalar);
      case CqlType.TupleType tuple -> defaultFields(type, tuple.fieldTypes());
      case CqlType.UserType user -> defaultFields(type, user.fieldTypes());
      case CqlType.VectorType vector ->
          new byte[vector.dimension() * vector.element().fixedLengthBytes()];
      case CqlType.ListType list -> BigEndian.ofInt(0);
      case CqlType.SetType set -> BigEndian.ofInt(0);
      case CqlType.MapType map -> BigEndian.ofInt(0);
    };
  }

  private static byte[] defaultFields(CqlType type, List<CqlType> fields) {
    List<byte @Nullable []> values = new ArrayList<>();
    fields.forEach(field -> values.add(defaultValue(field)));
    return Expression.Composite.encode(type, values);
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
