package io.quorate.simulation.model;

import io.quorate.environment.Randomness;
import io.quorate.environment.TimeUuid;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A table with random types, with a view and an index if it allows them. Its columns are the
 * partition key {@code k}, up to two clustering columns {@code c0} and {@code c1} with two values
 * each, and {@code v0}, {@code v1} and so on. The values of each type are numbered in ascending
 * order, so a model sorts numbers and needs no comparator of the server.
 */
public final class RandomSchema {
  public static final String KEYSPACE = "writers";

  /** A static or regular column. */
  record Column(String name, CqlType type, boolean isStatic) {
    boolean isList() {
      return type.isMultiCell() && type instanceof ListType;
    }
  }

  /** The place of a type, which excludes some scalars. */
  private enum Place {
    VALUE,
    KEY,
    /** Each element of a list has a value of its own, so its type needs many values. */
    LIST
  }

  final Randomness random;
  final String name;
  final CqlType key;
  final List<CqlType> clustering = new ArrayList<>();
  final List<Column> columns = new ArrayList<>();
  private final List<Boolean> descending = new ArrayList<>();
  private final List<String> statements = new ArrayList<>();

  public RandomSchema(String name, Randomness random) {
    this.name = name;
    this.random = random;
    key = any(List.of(Scalar.INT, Scalar.TEXT, Scalar.DECIMAL, Scalar.TIMEUUID));
    for (int count = random.nextInt(3); count > 0; count--) {
      clustering.add(random.nextInt(4) == 0 ? Scalar.DECIMAL : frozen(2, Place.KEY));
      descending.add(random.nextInt(2) == 0);
    }
    columns.add(new Column("v0", scalar(Place.KEY), false));
    for (int count = 2 + random.nextInt(3); count > 0; count--) {
      boolean isStatic = !clustering.isEmpty() && random.nextInt(4) == 0;
      columns.add(new Column("v" + columns.size(), columnType(), isStatic));
    }
  }

