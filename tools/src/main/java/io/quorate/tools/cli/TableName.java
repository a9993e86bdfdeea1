package io.quorate.tools.cli;

import io.quorate.protocol.types.Identifiers;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of a table, without the quotes that it has in CQL text. */
public record TableName(String keyspace, String table) {
  public static final String IDENTIFIER = "(?:\\w+|\"(?:[^\"]|\"\")+\")";

  private static final Pattern TEXT =
      Pattern.compile("(?:(" + IDENTIFIER + ")\\.)?(" + IDENTIFIER + ")");

  /**
   * Parses {@code orders}, {@code shop.orders} or {@code "Shop"."Orders"}.
   *
   * @param currentKeyspace the keyspace if the text names none
   */
  public static TableName parse(String text, @Nullable String currentKeyspace) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new CommandFailed("'" + text + "' is not a table name");
    }
    String keyspace = parts.group(1) == null ? currentKeyspace : unquoted(parts.group(1));
    if (keyspace == null) {
      throw new CommandFailed(
          "no keyspace is selected: write KEYSPACE." + text + ", or select one with USE");
    }
    return new TableName(keyspace, unquoted(parts.group(2)));
  }

  public static boolean isTableName(String text) {
    return TEXT.matcher(text).matches();
  }

  /** Returns the name that an identifier stands for. Without quotes, case does not matter. */
  public static String unquoted(String identifier) {
    return identifier.length() > 1 && identifier.startsWith("\"")
        ? identifier.substring(1, identifier.length() - 1).replace("\"\"", "\"")
        : identifier.toLowerCase(Locale.ROOT);
  }

  /** Returns the name as CQL text. */
  @Override
  public String toString() {
    return Identifiers.quoteIfNeeded(keyspace) + "." + Identifiers.quoteIfNeeded(table);
  }
}
