package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The constraints, comments and security labels of a cluster. They are read from the output of
 * DESCRIBE, because {@code system_schema} of Cassandra 6 does not have them. Immutable.
 */
final class DescribedSchema {
  private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
  private static final Pattern CHECK =
      Pattern.compile("(?m)^ +(\\S+) .* CHECK (.*?)(?: PRIMARY KEY)?,?$");

  /** The comment of a table is left out, because it is also one of its options. */
  private static final Pattern ANNOTATION =
      Pattern.compile(
          "(?m)^(?!COMMENT ON TABLE)((?:COMMENT|SECURITY LABEL) ON \\w+ \\S+) IS (.*);$");

  /**
   * A COMMENT ON or SECURITY LABEL statement.
   *
   * @param kind {@code keyspace}, {@code table} or {@code type}
   * @param object the keyspace, or the table or type with its keyspace, without quotes
   * @param head the statement before the word IS
   */
  record Annotation(String keyspace, String kind, String object, String head, String literal) {}

  /** The text after CHECK, by the names of the table and the column. */
  private final Map<List<String>, String> checks = new HashMap<>();

  private final List<Annotation> annotations = new ArrayList<>();

  DescribedSchema(List<Entry> described) {
    described.forEach(this::add);
  }

  private void add(Entry row) {
    String keyspace = CqlWords.unquoted(row.keyspace());
    String kind = row.text("type");
    String object =
        kind.equals("keyspace") ? keyspace : keyspace + "." + CqlWords.unquoted(row.text("name"));
    String text = row.text("create_statement");
    // The patterns must not see the words in quotes. All other characters keep their positions.
    String bare = QUOTED.matcher(text).replaceAll(quoted -> "x".repeat(quoted.group().length()));
    for (Matcher found = CHECK.matcher(bare); found.find(); ) {
      checks.put(List.of(object, CqlWords.unquoted(group(text, found, 1))), group(text, found, 2));
    }
    for (Matcher found = ANNOTATION.matcher(bare); found.find(); ) {
      annotations.add(
          new Annotation(keyspace, kind, object, group(text, found, 1), group(text, found, 2)));
    }
  }

  private static String group(String text, Matcher found, int group) {
    return text.substring(found.start(group), found.end(group));
  }

  /** Returns the text after CHECK; empty if the column has no constraints. */
  String check(TableDefinition table, String column) {
    return checks.getOrDefault(List.of(table.toString(), column), "");
  }

  List<Annotation> annotations() {
    return List.copyOf(annotations);
  }
}
