package io.quorate.simulation.model;

import io.quorate.environment.Randomness;
import io.quorate.protocol.Murmur3;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a table must have, and random writes that change them. The model knows no
 * timestamps: the writes of a partition must take effect in the order in which they were drawn.
 *
 * <p>There are few keys and values, so that rows often begin and cease to match a query.
 */
public final class TableModel {
  public static final int PARTITIONS = 12;

  /** Each clustering column, number and element has so many values. */
  public static final int VALUES = 3;

  public static final List<String> WORDS = List.of("ab", "abc", "b");

  /**
   * Queries ask for the rows as they will be so long after the start. So the clocks of the nodes do
   * not decide whether a value has expired.
   */
  public static final int READ_AHEAD_SECONDS = 86_400;

  /** The first time to live ends during the run, the second before the time of queries. */
  private static final List<Integer> TTL_SECONDS =
      List.of(1, READ_AHEAD_SECONDS / 2, READ_AHEAD_SECONDS * 2, 0, 0, 0, 0, 0, 0, 0);

  private final String table;
  private final Randomness random;
  private final boolean isDescending;
  private final List<Partition> partitions =
      IntStream.range(0, PARTITIONS).mapToObj(Partition::new).toList();

  /** A row of a full scan. A partition with only a static value has a row without c and d. */
  public record Row(
      int k,
      @Nullable Integer c,
      @Nullable Integer d,
      @Nullable Integer s,
      @Nullable Integer v,
      @Nullable String w,
      SortedSet<Integer> tags,
      SortedMap<Integer, Integer> m) {
    private static final Pattern VALUE = Pattern.compile("\\[.*?]|\\{.*?}|\\w+");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /**
     * Parses a line with all components, such as {@code 5 | 2 | 0 | null | 1 | b | [1] | {0=2}}.
     */
    static Row parse(String line) {
      List<String> values = VALUE.matcher(line).results().map(MatchResult::group).toList();
      List<Integer> entries = numbers(values.get(7));
      SortedMap<Integer, Integer> m = new TreeMap<>();
      for (int i = 0; i < entries.size(); i += 2) {
        m.put(entries.get(i), entries.get(i + 1));
      }
      return new Row(
          Integer.parseInt(values.get(0)),
          number(values.get(1)),
          number(values.get(2)),
          number(values.get(3)),
          number(values.get(4)),
          values.get(5).equals("null") ? null : values.get(5),
          new TreeSet<>(numbers(values.get(6))),
          m);
    }

    private static @Nullable Integer number(String value) {
      return value.equals("null") ? null : Integer.valueOf(value);
    }

    private static List<Integer> numbers(String value) {
      return NUMBER.matcher(value).results().map(each -> Integer.valueOf(each.group())).toList();
    }

    List<Integer> key() {
      return c == null || d == null ? List.of(k) : List.of(k, c, d);
    }
  }

  private static final class Partition {
    final int key;
    @Nullable Integer s;

    /** The rows by {@code c * VALUES + d}. */
    final TreeMap<Integer, Cells> rows = new TreeMap<>();

    Partition(int key) {
      this.key = key;
    }

    /** Deletes the rows in a range of positions, and returns their keys. */
    List<List<Integer>> delete(int first, int end) {
      Map<Integer, Cells> deleted = rows.subMap(first, end);
      List<List<Integer>> keys =
          deleted.keySet().stream().map(at -> List.of(key, at / VALUES, at % VALUES)).toList();
      deleted.clear();
      return keys;
    }
  }

  private static final class Cells {
    /** An INSERT keeps a row alive without values. */
    boolean isInserted;

    @Nullable Integer v;
    @Nullable String w;
    final SortedSet<Integer> tags = new TreeSet<>();
    final SortedMap<Integer, Integer> m = new TreeMap<>();

    /** Makes a row large. No query selects it, but it keeps the row alive. */
    final TreeSet<Integer> bulk = new TreeSet<>();

    boolean isAlive() {
      return isInserted
          || !bulk.isEmpty()
          || v != null
          || w != null
          || !tags.isEmpty()
          || !m.isEmpty();
    }

