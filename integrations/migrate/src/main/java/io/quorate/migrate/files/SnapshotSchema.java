package io.quorate.migrate.files;

import io.quorate.migrate.schema.CqlWords;
import io.quorate.migrate.schema.TargetStatement;
import io.quorate.migrate.schema.UnfinishedMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file {@code schema.cql} that Cassandra writes into the snapshot of a table. It creates the
 * table with all columns that it ever had, drops some with their times, and creates the indexes.
 * Immutable.
 */
public final class SnapshotSchema {
  private static final String CREATE_VIEW = "CREATE MATERIALIZED VIEW";
  private static final String QUOTED = "'[^']*+'|\"[^\"]*+\"";
  private static final String NAME = "((?:\"[^\"]*+\")++|\\w++)";
  private static final Pattern DROP =
      Pattern.compile("ALTER TABLE [\\w\".]+ DROP " + NAME + " USING TIMESTAMP (\\d{1,18})");
  private static final Pattern ADD =
      Pattern.compile("(?s)ALTER TABLE [\\w\".]+ ADD " + NAME + " .*");
  private static final Pattern INDEX =
      Pattern.compile("(?s)(CREATE (?:CUSTOM )?INDEX )(?:IF NOT EXISTS )?" + NAME + "( ON .*)");
  private static final Pattern VIEW =
      Pattern.compile(
          CREATE_VIEW
              + " (?:IF NOT EXISTS )?[\\w\".]+ AS\\s+SELECT (?:\\*|%1$s(?:,\\s*%1$s)*+)\\s+FROM (?<keyspace>%1$s)\\.(?<name>%1$s)\\s+WHERE\\s"
                  .formatted(NAME));
  private static final Pattern TYPE =
      Pattern.compile("CREATE TYPE (?:IF NOT EXISTS )?[^.]+\\." + NAME);

  /**
   * The beginning of each kind of statement that Cassandra writes, up to the name of its object.
   */
  private static final Pattern EXPECTED =
      Pattern.compile(
          "(?:CREATE (?:TYPE|TABLE|MATERIALIZED VIEW) (?:IF NOT EXISTS )?|ALTER TABLE "
              + "|CREATE (?:CUSTOM )?INDEX (?:IF NOT EXISTS )?%1$s ON )(?<keyspace>%1$s)\\.(?<name>%1$s)"
                  .formatted(NAME));

  /** Cassandra 4.0 and later put a compact table into a comment. */
  private static final Pattern COMMENT_AROUND =
      Pattern.compile("(?s)/\\*\\s*Warning:.*?(CREATE .*)\\*/");

