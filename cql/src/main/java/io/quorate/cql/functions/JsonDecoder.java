package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.Parts;
import io.quorate.protocol.types.ValueCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON to encoded values, for {@code INSERT JSON} and {@code from_json}. Every type also
 * accepts its value within a JSON string. All methods throw {@link InvalidValueException} if the
 * JSON does not fit the type. Used for one document.
 */
public final class JsonDecoder {
  private static final int MAX_SHOWN_CHARACTERS = 200;

  /** Limits the work for user types, whose omitted fields take no space in the JSON. */
  private static final int MAX_FIELDS = 10 * JsonReader.MAX_VALUES;

  private final JsonReader reader = new JsonReader();
  private final ScalarFunction.Context context;
  private int fields;

  public JsonDecoder(ScalarFunction.Context context) {
    this.context = context;
  }

  @Nullable Object parse(String text) {
    return reader.parse(text, "Could not decode JSON string '" + shown(text) + "'");
  }

  /** Parses the members of an {@code INSERT JSON}. Returns null for the text {@code null}. */
  public @Nullable Map<?, ?> parseRow(String text) {
    String problem = "Could not decode JSON string as a map";
    Object json = reader.parse(text, problem);
    if (json != null && !(json instanceof Map)) {
      throw new InvalidValueException(problem + ": " + shown(text));
    }
    return (Map<?, ?>) json;
  }

  /** Returns the name of a column or field. It is in lower case unless it has double quotes. */
  public static String name(String member) {
    boolean isQuoted = member.length() > 1 && member.startsWith("\"") && member.endsWith("\"");
    return isQuoted ? member.substring(1, member.length() - 1) : member.toLowerCase(Locale.ROOT);
  }

  /**
   * Encodes a value.
   *
   * @param json a result of {@link #parse}, or a part of it
   */
  public byte @Nullable [] decode(CqlType type, @Nullable Object json) {
    if (json == null) {
      return null;
    }
    byte[] value = type instanceof Scalar scalar ? scalar(scalar, json) : composite(type, json);
    context.computed(value.length);
    return value;
  }

  private byte[] composite(CqlType type, Object json) {
    Object value = json instanceof String text ? parse(text) : json;
    List<byte @Nullable []> parts =
        switch (type) {
          case ListType list -> elements(list.element(), array(value, "a list"), "list");
          case SetType set ->
              elements(set.element(), array(value, "a list (representing a set)"), "set");
          case VectorType vector -> vector(vector, array(value, "a list"));
          case TupleType tuple -> tuple(tuple, array(value, "a list representation of a tuple"));
          case MapType map -> entries(map, object(value));
          case UserType user -> fields(user, object(value));
          case Scalar scalar -> throw new IllegalStateException("a scalar has no parts");
        };
    byte[] encoded = Parts.join(type, parts);
    ValueCheck.check(type, encoded, 0, encoded.length);
    return encoded;
  }

  private static byte[] scalar(Scalar type, Object json) {
    boolean isExact = type == Scalar.VARINT || type == Scalar.DECIMAL;
    if (!(json instanceof String) && !isExact && !accepts(type, json)) {
      throw type == Scalar.BLOB
          ? new InvalidValueException(
              "Value '" + shown(json) + "' is not a valid blob representation")
          : unexpected(expected(type), json);
    }
    try {
      String text = json.toString();
      return type == Scalar.VARINT ? Literals.parse(type, text) : Literals.parseOrEmpty(type, text);
    } catch (InvalidValueException e) {
      String start = "Value '" + shown(json) + "' is not a valid ";
      if (type == Scalar.BLOB) {
        throw new InvalidValueException(start + "blob representation: " + e.getMessage(), e);
      }
      throw isExact
          ? new InvalidValueException(start + "representation of a " + type + " value", e)
          : e;
    }
  }

  /** Returns whether a type accepts a JSON value that is not a string. */
  private static boolean accepts(Scalar type, Object json) {
    return switch (type) {
      case BOOLEAN -> json instanceof Boolean;
      case INT -> json instanceof Integer;
      case BIGINT, COUNTER, TIMESTAMP -> json instanceof Integer || json instanceof Long;
      default ->
          type.isNumeric() && (json instanceof Number || json instanceof JsonReader.Fraction);
    };
  }

