package io.quorate.lab.bench;

import static io.quorate.lab.bench.SuiteTable.BUCKETS;
import static io.quorate.lab.bench.SuiteTable.COUNTERS;
import static io.quorate.lab.bench.SuiteTable.EVENTS;
import static io.quorate.lab.bench.SuiteTable.FILES;
import static io.quorate.lab.bench.SuiteTable.FILE_BYTES;
import static io.quorate.lab.bench.SuiteTable.LOCKS;
import static io.quorate.lab.bench.SuiteTable.NEW_EVENTS;
import static io.quorate.lab.bench.SuiteTable.NEW_FILES;
import static io.quorate.lab.bench.SuiteTable.NEW_PAIRS;
import static io.quorate.lab.bench.SuiteTable.NEW_TAGGED;
import static io.quorate.lab.bench.SuiteTable.NEW_USERS;
import static io.quorate.lab.bench.SuiteTable.NEW_VIEWED;
import static io.quorate.lab.bench.SuiteTable.PAIRS;
import static io.quorate.lab.bench.SuiteTable.PARTITION_ROWS;
import static io.quorate.lab.bench.SuiteTable.ROWS_PER_TAG;
import static io.quorate.lab.bench.SuiteTable.TAGGED;
import static io.quorate.lab.bench.SuiteTable.USERS;
import static io.quorate.lab.bench.SuiteTable.VIEWED;
import static io.quorate.lab.bench.SuiteTable.YCSB;
import static io.quorate.lab.bench.SuiteTable.bytes;
import static io.quorate.lab.bench.SuiteTable.events;
import static io.quorate.lab.bench.SuiteTable.key;
import static io.quorate.lab.bench.SuiteTable.text;
import static io.quorate.lab.bench.SuiteTable.user;
import static io.quorate.lab.bench.SuiteTable.value;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongBinaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A shape of statement that the suite measures, with the answer that it expects. */
enum SuiteShape {
  READ(PAIRS, 64, "a value of 100 bytes by its key"),
  WRITE(NEW_PAIRS, 64, "a new key with a value of 100 bytes"),
  ROW_READ(USERS, 64, "12 columns with a set, a map and a list"),
  ROW_INSERT(NEW_USERS, 64, "12 columns with a set, a map and a list"),
  LITERAL_READ(USERS, 64, "4 columns, not prepared"),
  LITERAL_INSERT(NEW_USERS, 64, "5 columns as literals, not prepared"),
  JSON_READ(USERS, 64, "SELECT JSON of 12 columns"),
  JSON_INSERT(NEW_USERS, 64, "INSERT JSON of 8 columns"),
  COLLECTION(NEW_USERS, 64, "adds an element to a set and to a map"),
  DELETE(NEW_PAIRS, 64, "deletes a partition"),
  COUNTER(COUNTERS, 64, "adds 1 to a counter"),
  CONDITIONAL(LOCKS, 32, "UPDATE ... IF EXISTS, without contention"),
  BATCH(NEW_EVENTS, 16, "unlogged, 50 rows of one partition, with a TTL"),
  LOGGED_BATCH(NEW_PAIRS, 32, "3 partitions"),
  SLICE(EVENTS, 16, "100 rows of a partition of 1,000"),
  REVERSED_SLICE(EVENTS, 16, "100 rows of a partition of 1,000, descending"),
  IN(PAIRS, 16, "10 partitions by their keys"),
  COUNT(EVENTS, 16, "count(*) of a partition of 1,000 rows"),
  INDEX(TAGGED, 16, "10 rows through a storage-attached index"),
  LARGE_READ(FILES, 4, "a value of 100 kB"),
  LARGE_WRITE(NEW_FILES, 4, "a value of 100 kB that does not compress"),
  SCAN(USERS, 1, "4 of 12 columns of the whole table"),
  SCAN_FILTER(USERS, 1, "ALLOW FILTERING that keeps 1 row of 1,000"),
  SCAN_COUNT(USERS, 1, "count(*) of the whole table"),
  YCSB_A(YCSB, 64, "50% reads, 50% updates"),
  YCSB_B(YCSB, 64, "95% reads, 5% updates"),
  YCSB_C(YCSB, 64, "only reads"),
  YCSB_D(YCSB, 64, "95% reads of the latest rows, 5% inserts"),
  YCSB_E(YCSB, 16, "95% scans of up to 100 rows, 5% inserts"),
  YCSB_F(YCSB, 64, "50% reads, 50% read-modify-writes"),
  VIEW_READ(VIEWED, 16, "10 rows of a partition of a materialized view"),
  VIEW_WRITE(NEW_VIEWED, 64, "a new row of a table with one view"),
  NO_VIEW_WRITE(NEW_TAGGED, 64, "the same without the view"),
  TXN_1(LOCKS, 8, "a transaction that reads and writes 1 partition"),
  TXN_2(LOCKS, 8, "the same with 2 partitions"),
  TXN_10(LOCKS, 8, "the same with 10 partitions"),
  HOT_IF(LOCKS, 64, "UPDATE ... IF EXISTS, always of the same row"),
  HOT_TXN(LOCKS, 64, "txn-2, in which one row is always the same");

