package io.quorate.lab.bench;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the statement of each operation: 16-byte keys, values of a given size, prepared
 * statements. Safe for concurrent use.
 *
 * <p>Every write has a different value. With a few repeated values, servers that compress large
 * chunks would look better than they are.
 */
final class BenchWorkload {
  /** The type of operations. */
  enum Kind {
    WRITE,
    READ,
    /** Reads and writes with equal probability. */
    MIXED,
    /** Reads several rows of one partition. */
    SLICE,
    /** Reads the table of {@link #WRITE} from its start to its end, a range of tokens at a time. */
    SCAN,
    /** Updates a row with {@code IF EXISTS}. */
    CONDITIONAL,
    /** Adds 1 to a counter. */
    COUNTER,
    /** Writes rows with a tag, which may have an index. Ten keys have the same tag. */
    TAGGED,
    /** Reads the ten rows with a tag through the index. */
    SEARCH
  }

  /** The secondary index on the tags. Each choice has a table of its own. */
  enum Index {
    SAI,
    PLAIN,
    NONE;

    String table(String keyspace) {
      return keyspace + ".tagged_" + name().toLowerCase(Locale.ROOT);
    }
  }

  private static final int ROWS_PER_TAG = 10;

  private static final int KEY_BYTES = 16;

  private final Kind kind;
  private final KeyChooser keys;
  private final ConsistencyLevel level;
  private final int sliceRows;
  private final int valueBytes;
  private final int randomBytes;

  /** Writes the rows that exist before the measurement. */
  private final PreparedStatement load;

  private final PreparedStatement write;
  private final PreparedStatement read;

  BenchWorkload(
      Kind kind,
      KeyChooser keys,
      ConsistencyLevel level,
      int valueBytes,
      int compressiblePercent,
      int sliceRows,
      String keyspace,
      Index index,
      Session session) {
    this.kind = kind;
    this.keys = keys;
    this.level = level;
    this.sliceRows = sliceRows;
    this.valueBytes = valueBytes;
    this.randomBytes = valueBytes - (int) ((long) valueBytes * compressiblePercent / 100);
    this.load = session.prepare(loadText(kind, keyspace, index));
    this.write =
        kind == Kind.CONDITIONAL
            ? session.prepare("UPDATE " + keyspace + ".rows SET value = ? WHERE key = ? IF EXISTS")
            : load;
    this.read = session.prepare(readText(kind, keyspace, index, sliceRows));
  }

  private static String loadText(Kind kind, String keyspace, Index index) {
    return switch (kind) {
      case SLICE -> "INSERT INTO " + keyspace + ".slices (key, seq, value) VALUES (?, ?, ?)";
      case COUNTER -> "UPDATE " + keyspace + ".counters SET n = n + 1 WHERE key = ?";
      case TAGGED, SEARCH ->
          "INSERT INTO " + index.table(keyspace) + " (key, tag, value) VALUES (?, ?, ?)";
      default -> "INSERT INTO " + keyspace + ".rows (key, value) VALUES (?, ?)";
    };
  }

  private static String readText(Kind kind, String keyspace, Index index, int sliceRows) {
    return switch (kind) {
      case SLICE ->
          "SELECT seq, value FROM " + keyspace + ".slices WHERE key = ? LIMIT " + sliceRows;
      case SCAN ->
          "SELECT key, value FROM " + keyspace + ".rows WHERE token(key) > ? AND token(key) <= ?";
      case COUNTER -> "SELECT n FROM " + keyspace + ".counters WHERE key = ?";
      case SEARCH ->
          "SELECT key, value FROM "
              + index.table(keyspace)
              + " WHERE tag = ?"
              + (index == Index.NONE ? " ALLOW FILTERING" : "");
      default -> "SELECT value FROM " + keyspace + ".rows WHERE key = ?";
    };
  }

  /** Creates the keyspace and the tables if they do not exist. */
  static void createSchema(Session session, String keyspace, int replication) {
    createKeyspace(session, keyspace, replication);
    changeSchema(
        session,
        "CREATE TABLE IF NOT EXISTS " + keyspace + ".rows (key blob PRIMARY KEY, value blob)");
    changeSchema(
        session,
        "CREATE TABLE IF NOT EXISTS "
            + keyspace
            + ".slices (key blob, seq int, value blob, PRIMARY KEY (key, seq))");
    changeSchema(
        session,
        "CREATE TABLE IF NOT EXISTS " + keyspace + ".counters (key blob PRIMARY KEY, n counter)");
  }

  static void createKeyspace(Session session, String keyspace, int replication) {
    changeSchema(
        session,
        "CREATE KEYSPACE IF NOT EXISTS %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %s}"
            .formatted(keyspace, replication));
    // The default, 1, stands for any factor: it need not be repeated in each run.
    if (replication > 1
        && !session
            .execute(
                "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = '%s'"
                    .formatted(keyspace))
            .rows()
            .stream()
            .map(row -> row.getMap("replication", String.class, String.class))
            .allMatch(options -> options.containsValue(String.valueOf(replication)))) {
      throw new CommandFailed(
          "the keyspace %s has another replication factor: choose another --keyspace"
              .formatted(keyspace));
    }
  }

