package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CancelTransition;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, one damaged file stalls a change of ownership, and nothing tells why. */
@Tag("soak")
class DamagedSourcesTest {
  private static final int ROWS = 40;

  private final RoundsCluster nodes = new RoundsCluster(5, 4, 6);
  private final SimulatedHost source = nodes.cluster.hosts().getLast();
  private final SimulatedHost other = nodes.cluster.hosts().get(1);

  private NodeInfo info(SimulatedHost host) {
    return nodes.metadata().node(nodes.cluster.node(host).coordinator().localHostId());
  }

  private void writeRows() {
    for (int key = 0; key < ROWS; key++) {
      nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    }
    nodes.compact();
  }

  /** The source begins to leave, but its rows are not fetched for some time. */
  private void leave() {
    nodes.fetches.stall(SECONDS.toNanos(20));
    nodes.change(BeginTransition.of(Transition.Kind.LEAVE, info(source), false));
    nodes.await(() -> nodes.metadata().isChanging());
  }

  private String troubles() {
    return nodes.cluster.hosts().stream()
        .filter(nodes.cluster::serves)
        .map(nodes::trouble)
        .collect(Collectors.joining());
  }

  private boolean swap(int register, long expected) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> answer = new RecordingCallback<>();
    ConditionalRegisters.swap(
        nodes.cluster,
        nodes.first,
        new ConditionalRegisters.Swap(register, expected, expected + 1),
        answer);
    nodes.await(() -> !answer.isOpen());
    return answer.value().applied();
  }

  private void writeRegisters() {
    new Registers(nodes.cluster, new History()).create(3);
    nodes.change(ConditionalRegisters.creation());
    nodes.runRounds(1);
    for (int register = 0; register < ROWS; register++) {
      assertThat(swap(register, 0)).isTrue();
    }
    nodes.compact();
  }

  /** The dead node may have the only other copy of a write at QUORUM, so the change has to wait. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeNamesTheNodeThatItsSourceWaitsForAndTheRemedyWorks(boolean ofRegisters)
      throws IOException {
    writeRows();
    writeRegisters();
    NodeInfo dead = info(other);
    leave();
    other.kill();
    nodes.damage(source, ofRegisters ? InternalTable.REGISTERS.id() : nodes.table.table().id());
    nodes.world.runFor(SECONDS.toNanos(90));
    assertThat(troubles())
        .contains("waits for " + dead.internode() + ", which is down", "cancel", "removenode");

    nodes.change(new CancelTransition(nodes.metadata().transitions().getFirst().number(), false));
    nodes.change(BeginTransition.removal(List.of(dead), false, false));
    // The damaged file and the dead node may have had the only copies of a write.
    RunningNode damaged = nodes.cluster.node(source);
    nodes.await(() ->
        damaged.engine().repairState().refillTroubles().stream()
            .anyMatch(it -> it.contains("nodetool acceptloss")));
    nodes
        .metadata()
        .keyspaces()
        .forEach(keyspace ->
            keyspace
                .tables()
                .values()
                .forEach(table -> damaged.parts().repair().damage().acceptLoss(table, () -> {})));
    nodes.await(() -> nodes.metadata().isRemoved(dead.hostId()) && !nodes.isDamaged(source));

    for (int key = 0; key < ROWS; key++) {
      assertThat(nodes.table.stored(key).values()).hasSize(3).containsOnly(1L);
      assertThat(swap(key, 1)).isTrue();
    }
  }
}
