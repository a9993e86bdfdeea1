package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.DIRECTORY;
import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.SetAsideWork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a bug on one partition or file ends a node, and again after each start; or the
 * node avoids that by losing a write.
 */
class SetAsideTest {
  private static final String BAD = "bad";

  private final EngineFixture node = new EngineFixture();
  private final List<Throwable> logged = new ArrayList<>();
  private int faults;

  SetAsideTest() throws IOException {
    node.host.onTaskFailure(logged::add);
  }

  /** A broken invariant would end a real node. */
  @AfterEach
  void nothingHasEndedTheNode() {
    assertThat(logged).noneMatch(each -> each instanceof Invariant.Broken);
  }

  /** Makes each write of a key to an SSTable fail. */
  private void failOn(Predicate<String> keys) {
    node.onToken =
        key -> {
          if (keys.test(key)) {
            faults++;
            throw new Invariant.Broken("injected");
          }
        };
  }

  /** Ends the process, as an OutOfMemoryError does. */
  private void die() {
    faults++;
    node.host.kill();
    throw new OutOfMemoryError("injected");
  }

  private void putMany() {
    for (int i = 0; i < 100; i++) {
      node.put("k" + i, "v" + i);
    }
  }

  private void assertManyAreRead() {
    for (int i = 0; i < 100; i++) {
      assertThat(node.value("k" + i)).isEqualTo("v" + i);
    }
  }

  private void flush() {
    node.succeed(done -> node.engine.flush(TABLE, done));
    runMinutes(1);
  }

  private void scrub() {
    node.succeed(done -> node.engine.maintenance().scrub(TABLE, done));
  }

  private void runMinutes(int minutes) {
    node.world.runFor(TimeUnit.MINUTES.toNanos(minutes));
  }

  private String problems() {
    return node.engine.status().setAsideWork().stream().map(SetAsideWork::what).toList().toString();
  }

  private void useIndex(Consumer<String> onValue) {
    SecondaryIndex index =
        new SecondaryIndex() {
          @Override
          public String signature() {
            return "values";
          }

          @Override
          public boolean isOfPartitions() {
            return false;
          }

          @Override
          public void terms(byte[] key, int offset, int length, RowReader row, Terms out) {
            while (row.nextCell()) {
              onValue.accept(new String(row.bytes(), row.valueOffset(), row.valueLength(), UTF_8));
              out.add(row.bytes(), row.valueOffset(), row.valueLength());
            }
          }
        };
    node.engine.useIndexes(TABLE, List.of(index), Callback.ended(() -> {}));
    runMinutes(1);
  }

  private static EngineOptions options(int segmentBytes, long memtableBytes) {
    return new EngineOptions(
        SyncMode.GROUP,
        1_000,
        segmentBytes,
        4L * segmentBytes,
        memtableBytes,
        3_600_000,
        1 << 20,
        0,
        ReadEffort.DEFAULT,
        RowSizes.DEFAULT);
  }

  private Mutation deletion(String key) {
    FragmentWriter out = new FragmentWriter().begin(TABLE, token(key), bytes(key));
    return Mutation.of(out.partitionDeletion(node.timestamp(), 1).finish());
  }

  // ---- flushes and replay ----

  @Test
  void aFlushSetsAPartitionAsideUntilItCanBeWritten() throws IOException {
    putMany();
    node.put(BAD, "acknowledged");
    failOn(BAD::equals);

    flush();

    assertManyAreRead();
    assertThat(node.read(TABLE, BAD).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);
    assertThat(problems()).contains("tokens " + token(BAD) + " to " + token(BAD), ".sst.writes");
    assertThat(node.engine.repairState().damagedTokens()).as("nothing to fetch").isEmpty();
    assertThat(logged).isNotEmpty();

    node.host.crash();
    node.reopen();
    runMinutes(1);
    assertManyAreRead();
    assertThat(node.read(TABLE, BAD).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);

    failOn(key -> false);
    scrub();
    assertThat(node.value(BAD)).isEqualTo("acknowledged");
    assertThat(node.files(".writes")).isEmpty();
    runMinutes(61);
    assertThat(problems()).isEqualTo("[]");
  }

  /** No tombstone would hide such a write when it leaves the quarantine. */
  @Test
  void oldRowsAreRemovedOnlyWithTheirWritesThatAreSetAside() {
    putMany();
    node.put(BAD, "old");
    failOn(BAD::equals);
    flush();
    List<TokenRange> all = List.of(TokenRange.ALL);

    assertThat(
            node.fail(
                done -> node.engine.maintenance().removeOld(TABLE, all, Long.MAX_VALUE, done)))
        .hasMessageContaining("set aside");
    assertManyAreRead();

    failOn(key -> false);
    scrub();
    node.succeed(done -> node.engine.maintenance().removeOld(TABLE, all, Long.MAX_VALUE, done));
    assertThat(node.value(BAD)).isNull();
  }

