package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.SMALL;
import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a query through an index misses rows, or reads far more than it returns. */
class SecondaryIndexTest {
  private static final long SECOND = 1_000_000_000L;
  private static final SecondaryIndex OF_ROWS = new WordIndex(1, false);
  private static final SecondaryIndex OF_PARTITIONS = new WordIndex(2, true);
  private static final List<SecondaryIndex> BOTH = List.of(OF_ROWS, OF_PARTITIONS);

  /** The newest word of each row, and of each partition. */
  private final Map<RangePosition, String> words = new TreeMap<>();

  private EngineFixture fixture = new EngineFixture();
  private long timestamp;

  /** The number of answers that the last search needed. */
  private int pages;

  SecondaryIndexTest() throws IOException {}

  static List<Long> seeds() {
    return Seeds.of(8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  @Tag("soak")
  void aSearchFindsAllRowsWhateverHappensToTheFiles(long seed) throws IOException {
    Random random = Seeds.random(seed);
    RandomOptions options = new RandomOptions(random, false);
    fixture = new EngineFixture(options.engine(true), 1 + random.nextInt(3));
    fixture.createTable(TABLE, options.table());
    for (int step = 0; step < 600; step++) {
      switch (random.nextInt(100)) {
        case 0 -> flush();
        case 1 -> {
          fixture.host.crash();
          fixture.reopen();
        }
        case 2 -> use(random.nextBoolean() ? List.of() : List.of(OF_PARTITIONS));
        case 3, 4, 5, 6 -> {
          use(BOTH);
          checkRandomSearch(random);
        }
        case 7, 8 -> deletePartition("k" + random.nextInt(40));
        default -> put("k" + random.nextInt(40), random.nextInt(12) - 1, word(random));
      }
    }

    // Without old values in other files, the candidates are exactly the matching rows.
    use(BOTH);
    flush();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    String word = word(random);
    List<RangePosition> found = search(OF_ROWS, TermRange.of(bytes(word)), 7);
    assertThat(found).containsAll(matching(OF_ROWS, word::equals));
    if (word.length() < 255 && fixture.stats(TABLE).tableCount() == 1) {
      assertThat(found).isEqualTo(matching(OF_ROWS, word::equals));
    }
    assertThat(fixture.events.failed).isEmpty();
  }

  /** Some words are so long that their postings are cut. */
  private static String word(Random random) {
    String start = random.nextInt(10) == 0 ? "c".repeat(250 + random.nextInt(8)) : "";
    return start + "abcd".charAt(random.nextInt(4)) + random.nextInt(5) + ".";
  }

  private void checkRandomSearch(Random random) {
    SecondaryIndex index = BOTH.get(random.nextInt(2));
    String word = word(random);
    String other = word(random);
    String part = word.substring(word.length() - 2);
    String start = word.substring(0, word.length() - 2);
    int limit = 1 << random.nextInt(7);
    check(index, TermRange.of(bytes(word)), word::equals, limit);
    check(index, TermRange.startingWith(bytes(start)), each -> each.startsWith(start), limit);
    check(index, TermRange.containing(bytes(part)), each -> each.contains(part), limit);
    check(
        index,
        TermRange.ALL.from(bytes(word), false).upTo(bytes(other), true),
        each -> each.compareTo(word) > 0 && each.compareTo(other) <= 0,
        limit);
    check(
        index,
        TermRange.ALL.from(bytes(word), true).upTo(bytes(other), false),
        each -> each.compareTo(word) >= 0 && each.compareTo(other) < 0,
        limit);
  }

  private void check(SecondaryIndex index, TermRange terms, Predicate<String> wanted, int limit) {
    assertThat(search(index, terms, limit))
        .isSorted()
        .doesNotHaveDuplicates()
        .containsAll(matching(index, wanted));
  }

  @Test
  void anIndexOnExistingRowsIsReadAtOnceAndBuiltByATask() throws IOException {
    start(SMALL.memtableBytes(), new ReadEffort(4 << 20, 100));
    putRows(2_000);
    flush();
    fixture.engine.maintenance().configure(new CompactionOptions(1, 16 << 10, 0.8, 16));
    use(BOTH);
    assertThat(isBuilt()).isFalse();
    assertFindsRareWord();
    assertThat(pages).as("answers of a scan").isGreaterThan(10);

    assertThat(fixture.world.runUntil(this::isBuilt, 60 * SECOND)).isTrue();
    fixture.world.runFor(SECOND);
    assertThat(fixture.events.begun)
        .filteredOn(task -> task.kind() == StorageTask.Kind.INDEX_BUILD)
        .singleElement()
        .satisfies(task -> {
          assertThat(task.state()).isEqualTo(StorageTask.State.DONE);
          assertThat(task.doneBytes()).isBetween(1L, task.totalBytes());
        });
    assertFindsRareWord();
    assertThat(pages).isOne();
  }

  @Test
  void aBuildThatWasCancelledBeginsAgain() {
    putRows(2_000);
    flush();
    fixture.engine.maintenance().configure(new CompactionOptions(1, 16 << 10, 0.8, 16));
    use(BOTH);
    fixture.world.runUntil(() -> !fixture.events.begun.isEmpty(), SECOND);
    fixture.events.begun.forEach(StorageTask::cancel);
    fixture.world.runFor(30 * SECOND);
    assertThat(isBuilt()).isFalse();
    assertThat(fixture.world.runUntil(this::isBuilt, 120 * SECOND)).isTrue();
  }

  @Test
  void aBroadRangeIsFoundByAScanOfTheRows() {
    use(BOTH);
    for (int i = 0; i < 3_000; i++) {
      put("key" + i, 0, "%0100d.".formatted(i).replace("00", Integer.toHexString(i * 7919)));
    }
    flush();
    assertThat(search(OF_ROWS, TermRange.ALL, 500)).isEqualTo(matching(OF_ROWS, each -> true));
  }

  @Test
  void aRowWithTooManyPostingsIsFoundWithoutThem() throws IOException {
    start(64 << 20, ReadEffort.DEFAULT);
    use(BOTH);
    putRows(50);
    String key = "k".repeat(5_000);
    for (int part = 0; part < 6; part++) {
      FragmentWriter update =
          new FragmentWriter().begin(TABLE, token(key), bytes(key)).beginRow(rowKey(0));
      for (int i = 1_000 + 400 * part; i < 1_400 + 400 * part; i++) {
        update.cell(1, bytes("" + i), ++timestamp, bytes(i + "."));
      }
      apply(update.endRow());
    }
    flush();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));

    assertThat(fixture.stats(TABLE).diskBytes()).isLessThan(100_000);
    assertThat(search(OF_ROWS, TermRange.of(bytes("3399.")), 10))
        .containsExactly(new RangePosition(token(key), bytes(key), rowKey(0)));
    assertFindsRareWord();
  }

