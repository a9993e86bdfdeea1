package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.client.Session;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.JsonValue;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** If this breaks, nobody notices that a backup cannot be restored, or lacks rows. */
@Tag("soak")
class RestoreDrillTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  /**
   * The new node gets the directory, but is in another data centre. The names have characters with
   * a meaning in YAML.
   */
  private static final String SETTINGS =
      """
      datacenter: 'north "1" \\ west: #2'
      backup_directory: 'the "safe" place: #2'
      """;

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeEach
  void launcher() throws Exception {
    TestLauncher.install(directory);
  }

  @AfterEach
  void noLauncher() {
    TestLauncher.uninstall();
  }

  private int run(String... words) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    CommandLine line = AllCommands.commandLine();
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err));
    return line.execute(words);
  }

  private static void run(Session session, String statements) {
    List.of(statements.split(";")).forEach(session::execute);
  }

  private int drill() {
    return run("drill", "restore", ADDRESS, "-o", "json", "--address", Subnet.reserve().address(1));
  }

  /** Returns the time of the last good drill, in seconds since the Unix epoch. */
  private static double lastDrill() {
    String name = "quorate_restore_drill_timestamp_seconds ";
    return Clients.admin(ADDRESS)
        .text(NodeAnswers.METRICS, Map.of())
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void changesSinceTheBackupAreToldFromLostRows() throws Exception {
    try (InProcessNode _ = new InProcessNode(directory, ADDRESS, SETTINGS).awaitReady();
        Session session = Clients.builder().contactPoint(ADDRESS).build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'NetworkTopologyStrategy',"
              + " 'replication_factor': 1}");
      session.execute(
          "CREATE TABLE app.t (k int, c int, v text, \"Tags\" set<text>, PRIMARY KEY (k, c))");
      for (int c = 0; c < 50; c++) {
        session.execute(
            "INSERT INTO app.t (k, c, v, \"Tags\") VALUES (?, ?, 'a', {'x'})", c % 7, c);
      }
      run(
          session,
          """
          CREATE TABLE app.u (k int, c int, s int static, v int, PRIMARY KEY (k, c));
          INSERT INTO app.u (k, s) VALUES (1, 1);
          INSERT INTO app.u (k, c, s) VALUES (2, 1, 2);
          INSERT INTO app.u (k, c, s) VALUES (3, 1, 3);
          CREATE TYPE app.shape (a int);
          CREATE TABLE app.v (k int PRIMARY KEY, v frozen<shape>);
          INSERT INTO app.v (k, v) VALUES (1, {a: 7})
          """);
      assertThat(drill()).isEqualTo(1);
      assertThat(err.toString()).contains("there is no complete backup in ");
      // The drill allows for clocks that differ by a second.
      Thread.sleep(1_100);
      assertThat(run("nodetool", "-h", ADDRESS, "backup", "monday")).as("%s", err).isZero();
      TestTimeout.await().untilAsserted(() -> assertThat(lastDrill()).isZero());

      session.execute("INSERT INTO app.t (k, c, v) VALUES (1, 100, 'new')");
      session.execute("UPDATE app.t SET v = 'b' WHERE k = 0 AND c = 0");
      session.execute("UPDATE app.t SET v = null WHERE k = 1 AND c = 1");
      session.execute("UPDATE app.t SET \"Tags\" = {} WHERE k = 2 AND c = 2");
      session.execute("DELETE FROM app.t WHERE k = 3 AND c = 3");
      // The new rows show old static values. The user type has only its name in common.
      run(
          session,
          """
          INSERT INTO app.u (k, c) VALUES (1, 1);
          INSERT INTO app.u (k, c) VALUES (2, 0);
          INSERT INTO app.u (k, c) VALUES (2, 2);
          DELETE FROM app.u WHERE k = 3 AND c = 1;
          DROP TABLE app.v;
          DROP TYPE app.shape;
          CREATE TYPE app.shape (a frozen<list<int>>);
          CREATE TABLE app.v (k int PRIMARY KEY, v frozen<shape>);
          INSERT INTO app.v (k, v) VALUES (1, {a: [1]})
          """);
      long begunSeconds = Instant.now().getEpochSecond();
      assertThat(drill()).as("%s", err).isZero();
      JsonValue statics = JsonValue.parse(out.toString()).at("tables").elements().get(1);
      assertThat(statics.number("newer")).isEqualTo(4);
      assertThat(statics.number("deleted")).isEqualTo(1);
      JsonValue table = JsonValue.parse(out.toString()).at("tables").elements().getFirst();
      assertThat(table.text("table")).isEqualTo("app.t");
      assertThat(table.number("equal")).isEqualTo(46);
      assertThat(table.number("newer")).isEqualTo(4);
      assertThat(table.number("deleted")).isEqualTo(1);
      assertThat(table.number("lost")).isZero();
      TestTimeout.await().untilAsserted(() -> assertThat(lastDrill()).isPositive());
      double good = lastDrill();
      assertThat(good).isBetween((double) begunSeconds, System.currentTimeMillis() / 1e3);

      // A loader sends old timestamps. The last row is about to expire.
      session.execute(
          "UPDATE app.t USING TIMESTAMP 1000 SET \"Tags\" = {'y'} WHERE k = 1 AND c = 102");
      session.execute(
          "INSERT INTO app.t (k, c, v) VALUES (1, 103, 'x') USING TIMESTAMP 1000 AND TTL 50");
      session.execute("INSERT INTO app.t (k, c, v) VALUES (1, 101, 'old') USING TIMESTAMP 1000");
      // This write claims to have arrived long ago, so the backup should have it.
      try (CqlSession driver =
          CqlSession.builder()
              .addContactPoint(new InetSocketAddress(ADDRESS, 9042))
              .withLocalDatacenter("north \"1\" \\ west: #2")
              .build()) {
        driver.execute(
            SimpleStatement.newInstance(
                    "INSERT INTO app.u (k, c, s) VALUES (4, 1, 4) USING TIMESTAMP 1000000")
                .setNowInSeconds(1));
      }
      assertThat(drill()).isEqualTo(1);
      assertThat(err.toString()).contains("backup monday lacks 1 row");
      table = JsonValue.parse(out.toString()).at("tables").elements().getFirst();
      assertThat(table.number("backdated")).isEqualTo(2);
      assertThat(table.number("lost")).isZero();
      assertThat(lastDrill()).as("a drill that fails does not count").isEqualTo(good);
    }
  }

  /** The service of the drill gets the variables of the server's node. */
  @Test
  void theVariablesOfTheServerDoNotReachTheNodeOfTheDrill() throws Exception {
    try (InProcessNode _ = new InProcessNode(directory, ADDRESS, SETTINGS).awaitReady();
        Session session = Clients.connect(ADDRESS)) {
      run(
          session,
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};"
              + "CREATE TABLE app.t (k int PRIMARY KEY); INSERT INTO app.t (k) VALUES (1)");
      Clients.tool(ADDRESS, 0, "backup", "first");
      ProcessBuilder drill =
          new ProcessBuilder(
              TestLauncher.java(
                  "-Dquorate.home=" + directory,
                  AllCommands.class.getName(),
                  "drill",
                  "restore",
                  ADDRESS,
                  "--address",
                  Subnet.reserve().address(1)));
      drill.environment().put("QUORATE_SUPERUSER_PASSWORD", "of the server");
      drill.environment().put("QUORATE_CLIENT_TLS", "required");
      Process process = drill.redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    }
  }
}
