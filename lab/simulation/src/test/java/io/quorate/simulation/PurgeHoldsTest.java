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
  @Tag("soak")
  void anImportHoldsOnlyTheRangesThatAreNotCompared() {
    SimulatedHost down = nodes.cluster.hosts().getLast();
    int key = nodes.key(each -> !nodes.holds(down, each));
    down.kill();
    for (SimulatedHost host : nodes.cluster.serving()) { // so the absent node can have no undo
      nodes.cluster.node(host).engine().autoSnapshots().expireAfter(0);
    }
    nodes.runRounds(2);
    nodes.change(new MetadataChange.ExpectImport(new TreeSet<>(Set.of(nodes.table.table().id()))));
    deleteAndPurge(key);

    assertThat(nodes.table.hasTombstone(key)).isFalse();
  }
}
