package io.quorate.tools.copy;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses one collection, tuple or user type, in the forms that these programs write:
 *
 * <pre>
 * CQL          {'a': [1, 2]}    {street: 'Elm', zip: null}
 * cqlsh        [a, b]           {Street: , zip: 1}
 * PostgreSQL   {a,"b c"}        ("Elm Street",)      arrays and composite values
 * JSON         ["a", "b"]       {"street": "Elm"}
 * </pre>
 */
final class CollectionParser {
  /** cqlsh writes a time without quotes, also as the key of a map. */
  private static final Pattern TIME = Pattern.compile("\\d+:\\d+:[\\d.]+");

  private final String text;
  private final CsvScalars scalars;
  private final String nullField;
  private int position;

  /**
   * @param nullField a text that stands for null if it has no quotes
   */
  CollectionParser(String text, CsvScalars scalars, String nullField) {
    this.text = text;
    this.scalars = scalars;
    this.nullField = nullField;
  }

  /**
   * Returns the encoded value.
   *
   * @throws InvalidValueException if the text is no value of the type
   */
  byte @Nullable [] parse(CqlType type) {
    byte[] value = value(type, "", false);
    skipBlanks();
    if (position < text.length()) {
      throw unexpected("the end");
    }
    return value;
  }

  /**
   * Parses a value.
   *
   * @param ends the characters that end a value without quotes
   * @param isOfPostgres whether it is in brackets that only PostgreSQL uses for the type. There an
   *     apostrophe is an ordinary character
   */
  private byte @Nullable [] value(CqlType type, String ends, boolean isOfPostgres) {
    skipBlanks();
    if (isAt('"') || (isAt('\'') && !isOfPostgres)) {
      String literal = quoted();
      return type instanceof Scalar scalar
          ? scalars.parse(scalar, literal)
          : new CollectionParser(literal, scalars, nullField).parse(type);
    }
    if (!(type instanceof Scalar) && (isAt('[') || isAt('{') || isAt('('))) {
      return Parts.join(type.freeze(), parts(type));
    }
    int begin = position;
    Matcher time = TIME.matcher(text).region(position, text.length());
    position = type == Scalar.TIME && time.lookingAt() ? time.end() : position;
    skipUntil(ends);
    int end = position;
    while (end > begin && isBlank(text.charAt(end - 1))) {
      end--;
    }
    String literal = text.substring(begin, end);
    boolean isText = type instanceof Scalar scalar && scalar.isText();
    // A composite value of PostgreSQL has no word for null.
    boolean hasNullWord = !(isOfPostgres && ends.endsWith(")"));
    if (literal.isEmpty()
        || (hasNullWord && (literal.equalsIgnoreCase("null") || literal.equals(nullField)))
        || (!isText && literal.equals("None"))) {
      return null;
    }
    if (type instanceof Scalar scalar) {
      return scalars.parse(scalar, literal);
    }
    position = begin;
    throw unexpected("a value of the type " + type);
  }

  /** Parses the brackets at the position, and the parts between them. */
  private List<byte @Nullable []> parts(CqlType type) {
    char open = text.charAt(position++);
    char close = "]})".charAt("[{(".indexOf(open));
    boolean hasFields = type.kind() == CqlType.Kind.TUPLE || type instanceof UserType;
    List<byte @Nullable []> parts = new ArrayList<>();
    while (hasFields && parts.size() < type.parts().size()) {
      parts.add(null);
    }
    BitSet fields = new BitSet();
    boolean isOfPostgres =
        type instanceof UserType
            ? open == '('
            : open == '{' && !(type instanceof MapType) && type.kind() != CqlType.Kind.SET;
    for (boolean more = !accept(close); more; more = hasMore(close)) {
      String ends = "," + close;
      if (hasFields) {
        int field =
            type instanceof UserType user && open == '{' ? field(user, fields) : fields.length();
        if (field >= parts.size()) {
          throw unexpected("'" + close + "'");
        }
        fields.set(field);
        parts.set(field, value(type.parts().get(field), ends, isOfPostgres));
        continue;
      }
      if (type instanceof MapType map) {
        parts.add(element(map.key(), ":", false));
        expect(':');
      }
      parts.add(element(type.parts().getLast(), ends, isOfPostgres));
    }
    if (type instanceof VectorType vector && parts.size() != vector.dimension()) {
      throw new InvalidValueException(
          "A " + vector + " cannot be made of " + parts.size() + " elements");
    }
    return parts;
  }

