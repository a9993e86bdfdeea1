package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.DIRECTORY;
import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Done;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a fault of the disk leads to a wrong answer. The cases are the rows of the tables
 * in docs/failures.md.
 */
class BadDiskTest {

  /** See docs/commit-log-format.md. */
  private static final int SEGMENT_HEADER_BYTES = 20;

  private static final UUID OTHER = new UUID(8, 8);
  private static final long SECOND = 1_000_000_000L;
  private static final int KEYS = 30;
  private static final String MISSING = "(no row)";

  /** Options without a cache, so that each read uses the disk. */
  static final EngineOptions UNCACHED =
      new EngineOptions(
          SyncMode.GROUP,
          1_000,
          16 << 10,
          64 << 10,
          4 << 20,
          3_600_000,
          0,
          0,
          ReadEffort.DEFAULT,
          RowSizes.DEFAULT);

  private EngineFixture fixture;
  private SimulatedFileSystem disk;

  /**
   * For each table and key, the last acknowledged value and the values that may have replaced it.
   */
  private final Map<UUID, Map<String, Set<String>>> model = new TreeMap<>();

  private int writes;

  /** The damaged file, or part of a file. */
  enum Kind {
    SSTABLE_DATA,
    SSTABLE_FILTER,
    SSTABLE_STATISTICS,
    SSTABLE_INDEX,
    SSTABLE_FOOTER,
    TABLE_MANIFEST,
    OLDEST_SEGMENT,
    NEWEST_SEGMENT,
    SNAPSHOT_MANIFEST
  }

  /** The kind of the damage. */
  enum Harm {
    /** One bit is flipped. */
    FLIPPED,
    /** The second half is missing. */
    HALVED,
    /** The file is empty. */
    EMPTIED,
    /** The file is missing. */
    LOST,
    /** The file cannot be opened. */
    UNOPENED,
    /** The file cannot be read. */
    UNREAD
  }

  /** The result of a start with the damage. */
  enum Outcome {
    /** All data is served. */
    SERVES,
    /** Reads that may need the file are refused; all others are served. */
    REFUSES_READS,
    /** The engine reports a loss and serves the rest. */
    REPORTS_LOSS,
    /** The start fails, names the file and changes nothing. */
    STOPS
  }

  @BeforeEach
  void populate() throws IOException {
    fixture = new EngineFixture(UNCACHED, 2);
    disk = fixture.host.disk();
    TableSettings quiet =
        TableSettings.DEFAULT.withCompaction(
            new CompactionSettings(
                Map.of("class", "SizeTieredCompactionStrategy", "min_threshold", "32")));
    for (UUID table : List.of(TABLE, OTHER)) {
      model.put(table, new TreeMap<>());
      fixture.createTable(table, quiet);
      for (int i = 0; i < KEYS; i++) {
        rows(table).put("key" + i, new TreeSet<>(Set.of(MISSING)));
        putAcknowledged(table, "key" + i);
      }
      fixture.succeed(done -> fixture.engine.flush(table, done));
    }
    fixture.snapshot("monday");
    for (int i = 0; i < KEYS; i++) {
      putAcknowledged(TABLE, "key" + i);
    }
  }

  private Map<String, Set<String>> rows(UUID table) {
    return Objects.requireNonNull(model.get(table));
  }

  private Set<String> possible(UUID table, String key) {
    return Objects.requireNonNull(rows(table).get(key));
  }

  private void putAcknowledged(UUID table, String key) {
    put(table, key);
    assertThat(possible(table, key)).as("it was acknowledged").hasSize(1);
  }

  /** Writes a value, and notes which values reads may return from now on. */
  private void put(UUID table, String key) {
    String value = writes++ + "-" + "x".repeat(1_000);
    Set<String> possible = possible(table, key);
    switch (fixture.put(table, key, value)) {
      case ApplyOutcome.Applied done -> {
        possible.clear();
        possible.add(value);
      }
      case ApplyOutcome.Unavailable refused -> {
        assertThat(refused.reason()).contains(DIRECTORY.toString());
        possible.add(value);
      }
      case ApplyOutcome.Overloaded refused -> {}
      case ApplyOutcome other -> throw new AssertionError("unexpected: " + other);
    }
  }

