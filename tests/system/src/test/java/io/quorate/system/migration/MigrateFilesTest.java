package io.quorate.system.migration;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.migrate.files.SnapshotSchema;
import io.quorate.migrate.rows.Checkpoint;
import io.quorate.migrate.rows.CqlCluster;
import io.quorate.migrate.rows.Findings;
import io.quorate.migrate.rows.Pass;
import io.quorate.migrate.rows.RowAddress;
import io.quorate.migrate.rows.StoredItem;
import io.quorate.migrate.rows.StoredRows;
import io.quorate.migrate.rows.TableLayout;
import io.quorate.migrate.rows.TableMerge;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.types.CqlType;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, {@code quorate migrate --files} loses or changes what Cassandra has stored, or
 * takes damaged files. The expected rows come from a second node, which runs the statements that
 * Cassandra ran; see the README beside the files.
 */
@Tag("ci")
class MigrateFilesTest {
  private static final String EXPECTED = Subnet.reserve().address(1);
  private static final String TO = Subnet.reserve().address(1);
  private static final Path FIXTURES = Path.of("src/test/resources/cassandra-files");
  private static final String KEYSPACE =
      "CREATE KEYSPACE old WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";

  /** The time at which Cassandra wrote the files, give or take {@link #WRITTEN_WITHIN}. */
  private static final Instant WRITTEN = Instant.parse("2026-12-27T00:54:00Z");

  private static final Duration WRITTEN_WITHIN = Duration.ofMinutes(10);

  @TempDir static Path data;
  private static List<InProcessNode> nodes;
  private static Session target;
  private static Instant expectedAt;
  private static Contents ofFiles;
  private static Contents withOtherWrites;

  @TempDir Path scratch;

  @BeforeAll
  static void start() throws Exception {
    CassandraFiles.linkReader(data.resolve("reader"));
    try (InProcessNode _ = new InProcessNode(data, EXPECTED, "").awaitReady();
        Session expected = Clients.connect(EXPECTED)) {
      expectedAt = Instant.now();
      expected.execute(KEYSPACE);
      run(expected, "schema.cql", "first.cql", "second.cql");
      nodes = List.of(new InProcessNode(data, TO, "").awaitReady());
      TestTimeout.await()
          .until(() -> expected.execute("SELECT k FROM old.scalars WHERE k = 4").first() == null);
      ofFiles = Contents.withoutSearches(expected, ONE);
      run(expected, "newer.cql", "older.cql");
      withOtherWrites = Contents.withoutSearches(expected, ONE);
    }
    target = Clients.connect(TO);
  }

  @AfterAll
  static void stop() {
    target.close();
    nodes.forEach(InProcessNode::close);
  }

  @BeforeEach
  void emptyTarget() {
    target.execute("DROP KEYSPACE IF EXISTS old");
    target.execute(KEYSPACE);
  }

  private static void run(Session session, String... scripts) throws IOException {
    for (String script : scripts) {
      String text =
          Files.readString(FIXTURES.resolve(script))
              .replace(" AND COMPACT STORAGE", "")
              .replaceAll("(Snappy|Deflate)Compressor", "LZ4Compressor")
              .replaceAll("ID = [-0-9]+", "comment = ''");
      EveryFeature.run(session, EveryFeature.split(text), ONE);
    }
  }