  private static final int SLICE_ROWS = 100;
  private static final int IN_KEYS = 10;
  private static final String SLICE_FROM =
      "SELECT seq, value FROM events WHERE key = ? AND seq >= ? LIMIT " + SLICE_ROWS;
  private static final String SLICE_BELOW =
      "SELECT seq, value FROM events WHERE key = ? AND seq < ? ORDER BY seq DESC LIMIT "
          + SLICE_ROWS;
  private static final String FILTER =
      "SELECT key, name FROM users WHERE bucket = ? ALLOW FILTERING";

  final SuiteTable table;
  final int inFlight;
  final String description;

  SuiteShape(SuiteTable table, int inFlight, String description) {
    this.table = table;
    this.inFlight = inFlight;
    this.description = description;
  }

  /** Returns the name on the command line, such as {@code row-read}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns whether a request reads the whole table. Each partition then counts as an operation.
   */
  boolean isScan() {
    return this == SCAN || this == SCAN_FILTER || this == SCAN_COUNT;
  }

  /**
   * Returns whether the shape runs only if it is named. Cassandra 5 refuses views by default, and
   * has no transactions.
   */
  boolean isOnRequest() {
    return compareTo(VIEW_READ) >= 0;
  }

  /** Returns the requests of this shape, for tables that were loaded with {@code rows}. */
  LoadGenerator.Source requests(ApacheClient client, long rows, YcsbMixes ycsb) {
    long loaded = table.loads(rows);
    return switch (this) {
      case TXN_1 -> transaction(client, 1, (number, _) -> number % loaded);
      case TXN_2 -> transaction(client, 2, (number, part) -> (2 * number + part) % loaded);
      case TXN_10 -> transaction(client, 10, (number, part) -> (10 * number + part) % loaded);
      case HOT_TXN -> transaction(client, 2, (number, part) -> part * (1 + number % (loaded - 1)));
      case YCSB_A -> mix(50, ycsb::read, ycsb::update);
      case YCSB_B -> mix(95, ycsb::read, ycsb::update);
      case YCSB_C -> (_, random) -> ycsb.read(random);
      case YCSB_D -> mix(95, ycsb::readLatest, ycsb::insert);
      case YCSB_E -> mix(95, ycsb::scan, ycsb::insert);
      case YCSB_F -> mix(50, ycsb::read, ycsb::readModifyWrite);
      default -> (number, random) -> send(client, rows, number, random);
    };
  }

  /** Sends the only statement of a request, and checks its answer. */
  private CompletionStage<?> send(
      ApacheClient client, long rows, long number, RandomGenerator random) {
    long partitions =
        table == FILES ? table.loads(rows) : table == EVENTS ? rows / PARTITION_ROWS : rows;
    UUID key = anyKey(partitions, random);
    return switch (this) {
      case READ -> client.send("SELECT value FROM pairs WHERE key = ?", key).rows(1);
      case LARGE_READ -> client.send("SELECT value FROM files WHERE key = ?", key).rows(1);
      case ROW_READ -> client.send("SELECT * FROM users WHERE key = ?", key).rows(1);
      case JSON_READ -> client.send("SELECT JSON * FROM users WHERE key = ?", key).rows(1);
      case LITERAL_READ ->
          client
              .sendUnprepared("SELECT name, email, city, visits FROM users WHERE key = " + key)
              .rows(1);
      case SLICE ->
          client
              .send(SLICE_FROM, key, random.nextInt(PARTITION_ROWS - SLICE_ROWS))
              .rows(SLICE_ROWS);
      case REVERSED_SLICE ->
          client
              .send(SLICE_BELOW, key, random.nextInt(SLICE_ROWS, PARTITION_ROWS))
              .rows(SLICE_ROWS);
      case IN ->
          client
              .send("SELECT key, value FROM pairs WHERE key IN ?", distinctKeys(rows, random))
              .rows(IN_KEYS);
      case COUNT ->
          client.send("SELECT count(*) FROM events WHERE key = ?", key).count(PARTITION_ROWS);
      case INDEX -> byTag(client, "SELECT key, value FROM tagged WHERE tag = ?", rows, random);
      case VIEW_READ ->
          byTag(client, "SELECT key, value FROM viewed_by_tag WHERE tag = ?", rows, random);
      case SCAN -> client.send("SELECT key, name, visits, score FROM users").rows(rows);
      case SCAN_FILTER -> client.send(FILTER, random.nextInt(BUCKETS)).rows(rows / BUCKETS);
      case SCAN_COUNT -> client.send("SELECT count(*) FROM users").count(rows);
      default -> write(client, rows, number, random).applied();
    };
  }

