package io.quorate.lab.bench;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The tables of the suite and their rows. Rows are numbered from 0, and a number determines the
 * key.
 *
 * <p>Shapes that write have tables of their own. So a read finds the same data on both servers,
 * however much each of them has written. Only the YCSB mixes read and write one table.
 */
enum SuiteTable {
  PAIRS(Columns.PAIR),
  USERS(Columns.USER),
  EVENTS(Columns.EVENT),
  FILES(Columns.PAIR),
  TAGGED(Columns.TAG),
  VIEWED(Columns.TAG),
  LOCKS(Columns.PAIR),
  YCSB(
      "key text PRIMARY KEY, field0 text, field1 text, field2 text, field3 text, field4 text,"
          + " field5 text, field6 text, field7 text, field8 text, field9 text"),
  NEW_PAIRS(Columns.PAIR),
  NEW_USERS(Columns.USER),
  NEW_EVENTS(Columns.EVENT),
  NEW_FILES(Columns.PAIR),
  NEW_TAGGED(Columns.TAG),
  NEW_VIEWED(Columns.TAG),
  COUNTERS("key uuid PRIMARY KEY, n counter");

  private static final class Columns {
    static final String PAIR = "key uuid PRIMARY KEY, value blob";
    static final String TAG = "key uuid PRIMARY KEY, tag bigint, value blob";
    static final String USER =
        "key uuid PRIMARY KEY, name text, email text, city text, bucket int, visits bigint,"
            + " score double, active boolean, created timestamp, tags set<text>,"
            + " settings map<text, text>, history list<int>";
    static final String EVENT = "key uuid, seq int, value blob, PRIMARY KEY (key, seq)";
  }

  static final int VALUE_BYTES = 100;
  static final int FILE_BYTES = 100_000;
  static final int BUCKETS = 1_000;
  static final int PARTITION_ROWS = 1_000;
  static final int BATCH_ROWS = 50;
  static final int ROWS_PER_TAG = 10;

  /** Values are cut from these, which costs the client less than drawing each byte. */
  private static final byte[] NOISE = new byte[1 << 20];

  private static final String LETTERS =
      new SplittableRandom(1)
          .ints(NOISE.length, 'a', 'z' + 1)
          .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
          .toString();

  static {
    new SplittableRandom(1).nextBytes(NOISE);
  }

  private final String columns;

  /** The statement that writes all columns of a row. */
  final String insert;

  SuiteTable(String columns) {
    this.columns = columns;
    List<String> names =
        Pattern.compile("(?:^|, )([a-z]\\w*) ")
            .matcher(columns)
            .results()
            .map(each -> each.group(1))
            .toList();
    this.insert =
        "INSERT INTO %s (%s) VALUES (?%s)"
            .formatted(this, String.join(", ", names), ", ?".repeat(names.size() - 1));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the statements that create the table, in place of an earlier one. */
  List<String> schema() {
    String drop = "DROP TABLE IF EXISTS " + this;
    String create = "CREATE TABLE " + this + " (" + columns + ")";
    return switch (this) {
      case TAGGED -> List.of(drop, create, "CREATE INDEX ON tagged (tag) USING 'sai'");
      case VIEWED, NEW_VIEWED ->
          List.of(
              "DROP MATERIALIZED VIEW IF EXISTS " + this + "_by_tag",
              drop,
              create,
              ("CREATE MATERIALIZED VIEW %s_by_tag AS SELECT * FROM %1$s"
                      + " WHERE tag IS NOT NULL AND key IS NOT NULL PRIMARY KEY (tag, key)")
                  .formatted(this));
      default -> List.of(drop, create);
    };
  }

  /** Returns the number of calls of {@link #load} that fill the table, for {@code --rows}. */
  long loads(long rows) {
    return switch (this) {
      case PAIRS, USERS, TAGGED, VIEWED, YCSB -> rows;
      case EVENTS -> rows / BATCH_ROWS;
      case LOCKS -> rows / 10;
      case FILES -> rows / 100;
      case NEW_PAIRS, NEW_USERS, NEW_EVENTS, NEW_FILES, NEW_TAGGED, NEW_VIEWED, COUNTERS -> 0;
    };
  }

  /** Writes the row with this number; in {@link #EVENTS}, the batch with this number. */
  CompletionStage<?> load(ApacheClient client, long number, RandomGenerator random) {
    UUID key = key(number);
    ApacheClient.Answer answer =
        switch (this) {
          case PAIRS, LOCKS -> client.send(insert, key, value(random));
          case FILES -> client.send(insert, key, bytes(FILE_BYTES, random));
          case USERS -> client.send(insert, user(number, random));
          case EVENTS -> client.sendBatch(false, insert, events(number, random));
          case TAGGED, VIEWED -> client.send(insert, key, number / ROWS_PER_TAG, value(random));
          case YCSB ->
              client.send(
                  insert,
                  IntStream.rangeClosed(0, 10)
                      .mapToObj(i -> i == 0 ? ycsbKey(number) : text(VALUE_BYTES, random))
                      .toArray());
          case NEW_PAIRS, NEW_USERS, NEW_EVENTS, NEW_FILES, NEW_TAGGED, NEW_VIEWED, COUNTERS ->
              throw new IllegalStateException(this + " starts empty");
        };
    return answer.applied();
  }

  static UUID key(long number) {
    return new UUID(KeyChooser.scatter(number), number);
  }

  static String ycsbKey(long number) {
    return "user" + Long.toUnsignedString(KeyChooser.scatter(number));
  }

  /** Returns the values of a row of {@link #USERS}. */
  static Object[] user(long number, RandomGenerator random) {
    return new Object[] {
      key(number),
      text(16, random),
      text(12, random) + "@example.com",
      text(10, random),
      Math.floorMod(number, BUCKETS),
      random.nextLong(100_000),
      random.nextDouble(),
      random.nextBoolean(),
      Instant.ofEpochMilli(random.nextLong(1L << 41)),
      Set.of(text(5, random), text(6, random), text(7, random)),
      Map.of("language", text(2, random), "theme", text(5, random), "zone", text(12, random)),
      List.of(random.nextInt(), random.nextInt(), random.nextInt())
    };
  }

  /** Returns the rows of a batch. They are consecutive rows of one partition. */
  static List<Object[]> events(long batch, RandomGenerator random) {
    return LongStream.range(batch * BATCH_ROWS, (batch + 1) * BATCH_ROWS)
        .mapToObj(row ->
            new Object[] {key(row / PARTITION_ROWS), (int) (row % PARTITION_ROWS), value(random)})
        .toList();
  }

  static ByteBuffer value(RandomGenerator random) {
    return bytes(VALUE_BYTES, random);
  }

  static ByteBuffer bytes(int length, RandomGenerator random) {
    return ByteBuffer.wrap(NOISE, random.nextInt(NOISE.length - length), length);
  }

  static String text(int length, RandomGenerator random) {
    int start = random.nextInt(LETTERS.length() - length);
    return LETTERS.substring(start, start + length);
  }
}
