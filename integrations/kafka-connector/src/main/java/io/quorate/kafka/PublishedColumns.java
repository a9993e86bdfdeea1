package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The selectors of a table, and the columns that each of them uses. Reads a single row as the feed
 * would deliver it, with the lifetime of its values. Immutable.
 */
final class PublishedColumns {
  private static final Pattern COMMENT = Pattern.compile("(?s)(?:--|//)[^\n]*|/\\*.*?\\*/");
  private static final Pattern TOKEN =
      Pattern.compile(COMMENT + "|(?:'[^']*')+|(?:\"[^\"]*\")+|\\$\\$.*?\\$\\$|\\w+|\\S");

  /**
   * @param used the columns that its expression names
   */
  record Selected(String cql, List<ColumnSchema> used) {}

  /**
   * A row as it is now.
   *
   * @param hasValues false if all selected values besides the key are null
   * @param ttlSeconds the time until the first value expires; 0 if none does
   */
  record Present(TopicChange change, boolean hasValues, int ttlSeconds) {}

  private final String from;
  private final TableSchema table;
  private final List<Selected> selectors;
  private final List<String> keyNames;
  private final int partitionColumns;

  /**
   * @param names those of a page, for which {@code *} stands. If empty, the schema decides
   */
  PublishedColumns(Session session, String name, String selection, List<String> names) {
    String[] path = name.split("\\.");
    this.from = ConnectorSettings.quoted(name);
    this.table =
        session
            .schema(path[0])
            .map(keyspace -> keyspace.tables().get(path[1]))
            .orElseThrow(() -> new ConnectException("Table " + name + " does not exist"));
    List<String> all =
        table.columns().stream()
            .sorted(Comparator.comparing(ColumnSchema::kind))
            .map(ColumnSchema::name)
            .toList();
    this.partitionColumns = table.partitionKey().size();
    this.keyNames = all.subList(0, partitionColumns + table.clustering().size());
    boolean isAll = selection.equals("*");
    if (isAll && !all.containsAll(names)) {
      throw new ConnectException("The columns of " + name + " have changed during a page");
    }
    this.selectors = parse(isAll ? join(names.isEmpty() ? all : names, ", ") : selection, table);
  }

  private static String join(List<String> names, String separator) {
    return names.stream().map(Identifiers::quoteIfNeeded).collect(Collectors.joining(separator));
  }

  /** Splits selectors that the server accepts. */
  static List<Selected> parse(String selection, TableSchema table) {
    List<MatchResult> tokens =
        TOKEN
            .matcher(selection + "\n,")
            .results()
            .filter(token -> !COMMENT.matcher(token.group()).matches())
            .toList();
    List<Selected> selectors = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (int i = 0, first = 0, depth = 0; i < tokens.size(); i++) {
      String token = tokens.get(i).group();
      depth += "([{".contains(token) ? 1 : ")]}".contains(token) ? -1 : 0;
      if (i == tokens.size() - 1 || (depth == 0 && token.equals(","))) {
        selectors.add(
            new Selected(
                selection.substring(tokens.get(first).start(), tokens.get(i - 1).end()),
                table.columns().stream().filter(it -> names.contains(it.name())).toList()));
        names.clear();
        first = i + 1;
      } else if (!tokens.get(i + 1).group().equals("(") && !isAliasOrField(tokens, i)) {
        names.add(
            token.startsWith("\"")
                ? token.substring(1, token.length() - 1).replace("\"\"", "\"")
                : token.toLowerCase(Locale.ROOT));
      }
    }
    return selectors;
  }

  private static boolean isAliasOrField(List<MatchResult> tokens, int index) {
    return index > 0 && tokens.get(index - 1).group().matches("(?i)as|\\.");
  }

  /** The partition key, and then the clustering columns. */
  List<String> keyNames() {
    return keyNames;
  }

  boolean hasClustering(List<byte[]> key) {
    return key.size() > partitionColumns;
  }

  boolean isStatic(List<byte[]> key) {
    return key.size() < keyNames.size();
  }

  boolean hasStaticValues() {
    return !valueColumns(true).isEmpty();
  }

  boolean canExpire() {
    return table.columns().stream().noneMatch(column -> column.type().equals("counter"));
  }

  /** Returns whether a selector can have a value in static rows, or in the other rows. */
  boolean belongs(int selector, boolean isStatic) {
    List<ColumnKind> kinds =
        selectors.get(selector).used().stream().map(ColumnSchema::kind).toList();
    boolean needsRow = kinds.contains(ColumnKind.CLUSTERING) || kinds.contains(ColumnKind.REGULAR);
    return isStatic ? !needsRow : needsRow || !kinds.contains(ColumnKind.STATIC);
  }

  private List<String> valueColumns(boolean isStatic) {
    return selectors.stream()
        .flatMap(selector -> selector.used().stream())
        .filter(column -> column.kind() == (isStatic ? ColumnKind.STATIC : ColumnKind.REGULAR))
        .map(column -> Identifiers.quoteIfNeeded(column.name()))
        .distinct()
        .toList();
  }

  /** Returns the statement for {@link #present}, whose markers take the key. */
  String selectRow(boolean isStatic) {
    StringJoiner cql = new StringJoiner(", ", "SELECT ", " FROM " + from);
    selectors.forEach(selector -> cql.add(selector.cql()));
    valueColumns(isStatic).forEach(it -> cql.add("maxwritetime(" + it + "), ttl(" + it + ")"));
    List<String> key = isStatic ? keyNames.subList(0, partitionColumns) : keyNames;
    return cql + " WHERE " + join(key, " = ? AND ") + " = ? LIMIT 1";
  }

  Present present(TopicChange.Key key, ResultPage result) {
    boolean isStatic = isStatic(key.values());
    List<ColumnSpec> columns = result.columns().subList(0, selectors.size());
    List<byte @Nullable []> values = new ArrayList<>();
    boolean hasValues = false;
    int ttlSeconds = 0;
    Row row = result.stream().findFirst().orElse(null);
    if (row != null) {
      for (int i = 0; i < columns.size(); i++) {
        // Of equal keys, such as 2.5 and 2.50, the topic has the form of the feed.
        int inKey = keyNames.indexOf(columns.get(i).name());
        values.add(
            !belongs(i, isStatic) ? null : inKey < 0 ? row.bytes(i) : key.values().get(inKey));
      }
      for (int i = columns.size(); i < row.columns().size(); i += 2) {
        hasValues |= !row.isNull(i);
        Object ttl = row.value(i + 1);
        for (Object each : ttl instanceof List<?> list ? list : Collections.singletonList(ttl)) {
          if (each instanceof Integer seconds && (ttlSeconds == 0 || seconds < ttlSeconds)) {
            ttlSeconds = Math.max(1, seconds);
          }
        }
      }
    }
    Change.Kind kind =
        row == null || (isStatic && !hasValues) ? Change.Kind.DELETE : Change.Kind.ROW;
    return new Present(
        new TopicChange(kind, key, TopicChange.successor(key.row()), columns, values, null),
        hasValues,
        ttlSeconds);
  }
}
