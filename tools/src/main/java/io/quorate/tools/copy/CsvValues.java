package io.quorate.tools.copy;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Parts;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of values in the files of {@code COPY}, as in cqlsh: scalars without quotes, and
 * collections, tuples and user types like CQL literals. A null field has the text of null, which is
 * empty by default: {@code {street: , zip: 1}}. Used by one thread.
 */
final class CsvValues {
  /** Other scalars need quotes inside a collection. */
  private static final Pattern PLAIN = Pattern.compile("[\\w.+-]+");

  private final CsvScalars scalars;
  private final String nullText;

  /** The text of null if it needs no quotes inside a collection, and otherwise empty. */
  private final String nullField;

  /**
   * @param notes receives a sentence for each value that loses precision
   */
  CsvValues(CopyCommand command, Consumer<String> notes) {
    this.scalars = new CsvScalars(command, notes);
    this.nullText = command.csv().nullText();
    this.nullField = PLAIN.matcher(nullText).matches() ? nullText : "";
  }

  @Nullable String format(CqlType type, byte @Nullable [] value) {
    if (value == null) {
      return null;
    }
    if (type instanceof Scalar scalar) {
      return scalars.format(scalar, value);
    }
    StringBuilder out = new StringBuilder();
    append(type, value, out);
    return out.toString();
  }

  private void append(CqlType type, byte @Nullable [] value, StringBuilder out) {
    if (value == null) {
      out.append(nullField);
    } else if (type instanceof Scalar scalar) {
      String text = scalars.format(scalar, value);
      boolean isPlain =
          switch (scalar) {
            case ASCII, TEXT, TIMESTAMP, DATE, TIME, INET -> false;
            default -> PLAIN.matcher(text).matches() && !text.equals(nullField);
          };
      out.append(isPlain ? text : quoted(text));
    } else {
      appendParts(type, Parts.split(type, value), out);
    }
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  private void appendParts(CqlType type, List<byte @Nullable []> parts, StringBuilder out) {
    String brackets =
        switch (type.kind()) {
          case LIST, VECTOR -> "[]";
          case TUPLE -> "()";
          case SET, MAP, USER, SCALAR -> "{}";
        };
    // cqlsh reads no null in a tuple, but it reads a tuple without its last fields.
    while (type.kind() == CqlType.Kind.TUPLE && parts.size() > 1 && parts.getLast() == null) {
      parts.removeLast();
    }
    List<CqlType> types = type.parts();
    out.append(brackets.charAt(0));
    for (int i = 0; i < parts.size(); i++) {
      out.append(i == 0 ? "" : type.kind() == CqlType.Kind.MAP && i % 2 == 1 ? ": " : ", ");
      if (type instanceof UserType user) {
        // cqlsh would skip a field whose name is in double quotes.
        String name = user.fieldNames().get(i);
        out.append(PLAIN.matcher(name).matches() ? name : quoted(name)).append(": ");
      }
      append(types.get(i % types.size()), parts.get(i), out);
    }
    out.append(brackets.charAt(1));
  }

  /**
   * Returns the encoded value.
   *
   * @throws io.quorate.protocol.types.InvalidValueException if the text is no value of the type
   */
  byte @Nullable [] parse(CqlType type, @Nullable String text) {
    if (text == null) {
      return null;
    }
    if (type instanceof Scalar scalar && scalar.isText()) {
      return scalars.parse(scalar, text);
    }
    String literal = text.strip();
    if (literal.isEmpty()) {
      return null; // other programs quote every value, also missing ones
    }
    return type instanceof Scalar scalar
        ? scalars.parse(scalar, literal)
        : new CollectionParser(literal, scalars, nullText).parse(type);
  }
}
