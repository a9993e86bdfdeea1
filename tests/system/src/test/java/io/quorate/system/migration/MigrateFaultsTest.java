package io.quorate.system.migration;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.quorate.client.Session;
import io.quorate.lab.AllCommands;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, {@code quorate migrate} says "equal" about clusters that differ, or never says
 * it, when clients write, cells expire, rows are extreme or requests fail.
 */
@Tag("soak")
class MigrateFaultsTest {
  private static final String FROM = Subnet.reserve().address(1);
  private static final String TO = Subnet.reserve().address(1);

  @TempDir static Path data;
  private static List<InProcessNode> nodes;
  private static Session source;
  private static Session target;

  @TempDir Path state;

  @BeforeAll
  static void start() throws Exception {
    nodes =
        List.of(
            new InProcessNode(data, FROM, "tombstone_failure_threshold: 500\n").awaitReady(),
            new InProcessNode(data, TO, "unlogged_batch_fail_partitions: 9\n").awaitReady());
    source = Clients.connect(FROM);
    target = Clients.connect(TO);
  }

  @AfterAll
  static void stop() {
    source.close();
    target.close();
    nodes.forEach(InProcessNode::close);
  }

  @BeforeEach
  void createKeyspace() {
    inBoth(
        """
        DROP KEYSPACE IF EXISTS ks;
        CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
        """);
  }

  private static void run(Session session, String statements) {
    EveryFeature.run(session, EveryFeature.split(statements), ONE);
  }

  private static void inBoth(String statements) {
    run(source, statements);
    run(target, statements);
  }

  private String[] command(String words) {
    return "migrate %s --from %s --to %s --state %s --accept row-lifetimes"
        .formatted(words, FROM, TO, state)
        .split(" +");
  }

  private String migrate(int code, String words) {
    return Clients.run(code, command(words));
  }

  private String report() throws IOException {
    return Files.readString(state.resolve("report.txt"));
  }

  /** The write time of a counter is that of its last increment, which no statement can set. */
  private static Contents contents(Session session) {
    Contents contents = Contents.withoutSearches(session, ONE);
    contents.writeTimes().keySet().removeIf(cell -> cell.startsWith("ks.counts "));
    return contents;
  }

  private static void assertEqualClusters() {
    contents(target).assertIsMigrated(contents(source));
  }

  /** {@code -Dquorate.migrate.seeds=50} runs more. */
  @Test
  void randomChangesBetweenAndDuringPassesAreCaughtUp() {
    int seeds = Integer.getInteger("quorate.migrate.seeds", 1);
    assertThat(seeds).isPositive();
    System.out.println("seeds of random changes: " + seeds);
    for (int seed = 1; seed <= seeds; seed++) {
      createKeyspace();
      RandomChanges changes = new RandomChanges("ks", 12, seed);
      inBoth(String.join(";\n", changes.schema()) + ";");
      changes.write(300, source);
      migrate(0, "--last");
      assertEqualClusters();

      for (Session[] written : List.of(new Session[] {source}, new Session[] {source, target})) {
        changes.write(100, source);
        changes.during(this::fixOnce, written);
        migrate(0, "--overwrite --last");
        assertEqualClusters();
      }
    }
  }

  /** Runs one pass. Its exit code depends on the rows that clients happen to change. */
  private void fixOnce() {
    PrintWriter ignored = new PrintWriter(Writer.nullWriter());
    AllCommands.commandLine().setOut(ignored).setErr(ignored).execute(command("verify --fix"));
  }

  @Test
  void aTombstoneInAnEmptyTargetDoesNotHideARow() throws IOException {
    inBoth("CREATE TABLE ks.t (k int PRIMARY KEY, v int);");
    run(source, "INSERT INTO ks.t (k, v) VALUES (1, 1);");
    run(target, "DELETE FROM ks.t WHERE k = 1;");

    assertThat(migrate(0, "--last")).doesNotContain("is equal");
    contents(target).assertSameValuesAs(contents(source));
    assertThat(report()).contains("k = 1: v has the write time");
  }