  /** Reads all keys, and returns how many reads were refused. Each refusal must name a file. */
  private int refusedReads(UUID table) {
    int refused = 0;
    for (String key : rows(table).keySet()) {
      RecordingCallback<ReadResult, ReadFailure> read = fixture.read(table, key);
      if (read.hasFailed()) {
        assertThat(read.failure().message()).contains(DIRECTORY.toString());
        refused++;
      } else {
        String value = EngineFixture.value(read.value());
        assertThat(possible(table, key)).contains(value == null ? MISSING : value);
      }
    }
    return refused;
  }

  private Path file(Kind kind) throws IOException {
    List<Path> candidates =
        switch (kind) {
          case TABLE_MANIFEST -> fixture.files("/tables/" + TABLE + "/MANIFEST");
          case SNAPSHOT_MANIFEST -> fixture.files("/snapshots/monday/MANIFEST");
          case OLDEST_SEGMENT, NEWEST_SEGMENT -> segmentsWithRecords();
          default ->
              fixture.files("/tables/" + TABLE + "/").stream()
                  .filter(BadDiskTest::isTable)
                  .toList();
        };
    return kind == Kind.NEWEST_SEGMENT ? candidates.getLast() : candidates.getFirst();
  }

  private static boolean isTable(Path path) {
    return path.toString().endsWith(".sst");
  }

  /** The segments, without files that wait for their reuse. */
  private List<Path> segments() {
    return fixture.files("/commitlog/").stream()
        .filter(path -> !path.toString().endsWith(".new"))
        .toList();
  }

  private List<Path> segmentsWithRecords() throws IOException {
    List<Path> used = new ArrayList<>();
    for (Path path : segments()) {
      byte[] bytes = disk.readAll(path);
      if (ByteReader.intAt(bytes, SEGMENT_HEADER_BYTES) != 0) {
        used.add(path);
      }
    }
    return used;
  }

  /** A position in the given part of a file. */
  private long position(Kind kind, Path file) throws IOException {
    return switch (kind) {
      case SSTABLE_DATA -> 200;
      case SSTABLE_FILTER -> SSTableParts.section(disk, file, "filter") + 10;
      case SSTABLE_STATISTICS -> SSTableParts.section(disk, file, "statistics") + 10;
      case SSTABLE_INDEX -> SSTableParts.section(disk, file, "index") + 10;
      case SSTABLE_FOOTER -> SSTableParts.footer(disk, file) + 10;
      case OLDEST_SEGMENT, NEWEST_SEGMENT -> 700;
      case TABLE_MANIFEST, SNAPSHOT_MANIFEST -> disk.size(file) / 2;
    };
  }

  private void harm(Kind kind, Harm harm, Path file) throws IOException {
    switch (harm) {
      case FLIPPED -> disk.flipBit(file, 8L * position(kind, file));
      case HALVED -> disk.cutOff(file, position(kind, file));
      case EMPTIED -> disk.cutOff(file, 0);
      case LOST -> disk.lose(file);
      case UNOPENED -> disk.fail(Operation.OPEN, file.toString());
      case UNREAD -> disk.fail(Operation.READ, file.toString());
    }
  }

