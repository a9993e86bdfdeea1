package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.SMALL;
import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If this breaks, a crash brings back rows that were removed without a tombstone. */
class RemovedRowsTest {
  private static final UUID OTHER = new UUID(8, 8);
  private static final List<TokenRange> ALL = List.of(TokenRange.ALL);

  private EngineFixture fixture;

  /** The row is flushed. Its segment of the commit log stays, because another table needs it. */
  @BeforeEach
  void writeARowThatStaysInTheLog() throws IOException {
    fixture = new EngineFixture(SMALL, 2);
    fixture.createTable(TABLE, TableSettings.DEFAULT);
    fixture.createTable(OTHER, TableSettings.DEFAULT);
    fixture.put("old", "1");
    fixture.put(OTHER, "trickle", "1");
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
  }

  private void removeOldRows() {
    long beforeMicros = fixture.timestamp() + 1;
    fixture.succeed(done -> fixture.engine.maintenance().removeOld(TABLE, ALL, beforeMicros, done));
  }

  private void assertRowStaysRemoved() throws IOException {
    assertThat(fixture.value("old")).isNull();
    fixture.host.kill();
    fixture.reopen();
    assertThat(fixture.value("old")).as("the row after a crash").isNull();
    assertThat(fixture.value(OTHER, "trickle")).isEqualTo("1");
  }

  @Test
  void oldRowsAreNotReplayed() throws IOException {
    removeOldRows();
    assertRowStaysRemoved();
  }

  @Test
  void rowsOfAnyAgeAreNotReplayed() throws IOException {
    fixture.succeed(
        done -> fixture.engine.maintenance().removeRows(TABLE, ALL, _ -> List.of(Slice.ALL), done));
    assertRowStaysRemoved();
  }

  @Test
  void aRowThatAnEarlierReplayHasBroughtIntoAMemtableIsRemovedToo() throws IOException {
    fixture.host.kill();
    fixture.reopen();
    removeOldRows();
    assertRowStaysRemoved();
  }

  @Test
  void theRemovalEndsAlthoughWritesNeverPause() throws IOException {
    for (int i = 0; i < 2_000; i++) {
      String key = "trickle" + i % 10;
      fixture.world.after(i * 200_000L, () -> fixture.send(fixture.mutation(OTHER, key, "1")));
    }
    removeOldRows();
    fixture.world.runFor(500_000_000L);
    assertRowStaysRemoved();
  }

  @Test
  void nothingIsRemovedWhileTheOldSegmentCannotBeDeleted() throws IOException {
    fixture.host.disk().fail(Operation.RENAME, "commitlog");
    fixture.fail(done -> fixture.engine.maintenance().removeOld(TABLE, ALL, Long.MAX_VALUE, done));
    assertThat(fixture.value("old")).isEqualTo("1");

    fixture.host.disk().heal();
    fixture.world.runFor(5_000_000_000L);
    removeOldRows();
    assertRowStaysRemoved();
  }
}
