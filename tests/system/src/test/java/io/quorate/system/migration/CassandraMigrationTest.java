package io.quorate.system.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, {@code quorate migrate} does not move a real Cassandra into three nodes, or not
 * back. It needs two Cassandras that you can throw away; CONTRIBUTING.md has the command.
 */
@Tag("manual")
@EnabledIfSystemProperty(named = "migration.from", matches = ".+")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class CassandraMigrationTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String PASSWORD = "the secret";
  private static final List<String> KEYSPACES = List.of("shop", "Other", "spare", "simple", "live");
  private static final int EVENTS = 20_000;
  private static final int KILLED = 128 + 9;

  /** With this rate, a pass lasts long enough to be killed in its middle. */
  private static final String SLOWLY = " --rate 0.3";

  private static final String ROLES =
      """
      CREATE ROLE readers;
      CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'anna''s old one';
      CREATE ROLE 'Dr. Öz; --' WITH LOGIN = true AND SUPERUSER = true AND PASSWORD = 'pässword';
      GRANT SELECT ON KEYSPACE shop TO readers;
      GRANT MODIFY ON TABLE shop.locks TO anna;
      GRANT readers TO anna;
      """;

  private static final Cluster CASSANDRA = cassandra("migration.from");
  private static final Cluster EMPTY_CASSANDRA = cassandra("migration.back");
  private static final Cluster QUORATE = new Cluster(SUBNET.address(1), "admin", PASSWORD);
  private static final RandomChanges CHANGES = new RandomChanges("live", 50, 1);

  private static CqlSession source;

  @TempDir Path directory;
  private TestCluster nodes;
  private CqlSession target;

  /** The two ways in which rows leave Cassandra. */
  enum Way {
    CQL,
    FILES
  }

  private record Cluster(String address, String role, String password) {
    CqlSession connect() {
      return connectAs(role, password);
    }

    CqlSession connectAs(String role, String password) {
      return Clients.apache(address)
          .withAuthCredentials(role, password)
          .withConfigLoader(
              DriverConfigLoader.programmaticBuilder()
                  .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(60))
                  .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "ALL")
                  .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                  .build())
          .build();
    }
  }

  private static Cluster cassandra(String property) {
    return new Cluster(System.getProperty(property, "127.0.0.1"), "cassandra", "cassandra");
  }

  @BeforeAll
  static void fillCassandra() {
    assertThat(EMPTY_CASSANDRA).as("-Dmigration.back").isNotEqualTo(CASSANDRA);
    source = CASSANDRA.connect();
    empty(source);
    forCassandra(EveryFeature.SCHEMA).forEach(source::execute);
    for (int key = 0; key < 20; key++) {
      forCassandra(EveryFeature.rows(key)).forEach(source::execute);
    }
    run(source, ROLES);

    source.execute(keyspace("live", 1));
    CHANGES.schema().forEach(source::execute);
    IntStream.range(0, 2_000).forEach(_ -> source.execute(CHANGES.next()));
    source.execute("CREATE TABLE live.events (k int, c int, v text, PRIMARY KEY (k, c))");
    PreparedStatement insert = source.prepare("INSERT INTO live.events (k, c, v) VALUES (?, ?, ?)");
    IntStream.range(0, EVENTS)
        .parallel()
        .forEach(i -> source.execute(insert.bind(i / 10, i % 10, "event ".repeat(20) + i)));
  }

  /** Leaves out the statements in the language of Cassandra 6. */
  private static List<String> forCassandra(List<String> statements) {
    return statements.stream()
        .filter(text -> !text.matches("(?s).*(shop\\.checked|COMMENT ON|SECURITY LABEL ON).*"))
        .map(CassandraMigrationTest::forCassandra)
        .toList();
  }

  /** Leaves out the parts that Cassandra refuses, and the replicas that one node cannot have. */
  private static String forCassandra(String statement) {
    return statement
        .replaceAll("('datacenter1'|'replication_factor'): \\d", "$1: 1")
        .replaceAll("AND (commitlog_sync = 'batch'|cdc = true)", "")
        .replace("-1E+1000", "-1E+100")
        .replace("LIKE \"Other\".windows", "(k int PRIMARY KEY, v int)");
  }

  private static String keyspace(String name, int replicas) {
    return "CREATE KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': %d}"
        .formatted(name, replicas);
  }

  private static void empty(CqlSession cassandra) {
    KEYSPACES.forEach(name -> cassandra.execute("DROP KEYSPACE IF EXISTS \"" + name + "\""));
    for (String role : List.of("readers", "anna", "'Dr. Öz; --'", "admin")) {
      cassandra.execute("DROP ROLE IF EXISTS " + role);
    }
  }

  private static void run(CqlSession session, String script) {
    EveryFeature.split(script).forEach(session::execute);
  }

  @AfterAll
  static void disconnect() {
    source.close();
  }

  @BeforeEach
  void startQuorate() throws Exception {
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + passwordFile(QUORATE);
    nodes = new TestCluster(directory, SUBNET).with(settings).startNodes(3);
    target = QUORATE.connect();
    // The command would keep the one replica of the source.
    target.execute(keyspace("shop", 3));
    target.execute(keyspace("live", 3));
  }

  @AfterEach
  void stopQuorate() {
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    target.close();
    nodes.close();
  }

  @ParameterizedTest
  @EnumSource
  void everythingMovesAndVerifyFindsPlantedDifferences(Way way) throws Exception {
    String files = way == Way.FILES ? snapshot() : "";
    migrate(way == Way.FILES ? "--last" + files : "").ends(0);
    assertIsCopy(source, QUORATE);
    migrate("verify" + files).ends(0);

    long micros =
        source
            .execute("SELECT writetime(a_tinyint) FROM shop.scalars WHERE k = 3 AND c = 0")
            .all()
            .getFirst()
            .getLong(0);
    run(
        target,
        """
        UPDATE shop.people SET phone = 'planted' WHERE k = 1;
        UPDATE shop.people SET again = 'shown' WHERE k = 2;
        UPDATE shop.scalars USING TIMESTAMP %d AND TTL 9000 SET a_tinyint = 127 WHERE k = 3 AND c = 0;
        DELETE m['later'] FROM shop.nested WHERE k = 4 AND c = 0;
        UPDATE shop.visits SET n = n + 1 WHERE k = 5 AND c = 1;
        DELETE FROM shop.only_keys WHERE k = 6;
        INSERT INTO shop.only_keys (k, c) VALUES (7, 'planted');
        """
            .formatted(micros));
    // The negative control of the comparison.
    assertThat(view(source).differences(view(target)))
        .map(line -> line.substring(0, line.indexOf('[')))
        .containsExactlyInAnyOrder(
            "value shop.people",
            "time shop.people",
            "ttl shop.scalars",
            "value shop.nested",
            "value shop.visits",
            "value shop.only_keys",
            "value shop.only_keys");

    assertThat(migrate("verify" + files).ends(1))
        .contains("6 different, 1 with a later write time");
    assertThat(Files.readAllLines(directory.resolve("state/report.txt"))).hasSize(7);
    migrate("verify --fix --allow-later").ends(0);
    assertThat(view(source).differences(view(target))).allMatch(line -> line.startsWith("time "));
  }

  @ParameterizedTest
  @EnumSource
  void aChangingSourceMovesThoughTheToolIsKilledAndThenMovesBack(Way way) throws Exception {
    AtomicBoolean isPaused = new AtomicBoolean();
    CompletableFuture<Integer> client =
        CompletableFuture.supplyAsync(() -> writeUntil(isPaused), Thread::startVirtualThread);
    String catchUp = way == Way.FILES ? " --overwrite" : "";
    try {
      if (way == Way.FILES) {
        String files = snapshot();
        migrate(files + SLOWLY).killWithin("files-checkpoint", "");
        assertThat(migrate(files).ends(0)).contains("continues at");
        migrate(catchUp + SLOWLY).killWithin("checkpoint", "");
      } else {
        migrate(SLOWLY).killWithin("checkpoint", "");
        assertThat(migrate(SLOWLY).killWithin("checkpoint", "pass=2")).contains("continues at");
      }
      assertThat(migrate(catchUp).ends(3)).contains("continues at");
    } finally {
      isPaused.set(true);
    }
    System.out.println("the client has sent " + client.join() + " changes");
    migrate("--last").ends(0);
    assertIsCopy(source, QUORATE);

    try (CqlSession back = EMPTY_CASSANDRA.connect()) {
      empty(back);
    }
    new Tool("", QUORATE, EMPTY_CASSANDRA).ends(0);
    assertIsCopy(target, EMPTY_CASSANDRA);
  }

  /** Writes and deletes in the source, and returns the number of statements. */
  private static int writeUntil(AtomicBoolean isPaused) {
    Random random = new Random(1);
    int count = 0;
    for (; !isPaused.get(); count += 2) {
      source.execute(CHANGES.next());
      String row = " WHERE k = " + random.nextInt(EVENTS / 10) + " AND c = " + random.nextInt(12);
      source.execute(
          random.nextBoolean()
              ? "DELETE FROM live.events" + row
              : "UPDATE live.events USING TTL 80000 SET v = '" + count + "'" + row);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
    return count;
  }

  private static DriverView view(CqlSession session) {
    return new DriverView(session, KEYSPACES);
  }

  private static void assertIsCopy(CqlSession original, Cluster cluster) {
    DriverView wanted = view(original);
    assertThat(wanted.size()).isGreaterThan(EVENTS);
    try (CqlSession superuser = cluster.connectAs("Dr. Öz; --", "pässword")) {
      assertThat(wanted.differences(view(superuser))).isEmpty();
      for (String search : EveryFeature.SEARCHES) {
        List<String> found = rows(original, search);
        // A new index is built in the background.
        TestTimeout.await()
            .ignoreExceptions()
            .untilAsserted(() ->
                assertThat(rows(superuser, search)).containsExactlyInAnyOrderElementsOf(found));
      }
    }
    try (CqlSession anna = cluster.connectAs("anna", "anna's old one")) {
      anna.execute("DELETE FROM shop.locks WHERE k = -1");
      assertThat(rows(anna, "SELECT name FROM shop.people WHERE k = 1"))
          .containsExactly("[name:'a***']");
      assertThatThrownBy(() -> anna.execute("DELETE FROM shop.people WHERE k = -1"))
          .isInstanceOf(UnauthorizedException.class);
      assertThatThrownBy(() -> anna.execute("SELECT * FROM live.events"))
          .isInstanceOf(UnauthorizedException.class);
    }
    assertThatThrownBy(() -> cluster.connectAs("anna", "another one"))
        .hasMessageContaining("AuthenticationException");
    System.out.println(cluster.address() + " has the same " + wanted.size() + " rows and cells");
  }

  private static List<String> rows(CqlSession session, String query) {
    return session.execute(query).map(Row::getFormattedContents).all();
  }

  /** Takes a snapshot, and returns the options that read it. */
  private static String snapshot() throws Exception {
    String tag = UUID.randomUUID().toString();
    String directory =
        CassandraFiles.snapshot(System.getProperty("migration.jmx", "7199"), tag, KEYSPACES);
    return " --files %s --snapshot %s --reader %s"
        .formatted(
            directory,
            tag,
            System.getProperty("migration.reader", "../../integrations/migrate/cassandra-reader"));
  }

  private Path passwordFile(Cluster cluster) throws IOException {
    return Files.writeString(directory.resolve(cluster.role() + ".password"), cluster.password());
  }

  private Tool migrate(String words) throws IOException {
    return new Tool(words, CASSANDRA, QUORATE);
  }

  /** {@code quorate migrate} in a process of its own. */
  private final class Tool {
    private final Path output = directory.resolve("output");
    private final String words;
    private final Process process;

    Tool(String words, Cluster from, Cluster to) throws IOException {
      this.words = words.strip();
      String line =
          "migrate %s --from %s --from-username %s --from-password-file %s --to %s -u %s -pwf %s --only %s --state %s --accept row-lifetimes"
              .formatted(
                  words,
                  from.address(),
                  from.role(),
                  passwordFile(from),
                  to.address(),
                  to.role(),
                  passwordFile(to),
                  String.join(",", KEYSPACES),
                  directory.resolve("state"));
      this.process =
          new ProcessBuilder(
                  TestLauncher.java((AllCommands.class.getName() + " " + line).split(" +")))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
    }

    /** Waits for the given exit code, and returns the output. */
    String ends(int code) throws IOException, InterruptedException {
      int ended = process.waitFor();
      String text = Files.readString(output);
      System.out.printf("$ quorate migrate %s%n%sexit code %d%n", words, text, ended);
      Path report = directory.resolve("state/report.txt");
      assertThat(ended)
          .as(text + (Files.exists(report) ? Files.readString(report) : ""))
          .isEqualTo(code);
      assertThat(text).doesNotContain("$2a$");
      return text;
    }

    /** Sends SIGKILL soon after a checkpoint has the text and a position within its pass. */
    String killWithin(String checkpoint, String text) throws IOException, InterruptedException {
      Path file = directory.resolve("state").resolve(checkpoint);
      TestTimeout.await()
          .until(() -> {
            String state = Files.exists(file) ? Files.readString(file) : "";
            return !process.isAlive() || (state.contains(text) && state.contains("\nat."));
          });
      Thread.sleep(2_000);
      process.destroyForcibly();
      return ends(KILLED);
    }
  }
}
