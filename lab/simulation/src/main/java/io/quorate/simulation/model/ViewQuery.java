package io.quorate.simulation.model;

import io.quorate.environment.Randomness;
import io.quorate.protocol.Murmur3;
import io.quorate.simulation.model.TableModel.Row;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A random SELECT of a materialized view of the {@link TableModel}. It computes its answer by
 * filtering and sorting a full scan of the table.
 */
public final class ViewQuery implements ModelQuery {
  public static final String KEYSPACE = "views";
  private static final String TABLE = KEYSPACE + ".t";

  private static final int NO_LIMIT = Integer.MAX_VALUE;

  private final View view;
  private final List<String> conditions = new ArrayList<>();
  private final List<Predicate<Row>> tests = new ArrayList<>();
  private final boolean isScan;
  private final boolean isReversed;
  private final boolean isGrouped;
  private final int partitionLimit;
  private final int limit;

  /** The columns that can be in the key of a view. */
  private enum Column {
    K(TableModel.PARTITIONS),
    C(TableModel.VALUES),
    D(TableModel.VALUES),
    V(TableModel.VALUES),
    W(TableModel.VALUES);

    private final int values;

    Column(int values) {
      this.values = values;
    }

    /** Returns a number with the order of the value of a row; null if the row has none. */
    @Nullable Integer of(Row row) {
      return switch (this) {
        case K -> row.k();
        case C -> row.c();
        case D -> row.d();
        case V -> row.v();
        case W -> row.w() == null ? null : TableModel.WORDS.indexOf(row.w());
      };
    }

    int number(Row row) {
      return Objects.requireNonNull(of(row));
    }

    String text(int number) {
      return this == W ? TableModel.WORDS.get(number) : Integer.toString(number);
    }

    String literal(int number) {
      return this == W ? "'" + text(number) + "'" : text(number);
    }

    long token(int number) {
      return this == W
          ? Murmur3.token(text(number).getBytes(StandardCharsets.UTF_8))
          : TableModel.token(number);
    }
  }

  /** The views that the table can have. The first column of a key is the partition key. */
  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  public enum View implements Searched {
    BY_V(Column.C, Column.V, Column.C, Column.K, Column.D),
    BY_W(Column.D, Column.W, Column.K, Column.D, Column.C),
    /** Each partition is in one partition of the table. */
    LOCAL(Column.W, Column.K, Column.W, Column.C, Column.D),
    /** The key has no regular column, so any cell keeps a row in the view. */
    BY_D(Column.K, Column.D, Column.K, Column.C),
    /** It has only the rows with {@code d >= 1}. */
    SOME(Column.V, Column.C, Column.V, Column.D, Column.K);

    private final Column descending;
    private final List<Column> key;

    View(Column descending, Column... key) {
      this.descending = descending;
      this.key = List.of(key);
    }

    private List<Column> clustering() {
      return key.subList(1, key.size());
    }

    private boolean has(Row row) {
      return key.stream().allMatch(column -> column.of(row) != null)
          && (this != SOME || Column.D.number(row) >= 1);
    }

    private String order(Column column, boolean isReversed) {
      return column + ((column == descending) != isReversed ? " DESC" : " ASC");
    }

    @Override
    public String creation() {
      return ("CREATE MATERIALIZED VIEW IF NOT EXISTS %s.%s AS SELECT k, c, d, v, w, tags, m FROM %s"
              + " WHERE %s%s PRIMARY KEY (%s) WITH CLUSTERING ORDER BY (%s)")
          .formatted(
              KEYSPACE,
              this,
              TABLE,
              join(key.stream().map(column -> column + " IS NOT NULL"), " AND "),
              this == SOME ? " AND d >= 1" : "",
              join(key.stream(), ", "),
              join(clustering().stream().map(column -> order(column, false)), ", "));
    }

    @Override
    public String removal() {
      return "DROP MATERIALIZED VIEW IF EXISTS %s.%s".formatted(KEYSPACE, this);
    }
  }

  /**
   * @param views the views that probably exist, oldest first
   */
  public ViewQuery(Randomness random, List<View> views) {
    // The newest view is preferred, because it may still be built.
    view =
        views.isEmpty()
            ? View.BY_V
            : random.nextInt(2) == 0 ? views.getLast() : RandomQuery.any(views, random);
    Column key = view.key.getFirst();
    int x = random.nextInt(key.values);
    int y = random.nextInt(key.values);
    int kind = random.nextInt(8);
    switch (kind) {
      case 0 ->
          restrict("token(" + key + ") > " + key.token(x), key, n -> key.token(n) > key.token(x));
      case 1 ->
          restrict("token(" + key + ") <= " + key.token(x), key, n -> key.token(n) <= key.token(x));
      case 2 -> {}
      case 3 -> restrictToTwo(key, x, y);
      default -> restrict(key + " = " + key.literal(x), key, n -> n == x);
    }
    isScan = kind <= 2;
    isReversed = kind > 3 && random.nextInt(2) == 0;
    restrictRows(random);
    if (random.nextInt(6) == 0) {
      conditions.add("tags CONTAINS " + y % TableModel.VALUES);
      tests.add(row -> row.tags().contains(y % TableModel.VALUES));
    }
    isGrouped = random.nextInt(5) == 0;
    partitionLimit = random.nextInt(5) == 0 ? 1 + random.nextInt(3) : NO_LIMIT;
    limit = random.nextInt(3) == 0 ? 1 + random.nextInt(8) : NO_LIMIT;
  }

