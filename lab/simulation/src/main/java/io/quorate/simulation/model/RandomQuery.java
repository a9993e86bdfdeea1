package io.quorate.simulation.model;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.environment.Randomness;
import io.quorate.simulation.model.TableModel.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A random SELECT of the table of {@link TableModel}. It computes its answer from a full scan. */
public final class RandomQuery implements ModelQuery {
  public static final String KEYSPACE = "queries";
  private static final String TABLE = KEYSPACE + ".t";

  private static final int NO_LIMIT = Integer.MAX_VALUE;
  private static final Pattern VALUE = Pattern.compile("\\d+|null");

  /** The refusals of a query whose index does not exist. */
  private static final Pattern NO_INDEX = Pattern.compile("ALLOW FILTERING|LIKE|preceding column");

  private final Shape shape;
  private final List<Condition> conditions = new ArrayList<>();
  private final int partitionLimit;
  private final int limit;
  private final boolean allowsFiltering;

  /** The indexes that the table can have, with the end of their CREATE statements. */
  public enum Index implements Searched {
    V("(v) USING 'sai'"),
    W("(w) USING 'org.apache.cassandra.index.sasi.SASIIndex'"),
    S("(s)"),
    D("(d) USING 'sai'"),
    TAGS("(tags)"),
    M_KEYS("(KEYS(m)) USING 'sai'"),
    M_VALUES("(VALUES(m)) USING 'sai'"),
    M_ENTRIES("(ENTRIES(m))");

    private final String definition;

    Index(String definition) {
      this.definition = definition;
    }

    @Override
    public String creation() {
      String kind = this == W ? "CUSTOM INDEX" : "INDEX";
      return "CREATE %s IF NOT EXISTS by_%s ON %s %s".formatted(kind, this, TABLE, definition);
    }

    @Override
    public String removal() {
      return "DROP INDEX IF EXISTS %s.by_%s".formatted(KEYSPACE, this);
    }
  }

  /** The kinds of results. The first value of each is the partition key. */
  enum Shape {
    ROWS("k, c, d, s, v, w, tags, m", ""),
    /** The columns of the conditions are not selected. */
    KEYS("k, c", ""),
    ELEMENTS("k, c, m[1], tags[1..]", ""),
    JSON("JSON k, c, d, s, v, w, tags, m", ""),
    GROUPS_BY_PARTITION("k, c, count(*), sum(v), max(w)", " GROUP BY k"),
    GROUPS_BY_CLUSTERING("k, c, count(*), sum(v), max(w)", " GROUP BY k, c");

    private final String selection;
    private final String grouping;

    Shape(String selection, String grouping) {
      this.selection = selection;
      this.grouping = grouping;
    }
  }

  /**
   * A relation of the WHERE clause.
   *
   * @param index the index that can find its rows; null for a restriction of the partition key
   */
  private record Condition(String cql, @Nullable Index index, Predicate<Row> test) {}

  /**
   * @param indexes the indexes that probably exist, oldest first. If one of them is enough for the
   *     query, it has no ALLOW FILTERING, so that an answer is known to come from the index
   */
  public RandomQuery(Randomness random, List<Index> indexes) {
    shape = any(List.of(Shape.values()), random);
    List<Index> columns = new ArrayList<>(List.of(Index.values()));
    for (int count = any(List.of(0, 1, 1, 1, 2), random); count > 0; count--) {
      // The newest index is preferred, because it may still be built.
      boolean takesNewest = conditions.isEmpty() && !indexes.isEmpty() && random.nextInt(2) == 0;
      Index index = takesNewest ? indexes.getLast() : any(columns, random);
      columns.remove(index);
      conditions.add(condition(index, indexes.contains(index), random));
    }
    allowsFiltering =
        conditions.size() > 1
            || conditions.stream().anyMatch(condition -> !indexes.contains(condition.index()));
    int k = random.nextInt(TableModel.PARTITIONS);
    long token = TableModel.token(k);
    switch (random.nextInt(8)) {
      case 0 -> restrictKey("k = " + k, row -> row.k() == k);
      case 1 -> restrictKey("token(k) > " + token, row -> TableModel.token(row.k()) > token);
      case 2 -> restrictKey("token(k) <= " + token, row -> TableModel.token(row.k()) <= token);
      default -> {}
    }
    partitionLimit = random.nextInt(5) == 0 ? 1 + random.nextInt(2) : NO_LIMIT;
    limit = random.nextInt(3) == 0 ? 1 + random.nextInt(8) : NO_LIMIT;
  }

