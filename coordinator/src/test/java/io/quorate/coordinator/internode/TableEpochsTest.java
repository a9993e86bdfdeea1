package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a change that concerns no table makes requests wait for the metadata ring. */
class TableEpochsTest {
  private final SimulatedReplicas nodes = new SimulatedReplicas(1, new Replication.Simple(1));
  private final TableEpochs epochs = new TableEpochs();

  TableEpochsTest() throws IOException {}

  private void alter(boolean isDurable) {
    nodes.change(
        new MetadataChange.AlterKeyspace(
            "ks",
            new Replication.Simple(1),
            isDurable,
            nodes.metadata().keyspace("ks").commitLogSync()));
  }

  private long allowedLag() {
    epochs.follow(nodes.metadata());
    return epochs.allowedLag(SimulatedReplicas.TABLE_ID, nodes.metadata().epoch());
  }

  @Test
  void repeatedValuesConcernNoTableButAChangeThatWasUndoneDoes() {
    assertThat(allowedLag()).isZero();
    alter(true);
    assertThat(allowedLag()).isOne();
    alter(false);
    alter(true);
    assertThat(allowedLag()).isZero();
  }

  @Test
  void aNewAddressConcernsNoTable() {
    assertThat(allowedLag()).isZero();
    NodeInfo old = List.copyOf(nodes.metadata().nodes()).getFirst();
    Endpoint moved = new Endpoint("10.9.9.9", 7000);
    NodeInfo now =
        new NodeInfo(old.hostId(), moved, moved, old.datacenter(), old.rack(), "9.9", old.tokens());
    nodes.change(new MetadataChange.RegisterNode(now.withRaftName(old.raftName())));
    assertThat(nodes.metadata().node(old.hostId()).internode()).isEqualTo(moved);
    assertThat(allowedLag()).isOne();
  }
}
