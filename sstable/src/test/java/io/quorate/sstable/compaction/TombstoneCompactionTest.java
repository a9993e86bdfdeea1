package io.quorate.sstable.compaction;

import static io.quorate.sstable.EngineFixture.SMALL;
import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.strategy.TombstoneRule;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, deleted and expired data fills the disk where nothing new is written, or a node
 * rewrites its SSTables again and again for nothing.
 */
class TombstoneCompactionTest {
  private static final long SECOND = 1_000_000_000L;

  /** A grace period of 10 s, and a check once a minute. */
  private static EngineFixture fixture(String strategy, String... options) throws IOException {
    Map<String, String> map = new TreeMap<>();
    map.put("class", strategy + "CompactionStrategy");
    if (!strategy.equals("SizeTiered") && !strategy.equals("Leveled")) {
      map.put("expired_sstable_check_frequency_seconds", "60");
    }
    for (int i = 0; i < options.length; i += 2) {
      map.put(options[i], options[i + 1]);
    }
    EngineFixture fixture = new EngineFixture(SMALL, 1);
    fixture.createTable(
        TABLE,
        // Without a log, a restart does not write the same data to another SSTable.
        EngineFixture.withoutDurableWrites(TableSettings.DEFAULT)
            .withGcGraceSeconds(10)
            .withCompaction(new CompactionSettings(map)));
    return fixture;
  }

  private static FragmentWriter row(String key) {
    return new FragmentWriter()
        .begin(TABLE, token(key), bytes(key))
        .beginRow(RandomFragments.rowKey(1));
  }

