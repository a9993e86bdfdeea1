package io.quorate.system.upgrade;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Has made {@link GoldenFiles#OF_ALL_RELEASES}. Each later release runs on the files of ef33f523,
 * is finalized, and adds rows and its new features. The property {@code quorate.releases} names a
 * directory in which their commits are built.
 */
@Tag("manual")
class WriteFilesOfAllReleasesTest {
  private static final String SETTINGS =
      GoldenFiles.ENCRYPTED + "commitlog_archive_interval: 200ms\n";

  @TempDir Path directory;

  private final Path trees =
      Path.of(Objects.requireNonNull(System.getProperty("quorate.releases")));
  private final List<ForkedNode> nodes = new ArrayList<>();
  private Subnet subnet;
  private Session session;
  private String jar;
  private int key = 10;

  @AfterEach
  void killAll() throws IOException {
    nodes.forEach(ForkedNode::kill);
    subnet.release();
  }

  @Test
  void write() throws Exception {
    subnet = Subnet.await(GoldenFiles.ADDRESSES);
    assertThat(GoldenFiles.OF_ALL_RELEASES).as("golden files are never replaced").doesNotExist();
    GoldenFiles first =
        GoldenFiles.unpack(GoldenFiles.FOLDER.resolve("0.1.0-ef33f523.zip"), directory);

    upgradeTo("606f6e71");
    run("CREATE TABLE shop.accounts (k int PRIMARY KEY, balance int) WITH cdc = true;");
    for (int k = 0; k < 8; k++) {
      run("INSERT INTO shop.accounts (k, balance) VALUES (%d, 100);".formatted(k));
    }
    GoldenFiles.transfer(session, 0, 1, ALL);
    byte[] cursor = GoldenFiles.catchUp(session.changes(GoldenFiles.BALANCES), new HashMap<>());

    upgradeTo("7405fa09");
    GoldenFiles.transfer(session, 2, 3, ALL);
    run(
        """
        ALTER ROLE reader WITH OPTIONS = {'workload': 'batch'};
        CREATE TABLE %1$s (k int PRIMARY KEY);
        INSERT INTO %1$s (k) VALUES (7);
        DROP TABLE %1$s;
        """
            .formatted(GoldenFiles.DROPPED));
    tool("backup schedule --every 30d --keep 1 --keep-weeks 4 --keep-months 6");

    upgradeTo("297f05f4c");
    run(GoldenFiles.WITH_DROPPED_COLUMN.formatted(GoldenFiles.CODES));
    Path profile = Files.writeString(directory.resolve("init.yaml"), "host: " + subnet.address(1));
    Path script = Files.writeString(directory.resolve("init.cql"), "DESCRIBE KEYSPACES;");
    command("init-scripts --profile=" + profile + " " + script);
    Files.delete(profile);
    Files.delete(script);
    forgetTheEarlierReleases();

    upgradeTo("94cbcd4b1");
    nodes.getLast().stop();
    TestTimeout.await().until(() -> tool("status").contains("\n2 of "));
    writeRows(QUORUM);
    GoldenFiles.transfer(session, 4, 5, QUORUM);
    byte[] state = Objects.requireNonNull(session.execute(GoldenFiles.PAGED).pagingState());
    GoldenFiles golden =
        new GoldenFiles(
            "0.5.0",
            first.searches(),
            first.atPlainBackup(),
            Contents.of(session, QUORUM, first.searches()),
            Instant.now().toString(),
            Instant.now().getEpochSecond() + 15,
            HexFormat.of().formatHex(state),
            "" + session.execute(GoldenFiles.PAGED.withPagingState(state)).first(),
            HexFormat.of().formatHex(cursor));
    session.close();
    Thread.sleep(15_000); // hints are synced only now and then
    nodes.forEach(ForkedNode::kill);
    golden.pack(directory, subnet, GoldenFiles.OF_ALL_RELEASES);
  }

  private void upgradeTo(String commit) throws Exception {
    if (!nodes.isEmpty()) {
      session.close();
      nodes.forEach(ForkedNode::stop);
      nodes.clear();
    }
    boolean isSplit = Files.exists(trees.resolve(commit + "/features/all"));
    jar = trees.resolve(commit).resolve(isSplit ? "lab/commands" : "tools") + "/target/quorate.jar";
    List<String> java = new ArrayList<>(TestLauncher.javaOf(jar));
    java.add(isSplit ? "io.quorate.all.NodeProcess" : "io.quorate.node.NodeProcess");
    for (int number = 1; number <= 3; number++) {
      nodes.add(
          new ForkedNode(
              directory, subnet.address(number), SETTINGS + TestCluster.settings(subnet, 3), java));
    }
    nodes.forEach(ForkedNode::awaitReady);
    TestTimeout.await().ignoreExceptions().until(() -> !tool("upgrade finalize").isEmpty());
    session = Clients.connect(subnet.address(1));
    writeRows(ALL);
  }

  /** Release 0.5.0 opens no cluster that has lifetime limits, or commands from before 0.4.0. */
  private void forgetTheEarlierReleases() {
    for (Row table : session.execute("SELECT * FROM system_schema.tables")) {
      if (!table.getString("keyspace_name").startsWith("system")) {
        String alter =
            "ALTER TABLE \"%s\".\"%s\" WITH compaction = "
                .formatted(table.getString("keyspace_name"), table.getString("table_name"));
        StringJoiner options = new StringJoiner(", ", "{", "}");
        ((Map<?, ?>) Objects.requireNonNull(table.value("compaction")))
            .forEach((name, value) -> options.add("'%s': '%s'".formatted(name, value)));
        session.execute(
            alter
                + "{'class': 'SizeTieredCompactionStrategy', 'only_purge_repaired_tombstones': 'false'}");
        session.execute(alter + options);
      }
    }
    for (int change = 0; change < 45; change++) { // they lead to a snapshot
      session.execute("ALTER TABLE shop.accounts WITH comment = '" + change + "'");
    }
  }

  private void writeRows(ConsistencyLevel level) throws IOException {
    Path rows = trees.resolve("ef33f523/tools/src/test/resources/every-feature/rows.cql");
    EveryFeature.run(
        session, EveryFeature.split(Files.readString(rows).replace("$k", "" + key++)), level);
  }

  private void run(String script) {
    EveryFeature.run(session, EveryFeature.split(script), ALL);
  }

  private String tool(String words) throws IOException, InterruptedException {
    return command("nodetool -h " + subnet.address(1) + " " + words);
  }

  /** Runs a command of the release. */
  private String command(String words) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(TestLauncher.javaOf(jar).getFirst(), "-jar", jar));
    line.addAll(List.of(words.split(" ")));
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(words + ": " + output);
    }
    return output;
  }
}
