package io.quorate.tools.shell;

import io.quorate.node.config.Spelling;
import io.quorate.tools.cli.TableName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keyspace, table or column that a user meant. The errors of the server are those of
 * Cassandra, which name only the unknown word. Pure.
 */
final class SimilarName {
  private static final Pattern KEYSPACE =
      Pattern.compile(
          "(?i)keyspace '?(\\w+)'? (?:does not|doesn't) exist|'(\\w+)' not found in keyspaces");
  private static final Pattern TABLE =
      Pattern.compile(
          "(?i)table '?(?:(?<keyspace>\\w+)\\.)?(?<table>\\w+)'? (?:does not|doesn't) exist");
  private static final Pattern DESCRIBED =
      Pattern.compile("(?:Table )?'(\\w+)' not found in keyspace '(\\w+)'");
  private static final Pattern COLUMN = Pattern.compile("Undefined column name (.+) in table (.+)");

  private SimilarName() {}

  /**
   * Returns the name as CQL text; null if the error is not about a name, or none is similar.
   *
   * @param schema is asked only if the error is about a name
   */
  static @Nullable String of(
      String error, String statement, @Nullable String keyspace, Supplier<SchemaNames> schema) {
    Matcher parts = KEYSPACE.matcher(error);
    if (parts.matches()) {
      return nearest(parts.group(parts.group(1) == null ? 2 : 1), schema.get().keyspaces());
    }
    parts = DESCRIBED.matcher(error);
    if (parts.matches()) {
      return nearest(parts.group(1), schema.get().tables(parts.group(2)));
    }
    parts = COLUMN.matcher(error);
    if (parts.matches() && TableName.isTableName(parts.group(2))) {
      TableName table = TableName.parse(parts.group(2), "");
      return nearest(TableName.unquoted(parts.group(1)), schema.get().columns(table));
    }
    parts = TABLE.matcher(error);
    if (parts.matches()) {
      String table = parts.group("table");
      String named = parts.group("keyspace");
      String searched = named == null ? keyspaceOf(table, statement, keyspace) : named;
      return searched == null ? null : nearest(table, schema.get().tables(searched));
    }
    return null;
  }

  /** Returns the keyspace that a statement writes before a table, or else the current one. */
  private static @Nullable String keyspaceOf(
      String table, String statement, @Nullable String current) {
    Matcher named =
        Pattern.compile("(?i)(\"\\w+\"|\\b\\w+)\\.\"?" + table + "\\b").matcher(statement);
    return named.find() ? TableName.unquoted(named.group(1)) : current;
  }

  /** Ignores case and quotes, so that {@code orders} finds {@code "Orders"}. */
  private static @Nullable String nearest(String unknown, List<String> names) {
    Map<String, String> byLetters = new LinkedHashMap<>();
    names.forEach(name -> byLetters.put(TableName.unquoted(name).toLowerCase(Locale.ROOT), name));
    String nearest = Spelling.nearest(unknown, byLetters.keySet());
    return nearest == null ? null : byLetters.get(nearest);
  }
}
