package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses the name of a type as it is written in CQL, such as {@code frozen<map<text, list<int>>>}.
 */
public final class TypeParser {

  /** Looks up user types by name. */
  @FunctionalInterface
  public interface UserTypes {
    /** For texts that contain no user types. */
    UserTypes NONE = (keyspace, name) -> null;

    /**
     * Returns the type with this name, not frozen. Returns null if there is none.
     *
     * @param keyspace null if the text names no keyspace
     */
    @Nullable UserType find(@Nullable String keyspace, String name);
  }

  private static final Map<String, Scalar> SCALARS = new TreeMap<>();

  static {
    for (Scalar scalar : Scalar.values()) {
      SCALARS.put(scalar.toString(), scalar);
    }
    SCALARS.put("varchar", Scalar.TEXT);
  }

  private final String text;
  private final UserTypes userTypes;
  private int position;

  /** The size of the user types that were found so far. */
  private long userTypesSize;

  private TypeParser(String text, UserTypes userTypes) {
    this.text = text;
    this.userTypes = userTypes;
  }

  /**
   * Parses a text that contains exactly one type.
   *
   * @throws InvalidTypeException with a message for the user
   */
  public static CqlType parse(String text, UserTypes userTypes) {
    TypeParser parser = new TypeParser(text, userTypes);
    CqlType type = parser.type(false);
    parser.skipBlanks();
    if (parser.position != text.length()) {
      throw parser.unexpected();
    }
    return type;
  }

  private CqlType type(boolean insideFrozen) {
    skipBlanks();
    if (accept('\'')) {
      return className();
    }
    boolean quoted = peek() == '"';
    String word = word();
    String name = quoted ? word : word.toLowerCase(Locale.ROOT);
    if (peek() == '.') {
      position++;
      boolean nameQuoted = peek() == '"';
      String second = word();
      return user(name, nameQuoted ? second : second.toLowerCase(Locale.ROOT), insideFrozen);
    }
    if (quoted) {
      return user(null, name, insideFrozen);
    }
    return switch (name) {
      case "frozen" -> only(true).freeze();
      case "list" -> {
        CqlType element = only(insideFrozen);
        yield withNested(new ListType(element, insideFrozen), element);
      }
      case "set" -> {
        CqlType element = only(insideFrozen);
        SetType set = new SetType(element, insideFrozen);
        refuseDurations(element, "inside sets", set);
        yield withNested(set, element);
      }
      case "map" -> {
        expect('<');
        CqlType key = type(insideFrozen);
        expect(',');
        CqlType value = type(insideFrozen);
        expect('>');
        MapType map = new MapType(key, value, insideFrozen);
        refuseDurations(key, "as map keys", map);
        yield withNested(withNested(map, key), value);
      }
      case "tuple" -> tuple();
      case "vector" -> vector();
      default -> {
        Scalar scalar = SCALARS.get(name);
        yield scalar != null ? scalar : user(null, name, insideFrozen);
      }
    };
  }

  /** Parses the rest of the name of a scalar's class in Cassandra: {@code 'Int32Type'}. */
  private CqlType className() {
    int end = text.indexOf('\'', position);
    if (end < 0 || !(ClassNames.parse(text.substring(position, end)) instanceof Scalar scalar)) {
      throw unexpected();
    }
    position = end + 1;
    return scalar;
  }

  private CqlType only(boolean insideFrozen) {
    expect('<');
    CqlType element = type(insideFrozen);
    expect('>');
    return element;
  }

  private TupleType tuple() {
    expect('<');
    List<CqlType> fields = new ArrayList<>();
    do {
      CqlType field = type(true);
      if (field == Scalar.COUNTER) {
        throw new InvalidTypeException("Counters are not allowed inside tuples");
      }
      fields.add(field);
    } while (accept(','));
    expect('>');
    return new TupleType(fields);
  }

  private VectorType vector() {
    expect('<');
    CqlType element = type(true);
    expect(',');
    skipBlanks();
    int sign = accept('-') ? -1 : 1;
    int start = position;
    while (position < text.length() && Character.isDigit(text.charAt(position))) {
      position++;
    }
    if (start == position || position - start > 9) {
      throw unexpected();
    }
    int dimension = sign * Integer.parseInt(text, start, position, 10);
    expect('>');
    return new VectorType(element, dimension);
  }

  private UserType user(@Nullable String keyspace, String name, boolean insideFrozen) {
    UserType found = userTypes.find(keyspace, name);
    if (found == null) {
      throw new InvalidTypeException(
          "Unknown type " + (keyspace == null ? "" : keyspace + ".") + name);
    }
    userTypesSize += TypeSize.of(found);
    if (userTypesSize > TypeSize.MAX) {
      throw new InvalidTypeException(
          "A type may have at most " + TypeSize.MAX + " fields, including those of nested types");
    }
    return insideFrozen ? found.freeze() : found;
  }

  /**
   * Returns a collection if it may have elements of the given type. An element is stored as one
   * value. So if it is a collection or a user type itself, it must be frozen.
   */
  private static CqlType withNested(CqlType collection, CqlType element) {
    if (element == Scalar.COUNTER) {
      throw new InvalidTypeException("Counters are not allowed inside collections: " + collection);
    }
    if (!element.isFrozen()) {
      String what = element instanceof UserType ? "UDTs" : "collections";
      throw new InvalidTypeException(
          "Non-frozen " + what + " are not allowed inside collections: " + collection);
    }
    return collection;
  }

  private static void refuseDurations(CqlType element, String where, CqlType collection) {
    if (element == Scalar.DURATION) {
      throw new InvalidTypeException("Durations are not allowed " + where + ": " + collection);
    }
  }

  private String word() {
    if (peek() == '"') {
      return quotedWord();
    }
    int start = position;
    while (position < text.length() && isWordCharacter(text.charAt(position))) {
      position++;
    }
    if (start == position) {
      throw unexpected();
    }
    return text.substring(start, position);
  }

  private String quotedWord() {
    StringBuilder word = new StringBuilder();
    position++;
    while (true) {
      if (position >= text.length()) {
        throw unexpected();
      }
      char c = text.charAt(position++);
      if (c != '"') {
        word.append(c);
      } else if (peek() == '"') {
        word.append('"');
        position++;
      } else {
        return word.toString();
      }
    }
  }

  private static boolean isWordCharacter(char c) {
    return c == '_' || (c < 128 && Character.isLetterOrDigit(c));
  }

  private void expect(char c) {
    if (!accept(c)) {
      throw unexpected();
    }
  }

  private boolean accept(char c) {
    skipBlanks();
    if (peek() != c) {
      return false;
    }
    position++;
    return true;
  }

  private char peek() {
    return position < text.length() ? text.charAt(position) : '\0';
  }

  private void skipBlanks() {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
  }

  private InvalidTypeException unexpected() {
    return new InvalidTypeException("Invalid type at character " + position + " of " + text);
  }
}
