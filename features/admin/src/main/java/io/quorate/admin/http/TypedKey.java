package io.quorate.admin.http;

import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Literals;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses a partition key in each form that the console and nodetool print: {@code lamps:17}, {@code
 * 'lamps':17}, and {@code shop = 'lamps' AND day = 17}. Stateless.
 */
final class TypedKey {
  private static final String QUOTED = "'(?:[^']++|'')*+'";

  private TypedKey() {}

  /**
   * @throws IllegalArgumentException if the text is not a whole key with these columns
   */
  static byte[] parse(List<ColumnMetadata> columns, String text) {
    List<String> names = columns.stream().map(it -> Identifiers.quoteIfNeeded(it.name())).toList();
    boolean hasNames =
        names.stream().anyMatch(name -> text.matches("(?is)\\s*" + Pattern.quote(name) + " =.*"));
    String withNames =
        names.stream()
            .map(name -> Pattern.quote(name) + "(?: = |\\s*=\\s*(?='))(" + QUOTED + "|[\\w.+-]+)")
            .collect(Collectors.joining("\\s+AND\\s+", "\\s*", "\\s*"));
    String withColons =
        ("(" + QUOTED + "|(?!')[^:]*):").repeat(names.size() - 1) + "(" + QUOTED + "|(?!').*)";
    Matcher values = Pattern.compile("(?is)" + withNames).matcher(text);
    if (!values.matches()
        && (hasNames || !values.usePattern(Pattern.compile("(?s)" + withColons)).matches())) {
      throw new IllegalArgumentException(
          "write the whole partition key as in CQL: " + String.join(" = … AND ", names) + " = …");
    }
    List<byte[]> components = new ArrayList<>();
    for (ColumnMetadata column : columns) {
      components.add(value(column, values.group(components.size() + 1)));
    }
    return CompositeKey.encode(components);
  }

  private static byte[] value(ColumnMetadata column, String text) {
    if (!(column.type() instanceof Scalar scalar)) {
      throw new IllegalArgumentException(
          "keys of type " + column.type() + " cannot be given as text");
    }
    if (text.equals(OutlierText.MASKED) || text.endsWith("…")) {
      throw new IllegalArgumentException(
          "the key is masked or shortened: give its whole value, in quotes if it really is "
              + text);
    }
    try {
      boolean isQuoted = text.startsWith("'");
      return Literals.parse(
          scalar, isQuoted ? text.substring(1, text.length() - 1).replace("''", "'") : text);
    } catch (InvalidValueException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
