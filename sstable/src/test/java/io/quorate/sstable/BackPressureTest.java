package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node with a slow disk runs out of memory, or refuses writes that it could have
 * accepted a little later.
 */
class BackPressureTest {
  private static final UUID SMALL_TABLE = new UUID(9, 9);
  private static final long MEMORY_BYTES = 4 << 20;
  private static final EngineOptions OPTIONS =
      new EngineOptions(
          SyncMode.GROUP,
          1_000,
          16 << 10,
          64 << 10,
          MEMORY_BYTES,
          3_600_000,
          1 << 20,
          0,
          ReadEffort.DEFAULT,
          RowSizes.DEFAULT);

  /** An engine whose disk is used by flushes only. Each takes about a second, in 30 steps. */
  private static EngineFixture slowDisk() throws IOException {
    EngineFixture fixture = new EngineFixture(OPTIONS, 1);
    fixture.createTable(TABLE, EngineFixture.withoutDurableWrites(TableSettings.DEFAULT));
    fixture.host.slowDisk(300);
    return fixture;
  }

  private String value = "x".repeat(1_000);
  private int lastKey = Integer.MAX_VALUE;
  private int applied;
  private int refused;
  private int sent;
  private long mostBytes;

  private void send(EngineFixture fixture, boolean again) {
    Mutation mutation = fixture.mutation(TABLE, "key" + sent++, value);
    Shard shard = fixture.environment.shards().get(0);
    shard.execute(() ->
        fixture.engine.apply(
            mutation,
            Long.MAX_VALUE,
            SyncStart.AT_ONCE,
            shard,
            outcome -> {
              if (outcome instanceof ApplyOutcome.Applied) {
                applied++;
              } else {
                assertThat(outcome).isInstanceOf(ApplyOutcome.Overloaded.class);
                refused++;
              }
              if (again && sent < lastKey) {
                long waitNanos =
                    fixture.engine.writePacer().pay(TABLE, mutation.sizeBytes(), false);
                shard.schedule(waitNanos, () -> send(fixture, true));
              }
            }));
  }

  @Test
  @Tag("ci")
  void aPeriodicLogThatIsBehindSlowsItsWritersDown() throws IOException {
    EngineOptions roomy =
        new EngineOptions(
            SyncMode.PERIODIC,
            1_000,
            8 << 20,
            256 << 20,
            256 << 20,
            3_600_000,
            1 << 20,
            0,
            ReadEffort.DEFAULT,
            RowSizes.DEFAULT);
    EngineFixture fixture = new EngineFixture(roomy, 1);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    fixture.host.slowDisk(300);
    value = "x".repeat(1 << 20);
    lastKey = 70;

    send(fixture, true);
    fixture.world.runFor(60_000_000_000L);

    assertThat(refused).isZero();
    assertThat(applied).isEqualTo(lastKey);
  }

  private void watchMemory(EngineFixture fixture, long forNanos) {
    long until = fixture.world.nowNanos() + forNanos;
    while (fixture.world.nowNanos() < until) {
      fixture.world.runFor(20_000_000);
      fixture
          .engine
          .status()
          .tableStats(
              TABLE,
              stats -> {
                if (stats != null) {
                  mostBytes = Math.max(mostBytes, stats.memtableBytes());
                }
              });
    }
  }

  @Test
  @Tag("soak")
  void writersThatWaitForAnswersAreSlowedDown() throws IOException {
    EngineFixture fixture = slowDisk();
    for (int writer = 0; writer < 30; writer++) {
      send(fixture, true);
    }
    watchMemory(fixture, 60_000_000_000L);
    assertThat(refused).isZero();
    // There were enough writes: at the slowest, half of the memory is flushed every two seconds.
    assertThat((long) applied * value.length()).isGreaterThan(20 * MEMORY_BYTES / 2);
    assertThat(mostBytes).isBetween(MEMORY_BYTES / 2, MEMORY_BYTES + (64 << 10));
  }

  /** Returns an engine whose writes are paced, because its memtables are filling up. */
  private EngineFixture pacedByMemory() throws IOException {
    EngineFixture fixture = slowDisk();
    fixture.createTable(SMALL_TABLE, TableSettings.DEFAULT);
    while (!fixture.engine.writePacer().isPacing()) {
      send(fixture, false);
      fixture.world.runUntil(() -> applied == sent, 1_000_000_000);
    }
    return fixture;
  }