  /** Returns the data directory of the node that wrote a format. */
  private Path unpack(String format) throws IOException {
    Path directory = scratch.resolve(format);
    try (ZipInputStream zip =
        new ZipInputStream(
            new GZIPInputStream(Files.newInputStream(FIXTURES.resolve(format + ".zip.gz"))))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    return directory;
  }

  private static Path snapshot(Path node, String table, String tag) throws IOException {
    try (Stream<Path> tables = Files.list(node.resolve("old"))) {
      return tables
          .filter(each -> each.getFileName().toString().startsWith(table + "-"))
          .findAny()
          .orElseThrow()
          .resolve("snapshots/" + tag);
    }
  }

  private String migrate(int code, Object... words) {
    return migrateStrictly(
        code,
        Stream.concat(Stream.of(words), Stream.of("--accept", "missing-nodes,deleted-rows"))
            .toArray());
  }

  private String migrateStrictly(int code, Object... words) {
    Stream<Object> common =
        Stream.of(
            "--to", TO, "--state", scratch.resolve("state"), "--reader", data.resolve("reader"));
    return Clients.run(
        code,
        Stream.of(Stream.of("migrate"), Stream.of(words), common)
            .flatMap(each -> each)
            .map(String::valueOf)
            .toArray(String[]::new));
  }

  /**
   * @param leftOut the table that the files lack
   */
  private static void assertTargetHas(Contents expected, String leftOut) {
    // If the target had this row, its expired marker was written with one second to live.
    TestTimeout.await()
        .until(() -> target.execute("SELECT k FROM old.scalars WHERE k = 4").first() == null);
    Contents found = Contents.withoutSearches(target, ONE);
    assertThat(found.values()).containsExactlyEntriesOf(without(expected.values(), leftOut));
    // The write time of a counter is that of its last increment, which no statement can set.
    assertThat(without(found.writeTimes(), "visits"))
        .containsExactlyEntriesOf(without(without(expected.writeTimes(), "visits"), leftOut));
    assertThat(found.expiries().keySet()).isEqualTo(expected.expiries().keySet()).isNotEmpty();
    found
        .expiries()
        .forEach((cell, expiry) -> {
          long ttl = expected.expiries().get(cell).latest() - expectedAt.getEpochSecond();
          assertThat(
                  Duration.between(WRITTEN.plusSeconds(ttl), Instant.ofEpochSecond(expiry.latest()))
                      .abs())
              .as(cell)
              .isLessThan(WRITTEN_WITHIN);
        });
  }

  private static Map<String, String> without(Map<String, String> cells, String table) {
    Map<String, String> others = new TreeMap<>(cells);
    others.keySet().removeIf(cell -> cell.startsWith("old." + table + " "));
    return others;
  }

  @ParameterizedTest
  @ValueSource(strings = {"me", "nb", "oa", "da"})
  void eachFormatIsMovedWithItsSchemaAndItsTombstones(String format) throws IOException {
    Path node = unpack(format);
    String lacking = format.equals("me") ? "vectors" : "";

    String output = migrate(0, "--files", node, "--snapshot", "second");
    assertThat(output)
        .contains("old.nested is created from its schema.cql", "the files are copied")
        .doesNotContain("skipped");
    assertThat(output.contains("describes a materialized view")).isEqualTo(format.equals("me"));
    assertTargetHas(ofFiles, lacking);
    assertThat(target.execute("SELECT k FROM old.scalars WHERE a_text = 'a'").first()).isNull();

    run(target, "newer.cql", "older.cql");
    assertTargetHas(withOtherWrites, lacking);
  }

  @Test
  @Tag("soak")
  void withoutTheSourceTheUserVouchesForTheFiles() throws IOException {
    Path node = unpack("nb");
    assertThat(migrateStrictly(4, "--files", node, "--snapshot", "second"))
        .contains("not accepted: missing-nodes");
    assertThat(
            migrateStrictly(
                4, "--files", node, "--snapshot", "second", "--last", "--accept", "missing-nodes"))
        .contains("not accepted: deleted-rows");
    target.execute("ALTER TABLE old.scalars DROP a_ascii");
    assertThat(migrate(4, "--files", node, "--snapshot", "second"))
        .contains("not accepted: old.scalars.a_ascii");
    assertThat(target.execute("SELECT k FROM old.scalars").first()).isNull();
  }

  @Test
  @Tag("soak")
  void aViewIsCreatedFromItsSnapshotAndHasTheRowsOfItsTable() throws IOException {
    Path node = unpack("nb");
    Path view = node.resolve("old/by_text-" + "0".repeat(32) + "/snapshots/second");
    Files.createDirectories(view);
    Files.writeString(view.resolve("manifest.json"), "{\"files\": []}");
    Files.writeString(
        view.resolve("schema.cql"),
        """
        CREATE MATERIALIZED VIEW IF NOT EXISTS old.by_text AS
            SELECT a_text, c, k
            FROM old.scalars
            WHERE a_text IS NOT NULL AND k IS NOT NULL AND c IS NOT NULL
            PRIMARY KEY (k, a_text, c)
         WITH ID = f190e530-0190-11f2-86cc-b91499975041
            AND CLUSTERING ORDER BY (a_text DESC, c ASC)
            AND comment = 'a WITH b AND c'
            AND extensions = {};
        """);

    assertThat(migrate(4, "--files", node, "--snapshot", "second", "--only", "old.by_text"))
        .as("without its table")
        .contains("not accepted: old.by_text");
    assertThat(
            migrate(
                0,
                "--files",
                node,
                "--snapshot",
                "second",
                "--only",
                "old.by_text",
                "--accept",
                "old.by_text"))
        .doesNotContain("cannot move");
    assertThat(
            migrate(
                0, "--files", node, "--snapshot", "second", "--only", "old.scalars,old.by_text"))
        .contains("old.by_text is created from its schema.cql");

    String count = "SELECT count(a_text) FROM old.";
    assertThat((Long) target.execute(count + "by_text").first().value(0))
        .isPositive()
        .isEqualTo((Long) target.execute(count + "scalars").first().value(0));
    assertThat(target.execute("DESCRIBE old.by_text").first().getString("create_statement"))
        .contains("(a_text DESC, c ASC)", "'a WITH b AND c'");
  }

  @Test
  @Tag("soak")
  void laterRunsAddWhatIsNewAndKeepTheWritesOfClients() throws IOException {
    Path node = unpack("nb");
    run(target, "schema.cql");
    target.execute("ALTER TABLE old.\"History\" DROP gone");
    target.execute("ALTER TYPE old.address ADD since timestamp");
    migrate(
        0,
        "--files",
        node,
        "--snapshot",
        "first",
        "--only",
        "old.scalars,old.nested,old.ranges,old.visits");
    run(target, "newer.cql");

    assertThat(migrate(0, "--files", node, "--snapshot", "second"))
        .contains("SSTables: 17,", "new: 13", "keeps its tombstones");
    run(target, "older.cql");
    assertTargetHas(withOtherWrites, "");

    // This merges all files again. Then it finds the writes of the clients.
    migrate(1, "verify", "--fix", "--files", node, "--snapshot", "second");
    assertTargetHas(withOtherWrites, "");
    assertThat(Files.readString(scratch.resolve("state/report.txt")))
        .contains(
            "old.scalars WHERE k = 77 AND c = 0: only the target has the row",
            "old.scalars WHERE k = 3 AND c = 1: the target lacks the row",
            "old.nested WHERE k = 2: l has other elements")
        .doesNotContain("visits", "compact", "History", "k = 5");

    // More files could have rows that the tombstones hide, until the user says that none follow.
    assertThat(heldTables()).isEqualTo(9);
    assertThat(migrate(0, "--files", node, "--snapshot", "second", "--last")).contains("new: 0");
    assertThat(heldTables()).isZero();
  }

  private static long heldTables() {
    return target
        .execute("SELECT comment FROM system_schema.tables WHERE keyspace_name = 'old'")
        .rows()
        .stream()
        .filter(row -> !"".equals(row.value(0)))
        .count();
  }

  @Test
  @Tag("soak")
  void aRunWhoseReaderIsKilledFailsAndTheNextOneFinishes() throws IOException {
    Object[] words = {"--files", unpack("da"), "--snapshot", "second"};
    Object[] slowly = Stream.concat(Stream.of(words), Stream.of("--parallel", 1)).toArray();
    CompletableFuture<String> first =
        CompletableFuture.supplyAsync(() -> migrate(1, slowly), Thread::startVirtualThread);
    TestTimeout.await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> first.isDone() || Files.exists(scratch.resolve("state/files-checkpoint")));
    readers().forEach(ProcessHandle::destroyForcibly);
    assertThat(first.join()).contains("the reader of Cassandra's files has ended");

    migrate(0, words);
    assertTargetHas(ofFiles, "");
    assertThat(readers()).isEmpty();
  }