  private static void send(EngineFixture fixture, FragmentWriter row) {
    List<ApplyOutcome> outcomes = fixture.send(Mutation.of(row.endRow().finish()));
    fixture.world.runUntil(() -> !outcomes.isEmpty(), 10 * SECOND);
    assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED);
  }

  /** Deletes with a later timestamp than all writes of {@link EngineFixture#put}. */
  private static void delete(EngineFixture fixture, String key) {
    long now = fixture.environment.clock().wallSeconds();
    send(fixture, row(key).rowDeletion(1_000_000, now));
  }

  private static void putExpiring(EngineFixture fixture, String key, long timestamp, int ttl) {
    long expiresAt = fixture.environment.clock().wallSeconds() + ttl;
    FragmentWriter row = row(key).rowLiveness(timestamp, ttl, expiresAt);
    send(fixture, row.expiringCell(1, null, timestamp, ttl, expiresAt, bytes("value")));
  }

  private static void flush(EngineFixture fixture) {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
  }

  /** Writes one SSTable with 30 values and deletions, of which 10 become purgeable. */
  private static void flushLoneTable(EngineFixture fixture) {
    for (int i = 0; i < 10; i++) {
      delete(fixture, "deleted" + i);
      fixture.put("kept" + i, "value");
    }
    flush(fixture);
  }

  /** Writes an SSTable with values, and one with their deletions. */
  private static void flushTwoTables(EngineFixture fixture) {
    for (int i = 0; i < 10; i++) {
      fixture.put("deleted" + i, "value");
      fixture.put("kept" + i, "value");
    }
    flush(fixture);
    for (int i = 0; i < 10; i++) {
      delete(fixture, "deleted" + i);
    }
    flush(fixture);
  }

  private static void checkRows(EngineFixture fixture) {
    for (int i = 0; i < 10; i++) {
      assertThat(fixture.value("kept" + i)).isEqualTo("value");
      assertThat(fixture.value("deleted" + i)).isNull();
    }
  }

  @Test
  void aSingleSSTableIsRewrittenForItsTombstones() throws IOException {
    for (String strategy : List.of("Unified", "TimeWindow")) {
      EngineFixture fixture = fixture(strategy, "tombstone_compaction_interval", "300");
      flushLoneTable(fixture);
      fixture.world.runFor(200 * SECOND);
      assertThat(fixture.stats(TABLE).tombstones()).as("it is not old enough").isEqualTo(10);
      // The time at which it was written is still known after a restart.
      fixture.host.crash();
      fixture.reopen();
      fixture.world.runFor(200 * SECOND);
      assertThat(fixture.stats(TABLE).tombstones()).as(strategy).isZero();
      assertThat(fixture.stats(TABLE).tableCount()).isEqualTo(1);
      checkRows(fixture);
    }
  }

  /** A compaction asks the filters of the SSTables that it does not read. */
  @Test
  void aDamagedFilterOfAnotherSSTableKeepsTheTombstones() throws IOException {
    EngineFixture fixture =
        fixture(
            "Unified",
            "tombstone_compaction_interval",
            "300",
            "unchecked_tombstone_compaction",
            "true");
    flushTwoTables(fixture);
    fixture.host.crash();
    Path values = fixture.files(".sst").getFirst();
    fixture
        .host
        .disk()
        .flipBit(values, 8 * (SSTableParts.filterPage(fixture.host.disk(), values) + 9));
    fixture.reopen();
    assertThat(fixture.events.quarantined).isEmpty();
    fixture.world.runFor(1_000 * SECOND);
    assertThat(fixture.events.quarantined).singleElement().asString().contains(values.toString());

    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    checkRows(fixture);
  }

  @Test
  void theDefaultsAreOneDayAndTwentyPercent() throws IOException {
    for (String strategy : List.of("Unified", "SizeTiered", "Leveled")) {
      EngineFixture fixture = fixture(strategy);
      flushLoneTable(fixture);
      fixture.world.runFor(86_000 * SECOND);
      assertThat(fixture.stats(TABLE).tombstones()).isEqualTo(10);
      fixture.world.runFor(1_200 * SECOND);
      assertThat(fixture.stats(TABLE).tombstones()).as(strategy).isZero();
    }
    assertThat(new CompactionSettings(Map.of("class", "UnifiedCompactionStrategy")).tombstones())
        .isEqualTo(new TombstoneRule(true, 0.2, 86_400, false));
  }

  /** As in Cassandra, time windows are not rewritten unless one of the options is set. */
  @Test
  void sstablesBelowTheThresholdAreNotRewritten() throws IOException {
    EngineFixture below =
        fixture("Unified", "tombstone_compaction_interval", "100", "tombstone_threshold", "0.34");
    EngineFixture window = fixture("TimeWindow");
    for (EngineFixture fixture : List.of(below, window)) {
      flushLoneTable(fixture);
      fixture.world.runFor(90_000 * SECOND);
      assertThat(fixture.stats(TABLE).tombstones()).isEqualTo(10);
      assertThat(fixture.events.begun).isEmpty();
    }
  }

  @Test
  void sstablesWithNeededTombstonesAreNotRewritten() throws IOException {
    EngineFixture fixture = fixture("Unified", "tombstone_compaction_interval", "100");
    flushTwoTables(fixture);
    fixture.world.runFor(1_000 * SECOND);
    assertThat(fixture.events.begun).isEmpty();

    EngineFixture unchecked =
        fixture(
            "Unified",
            "tombstone_compaction_interval",
            "100",
            "unchecked_tombstone_compaction",
            "true");
    flushTwoTables(unchecked);
    unchecked.world.runFor(1_000 * SECOND);
    assertThat(unchecked.events.begun).as("once an interval").hasSizeBetween(5, 10);
    assertThat(unchecked.stats(TABLE).tombstones()).as("what deletes something").isEqualTo(10);
    checkRows(unchecked);
  }

  @Test
  void everyCompactionIsLoggedIfConfigured() throws IOException {
    EngineFixture silent = fixture("SizeTiered", "min_threshold", "2");
    flushTwoTables(silent);
    silent.world.runFor(SECOND);
    assertThat(silent.stats(TABLE).tableCount()).isEqualTo(1);
    assertThat(silent.events.compacted).isEmpty();

    EngineFixture fixture = fixture("SizeTiered", "min_threshold", "2", "log_all", "true");
    flushTwoTables(fixture);
    fixture.world.runFor(SECOND);
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    assertThat(fixture.events.compacted).hasSize(2);
    assertThat(fixture.events.compacted.getFirst())
        .matches(
            "due: 2 \\(\\d+ bytes, level 0\\), 1 \\(\\d+ bytes, level 0\\);"
                + " wrote \\d+ bytes in \\d+ ms");
    assertThat(fixture.events.compacted.getLast()).startsWith("major_compaction: 3 (");
  }

  @Test
  void theCheckForExpiredDataFollowsTheTablesInterval() throws IOException {
    EngineFixture often = fixture("TimeWindow");
    EngineFixture seldom =
        fixture("TimeWindow", "expired_sstable_check_frequency_seconds", "100000");
    for (EngineFixture fixture : List.of(often, seldom)) {
      putExpiring(fixture, "short", 10, 20);
      flush(fixture);
      fixture.world.runFor(65 * SECOND);
    }
    assertThat(often.stats(TABLE).tableCount()).isZero();
    seldom.world.runFor(10_000 * SECOND);
    assertThat(seldom.stats(TABLE).tableCount()).isEqualTo(1);
    // The new settings of the table apply at once.
    seldom.succeed(done ->
        seldom.engine.alterTable(
            TABLE,
            TableSettings.DEFAULT
                .withGcGraceSeconds(10)
                .withCompaction(
                    new CompactionSettings(
                        Map.of(
                            "class",
                            "TimeWindowCompactionStrategy",
                            "expired_sstable_check_frequency_seconds",
                            "30"))),
            done));
    seldom.world.runFor(35 * SECOND);
    assertThat(seldom.stats(TABLE).tableCount()).isZero();
  }

  /**
   * With late writes, each of two windows covers data of the other. They would otherwise stay
   * forever.
   */
  @Test
  void expiredSSTablesAreDeletedTogether() throws IOException {
    EngineFixture fixture = fixture("Unified");
    for (long timestamp : new long[] {10, 50}) {
      putExpiring(fixture, "one", timestamp, 20);
      putExpiring(fixture, "one", timestamp + 90, 20);
      putExpiring(fixture, "other", timestamp, 20);
      flush(fixture);
    }
    fixture.put("kept", "value");
    flush(fixture);
    assertThat(fixture.stats(TABLE).tableCount()).isEqualTo(3);
    fixture.world.runFor(100 * SECOND);
    assertThat(fixture.stats(TABLE).tableCount()).isEqualTo(1);
    assertThat(fixture.value("kept")).isEqualTo("value");
  }

  /**
   * Hints and repairs bring old values into new SSTables. These must not keep all older SSTables.
   */
  @Test
  void anExpiredSSTableWaitsOnlyForOlderValuesThatAreAlive() throws IOException {
    for (int olderTtl : new int[] {20, 1_000}) {
      EngineFixture fixture = fixture("Unified");
      long micros = fixture.environment.clock().wallMicros();
      putExpiring(fixture, "one", micros, 20);
      flush(fixture);
      putExpiring(fixture, "one", micros - 1, olderTtl);
      fixture.world.runFor(50 * SECOND);
      putExpiring(fixture, "recent", fixture.environment.clock().wallMicros(), 20);
      flush(fixture);
      fixture.world.runFor(15 * SECOND);

      assertThat(fixture.stats(TABLE).tableCount()).isEqualTo(olderTtl == 20 ? 1 : 2);
    }
  }

  @Test
  void anExpiredSSTableKeptByAMemtableIsNotRewrittenRepeatedly() throws IOException {
    EngineFixture fixture = fixture("Unified");
    putExpiring(fixture, "short", 1_000_000, 20);
    flush(fixture);
    fixture.put("short", "older than what has expired");
    fixture.world.runFor(600 * SECOND);
    assertThat(fixture.events.begun).as("once a look").hasSizeBetween(1, 10);
    assertThat(fixture.value("short")).as("hidden").isNotEqualTo("older than what has expired");
  }
}