  /** Restores the file. */
  private void mend(Path file, byte[] before) throws IOException {
    disk.heal();
    if (disk.exists(file)) {
      disk.delete(file);
    }
    try (StoredFile mended = disk.open(file, Mode.CREATE)) {
      mended.write(ByteBuffer.wrap(before), 0);
      mended.sync();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SSTABLE_DATA, FLIPPED, REFUSES_READS",
    "SSTABLE_FILTER, FLIPPED, REFUSES_READS",
    "SSTABLE_STATISTICS, FLIPPED, REFUSES_READS",
    "SSTABLE_INDEX, FLIPPED, REFUSES_READS",
    "SSTABLE_FOOTER, FLIPPED, REFUSES_READS",
    "SSTABLE_DATA, HALVED, REFUSES_READS",
    "SSTABLE_DATA, EMPTIED, REFUSES_READS",
    "SSTABLE_DATA, LOST, REFUSES_READS",
    "SSTABLE_DATA, UNOPENED, STOPS",
    "SSTABLE_DATA, UNREAD, STOPS",
    "TABLE_MANIFEST, FLIPPED, STOPS",
    "TABLE_MANIFEST, HALVED, STOPS",
    "TABLE_MANIFEST, EMPTIED, STOPS",
    "TABLE_MANIFEST, LOST, STOPS",
    "TABLE_MANIFEST, UNOPENED, STOPS",
    "TABLE_MANIFEST, UNREAD, STOPS",
    "OLDEST_SEGMENT, FLIPPED, REPORTS_LOSS",
    "OLDEST_SEGMENT, HALVED, REPORTS_LOSS",
    "OLDEST_SEGMENT, EMPTIED, REPORTS_LOSS",
    "OLDEST_SEGMENT, UNOPENED, STOPS",
    "OLDEST_SEGMENT, UNREAD, STOPS",
    "NEWEST_SEGMENT, FLIPPED, REPORTS_LOSS",
    "NEWEST_SEGMENT, HALVED, REPORTS_LOSS",
    "NEWEST_SEGMENT, EMPTIED, REPORTS_LOSS",
    "NEWEST_SEGMENT, UNOPENED, STOPS",
    "NEWEST_SEGMENT, UNREAD, STOPS",
    "SNAPSHOT_MANIFEST, FLIPPED, SERVES",
    "SNAPSHOT_MANIFEST, HALVED, SERVES",
    "SNAPSHOT_MANIFEST, EMPTIED, SERVES",
    "SNAPSHOT_MANIFEST, LOST, SERVES",
    "SNAPSHOT_MANIFEST, UNOPENED, SERVES",
    "SNAPSHOT_MANIFEST, UNREAD, SERVES",
  })
  void damageBeforeTheStart(Kind kind, Harm harm, Outcome expected) throws IOException {
    fixture.host.kill();
    Path file = file(kind);
    byte[] before = disk.readAll(file);
    harm(kind, harm, file);
    if (expected == Outcome.STOPS) {
      assertThatThrownBy(fixture::reopen)
          .isInstanceOf(IOException.class)
          .hasMessageContaining(file.toString());
      fixture.host.kill();
      mend(file, before);
      fixture.reopen();
      assertThat(refusedReads(TABLE)).as("a start that failed has changed nothing").isZero();
      assertThat(refusedReads(OTHER)).isZero();
      return;
    }
    fixture.reopen();
    if (expected == Outcome.REPORTS_LOSS) {
      assertThat(fixture.events.damaged).singleElement().asString().contains(file.toString());
      assertThat(fixture.engine.status().setAsideRecords()).isPositive();
      fixture.host.crash();
      fixture.reopen();
      for (UUID table : List.of(TABLE, OTHER)) {
        assertThat(refusedReads(table)).as("any row may be old").isEqualTo(rows(table).size());
        fixture.acceptLoss(table);
      }
      rows(TABLE).forEach((key, possible) -> possible.add(acknowledgedFirst(key)));
    }
    assertThat(refusedReads(TABLE) > 0).isEqualTo(expected == Outcome.REFUSES_READS);
    assertThat(refusedReads(OTHER)).as("another table is not touched").isZero();
    fixture.world.runFor(SECOND);
    assertThat(fixture.events.quarantined)
        .hasSize(expected == Outcome.REFUSES_READS ? 1 : 0)
        .allMatch(line -> line.contains(file.toString()));
    int refused = refusedReads(TABLE);
    putAcknowledged(TABLE, "key1");
    fixture.host.crash();
    fixture.reopen();
    assertThat(refusedReads(TABLE)).as("it stays so").isEqualTo(refused);
    disk.heal();
  }

  /** The value in the SSTable, which has the first values of the first table. */
  private static String acknowledgedFirst(String key) {
    return key.substring("key".length()) + "-" + "x".repeat(1_000);
  }

  @ParameterizedTest
  @EnumSource(names = {"FLIPPED", "HALVED", "EMPTIED", "LOST", "UNREAD"})
  void damageToAnSSTableWhileRunning(Harm harm) throws IOException {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
    Path file = file(Kind.SSTABLE_DATA);
    harm(Kind.SSTABLE_DATA, harm, file);
    int refused = refusedReads(TABLE);
    fixture.world.runFor(SECOND);
    // A deleted file that is open can still be read.
    assertThat(refused > 0).isEqualTo(harm != Harm.LOST);
    boolean damaged = harm != Harm.LOST && harm != Harm.UNREAD;
    assertThat(fixture.events.quarantined).hasSize(damaged ? 1 : 0);
    assertThat(refusedReads(OTHER)).isZero();
    disk.heal();
    assertThat(refusedReads(TABLE) > 0).as("an error is no proof of damage").isEqualTo(damaged);
  }