  private static Stream<ProcessHandle> readers() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains("ReaderMain"));
  }

  @Test
  @Tag("soak")
  void theFilesOfAllNodesAreMerged() throws IOException {
    List<Object> words =
        new ArrayList<>(
            List.of(
                "--only", "old.visits,old.scalars", "--snapshot", "second", "--last", "--files"));
    for (String format : List.of("me", "nb", "oa", "da")) {
      words.add(unpack(format));
    }
    assertThat(migrate(0, words.toArray())).contains("SSTables: 16,", "files: 14 rows");
    // Each node has a shard of its own.
    assertThat(target.execute("SELECT n FROM old.visits WHERE k = 0 AND c = 0").first().value(0))
        .isEqualTo(4 * 15L);

    target.execute("UPDATE old.visits SET n = n + 1 WHERE k = 0 AND c = 0");
    Files.delete(scratch.resolve("state/copied-files"));
    assertThat(migrate(1, words.toArray())).contains("counters that differ", "--overwrite");
  }

  /** After the end of a migration, the target belongs to its clients. */
  @Test
  @Tag("soak")
  void aLaterCopyDoesNotResetCounters() throws IOException {
    Object[] words = {"--only", "old.visits", "--snapshot", "second", "--files", unpack("nb")};
    migrate(0, words);
    migrate(0, "release");
    target.execute("UPDATE old.visits SET n = n + 1 WHERE k = 0 AND c = 0");
    Files.delete(scratch.resolve("state/copied-files"));
    assertThat(migrate(1, words)).contains("counters that differ", "--overwrite");

    Object id =
        target
            .execute("SELECT id FROM system_schema.tables WHERE keyspace_name = 'old'")
            .first()
            .value(0);
    Path ofCopyByCql =
        Files.writeString(scratch.resolve("state/checkpoint"), "table.t." + id + "=1");
    migrate(0, Stream.concat(Stream.of(words), Stream.of("--overwrite", "--last")).toArray());
    assertThat(ofCopyByCql).doesNotExist();
  }

  @Test
  @Tag("soak")
  void aRangeWithoutBoundsDeletesAllRowsInDescendingOrder() throws Exception {
    target.execute(
        "CREATE TABLE old.d (k text, c text, s int static, PRIMARY KEY (k, c))"
            + " WITH CLUSTERING ORDER BY (c DESC)");
    for (String c : List.of("", "a")) {
      target.execute("INSERT INTO old.d (k, c, s) VALUES ('k', ?, 1) USING TIMESTAMP 1", c);
    }
    TableLayout table =
        new TableLayout(
            "old.d",
            List.of(new TableLayout.Column("k", CqlType.Scalar.TEXT, false)),
            List.of(new TableLayout.Column("c", CqlType.Scalar.TEXT, true)),
            List.of(new TableLayout.Column("s", CqlType.Scalar.INT, false)),
            List.of());
    StoredItem.Bound open = new StoredItem.Bound(List.of(), true);
    RowAddress partition = new RowAddress(table, List.of(new byte[] {'k'}), null);
    Queue<StoredItem> left =
        new ArrayDeque<>(List.of(new StoredItem.RangeDeletion(partition, open, open, 2)));
    StoredRows files =
        (_, _, _) ->
            new StoredRows.Items() {
              @Override
              public @Nullable StoredItem next() {
                return left.poll();
              }

              @Override
              public void close() {}
            };
    CqlCluster cluster = new CqlCluster("the target", target, ONE, 1);
    Pass.Table work = new Pass.Table("d", 1, found -> new TableMerge(table, files, cluster, found));
    new Pass(List.of(work), new Findings(_ -> {}, _ -> true), Checkpoint.inMemory())
        .run(1, _ -> true);
    assertThat(target.execute("SELECT c, s FROM old.d").rows())
        .map(row -> row.value(0) + " " + row.value(1))
        .containsExactly("null 1");
  }

  /** Cassandra reads these with other classes, which need other libraries. */
  @Test
  @Tag("soak")
  void partitionsWithARowIndexAreMoved() throws IOException {
    target.execute("CREATE TABLE old.wide (k int, c int, v text, PRIMARY KEY (k, c))");
    migrate(0, "--files", unpack("wide"));
    assertThat(target.execute("SELECT v FROM old.wide").rows())
        .hasSize(3 * 200)
        .allMatch(row -> "a".repeat(2000).equals(row.value(0)));
  }

  @Test
  @Tag("soak")
  void badFilesAreNamedAndNothingIsWritten() throws IOException {
    Path node = unpack("nb");
    Path files = snapshot(node, "nested", "second");
    Path data = files.resolve("nb-2-big-Data.db");
    Object[] words = {"--files", files};

    assertRefused(words, data, MigrateFilesTest::flipLastByte, data + " is damaged or truncated");
    Path statistics = files.resolve("nb-2-big-Statistics.db");
    assertRefused(words, statistics, MigrateFilesTest::flipLastByte, statistics + " is damaged");
    Path summary = files.resolve("nb-2-big-Summary.db");
    assertRefused(words, summary, bytes -> Arrays.copyOf(bytes, 10), summary + " is damaged");
    assertThat(target.execute("SELECT * FROM old.nested").first()).isNull();
  }

  @Test
  @Tag("soak")
  void anotherPartitionerOrTypeIsRefused() throws IOException {
    Path files = snapshot(unpack("me"), "History", "first");
    target.execute("CREATE TABLE old.\"History\" (k int PRIMARY KEY, \"Kept\" float)");
    assertThat(migrate(1, "--files", files))
        .contains("me-1-big-Data.db has the column Kept with the type int");

    // This format has no checksum there, and the names have the same length.
    assertRefused(
        new Object[] {"--files", files},
        files.resolve("me-1-big-Statistics.db"),
        bytes ->
            new String(bytes, StandardCharsets.ISO_8859_1)
                .replace("Murmur3Partitioner", "AnotherPartitioner")
                .getBytes(StandardCharsets.ISO_8859_1),
        "me-1-big-Data.db was written with org.apache.cassandra.dht.AnotherPartitioner");
  }

  private static byte[] flipLastByte(byte[] bytes) {
    bytes[bytes.length - 1] ^= 1;
    return bytes;
  }

  private void assertRefused(
      Object[] words, Path file, UnaryOperator<byte[]> damage, String message) throws IOException {
    byte[] intact = Files.readAllBytes(file);
    Files.write(file, damage.apply(intact.clone()));
    assertThat(migrate(1, words)).contains(message).doesNotContain("\tat ", "internal error");
    assertThat(file).exists();
    Files.write(file, intact);
  }

  /** These are found before the reader starts. */
  @Test
  @Tag("soak")
  void incompleteAndAmbiguousDirectoriesAreRefused() throws IOException {
    Path node = unpack("nb");
    assertThat(migrate(1, "--files", node)).contains("has the snapshots [first, second]: choose");
    assertThat(migrate(1, "--files", node, "--snapshot", "third")).contains("no snapshot third");
    assertThat(migrate(1, "--files", FIXTURES)).contains("has no SSTables of Cassandra");

    assertThat(migrate(1, "--files", node, "--snapshot", "first", "--only", "old.visits,old.vists"))
        .contains("there are no files of old.vists");
    assertThat(migrate(1, "check", "--files", node)).contains("use --from HOST, without --files");
    assertThat(Clients.run(1, "migrate", "--files", "" + node, "--to", TO, "--state", "" + scratch))
        .contains("Unpack quorate-VERSION-cassandra-reader.tar.gz");

    Path files = snapshot(node, "scalars", "second");
    Files.delete(files.resolve("nb-2-big-CompressionInfo.db"));
    assertThat(migrate(1, "--files", files)).contains("nb-2-big-CompressionInfo.db is missing");
    for (String part : List.of("Data", "Index", "Statistics")) {
      Files.delete(files.resolve("nb-2-big-" + part + ".db"));
    }
    assertThat(migrate(1, "--files", files))
        .contains("nb-2-big-Data.db is missing, although manifest");
    // Another node has a file with that name.
    Files.move(node, scratch.resolve("first node"));
    Files.writeString(
        unpack("nb").resolve(node.relativize(files)).resolve("manifest.json"),
        "\n",
        StandardOpenOption.APPEND);
    assertThat(migrate(1, "--files", scratch.resolve("first node"), node, "--snapshot", "second"))
        .contains("nb-2-big-Data.db is missing, although manifest");
    Files.createFile(files.resolve("la-9-big-Data.db"));
    assertThat(migrate(1, "--files", files)).contains("la-9-big-Data.db has an unknown format");
  }

  @Test
  @Tag("soak")
  void eachRunCompletesTheTableAndReportsARefusedIndex() throws IOException {
    Path files = snapshot(unpack("nb"), "History", "second");
    Path schema = files.resolve("schema.cql");
    Files.writeString(
        schema,
        "CREATE CUSTOM INDEX odd ON old.\"History\" (\"Kept\") USING 'a.Lucene';",
        StandardOpenOption.APPEND);
    assertThat(migrate(4, "--files", files, "--last")).contains("not accepted: old.odd");
    String describe = "DESCRIBE old.\"History\"";
    String whole = target.execute(describe).first().getString("create_statement");

    // A run is killed after the first of the statements that follow a refused option.
    emptyTarget();
    target.execute(
        new SnapshotSchema(schema, "old", "History")
            .statements("old.History", List.of(), Set.of())
            .getFirst()
            .inParts()
            .getFirst()
            .cql());
    assertThat(migrate(4, "--files", files, "--last")).contains("not accepted: old.odd");
    assertThat(target.execute(describe).first().getString("create_statement")).isEqualTo(whole);
    assertThat(migrate(4, "--files", files)).contains("not accepted: old.odd");
    migrate(0, "--files", files, "--accept", "old.odd");
  }
}