  /** Otherwise a write of 70 KB takes 800 MB, and does so again when the commit log is replayed. */
  @Test
  void theIndexesOfATableShareTheMemoryForAnUpdate() {
    String key = "k".repeat(60_000);
    FragmentWriter update =
        new FragmentWriter().begin(TABLE, token(key), bytes(key)).beginRow(rowKey(0));
    for (int i = 1_000; i < 1_140; i++) {
      update.cell(1, bytes("" + i), ++timestamp, bytes(i + "."));
    }
    Memtable memtable = new Memtable(Collections.nCopies(100, OF_ROWS), RowSizes.DEFAULT);
    memtable.put(Mutation.of(update.endRow().finish()));
    assertThat(memtable.memoryBytes()).isLessThan(32 << 20);
  }

  @Test
  void aDroppedIndexIsRefusedAndAnUpgradeRemovesItsPostings() {
    use(BOTH);
    putRows(500);
    flush();
    long bytes = fixture.stats(TABLE).diskBytes();
    use(List.of());
    assertThat(ask(OF_ROWS, TermRange.ALL, RangePosition.startOf(0), 1).failure().reason())
        .isEqualTo(ReadFailure.Reason.UNKNOWN_INDEX);

    fixture.succeed(done -> fixture.engine.maintenance().upgrade(TABLE, done));
    assertThat(fixture.stats(TABLE).diskBytes()).isLessThan(bytes * 3 / 4);
  }

