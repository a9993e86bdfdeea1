package io.quorate.tools.shell;

import io.quorate.cql.parser.ExpectedTokens;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.copy.CopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Suggests the words that can stand at the cursor. The grammar knows the keywords, and tells
 * whether a name can follow. The keyword before the cursor decides which names these are. Pure.
 */
final class Suggestions {
  /** The arguments of the shell's own commands. */
  private static final Map<String, List<String>> ARGUMENTS =
      Map.of(
          "CAPTURE", List.of("OFF"),
          "CONSISTENCY", Stream.of(ConsistencyLevel.values()).map(ConsistencyLevel::name).toList(),
          "EXPAND", List.of("ON", "OFF", "AUTO"),
          "PAGING", List.of("ON", "OFF"),
          "FORMAT", List.of("TABLE", "JSON", "CSV"),
          "HELP", HelpText.topics(),
          "SHOW", List.of("VERSION", "HOST", "REPLICAS", "SESSION"),
          "TRACING", List.of("ON", "OFF"));

  /**
   * Keywords of statements that are not supported, and old names. They would only be in the way.
   */
  private static final Set<String> HIDDEN =
      Set.of("?", "AGGREGATE", "COLUMNFAMILY", "FUNCTION", "TRIGGER", "USER");

  /** Keywords that decide which names follow. */
  private static final Set<String> CLAUSES =
      Set.of("SELECT", "FROM", "INTO", "VALUES", "SET", "WHERE", "IF", "BY", "WITH", "ADD");

  /** Keywords that are followed by the name of a table. */
  private static final Set<String> BEFORE_TABLE =
      Set.of("FROM", "INTO", "UPDATE", "TABLE", "TRUNCATE");

  private static final List<String> FUNCTIONS =
      List.of("now()", "uuid()", "currenttimestamp()", "currentdate()", "totimestamp(", "token(");

  private static final List<String> SELECTORS =
      List.of("DISTINCT", "JSON", "count(*)", "min(", "max(", "sum(", "avg(", "ttl(", "writetime(");

  private static final List<String> CONSTRAINTS =
      List.of("JSON()", "LENGTH()", "OCTET_LENGTH()", "REGEXP()");

  private static final List<String> DESCRIBED =
      List.of("CLUSTER", "KEYSPACES", "TABLES", "TYPE", "TYPES");

  private static final List<String> NESTED_TYPES =
      List.of("frozen<", "list<", "map<", "set<", "tuple<", "vector<");

  /** Columns of the tables that list keyspaces and tables, but are not options. */
  private static final Set<String> NO_OPTIONS =
      Set.of(
          "allow_auto_snapshot",
          "dclocal_read_repair_chance",
          "extensions",
          "flags",
          "id",
          "incremental_backups",
          "keyspace_name",
          "read_repair_chance",
          "table_name");

  private final CursorContext cursor;
  private final SchemaNames schema;
  private final String keyspace;

  private Suggestions(CursorContext cursor, SchemaNames schema, @Nullable String keyspace) {
    this.cursor = cursor;
    this.schema = schema;
    this.keyspace = keyspace == null ? "" : keyspace;
  }

  /**
   * Returns all words that can stand at the cursor. They need not begin like the word that is
   * there. A word that ends with a bracket or a dot is not complete.
   *
   * @param keyspace the current keyspace, or null
   */
  static List<String> at(CursorContext cursor, SchemaNames schema, @Nullable String keyspace) {
    return new Suggestions(cursor, schema, keyspace).all();
  }

  private List<String> all() {
    if (cursor.isInString()) {
      return List.of();
    }
    List<String> arguments = ARGUMENTS.get(cursor.first());
    if (arguments != null) {
      return cursor.before().size() == 1 ? inCaseOfUser(arguments) : List.of();
    }
    if (cursor.first().equals("SERIAL")) {
      return switch (cursor.before().size()) {
        case 1 -> inCaseOfUser(List.of("CONSISTENCY"));
        case 2 -> inCaseOfUser(List.of("SERIAL", "LOCAL_SERIAL"));
        default -> List.of();
      };
    }
    if (cursor.first().equals("COPY")) {
      return ofCopy();
    }
    if (cursor.first().equals("WATCH")) {
      return ofWatch();
    }
    if (cursor.first().startsWith("\\")) {
      return cursor.first().equals("\\C") ? schema.keyspaces() : tables();
    }
    ExpectedTokens expected = ExpectedTokens.after(cursor.beginning());
    List<String> found = new ArrayList<>(expected.words());
    if (StatementSplitter.withoutComments(cursor.beginning()).isBlank()) {
      found.addAll(StatementSplitter.COMMANDS);
      found.add("COPY");
    }
    found.removeAll(HIDDEN);
    found = new ArrayList<>(inCaseOfUser(found));
    if (expected.symbols().contains("*")) {
      found.add("*");
    }
    if (expected.acceptsName()) {
      found.addAll(names());
    }
    if (found.contains("set<")) {
      found.removeIf("set"::equalsIgnoreCase); // here the keyword is the type
    }
    return found.stream().distinct().toList();
  }

