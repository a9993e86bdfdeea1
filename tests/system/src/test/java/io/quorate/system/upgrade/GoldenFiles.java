package io.quorate.system.upgrade;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.Json;
import io.quorate.backup.BackupFolder;
import io.quorate.client.ChangeFeed;
import io.quorate.client.FeedPage;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Environment;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a release: all that three nodes leave behind when they end, with their backups. Each
 * release has a zip file in {@link #FOLDER}, which is never changed. The commit ef33f523 counts as
 * a release of 0.1.0, and has added views and vectors to it.
 *
 * <pre>
 *   127.0.243.N/    a node: SSTables with indexes, commit log, hints, Paxos state, Raft log and
 *                   snapshot, history. The older SSTables are plain, and the rest is encrypted.
 *                   Since 0.2.0 also transactions, change feeds and compression dictionaries.
 *                   Since 0.3.0 also an auto snapshot, past rings, counter terms and a batch role.
 *                   Since 0.4.0 also an inventory, the auto snapshot of a column, a pattern of
 *                   Java, init scripts, a schedule that is off, a backdated table, and the hint
 *                   of a write at ANY. The third node has joined under its host ID, and was
 *                   stopped. The other nodes were killed.
 *                   Since 0.5.0 also the cluster's version, the file MARKS, an index
 *                   of stems, a confirmed restore, a cleared auto snapshot of a column, the
 *                   snapshot of a table that purges by age, a purge that waits for hints, and
 *                   the time in the hint of a write at ANY
 *   backups/        the plain backup "plain", the encrypted backup "encrypted", the archived logs.
 *                   Since 0.3.0, "plain" has the files of logged batches in progress
 *   keys            the encryption key
 *   expected.json   this record: the answers that the release gave
 * </pre>
 *
 * @param searches the queries whose results are part of the contents
 * @param restorable a time at which the contents were {@code atEnd}, and that is archived
 * @param pagingState after the first row of {@link #PAGED}, in hex
 * @param secondPage the row that follows
 * @param cursor of {@link #BALANCES} before the last two transfers, in hex; null for 0.1.0
 */
record GoldenFiles(
    String version,
    List<String> searches,
    Contents atPlainBackup,
    Contents atEnd,
    String restorable,
    long killedSeconds,
    String pagingState,
    String secondPage,
    @Nullable String cursor) {
  static final Path FOLDER = Path.of("src/test/golden");

  /**
   * The files of ef33f523, after each release up to 0.5.0 has run on them and has added its own.
   */
  static final Path OF_ALL_RELEASES = FOLDER.resolve("0.1.0-to-0.5.0.zip");

  static final Path OWN = FOLDER.resolve(ReleaseVersion.OWN + ".zip");

  /** The addresses of the nodes are part of their metadata, so a test cannot choose others. */
  static final String ADDRESSES = "127.0.243.";

  static final String PASSWORD = "the secret of anna";
  static final Statement PAGED =
      Statement.of("SELECT k, c FROM shop.scalars").withPageSize(1).withConsistency(QUORUM);

  /** A table that only an auto snapshot has. */
  static final String DROPPED = "shop.dropped";

  /** A table with a pattern of Java, and with the dropped column {@code note}. */
  static final String CODES = "shop.codes";

  /** A table whose dropped column has no auto snapshot any more. */
  static final String ERASED = "shop.erased";

  static final String WITH_DROPPED_COLUMN =
      """
      CREATE TABLE %1$s (code text CHECK REGEXP() = '\\p{Upper}+' PRIMARY KEY, note text);
      INSERT INTO %1$s (code, note) VALUES ('A', 'hidden');
      ALTER TABLE %1$s DROP note;
      """;

  static final String BALANCES = "SELECT k, balance FROM shop.accounts";

  /** Small files, and a snapshot of the metadata. */
  static final String PLAIN = "commitlog_segment_bytes: 1048576\nmetadata_snapshot_entries: 40\n";

  static final String ENCRYPTED = PLAIN + "encryption_key_file: ../keys\n";

  private static final String STEMS = "SELECT k FROM shop.texts WHERE v LIKE 'runs'";
  private static final String EXPECTED = "expected.json";

  /** Unpacks the files of a release into an empty directory. */
  static GoldenFiles unpack(Path zip, Path directory) throws IOException {
    try (FileSystem packed = FileSystems.newFileSystem(zip)) {
      copy(packed.getPath("/"), directory);
    }
    return Json.read(Files.readString(directory.resolve(EXPECTED)), GoldenFiles.class);
  }

  /** Makes the files of this build in an empty directory, and packs them into a new zip file. */
  static void write(Path directory, Subnet subnet, Path zip) throws Exception {
    Files.writeString(directory.resolve("keys"), Base64.getEncoder().encodeToString(new byte[32]));
    List<String> searches = new ArrayList<>(EveryFeature.SEARCHES);
    searches.add("LIST ALL PERMISSIONS OF anna");
    searches.add(STEMS);
    runEncrypted(directory, subnet, searches, runPlain(directory, subnet, searches))
        .pack(directory, subnet, zip);
  }

  /** Packs the files of three nodes that have ended, with these answers. */
  void pack(Path directory, Subnet subnet, Path zip) throws IOException {
    Files.writeString(directory.resolve(EXPECTED), Json.writeIndented(this));
    for (int number = 1; number <= 3; number++) {
      // The configuration belongs to the test.
      Files.delete(directory.resolve(subnet.address(number)).resolve("quorate.yaml"));
    }

    try (FileSystem packed = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
      copy(directory, packed.getPath("/"));
    }
  }

  private static Contents runPlain(Path directory, Subnet subnet, List<String> searches)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, subnet).with(PLAIN).startNodes(2)) {
      cluster.start(3).awaitSettled(); // the metadata ring names only its first voters by address
      runInitScript(cluster, directory);
      Session session = cluster.session();
      EveryFeature.run(session, EveryFeature.SCHEMA, ALL);
      session.execute(
          "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
      cluster.awaitSettled();
      session.execute("CREATE ROLE reader WITH OPTIONS = {'workload': 'batch'}");
      session.execute("CREATE ROLE anna WITH LOGIN = true AND PASSWORD = '" + PASSWORD + "'");
      session.execute("GRANT SELECT ON shop.locks TO reader");
      session.execute("GRANT reader TO anna");
      EveryFeature.write(session, 0, 4, ALL);
      session.execute(
          "CREATE TABLE shop.accounts (k int PRIMARY KEY, balance int) WITH cdc = true");
      for (int k = 0; k < 8; k++) {
        session.execute(
            Statement.of("INSERT INTO shop.accounts (k, balance) VALUES (?, 100)", k)
                .withConsistency(ALL));
      }
      transfer(session, 0, 1, ALL);
      // The change feed remembers the rings with a fourth node.
      cluster.start(4).awaitSettled();
      cluster.node(4).tool(0, "decommission");
      cluster.stop(4).awaitSettled();
      writeWithDictionary(cluster, directory);
      indexStems(cluster);
      backdateTable(cluster);
      leaveAutoSnapshots(cluster);
      backUpDuringBatches(cluster, directory);
      return Contents.of(cluster.session(), ALL, searches);
    }
  }

  private static void runInitScript(TestCluster cluster, Path directory) throws IOException {
    Path profile = Files.writeString(directory.resolve("init.yaml"), "host: " + cluster.address(1));
    Path script = Files.writeString(directory.resolve("init.cql"), "DESCRIBE KEYSPACES;");
    Clients.run(0, "init-scripts", "--profile=" + profile, script.toString());
    Files.delete(profile);
    Files.delete(script);
  }

  private static void indexStems(TestCluster cluster) {
    String script =
        """
        CREATE TABLE shop.texts (k int PRIMARY KEY, v text);
        CREATE CUSTOM INDEX ON shop.texts (v) USING 'org.apache.cassandra.index.sasi.SASIIndex'
          WITH OPTIONS = {
            'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.StandardAnalyzer',
            'tokenization_locale': 'en', 'tokenization_enable_stemming': 'true',
            'tokenization_skip_stop_words': 'true'};
        INSERT INTO shop.texts (k, v) VALUES (1, 'the running shoes');
        """;
    EveryFeature.run(cluster.session(), EveryFeature.split(script), ALL);
    cluster.atEachNode("flush", "shop", "texts");
    TestTimeout.await()
        .ignoreExceptions() // the index is being built
        .until(() -> cluster.session().execute(STEMS).first() != null);
  }

  /** Writes an old timestamp until a repair round has named its table. Takes about a minute. */
  private static void backdateTable(TestCluster cluster) {
    cluster.tool(0, "settings", "set", "repair_interval", "1m");
    TestTimeout.await()
        .until(() -> {
          cluster.session().execute("DELETE FROM shop.letters USING TIMESTAMP 1 WHERE k = -1");
          return !cluster.node(1).metadata().repairRounds().backdated().byTable().isEmpty();
        });
    cluster.tool(0, "settings", "reset", "repair_interval");
  }

  /** The metadata keep the restore of the first snapshot. The others are left for the test. */
  private static void leaveAutoSnapshots(TestCluster cluster) {
    Session session = cluster.session();
    String byAge =
        "'class': 'SizeTieredCompactionStrategy', 'only_purge_repaired_tombstones': 'false'";
    for (String table : List.of("shop.undone", DROPPED)) {
      session.execute(
          "CREATE TABLE %s (k int PRIMARY KEY) WITH compaction = {%s}".formatted(table, byAge));
      session.execute(
          Statement.of("INSERT INTO " + table + " (k) VALUES (7)").withConsistency(ALL));
      session.execute("GRANT SELECT ON " + table + " TO reader");
      session.execute("DROP TABLE " + table);
    }
    cluster.tool(0, "autosnapshot", "restore", "shop.undone", "--yes");
    EveryFeature.run(session, EveryFeature.split(WITH_DROPPED_COLUMN.formatted(ERASED)), ALL);
    cluster.tool(0, "autosnapshot", "clear", ERASED);
    EveryFeature.run(session, EveryFeature.split(WITH_DROPPED_COLUMN.formatted(CODES)), ALL);
  }

  /** Makes the backup "plain". All batches have the same rows, so its contents are known. */
  private static void backUpDuringBatches(TestCluster cluster, Path directory) throws IOException {
    Statement batch =
        Statement.of(
                """
                BEGIN BATCH USING TIMESTAMP %d
                  INSERT INTO shop.undone (k) VALUES (1);
                  INSERT INTO shop.undone (k) VALUES (2);
                APPLY BATCH
                """
                    .formatted(1_000 * System.currentTimeMillis()))
            .withConsistency(ALL);
    cluster.session().execute(batch);
    CompletableFuture<String> backup =
        CompletableFuture.supplyAsync(
            () -> cluster.tool(0, "backup", "plain"), Thread::startVirtualThread);
    while (!backup.isDone()) {
      cluster.session().execute(batch);
    }
    backup.join();
    try (RealEnvironment real = new RealEnvironment(1, _ -> {})) {
      Environment world = real.environment();
      DirectoryStore store =
          new DirectoryStore(world.files(), world.random(), directory.resolve("backups"));
      assertThat(new BackupFolder(store, "").exports().named("plain"))
          .as("an export has a second entry for the table of the batches")
          .anySatisfy(export ->
              assertThat(export.tables())
                  .filteredOn(table -> table.name().equals("shop.undone"))
                  .hasSize(2));
    }
  }

  /** Fills a table with rows that share a long text, so that its SSTables get a dictionary. */
  private static void writeWithDictionary(TestCluster cluster, Path directory) throws IOException {
    byte[] shared = new byte[500];
    new Random(1).nextBytes(shared);
    Session session = cluster.session();
    session.execute("CREATE TABLE shop.letters (k int PRIMARY KEY, body text)");
    for (int k = 0; k < 1000; k++) {
      String body = k + HexFormat.of().formatHex(shared);
      session.execute(
          Statement.of("INSERT INTO shop.letters (k, body) VALUES (?, ?)", k, body)
              .withConsistency(ALL));
    }
    cluster.atEachNode("flush", "shop", "letters");
    cluster.atEachNode("compact", "shop", "letters");
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(file -> file.toString().endsWith(".sst")))
          .as("an SSTable has the section of a dictionary")
          .anySatisfy(file ->
              assertThat(Files.readString(file, ISO_8859_1).indexOf("dictionary")).isPositive());
    }
  }

  /** Moves 10 between two accounts, in a transaction. Each account begins with 100. */
  static void transfer(Session session, int from, int to, ConsistencyLevel level) {
    String transaction =
        """
        BEGIN TRANSACTION
          UPDATE shop.accounts SET balance -= 10 WHERE k = ?;
          UPDATE shop.accounts SET balance += 10 WHERE k = ?;
        COMMIT TRANSACTION
        """;
    session.execute(Statement.of(transaction, from, to).withConsistency(level));
  }

  /** Applies a feed of {@link #BALANCES} to a copy until it has caught up. Returns the cursor. */
  static byte[] catchUp(ChangeFeed feed, Map<Integer, Integer> copy) throws InterruptedException {
    FeedPage page;
    do {
      page = feed.next();
      page.changes()
          .forEach(change -> copy.put(change.row().getInt("k"), change.row().getInt("balance")));
    } while (!page.isComplete());
    return page.cursor();
  }

  private static GoldenFiles runEncrypted(
      Path directory, Subnet subnet, List<String> searches, Contents atPlainBackup)
      throws Exception {
    String settings =
        ENCRYPTED + TestCluster.settings(subnet, 3) + "commitlog_archive_interval: 200ms\n";
    try (ForkedNode first = new ForkedNode(directory, subnet.address(1), settings);
        ForkedNode second = new ForkedNode(directory, subnet.address(2), settings);
        ForkedNode third = new ForkedNode(directory, subnet.address(3), settings)) {
      Stream.of(first, second, third).forEach(ForkedNode::awaitReady);
      TestTimeout.await().until(() -> first.tool(0, "status").contains("\n3 of "));
      try (Session session = Clients.connect(subnet.address(1))) {
        EveryFeature.write(session, 3, 5, ALL);
        byte[] cursor = catchUp(session.changes(BALANCES), new HashMap<>());
        transfer(session, 2, 3, ALL);
        first.tool(0, "settings", "set", "slow_query_log_timeout", "7s");
        first.tool(0, "snapshot", "--tag", "kept");
        first.tool(
            0,
            "backup",
            "schedule",
            "--every",
            "30d",
            "--keep",
            "1",
            "--keep-weeks",
            "4",
            "--keep-months",
            "6");
        TestTimeout.await().until(() -> first.tool(0, "backup", "status").contains("2 backups"));
        first.tool(0, "backup", "encrypted");
        first.tool(0, "backup", "schedule", "--off"); // a restore takes it from the last backup
        for (String sync : List.of("batch", "default")) {
          session.execute("ALTER KEYSPACE shop WITH commitlog_sync = '" + sync + "'");
        }

        // The last rows are only in the commit logs of two nodes, in their hints and the archive.
        third.stop(); // only a clean stop leaves the state of the inventory
        TestTimeout.await().until(() -> first.tool(0, "status").contains("\n2 of "));
        session.execute(
            Statement.of("INSERT INTO " + CODES + " (code) VALUES ('B')").withConsistency(ANY));
        first.tool(0, "settings", "set", "repair_interval", "1m");
        TestTimeout.await().until(() -> first.tool(0, "repair", "status").contains("undelivered"));
        first.tool(0, "settings", "reset", "repair_interval");
        EveryFeature.write(session, 3, 7, QUORUM);
        transfer(session, 4, 5, QUORUM);
        session.execute("ALTER TYPE shop.phone ADD extension int");
        Contents atEnd = Contents.of(session, QUORUM, searches);
        byte[] state = Objects.requireNonNull(session.execute(PAGED).pagingState());
        String secondPage = "" + session.execute(PAGED.withPagingState(state)).first();
        Instant restorable = Instant.now();
        Thread.sleep(15_000); // hints are synced, and history is written, only now and then
        return new GoldenFiles(
            ReleaseVersion.OWN,
            searches,
            atPlainBackup,
            atEnd,
            restorable.toString(),
            Instant.now().getEpochSecond(),
            HexFormat.of().formatHex(state),
            secondPage,
            HexFormat.of().formatHex(cursor));
      }
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.sorted().toList()) {
        Path copy = to.resolve(from.relativize(path).toString());
        if (Files.isDirectory(path)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(path, copy);
        }
      }
    }
  }
}