  public String name() {
    return name;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private CqlType columnType() {
    return switch (random.nextInt(7)) {
      case 0, 1 -> new ListType(frozen(1, Place.LIST), false);
      case 2 -> new SetType(frozen(1, Place.KEY), false);
      case 3 -> new MapType(frozen(1, Place.KEY), frozen(1, Place.VALUE), false);
      case 4 -> userType(1, Place.VALUE, false);
      default -> frozen(2, Place.VALUE);
    };
  }

  private CqlType frozen(int depth, Place place) {
    return switch (depth == 0 ? -1 : random.nextInt(15)) {
      case 0 -> new ListType(frozen(depth - 1, place), true);
      case 1 ->
          place == Place.LIST ? scalar(place) : new SetType(frozen(depth - 1, Place.KEY), true);
      case 2 -> new MapType(frozen(depth - 1, Place.KEY), frozen(depth - 1, place), true);
      case 3 -> new TupleType(List.of(frozen(depth - 1, place), frozen(depth - 1, place)));
      case 4 -> userType(depth - 1, place, true);
      case 5 -> new VectorType(Scalar.FLOAT, 2);
      default -> scalar(place);
    };
  }

  private CqlType scalar(Place place) {
    return any(
        Stream.of(Scalar.values())
            .filter(type ->
                switch (type) {
                  case COUNTER -> false;
                  case DURATION -> place != Place.KEY;
                  case BOOLEAN, TINYINT -> place != Place.LIST;
                  default -> true;
                })
            .toList());
  }

  private UserType userType(int depth, Place place, boolean isFrozen) {
    List<CqlType> fields = List.of(frozen(depth, place), frozen(depth, place));
    String type = name + "_u" + statements.size();
    statements.add(
        "CREATE TYPE IF NOT EXISTS %s.%s (f0 %s, f1 %s)"
            .formatted(KEYSPACE, type, fields.get(0), fields.get(1)));
    return new UserType(KEYSPACE, type, List.of("f0", "f1"), fields, isFrozen);
  }

  /**
   * Returns the statements that create everything. The table keeps its tombstones, because a write
   * may arrive long after a deletion with a greater timestamp.
   */
  public List<String> definition(boolean repairsOnRead) {
    StringBuilder types = new StringBuilder("k " + key);
    List<String> orders = new ArrayList<>();
    for (int i = 0; i < clustering.size(); i++) {
      types.append(", c").append(i).append(' ').append(clustering.get(i));
      orders.add("c" + i + (descending.get(i) ? " DESC" : " ASC"));
    }
    for (Column column : columns) {
      types.append(
          ", %s %s%s".formatted(column.name, column.type, column.isStatic ? " STATIC" : ""));
    }
    List<String> all = new ArrayList<>(statements);
    all.add(
        ("CREATE TABLE IF NOT EXISTS %s (%s, stamp int, PRIMARY KEY (%s))"
                + " WITH gc_grace_seconds = 86400 AND read_repair = '%s'%s")
            .formatted(
                this,
                types,
                String.join(", ", keyNames()),
                repairsOnRead ? "BLOCKING" : "NONE",
                orders.isEmpty()
                    ? ""
                    : " AND CLUSTERING ORDER BY (" + String.join(", ", orders) + ")"));
    all.add("CREATE INDEX IF NOT EXISTS ON " + this + " (v0)");
    if (!clustering.isEmpty()) {
      all.add(
          ("CREATE MATERIALIZED VIEW IF NOT EXISTS %1$s_view AS SELECT %2$s, %3$s FROM %1$s"
                  + " WHERE %4$s IS NOT NULL PRIMARY KEY ((%2$s))")
              .formatted(
                  this,
                  String.join(", ", keyNames()),
                  regular().stream().map(Column::name).collect(Collectors.joining(", ")),
                  String.join(" IS NOT NULL AND ", keyNames())));
    }
    return all;
  }

  List<String> keyNames() {
    return List.of("k", "c0", "c1").subList(0, 1 + clustering.size());
  }

  List<Column> regular() {
    return columns.stream().filter(column -> !column.isStatic).toList();
  }

  /** Returns the rows in their order. Bit {@code i} of a row numbers its clustering value i. */
  List<Integer> rows() {
    List<Integer> rows = List.of(0);
    for (int i = 0; i < clustering.size(); i++) {
      int bit = 1 << i;
      int first = descending.get(i) ? bit : 0;
      rows = rows.stream().flatMap(row -> Stream.of(row | first, row | (first ^ bit))).toList();
    }
    return rows;
  }

  String reversedOrder() {
    return " ORDER BY c0 " + (descending.getFirst() ? "ASC" : "DESC");
  }

  String clusteringValue(int row, int column) {
    return literal(clustering.get(column), (row >> column) & 1);
  }

  /** Returns the equalities for the first clustering columns of a row. */
  String prefix(int row, int length) {
    return IntStream.range(0, length)
        .mapToObj(i -> " AND c" + i + " = " + clusteringValue(row, i))
        .collect(Collectors.joining());
  }

  /** Returns how many of a type's first values differ, up to four. */
  static int fewValues(CqlType type) {
    return type == Scalar.BOOLEAN
        ? 2
        : type.parts().stream().mapToInt(RandomSchema::fewValues).max().orElse(4);
  }

  static String literal(CqlType type, int number) {
    return ValueFormat.toCql(type, bytes(type, number));
  }

  static byte[] bytes(CqlType type, int number) {
    return JavaValues.encode(type, value(type, number));
  }

  private static Object value(CqlType type, int number) {
    List<Object> parts = type.parts().stream().map(part -> value(part, number)).toList();
    return switch (type.kind()) {
      case SCALAR -> scalarValue((Scalar) type, number);
      case LIST, VECTOR -> List.of(parts.getFirst(), parts.getFirst());
      case SET, TUPLE -> parts;
      case MAP -> Map.of(parts.get(0), parts.get(1));
      // A comparable key does not have the null at the end.
      case USER ->
          fewValues(type.parts().getFirst()) > 2 && number % 2 == 0
              ? Map.of("f0", parts.get(0))
              : Map.of("f0", parts.get(0), "f1", parts.get(1));
    };
  }

  /** The first value is negative or empty. The bytes of a negative number sort last. */
  private static Object scalarValue(Scalar type, int number) {
    int signed = number - 1;
    String text = number == 0 ? "" : (100_000 + number) + "'x".repeat(number % 3 * 9);
    return switch (type) {
      case ASCII, TEXT -> text;
      case BLOB -> JavaValues.encode(Scalar.TEXT, text.replace('x', '\0'));
      case BOOLEAN -> number > 0;
      // Only keys of maps inside lists exceed a byte. Those maps still differ in their values.
      case TINYINT -> (byte) signed;
      case SMALLINT, INT, BIGINT, COUNTER, FLOAT, DOUBLE -> signed;
      case VARINT -> BigInteger.valueOf(signed).shiftLeft(70);
      case DECIMAL -> BigDecimal.valueOf(signed).setScale((number + 2) % 3);
      case DATE -> LocalDate.ofEpochDay(signed);
      case TIME -> LocalTime.ofNanoOfDay(number);
      case TIMESTAMP -> Instant.ofEpochMilli(signed);
      case DURATION -> new CqlDuration(0, number + 1, 0);
      case INET -> InetAddress.ofLiteral("10.0." + number / 256 + "." + number % 256);
      case UUID, TIMEUUID -> TimeUuid.of(number * 0xFFFF_FFFFL, Long.MIN_VALUE);
    };
  }

  @Override
  public String toString() {
    return KEYSPACE + "." + name;
  }
}
