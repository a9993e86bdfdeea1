package io.quorate.system.startup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.InitProgress;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import io.quorate.tools.cli.AdminClient.Answer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an init script runs twice, or one that has failed is taken for done. */
@Tag("ci")
class InitScriptsTest {
  /** The statements can be repeated, and the counter tells how often they have run. */
  private static final String SCHEMA =
      """
      CREATE KEYSPACE IF NOT EXISTS shop
          WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
      CREATE TABLE IF NOT EXISTS shop.runs (k int PRIMARY KEY, n counter);
      UPDATE shop.runs SET n = n + 1 WHERE k = 0;
      """;

  @TempDir private Path directory;
  @AutoClose private TestCluster cluster;
  private Path scripts;

  @BeforeEach
  void writeScript() throws IOException {
    cluster = new TestCluster(directory);
    scripts = Files.createDirectory(directory.resolve("scripts"));
    Files.writeString(scripts.resolve("1.cql"), SCHEMA);
  }

  private String init(int node, int exitCode, String... options) {
    Path profile = directory.resolve(node + ".yaml");
    try {
      Files.writeString(profile, "host: " + cluster.address(node) + "\n");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    Stream<String> command = Stream.of("init-scripts", "--profile=" + profile, scripts.toString());
    return Clients.run(exitCode, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private Answer health(int node) {
    return Clients.admin(cluster.address(node)).ask("GET", "/health/init", Map.of());
  }

  private Answer begin(UUID run) {
    Map<String, String> step =
        Map.of("epoch", "0", "state", "RUNNING", "run", run.toString(), "place", "1.cql");
    return Clients.admin(cluster.address(1)).ask("POST", "/v1/init-scripts/record", step);
  }

  private long count() {
    return cluster.session().execute("SELECT n FROM shop.runs").iterator().next().getLong("n");
  }

  @Test
  void aFailureNamesItsLineAndTheUserContinuesThere() throws IOException {
    String script =
        """
        SOURCE '%s';
        UPDATE runs SET n = n + 10 WHERE k = 0; -- must not be repeated
        /* The next statement
           fails. */
        UPDATE %s
            SET n = n + 100 WHERE k = 0;
        """;
    Path sourced = Files.writeString(directory.resolve("use.cql"), "\\c shop");
    Files.writeString(scripts.resolve("2.cql"), script.formatted(sourced, "rnus"));
    Files.writeString(scripts.resolve("3.cql"), "UPDATE shop.runs SET n = n + 1000 WHERE k = 0");
    Files.writeString(scripts.resolve("rows.csv"), "not a script");
    cluster.startNodes(1);
    assertThat(health(1)).isEqualTo(new Answer(503, "the init scripts have not begun\n"));

    Path shell = Files.writeString(scripts.resolve("9.sh"), "true");
    assertThat(init(1, 1)).contains("9.sh cannot run").doesNotContain("running");
    Files.delete(shell);

    assertThat(init(1, 1)).contains("2.cql, line 5: invalid", "init-scripts --from 2.cql:5");
    Files.writeString(scripts.resolve("2.cql"), script.formatted(sourced, "runs"));
    assertThat(init(1, 1)).contains("have stopped at 2.cql:5");
    assertThat(health(1).status()).isEqualTo(500);
    assertThat(init(1, 2, "--from", "4.cql")).contains("no script has the name '4.cql'");
    assertThat(init(1, 1, "--from", "2.cql:50")).contains("2.cql has no line 50");
    assertThat(init(1, 1)).contains("have stopped at 2.cql:5,");
    assertThat(count()).isEqualTo(11);

    assertThat(init(1, 0, "--from", "2.cql:5")).endsWith("the init scripts have run\n");
    assertThat(init(1, 0, "--from", "1.cql")).startsWith("nothing was run");
    assertThat(count()).isEqualTo(1111);
    cluster.shell("DROP KEYSPACE shop");
    assertThat(init(1, 0)).startsWith("nothing was run");
    assertThat(health(1).status()).isEqualTo(200);
  }

  /** Notepad may write a byte order mark, and the redirection of PowerShell writes UTF-16. */
  @Test
  void theFilesOfWindowsRun() throws IOException {
    String script =
        """
        \uFEFFCONSISTENCY ONE
        CREATE TABLE IF NOT EXISTS shop.names (name text PRIMARY KEY); -- a comment
        COPY shop.names FROM STDIN;
        Zoë in %s
        \\.
        UPDATE shop.runs SET n = n + 1 WHERE k = 0;
        """
            .replace("\n", "\r\n");
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      Files.writeString(
          scripts.resolve("2-" + charset + ".CQL"), script.formatted(charset), charset);
    }
    Path last = Files.writeString(scripts.resolve("3.cql"), "\r\n-- Zoë\r\n", ISO_8859_1);
    cluster.startNodes(1);

    assertThat(init(1, 1)).contains("3.cql, line 2: the text is not encoded in UTF-8; save it");
    assertThat(count()).isEqualTo(4);
    assertThat(cluster.session().execute("SELECT name FROM shop.names"))
        .extracting(row -> row.value("name"))
        .containsExactlyInAnyOrder("Zoë in UTF-8", "Zoë in UTF-16LE", "Zoë in UTF-16BE");
    Files.writeString(last, "\uFEFF\r\n-- Zoë\r\n", UTF_16LE);
    assertThat(init(1, 1, "--from", "3.cql:3")).contains("3.cql has no line 3");
    init(1, 0, "--from", "3.cql:2");
  }

  @Test
  void anInterruptedScriptIsNeitherRepeatedNorDone() throws IOException {
    cluster.startNodes(1);
    UUID run = UUID.randomUUID();
    Answer first = begin(run);
    assertThat(first.status()).isEqualTo(200);
    assertThat(begin(run)).as("a repeated request").isEqualTo(first);
    assertThat(begin(UUID.randomUUID()).status()).as("another command").isEqualTo(409);

    cluster.stop(1).start(1);
    assertThat(init(1, 1)).contains("1.cql was begun on", "only if it was interrupted");
    assertThat(init(1, 1, "--at-start")).contains("1.cql was interrupted", "--from 1.cql");
    assertThat(health(1).body()).startsWith("the init scripts have stopped at 1.cql");
    Files.writeString(scripts.resolve("1.cql"), "\n/* the schema\n" + SCHEMA);
    assertThat(init(1, 1, "--from", "1.cql")).contains("1.cql, line 2: a comment has no end");
    init(1, 0, "--from", "end");
    assertThat(health(1).status()).isEqualTo(200);
    assertThat(cluster.shell("DESCRIBE KEYSPACES")).doesNotContain("shop");
  }

  @Test
  @Tag("soak")
  void aClusterThatIsInUseRunsNoScript() throws IOException {
    cluster.startNodes(1).shell(SCHEMA);
    assertThat(init(1, 0)).contains("nothing was run", "has keyspaces already");
    assertThat(health(1).status()).isEqualTo(200);
    assertThat(count()).isEqualTo(1);
  }

  @Test
  @Tag("soak")
  void aClientThatCreatesAKeyspaceDoesNotCancelScriptsThatWereDue() throws IOException {
    cluster.startNodes(1).shell(SCHEMA);
    assertThat(Clients.admin(cluster.address(1)).ask("GET", "/health/init", Map.of("due", "true")))
        .isEqualTo(new Answer(503, "the init scripts have not begun\n"));
    assertThat(begin(UUID.randomUUID()).status()).isEqualTo(200);
  }

  /** The progress is stored with the settings, but belongs to its own cluster. */
  @Test
  @Tag("soak")
  void aRestoreDoesNotTakeTheProgressForASetting() throws IOException {
    cluster.startNodes(1);
    init(1, 0);
    cluster.tool(0, "backup", "first");
    try (TestCluster other = new TestCluster(directory).startNodes(1)) {
      assertThat(other.tool(0, "restore", "first", "--settings")).doesNotContain("init_scripts");
      assertThat(Clients.admin(other.address(1)).send(ClusterAnswers.INIT_PROGRESS))
          .extracting(InitProgress::epoch)
          .isEqualTo(0L);
    }
  }

  @Test
  @Tag("soak")
  void threeNodesThatStartAtOnceAndALaterOneRunTheScriptOnce() throws IOException {
    cluster.startNodes(3);
    List<CompletableFuture<String>> runs =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node ->
                CompletableFuture.supplyAsync(
                    () -> init(node, 0, "--at-start", "--nodes", "3"), Thread::startVirtualThread))
            .toList();
    assertThat(runs.stream().map(CompletableFuture::join))
        .filteredOn(output -> output.contains("running the init script"))
        .hasSize(1);
    cluster.start(4);
    assertThat(health(4).status()).isEqualTo(200);
    assertThat(init(4, 0)).startsWith("nothing was run");
    assertThat(cluster.shell("CONSISTENCY ALL; SELECT n FROM shop.runs")).containsPattern(" 1\n");
  }
}