  @ParameterizedTest
  @CsvSource({
    "OPEN, /tables/",
    "OPEN, /commitlog",
    "OPEN, /snapshots",
    "READ, .sst",
    "READ, /commitlog",
    "READ, MANIFEST",
    "WRITE, /tables/",
    "WRITE, .sst",
    "WRITE, MANIFEST",
    "WRITE, /commitlog",
    "WRITE, /snapshots",
    "SYNC, /tables/",
    "SYNC, .sst",
    "SYNC, MANIFEST",
    "SYNC, /commitlog",
    "SYNC, /snapshots",
    "RENAME, .sst",
    "RENAME, MANIFEST",
    "RENAME, /commitlog",
    "RENAME, /snapshots",
    "RENAME, /quarantine",
    "DELETE, .sst",
    "DELETE, MANIFEST",
    "DELETE, /commitlog",
    "DELETE, /snapshots",
  })
  @Tag("ci")
  void diskErrorsWhileTheEngineRuns(Operation operation, String part) throws IOException {
    disk.fail(operation, part);
    doEverything();
    boolean poisoned = !fixture.events.poisoned.isEmpty();
    assertThat(poisoned).isEqualTo(operation == Operation.SYNC && part.equals("/commitlog"));
    disk.heal();
    fixture.world.runFor(10 * SECOND);
    if (poisoned) {
      fixture.host.kill();
      fixture.reopen();
    }
    allIsWell(operation == Operation.DELETE);
  }

  @ParameterizedTest
  @CsvSource({
    "OPEN, /data",
    "OPEN, /tables",
    "OPEN, /commitlog",
    "OPEN, /snapshots",
    "READ, .sst",
    "READ, /commitlog",
    "READ, MANIFEST",
    "WRITE, /lock",
    "WRITE, /tables/",
    "WRITE, /commitlog",
    "WRITE, /quarantine",
    "SYNC, /tables/",
    "SYNC, /commitlog",
    "RENAME, .sst",
    "RENAME, MANIFEST",
    "RENAME, /commitlog",
    "RENAME, /quarantine",
    "DELETE, .sst",
    "DELETE, MANIFEST",
    "DELETE, /commitlog",
    "DELETE, /snapshots",
  })
  void diskErrorsDuringTheStart(Operation operation, String part) throws IOException {
    fixture.host.kill();
    // Files of an interrupted flush and an interrupted snapshot are to be removed.
    Path orphan = DIRECTORY.resolve("tables").resolve(TABLE.toString()).resolve("99.sst");
    disk.open(orphan, Mode.CREATE).close();
    Path manifest = file(Kind.SNAPSHOT_MANIFEST);
    disk.lose(manifest);
    disk.open(manifest.resolveSibling("UNFINISHED"), Mode.CREATE).close();
    disk.fail(operation, part);
    try {
      fixture.reopen();
      assertThat(refusedReads(OTHER) + refusedReads(TABLE) > 0)
          .isEqualTo(operation == Operation.READ);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining(DIRECTORY.toString()).hasMessageContaining("Input/output");
      boolean remnant = operation == Operation.DELETE && !part.equals("/commitlog");
      assertThat(remnant).as("a remnant does not keep it from starting").isFalse();
    }
    disk.heal();
    fixture.host.kill();
    fixture.reopen();
    assertThat(fixture.files("/snapshots/monday")).as("what is left of it").isEmpty();
    allIsWell(false);
  }

  @Test
  void aSnapshotWithoutItsManifestIsKept() throws IOException {
    List<Path> files = fixture.files("/snapshots/monday");
    Path manifest = file(Kind.SNAPSHOT_MANIFEST);
    fixture.host.kill();
    disk.lose(manifest);
    fixture.reopen();
    fixture.world.runFor(SECOND);
    assertThat(fixture.files("/snapshots/monday")).hasSize(files.size() - 1);
    List<Snapshots.Listed> listed =
        fixture.<List<Snapshots.Listed>>run(fixture.engine.snapshots()::list).value();
    assertThat(listed).singleElement().satisfies(one -> assertThat(one.manifest()).isNull());
  }

