package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Replication;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Four nodes, and a row with three replicas, one of which leaves. */
public final class LeavingOwner {
  public static final int KEY = 7;
  public static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  public final SimulatedReplicas nodes = new SimulatedReplicas(4, new Replication.Simple(3));
  private final List<Peer> before = owners(nodes.metadata().replicas("ks", token()));

  /** The owner that leaves. */
  public final Peer leaving = before.getFirst();

  public final Peer second = before.get(1);
  public final Peer third = before.getLast();

  /** The new owner of the row. */
  public final Peer coming =
      nodes.peers.stream().filter(peer -> !before.contains(peer)).findFirst().orElseThrow();

  public LeavingOwner() throws IOException {}

  private static long token() {
    return SimulatedReplicas.token(KEY);
  }

  private List<Peer> owners(List<NodeInfo> replicas) {
    return replicas.stream()
        .map(node ->
            nodes.peers.stream().filter(peer -> peer.info.equals(node)).findFirst().orElseThrow())
        .toList();
  }

  public void isAnnouncedToAll() {
    announce(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, leaving.info, false));
  }

  /** The owner is removed as a dead node instead. */
  public void itsRemovalIsAnnouncedToAll() {
    announce(MetadataChange.BeginTransition.removal(List.of(leaving.info), false, false));
  }

  private void announce(MetadataChange change) {
    ClusterMetadata announced = nodes.change(change);
    assertThat(owners(announced.placement().otherReplicas("ks", token())))
        .containsExactlyInAnyOrder(second, third, coming);
    adoptAll();
  }

  private Transition transition() {
    return nodes.metadata().transitions().getFirst();
  }

  /** All nodes know the step, and the new owner has fetched the row. Reads use the new owners. */
  public void readsAskTheOwnersAfter() {
    endFirstStep();
    adoptAll();
  }

  /** The leaving owner has left. */
  public void isOver() {
    endSecondStep();
    adoptAll();
  }

  /** The change goes through both steps, and no node adopts the metadata. */
  public void endsUnseen() {
    endFirstStep();
    endSecondStep();
  }

  private void endFirstStep() {
    long number = transition().number();
    for (UUID awaited : transition().awaited()) {
      nodes.change(new MetadataChange.AcknowledgeStep(number, Transition.Step.WRITE_BOTH, awaited));
    }
    List.copyOf(transition().receivers())
        .forEach(receiver -> nodes.change(new MetadataChange.FinishStreaming(number, receiver, 0)));
    assertThat(transition().step()).isEqualTo(Transition.Step.READ_NEW);
  }

  private void endSecondStep() {
    long number = transition().number();
    for (UUID awaited : transition().awaited()) {
      nodes.change(new MetadataChange.AcknowledgeStep(number, Transition.Step.READ_NEW, awaited));
    }
    assertThat(nodes.metadata().isRemoved(leaving.info.hostId())).isTrue();
  }

  public void adoptAll() {
    nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
  }
}
