package io.quorate.sstable.compaction;

import static io.quorate.sstable.EngineFixture.SMALL;
import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static io.quorate.sstable.row.RandomFragments.rowKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, deleted, overwritten or expired rows stay in old time windows for ever. */
class TimeWindowGarbageTest {
  private final EngineFixture fixture = new EngineFixture(SMALL, 1);

  enum Change {
    PARTITION,
    RANGE,
    ROW,
    CELL,
    OVERWRITE
  }

  TimeWindowGarbageTest() throws IOException {
    Map<String, String> options =
        Map.of(
            "class", "TimeWindowCompactionStrategy",
            "tombstone_compaction_interval", "100",
            "expired_sstable_check_frequency_seconds", "20");
    fixture.createTable(
        TABLE,
        TableSettings.DEFAULT
            .withGcGraceSeconds(10)
            .withCompaction(new CompactionSettings(options)));
  }

  private static long day(int number) {
    return TimeUnit.DAYS.toMicros(number);
  }

  private static FragmentWriter partition(String key) {
    return new FragmentWriter().begin(TABLE, token(key), bytes(key));
  }

  private void send(FragmentWriter update) {
    List<ApplyOutcome> outcomes = fixture.send(Mutation.of(update.finish()));
    fixture.world.runUntil(() -> !outcomes.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED);
  }

  private void put(String key, int row, long micros, byte[] value) {
    send(partition(key).beginRow(rowKey(row)).cell(1, null, micros, value).endRow());
  }

  /** Returns 1,000 bytes that cannot be compressed. */
  private static byte[] noise(int seed) {
    byte[] value = new byte[1_000];
    new Random(seed).nextBytes(value);
    return value;
  }

  private void change(Change change, String key, long micros) {
    long now = fixture.environment.clock().wallSeconds();
    FragmentWriter out = partition(key);
    send(
        switch (change) {
          case PARTITION -> out.partitionDeletion(micros, now);
          case RANGE -> out.rangeTombstone(rowKey(0), rowKey(2), micros, now);
          case ROW -> out.beginRow(rowKey(1)).rowDeletion(micros, now).endRow();
          case CELL -> out.beginRow(rowKey(1)).tombstone(1, null, micros, now).endRow();
          case OVERWRITE -> out.beginRow(rowKey(1)).cell(1, null, micros, bytes("new")).endRow();
        });
  }

  private void flush() {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
  }

  private void compact() {
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
  }