  @Test
  void damagedPostingsAreNoticedAndCostNoRows() throws IOException {
    Path file = oneFileWithSeveralSegments();
    long end = SSTableParts.section(fixture.host.disk(), file, "end");
    fixture.host.disk().flipBit(file, 8 * (end + 100)); // the last postings follow the data
    fixture.reopen();
    use(List.of(OF_ROWS));

    fixture.fail(done -> fixture.engine.maintenance().verify(TABLE, done));
    fixture.world.runFor(SECOND);
    assertThat(ask(OF_ROWS, TermRange.ALL, RangePosition.startOf(0), 1).failure().reason())
        .isEqualTo(ReadFailure.Reason.DAMAGED);
    assertThatScrubRecoversAll();
  }

  @Test
  void rowsBetweenPostingsAreFoundWithoutTheFooter() throws IOException {
    Path file = oneFileWithSeveralSegments();
    fixture.host.disk().flipBit(file, 8 * (SSTableParts.footer(fixture.host.disk(), file) + 3));
    fixture.reopen();
    use(List.of(OF_ROWS));
    assertThatScrubRecoversAll();
  }

  /** A cleanup makes the same slices as streaming does. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void aSliceHasThePostingsOfItsRowsAndNoOthers(int seed) throws IOException {
    start(256 << 10, ReadEffort.DEFAULT);
    use(BOTH);
    for (int i = 0; i < 2_000; i++) {
      put("key" + i / 4, i % 4 - 1, i % 90 + ".");
    }
    flush();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));

    long[] bounds = Seeds.random(seed).longs(4).sorted().toArray();
    long last = seed == 0 ? bounds[0] + (1L << 58) : bounds[1]; // too few rows for blocks
    List<TokenRange> owned =
        List.of(
            new TokenRange(bounds[0], last), new TokenRange(bounds[2], bounds[seed == 0 ? 2 : 3]));
    fixture.succeed(done -> fixture.engine.maintenance().cleanup(TABLE, () -> owned, done));
    words.keySet().removeIf(position -> !TokenRange.anyContains(owned, position.token()));

    assertThat(isBuilt()).isTrue();
    fixture.succeed(done -> fixture.engine.maintenance().verify(TABLE, done));
    for (SecondaryIndex index : BOTH) {
      for (int word = 0; word < 90; word++) {
        assertThat(search(index, TermRange.of(bytes(word + ".")), 7))
            .isEqualTo(matching(index, (word + ".")::equals));
      }
    }
  }

  private Path oneFileWithSeveralSegments() throws IOException {
    start(512 << 10, ReadEffort.DEFAULT);
    use(List.of(OF_ROWS));
    putRows(2_500);
    flush();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    fixture.world.runFor(SECOND);
    fixture.host.kill();
    assertThat(fixture.files(".sst")).hasSize(1);
    return fixture.files(".sst").getFirst();
  }

  private void assertThatScrubRecoversAll() {
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(fixture.stats(TABLE).quarantinedCount()).isZero();
    assertThat(search(OF_ROWS, TermRange.ALL, 500)).isEqualTo(matching(OF_ROWS, each -> true));
  }

  // ---- the engine

  private void start(long memtableBytes, ReadEffort effort) throws IOException {
    EngineOptions options =
        new EngineOptions(
            SyncMode.GROUP,
            1_000,
            1 << 20,
            16 << 20,
            memtableBytes,
            3_600_000,
            1 << 20,
            0,
            effort,
            RowSizes.DEFAULT);
    fixture = new EngineFixture(options, 1);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
  }

  private void use(List<SecondaryIndex> indexes) {
    fixture.succeed(done -> fixture.engine.useIndexes(TABLE, indexes, done));
  }

  private void flush() {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
  }

  private boolean isBuilt() {
    return fixture.engine.isIndexBuilt(TABLE, OF_ROWS.signature());
  }

  private static byte[] rowKey(int row) {
    return row < 0 ? RowKeys.staticRow() : RandomFragments.rowKey(row);
  }

  private void putRows(int count) {
    for (int i = 0; i < count; i++) {
      put("key" + i, 0, i % 500 == 7 ? "rare." : i + ".");
    }
  }

  private void assertFindsRareWord() {
    assertThat(search(OF_ROWS, TermRange.of(bytes("rare.")), 100))
        .isNotEmpty()
        .isEqualTo(matching(OF_ROWS, "rare."::equals));
  }

  /** Writes a word to a row, or to the static row if {@code row} is negative. */
  private void put(String key, int row, String word) {
    apply(
        new FragmentWriter()
            .begin(TABLE, token(key), bytes(key))
            .beginRow(rowKey(row))
            .cell(row < 0 ? 2 : 1, null, ++timestamp, bytes(word))
            .endRow());
    words.put(
        new RangePosition(token(key), bytes(key), row < 0 ? RowKeys.highest() : rowKey(row)), word);
  }