  @Test
  void aFullDisk() throws IOException {
    disk.capacity(1);
    doEverything();
    assertThat(fixture.put(TABLE, "key1", "y".repeat(1_000)))
        .isInstanceOf(ApplyOutcome.Unavailable.class);
    possible(TABLE, "key1").add("y".repeat(1_000));
    assertThat(fixture.engine.status().writeRefusal()).contains("the disk is full");
    assertThat(fixture.engine.status().flushFailure()).contains("No space left");
    assertThat(fixture.events.refused).as("it is not said again and again").hasSize(1);
    disk.capacity(Long.MAX_VALUE);
    fixture.world.runFor(10 * SECOND);
    assertThat(fixture.engine.status().writeRefusal())
        .as("nobody had to write to find out")
        .isNull();
    assertThat(fixture.engine.status().flushFailure()).isNull();
    assertThat(fixture.events.accepted).isEqualTo(1);
    allIsWell(false);
  }

  /** Writes new keys until one is refused, and returns that key. */
  private String refusedKey() {
    for (int i = 0; ; i++) {
      if (fixture.put(TABLE, "new" + i, "x".repeat(1_000)) instanceof ApplyOutcome.Unavailable) {
        return "new" + i;
      }
    }
  }

  private boolean refusesRange(String key) {
    long token = EngineFixture.token(key);
    RangeCommand range =
        new RangeCommand(
            TABLE,
            RangePosition.startOf(token),
            Long.MAX_VALUE,
            ReadLimits.all(0),
            10,
            1 << 20,
            Purge.NONE);
    RecordingCallback<RangePage, ReadFailure> page = new RecordingCallback<>();
    fixture
        .environment
        .shards()
        .get(fixture.ownerOf(key))
        .execute(() -> fixture.engine.readRange(range, page));
    fixture.world.runUntil(() -> !page.isOpen(), SECOND);
    return page.hasFailed();
  }

  /**
   * The memtable has a write that the log has refused. A read must not show it before a restart.
   */
  @ParameterizedTest
  @EnumSource(names = {"WRITE", "SYNC"})
  void aRefusedWriteIsNotReadWhileARestartWouldLoseIt(Operation operation) {
    disk.fail(operation, DIRECTORY.toString());
    String key = refusedKey();
    assertThat(fixture.read(TABLE, key).failure().message()).contains("commit log has refused");
    assertThat(refusesRange(key)).isTrue();
    assertThat(refusedReads(TABLE) + refusedReads(OTHER)).as("other rows").isZero();
    disk.heal();
    fixture.world.runFor(2 * SECOND);
    assertThat(fixture.value(key)).isNotNull();
    assertThat(refusesRange(key)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "SYNC"})
  void aRefusedWriteThatWasReadIsThereAfterARestart(Operation operation) throws IOException {
    disk.fail(operation, "/commitlog");
    String key = refusedKey();
    fixture.world.runFor(SECOND);
    assertThat(fixture.value(key)).isNotNull();
    fixture.host.crash();
    disk.heal();
    fixture.reopen();
    assertThat(fixture.value(key)).isNotNull();
  }

