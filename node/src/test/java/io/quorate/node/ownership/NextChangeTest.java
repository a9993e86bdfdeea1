package io.quorate.node.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AcknowledgeStep;
import io.quorate.metadata.MetadataChange.AddJoiningNode;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.FinishStreaming;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** If this breaks, a change of ownership that is due waits until an operator steps in. */
class NextChangeTest {
  private final Set<UUID> down = new TreeSet<>();
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  /** Node 1 has the token 1,000, node 2 the token 2,000, and so on. */
  private void startSevenNodes(int replicas) {
    for (int number = 1; number <= 7; number++) {
      change(new RegisterNode(node(number, number * 1_000L)));
    }
    Replication replication = new Replication.Simple(replicas);
    change(new CreateKeyspace(new KeyspaceMetadata("ks", replication, true), false));
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    change(
        new CreateTable(
            new TableMetadata(
                new UUID(1, 1), "ks", "t", List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private static NodeInfo node(int number, long token) {
    String host = "10.0.0." + number;
    return new NodeInfo(
        id(number),
        new Endpoint(host, 7000),
        new Endpoint(host, 9042),
        "dc",
        "r",
        "5",
        List.of(token));
  }

  private static UUID id(int number) {
    return new UUID(0, number);
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).as(change.toString()).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
  }

  /** Node 10 + n asks for the place of node n, which dies. */
  private void replace(int number) {
    down.add(id(number));
    JoiningNode joiningNode =
        new JoiningNode(node(10 + number, number * 1_000L), id(number), false);
    change(new AddJoiningNode(joiningNode, metadata.members().size()));
  }

  private Optional<MetadataChange> ofLeader() {
    return new NextChange(
            metadata,
            OwnershipPolicy.DEFAULT,
            hostId -> down.contains(hostId) ? 600_000 : -1,
            hostId -> down.contains(hostId) ? 600_000 : -1,
            _ -> 0)
        .find(false, false, number -> false);
  }

  /** Returns the next step of a node that is up. A fetch needs all its sources. */
  private Optional<MetadataChange> ofOtherNodes() {
    for (Transition now : metadata.transitions()) {
      if (Collections.disjoint(TransitionAdvice.needed(metadata, now), down)) {
        return Optional.of(
            now.awaited().isEmpty()
                ? new FinishStreaming(now.number(), now.receivers().first(), now.absent().size())
                : new AcknowledgeStep(now.number(), now.step(), now.awaited().first()));
      }
    }
    return Optional.empty();
  }

  private void runToTheEnd() {
    for (int i = 0; i < 200; i++) {
      ofLeader().or(this::ofOtherNodes).ifPresent(this::change);
    }
  }

  /** Two of four replicas lose no write, but neither can be replaced without the other. */
  @Test
  void aReplacementThatIsHeldUpBeginsAgainTogetherWithTheNextOne() {
    startSevenNodes(4);
    replace(1);
    change(ofLeader().orElseThrow());

    replace(2);
    runToTheEnd();

    assertThat(metadata.removed()).containsExactly(id(1), id(2));
  }

  /** Nodes 1 and 2 may have the only copies of a write at TWO, and the replacement may fail. */
  private void holdUpARemovalAndAReplacement() {
    startSevenNodes(4);
    down.add(id(1));
    change(BeginTransition.removal(List.of(node(1, 1_000)), false, false));
    replace(2);
    runToTheEnd();

    assertThat(metadata.removed()).isEmpty();
    assertThat(
            TransitionAdvice.obstacle(metadata, metadata.transitions().getFirst(), down::contains))
        .contains("10.0.0.2:7000", "replace all dead nodes", "remove all of them", "gives up");
  }

  @Test
  void aRemovalThatWaitsForAReplacementGivesWayToTheReplacementOfBothNodes() {
    holdUpARemovalAndAReplacement();

    replace(1);
    runToTheEnd();

    assertThat(metadata.removed()).containsExactly(id(1), id(2));
  }

  @Test
  void aRemovalThatWaitsForAReplacementGivesWayToTheRemovalOfBothNodes() {
    holdUpARemovalAndAReplacement();

    change(BeginTransition.removal(List.of(node(1, 1_000), node(2, 2_000)), false, false));
    runToTheEnd();

    assertThat(metadata.removed()).containsExactly(id(1), id(2));
  }

  /** The decommission has left out node 1, and waits for node 2, as in seed 104208 of SWARM. */
  @Test
  void aDecommissionGivesWayToTheReplacementOfTwoOfFourReplicas() {
    startSevenNodes(4);
    change(BeginTransition.of(Transition.Kind.LEAVE, node(3, 3_000), false));
    down.add(id(1));
    replace(2);
    runToTheEnd();
    assertThat(NextChange.whyWaiting(metadata, metadata.joiningNodes().get(id(12)), down::contains))
        .contains("10.0.0.1:7000", "replace all dead nodes");

    replace(1);
    runToTheEnd();

    assertThat(metadata.removed()).containsExactly(id(1), id(2));
  }

  /** The join needs node 1, whose replacement needs the catch-up, which waits for the join. */
  @Test
  void aJoinThatIsHeldUpGivesWayToACatchUp() {
    startSevenNodes(3);
    down.add(id(4));
    change(BeginTransition.of(Transition.Kind.LEAVE, node(3, 3_000), false));
    runToTheEnd();
    change(new AddJoiningNode(new JoiningNode(node(8, 1_500), null, false), 6));
    change(ofLeader().orElseThrow());

    down.remove(id(4));
    replace(1);
    runToTheEnd();

    assertThat(metadata.removed()).containsExactly(id(1), id(3));
    assertThat(metadata.joiningNodes()).isEmpty();
    assertThat(metadata.missed().nodes()).isEmpty();
  }

  private List<Object> situation(long downMillis) {
    return new NextChange(
            metadata,
            OwnershipPolicy.DEFAULT,
            hostId -> hostId.equals(id(1)) ? downMillis : -1,
            hostId -> hostId.equals(id(1)) ? downMillis : -1,
            _ -> 0)
        .situation();
  }

  /** Otherwise the leader of a large cluster would compute all replicas twice a second. */
  @Test
  void theSituationChangesOnlyWithTheOwnershipAndAtTheLimits() {
    startSevenNodes(3);
    List<Object> before = situation(11_000);
    change(new MetadataChange.BeginRound(0, 1, 0, new TreeSet<>(), false));

    assertThat(situation(29_000)).isEqualTo(before);
    assertThat(List.of(situation(-1), situation(0), before, situation(30_000), situation(300_000)))
        .doesNotHaveDuplicates();
    change(new AddJoiningNode(new JoiningNode(node(8, 1_500), null, false), 7));
    assertThat(situation(29_000)).isNotEqualTo(before);
  }

  /** Nodes 8 and 9 join far from each other, and node 8 is down. */
  private Optional<MetadataChange> afterMinutes(int ofJoin, int ofDowntime) {
    ToLongFunction<UUID> millis = id -> down.contains(id) ? ofDowntime * 60_000L : -1;
    return new NextChange(metadata, OwnershipPolicy.DEFAULT, millis, millis, _ -> ofJoin * 60_000L)
        .find(false, false, _ -> false);
  }

  @Test
  void aJoiningNodeIsAwaitedForAsLongAsItsJoinHasRunUnlessWritesFail() {
    startSevenNodes(3);
    change(new AddJoiningNode(new JoiningNode(node(8, 1_500), null, false), 7));
    change(new AddJoiningNode(new JoiningNode(node(9, 5_500), null, false), 8));
    change(ofLeader().orElseThrow());
    down.add(id(8));
    MetadataChange drop = new MetadataChange.DropJoiningNode(id(8));

    assertThat(afterMinutes(5, 4)).isEmpty();
    assertThat(afterMinutes(6, 5)).contains(drop);
    assertThat(afterMinutes(119, 59)).isEmpty();
    assertThat(afterMinutes(120, 60)).containsInstanceOf(MetadataChange.LeaveOutOfTransition.class);
    down.add(id(2));
    change(afterMinutes(60, 1).orElseThrow()); // leaves out node 2
    assertThat(afterMinutes(60, 1)).contains(drop);
  }
}