  private void runFor(int seconds) {
    fixture.world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  private long diskBytes() {
    return fixture.stats(TABLE).diskBytes();
  }

  /** Writes 20 partitions, and changes some of them three days later. Returns the size. */
  private long writeAndChange(Change change, int changed) {
    for (int i = 0; i < 20; i++) {
      put("key" + i, 1, day(1), noise(i));
    }
    put("old", 1, day(1), bytes("kept"));
    flush();
    for (int i = 0; i < changed; i++) {
      change(change, "key" + i, day(4));
    }
    put("recent", 1, day(4), bytes("kept"));
    flush();
    runFor(20);
    return diskBytes();
  }

  private void checkRows(Change change) {
    assertThat(fixture.value("key0")).isEqualTo(change == Change.OVERWRITE ? "new" : null);
    assertThat(fixture.value("old")).isEqualTo("kept");
    assertThat(fixture.value("recent")).isEqualTo("kept");
    assertThat(fixture.stats(TABLE).tableCount()).as("the windows stay apart").isEqualTo(2);
    assertThat(fixture.stats(TABLE).tombstones()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void aMajorCompactionRemovesRowsThatALaterWindowCovers(Change change) {
    long before = writeAndChange(change, 20);
    compact();
    assertThat(diskBytes()).isLessThan(before - 19_000);
    checkRows(change);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void muchGarbageLeavesAfterOneInterval(Change change) {
    long before = writeAndChange(change, 20);
    runFor(250);
    assertThat(diskBytes()).isLessThan(before - 19_000);
    checkRows(change);
  }

  @Test
  @Tag("soak")
  void aSinglePartitionLeavesAfterTenIntervals() {
    long before = writeAndChange(Change.PARTITION, 1);
    runFor(800);
    assertThat(diskBytes()).isGreaterThan(before - 500);
    runFor(500);
    assertThat(diskBytes()).isLessThan(before - 900);
    checkRows(Change.PARTITION);
  }

  /** A repair can bring a row into a second window. Neither copy covers the other. */
  @Test
  @Tag("soak")
  void windowsWithoutGarbageAreNotRewritten() {
    for (int day = 1; day <= 3; day++) {
      put("repaired", 1, day(1), bytes("kept"));
      put("series", day, day(day), noise(day));
      flush();
    }
    List<Path> files = fixture.files(".sst");
    runFor(2_500);
    assertThat(fixture.files(".sst")).isEqualTo(files);
    compact();
    assertThat(fixture.value("repaired")).isEqualTo("kept");
  }

  /** The late rows never expire, and are in the same partition as the expired ones. */
  @Test
  void lateRowsDoNotKeepAnExpiredWindow() {
    long expiresAt = fixture.environment.clock().wallSeconds() + 20;
    for (int row = 1; row <= 5; row++) {
      FragmentWriter out = partition("series").beginRow(rowKey(row));
      send(out.expiringCell(1, null, day(2), 20, expiresAt, noise(row)).endRow());
    }
    flush();
    put("series", 0, day(1), bytes("late"));
    put("series", 3, day(1), bytes("covered by an expired value"));
    put("series", 6, day(4), bytes("recent"));
    flush();
    runFor(1_500);
    assertThat(fixture.stats(TABLE).tableCount()).isOne();
    long now = fixture.environment.clock().wallSeconds();
    assertThat(fixture.read(TABLE, "series", ReadLimits.all(now)).value().liveRows()).isEqualTo(2);
  }

  /** Random versions of one partition, with many ties and large rows, are spread over windows. */
  @Test
  @Tag("seeded")
  void consultingOtherWindowsChangesNoAnswer() throws IOException {
    fixture.host.crash();
    fixture.reopenWith(
        new EngineOptions(
            SyncMode.GROUP,
            1_000,
            64 << 10,
            1 << 20,
            4 << 20,
            3_600_000,
            1 << 20,
            0,
            ReadEffort.DEFAULT,
            new RowSizes(64, 64 << 10, 1 << 20, 32 << 20)));
    long now = fixture.environment.clock().wallSeconds();
    for (long seed : Seeds.of(10)) {
      fixture.truncate(TABLE);
      boolean purges = seed % 2 == 0;
      RandomFragments updates =
          new RandomFragments(seed, 6)
              .withLargeData()
              .withBaseSeconds(purges ? now - 100 : now + 1_000_000);
      for (int day = 1; day <= 4; day++) {
        for (int i = 0; i < 12; i++) {
          FragmentWriter update = partition("key" + i % 6);
          updates.write(update);
          send(update);
        }
        put("day" + day, 1, day(day), bytes("chooses the window"));
        flush();
      }
      List<String> before = answers(now, purges);
      compact();
      assertThat(answers(now, purges)).as("seed %d", seed).isEqualTo(before);
    }
  }

  private List<String> answers(long nowSeconds, boolean onlyValues) {
    List<String> answers = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    for (int i = 0; i < 6; i++) {
      ReadResult read = fixture.read(TABLE, "key" + i, ReadLimits.all(nowSeconds)).value();
      answers.add(onlyValues ? read.liveRows() + " rows" : hex.formatHex(read.fragment()));
      FragmentReader in = new FragmentReader().reset(read.fragment());
      for (var entry = in.next(); entry != FragmentReader.Entry.END; entry = in.next()) {
        if (entry == FragmentReader.Entry.ROW) {
          for (RowReader row = in.row(new RowReader()); row.nextCell(); ) {
            if (!row.isTombstone() && !row.isComplexDeletion()) {
              int start = row.valueOffset();
              answers.add(hex.formatHex(row.bytes(), start, start + row.valueLength()));
            }
          }
        }
      }
    }
    return answers;
  }
}