    Row toRow(Partition partition, int position) {
      return new Row(
          partition.key,
          position / VALUES,
          position % VALUES,
          partition.s,
          v,
          w,
          new TreeSet<>(tags),
          new TreeMap<>(m));
    }
  }

  public TableModel(String table, Randomness random) {
    this.table = table;
    this.random = random;
    this.isDescending = random.nextInt(2) == 0;
  }

  public String creation() {
    return format(
        "CREATE TABLE $ (k int, c int, d int, s int STATIC, v int, w text, tags set<int>,"
            + " m map<int, int>, bulk set<int>, PRIMARY KEY (k, c, d))"
            + " WITH CLUSTERING ORDER BY (c %1$s, d %1$s)",
        isDescending ? "DESC" : "ASC");
  }

  public static long token(int key) {
    return Murmur3.token(ByteBuffer.allocate(Integer.BYTES).putInt(key).array());
  }

  /** Returns a copy of all rows, in the order of a full scan. */
  public List<Row> scan() {
    List<Row> rows = new ArrayList<>();
    for (Partition partition : partitions) {
      int before = rows.size();
      (isDescending ? partition.rows.descendingMap() : partition.rows)
          .forEach((position, cells) -> {
            if (cells.isAlive()) {
              rows.add(cells.toRow(partition, position));
            }
          });
      if (rows.size() == before && partition.s != null) {
        rows.add(
            new Row(
                partition.key,
                null,
                null,
                partition.s,
                null,
                null,
                new TreeSet<>(),
                new TreeMap<>()));
      }
    }
    rows.sort(Comparator.comparingLong(row -> token(row.k())));
    return rows;
  }

  /** Applies a random write to a partition. Its statement can be repeated. */
  public ModelWrite write(int key) {
    Partition partition = partitions.get(key);
    int c = random.nextInt(VALUES);
    int d = random.nextInt(VALUES);
    int ttl = TTL_SECONDS.get(random.nextInt(TTL_SECONDS.size()));
    int position = c * VALUES + d;
    int kind = random.nextInt(38);
    List<List<Integer>> staticRow = List.of(List.of(key));
    return switch (kind) {
      case 0 -> {
        partition.s = null;
        yield new ModelWrite(
            format("DELETE FROM $ WHERE k = %d", key),
            Stream.concat(staticRow.stream(), partition.delete(0, VALUES * VALUES).stream())
                .toList());
      }
      case 1 ->
          new ModelWrite(
              format("DELETE FROM $ WHERE k = %d AND c >= %d", key, c),
              partition.delete(c * VALUES, VALUES * VALUES));
      case 2 ->
          new ModelWrite(
              format("DELETE FROM $ WHERE k = %d AND c = %d AND d <= %d", key, c, d),
              partition.delete(c * VALUES, position + 1));
      case 3, 4 ->
          new ModelWrite(
              format("DELETE FROM $ WHERE k = %d AND c = %d AND d = %d", key, c, d),
              partition.delete(position, position + 1));
      case 5 -> {
        partition.s = null;
        yield new ModelWrite(format("DELETE s FROM $ WHERE k = %d", key), staticRow);
      }
      case 6, 7, 8 -> {
        partition.s = lasts(ttl) ? c : null;
        yield new ModelWrite(
            format("UPDATE $ USING TTL %d SET s = %d WHERE k = %d", ttl, c, key), staticRow);
      }
      case 20 -> new ModelWrite(manyRanges(key, c), List.of());
      default -> new ModelWrite(writeCells(kind, key, c, d, ttl), List.of(List.of(key, c, d)));
    };
  }

  private static boolean lasts(int ttl) {
    return ttl == 0 || ttl > READ_AHEAD_SECONDS;
  }

