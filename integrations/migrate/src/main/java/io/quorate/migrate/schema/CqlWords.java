package io.quorate.migrate.schema;

import io.quorate.protocol.types.Identifiers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes and reads small parts of statements. */
public final class CqlWords {
  private static final Pattern WORD = Pattern.compile("\"(?:[^\"]|\"\")*\"|'[^']*'|\\w+");

  private CqlWords() {}

  public static String name(String keyspace, String name) {
    return Identifiers.quoteIfNeeded(keyspace) + "." + Identifiers.quoteIfNeeded(name);
  }

  /** Returns a text, number, boolean, or a map or set of these, as CQL. */
  static String literal(Object value) {
    return switch (value) {
      case String text -> "'" + text.replace("'", "''") + "'";
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> literal(entry.getKey()) + ": " + literal(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case Set<?> set ->
          set.stream().map(CqlWords::literal).collect(Collectors.joining(", ", "{", "}"));
      default -> value.toString();
    };
  }

  /** Returns the text after {@code WITH}. */
  static String options(Map<String, Object> options) {
    return options.entrySet().stream()
        .map(option -> option.getKey() + " = " + literal(option.getValue()))
        .collect(Collectors.joining(" AND "));
  }

  /** Returns the names in a type or an index target. Only a custom type keeps its quotes. */
  static List<String> words(String text) {
    return WORD.matcher(text).results().map(match -> unquoted(match.group())).toList();
  }

  /** Returns a name without its double quotes, if it has them. */
  public static String unquoted(String name) {
    return name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }

  /** Compares two types. Servers differ in showing {@code frozen} where it is implied. */
  static boolean isSameType(String left, String right) {
    return isFrozen(left) == isFrozen(right) && thawed(left).equals(thawed(right));
  }

  private static boolean isFrozen(String type) {
    return type.matches("(?s)(frozen|tuple|vector)<.*");
  }

  private static List<String> thawed(String type) {
    return words(type).stream().filter(word -> !word.equals("frozen")).toList();
  }

  /** Returns the name of a Java class without its package. */
  static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }
}
