package io.quorate.sstable.maintenance;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Shard;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction must not slow down the requests of any shard, and must not starve because of them. */
class YieldingCompactionTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int SHARDS = 3;

  private final EngineFixture fixture = new EngineFixture(EngineFixture.SMALL, SHARDS);
  private final Random random = new Random(1);

  YieldingCompactionTest() throws IOException {
    CompactionSettings tiered =
        new CompactionSettings(Map.of("class", "SizeTieredCompactionStrategy"));
    fixture.createTable(TABLE, TableSettings.DEFAULT.withCompaction(tiered));
  }

  @Test
  void anIdleNodeCompactsAtTheFullRate() {
    assertThat(millisOfACompaction(() -> {})).isBetween(1_500L, 2_200L);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void oneBusyShardSlowsCompactionToAQuarter(int index) {
    Shard shard = fixture.environment.shards().get(index);
    assertThat(millisOfACompaction(() -> keepBusy(shard))).isBetween(6_000L, 8_800L);
  }

  /** The negative control: the same tasks on a thread that serves no requests have no effect. */
  @Test
  void aBusyBackgroundThreadDoesNotSlowCompaction() {
    Executor thread = fixture.environment.background().serial("busy");
    assertThat(millisOfACompaction(() -> keepBusy(thread))).isBetween(1_500L, 2_200L);
  }

  @Test
  @Tag("soak")
  void theBacklogStaysBoundedUnderEndlessLoad() {
    keepBusy(fixture.environment.shards().get(SHARDS - 1));
    assertThat(mostSSTablesDuringFlushes(2)).isLessThan(50);
  }

  /** The negative control: the rate that the test above would have if compaction always yielded. */
  @Test
  @Tag("soak")
  void theBacklogGrowsAtAQuarterOfTheRate() {
    assertThat(mostSSTablesDuringFlushes(0.5)).isGreaterThan(100);
  }

  /** Returns the duration of a compaction that takes two seconds at the configured rate. */
  private long millisOfACompaction(Runnable beginLoad) {
    configure(1 << 20, false);
    flush();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done)); // measures the load
    flush();
    configure(fixture.stats(TABLE).diskBytes() / 2, false);
    beginLoad.run();
    fixture.world.runFor(1_000 * MILLISECOND);
    long began = fixture.world.nowNanos();
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    return (fixture.world.nowNanos() - began) / MILLISECOND;
  }

  /**
   * Flushes at a steady pace, and returns the most SSTables at any time.
   *
   * @param rate the configured rate, as a multiple of the rate of the flushes
   */
  private int mostSSTablesDuringFlushes(double rate) {
    flush();
    configure((long) (rate * 10 * fixture.stats(TABLE).diskBytes()), true);
    int most = 0;
    for (int i = 0; i < 300; i++) {
      long next = fixture.world.nowNanos() + 100 * MILLISECOND;
      flush();
      most = Math.max(most, fixture.stats(TABLE).tableCount());
      fixture.world.runFor(Math.max(0, next - fixture.world.nowNanos()));
    }
    return most;
  }

  private void configure(long bytesPerSecond, boolean isAutomatic) {
    fixture
        .engine
        .maintenance()
        .configure(new CompactionOptions(1, bytesPerSecond, 0.8, 1).withAutomatic(isAutomatic));
  }

  /** Writes an SSTable that overwrites the only row. Its value does not compress. */
  private void flush() {
    StringBuilder value = new StringBuilder();
    random.ints(6_000, ' ', '~').forEach(value::appendCodePoint);
    fixture.put("key", value.toString());
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
  }

  private static void keepBusy(Executor thread) {
    thread.execute(() -> keepBusy(thread));
  }
}
