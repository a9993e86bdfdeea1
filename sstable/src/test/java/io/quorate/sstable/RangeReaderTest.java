package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.Shards;
import io.quorate.environment.WorkloadId;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, replicas with equal rows end their pages at different rows. Their digests then
 * differ, and each scan sends all rows to its coordinator.
 */
class RangeReaderTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final long NOW_SECONDS = 4_000_000_000L;

  static List<Long> seeds() {
    return Seeds.of(4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  void pagesDependNeitherOnTheShardsNorOnFlushes(long seed) throws IOException {
    Random random = Seeds.random(seed);
    boolean expires = seed % 2 == 0;
    List<Mutation> writes = new ArrayList<>();
    for (int i = 1; i <= 1_000; i++) {
      String key = "k" + random.nextInt(random.nextBoolean() ? 4 : 300);
      FragmentWriter row = row(EngineFixture.token(key), key, random.nextInt(100));
      switch (random.nextInt(expires ? 8 : 5)) {
        case 0 -> row.rowDeletion(i, NOW_SECONDS);
        case 5, 6, 7 -> row.rowLiveness(i, 10, NOW_SECONDS - 1);
        default -> row.cell(1, null, i, new byte[random.nextInt(50) == 0 ? 3_000 : 10]);
      }
      writes.add(Mutation.of(row.endRow().finish()));
    }
    EngineFixture flushed = engine(1, writes, writes.size());
    List<EngineFixture> others =
        List.of(
            engine(2, writes, 0),
            engine(64, writes, 0),
            engine(7, writes, 500),
            engine(3, writes, 930));
    for (int rows : new int[] {7, 200, ALL}) {
      for (int perPartition : new int[] {1, 3, ALL}) {
        int bytes = rows == ALL && perPartition == ALL && !expires ? 5_000 : 1 << 20;
        List<String> expected = pages(flushed, rows, perPartition, bytes);
        for (EngineFixture other : others) {
          assertThat(pages(other, rows, perPartition, bytes))
              .as("%d shards, limits %d and %d", other.host.shardCount(), rows, perPartition)
              .isEqualTo(expected);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyThatPausesForAnotherRoleGivesTheSamePage(boolean flushesMeanwhile) throws IOException {
    EngineFixture fixture =
        new EngineFixture(EngineOptions.DEFAULT, 2, RangeReaderTest::withShortTurns);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    List<Mutation> writes = new ArrayList<>();
    for (int i = 0; i < 4_000; i++) {
      FragmentWriter row = row(EngineFixture.token("k" + i), "k" + i, 1);
      writes.add(Mutation.of(row.cell(1, null, 1, new byte[1]).endRow().finish()));
    }
    apply(fixture, writes);
    RangePosition start = RangePosition.startOf(Long.MIN_VALUE);
    RangePage expected = page(fixture, start, 3_000, ALL, ALL);

    Shards shards = fixture.environment.shards();
    RecordingCallback<RangePage, ReadFailure> answer = new RecordingCallback<>();
    ReadLimits limits = ReadLimits.all(NOW_SECONDS).withLiveRows(3_000);
    RangeCommand command =
        new RangeCommand(TABLE, start, Long.MAX_VALUE, limits, ALL, ALL, Purge.NONE);
    ShardTurns turns = shards.turns(shards.get(0));
    turns.submit(WorkloadId.ANONYMOUS.asBatch(), () -> {});
    turns.submit(WorkloadId.ANONYMOUS, () -> fixture.engine.readRange(command, answer));
    for (int i = 0; i < 10; i++) {
      AtomicBoolean hasRun = new AtomicBoolean();
      shards.get(0).execute(() -> hasRun.set(true));
      fixture.world.runUntil(hasRun::get, 1_000_000_000);
    }
    assertThat(answer.isOpen() && fixture.engine.status().backgroundReadBytes() == 0)
        .as("it still copies")
        .isTrue();
    if (flushesMeanwhile) {
      fixture.succeed(fixture.engine::flushAll);
    }
    fixture.world.runUntil(() -> !answer.isOpen(), 60_000_000_000L);
    assertThat(answer.value().resume()).isEqualTo(expected.resume());
    assertThat(answer.value().partitions().stream().map(PartitionRows::token).toList())
        .hasSize(3_000)
        .isEqualTo(expected.partitions().stream().map(PartitionRows::token).toList());
  }

  /** Each turn is over when its task first looks at the clock. */
  private static Environment withShortTurns(Environment host) {
    Clock fast =
        new Clock() {
          private long nanos;

          @Override
          public long nanos() {
            return nanos += 300_000;
          }

          @Override
          public long wallMicros() {
            return 0;
          }
        };
    return new Environment(
        host.clock(),
        new Shards(host.shards().all(), fast),
        host.background(),
        host.messaging(),
        host.network(),
        host.files(),
        host.random());
  }

  @Test
  void aPageDoesNotOpenTheFilesFarBehindIt() throws IOException {
    EngineFixture fixture = engine(1, List.of(), 0);
    fixture.engine.maintenance().configure(CompactionOptions.DEFAULT.withAutomatic(false));
    Random random = Seeds.random(1);
    for (long file = 0; file < 60; file++) {
      byte[] value = new byte[2_000];
      random.nextBytes(value);
      fixture.send(Mutation.of(row(file << 56, "k", 1).cell(1, null, 1, value).endRow().finish()));
      fixture.succeed(fixture.engine::flushAll);
    }
    assertThat(fixture.stats(TABLE).tableCount()).isGreaterThan(40);
    long before = fixture.host.disk().readCount();
    RangePage first = page(fixture, RangePosition.startOf(Long.MIN_VALUE), ALL, ALL, 200);
    assertThat(first.liveRows()).isOne();
    assertThat(fixture.host.disk().readCount() - before).isLessThan(5);
    assertThat(pages(fixture, ALL, ALL, 200)).filteredOn(line -> line.startsWith("k ")).hasSize(60);
  }

  @Test
  void readsThatHaveWaitedLongForAPausedShardAreRefused() throws IOException {
    EngineFixture fixture = engine(64, List.of(), 0);
    fixture.host.pauseShard(9, 30_000_000_000L);
    RangeCommand all =
        new RangeCommand(
            TABLE,
            RangePosition.startOf(0),
            Long.MAX_VALUE,
            ReadLimits.all(1),
            ALL,
            ALL,
            Purge.NONE);
    List<Object> ends = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      fixture
          .environment
          .shards()
          .get(0)
          .execute(() ->
              fixture.engine.readRange(
                  all,
                  Callback.of(page -> ends.add("page"), failure -> ends.add(failure.reason()))));
    }
    fixture.world.runFor(31_000_000_000L);
    assertThat(ends).containsExactlyInAnyOrder("page", ReadFailure.Reason.OVERLOADED);
    assertThat(pages(fixture, ALL, ALL, ALL)).containsExactly("end");
  }

  private static FragmentWriter row(long token, String key, int row) {
    return new FragmentWriter()
        .begin(TABLE, token, EngineFixture.bytes(key))
        .beginRow(RandomFragments.rowKey(row));
  }

  private static EngineFixture engine(int shards, List<Mutation> writes, int flushed)
      throws IOException {
    EngineFixture fixture = new EngineFixture(EngineOptions.DEFAULT, shards);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    apply(fixture, writes.subList(0, flushed));
    fixture.succeed(fixture.engine::flushAll);
    apply(fixture, writes.subList(flushed, writes.size()));
    return fixture;
  }

  private static void apply(EngineFixture fixture, List<Mutation> writes) {
    List<ApplyOutcome> outcomes = fixture.send(writes.toArray(Mutation[]::new));
    fixture.world.runUntil(() -> outcomes.size() == writes.size(), 60_000_000_000L);
    assertThat(outcomes).hasSameSizeAs(writes).allMatch(ApplyOutcome.APPLIED::equals);
  }

  /** Returns a line for each partition and for each end of a page. */
  private static List<String> pages(EngineFixture fixture, int rows, int perPartition, int bytes) {
    List<String> lines = new ArrayList<>();
    for (RangePosition from = RangePosition.startOf(Long.MIN_VALUE); from != null; ) {
      RangePage page = page(fixture, from, rows, perPartition, bytes);
      for (PartitionRows each : page.partitions()) {
        lines.add(
            new String(each.key(), StandardCharsets.UTF_8)
                + " "
                + Arrays.hashCode(each.fragment()));
      }
      from = page.resume();
      lines.add(from == null ? "end" : from.token() + Arrays.toString(from.afterRow()));
    }
    return lines;
  }

  private static RangePage page(
      EngineFixture fixture, RangePosition from, int rows, int perPartition, int bytes) {
    ReadLimits limits = ReadLimits.all(NOW_SECONDS).withLiveRows(rows);
    RangeCommand command =
        new RangeCommand(TABLE, from, Long.MAX_VALUE, limits, perPartition, bytes, Purge.NONE);
    RecordingCallback<RangePage, ReadFailure> answer = new RecordingCallback<>();
    fixture.environment.shards().get(0).execute(() -> fixture.engine.readRange(command, answer));
    fixture.world.runUntil(() -> !answer.isOpen(), 60_000_000_000L);
    return answer.value();
  }
}