  @Test
  void hintsAreRefusedBeforeTheyFillTheMemtables() throws IOException {
    EngineFixture fixture = pacedByMemory();
    WritePacer pacer = fixture.engine.writePacer();
    assertThat(pacer.refusesBackground(TABLE)).isFalse();

    fixture.environment.shards().get(0).execute(() -> pacer.payBackground(TABLE, MEMORY_BYTES / 4));
    assertThat(fixture.world.runUntil(() -> pacer.refusesBackground(TABLE), 100_000_000)).isTrue();
    assertThat(pacer.refusesClient(TABLE, false)).isFalse();
  }

  /** Its rate is so low that each burst of a restore would be refused. */
  @Test
  void hintsOfATableThatUsesLittleMemoryAreOnlyDelayed() throws IOException {
    EngineFixture fixture = pacedByMemory();
    WritePacer pacer = fixture.engine.writePacer();
    List<Long> waits = new ArrayList<>();
    fixture
        .environment
        .shards()
        .get(0)
        .execute(() -> waits.add(pacer.payBackground(SMALL_TABLE, 50_000)));
    fixture.world.runUntil(() -> !waits.isEmpty(), 100_000_000);
    assertThat(waits.getFirst()).isGreaterThan(1_500_000_000);
    assertThat(pacer.refusesBackground(SMALL_TABLE)).isFalse();
  }

  /** Coordinators count the wait down, and do not learn that the pacing has ended. */
  @Test
  void aNamedWaitPassesOnlyWithTime() throws IOException {
    EngineFixture fixture = pacedByMemory();
    WritePacer pacer = fixture.engine.writePacer();
    while (pacer.isPacing()) {
      fixture.environment.shards().get(0).execute(() -> pacer.pay(TABLE, MEMORY_BYTES, false));
      fixture.world.runFor(10_000_000);
    }
    assertThat(pacer.waitNanos(TABLE, false)).isGreaterThan(400_000_000);
    fixture.world.runFor(500_000_000);
    assertThat(pacer.waitNanos(TABLE, false)).isZero();
  }

  /** The caller must know at once that something which it relies on is not on the disk. */
  @Test
  void aFailureIsNotDelayed() throws IOException {
    EngineFixture fixture = new EngineFixture(OPTIONS, 1);
    fixture.createTable(TABLE, EngineFixture.withoutDurableWrites(TableSettings.DEFAULT));
    UUID logged = new UUID(8, 8);
    fixture.createTable(logged, TableSettings.DEFAULT);
    fixture.host.disk().capacity(1); // nothing can be flushed
    for (int i = 0; i < 3_000; i++) {
      send(fixture, false);
    }
    fixture.world.runFor(1_000_000);
    for (int i = 0; i < 20; i++) {
      fixture.send(fixture.mutation(logged, "key" + i, value)); // they fill the log
    }
    long before = fixture.world.nowNanos();
    List<ApplyOutcome> last = fixture.send(fixture.mutation(logged, "last", value));
    fixture.world.runUntil(() -> !last.isEmpty(), 10_000_000_000L);
    assertThat(last.getFirst()).isInstanceOf(ApplyOutcome.Unavailable.class);
    assertThat(fixture.world.nowNanos() - before).isLessThan(60_000_000);
  }