  private static UUID schemaVersion(Session node) {
    return Objects.requireNonNull(
        node.execute("SELECT schema_version FROM system.local WHERE key = 'local'")
            .rows()
            .getFirst()
            .getUuid("schema_version"));
  }

  /** Changes the schema, and waits until the nodes agree on it. Cassandra answers before that. */
  static void changeSchema(Session session, String cql) {
    session.execute(cql);
    // The driver sends statements without a key to the nodes in turn.
    awaitAgreement(
        cql,
        () ->
            Stream.generate(() -> schemaVersion(session))
                .limit(2L * session.nodes().size())
                .distinct()
                .count());
  }

  /** Waits until the nodes have only one version of the schema after a change. */
  static void awaitAgreement(String cql, LongSupplier versions) {
    if (!Pause.until(TimeUnit.MINUTES.toNanos(1), () -> versions.getAsLong() <= 1)) {
      throw new CommandFailed("the nodes do not agree on the schema after " + cql);
    }
  }

  /** Creates the table with tags and its index if they do not exist. */
  static void createTagged(Session session, String keyspace, Index index) {
    String table = index.table(keyspace);
    changeSchema(
        session,
        "CREATE TABLE IF NOT EXISTS " + table + " (key blob PRIMARY KEY, tag text, value blob)");
    if (index != Index.NONE) {
      String using = index == Index.SAI ? " USING 'sai'" : "";
      changeSchema(session, "CREATE INDEX IF NOT EXISTS ON " + table + " (tag)" + using);
    }
  }

  /** Returns the number of writes that fill the tables. */
  static long loadCount(Kind kind, long keyCount, int sliceRows) {
    return kind == Kind.SLICE ? keyCount * sliceRows : keyCount;
  }

  /** Returns the write number {@code index} of those that fill the tables. */
  Statement load(long index) {
    byte[] value = value(new SplittableRandom(index), valueBytes, randomBytes);
    return switch (kind) {
      case SLICE -> {
        byte[] sequence = ByteBuffer.allocate(4).putInt((int) (index % sliceRows)).array();
        yield bind(load, keyBytes(index / sliceRows), sequence, value).idempotent();
      }
      case COUNTER -> increment(index);
      case TAGGED, SEARCH -> tagged(index, value);
      default -> bind(load, keyBytes(index), value).idempotent();
    };
  }

  /** Returns the operation with a number. All but those of a scan are random. */
  Statement next(long number, RandomGenerator random) {
    long key = keys.next(random);
    return switch (kind) {
      case READ, SLICE -> read(key);
      case SCAN -> scan(number);
      case WRITE -> write(key, random);
      case MIXED -> random.nextBoolean() ? write(key, random) : read(key);
      case CONDITIONAL -> bind(write, value(random, valueBytes, randomBytes), keyBytes(key));
      case COUNTER -> increment(key);
      case TAGGED -> tagged(key, value(random, valueBytes, randomBytes));
      case SEARCH -> bind(read, tag(key)).withPageSize(-1).idempotent();
    };
  }

  private Statement tagged(long key, byte[] value) {
    return bind(load, keyBytes(key), tag(key), value).idempotent();
  }

  private static byte[] tag(long key) {
    return ("tag-" + key / ROWS_PER_TAG).getBytes(StandardCharsets.US_ASCII);
  }

  private Statement read(long key) {
    return bind(read, keyBytes(key)).withPageSize(-1).idempotent();
  }

  private Statement scan(long number) {
    long ranges = Math.ceilDiv(keys.count(), sliceRows);
    long range = number % ranges;
    return bind(read, boundary(range, ranges), boundary(range + 1, ranges))
        .withPageSize(-1)
        .idempotent();
  }

  /** Returns the token after which one of some equal ranges begins. */
  static byte[] boundary(long range, long ranges) {
    long token =
        range == ranges ? Long.MAX_VALUE : Long.MIN_VALUE + Long.divideUnsigned(-1, ranges) * range;
    return ByteBuffer.allocate(Long.BYTES).putLong(token).array();
  }

  private Statement write(long key, RandomGenerator random) {
    return bind(write, keyBytes(key), value(random, valueBytes, randomBytes)).idempotent();
  }

  private Statement increment(long key) {
    return bind(load, keyBytes(key));
  }

  private Statement bind(PreparedStatement statement, byte[]... values) {
    return statement.bindEncoded(Arrays.<byte @Nullable []>asList(values)).withConsistency(level);
  }

  /** Returns random bytes followed by one repeated byte. */
  static byte[] value(RandomGenerator random, int valueBytes, int randomBytes) {
    byte[] value = new byte[valueBytes];
    if (randomBytes == valueBytes) {
      random.nextBytes(value);
      return value;
    }
    byte[] drawn = new byte[randomBytes];
    random.nextBytes(drawn);
    System.arraycopy(drawn, 0, value, 0, randomBytes);
    Arrays.fill(value, randomBytes, valueBytes, (byte) 'x');
    return value;
  }

  /** Encodes a key as a hash of its number, followed by the number. */
  static byte[] keyBytes(long key) {
    return ByteBuffer.allocate(KEY_BYTES).putLong(KeyChooser.scatter(key + 1)).putLong(key).array();
  }
}