  /** The options that the target has no use for. */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "(?s)COMPACT STORAGE|(ID|cdc|extensions|memtable|(dclocal_)?read_repair_chance) =.*");

  private final String keyspace;
  private final String quotedTable;
  private final List<String> statements;

  /**
   * Reads the file of a table or view. The migration runs its statements with the permissions of an
   * operator, and users of the source have chosen parts of their text.
   *
   * @throws IOException also if a statement is of another kind, or is about another table
   */
  public SnapshotSchema(Path file, String keyspace, String table) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    this.keyspace = keyspace;
    this.quotedTable = CqlWords.name(keyspace, table);
    this.statements = split(COMMENT_AROUND.matcher(text).replaceFirst("$1"), ";");
    for (String statement : statements) {
      Matcher head = EXPECTED.matcher(statement);
      if (!head.lookingAt()
          || (statement.startsWith("ALTER")
              && !DROP.matcher(statement).matches()
              && !ADD.matcher(statement).matches())
          || !identifier(head.group("keyspace")).equals(keyspace)
          || !(statement.startsWith("CREATE TYPE")
              || identifier(head.group("name")).equals(table))) {
        throw new IOException(
            "%s has a statement that does not define %s.%s: %.80s. Correct the file, or delete it and create the table yourself"
                .formatted(file, keyspace, table, statement.replaceAll("[\\s\\p{Cc}]+", " ")));
      }
    }
  }

  /** Returns a name as the target reads it: without quotes, its case does not count. */
  private static String identifier(String name) {
    return name.startsWith("\"") ? CqlWords.unquoted(name) : name.toLowerCase(Locale.ROOT);
  }

  /** Splits a text at the separators that are not in quotes. */
  private static List<String> split(String text, String separator) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    for (Matcher next = Pattern.compile(QUOTED + "|(" + separator + ")").matcher(text);
        next.find(); ) {
      if (next.group(1) != null) {
        parts.add(text.substring(start, next.start()));
        start = next.end();
      }
    }
    parts.add(text.substring(start));
    return parts.stream().map(String::strip).filter(part -> !part.isEmpty()).toList();
  }

  public boolean isOfView() {
    return statements.stream().anyMatch(each -> each.startsWith(CREATE_VIEW));
  }

  /** Returns whether the view selects from one of some tables, such as {@code shop.orders}. */
  public boolean isViewOf(Set<String> tables) {
    return statements.stream()
        .filter(each -> each.startsWith(CREATE_VIEW))
        .map(VIEW::matcher)
        .allMatch(view ->
            view.lookingAt()
                && tables.contains(
                    identifier(view.group("keyspace")) + "." + identifier(view.group("name"))));
  }

  /**
   * Returns the statement that creates the view after its table. Of its options, only the order and
   * the comment are kept: the others describe files that the view does not have in Quorate.
   */
  public List<TargetStatement> statementsOfView(String view) {
    List<TargetStatement> planned = new ArrayList<>();
    for (String statement : statements) {
      if (statement.startsWith(CREATE_VIEW)) {
        List<String> parts = split(statement, "\\sWITH\\s");
        List<String> options =
            new ArrayList<>(parts.size() > 1 ? split(parts.get(1), "\\sAND\\s") : List.of());
        options.removeIf(each -> !each.startsWith("CLUSTERING") && !each.startsWith("comment"));
        planned.add(new TargetStatement(view, with(parts.getFirst(), options), false, List.of()));
      }
    }
    return planned;
  }

  /** Returns the time at which each dropped column was dropped. */
  public Map<String, Long> dropMicros() {
    Map<String, Long> times = new HashMap<>();
    for (String statement : statements) {
      Matcher drop = DROP.matcher(statement);
      if (drop.matches()) {
        times.put(CqlWords.unquoted(drop.group(1)), Long.parseLong(drop.group(2)));
      }
    }
    return times;
  }

  /**
   * Returns the statements that create the table, without its indexes, in a keyspace that exists.
   *
   * @param typesOfFiles statements for the user types in the SSTables. Cassandra leaves a type out
   *     of {@code schema.cql} if only collections use it
   * @param columns those of the table if it has an {@link UnfinishedMark}; empty if it is missing
   */
  public List<TargetStatement> statements(
      String table, List<String> typesOfFiles, Set<String> columns) {
    Map<String, String> types = new HashMap<>();
    List<String> others = new ArrayList<>();
    for (String statement : Stream.concat(typesOfFiles.stream(), statements.stream()).toList()) {
      Matcher type = TYPE.matcher(statement);
      if (type.lookingAt()) {
        types.put(
            type.group(1),
            statement.replaceFirst("^CREATE TYPE (IF NOT EXISTS )?", "CREATE TYPE IF NOT EXISTS "));
      } else {
        others.add(statement);
      }
    }
    List<TargetStatement> planned = new ArrayList<>();
    String comment = "comment = ''";
    Set<String> present = new HashSet<>(columns);
    for (String statement : others) {
      addTypesOf(statement, types, table, planned);
      if (statement.startsWith("CREATE TABLE")) {
        List<String> parts = split(statement, "(?<!\\sMASKED)\\s(?:WITH|AND)\\s");
        comment =
            parts.stream().filter(each -> each.startsWith("comment")).findAny().orElse(comment);
        planned.add(createTable(table, parts, !columns.isEmpty()));
      } else if (statement.startsWith("ALTER")
          && (columns.isEmpty() || changes(statement, present))) {
        planned.add(new TargetStatement(table, statement, true, List.of()));
      }
    }
    planned.add(
        UnfinishedMark.replacement(table, "ALTER TABLE " + quotedTable + " WITH ", comment));
    return planned;
  }

  /** Applies an ADD or a DROP to the names of columns, and returns whether it changes them. */
  private static boolean changes(String alter, Set<String> columns) {
    Matcher drop = DROP.matcher(alter);
    Matcher add = ADD.matcher(alter);
    return drop.matches()
        ? columns.remove(identifier(drop.group(1)))
        : add.matches() && columns.add(identifier(add.group(1)));
  }

  /** Returns the statements that create the indexes. Each has its index as the subject. */
  public List<TargetStatement> indexes() {
    return statements.stream()
        .map(INDEX::matcher)
        .filter(Matcher::matches)
        .map(index ->
            new TargetStatement(
                keyspace + "." + identifier(index.group(2)),
                index.group(1) + "IF NOT EXISTS " + index.group(2) + index.group(3),
                false,
                List.of()))
        .toList();
  }

  /** Adds the types that a statement names, each after those that it names itself. */
  private static void addTypesOf(
      String statement, Map<String, String> types, String table, List<TargetStatement> planned) {
    for (String word :
        Pattern.compile(NAME).matcher(statement).results().map(MatchResult::group).toList()) {
      String type = types.remove(word);
      if (type != null) {
        addTypesOf(type, types, table, planned);
        planned.add(new TargetStatement(table, type, true, List.of()));
      }
    }
  }

  /**
   * Returns the statement that gives the table its options and an {@link UnfinishedMark}.
   *
   * @param parts the CREATE TABLE up to its options, and then each option
   */
  private TargetStatement createTable(String table, List<String> parts, boolean exists) {
    String alter = "ALTER TABLE " + quotedTable;
    String head = exists ? alter : parts.getFirst();
    List<String> first = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (String option : parts.subList(1, parts.size())) {
      if (option.startsWith("CLUSTERING")) {
        // A compact table without clustering columns shows the order of a hidden one.
        if (!exists && (!option.contains("BY (column1 ") || head.contains("column1"))) {
          first.add(option);
        }
      } else if (!option.startsWith("comment") && !LEFT_OUT.matcher(option).matches()) {
        others.add(option);
      }
    }
    first.add(UnfinishedMark.OPTION);
    List<TargetStatement> inParts = new ArrayList<>();
    inParts.add(new TargetStatement(table, with(head, first), true, List.of()));
    for (String option : others) {
      inParts.add(
          new TargetStatement(
              option.split(" ")[0], with(alter, List.of(option)), false, List.of()));
    }
    List<String> all = Stream.concat(first.stream(), others.stream()).toList();
    return new TargetStatement(table, with(head, all), true, inParts);
  }

  private static String with(String statement, List<String> options) {
    return options.isEmpty() ? statement : statement + " WITH " + String.join(" AND ", options);
  }
}
