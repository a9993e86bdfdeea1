package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.table.StorageTask;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, {@code nodetool cleanup} removes rows that the node owns again after a power
 * loss, or it waits without a word.
 */
class RequestedCleanupTest {
  private static final String TABLE = "?keyspace=ks&table=t&wait=false";

  private final RoundsCluster nodes = new RoundsCluster(3, 4, 30);
  private final SimulatedHost last = nodes.cluster.hosts().getLast();
  private final RunningNode node = nodes.cluster.node(last);

  private void alter(int factor, boolean isDurable) {
    nodes.change(
        new MetadataChange.AlterKeyspace(
            "ks", new Replication.Simple(factor), isDurable, SyncMode.DEFAULT));
  }

  private String post(String command) {
    return AdminRequests.send(nodes.world, last, "POST /v1/" + command + TABLE, 30);
  }

  @Test
  void itKeepsTheRowsThatTheNodeHasLostWhileItWaited() {
    for (int key = 0; key < 40; key++) {
      nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    }
    nodes.compact();
    node.engine().maintenance().configure(new CompactionOptions(1, 50, 0.8, 1));
    post("compact");
    post("cleanup");
    StorageTask cleanup =
        node.tasks().stream()
            .filter(task -> task.kind() == StorageTask.Kind.CLEANUP)
            .findFirst()
            .orElseThrow();

    alter(1, true);
    nodes.world.runFor(SECONDS.toNanos(1));
    nodes.await(() -> !node.coordinator().metadata().isChanging());
    assertThat(cleanup.state()).isEqualTo(StorageTask.State.WAITING);
    node.engine().maintenance().configure(CompactionOptions.DEFAULT);
    nodes.await(() -> cleanup.state() == StorageTask.State.DONE);

    assertThat(nodes.key(key -> !nodes.holds(last, key))).as("a lost row").isLessThan(40);
    assertThat(cleanup.totalBytes()).as("bytes that the cleanup has rewritten").isZero();
  }

  @Test
  void itSaysThatTheMetadataCannotBeStored() {
    long epoch = nodes.metadata().epoch();
    alter(3, false);
    nodes.await(() -> node.coordinator().metadata().epoch() > epoch);
    last.disk().capacity(0);

    assertThat(post("cleanup")).contains("cannot store its metadata");
  }
}