  private String writeCells(int kind, int key, int c, int d, int ttl) {
    boolean lasts = lasts(ttl);
    Cells cells = partitions.get(key).rows.computeIfAbsent(c * VALUES + d, _ -> new Cells());
    String row = format("k = %d AND c = %d AND d = %d", key, c, d);
    return switch (kind) {
      case 21, 22, 23, 24, 25 ->
          format("UPDATE $ USING TTL %d SET %s WHERE %s", ttl, changeBulk(cells, lasts), row);
      case 9, 10, 11, 12 -> format("DELETE %s FROM $ WHERE %s", deleteValue(cells), row);
      case 13, 14, 15, 16, 17, 18, 19 ->
          format(
              "INSERT INTO $ JSON '{\"k\": %d, \"c\": %d, \"d\": %d, %s}' DEFAULT UNSET USING TTL %d",
              key, c, d, insert(cells, lasts), ttl);
      default -> format("UPDATE $ USING TTL %d SET %s WHERE %s", ttl, update(cells, lasts), row);
    };
  }

  /** Deletes many ranges between the rows. */
  private String manyRanges(int key, int c) {
    int first = VALUES + random.nextInt(100);
    return IntStream.range(0, 20 + random.nextInt(30))
        .map(i -> first + 3 * i)
        .mapToObj(d ->
            format(
                "DELETE FROM $ WHERE k = %d AND c = %d AND d >= %d AND d <= %d;", key, c, d, d + 1))
        .collect(Collectors.joining(" ", "BEGIN UNLOGGED BATCH ", " APPLY BATCH"));
  }

  /** Adds or removes many elements, and returns the assignment. */
  private String changeBulk(Cells cells, boolean lasts) {
    int first = 20 * random.nextInt(VALUES);
    List<Integer> elements = IntStream.range(first, first + 40).boxed().toList();
    boolean adds = random.nextInt(2) == 0;
    elements.forEach(adds && lasts ? cells.bulk::add : cells.bulk::remove);
    return elements.stream()
        .map(String::valueOf)
        .collect(Collectors.joining(", ", "bulk = bulk " + (adds ? "+" : "-") + " {", "}"));
  }

  /** Deletes a column or an element, and returns its name. */
  private String deleteValue(Cells cells) {
    int element = random.nextInt(VALUES);
    return switch (random.nextInt(4)) {
      case 0 -> {
        cells.v = null;
        yield "v";
      }
      case 1 -> {
        cells.w = null;
        yield "w";
      }
      case 2 -> {
        cells.tags.clear();
        yield "tags";
      }
      default -> {
        cells.m.remove(element);
        yield "m[" + element + "]";
      }
    };
  }

  /** Replaces all regular columns, and returns them as members of a JSON object. */
  private String insert(Cells cells, boolean lasts) {
    int v = random.nextInt(VALUES);
    String w = WORDS.get(random.nextInt(WORDS.size()));
    int element = random.nextInt(VALUES);
    cells.isInserted = lasts;
    cells.v = lasts ? v : null;
    cells.w = lasts ? w : null;
    cells.tags.clear();
    cells.m.clear();
    if (lasts) {
      cells.tags.add(element);
      cells.m.put(element, v);
    }
    return format(
        "\"v\": %1$d, \"w\": \"%2$s\", \"tags\": [%3$d], \"m\": {\"%3$d\": %1$d}", v, w, element);
  }

  /** Changes a column or an element, and returns the assignment. An expired value is a deletion. */
  private String update(Cells cells, boolean lasts) {
    int value = random.nextInt(VALUES);
    int element = random.nextInt(VALUES);
    return switch (random.nextInt(6)) {
      case 0, 1 -> {
        cells.v = lasts ? value : null;
        yield "v = " + value;
      }
      case 2 -> {
        cells.w = lasts ? WORDS.get(value) : null;
        yield "w = '" + WORDS.get(value) + "'";
      }
      case 3 -> {
        cells.tags.remove(element);
        yield "tags = tags - {" + element + "}";
      }
      case 4 -> {
        cells.tags.remove(element);
        if (lasts) {
          cells.tags.add(element);
        }
        yield "tags = tags + {" + element + "}";
      }
      default -> {
        cells.m.compute(element, (key, old) -> lasts ? value : null);
        yield "m[" + element + "] = " + value;
      }
    };
  }

  /** Formats a statement. {@code $} stands for the table. */
  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private String format(String statement, Object... values) {
    return String.format(Locale.ROOT, statement, values).replace("$", table);
  }
}