  private ApacheClient.Answer write(
      ApacheClient client, long rows, long number, RandomGenerator random) {
    return switch (this) {
      case WRITE -> client.send(table.insert, newKey(random), value(random));
      case ROW_INSERT -> client.send(table.insert, user(random.nextLong(), random));
      case LITERAL_INSERT -> client.sendUnprepared(literalInsert(random));
      case JSON_INSERT -> client.send("INSERT INTO new_users JSON ?", jsonUser(random));
      case COLLECTION ->
          client.send(
              "UPDATE new_users SET tags = tags + ?, settings = settings + ? WHERE key = ?",
              Set.of(text(1, random)),
              Map.of(text(1, random), text(12, random)),
              anyKey(rows, random));
      case DELETE -> client.send("DELETE FROM new_pairs WHERE key = ?", newKey(random));
      case COUNTER ->
          client.send("UPDATE counters SET n = n + 1 WHERE key = ?", anyKey(rows, random));
      case CONDITIONAL, HOT_IF ->
          // Consecutive keys, so that the requests in flight do not contend.
          client.send(
              "UPDATE locks SET value = ? WHERE key = ? IF EXISTS",
              value(random),
              key(this == HOT_IF ? 0 : number % table.loads(rows)));
      case BATCH ->
          client.sendBatch(
              false, table.insert + " USING TTL 86400", events(random.nextLong(1L << 48), random));
      case LOGGED_BATCH ->
          client.sendBatch(
              true,
              table.insert,
              Stream.generate(() -> new Object[] {newKey(random), value(random)})
                  .limit(3)
                  .toList());
      case VIEW_WRITE, NO_VIEW_WRITE ->
          client.send(table.insert, newKey(random), random.nextLong(rows), value(random));
      case LARGE_WRITE ->
          // Overwrites, so that repeated runs do not fill the disk.
          client.send(table.insert, anyKey(rows / 10, random), bytes(FILE_BYTES, random));
      default -> throw new IllegalStateException(this + " is not a write");
    };
  }

  /**
   * Returns transactions that replace the values of some rows if all of them exist. A row that does
   * not exist gives a null in the answer.
   *
   * @param row gives the number of a row from the numbers of the request and of the partition
   */
  private static LoadGenerator.Source transaction(
      ApacheClient client, int partitions, LongBinaryOperator row) {
    StringBuilder reads = new StringBuilder();
    StringJoiner results = new StringJoiner(", ");
    StringJoiner conditions = new StringJoiner(" AND ");
    for (int part = 0; part < partitions; part++) {
      reads.append("LET r%d = (SELECT * FROM locks WHERE key = ?); ".formatted(part));
      results.add("r" + part + ".value");
      conditions.add("r" + part + " IS NOT NULL");
    }
    String cql =
        "BEGIN TRANSACTION %sSELECT %s; IF %s THEN %sEND IF COMMIT TRANSACTION"
            .formatted(
                reads,
                results,
                conditions,
                "UPDATE locks SET value = ? WHERE key = ?; ".repeat(partitions));
    return (number, random) -> {
      Object[] values = new Object[3 * partitions];
      for (int part = 0; part < partitions; part++) {
        values[part] = key(row.applyAsLong(number, part));
        values[partitions + 2 * part] = value(random);
        values[partitions + 2 * part + 1] = values[part];
      }
      return client.send(cql, values).rows(1);
    };
  }

  private static CompletionStage<?> byTag(
      ApacheClient client, String cql, long rows, RandomGenerator random) {
    return client.send(cql, random.nextLong(rows / ROWS_PER_TAG)).rows(ROWS_PER_TAG);
  }

  private interface Operation {
    CompletionStage<?> send(RandomGenerator random);
  }

  private static LoadGenerator.Source mix(int firstPercent, Operation first, Operation second) {
    return (_, random) -> (random.nextInt(100) < firstPercent ? first : second).send(random);
  }

  private static UUID anyKey(long count, RandomGenerator random) {
    return key(random.nextLong(count));
  }

  private static UUID newKey(RandomGenerator random) {
    return key(random.nextLong());
  }

  private static List<UUID> distinctKeys(long count, RandomGenerator random) {
    return random.longs(0, count).distinct().limit(IN_KEYS).mapToObj(SuiteTable::key).toList();
  }

  private static String literalInsert(RandomGenerator random) {
    return "INSERT INTO new_users (key, name, city, visits, active) VALUES (%s, '%s', '%s', %s, %s)"
        .formatted(
            newKey(random),
            text(16, random),
            text(10, random),
            random.nextInt(100_000),
            random.nextBoolean());
  }

  private static String jsonUser(RandomGenerator random) {
    return """
    {"key": "%s", "name": "%s", "city": "%s", "visits": %s, "active": true, "tags": ["a", "b"], \
    "settings": {"theme": "%s"}, "history": [1, 2, 3]}\
    """
        .formatted(
            newKey(random),
            text(16, random),
            text(10, random),
            random.nextInt(100_000),
            text(5, random));
  }
}
