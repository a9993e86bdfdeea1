package io.quorate.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.LeavingOwner;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a hint is delivered only to a former owner of the row, and the new owners miss
 * the write; or a hint that cannot be delivered blocks the later ones.
 */
class HintDeliveryTest {
  private static final int KEY = LeavingOwner.KEY;

  /** Longer than the timeout of a delivery. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(6);

  private final LeavingOwner row = new LeavingOwner();
  private final SimulatedReplicas nodes = row.nodes;

  HintDeliveryTest() throws IOException {}

  private List<Boolean> deliver(Peer target) {
    List<Boolean> acknowledged = row.second.deliver(KEY, target);
    nodes.run(TIMEOUT_NANOS);
    return acknowledged;
  }

  @Test
  void theNewOwnerOfARowGetsTheHintToo() {
    row.isAnnouncedToAll();
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.leaving.has(KEY)).as("is still read from").isTrue();
    assertThat(row.coming.has(KEY)).as("may have fetched before").isTrue();
    assertThat(row.third.has(KEY)).as("it is not its hint").isFalse();
  }

  @Test
  void aHintIsKeptUntilTheNewOwnerHasIt() {
    row.isAnnouncedToAll();
    row.coming.host.pause(TIMEOUT_NANOS);
    assertThat(deliver(row.leaving)).containsExactly(false);
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.coming.has(KEY)).isTrue();
  }

  @Test
  void aTargetThatKeepsTheRowGetsTheHintAlone() {
    row.isAnnouncedToAll();
    assertThat(deliver(row.third)).containsExactly(true);
    assertThat(row.third.has(KEY)).isTrue();
    assertThat(row.coming.has(KEY)).isFalse();
    assertThat(row.leaving.has(KEY)).isFalse();
  }

  @Test
  void aHintForAFormerOwnerGoesToAllOwners() {
    row.isAnnouncedToAll();
    row.readsAskTheOwnersAfter();
    row.isOver();
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.second.has(KEY)).isTrue();
    assertThat(row.third.has(KEY)).isTrue();
    assertThat(row.coming.has(KEY)).isTrue();
    assertThat(row.leaving.has(KEY)).isFalse();
  }

  /** A dead node can have many hints. They kept its busy successors from other work. */
  @Test
  void aHintForADeadNodeEndsWithItsRemoval() {
    row.itsRemovalIsAnnouncedToAll();
    row.readsAskTheOwnersAfter();
    row.isOver();
    row.coming.host.pause(2 * TIMEOUT_NANOS);
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.third.has(KEY)).isFalse();
  }

  @Test
  void aHintThatMayBeTheOnlyCopyOutlivesTheRemovalOfItsTarget() {
    HintedMutation plain = HintedMutation.decode(row.second.hint(KEY));
    row.itsRemovalIsAnnouncedToAll();
    row.readsAskTheOwnersAfter();
    row.isOver();
    row.second.deliver(
        new HintedMutation(plain.epoch(), plain.mutation(), true).encode(), row.leaving);
    nodes.run(TIMEOUT_NANOS);
    assertThat(List.of(row.second, row.third, row.coming)).allMatch(owner -> owner.has(KEY));
  }

  /** The second dead node may be the one that has acknowledged the write. */
  @Test
  void aHintOutlivesTheRemovalOfTwoReplicas() {
    nodes.change(
        MetadataChange.BeginTransition.removal(
            List.of(row.leaving.info, row.third.info), true, true));
    row.adoptAll();
    row.readsAskTheOwnersAfter();
    row.isOver();
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(List.of(row.second, row.coming)).allMatch(owner -> owner.has(KEY));
  }

  /** The sender catches up by a snapshot. It cannot know whether a replica was left out. */
  @Test
  void aHintOutlivesARemovalOfWhichItsSenderHasSeenOnlyTheBeginning() {
    row.itsRemovalIsAnnouncedToAll();
    row.endsUnseen();
    row.adoptAll();
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.coming.has(KEY)).isTrue();
  }

  /** The successor of a live node fetches only from that node, which lacks the write. */
  @Test
  void aNodeThatLeavesAfterACancelledRemovalPassesItsHintsOn() {
    row.itsRemovalIsAnnouncedToAll();
    long removal = nodes.metadata().transitions().getFirst().number();
    nodes.change(new MetadataChange.CancelTransition(removal, true));
    row.isAnnouncedToAll();
    row.readsAskTheOwnersAfter();
    row.isOver();
    assertThat(deliver(row.leaving)).containsExactly(true);
    assertThat(row.coming.has(KEY)).isTrue();
  }

  @Test
  void aHintForAFormerOwnerNeedsNoOtherDataCentre() throws IOException {
    Replication each = new Replication.NetworkTopology(new TreeMap<>(Map.of("a", 1, "b", 1)));
    SimulatedReplicas sites = new SimulatedReplicas(1, 3, each, node -> node < 3 ? "a" : "b");
    boolean isFirstOwner =
        sites.metadata().replicas("ks", SimulatedReplicas.token(KEY)).contains(sites.peer(1).info);
    Peer owner = sites.peer(isFirstOwner ? 1 : 2);
    sites.peer(3).host.pause(2 * TIMEOUT_NANOS);
    List<Boolean> acknowledged = owner.deliver(KEY, sites.peer(isFirstOwner ? 2 : 1));
    sites.run(TIMEOUT_NANOS);
    assertThat(acknowledged).containsExactly(true);
    assertThat(owner.has(KEY)).isTrue();
  }

  @Test
  void theTimeoutOfAHangingTargetEndsWithItsProcess() {
    row.third.host.pause(10 * TIMEOUT_NANOS);
    assertThat(deliver(row.third)).containsExactly(false);
    assertThat(deliver(row.third)).as("the timeout has doubled").isEmpty();
    row.second.internode.nodeDown(row.third.info.hostId());
    assertThat(deliver(row.third)).containsExactly(false);
  }

  /** The hint of a replay has the epoch of its batch, which can be older than its target. */
  @Test
  void aNodeThatMayBeBehindKeepsTheHintsOfAnUnknownTarget() throws IOException {
    Peer stranger = new SimulatedReplicas(5, new Replication.Simple(3)).peer(5);
    row.second.ring.hasMajority = false;
    assertThat(deliver(stranger)).containsExactly(false);
    row.second.ring.hasMajority = true;
    assertThat(deliver(stranger)).containsExactly(true);
  }

  @Test
  void hintsOfADroppedTableDoNotBlockOthers() {
    nodes.change(new MetadataChange.DropTable("ks", "t", false));
    row.adoptAll();
    row.second.ring.hasMajority = false;
    assertThat(deliver(row.third)).as("it may be that this node is behind").containsExactly(false);
    row.second.ring.hasMajority = true;
    assertThat(deliver(row.third)).containsExactly(true);
  }
}
