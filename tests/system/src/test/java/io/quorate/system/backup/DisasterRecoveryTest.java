package io.quorate.system.backup;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.Bucket;
import io.quorate.environment.real.SeaweedFs;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a destroyed cluster cannot be brought back from its bucket and its keys, or lacks
 * writes or roles afterwards.
 */
@Tag("soak")
class DisasterRecoveryTest {
  private static final Subnet OLD = Subnet.reserve();
  private static final Subnet NEW = Subnet.reserve();

  @TempDir Path directory;

  private final List<ForkedNode> nodes = new ArrayList<>();

  /** The time at which each row was sent, and that at which it was acknowledged. */
  private final Map<Integer, Instant> sent = new ConcurrentHashMap<>();

  private final Map<Integer, Instant> acknowledged = new ConcurrentHashMap<>();
  private volatile boolean isWriting = true;

  @AfterEach
  void killAll() {
    isWriting = false;
    nodes.forEach(ForkedNode::kill);
    nodes.clear();
  }

  @Test
  void twoNodesAreRestoredToTheSecondBeforeADrop() throws Exception {
    try (SeaweedFs server = new SeaweedFs(directory.resolve("s3"))) {
      Bucket bucket = server.bucket("shop");
      Instant time;
      Contents expected;
      start(OLD, 3, bucket);
      try (Session session = connect(OLD, "admin", password(OLD))) {
        tool(OLD, "settings", "set", "commitlog_archive_interval", "1s");
        EveryFeature.run(session, EveryFeature.SCHEMA, ALL);
        EveryFeature.write(session, 0, 3, ALL);
        session.execute(
            "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        session.execute("CREATE TABLE app.orders (k int PRIMARY KEY, v blob)");
        Thread load = Thread.ofPlatform().start(() -> write(session));
        TestTimeout.await().until(() -> acknowledged.size() >= 100);
        killDuringAnUpload();

        EveryFeature.write(session, 3, 6, ALL);
        session.execute("CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'the secret of anna'");
        session.execute("GRANT SELECT ON app.orders TO anna");
        expected = withoutOrders(session);
        time = Instant.now();
        int written = acknowledged.size();
        TestTimeout.await().until(() -> acknowledged.size() > written + 10);
        session.execute("DROP TABLE app.orders");
        isWriting = false;
        load.join();
        Instant dropped = Instant.now();
        TestTimeout.await().until(() -> isArchived(dropped));
      }
      killAll();

      start(NEW, 2, bucket);
      try (Session session = connect(NEW, "admin", password(NEW))) {
        assertThat(tool(NEW, "restore", "--to", time.toString()))
            .contains("anna", "set commitlog_archive_interval to 1s")
            .containsIgnoringWhitespaces("keyspace app has more replicas than there are nodes");
        for (String keyspace : List.of("app", "\"Other\"")) {
          session.execute(
              "ALTER KEYSPACE "
                  + keyspace
                  + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
        }
        withoutOrders(session).assertSameRowsAs(expected);
      }
      try (Session anna = connect(NEW, "anna", "the secret of anna")) {
        Set<Integer> keys = new HashSet<>();
        anna.execute("SELECT k FROM app.orders").forEach(row -> keys.add(row.getInt("k")));
        assertThat(keys).containsAll(before(acknowledged, time)).isSubsetOf(before(sent, time));
        assertThat(acknowledged.size())
            .as("with the writes after the time")
            .isGreaterThan(keys.size());
      }
    }
  }

  private static boolean isArchived(Instant time) {
    return Pattern.compile("(?m)^from \\S+ to (\\S+)$")
        .matcher(tool(OLD, "restore", "--times"))
        .results()
        .anyMatch(span -> Instant.parse(span.group(1)).isAfter(time));
  }

  /** Kills the third node while it uploads a scheduled backup, and starts it after that backup. */
  private void killDuringAnUpload() throws IOException {
    tool(OLD, "settings", "set", "backup_throughput", "1");
    tool(OLD, "backup", "schedule", "--every", "1h", "--keep", "2");
    TestTimeout.await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> toolAt(OLD, 3, "tasks", "list").matches("(?si).*export[^\\n]*running.*"));
    nodes.get(2).kill();
    // The killed node may have led the metadata ring, which stores the settings.
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(tool(OLD, "status"))
                .containsAnyOf(", leader " + OLD.address(1), ", leader " + OLD.address(2)));
    tool(OLD, "settings", "reset", "backup_throughput");
    TestTimeout.await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> tool(OLD, "backup", "list").contains("2 of 3"));
    nodes.get(2).restart().awaitReady();
    TestTimeout.await().until(() -> tool(OLD, "status").contains("\n3 of "));
  }

  private void start(Subnet subnet, int count, Bucket bucket) throws IOException {
    Path keys =
        Files.writeString(
            directory.resolve("keys"), Base64.getEncoder().encodeToString(new byte[32]));
    Path password =
        Files.writeString(directory.resolve(subnet.prefix() + "password"), password(subnet));
    List<String> addresses = IntStream.rangeClosed(1, count).mapToObj(subnet::address).toList();
    // The segments are small, because each part of the archive decrypts one from its start.
    String settings =
        """
        seeds: %s
        leave_out_nodes_after: 5s
        allow_anonymous: false
        superuser_password_file: %s
        encryption_key_file: %s
        backup_s3_url: %s
        backup_s3_endpoint: %s
        backup_s3_ca_file: %s
        backup_s3_credentials_file: %s
        write_request_timeout_ms: 20000
        commitlog_segment_bytes: 1048576
        """
            .formatted(
                addresses,
                password,
                keys,
                bucket.url(""),
                bucket.endpoint(),
                bucket.caFile(),
                bucket.credentialsFile());
    for (String address : addresses) {
      nodes.add(new ForkedNode(directory, address, settings));
    }
    nodes.forEach(ForkedNode::awaitReady);
    TestTimeout.await().until(() -> tool(subnet, "status").contains("\n" + count + " of "));
  }

  private static String password(Subnet subnet) {
    return "the secret of " + subnet.prefix();
  }

  private static Session connect(Subnet subnet, String role, String password) {
    return Clients.builder()
        .contactPoint(subnet.address(1))
        .onlyContactPoints()
        .credentials(role, password)
        .build();
  }

  private static String tool(Subnet subnet, String... words) {
    return toolAt(subnet, 1, words);
  }

  private static String toolAt(Subnet subnet, int node, String... words) {
    Stream<String> login =
        Stream.of("nodetool", "-h", subnet.address(node), "-u", "admin", "-pw", password(subnet));
    return Clients.run(0, Stream.concat(login, Stream.of(words)).toArray(String[]::new));
  }

  private void write(Session session) {
    SplittableRandom random = new SplittableRandom(1);
    for (int k = 0; isWriting; k++) {
      byte[] value = new byte[k < 100 ? 80_000 : 100];
      random.nextBytes(value);
      sent.put(k, Instant.now());
      try {
        session.execute(
            Statement.of(
                    "INSERT INTO app.orders (k, v) VALUES (%d, 0x%s)"
                        .formatted(k, HexFormat.of().formatHex(value)))
                .withConsistency(QUORUM));
        acknowledged.put(k, Instant.now());
      } catch (RuntimeException unknown) {
        // The restored table may have this row or not.
      }
      LockSupport.parkNanos(k < 100 ? 0 : 100_000_000);
    }
  }

  private static List<Integer> before(Map<Integer, Instant> times, Instant time) {
    return times.keySet().stream().filter(key -> times.get(key).isBefore(time)).toList();
  }

  private static Contents withoutOrders(Session session) {
    Contents contents = Contents.of(session, ALL);
    for (Map<String, String> cells : List.of(contents.values(), contents.writeTimes())) {
      cells.keySet().removeIf(cell -> cell.startsWith("app.orders "));
    }
    return contents;
  }
}