  private void deletePartition(String key) {
    apply(
        new FragmentWriter()
            .begin(TABLE, token(key), bytes(key))
            .partitionDeletion(++timestamp, fixture.environment.clock().wallSeconds()));
    words.keySet().removeIf(position -> Arrays.equals(position.key(), bytes(key)));
  }

  private void apply(FragmentWriter update) {
    Mutation mutation = Mutation.of(update.finish());
    List<ApplyOutcome> outcomes;
    do {
      List<ApplyOutcome> sent = fixture.send(mutation);
      fixture.world.runUntil(() -> !sent.isEmpty(), 60 * SECOND);
      outcomes = sent;
    } while (outcomes.getFirst() instanceof ApplyOutcome.Overloaded);
    assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED);
  }

  private List<RangePosition> matching(SecondaryIndex index, Predicate<String> wanted) {
    return words.entrySet().stream()
        .filter(each -> each.getKey().isInsidePartition() != index.isOfPartitions())
        .filter(each -> wanted.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Searches all shards, in as many answers as that takes. */
  private List<RangePosition> search(SecondaryIndex index, TermRange terms, int limit) {
    List<RangePosition> found = new ArrayList<>();
    RangePosition from = RangePosition.startOf(Long.MIN_VALUE);
    for (pages = 1; ; pages++) {
      Candidates page = ask(index, terms, from, limit).value();
      assertThat(page.positions()).hasSizeLessThanOrEqualTo(limit).allMatch(page::covers);
      found.addAll(page.positions());
      if (page.reached() != null) {
        assertThat(page.reached()).isGreaterThan(from);
        from = page.reached();
      } else {
        return found;
      }
    }
  }

  private RecordingCallback<Candidates, ReadFailure> ask(
      SecondaryIndex index, TermRange terms, RangePosition from, int limit) {
    RecordingCallback<Candidates, ReadFailure> answer = new RecordingCallback<>();
    IndexCommand command =
        new IndexCommand(TABLE, index.signature(), terms, from, Long.MAX_VALUE, limit);
    fixture
        .environment
        .shards()
        .owner(from.token())
        .execute(() -> fixture.engine.search(command, answer));
    fixture.world.runUntil(() -> !answer.isOpen(), 60 * SECOND);
    return answer;
  }
}