  private void restrictRows(Randomness random) {
    for (Column column : view.clustering()) {
      int x = random.nextInt(column.values);
      String value = column.literal(x);
      int kind = random.nextInt(8);
      switch (kind) {
        case 0 -> restrict(column + " = " + value, column, n -> n == x);
        case 1, 2 -> restrictToTwo(column, x, random.nextInt(column.values));
        case 3 -> restrict(column + " > " + value, column, n -> n > x);
        case 4 -> restrict(column + " <= " + value, column, n -> n <= x);
        default -> {}
      }
      if (kind > 2) {
        return;
      }
    }
  }

  private void restrictToTwo(Column column, int x, int y) {
    restrict(
        "%s IN (%s, %s)".formatted(column, column.literal(x), column.literal(y)),
        column,
        n -> n == x || n == y);
  }

  private void restrict(String cql, Column column, IntPredicate test) {
    conditions.add(cql);
    tests.add(row -> test.test(column.number(row)));
  }

  /** Returns the columns that make a line. A group has the rows of one partition of the table. */
  private List<Column> lineKey() {
    return isGrouped ? view.key.subList(0, view.key.indexOf(Column.K) + 1) : view.key;
  }

  @Override
  public String cql() {
    return "SELECT k, %s, %s FROM %s.%s"
            .formatted(
                view.key.getFirst(),
                isGrouped ? "count(*), sum(d)" : "c, d, v, w, tags, m",
                KEYSPACE,
                view)
        + (conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions))
        + (isGrouped ? " GROUP BY " + join(lineKey().stream(), ", ") : "")
        + (isReversed ? " ORDER BY " + view.order(view.key.get(1), true) : "")
        + (partitionLimit == NO_LIMIT ? "" : " PER PARTITION LIMIT " + partitionLimit)
        + (limit == NO_LIMIT ? "" : " LIMIT " + limit)
        + " ALLOW FILTERING";
  }

  @Override
  public @Nullable String reportedMissing(String error) {
    return error.equalsIgnoreCase("table " + view + " does not exist") ? view.name() : null;
  }

  @Override
  public List<String> kinds() {
    return List.of(
        isScan ? "scans_of_views" : isReversed ? "reversed_reads_of_views" : "reads_of_views");
  }

  @Override
  public @Nullable String mistake(
      List<String> answer, List<Row> scan, Set<List<Integer>> changing) {
    Predicate<String> isChanging = line -> ExpectedLines.anyStartsWith(changing, keyInTable(line));
    List<String> settled = lines(scan).stream().filter(isChanging.negate()).toList();
    return new ExpectedLines(settled, isChanging, line -> value(line, 1), partitionLimit, limit)
        .mistake(answer);
  }

  @Override
  public @Nullable String mistakeInPage(List<String> page) {
    return isGrouped
        ? null
        : ExpectedLines.mistakeInPage(page, line -> matches(row(line)), this::keyInView);
  }

  /** A row that moves during a read may come at both places, but at each only once (K6v). */
  private List<Integer> keyInView(String line) {
    return view.key.stream().map(column -> column.number(row(line))).toList();
  }

  private boolean matches(Row row) {
    return view.has(row) && tests.stream().allMatch(test -> test.test(row));
  }

  /** Parses a line. It has the view's partition key after k, and no static value after d. */
  private static Row row(String line) {
    String[] values = line.split("\\|", 5);
    return Row.parse(String.join("|", values[0], values[2], values[3], "null", values[4]));
  }

  /** Returns the primary key of a row, or the partition key of a group. */
  private List<Integer> keyInTable(String line) {
    return (isGrouped ? Stream.of(0) : Stream.of(0, 2, 3))
        .map(column -> Integer.valueOf(value(line, column)))
        .toList();
  }

  private static String value(String line, int column) {
    return line.split("\\|", -1)[column].strip();
  }

  /** Returns the answer without its limits. */
  private List<String> lines(List<Row> scan) {
    Column key = view.key.getFirst();
    Comparator<Row> order =
        Comparator.comparingLong(row -> isScan ? key.token(key.number(row)) : key.number(row));
    for (Column column : view.clustering()) {
      int sign = (column == view.descending) != isReversed ? -1 : 1;
      order = order.thenComparingInt(row -> sign * column.number(row));
    }
    Map<List<Integer>, List<Row>> groups = new LinkedHashMap<>();
    scan.stream()
        .filter(this::matches)
        .sorted(order)
        .forEach(row ->
            groups
                .computeIfAbsent(
                    lineKey().stream().map(column -> column.number(row)).toList(),
                    any -> new ArrayList<>())
                .add(row));
    return groups.values().stream().map(this::line).toList();
  }

  private String line(List<Row> group) {
    Row row = group.getFirst();
    Column key = view.key.getFirst();
    String values =
        isGrouped
            ? group.size() + " | " + group.stream().mapToInt(Column.D::number).sum()
            : "%s | %s | %s | %s | %s | %s"
                .formatted(
                    row.c(),
                    row.d(),
                    row.v(),
                    row.w(),
                    row.tags().isEmpty() ? null : row.tags(),
                    row.m().isEmpty() ? null : row.m());
    return row.k() + " | " + key.text(key.number(row)) + " | " + values;
  }

  private static String join(Stream<?> parts, String separator) {
    return parts.map(String::valueOf).collect(Collectors.joining(separator));
  }
}
