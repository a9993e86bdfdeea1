package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, one large row or partition can end a node, or cannot be repaired, moved, backed
 * up or deleted. Three real nodes with a heap of 256 MiB get a map of 1 GB and a partition of 2 GB.
 * Meanwhile a second client reads and writes a small table.
 *
 * <p>It needs the packaged launcher, 60 GB of disk and a quarter of an hour. {@code
 * -Dquorate.large.elements} sets a smaller number of elements.
 */
@Tag("manual")
class HugeRowsTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final int ELEMENTS = Integer.getInteger("quorate.large.elements", 100_000);
  private static final int VALUE_BYTES = 10_000;
  private static final int SLICE = 200;
  private static final int IN_FLIGHT = 32;

  @TempDir Path directory;

  private final long begunNanos = System.nanoTime();
  private final AtomicLong answers = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private volatile boolean isDone;
  private Session session;

  @Test
  void aHugeMapAndAHugePartitionPassAllOperations() throws Exception {
    try {
      up("--nodes", "3");
      session =
          Session.builder()
              .contactPoint(SUBNET.address(1))
              .requestTimeout(Duration.ofSeconds(30))
              .build();
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
      session.execute("CREATE TABLE k.map (k int PRIMARY KEY, m map<int, blob>, v int)");
      session.execute("CREATE TABLE k.wide (k int, c int, b blob, PRIMARY KEY (k, c))");
      session.execute("CREATE TABLE k.small (k int PRIMARY KEY, v int)");
      Thread second = Thread.ofPlatform().start(this::useSmallTable);
      operate();
      isDone = true;
      second.join();
      assertThat(failures).as("errors of the second client").isEmpty();
      for (int node = 1; node <= 4; node++) {
        assertThat(process(node)).as("node %d runs", node).isPresent();
      }
    } finally {
      isDone = true;
      if (session != null) {
        session.close();
      }
      quorate("down", "--dir", directory.toString());
    }
  }

  private void operate() throws Exception {
    write(0, ELEMENTS / 2);
    done("wrote the first half");
    ProcessHandle third = process(3).orElseThrow();
    nodetool(3, "drain");
    third.destroyForcibly();
    third.onExit().get();
    write(ELEMENTS / 2, ELEMENTS);
    session.execute("UPDATE k.map SET v = 7 WHERE k = 1");
    done("wrote the second half without node 3");
    readAll(ConsistencyLevel.QUORUM);
    assertThatThrownBy(() -> session.execute("SELECT * FROM k.map"))
        .hasMessageContaining("k.map where k = 1");
    done("read both in pieces");

    nodetool(1, "truncatehints", SUBNET.address(3));
    nodetool(2, "truncatehints", SUBNET.address(3));
    up("--node", "3");
    nodetool(3, "repair", "k");
    assertHasAll(3);
    done("repaired node 3");
    for (int node = 1; node <= 3; node++) {
      nodetool(node, "compact", "k");
    }
    done("compacted");

    nodetool(1, "backup", "b", "k");
    done("backed up");
    session.execute("TRUNCATE k.map");
    session.execute("TRUNCATE k.wide");
    nodetool(1, "restore", "b", "k.map");
    nodetool(1, "restore", "b", "k.wide");
    readAll(ConsistencyLevel.ALL);
    done("restored");

    up("--nodes", "4");
    session.execute(
        "ALTER KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 4}");
    while (nodetool(1, "cluster", "status").contains("WRITE_BOTH")) {
      Thread.sleep(3_000);
    }
    assertHasAll(4);
    done("node 4 fetched both");

    session.execute("DELETE FROM k.map WHERE k = 1");
    session.execute("DELETE FROM k.wide WHERE k = 1");
    assertThat(session.execute(quorum(Statement.of("SELECT * FROM k.map"))).first()).isNull();
    assertThat(session.execute(quorum(Statement.of("SELECT * FROM k.wide"))).first()).isNull();
    nodetool(1, "flush", "k");
    nodetool(1, "compact", "k");
    assertThat(diskBytes(1, "map") + diskBytes(1, "wide")).isLessThan(100_000);
    done("deleted");
  }

  /** Half of each value is random, so that its file is half as large. */
  private static ByteBuffer value(int key) {
    byte[] random = new byte[VALUE_BYTES / 2];
    new SplittableRandom(key).nextBytes(random);
    return ByteBuffer.wrap(Arrays.copyOf(random, VALUE_BYTES));
  }

  private void write(int from, int to) throws InterruptedException {
    PreparedStatement element = session.prepare("UPDATE k.map SET m[?] = ? WHERE k = 1");
    PreparedStatement row = session.prepare("INSERT INTO k.wide (k, c, b) VALUES (1, ?, ?)");
    Semaphore free = new Semaphore(IN_FLIGHT);
    for (int key = from; key < to; key++) {
      send(element.bind(key, value(key)), free);
      send(row.bind(2 * key, value(2 * key)), free);
      send(row.bind(2 * key + 1, value(2 * key + 1)), free);
    }
    free.acquire(IN_FLIGHT);
  }

  /** A client that writes faster than the disks is refused at times, and then writes again. */
  private void send(Statement write, Semaphore free) throws InterruptedException {
    free.acquire();
    repeat(quorum(write).idempotent(), free);
  }

  private void repeat(Statement write, Semaphore free) {
    var _ =
        session
            .executeAsync(write)
            .whenComplete((page, failure) -> {
              if (failure == null || isDone) {
                free.release();
              } else {
                System.out.println("repeating a write: " + failure.getMessage());
                CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS)
                    .execute(() -> repeat(write, free));
              }
            });
  }

  private static Statement quorum(Statement statement) {
    return statement.withConsistency(ConsistencyLevel.QUORUM);
  }

  private void readAll(ConsistencyLevel level) {
    PreparedStatement slice = session.prepare("SELECT v, m[?..?] AS part FROM k.map WHERE k = 1");
    PreparedStatement rows =
        session.prepare("SELECT c, b FROM k.wide WHERE k = 1 AND c >= ? AND c < ?");
    for (int first = 0; first < ELEMENTS; first += SLICE) {
      Row row =
          session.execute(slice.bind(first, first + SLICE - 1).withConsistency(level)).first();
      assertThat(row.getInt("v")).isEqualTo(7);
      Map<Integer, ByteBuffer> part = row.getMap("part", Integer.class, ByteBuffer.class);
      assertThat(part)
          .hasSize(SLICE)
          .allSatisfy((key, found) -> assertThat(found.equals(value(key))).isTrue());
      int next = 2 * first;
      for (Row each : session.execute(rows.bind(next, next + 2 * SLICE).withConsistency(level))) {
        assertThat(each.getInt("c") == next && value(next++).equals(each.getByteBuffer("b")))
            .isTrue();
      }
      assertThat(next).isEqualTo(2 * (first + SLICE));
    }
  }

  /** Checks the files of a node, because a read would repair what it lacks. */
  private void assertHasAll(int node) throws Exception {
    nodetool(node, "flush", "k");
    assertThat(diskBytes(node, "map")).isGreaterThan((long) ELEMENTS * VALUE_BYTES / 2);
    assertThat(diskBytes(node, "wide")).isGreaterThan((long) ELEMENTS * VALUE_BYTES);
  }

  private long diskBytes(int node, String table) throws IOException {
    UUID id =
        session
            .execute(
                "SELECT id FROM system_schema.tables WHERE keyspace_name = 'k' AND table_name = ?",
                table)
            .first()
            .getUuid("id");
    try (Stream<Path> files = Files.walk(directory.resolve("node" + node))) {
      return files
          .filter(file ->
              file.toString()
                  .replace("-", "")
                  .contains("/tables/" + id.toString().replace("-", "")))
          .mapToLong(file -> file.toString().endsWith(".sst") ? file.toFile().length() : 0)
          .sum();
    }
  }

  private void useSmallTable() {
    try (Session own = Session.builder().contactPoint(SUBNET.address(1)).build()) {
      for (int i = 0; !isDone; i++) {
        long beforeNanos = System.nanoTime();
        try {
          own.execute(
              quorum(Statement.of("INSERT INTO k.small (k, v) VALUES (?, ?)", i % 100, i))
                  .idempotent());
          own.execute(
              quorum(Statement.of("SELECT v FROM k.small WHERE k = ?", i % 100)).idempotent());
          answers.addAndGet(2);
        } catch (RuntimeException e) {
          failures.add(seconds() + " s: " + e);
        }
        slowestNanos.accumulateAndGet(System.nanoTime() - beforeNanos, Math::max);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
  }

  private void done(String step) {
    System.out.printf(
        "%4d s  %s; second client: %d answers, slowest write and read %d ms, errors %s%n",
        seconds(), step, answers.getAndSet(0), slowestNanos.getAndSet(0) / 1_000_000, failures);
  }

  private Optional<ProcessHandle> process(int node) throws IOException {
    return ProcessHandle.of(
        Long.parseLong(Files.readString(directory.resolve("node" + node + "/pid")).trim()));
  }

  private void up(String option, String value) throws Exception {
    quorate(
        "up",
        "--dir",
        directory.toString(),
        "--heap",
        "256m",
        "--address",
        SUBNET.address(1),
        option,
        value);
  }

  private static String nodetool(int node, String... command) throws Exception {
    return quorate(
        Stream.concat(Stream.of("nodetool", "-h", SUBNET.address(node)), Stream.of(command))
            .toArray(String[]::new));
  }

  private static String quorate(String... arguments) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            Stream.concat(Stream.of("../../quorate"), Stream.of(arguments)).toList());
    builder.environment().put("QUORATE_NO_BUILD", "1");
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", String.join(" ", arguments), output).isZero();
    return output;
  }
}
