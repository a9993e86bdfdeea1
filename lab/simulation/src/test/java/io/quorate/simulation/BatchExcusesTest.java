package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.BatchCopies;
import io.quorate.simulation.cluster.LoggedBatches;
import io.quorate.simulation.cluster.LoggedBatches.Cut;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** If this breaks, the simulation overlooks half of a batch in a backup. */
class BatchExcusesTest {
  @Test
  void onlyTheLossOfBothLogsExcusesHalfOfABatch() {
    List<BatchCopies> copies = new ArrayList<>();
    BackupCluster backups = new BackupCluster(1, 4, 1, each -> copies.add(new BatchCopies(each)));
    SimulatedHost first = backups.serving().getFirst();
    LoggedBatches batches = new LoggedBatches(backups.cluster, "ks");
    new Accounts(backups.cluster, "bank", 1).execute(first, batches.creation());
    AtomicBoolean hasEnded = new AtomicBoolean();
    batches.send(first, () -> hasEnded.set(true));
    backups.await(hasEnded::get);

    List<UUID> nodes = backups.cluster.metadata().nodes().stream().map(NodeInfo::hostId).toList();
    List<Set<UUID>> excusing = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      for (UUID other : nodes.subList(0, i)) {
        excusing.add(Set.of(nodes.get(i), other));
      }
    }
    assertThat(excusing).hasSize(6);
    excusing.removeIf(pair -> !batches.mayBePartial(0, pair, Cut.UNKNOWN, copies.getFirst()));

    assertThat(excusing).hasSize(1);
    assertThat(excusing.getFirst()).contains(backups.cluster.node(first).core().hostId());
  }
}
