package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.OverviewAnswers.KeyspaceAvailability;
import io.quorate.admin.api.OverviewAnswers.LevelShares;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AlterKeyspace;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, the console names a wrong share of the rows as available. */
class AvailabilityTest {
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private boolean hasOneDatacenter;

  /** Four nodes with a quarter of the ring each. Nodes 1 and 3 are in the data centre "odd". */
  private void startFourNodes() {
    for (int number = 1; number <= 4; number++) {
      change(new RegisterNode(quarter(number)));
    }
  }

  private NodeInfo quarter(int number) {
    return node(number, List.of((long) number << 62));
  }

  private NodeInfo node(int number, List<Long> tokens) {
    String host = "10.0." + number / 256 + "." + number % 256;
    return new NodeInfo(
        id(number),
        new Endpoint(host, 7000),
        new Endpoint(host, 9042),
        number % 2 == 1 || hasOneDatacenter ? "odd" : "even",
        "r",
        "5",
        tokens);
  }

  private static UUID id(int number) {
    return new UUID(0, number);
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
  }

  private void create(String keyspace, Replication replication) {
    change(new CreateKeyspace(new KeyspaceMetadata(keyspace, replication, true), false));
  }

  private void createTable(String keyspace) {
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    UUID id = new UUID(1, metadata.epoch());
    change(
        new CreateTable(
            new TableMetadata(id, keyspace, "t", List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private Availability without(int... down) {
    Set<UUID> ids = IntStream.of(down).mapToObj(AvailabilityTest::id).collect(Collectors.toSet());
    return new Availability(metadata, "odd", ids, Set.of());
  }

  private static List<LevelShares> levels(Availability availability, String keyspace) {
    return availability.keyspaces().stream()
        .filter(each -> each.keyspace().equals(keyspace))
        .findFirst()
        .orElseThrow()
        .levels();
  }

  @Test
  void aQuorumIsAtRiskWhenFailuresHaveUsedUpItsSpareReplicas() {
    hasOneDatacenter = true;
    for (int number = 1; number <= 5; number++) {
      change(new RegisterNode(node(number, List.of((long) number << 60))));
    }
    for (int factor : List.of(1, 2, 3, 5)) {
      create("rf" + factor, new Replication.Simple(factor));
    }
    assertThat(without().keyspacesAtRisk()).isEmpty();
    assertThat(without(1).keyspacesAtRisk()).containsExactly("rf3");
    assertThat(without(1, 2).keyspacesAtRisk()).containsExactly("rf3", "rf5");
    assertThat(without(1, 2, 3, 4).keyspacesAtRisk()).as("lost already").isEmpty();
  }

  @Test
  void eachLevelReachesItsShareOfTheRing() {
    startFourNodes();
    create("ks", new Replication.Simple(3));
    assertThat(levels(without(), "ks")).allMatch(each -> each.reads() == 1 && each.writes() == 1);
    assertThat(levels(without(1, 2), "ks"))
        .containsExactly(
            new LevelShares("ONE", 1, 1),
            new LevelShares("LOCAL_QUORUM", 0.25, 0.25),
            new LevelShares("QUORUM", 0.5, 0.5),
            new LevelShares("ALL", 0, 0),
            new LevelShares("SERIAL", 0.5, 0.5));
  }

  @Test
  void aNodeWithAFullDiskServesOnlyReads() {
    startFourNodes();
    create("ks", new Replication.Simple(1));
    assertThat(levels(new Availability(metadata, "odd", Set.of(), Set.of(id(2))), "ks"))
        .contains(new LevelShares("ONE", 1, 0.75), new LevelShares("SERIAL", 0.75, 0.75));
  }

  @Test
  void whileANodeLeavesWritesAlsoNeedTheNewOwner() {
    startFourNodes();
    create("ks", new Replication.Simple(1));
    createTable("ks");
    Availability before = without(2);
    change(BeginTransition.of(Transition.Kind.LEAVE, quarter(1), false));
    assertThat(without(2).isSameAs(before)).isFalse();
    assertThat(levels(without(2), "ks"))
        .contains(new LevelShares("ONE", 0.75, 0.5), new LevelShares("QUORUM", 0.5, 0.5));
  }

  @Test
  void aNewOwnerTakesPartInPaxosWhenAllReplicasKnowIt() {
    startFourNodes();
    create("ks", new Replication.Simple(1));
    createTable("ks");
    change(BeginTransition.of(Transition.Kind.LEAVE, quarter(1), false));
    Availability announced = without();
    assertThat(levels(announced, "ks")).contains(new LevelShares("SERIAL", 0.75, 0.75));
    Transition leave = metadata.transitions().getFirst();
    leave
        .awaited()
        .forEach(
            node -> change(new MetadataChange.AcknowledgeStep(leave.number(), leave.step(), node)));
    assertThat(without().isSameAs(announced)).isFalse();
    assertThat(levels(without(), "ks")).contains(new LevelShares("SERIAL", 1, 1));
  }

  @Test
  void aKeyspaceWhoseReplicationChangesIsComputedAlone() {
    startFourNodes();
    create("altered", new Replication.Simple(1));
    create("settled", new Replication.Simple(3));
    createTable("altered");
    change(new AlterKeyspace("altered", new Replication.Simple(3), true, SyncMode.DEFAULT));
    assertThat(levels(without(2), "altered")).contains(new LevelShares("ONE", 0.75, 0.75));
    assertThat(levels(without(2), "settled")).contains(new LevelShares("ONE", 1, 1));
  }

  /** Node 1 is down while it gains a quarter of the ring, and comes back without its rows. */
  @Test
  void aNodeThatLacksTheRowsOfARangeDoesNotCountThere() {
    hasOneDatacenter = true;
    startFourNodes();
    create("early", new Replication.Simple(3));
    createTable("early");
    change(BeginTransition.of(Transition.Kind.LEAVE, quarter(4), false));
    change(new MetadataChange.LeaveOutOfTransition(metadata.epoch(), id(1)));
    while (metadata.isChanging()) {
      Transition now = metadata.transitions().getFirst();
      change(
          now.awaited().isEmpty()
              ? new MetadataChange.FinishStreaming(
                  now.number(), now.receivers().first(), now.absent().size())
              : new MetadataChange.AcknowledgeStep(
                  now.number(), now.step(), now.awaited().first()));
    }
    create("late", new Replication.Simple(3));
    assertThat(levels(without(), "early")).contains(new LevelShares("ALL", 0.75, 0.75));
    assertThat(levels(without(), "late")).contains(new LevelShares("ALL", 1, 1));
  }

  @Test
  void aTinyRangeIsNotRoundedAway() {
    change(new RegisterNode(node(1, List.of(1L << 62))));
    change(new RegisterNode(node(2, List.of((1L << 62) + 1))));
    create("ks", new Replication.Simple(1));
    assertThat(levels(without(2), "ks").getFirst().reads()).isLessThan(1);
    assertThat(levels(without(1), "ks").getFirst().reads()).isPositive();
  }

  @Test
  @Tag("soak")
  void theWorkForAThousandNodesIsBounded() {
    Random random = new Random(1);
    for (int number = 1; number <= 1_000; number++) {
      change(new RegisterNode(node(number, random.longs(16).sorted().boxed().toList())));
    }
    for (int number = 0; number < 200; number++) {
      create("ks" + number, new Replication.Simple(3));
    }
    create("single", new Replication.Simple(1));
    List<KeyspaceAvailability> shown = without(7).keyspaces();
    assertThat(shown).hasSize(Availability.MAX_KEYSPACES);
    assertThat(shown.getFirst().keyspace()).as("the least available one").isEqualTo("single");

    for (int number = 0; number < 30; number++) {
      Map<String, Integer> factors = Map.of("odd", 1 + number % 5, "even", number / 5);
      create("a" + number, new Replication.NetworkTopology(new TreeMap<>(factors)));
    }
    assertThat(without(7).keyspaces()).as("different replications").hasSize(20);
  }
}
