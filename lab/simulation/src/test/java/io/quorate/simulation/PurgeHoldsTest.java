package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.simulation.cluster.Accounts;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a queue keeps tombstones for a day that protect no row. */
class PurgeHoldsTest {
  private final RoundsCluster nodes = new RoundsCluster(4, 4, 6);

  private void truncate() {
    new Accounts(nodes.cluster, "none", 0).execute(nodes.first, "TRUNCATE ks.t");
  }

  private void deleteAndPurge(int key) {
    nodes.write(nodes.first, key, 0, ALL);
    nodes.runRounds(5);
    nodes.compact();
  }

  @Test
  void theAutoSnapshotOfAnEmptyTableHoldsNothing() {
    truncate();
    deleteAndPurge(1);

    assertThat(nodes.table.hasTombstone(1)).isFalse();
  }

  @Test
  @Tag("soak")
  void anAutoSnapshotWithRowsHoldsItsTable() {
    nodes.write(nodes.first, 1, 1, ALL);
    truncate();
    deleteAndPurge(1);

    assertThat(nodes.table.hasTombstone(1)).isTrue();
  }

  @Test
  @Tag("ci")
  void anImportHoldsTombstonesThatTheHorizonHasPassed() {
    nodes.write(nodes.first, 1, 0, ALL);
    nodes.runRounds(5);
    nodes.change(new MetadataChange.ExpectImport(new TreeSet<>(Set.of(nodes.table.table().id()))));
    nodes.compact();

    assertThat(nodes.table.hasTombstone(1)).isTrue();
  }

  @Test
  @Tag("soak")
  void anImportHoldsOnlyTheRangesThatAreNotCompared() {
    SimulatedHost down = nodes.cluster.hosts().getLast();
    int key = nodes.key(each -> !nodes.holds(down, each));
    down.kill();
    nodes.runRounds(2);
    nodes.change(new MetadataChange.ExpectImport(new TreeSet<>(Set.of(nodes.table.table().id()))));
    deleteAndPurge(key);

    assertThat(nodes.table.hasTombstone(key)).isFalse();
  }

  /** The absent node has no horizon yet, and the table has had neither an import nor an undo. */
  @Test
  @Tag("soak")
  void anEarlyAbsenceDoesNotHoldATableThatPurgesByAge() {
    StoryCluster story =
        new StoryCluster(3, cluster -> cluster.settings().repairIntervalMillis = 20_000)
            .withTable(
                3,
                "WITH gc_grace_seconds = 0 AND compaction = {'class': 'UnifiedCompactionStrategy',"
                    + " 'only_purge_repaired_tombstones': false}");
    story.last.kill();
    story.await(() -> !story.cluster.metadata().repairRounds().absences().isEmpty());
    story.run("DELETE FROM k.t WHERE k = 1");
    story.runFor(100);
    story.compact(story.first);
    story.runFor(2);

    String table = story.cluster.metadata().table("k", "t").id().toString();
    assertThat(story.first.disk().files().stream().map(String::valueOf))
        .noneMatch(path -> path.contains(table) && path.endsWith(".sst"));
  }
}