  /** Suggests words of {@code COPY table (columns) TO 'file' WITH options}. */
  private List<String> ofCopy() {
    String last = cursor.last(1);
    return switch (last) {
      case "COPY" -> tables();
      case "(", "," -> unused(columnsOf(cursor.before().get(1)));
      case "WITH", "AND" -> inCaseOfUser(CopyOption.NAMES);
      case "TO" -> inCaseOfUser(List.of("STDOUT"));
      case "FROM" -> inCaseOfUser(List.of("STDIN"));
      default -> {
        boolean isNamed = last.equals(")") || cursor.before().size() == 2;
        yield isNamed
            ? inCaseOfUser(List.of("TO", "FROM"))
            : last.startsWith("'") ? inCaseOfUser(List.of("WITH")) : List.of();
      }
    };
  }

  /** Suggests words of {@code WATCH ALL table LIMIT n}, and of a SELECT in place of the table. */
  private List<String> ofWatch() {
    return switch (cursor.last(1)) {
      case "WATCH" -> joined(inCaseOfUser(List.of("ALL", "SELECT")), tables());
      case "ALL" -> joined(inCaseOfUser(List.of("SELECT")), tables());
      case "FROM" -> tables();
      case "SELECT", "," -> columns();
      case "LIMIT" -> List.of();
      default -> inCaseOfUser(List.of(clause().equals("SELECT") ? "FROM" : "LIMIT"));
    };
  }

  /** Returns keywords in lower case if the user types them so. */
  private List<String> inCaseOfUser(List<String> keywords) {
    String typed =
        cursor.word().isEmpty() && !cursor.before().isEmpty()
            ? cursor.before().getFirst()
            : cursor.word();
    boolean isLowerCase = !typed.isEmpty() && Character.isLowerCase(typed.charAt(0));
    return isLowerCase
        ? keywords.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList()
        : keywords;
  }

  private List<String> names() {
    // DROP TABLE IF EXISTS is followed by the same names as DROP TABLE.
    String last = cursor.last(cursor.last(1).equals("EXISTS") ? 3 : 1);
    if (isAboutRoles()) {
      return switch (last) {
        case "ON", "TABLE" -> tables();
        case "KEYSPACE" -> schema.keyspaces();
        default -> List.of();
      };
    }
    if (cursor.first().equals("COMMENT") || cursor.first().equals("SECURITY")) {
      return namesToAnnotate(last);
    }
    if (isConstraintExpected(last)) {
      return inCaseOfUser(CONSTRAINTS);
    }
    if (cursor.before().stream().limit(3).anyMatch("INDEX"::equalsIgnoreCase)) {
      return namesOfIndex(last);
    }
    if (clause().equals("WITH") && List.of("SELECT", "EXPLAIN").contains(cursor.first())) {
      return last.equals("WITH") ? List.of("ann_options") : List.of();
    }
    if (clause().equals("WITH")) {
      return last.equals("WITH") || last.equals("AND") ? options() : List.of();
    }
    if (isAboutView()) {
      return namesOfView(last);
    }
    if (cursor.first().equals("CREATE")) {
      return isTypeExpected() ? types() : List.of();
    }
    if (BEFORE_TABLE.contains(last)) {
      return tables();
    }
    return switch (last) {
      case "USE", "KEYSPACE", "SCHEMA" -> schema.keyspaces();
      case "DESCRIBE", "DESC" -> joined(inCaseOfUser(DESCRIBED), tables());
      case "SELECT" -> joined(columns(), inCaseOfUser(SELECTORS));
      case "=", ">", "<" -> joined(columns(), FUNCTIONS);
      case "TYPE" -> cursor.last(3).equals("ALTER") ? types() : schema.types(keyspace);
      default ->
          switch (clause()) {
            case "VALUES" -> FUNCTIONS;
            case "ADD" -> last.equals("ADD") ? List.of() : types();
            default -> columns();
          };
    };
  }

  private boolean isConstraintExpected(String last) {
    return Set.of("CREATE", "ALTER").contains(cursor.first())
        && (last.equals("CHECK") || last.equals("AND"))
        && cursor.before().stream().anyMatch("CHECK"::equalsIgnoreCase)
        && !clause().equals("WITH");
  }

  /** Returns the objects for COMMENT ON and SECURITY LABEL ON. A column follows its table. */
  private List<String> namesToAnnotate(String last) {
    String table = cursor.word().substring(0, Math.max(0, cursor.word().lastIndexOf('.')));
    return switch (last) {
      case "KEYSPACE" -> schema.keyspaces();
      case "TABLE" -> tables();
      case "TYPE", "FIELD" -> tables(schema::types);
      case "COLUMN" ->
          joined(tables(), columnsOf(table).stream().map(column -> table + "." + column).toList());
      default -> List.of();
    };
  }

