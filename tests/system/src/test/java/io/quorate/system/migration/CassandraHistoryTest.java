package io.quorate.system.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.data.UdtValue;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, {@code quorate migrate} reports success, and the target of a real Cassandra with
 * two nodes differs from it, now or after some TTLs have passed. {@code tests/cassandra/run} starts
 * these nodes.
 */
@Tag("manual")
@EnabledIfSystemProperty(named = "migration.nodes", matches = ".+")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class CassandraHistoryTest {
  private static final String FROM = System.getProperty("migration.nodes", "");
  private static final String BY_CQL = Subnet.reserve().address(1);
  private static final String BY_FILES = Subnet.reserve().address(1);
  private static final long SEED = Long.getLong("migration.seed", 1);
  private static final int TABLES = 12;
  private static final int TTL_SECONDS = 60;

  @TempDir static Path directory;
  private static List<InProcessNode> nodes;
  private static Path reader;
  private static CqlSession source;
  private static CqlSession byCql;
  private static CqlSession byFiles;

  @BeforeAll
  static void start() throws Exception {
    reader = CassandraFiles.linkReader(directory.resolve("reader"));
    String smallAnswers = "request_memory_bytes: " + (40 << 20);
    nodes =
        List.of(
            new InProcessNode(directory, BY_CQL, smallAnswers).awaitReady(),
            new InProcessNode(directory, BY_FILES, "").awaitReady());
    source = connect(FROM);
    byCql = connect(BY_CQL);
    byFiles = connect(BY_FILES);
    awaitBothNodes();
  }

  private static CqlSession connect(String address) {
    return Clients.apache(address)
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(60))
                .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                .build())
        .build();
  }

  @AfterAll
  static void stop() {
    List.of(source, byCql, byFiles).forEach(CqlSession::close);
    nodes.forEach(InProcessNode::close);
  }

  private static void define(String statement) {
    source.execute(statement);
    awaitBothNodes();
  }

  /** The driver does not wait for a node that it believes to be down. */
  private static void awaitBothNodes() {
    SimpleStatement query = SimpleStatement.newInstance("SELECT schema_version FROM system.local");
    TestTimeout.await()
        .ignoreExceptions()
        .until(() -> {
          List<UUID> versions =
              source.getMetadata().getNodes().values().stream()
                  .map(node -> source.execute(query.setNode(node)).one().getUuid(0))
                  .toList();
          return versions.size() == 2 && versions.getFirst().equals(versions.getLast());
        });
  }

  /** With one replica, each node has rows that the other lacks. */
  private static void createKeyspace(String name) {
    define("DROP KEYSPACE IF EXISTS " + name);
    define(
        "CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
            .formatted(name));
  }

  private static String migrate(int code, String to, String only, String more) throws IOException {
    Path state = directory.resolve(to + "-" + only);
    String line =
        "migrate --from %s --to %s --only %s --no-roles --state %s %s"
            .formatted(FROM, to, only, state, more);
    try {
      return Clients.run(code, line.strip().split(" +")).replaceAll("\\s+", " ");
    } catch (AssertionError e) {
      Path report = state.resolve("report.txt");
      throw Files.exists(report) ? new AssertionError(Files.readString(report), e) : e;
    }
  }

  /** Takes a snapshot, and returns the options that read it from the first nodes. */
  private static String files(String keyspace, String tag, int nodeCount) throws Exception {
    List<String> directories = new ArrayList<>();
    for (String port : System.getProperty("migration.jmx").split(",")) {
      directories.add(CassandraFiles.snapshot(port, tag, List.of(keyspace)));
    }
    return "--reader %s --snapshot %s --files %s"
        .formatted(reader, tag, String.join(" ", directories.subList(0, nodeCount)));
  }

  @Test
  void aRandomHistoryIsEqualAfterItsTtlsUnlessTheCommandHasSaidOtherwise() throws Exception {
    createKeyspace("past");
    define("CREATE TYPE past.pair (a int, b int)");
    List<RandomHistory> histories =
        IntStream.range(0, TABLES)
            .mapToObj(i -> new RandomHistory("past.t" + i, SEED * TABLES + i, TTL_SECONDS))
            .toList();
    histories.forEach(history -> define(history.create()));
    write(histories);
    histories.forEach(history -> define(history.alter()));

    // The first passes. Then the source goes on.
    assertThat(migrate(4, BY_FILES, "past", files("past", "part", 1)))
        .contains("past.t0 has no file of 127.0.0.42", "not accepted: missing-nodes");
    assertThat(byFiles.execute("SELECT k FROM past.t0").all()).isEmpty();
    migrate(0, BY_FILES, "past", files("past", "first", 2));
    migrate(0, BY_CQL, "past", "--accept row-lifetimes,element-times");
    write(histories);
    Instant expired = Instant.now().plusSeconds(TTL_SECONDS + 5);

    migrate(0, BY_FILES, "past", "--last " + files("past", "last", 2));
    migrate(0, BY_CQL, "past", "--overwrite --last --accept row-lifetimes,element-times");
    Map<String, Set<String>> hidden = new HashMap<>();
    int factsBefore = 0;
    for (RandomHistory history : histories) {
      hidden.put(history.table, hiddenIn(history.table));
      factsBefore += facts(source, history.table).size();
    }

    Thread.sleep(Duration.between(Instant.now(), expired));
    int factsAfter = 0;
    for (RandomHistory history : histories) {
      Set<String> wanted = facts(source, history.table);
      factsAfter += wanted.size();
      assertThat(facts(byFiles, history.table)).as("files: " + history.table).isEqualTo(wanted);
      assertEqualButFor(hidden.get(history.table), wanted, facts(byCql, history.table));
    }
    System.out.printf(
        "history: %d rows and values, of which %d have expired; hidden: %s%n",
        factsBefore, factsBefore - factsAfter, new TreeMap<>(hidden));
    assertThat(factsAfter).as("some values expire after the copy").isBetween(1, factsBefore - 1);
  }

  private static void write(List<RandomHistory> histories) {
    for (RandomHistory history : histories) {
      IntStream.range(0, 60).forEach(_ -> history.changes().forEach(source::execute));
    }
  }

  /** Returns the names that a verification wants to have accepted. */
  private static Set<String> hiddenIn(String table) throws IOException {
    String text = migrate(0, BY_CQL, table, "verify --allow-later --accept all");
    Matcher accepted = Pattern.compile("Accepted: (.*)").matcher(text);
    return accepted.find() ? Set.of(accepted.group(1).strip().split(", ")) : Set.of();
  }

  private static void assertEqualButFor(Set<String> hidden, Set<String> wanted, Set<String> found) {
    assertThat(Set.of("row-lifetimes", "element-times")).containsAll(hidden);
    if (hidden.contains("element-times")) {
      List<String> elements = wanted.stream().filter(fact -> fact.startsWith("element")).toList();
      assertThat(found).as("no element is lost").containsAll(elements);
    }
    String exact =
        hidden.isEmpty() ? ".*" : hidden.contains("element-times") ? "value .*" : "(?!row ).*";
    assertThat(found.stream().filter(fact -> fact.matches(exact)).toList())
        .as("hidden: " + hidden)
        .isEqualTo(wanted.stream().filter(fact -> fact.matches(exact)).toList());
  }

  /** Returns a line for each row, each value, each collection and each of its elements. */
  private static Set<String> facts(CqlSession session, String table) {
    Set<String> facts = new TreeSet<>();
    for (Row row : session.execute("SELECT * FROM " + table)) {
      boolean hasClustering = row.getColumnDefinitions().contains("c");
      String partition = table + " " + row.getInt("k");
      String key = partition + (hasClustering ? " " + row.getObject("c") : "");
      if (!hasClustering || !row.isNull("c")) {
        facts.add("row " + key);
      }
      for (int i = hasClustering ? 2 : 1; i < row.size(); i++) {
        String name = row.getColumnDefinitions().get(i).getName().asInternal();
        String place = (name.startsWith("s") ? partition : key) + " " + name + " ";
        if (row.isNull(i)) {
          continue;
        }
        Object value = row.getObject(i);
        Collection<?> elements =
            switch (value) {
              case Map<?, ?> map -> map.entrySet();
              case Collection<?> collection -> collection;
              case UdtValue pair -> List.of("a" + pair.getObject(0), "b" + pair.getObject(1));
              default -> null;
            };
        facts.add(elements == null ? "value " + place + value : "whole " + place + elements);
        if (elements != null) {
          elements.forEach(element -> facts.add("element " + place + element));
        }
      }
    }
    return facts;
  }

  @Test
  void aRefusedKeyIsNamedAndALargeRowIsCaughtUp() throws Exception {
    createKeyspace("odd");
    define("CREATE TABLE odd.t (k int, c time, v int, m map<int, blob>, PRIMARY KEY (k, c))");
    String insert = "INSERT INTO odd.t (k, c, v) VALUES (%d, %s, %d)";
    PreparedStatement add = source.prepare("UPDATE odd.t SET m[?] = ? WHERE k = 7 AND c = 0");
    IntStream.range(0, 220).forEach(i -> source.execute(add.bind(i, ByteBuffer.allocate(100_000))));
    source.execute(insert.formatted(3, "blobAsTime(0xffffffffffffffff)", 0));
    for (int value = 1; value <= 2; value++) {
      for (int k = 0; k < 24; k++) {
        source.execute(insert.formatted(k, "0", value));
      }
      assertThat(migrate(1, BY_CQL, "odd", "--accept element-times")).contains("1 failed");
      assertThat(Files.readAllLines(directory.resolve(BY_CQL + "-odd/report.txt")))
          .singleElement()
          .asString()
          .startsWith("odd.t WHERE k = 3 AND c = 0xffffffffffffffff: ");
      assertThat(byCql.execute("SELECT v FROM odd.t").map(row -> row.getInt(0)).all())
          .hasSize(24)
          .containsOnly(value);
    }
    assertThat(migrate(1, BY_FILES, "odd", files("odd", "odd", 2))).contains("1 failed");
    assertThat(byFiles.execute("SELECT v FROM odd.t").all()).hasSize(24);
  }

  @Test
  void filesThatHaveDeletedRowsAreNotCalledEqual() throws Exception {
    createKeyspace("gone");
    define("CREATE TABLE gone.t (k int PRIMARY KEY, v int)");
    define("CREATE INDEX ON gone.t (v)");
    define(
        "CREATE MATERIALIZED VIEW gone.by_v AS SELECT * FROM gone.t WHERE v IS NOT NULL AND k >= 0 PRIMARY KEY (v, k)");
    String insert = "INSERT INTO gone.t (k, v) VALUES (%d, 1)";
    IntStream.range(0, 20).forEach(k -> source.execute(insert.formatted(k)));
    migrate(0, BY_FILES, "gone", files("gone", "before", 2));
    source.execute("TRUNCATE gone.t");
    IntStream.range(10, 30).forEach(k -> source.execute(insert.formatted(k)));

    assertThat(migrate(1, BY_FILES, "gone", "--last " + files("gone", "after", 2)))
        .contains("10 different", "the source differs");
    migrate(0, BY_FILES, "gone", "--last --overwrite");
    assertThat(facts(byFiles, "gone.t")).isEqualTo(facts(source, "gone.t"));
  }
}