  @Test
  void rowsThatChangedBehindAnInterruptedPassAreMoved() throws IOException {
    inBoth("CREATE TABLE ks.t (k int PRIMARY KEY, v int);");
    String query = "SELECT id FROM system_schema.tables WHERE keyspace_name = 'ks'";
    String table =
        source.execute(query).rows().getFirst().getUuid("id")
            + "."
            + target.execute(query).rows().getFirst().getUuid("id");
    // The key 1 is in range 4, which was done before the row was written.
    String interrupted = "pass=%d\ntable.%2$s=1\nat.4.%2$s=-3458764513820540933\n";
    for (int pass : List.of(1, 2)) {
      Files.writeString(state.resolve("checkpoint"), interrupted.formatted(pass, table));
      run(source, "INSERT INTO ks.t (k, v) VALUES (1, " + pass + ");");

      assertThat(migrate(0, "--last").contains("continues at 6")).isEqualTo(pass == 1);
      assertEqualClusters();
    }
  }

  @Test
  void aPartitionThatCannotBeReadHoldsBackNoOther() throws IOException {
    inBoth("CREATE TABLE ks.t (k int, c int, PRIMARY KEY (k, c));");
    for (int i = 0; i <= 600; i++) {
      source.execute("INSERT INTO ks.t (k, c) VALUES (?, 0)", i + 1);
      source.execute("DELETE FROM ks.t WHERE k = 0 AND c = ?", i);
    }

    assertThat(migrate(1, "--overwrite --last")).contains("1 failed");
    assertThat(report()).contains("ks.t WHERE token(k) > -34855135", "cannot be read");
    assertThat(target.execute("SELECT k FROM ks.t")).hasSize(601);
  }

  @Test
  void cellsThatExpireAMomentApartAreEqual() {
    inBoth("CREATE TABLE ks.t (k int PRIMARY KEY, v int, l list<int>);");
    inBoth("UPDATE ks.t USING TIMESTAMP 1 SET l = l + [1] WHERE k = 1;");
    run(
        target,
        """
        UPDATE ks.t USING TTL 3 SET v = 1, l = [0] + l WHERE k = 1;
        INSERT INTO ks.t (k, v) VALUES (2, 2) USING TTL 3;
        """);
    migrate(0, "verify");
  }

  @Test
  void aCellThatLosesATieIsWrittenOneMicrosecondLater() throws IOException {
    inBoth("CREATE TABLE ks.t (k int PRIMARY KEY, v int);");
    run(source, "UPDATE ks.t USING TIMESTAMP 7 AND TTL 5000 SET v = 1 WHERE k = 1;");
    run(target, "UPDATE ks.t USING TIMESTAMP 7 AND TTL 5060 SET v = 1 WHERE k = 1;");

    migrate(0, "--overwrite --last");
    assertThat(report()).contains("v has the write time 8, not 7");
  }

  @Test
  void largeRowsAndRefusedBatchesAreMoved() {
    inBoth(
        """
        CREATE TABLE ks.t (k int, c int, s blob static, l list<int>, PRIMARY KEY (k, c));
        CREATE TABLE ks.small (k int PRIMARY KEY);
        """);
    source.execute("UPDATE ks.t SET s = ? WHERE k = 0", ByteBuffer.allocate(20_000));
    for (int i = 0; i < 300; i++) {
      source.execute("INSERT INTO ks.t (k, c) VALUES (0, ?)", i);
      source.execute("INSERT INTO ks.small (k) VALUES (?)", i);
      // The write times go up and down, and the longest run needs more than one request.
      source.execute(
          "UPDATE ks.t USING TIMESTAMP ? SET l = l + ? WHERE k = 1 AND c = 0",
          1L + i % 7,
          IntStream.range(0, i == 150 ? 40_000 : 3).boxed().toList());
    }

    assertThat(migrate(0, "--last")).containsPattern("pass 2: .* no difference");
    assertEqualClusters();
  }