  @Test
  void aStartSetsAsideWhatItCannotFlush() throws IOException {
    putMany();
    node.put(BAD, "acknowledged");
    node.host.crash();
    failOn(BAD::equals);

    node.reopenWith(options(16 << 10, 1 << 10));
    runMinutes(1);

    assertManyAreRead();
    assertThat(node.files(".writes")).hasSize(1);
  }

  @Test
  void ifNothingCanBeFlushedAllWritesAreKept() {
    putMany();
    failOn(key -> true);
    flush();
    assertThat(node.read(TABLE, "k1").failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);

    failOn(key -> false);
    runMinutes(21);

    assertManyAreRead();
  }

  @Test
  void workIsRepeatedWithGrowingPauses() {
    node.put(BAD, "acknowledged");
    failOn(BAD::equals);
    flush();
    faults = 0;

    runMinutes(48 * 60);

    assertThat(faults).isBetween(3, 5);
  }

  @Test
  void tombstonesAreKeptForWritesThatAreSetAside() throws IOException {
    node.put(BAD, "deleted later");
    failOn(BAD::equals);
    flush();
    failOn(key -> false);
    node.purgeRule = (table, settings, now) -> PurgeRule.Horizon.of(new Purge(now, Long.MAX_VALUE));
    node.send(deletion(BAD));
    node.put("k", "v");
    flush();

    restart(); // then the commit log does not protect the tombstone any more
    node.succeed(done -> node.engine.maintenance().compact(TABLE, done));
    scrub();

    assertThat(node.value(BAD)).isNull();
  }

  private void restart() throws IOException {
    node.host.kill();
    node.reopen();
  }

  @Test
  void deletionsAreSetAsideWithTheirRows() {
    node.put(BAD, "deleted");
    flush();
    node.send(deletion(BAD));
    runMinutes(1);
    failOn(BAD::equals);
    flush();
    assertThat(node.files(".writes")).hasSize(1);

    failOn(key -> false);
    scrub();

    assertThat(node.value(BAD)).isNull();
  }

  /** Two memtables get the same random updates. One of them goes through the quarantine. */
  @Test
  void restoredWritesAreThoseThatWereSetAside() {
    for (int seed = 0; seed < 50; seed++) {
      for (String key : List.of("good" + seed, BAD + seed)) {
        RandomFragments random = new RandomFragments(seed, 4).withBaseSeconds(Integer.MAX_VALUE);
        for (int i = 0; i < 10; i++) {
          node.send(Mutation.of(TABLE, token(key), bytes(key), random.next()));
        }
        for (int i = 0; seed % 10 == 0 && i < 6; i++) { // a row that is stored in pieces
          FragmentWriter large = new FragmentWriter().begin(TABLE, token(key), bytes(key));
          large.beginRow(RandomFragments.rowKey(1)).cell(3, bytes("" + i), 9, new byte[4_000]);
          node.send(Mutation.of(large.endRow().finish()));
        }
        runMinutes(1);
        failOn(each -> each.startsWith(BAD));
        flush();
        failOn(each -> false);
        scrub();
      }
      assertThat(node.read(TABLE, BAD + seed).value().fragment())
          .as("seed %d", seed)
          .isEqualTo(node.read(TABLE, "good" + seed).value().fragment());
      node.truncate(TABLE);
    }
    assertThat(faults).isGreaterThan(100);
  }

  @Test
  void anOperatorCanGiveTheWritesUp() throws IOException {
    node.put(BAD, "acknowledged");
    failOn(BAD::equals);
    flush();

    node.environment.files().delete(node.files(".writes").getFirst());
    scrub();

    assertThat(node.engine.repairState().damagedTokens())
        .containsEntry(TABLE, List.of(new TokenRange(token(BAD), token(BAD))));
  }

  /** A refusal would make its sender, a hint or a batch, try again for ever. */
  @Test
  void aWriteThatCannotBeAppliedIsAcknowledgedAndSetAside() {
    byte[] bytes = node.mutation(TABLE, BAD, "value").bytes();
    bytes[bytes.length - "value".length() - 2] = (byte) 0xFF; // the flags of the cell
    List<ApplyOutcome> outcomes = node.send(Mutation.of(bytes));
    putMany();

    assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED);
    assertThat(node.read(TABLE, BAD).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);
    flush();
    assertThat(node.read(TABLE, BAD).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);
    assertManyAreRead();
    assertThat(node.files(".writes")).hasSize(1);
    assertThat(node.engine.status().setAsideWork())
        .anyMatch(work -> Arrays.equals(work.partitionKey(), bytes(BAD)));