  /**
   * Neither the end of the log can be written again, nor can a memtable be flushed.
   *
   * @param rows with many, the replay would normally flush
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 3_000})
  void anEngineStartsOnAFullDisk(int rows) throws IOException {
    fixture.host.kill();
    fixture.reopenWith(withMemtableBytes(16 << 20));
    for (int i = 0; i < rows; i++) {
      fixture.put("many" + i, "x".repeat(1_000));
    }
    disk.capacity(1);
    for (int start = 0; start < 2; start++) {
      fixture.host.kill();
      fixture.reopenWith(withMemtableBytes(3 << 20));
      assertThat(refusedReads(TABLE) + refusedReads(OTHER)).isZero();
    }
    disk.capacity(Long.MAX_VALUE);
    fixture.world.runFor(10 * SECOND);
    putAcknowledged(TABLE, "key1");
    fixture.host.crash();
    fixture.reopen();
    assertThat(fixture.engine.status().setAsideRecords()).isZero();
    assertThat(refusedReads(TABLE) + refusedReads(OTHER)).isZero();
    for (int i = 0; i < rows; i++) {
      assertThat(fixture.value("many" + i)).isNotNull();
    }
  }

  private static EngineOptions withMemtableBytes(long bytes) {
    return new EngineOptions(
        SyncMode.GROUP,
        1_000,
        256 << 10,
        64 << 20,
        bytes,
        3_600_000,
        0,
        0,
        ReadEffort.DEFAULT,
        RowSizes.DEFAULT);
  }

  @Test
  void aDiskThatBecomesReadOnly() throws IOException {
    disk.readOnly(true);
    doEverything();
    assertThat(refusedReads(TABLE)).as("only the write that the log has refused").isEqualTo(1);
    assertThat(fixture.engine.status().writeRefusal()).contains("Read-only file system");
    fixture.host.kill();
    assertThatThrownBy(fixture::reopen).hasMessageContaining("/data/lock: Read-only file system");
    fixture.host.kill();
    disk.readOnly(false);
    fixture.reopen();
    allIsWell(false);
  }

  /** Uses all functions of an engine. They may fail. */
  private void doEverything() {
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < KEYS; i++) {
        put(TABLE, "key" + i);
        put(OTHER, "key" + i);
      }
      fixture.<Done>run(done -> fixture.engine.flush(TABLE, done));
      refusedReads(TABLE);
      refusedReads(OTHER);
      fixture.<Done>run(done -> fixture.engine.maintenance().compact(TABLE, done));
      trySnapshot("round" + round);
      fixture.world.runFor(SECOND);
    }
  }

  /** The memory for a large index or filter may be missing. */
  @Test
  void anSSTableThatDoesNotFitIntoMemoryIsClosedAgain() throws IOException {
    List<StoredFile> closed = new ArrayList<>();
    ForwardingFileSystem files =
        new ForwardingFileSystem(disk) {
          @Override
          protected int read(StoredFile file, ByteBuffer target, long position) {
            throw new OutOfMemoryError("for this test");
          }

          @Override
          protected void close(StoredFile file) throws IOException {
            closed.add(file);
            super.close(file);
          }
        };
    Path path = fixture.files(".sst").getFirst();
    BlockCache cache = new BlockCache(0);
    assertThatThrownBy(() -> SSTable.open(files, path, 1, 0, cache, EngineFixture.PARTITIONER))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(closed).hasSize(1);
  }

  private void trySnapshot(String name) {
    RecordingCallback<SnapshotManifest, IOException> snapshot = fixture.trySnapshot(name);
    if (snapshot.hasFailed()) {
      assertThat(snapshot.failure()).hasMessageContaining(DIRECTORY.toString());
    }
  }

  /**
   * Checks that nothing is refused, that all functions work, and that no files are left.
   *
   * @param undeletable whether files that could not be deleted may stay until the next start
   */
  private void allIsWell(boolean undeletable) throws IOException {
    for (int start = 0; start < 2; start++) {
      assertThat(refusedReads(TABLE)).isZero();
      assertThat(refusedReads(OTHER)).isZero();
      for (int i = 0; i < KEYS; i++) {
        putAcknowledged(TABLE, "key" + i);
      }
      for (UUID table : List.of(TABLE, OTHER)) {
        fixture.succeed(done -> fixture.engine.flush(table, done));
        fixture.succeed(done -> fixture.engine.maintenance().compact(table, done));
      }
      fixture.snapshot("well" + start);
      fixture.world.runFor(SECOND);
      if (start > 0 || !undeletable) {
        assertThat(fixture.files("/tables/").stream().filter(BadDiskTest::isTable)).hasSize(2);
        assertThat(fixture.files(".tmp")).isEmpty();
        assertThat(segments()).hasSizeLessThanOrEqualTo(3);
      }
      assertThat(fixture.events.quarantined).isEmpty();
      fixture.host.crash();
      fixture.reopen();
    }
    assertThat(refusedReads(TABLE)).isZero();
    assertThat(refusedReads(OTHER)).isZero();
    assertThat(fixture.events.damaged).isEmpty();
  }
}