  /** Returns the table or the columns for {@code CREATE INDEX ON table (column)}. */
  private List<String> namesOfIndex(String last) {
    List<String> before = cursor.before();
    int bracket = before.indexOf("(");
    if (bracket > 0) {
      return columnsOf(before.get(bracket - 1));
    }
    return last.equals("ON") ? tables() : List.of();
  }

  private boolean isAboutView() {
    return cursor.before().size() > 2 && cursor.before().get(2).equalsIgnoreCase("VIEW");
  }

  /** Returns the view of a statement, or the table or the columns of a new view. */
  private List<String> namesOfView(String last) {
    if (!cursor.first().equals("CREATE")) {
      return tables(schema::views);
    }
    return last.equals("FROM")
        ? tables()
        : clause().isEmpty() || clause().equals("IF") ? List.of() : columns();
  }

  private boolean isAboutRoles() {
    return Set.of("GRANT", "REVOKE", "LIST", "LOGIN").contains(cursor.first())
        || (cursor.before().size() > 1 && cursor.before().get(1).equalsIgnoreCase("ROLE"));
  }

  private static List<String> joined(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** The last keyword before the cursor that begins a clause. */
  private String clause() {
    for (int distance = 1; distance <= cursor.before().size(); distance++) {
      if (CLAUSES.contains(cursor.last(distance))) {
        return cursor.last(distance);
      }
    }
    return "";
  }

  /** Returns tables of the current keyspace, and other keyspaces, or the tables of one of them. */
  private List<String> tables() {
    return tables(schema::tables);
  }

  private List<String> tables(Function<String, List<String>> ofKeyspace) {
    int dot = cursor.word().lastIndexOf('.');
    if (dot > 0) {
      String qualifier = cursor.word().substring(0, dot);
      return ofKeyspace.apply(TableName.unquoted(qualifier)).stream()
          .map(table -> qualifier + "." + table)
          .toList();
    }
    return joined(
        ofKeyspace.apply(keyspace), schema.keyspaces().stream().map(name -> name + ".").toList());
  }

  /** Returns the columns of the table that the statement names, also behind the cursor. */
  private List<String> columns() {
    List<String> words = joined(cursor.before(), cursor.after());
    for (int i = 0; i + 1 < words.size(); i++) {
      if (BEFORE_TABLE.contains(words.get(i).toUpperCase(Locale.ROOT))) {
        return unused(columnsOf(words.get(i + 1)));
      }
    }
    return schema.tables(keyspace).stream()
        .flatMap(table -> columnsOf(table).stream())
        .distinct()
        .toList();
  }

  private List<String> columnsOf(String table) {
    return TableName.isTableName(table) && (table.contains(".") || !keyspace.isEmpty())
        ? schema.columns(TableName.parse(table, keyspace))
        : List.of();
  }

  /** Leaves out the columns that a list already has. */
  private List<String> unused(List<String> columns) {
    boolean isList = Set.of("INTO", "SELECT", "").contains(clause());
    return isList
        ? columns.stream().filter(column -> !cursor.before().contains(column)).toList()
        : columns;
  }

  /**
   * Returns whether the cursor is behind the name of a column in {@code CREATE TABLE t (a int, b }
   * or inside a type such as {@code map<text, }.
   */
  private boolean isTypeExpected() {
    List<String> before = cursor.before();
    int separator = Math.max(before.lastIndexOf("("), before.lastIndexOf(","));
    int open = 0;
    for (int i = 1; i < before.size(); i++) {
      // In a constraint, these signs are comparisons.
      if (NESTED_TYPES.contains(before.get(i - 1).toLowerCase(Locale.ROOT) + before.get(i))) {
        open++;
      } else if (before.get(i).equals(">") && open > 0) {
        open--;
      }
    }
    return open > 0 || (separator >= 0 && separator == before.size() - 2);
  }

  private List<String> types() {
    List<String> scalars = Stream.of(Scalar.values()).map(Scalar::toString).toList();
    return joined(joined(scalars, NESTED_TYPES), schema.types(keyspace));
  }

  /** Returns the options of keyspaces or tables. They are columns of the schema tables. */
  private List<String> options() {
    boolean isTable = isAboutView() || cursor.last(cursor.before().size() - 1).equals("TABLE");
    TableName described = new TableName("system_schema", isTable ? "tables" : "keyspaces");
    List<String> options =
        schema.columns(described).stream().filter(name -> !NO_OPTIONS.contains(name)).toList();
    return isTable ? joined(options, inCaseOfUser(List.of("CLUSTERING"))) : options;
  }
}