  public static <T> T any(List<T> choices, Randomness random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void restrictKey(String cql, Predicate<Row> test) {
    conditions.add(new Condition(cql, null, test));
  }

  private static Condition condition(Index index, boolean exists, Randomness random) {
    Integer x = random.nextInt(TableModel.VALUES);
    Integer y = random.nextInt(TableModel.VALUES);
    String word = TableModel.WORDS.get(x);
    return switch (index) {
      case V ->
          switch (y) {
            case 0 -> new Condition("v = " + x, index, row -> x.equals(row.v()));
            case 1 -> new Condition("v >= " + x, index, row -> row.v() != null && row.v() >= x);
            default -> new Condition("v < " + x, index, row -> row.v() != null && row.v() < x);
          };
      case W ->
          y == 0 || !exists
              ? new Condition("w = '" + word + "'", index, row -> word.equals(row.w()))
              : new Condition(
                  "w LIKE '" + word + "%'",
                  index,
                  row -> row.w() != null && row.w().startsWith(word));
      case S -> new Condition("s = " + x, index, row -> x.equals(row.s()));
      case D -> new Condition("d = " + x, index, row -> x.equals(row.d()));
      case TAGS -> new Condition("tags CONTAINS " + x, index, row -> row.tags().contains(x));
      case M_KEYS -> new Condition("m CONTAINS KEY " + x, index, row -> row.m().containsKey(x));
      case M_VALUES -> new Condition("m CONTAINS " + x, index, row -> row.m().containsValue(x));
      case M_ENTRIES ->
          new Condition("m[" + x + "] = " + y, index, row -> y.equals(row.m().get(x)));
    };
  }

  @Override
  public List<String> kinds() {
    String ofShape =
        switch (shape) {
          case ROWS, KEYS, ELEMENTS -> "row_reads";
          case JSON -> "json_reads";
          case GROUPS_BY_PARTITION, GROUPS_BY_CLUSTERING -> "group_reads";
        };
    return neededIndex().isPresent() ? List.of(ofShape, "reads_by_index") : List.of(ofShape);
  }

  @Override
  public @Nullable String reportedMissing(String error) {
    return NO_INDEX.matcher(error).find()
        ? neededIndex().map(index -> "by_" + index).orElse(null)
        : null;
  }

  /** Returns the index without which the query is refused. There is at most one. */
  private Optional<Index> neededIndex() {
    return conditions.stream()
        .filter(condition -> !allowsFiltering || condition.cql().contains(" LIKE "))
        .flatMap(condition -> Stream.ofNullable(condition.index()))
        .findFirst();
  }

  @Override
  public String cql() {
    String where = conditions.stream().map(Condition::cql).collect(Collectors.joining(" AND "));
    return ("SELECT " + shape.selection + " FROM " + TABLE)
        + (where.isEmpty() ? "" : " WHERE " + where)
        + shape.grouping
        + (partitionLimit == NO_LIMIT ? "" : " PER PARTITION LIMIT " + partitionLimit)
        + (limit == NO_LIMIT ? "" : " LIMIT " + limit)
        + (allowsFiltering ? " ALLOW FILTERING" : "");
  }

  @Override
  public @Nullable String mistake(
      List<String> answer, List<Row> scan, Set<List<Integer>> changing) {
    Predicate<List<Integer>> isChanging =
        key ->
            ExpectedLines.anyStartsWith(changing, key)
                || (readsStatic() && changing.contains(List.of(key.getFirst())));
    Map<List<Integer>, List<Row>> groups = new LinkedHashMap<>();
    for (Row row : scan) {
      if (matches(row)) {
        groups.computeIfAbsent(group(row.key()), group -> new ArrayList<>()).add(row);
      }
    }
    groups.keySet().removeIf(isChanging);
    return new ExpectedLines(
            groups.values().stream().map(this::line).toList(),
            line -> isChanging.test(group(key(line))),
            line -> key(line).getFirst(),
            partitionLimit,
            limit)
        .mistake(answer);
  }

  @Override
  public @Nullable String mistakeInPage(List<String> page) {
    return switch (shape) {
      case ROWS -> ExpectedLines.mistakeInPage(page, line -> matches(Row.parse(line)), this::key);
      case JSON ->
          ExpectedLines.mistakeInPage(
              page, line -> matches(Row.parse(line.replaceAll("^\\{|\"[a-z]+\":", ""))), this::key);
      case GROUPS_BY_PARTITION, GROUPS_BY_CLUSTERING ->
          ExpectedLines.mistakeInPage(page, _ -> true, line -> group(key(line)));
      case KEYS, ELEMENTS -> null;
    };
  }

  private boolean matches(Row row) {
    return conditions.stream().allMatch(condition -> condition.test().test(row));
  }

  private boolean selectsAll() {
    return shape == Shape.ROWS || shape == Shape.JSON;
  }

  private boolean readsStatic() {
    return selectsAll() || conditions.stream().anyMatch(each -> each.index() == Index.S);
  }

  /** Returns the part of the primary key that a line shows. */
  private List<Integer> key(String line) {
    return VALUE
        .matcher(line)
        .results()
        .limit(selectsAll() ? 3 : 2)
        .takeWhile(value -> !value.group().equals("null"))
        .map(value -> Integer.valueOf(value.group()))
        .toList();
  }

  /** Returns the key of a row's group. Without GROUP BY, each row is a group. */
  private List<Integer> group(List<Integer> key) {
    return switch (shape) {
      case ROWS, KEYS, ELEMENTS, JSON -> key;
      case GROUPS_BY_PARTITION -> ExpectedLines.prefix(key, 1);
      case GROUPS_BY_CLUSTERING -> ExpectedLines.prefix(key, 2);
    };
  }

  private String line(List<Row> group) {
    Row row = group.getFirst();
    return switch (shape) {
      case ROWS ->
          join(
              row.k(),
              row.c(),
              row.d(),
              row.s(),
              row.v(),
              row.w(),
              row.tags().isEmpty() ? null : row.tags(),
              row.m().isEmpty() ? null : row.m());
      case KEYS -> join(row.k(), row.c());
      case ELEMENTS ->
          join(
              row.k(),
              row.c(),
              row.m().get(1),
              row.tags().tailSet(1).isEmpty() ? null : row.tags().tailSet(1));
      case JSON -> json(row);
      case GROUPS_BY_PARTITION, GROUPS_BY_CLUSTERING ->
          join(
              row.k(),
              row.c(),
              group.size(),
              group.stream().mapToInt(each -> Objects.requireNonNullElse(each.v(), 0)).sum(),
              group.stream()
                  .flatMap(each -> Stream.ofNullable(each.w()))
                  .max(String::compareTo)
                  .orElse(null));
    };
  }

  private static String join(@Nullable Object... values) {
    return Stream.of(values).map(String::valueOf).collect(Collectors.joining(" | "));
  }

  private static String json(Row row) {
    return "{\"k\": %s, \"c\": %s, \"d\": %s, \"s\": %s, \"v\": %s, \"w\": %s, \"tags\": %s, \"m\": %s}"
        .formatted(
            row.k(),
            row.c(),
            row.d(),
            row.s(),
            row.v(),
            row.w() == null ? null : '"' + row.w() + '"',
            row.tags().isEmpty() ? null : row.tags(),
            row.m().isEmpty() ? null : row.m().toString().replaceAll("(\\d+)=", "\"$1\": "));
  }
}