    node.truncate(TABLE);
    assertThat(node.value(BAD)).isNull();
  }

  @Test
  void aLargeWriteIsSetAsideAfterThreeStartsHaveEndedOnIt() throws IOException {
    node.host.kill();
    node.reopenWith(options(8 << 20, 16 << 20));
    String large = "x".repeat(1 << 20);
    Mutation mutation = node.mutation(TABLE, BAD, large);
    node.send(mutation);
    putMany();
    node.host.kill();
    FileSystem disk = node.host.boot().files();
    disk.createDirectories(DIRECTORY.resolve("attempts"));
    disk.replace(
        DIRECTORY.resolve("attempts/" + CrashLoopGuard.ofWrite(mutation) + ".3"), new byte[0]);

    restart();

    assertManyAreRead();
    assertThat(node.read(TABLE, BAD).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);
    flush();
    scrub();
    assertThat(node.value(BAD)).isEqualTo(large);
  }

  // ---- compaction ----

  @Test
  void aCompactionSetsItsFilesAsideAndTheOthersAreCompacted() {
    node.put(BAD, "acknowledged");
    flush();
    failOn(BAD::equals);

    node.fail(done -> node.engine.maintenance().compact(TABLE, done));
    faults = 0;
    for (int i = 0; i < 8; i++) {
      putMany();
      flush();
    }

    assertThat(faults).isZero();
    assertThat(node.engine.maintenance().stats().completed()).isPositive();
    assertThat(problems()).contains("compaction is paused", "injected");
    assertThat(node.fail(done -> node.engine.maintenance().cleanup(TABLE, List::of, done)))
        .hasMessageContaining("are set aside");
    failOn(key -> false);
    assertThat(node.value(BAD)).isEqualTo("acknowledged");
    node.succeed(done -> node.engine.maintenance().compact(TABLE, done));
    assertThat(problems()).doesNotContain("compaction is paused");
  }

  @Test
  void aCompactionThatEndsTheProcessIsPausedAfterThreeTimes() throws IOException {
    node.onToken =
        key -> {
          if (node.engine.maintenance().stats().running() > 0) {
            die();
          }
        };
    for (int i = 0; i < 4; i++) {
      node.put(BAD, "acknowledged");
      node.engine.flush(TABLE, Callback.ended(() -> {}));
      runMinutes(1);
    }

    for (int start = 0; start < 6; start++) {
      runMinutes(1);
      restart();
    }

    assertThat(faults).isEqualTo(3);
    assertThat(problems()).contains("compaction is paused");
    failOn(key -> false);
    assertThat(node.value(BAD)).isEqualTo("acknowledged");
    runMinutes(21);
    assertThat(problems()).isEqualTo("[]");
    assertThat(node.files("attempts/")).isEmpty();
  }

  // ---- reads ----

  /** Repairs and streaming read like this, and continue after a start. */
  @Test
  void aScanThatMeetsABugIsRefused() throws IOException {
    node.put(BAD, "acknowledged");
    flush();
    restart();
    failOn(BAD::equals);

    assertThat(scan(BAD).failure().message()).contains("has met a bug");
    assertThat(problems()).contains("a read has failed at or after token " + token(BAD));
  }

  private RecordingCallback<RangePage, ReadFailure> scan(String key) {
    RangeCommand command =
        new RangeCommand(
            TABLE,
            RangePosition.startOf(token(key)),
            token(key),
            ReadLimits.all(0),
            10,
            1 << 20,
            Purge.NONE);
    RecordingCallback<RangePage, ReadFailure> answer = new RecordingCallback<>();
    node.environment
        .shards()
        .owner(token(key))
        .execute(() -> node.engine.readRange(command, answer));
    runMinutes(1);
    return answer;
  }

  // ---- indexes ----

  @Test
  void aRowOnWhichAnIndexFailsIsACandidateOfEachSearch() {
    node.put("old", BAD);
    flush();
    useIndex(value -> Invariant.check(!value.equals(BAD), "injected"));
    node.put("flushed", BAD);
    flush();
    node.put("new", BAD);
    putMany();

    assertThat(node.engine.isIndexBuilt(TABLE, "values")).isTrue();
    assertThat(node.value("new")).isEqualTo(BAD);
    assertThat(problems()).contains("a secondary index fails");
    for (String key : List.of("old", "flushed", "new")) {
      IndexCommand search =
          new IndexCommand(
              TABLE,
              "values",
              TermRange.of(bytes(BAD)),
              RangePosition.startOf(token(key)),
              token(key),
              10);
      RecordingCallback<Candidates, ReadFailure> answer = new RecordingCallback<>();
      node.environment.shards().owner(token(key)).execute(() -> node.engine.search(search, answer));
      runMinutes(1);
      assertThat(answer.value().positions()).as(key).hasSize(1);
    }
  }

  @Test
  void flushesOmitIndexesAfterTheyHaveEndedTheProcessThreeTimes() throws IOException {
    node.put("k", BAD);

    for (int start = 0; start < 6; start++) {
      restart();
      useIndex(value -> die());
      node.engine.flushAll(new RecordingCallback<>());
      runMinutes(1);
    }

    assertThat(faults).isEqualTo(3);
    assertThat(node.value("k")).isEqualTo(BAD);
    assertThat(problems()).contains("flushes omit secondary indexes");
  }
}