  private static String expected(Scalar type) {
    return switch (type) {
      case ASCII -> "an ascii string";
      case TEXT -> "a UTF-8 string";
      case INT -> "an int value";
      case TIMESTAMP -> "a long or a datestring representation of a timestamp value";
      case INET -> "a string representation of an inet value";
      case DATE, TIME -> "a string representation of a " + type + " value";
      case DURATION, TIMEUUID, UUID -> "a string representation of a " + type;
      default -> "a " + type + " value";
    };
  }

  private List<byte @Nullable []> elements(CqlType type, List<?> array, String collection) {
    List<byte @Nullable []> elements = new ArrayList<>();
    for (Object element : array) {
      if (element == null) {
        throw new InvalidValueException("Invalid null element in " + collection);
      }
      elements.add(decode(type, element));
    }
    return elements;
  }

  private List<byte @Nullable []> vector(VectorType type, List<?> array) {
    if (array.size() != type.dimension()) {
      throw new InvalidValueException(
          "List had incorrect size: expected %d but given %d; %s"
              .formatted(type.dimension(), array.size(), shown(array)));
    }
    return elements(type.element(), array, "list");
  }

  private List<byte @Nullable []> tuple(TupleType type, List<?> array) {
    List<CqlType> types = type.fieldTypes();
    if (array.size() != types.size()) {
      throw new InvalidValueException(
          "Tuple %s items (expected %d): %s"
              .formatted(
                  array.size() < types.size() ? "is missing" : "contains extra",
                  types.size(),
                  shown(array)));
    }
    List<byte @Nullable []> parts = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      parts.add(decode(types.get(i), array.get(i)));
    }
    return parts;
  }

  private List<byte @Nullable []> entries(MapType type, Map<?, ?> object) {
    List<byte @Nullable []> parts = new ArrayList<>();
    for (Map.Entry<?, ?> entry : object.entrySet()) {
      if (entry.getValue() == null) {
        throw new InvalidValueException("Invalid null value in map");
      }
      parts.add(decode(type.key(), entry.getKey()));
      parts.add(decode(type.value(), entry.getValue()));
    }
    return parts;
  }

  private List<byte @Nullable []> fields(UserType type, Map<?, ?> object) {
    fields += type.fieldTypes().size();
    if (fields > MAX_FIELDS) {
      throw new InvalidValueException("JSON must not set more than " + MAX_FIELDS + " fields");
    }
    List<byte @Nullable []> parts = new ArrayList<>();
    type.fieldTypes().forEach(field -> parts.add(null));
    for (Map.Entry<?, ?> member : object.entrySet()) {
      String name = name((String) member.getKey());
      int index = type.fieldIndex(name);
      if (index < 0) {
        throw new InvalidValueException(
            "Unknown field '" + shown(name) + "' in value of user defined type " + type.name());
      }
      parts.set(index, decode(type.fieldTypes().get(index), member.getValue()));
    }
    return parts;
  }

  private static List<?> array(@Nullable Object json, String expected) {
    if (json instanceof List<?> array) {
      return array;
    }
    throw unexpected(expected, json);
  }

  /** Returns the members of a JSON object. Their names are strings. */
  private static Map<?, ?> object(@Nullable Object json) {
    if (json instanceof Map<?, ?> object) {
      return object;
    }
    throw unexpected("a map", json);
  }

  /** Returns Cassandra's error, which names the Java class that its parser would return. */
  private static InvalidValueException unexpected(String expected, @Nullable Object json) {
    String kind =
        switch (json) {
          case null -> "null";
          case JsonReader.Fraction fraction -> "Double";
          default -> json.getClass().getSimpleName();
        };
    return new InvalidValueException(
        "Expected " + expected + ", but got a " + kind + ": " + shown(json));
  }

  /** Returns the start of a value, for an error message. */
  public static String shown(@Nullable Object json) {
    String text = String.valueOf(json);
    return text.length() <= MAX_SHOWN_CHARACTERS
        ? text
        : text.substring(0, MAX_SHOWN_CHARACTERS) + "...";
  }
}