  /** The parts of a batch reach the shard in one task. */
  @Test
  void twoLargeWritesInOneTaskAreAccepted() throws IOException {
    EngineFixture fixture = new EngineFixture(EngineOptions.DEFAULT, 32);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    String large = "x".repeat(600_000);
    Mutation one = fixture.mutation(TABLE, "key", large);
    Mutation other = fixture.mutation(TABLE, "key", large);
    Shard shard = fixture.environment.shards().owner(one.token());
    List<ApplyOutcome> outcomes = new ArrayList<>();
    shard.execute(() -> {
      fixture.engine.apply(one, Long.MAX_VALUE, SyncStart.AT_ONCE, shard, outcomes::add);
      fixture.engine.apply(other, Long.MAX_VALUE, SyncStart.AT_ONCE, shard, outcomes::add);
    });
    fixture.world.runFor(1_000_000_000);
    assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED, ApplyOutcome.APPLIED);
  }

  @Test
  @Tag("ci")
  void memoryIsBoundedWhenWritersDoNotWaitForAnswers() throws IOException {
    EngineFixture fixture = slowDisk();
    for (int second = 0; second < 20; second++) {
      for (int i = 0; i < 6_000; i++) {
        send(fixture, false);
      }
      watchMemory(fixture, 1_000_000_000L);
    }
    assertThat(refused).isPositive();
    assertThat(applied).isPositive();
    assertThat(mostBytes).isBetween(MEMORY_BYTES / 2, MEMORY_BYTES + (64 << 10));
    fixture.world.runFor(10_000_000_000L);
    assertThat(fixture.put(TABLE, "afterwards", value)).isEqualTo(ApplyOutcome.APPLIED);
  }

  private static List<Path> unfinished(EngineFixture fixture) {
    return fixture.host.disk().files().stream().filter(f -> f.toString().endsWith(".tmp")).toList();
  }

  @Test
  void closingTheEngineEndsAFlushEarly() throws IOException {
    EngineFixture fixture = new EngineFixture(OPTIONS, 1);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    int rows = 2_500; // more than half of the memory
    for (int i = 0; i < rows; i++) {
      fixture.send(fixture.mutation(TABLE, "key" + i, value));
    }
    fixture.world.runUntil(() -> !unfinished(fixture).isEmpty(), 1_000_000_000L);
    assertThat(unfinished(fixture)).as("the flush has begun").isNotEmpty();
    AtomicBoolean closed = new AtomicBoolean();
    fixture.engine.close(() -> closed.set(true));
    fixture.world.runUntil(closed::get, 1_000_000_000L);
    assertThat(unfinished(fixture)).isEmpty();
    fixture.host.crash();
    fixture.reopen();
    for (int i = 0; i < rows; i += 100) {
      assertThat(fixture.value("key" + i)).isEqualTo(value);
    }
  }

  private static EngineFixture flushingAfter(long ageMillis) throws IOException {
    EngineOptions aged =
        new EngineOptions(
            SyncMode.GROUP,
            1_000,
            16 << 10,
            1 << 20,
            4 << 20,
            ageMillis,
            1 << 20,
            0,
            ReadEffort.DEFAULT,
            RowSizes.DEFAULT);
    EngineFixture fixture = new EngineFixture(aged, 2);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    return fixture;
  }

  @Test
  void oldMemtablesDoNotQueueUpForASlowDisk() throws IOException {
    EngineFixture fixture = flushingAfter(1_000);
    fixture.host.slowSyncs(1_000_000_000L);
    for (int i = 0; i < 200; i++) {
      fixture.put("key" + i, "value");
    }
    long beganNanos = fixture.world.nowNanos();

    fixture.succeed(fixture.engine::flushAll);

    assertThat(fixture.world.nowNanos() - beganNanos).isLessThan(30_000_000_000L);
  }

  @Test
  void anOldMemtableIsFlushedSoThatItsLogCanBeDeleted() throws IOException {
    EngineFixture fixture = flushingAfter(60_000);
    fixture.put("key", value);
    fixture.world.runFor(50_000_000_000L);
    assertThat(fixture.stats(TABLE).tableCount()).isZero();
    fixture.put("later", value);
    fixture.world.runFor(20_000_000_000L);
    assertThat(fixture.stats(TABLE).tableCount()).isPositive();
    fixture.world.runFor(120_000_000_000L);
    fixture.host.crash();
    fixture.reopen();
    assertThat(fixture.value("key")).isEqualTo(value);
    assertThat(fixture.value("later")).isEqualTo(value);
  }

  /** Coordinators give up after their timeout and send new reads, which would all queue up. */
  @Test
  void readsThatTheDiskCannotKeepUpWithAreRefused() throws IOException {
    EngineFixture fixture = new EngineFixture(OPTIONS, 1);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    fixture.put("key", value);
    fixture.succeed(fixture.engine::flushAll);
    fixture.host.slowDisk(100_000);
    RangeCommand all =
        new RangeCommand(
            TABLE,
            RangePosition.startOf(Long.MIN_VALUE),
            Long.MAX_VALUE,
            ReadLimits.all(0),
            Integer.MAX_VALUE,
            1 << 20,
            Purge.NONE);
    List<ReadFailure> failures = new ArrayList<>();
    Shard shard = fixture.environment.shards().get(0);
    Runnable read =
        () -> fixture.engine.readRange(all, Callback.of(page -> applied++, failures::add));
    for (int i = 0; i < 10_000; i++) {
      shard.execute(read);
    }
    fixture.world.runFor(60_000_000_000L);
    assertThat(applied).isBetween(1_000, 5_000);
    assertThat(failures)
        .hasSize(10_000 - applied)
        .allMatch(failure -> failure.message().contains("too many reads wait for the"));

    int before = applied;
    shard.execute(read);
    fixture.world.runFor(60_000_000_000L);
    assertThat(applied).isEqualTo(before + 1);
  }
}