  /** Parses the comma or the closing bracket after a part. */
  private boolean hasMore(char close) {
    if (accept(',')) {
      return true;
    }
    expect(close);
    return false;
  }

  private byte[] element(CqlType type, String ends, boolean isOfPostgres) {
    byte[] element = value(type, ends, isOfPostgres);
    if (element == null) {
      throw new InvalidValueException("null is not supported inside collections");
    }
    return element;
  }

  /** Parses the name of a field and its colon, and returns its position in the type. */
  private int field(UserType type, BitSet earlier) {
    skipBlanks();
    int field = isAt('"') || isAt('\'') ? type.fieldIndex(quoted()) : unquotedField(type);
    if (field < 0 || earlier.get(field)) {
      throw unexpected("a further field of " + type);
    }
    expect(':');
    return field;
  }

  /** cqlsh writes each name without quotes, whatever characters it has. */
  private int unquotedField(UserType type) {
    String found = "";
    for (String name : type.fieldNames()) {
      if (name.length() > found.length() && text.startsWith(name + ":", position)) {
        found = name;
      }
    }
    int begin = position;
    position += found.length();
    skipUntil(":");
    String name = text.substring(begin, position).strip();
    return type.fieldIndex(found.isEmpty() ? name.toLowerCase(Locale.ROOT) : found);
  }

  /** Parses a text in quotes, which are doubled inside. In double quotes, backslashes escape. */
  private String quoted() {
    int begin = position;
    char quote = text.charAt(position++);
    StringBuilder value = new StringBuilder();
    while (position < text.length()) {
      char c = text.charAt(position++);
      if (c == quote && !isAt(quote)) {
        if (value.codePoints().anyMatch(code -> Character.getType(code) == Character.SURROGATE)) {
          throw new InvalidValueException("a string contains an unpaired surrogate");
        }
        return value.toString();
      }
      boolean isEscape = c == '\\' && quote == '"' && position < text.length();
      value.append(c == quote ? text.charAt(position++) : isEscape ? escaped() : c);
    }
    position = begin;
    throw unexpected("a closing quote");
  }

  private char escaped() {
    char c = text.charAt(position++);
    if (c == 'u'
        && text.substring(position, Math.min(text.length(), position + 4))
            .matches("\\p{XDigit}{4}")) {
      position += 4;
      return (char) HexFormat.fromHexDigits(text, position - 4, position);
    }
    int known = "bfnrt\"\\/".indexOf(c);
    if (known < 0) {
      position--;
      throw unexpected("an escape of JSON");
    }
    return "\b\f\n\r\t\"\\/".charAt(known);
  }

  private void skipUntil(String ends) {
    while (position < text.length() && ends.indexOf(text.charAt(position)) < 0) {
      position++;
    }
  }

  private void expect(char c) {
    if (!accept(c)) {
      throw unexpected("'" + c + "'");
    }
  }

  private boolean accept(char c) {
    skipBlanks();
    boolean isThere = isAt(c);
    position += isThere ? 1 : 0;
    return isThere;
  }

  private boolean isAt(char c) {
    return position < text.length() && text.charAt(position) == c;
  }

  private void skipBlanks() {
    while (position < text.length() && isBlank(text.charAt(position))) {
      position++;
    }
  }

  /** PostgreSQL writes other blanks, such as the wide one of Japanese, without quotes. */
  private static boolean isBlank(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  private InvalidValueException unexpected(String expected) {
    return new InvalidValueException(
        "Expected " + expected + " at character " + (position + 1) + " of '" + text + "'");
  }
}
