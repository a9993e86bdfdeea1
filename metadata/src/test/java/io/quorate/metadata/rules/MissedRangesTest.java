package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AcknowledgeStep;
import io.quorate.metadata.MetadataChange.AlterKeyspace;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.FinishStreaming;
import io.quorate.metadata.MetadataChange.LeaveOutOfTransition;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a change of ownership drops acknowledged writes while a node is behind. */
class MissedRangesTest {
  /** A token whose first replicas are the nodes 1, 2 and 3. */
  private static final long TOKEN = 500;

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  /** Node 1 has the token 1,000, node 2 the token 2,000, and so on. */
  private void start(Replication replication, String... datacenters) {
    for (int number = 1; number <= datacenters.length; number++) {
      change(new RegisterNode(newNode(number, datacenters[number - 1], number * 1_000L)));
    }
    change(new CreateKeyspace(new KeyspaceMetadata("ks", replication, true), false));
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    change(
        new CreateTable(
            new TableMetadata(
                new UUID(1, 1), "ks", "t", List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private void startSevenNodes() {
    start(new Replication.Simple(3), "dc", "dc", "dc", "dc", "dc", "dc", "dc");
  }

  /** The replicas of {@link #TOKEN} are 1 and 2 in the west, and 3 and 4 in the east. */
  private void startTwoDatacenters() {
    Replication twoInEach =
        new Replication.NetworkTopology(new TreeMap<>(Map.of("west", 2, "east", 2)));
    start(twoInEach, "west", "west", "east", "east", "east");
  }

  private static NodeInfo newNode(int number, String datacenter, long token) {
    String host = "10.0.0." + number;
    return new NodeInfo(
        id(number),
        new Endpoint(host, 7000),
        new Endpoint(host, 9042),
        datacenter,
        "r",
        "5",
        List.of(token));
  }

  private static UUID id(int number) {
    return new UUID(0, number);
  }

  private NodeInfo node(int number) {
    return Objects.requireNonNull(metadata.node(id(number)));
  }

  private BeginTransition of(Kind kind, int number) {
    return BeginTransition.of(kind, node(number), false);
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).as(change.toString()).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
  }

  private String refusal(MetadataChange change) {
    return MetadataRules.apply(metadata, change) instanceof ChangeOutcome.Invalid invalid
        ? invalid.message()
        : "";
  }

  private Transition running() {
    return metadata.transitions().getFirst();
  }

  /** Takes a change through all its steps, without some nodes. */
  private void complete(MetadataChange begin, int... absent) {
    change(begin);
    for (int number : absent) {
      change(new LeaveOutOfTransition(running().number(), id(number)));
    }
    while (metadata.isChanging()) {
      Transition now = running();
      change(
          now.awaited().isEmpty()
              ? new FinishStreaming(now.number(), now.receivers().first(), now.absent().size())
              : new AcknowledgeStep(now.number(), now.step(), now.awaited().first()));
    }
  }

  /** Otherwise no node would fetch the rows, and the old replicas would remove them. */
  @Test
  void aNodeThatLacksRowsDoesNotBecomeTheirOnlyReplica() {
    startSevenNodes();
    for (int leaving = 3; leaving >= 1; leaving--) {
      complete(of(Kind.LEAVE, leaving), 4);
    }
    assertThat(metadata.replicas("ks", TOKEN).getFirst()).isEqualTo(node(4));
    MetadataChange alter =
        new AlterKeyspace("ks", new Replication.Simple(1), true, SyncMode.DEFAULT);

    assertThat(refusal(alter)).contains("10.0.0.4:7000 has to catch up first");
    complete(of(Kind.CATCH_UP, 4));
    complete(alter);
  }

  /** Node 4 may have been back before the change ended. Then a write can be on 1 and 4 alone. */
  @Test
  void aDeadNodeIsRemovedAfterTheOtherReplicasHaveCaughtUp() {
    startSevenNodes();
    complete(of(Kind.LEAVE, 3), 4);
    MetadataChange removal = BeginTransition.removal(List.of(node(1)), false, false);

    assertThat(refusal(removal)).contains("may be lost", "10.0.0.4:7000 has to catch up first");
    complete(of(Kind.CATCH_UP, 4), 1);
    complete(removal);
  }

  /** With two replicas, LOCAL_QUORUM has to find a write at LOCAL_ONE. */
  @Test
  void theRowsOfALostRangeStayInTheirDatacenter() {
    startTwoDatacenters();
    complete(BeginTransition.of(Kind.JOIN, newNode(6, "east", 3_500), false), 4);
    assertThat(metadata.missed().lostBy("ks", TOKEN)).containsExactly(id(4));

    change(of(Kind.CATCH_UP, 4));

    assertThat(TransitionAdvice.fetches(metadata, running()))
        .isNotEmpty()
        .allMatch(fetch -> Set.of(id(3), id(6)).contains(fetch.receiver()));
  }

  /** With two replicas, LOCAL_ONE has to find a write at LOCAL_QUORUM. */
  @Test
  void aGainedRangeIsFetchedFromItsDatacenter() {
    startTwoDatacenters();
    complete(of(Kind.LEAVE, 4), 5);
    assertThat(metadata.missed().gainedBy("ks", TOKEN)).containsExactly(id(5));

    assertThat(TransitionAdvice.obstacle(metadata, of(Kind.CATCH_UP, 5), id(1)::equals)).isNull();
    assertThat(TransitionAdvice.obstacle(metadata, of(Kind.CATCH_UP, 5), id(3)::equals))
        .contains("10.0.0.3");
  }
}