  @Test
  void theEndOfOneTableKeepsTheProgressOfAnother() throws IOException {
    inBoth("CREATE TABLE ks.t (k int PRIMARY KEY);\nCREATE TABLE ks.u (k int PRIMARY KEY);");
    migrate(0, "--only ks.t --no-rows");
    Path file = state.resolve("checkpoint");
    String begun = Files.readString(file);
    Files.writeString(file, begun.replaceFirst("table(.*)=1", "$0\nat.4$1=-3458764513820540933"));
    run(target, "INSERT INTO ks.t (k) VALUES (2);");

    migrate(0, "--only ks.u --last");
    run(target, "INSERT INTO ks.u (k) VALUES (2);");
    assertThat(migrate(1, "--only ks.u")).contains("--overwrite");
    assertThat(migrate(0, "--only ks.t")).contains("continues at 6");
    assertThat(file).doesNotExist();
  }

  @Test
  void aSecondCommandDoesNotWriteToListsOrCountersThatOneIsCopying() throws IOException {
    inBoth("CREATE TABLE ks.counts (k int PRIMARY KEY, n counter);");
    run(source, "UPDATE ks.counts SET n = n + 5 WHERE k = 1;");
    String[] second =
        "migrate --from %s --to %s --state %s --overwrite --last"
            .formatted(FROM, TO, state.resolve("second"))
            .split(" ");
    List<String> refusals = new ArrayList<>();
    migrateAndAtTheFirstPass(() -> refusals.add(Clients.run(1, second)));
    assertThat(refusals)
        .singleElement()
        .asString()
        .contains("another migration is copying ks.counts", state.toString(), "DROP TABLE");
    Clients.run(0, second);
    assertEqualClusters();
  }

  private void migrateAndAtTheFirstPass(Runnable action) {
    Writer watcher =
        new Writer() {
          @Override
          public void write(char[] text, int offset, int length) {
            if (new String(text, offset, length).contains("pass 1:")) {
              action.run();
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    PrintWriter out = new PrintWriter(watcher);
    assertThat(AllCommands.commandLine().setOut(out).setErr(out).execute(command(""))).isZero();
  }

  @Test
  void aCopyOfTheStateDoesNotTakeOverAClaim(@TempDir File copy) {
    inBoth("CREATE TABLE ks.counts (k int PRIMARY KEY, n counter);");
    run(source, "UPDATE ks.counts SET n = n + 5 WHERE k = 1;");
    String[] second =
        "migrate --from %s --to %s --state %s --overwrite --last"
            .formatted(FROM, TO, copy)
            .split(" ");
    List<String> refusals = new ArrayList<>();
    migrateAndAtTheFirstPass(() -> {
      for (String name : List.of("id", "checkpoint")) {
        assertThatNoException()
            .isThrownBy(() -> Files.copy(state.resolve(name), copy.toPath().resolve(name)));
      }
      refusals.add(Clients.run(1, second));
    });
    assertThat(refusals).singleElement().asString().contains("another migration is copying");
  }

  @Test
  void theClaimOfAKilledCommandIsTakenOverOrReleased() {
    inBoth("CREATE TABLE ks.counts (k int PRIMARY KEY, n counter);");
    run(source, "UPDATE ks.counts SET n = n + 5 WHERE k = 1;");
    String tables = "SELECT id FROM system_schema.tables WHERE keyspace_name = 'ks'";
    String id = target.execute(tables).rows().getFirst().getUuid("id").toString().replace("-", "");
    String claim =
        "CREATE TABLE ks.quorate_migrate_" + id + " (k int PRIMARY KEY) WITH comment = '%s';";

    run(target, claim.formatted("theirs"));
    assertThat(migrate(1, "--last")).contains("another migration is copying ks.counts");
    assertThat(target.execute("SELECT * FROM ks.counts").rows()).isEmpty();
    migrate(0, "release");
    assertThat(target.execute(tables).rows()).hasSize(1);

    String comments = "SELECT comment FROM system_schema.tables WHERE keyspace_name = 'ks'";
    List<String> ours = new ArrayList<>();
    migrateAndAtTheFirstPass(
        () -> ours.add(target.execute(comments).rows().getLast().getString("comment")));
    run(source, "UPDATE ks.counts SET n = n + 5 WHERE k = 1;");
    run(target, claim.formatted(ours.getFirst()));
    migrate(0, "--overwrite --last");
    assertThat(target.execute(tables).rows()).hasSize(1);
    assertEqualClusters();
  }
}
