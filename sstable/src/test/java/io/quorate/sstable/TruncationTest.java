package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.table.TableSettings;
import io.quorate.sstable.table.Truncations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, writes from before a TRUNCATE bring back truncated rows. */
class TruncationTest {
  private static final Path FILE = EngineFixture.DIRECTORY.resolve("TRUNCATIONS");

  private final EngineFixture fixture = new EngineFixture();

  TruncationTest() throws IOException {}

  private void truncate(long epoch) {
    fixture.succeed(done -> fixture.engine.truncate(TABLE, epoch, done));
  }

  private ApplyOutcome put(String value, long epoch) {
    Mutation mutation = fixture.mutation(TABLE, "key", value);
    Shard owner = fixture.environment.shards().owner(mutation.token());
    List<ApplyOutcome> outcomes = new ArrayList<>();
    owner.execute(
        () -> fixture.engine.apply(mutation, epoch, SyncStart.AT_ONCE, owner, outcomes::add));
    fixture.world.runUntil(() -> !outcomes.isEmpty(), 1_000_000_000L);
    return outcomes.getFirst();
  }

  @Test
  void writesFromBeforeATruncationAreRefusedAlsoAfterARestart() throws IOException {
    assertThat(put("old", 6)).isEqualTo(ApplyOutcome.APPLIED);
    truncate(7);
    assertThat(put("late", 6)).isEqualTo(new ApplyOutcome.Truncated(TABLE, 7));
    fixture.host.crash();
    fixture.reopen();
    assertThat(put("later", 6)).isEqualTo(new ApplyOutcome.Truncated(TABLE, 7));
    assertThat(fixture.value("key")).isNull();
    assertThat(put("new", 7)).isEqualTo(ApplyOutcome.APPLIED);
    assertThat(fixture.value("key")).isEqualTo("new");
  }

  /** At start, a node reads old truncations in the metadata log again. */
  @Test
  void aTruncationIsAppliedOnce() throws IOException {
    truncate(7);
    put("new", 8);
    truncate(7);
    truncate(6);
    fixture.host.crash();
    fixture.reopen();
    truncate(7);
    assertThat(fixture.value("key")).isEqualTo("new");
    truncate(9);
    assertThat(fixture.value("key")).isNull();
  }

  @Test
  void anInterruptedTruncationIsRepeated() throws IOException {
    put("old", 6);
    fixture.engine.truncate(TABLE, 7, Callback.ended(() -> {}));
    fixture.host.crash();
    fixture.reopen();
    truncate(7);
    assertThat(fixture.value("key")).isNull();
  }

  @Test
  void aDroppedTableIsForgotten() throws IOException {
    truncate(7);
    fixture.succeed(done -> fixture.engine.dropTable(TABLE, done));
    UUID next = new UUID(9, 9);
    fixture.createTable(next, TableSettings.DEFAULT);
    fixture.succeed(done -> fixture.engine.truncate(next, 8, done));
    Truncations stored = new Truncations(fixture.host.disk(), EngineFixture.DIRECTORY);
    assertThat(stored.epochOf(TABLE)).isZero();
    assertThat(stored.epochOf(next)).isEqualTo(8);
  }

  /**
   * If a damaged file counted as empty, the truncation would be repeated and would remove newer
   * rows.
   */
  @Test
  void aDamagedFilePreventsTheStart() throws IOException {
    truncate(7);
    long size = fixture.host.disk().size(FILE);
    fixture.host.crash();
    for (long bit = 0; bit < size * 8; bit++) {
      long damaged = bit;
      fixture.host.disk().flipBit(FILE, damaged);
      assertThatThrownBy(() -> new Truncations(fixture.host.disk(), EngineFixture.DIRECTORY))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("TRUNCATIONS");
      fixture.host.disk().flipBit(FILE, damaged);
    }
  }
}
