package io.quorate.all;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A random table for {@link RandomStatements}. Each column has a few values only, so that
 * statements often meet the same rows.
 */
record RandomTable(
    List<Column> partitionKey, List<Column> clustering, List<Column> others, String definition) {

  static final String USER_TYPE = "CREATE TYPE u (x int, y text)";

  /** The forms of types that statements treat differently. */
  enum Shape {
    NUMBER,
    SCALAR,
    LIST,
    SET,
    MAP,
    USER
  }

  /**
   * A type with literals.
   *
   * @param keys the literals for the keys of a map
   * @param elements the literals for the elements of a list or a set, or the values of a map
   */
  record ColumnType(
      String name,
      Shape shape,
      boolean isMultiCell,
      List<String> values,
      List<String> keys,
      List<String> elements) {
    ColumnType frozen() {
      return isMultiCell
          ? new ColumnType("frozen<" + name + ">", shape, false, values, keys, elements)
          : this;
    }

    boolean isCollection() {
      return !elements.isEmpty();
    }
  }

  record Column(String name, ColumnType type, boolean isStatic, boolean isDescending) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static final ColumnType INT = scalar("int", Shape.NUMBER, "-1 0 1 2");

  private static final List<ColumnType> SCALARS =
      List.of(
          INT,
          scalar("tinyint", Shape.NUMBER, "-128 0 7 127"),
          scalar("smallint", Shape.NUMBER, "-300 0 255 256"),
          scalar("bigint", Shape.NUMBER, "-5000000000 -1 3 9223372036854775807"),
          scalar("varint", Shape.NUMBER, "-129 -1 128 100000000000000000000"),
          scalar("decimal", Shape.NUMBER, "-2.5 0.001 3 12.75"),
          scalar("float", Shape.NUMBER, "-1.5 -0.0 0.0 2.25"),
          scalar("double", Shape.NUMBER, "-1.0E10 0.5 3.0 Infinity"),
          scalar("text", Shape.SCALAR, "'a' 'ab' 'B' 'é'"),
          scalar("ascii", Shape.SCALAR, "'x' 'x''y' 'z' ''"),
          scalar("blob", Shape.SCALAR, "0x00 0x0000 0x7f 0xff01"),
          scalar("boolean", Shape.SCALAR, "false true"),
          scalar("date", Shape.SCALAR, "'1969-12-31' '1970-01-01' '2026-02-28'"),
          scalar("time", Shape.SCALAR, "'00:00:00' '08:30:00.5' '23:59:59.999999999'"),
          scalar("timestamp", Shape.SCALAR, "-1000 0 '2026-01-01T10:00:00.123Z'"),
          scalar("inet", Shape.SCALAR, "'10.0.0.1' '192.168.0.1' '::1'"),
          scalar(
              "uuid",
              Shape.SCALAR,
              "ffffffff-0000-1000-8000-000000000000 00000000-0001-1000-8000-000000000000"
                  + " 80000000-0000-4000-8000-000000000000 70000000-0000-4000-8000-000000000000"),
          scalar(
              "timeuuid",
              Shape.SCALAR,
              "ffffffff-0000-1000-8000-000000000000 00000000-0001-1000-8000-000000000000"
                  + " 00000000-0001-1000-807f-000000000000 00000000-0001-1000-8080-000000000000"));

  private static final ColumnType DURATION = scalar("duration", Shape.SCALAR, "1h 60m -2d 1y2mo");

  private static final ColumnType USER =
      new ColumnType(
          "u",
          Shape.USER,
          true,
          List.of("{x: 1, y: 'a'}", "{x: 1}", "{y: 'b'}", "{x: -1, y: ''}"),
          List.of(),
          List.of());

  private static ColumnType scalar(String name, Shape shape, String values) {
    return new ColumnType(name, shape, false, List.of(values.split(" ")), List.of(), List.of());
  }

  static <T> T oneOf(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  static String join(List<?> parts) {
    return parts.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  private static <T> List<T> several(int count, Supplier<T> each) {
    return Stream.generate(each).limit(count).toList();
  }

  /** Returns a type that is nested at most {@code depth} times. */
  private static ColumnType type(Random random, int depth) {
    if (depth == 0 || random.nextInt(5) < 3) {
      return random.nextInt(4) == 0 ? INT : oneOf(random, SCALARS);
    }
    ColumnType first = type(random, depth - 1).frozen();
    ColumnType second = type(random, 0);
    Supplier<String> element = () -> oneOf(random, first.values);
    Supplier<String> value = () -> oneOf(random, second.values);
    return switch (random.nextInt(9)) {
      case 0, 1 ->
          new ColumnType(
              "list<" + first.name + ">",
              Shape.LIST,
              true,
              collections(random, "[%s]", element),
              List.of(),
              first.values);
      case 2, 3 ->
          new ColumnType(
              "set<" + first.name + ">",
              Shape.SET,
              true,
              collections(random, "{%s}", element),
              List.of(),
              first.values);
      case 4, 5 ->
          new ColumnType(
              "map<" + first.name + ", " + second.name + ">",
              Shape.MAP,
              true,
              several(4, () -> map(several(random.nextInt(4), element), value)),
              first.values,
              second.values);
      case 6 ->
          new ColumnType(
              "tuple<" + first.name + ", " + second.name + ">",
              Shape.SCALAR,
              false,
              several(
                  4,
                  () ->
                      "(%s, %s)"
                          .formatted(element.get(), random.nextInt(4) == 0 ? null : value.get())),
              List.of(),
              List.of());
      case 7 ->
          new ColumnType(
              "vector<" + second.name + ", 2>",
              Shape.SCALAR,
              false,
              several(4, () -> "[" + value.get() + ", " + value.get() + "]"),
              List.of(),
              List.of());
      default -> USER;
    };
  }

  private static List<String> collections(Random random, String format, Supplier<String> element) {
    return several(4, () -> format.formatted(join(several(random.nextInt(4), element))));
  }

  private static String map(List<String> keys, Supplier<String> value) {
    return "{" + join(keys.stream().distinct().map(key -> key + ": " + value.get()).toList()) + "}";
  }

  static RandomTable of(Random random) {
    List<Column> key = keys("k", 1 + random.nextInt(3) / 2, random);
    List<Column> clustering = keys("c", oneOf(random, List.of(0, 1, 1, 2, 2, 3)), random);
    List<Column> others = new ArrayList<>();
    for (int i = clustering.isEmpty() ? 0 : random.nextInt(3); i > 0; i--) {
      others.add(new Column("s" + i, type(random, 1), true, false));
    }
    for (int i = 2 + random.nextInt(2); i > 0; i--) {
      ColumnType type = random.nextInt(20) == 0 ? DURATION : type(random, 2);
      others.add(new Column("v" + i, random.nextInt(4) == 0 ? type.frozen() : type, false, false));
    }
    return new RandomTable(key, clustering, others, definition(key, clustering, others));
  }

  private static List<Column> keys(String prefix, int count, Random random) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> {
          ColumnType type = type(random, random.nextInt(2)).frozen();
          // Cassandra does not recognise a descending column as a collection.
          return new Column(
              prefix + i, type, false, !type.isCollection() && random.nextInt(3) == 0);
        })
        .toList();
  }

  private static String definition(List<Column> key, List<Column> clustering, List<Column> others) {
    List<String> columns =
        Stream.of(key, clustering, others)
            .flatMap(List::stream)
            .map(each -> each + " " + each.type.name + (each.isStatic ? " static" : ""))
            .toList();
    List<Object> primaryKey = new ArrayList<>(List.of("(" + join(key) + ")"));
    primaryKey.addAll(clustering);
    List<String> order =
        clustering.stream().map(each -> each + (each.isDescending ? " DESC" : " ASC")).toList();
    return "CREATE TABLE t (%s, PRIMARY KEY (%s))".formatted(join(columns), join(primaryKey))
        + (order.isEmpty() ? "" : " WITH CLUSTERING ORDER BY (" + join(order) + ")");
  }

  List<Column> primaryKey() {
    return Stream.concat(partitionKey.stream(), clustering.stream()).toList();
  }

  List<Column> columns() {
    return Stream.concat(primaryKey().stream(), others.stream()).toList();
  }

  List<Column> statics() {
    return others.stream().filter(Column::isStatic).toList();
  }
}
