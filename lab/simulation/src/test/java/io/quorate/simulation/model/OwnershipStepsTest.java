package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.raft.SafetyChecker;
import io.quorate.sstable.commitlog.SyncMode;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Negative control of the checker: it must detect overlapping changes of ownership. */
class OwnershipStepsTest {
  /** Each node takes the ranges that the previous one leaves. */
  private static List<NodeInfo> nodes() {
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Endpoint endpoint = new Endpoint("n" + i, 1);
      nodes.add(
          new NodeInfo(new UUID(0, i), endpoint, endpoint, "dc", "r", "v", List.of(i * 100L)));
    }
    return nodes;
  }

  private static ClusterMetadata cluster() {
    return withTable(withoutTables());
  }

  private static ClusterMetadata withoutTables() {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (NodeInfo node : nodes()) {
      metadata = applied(metadata, new MetadataChange.RegisterNode(node));
    }
    return applied(
        metadata,
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(1), true), false));
  }

  private static ClusterMetadata withTable(ClusterMetadata metadata) {
    TableMetadata table =
        new TableMetadata(
            new UUID(1, 1),
            "ks",
            "t",
            List.of(
                new ColumnMetadata(
                    "k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0)),
            List.of(),
            1,
            TableOptions.DEFAULT);
    return applied(metadata, new MetadataChange.CreateTable(table, false));
  }

  private static MetadataChange leave(int node) {
    return MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, nodes().get(node), false);
  }

  private static ClusterMetadata applied(ClusterMetadata metadata, MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    return ((ChangeOutcome.Applied) outcome).metadata();
  }

  /**
   * Returns metadata with two overlapping transitions, as a rule that ignores ranges would allow
   * them.
   */
  private static ClusterMetadata together(ClusterMetadata one, ClusterMetadata other)
      throws IOException {
    byte[] first = MetadataCodec.encode(one);
    byte[] second = MetadataCodec.encode(other);
    // The section of the transitions has a tag, a count and the list. That of the version follows.
    int list = versionAt(MetadataCodec.encode(cluster())) + 1 + Integer.BYTES;
    int end = versionAt(first);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(second, 0, list - Integer.BYTES);
    out.writeInt(2);
    out.write(first, list, end - list);
    out.write(second, list, second.length - list);
    return MetadataCodec.decode(bytes.toByteArray());
  }

  /** The section of the version has a tag, a count and a text. Each node has the same text. */
  private static int versionAt(byte[] metadata) {
    String text = new String(metadata, StandardCharsets.ISO_8859_1);
    return text.lastIndexOf("version-") - Short.BYTES - Integer.BYTES - 1;
  }

  /** Performs all steps of the changes, one change after the other. */
  private static List<ClusterMetadata> toTheEnd(ClusterMetadata begun) {
    List<ClusterMetadata> steps = new ArrayList<>(List.of(begun));
    for (Transition each : begun.transitions()) {
      for (Transition.Step step : Transition.Step.values()) {
        for (NodeInfo node : nodes()) {
          next(steps, new MetadataChange.AcknowledgeStep(each.number(), step, node.hostId()));
        }
        for (UUID receiver : each.receivers()) {
          next(steps, new MetadataChange.FinishStreaming(each.number(), receiver, 0));
        }
      }
    }
    assertThat(steps.getLast().isChanging()).isFalse();
    return steps;
  }

  private static void next(List<ClusterMetadata> steps, MetadataChange change) {
    if (MetadataRules.apply(steps.getLast(), change) instanceof ChangeOutcome.Applied applied) {
      steps.add(applied.metadata());
    }
  }

  private static OwnershipSteps taken(List<ClusterMetadata> published) {
    OwnershipSteps steps = new OwnershipSteps();
    published.forEach(each -> steps.take(each, Map::of));
    return steps;
  }

  @Test
  void overlappingChangesAreDetected() throws IOException {
    ClusterMetadata one = applied(cluster(), leave(1));
    assertThat(MetadataRules.apply(one, leave(2))).isInstanceOf(ChangeOutcome.Invalid.class);
    long number = one.transitions().getFirst().number();
    ClusterMetadata later = applied(one, new MetadataChange.CancelTransition(number, false));
    ClusterMetadata both = together(one, applied(later, leave(2)));
    assertThat(both.transitions()).hasSize(2);
    List<ClusterMetadata> published = toTheEnd(both);
    assertThatThrownBy(() -> taken(published))
        .isInstanceOf(SafetyChecker.Violation.class)
        .hasMessageContaining("replica sets");
  }

  @Test
  void separateChangesAreAccepted() {
    ClusterMetadata both = applied(applied(cluster(), leave(1)), leave(3));
    assertThatCode(() -> taken(toTheEnd(both))).doesNotThrowAnyException();
  }

  @Test
  void aLatePublishedStepIsComparedWithItsNeighbours() throws IOException {
    ClusterMetadata one = applied(cluster(), leave(1));
    ClusterMetadata later =
        applied(
            one, new MetadataChange.CancelTransition(one.transitions().getFirst().number(), false));
    List<ClusterMetadata> steps = toTheEnd(together(one, applied(later, leave(2))));
    List<ClusterMetadata> published = new ArrayList<>();
    for (int first : List.of(0, 1)) {
      for (int i = first; i < steps.size(); i += 2) {
        published.add(steps.get(i));
      }
    }
    assertThatThrownBy(() -> taken(published))
        .isInstanceOf(SafetyChecker.Violation.class)
        .hasMessageContaining("replica sets");
  }

  @Test
  void anOldReplicaThatHasMissedTheChangeIsDetected() {
    List<ClusterMetadata> published = toTheEnd(applied(cluster(), leave(1)));
    OwnershipSteps steps = new OwnershipSteps();
    Map<UUID, ClusterMetadata> serving = Map.of(nodes().get(1).hostId(), cluster());
    assertThatThrownBy(() -> published.forEach(each -> steps.take(each, () -> serving)))
        .isInstanceOf(SafetyChecker.Violation.class)
        .hasMessageContaining("a quorum of its old replicas has missed the change");
  }

  /** The replica would learn the table from the first write, and need not learn the change. */
  @Test
  void anOldReplicaThatHasMissedTheTableTooIsDetected() {
    List<ClusterMetadata> published = toTheEnd(applied(cluster(), leave(1)));
    OwnershipSteps steps = taken(List.of(cluster()));
    Map<UUID, ClusterMetadata> serving = Map.of(nodes().get(1).hostId(), withoutTables());
    assertThatThrownBy(() -> published.forEach(each -> steps.take(each, () -> serving)))
        .isInstanceOf(SafetyChecker.Violation.class)
        .hasMessageContaining("a quorum of its old replicas has missed the change");
  }

  /** Each coordinator that knows such a table writes to the new replicas too. */
  @Test
  void aTableThatIsYoungerThanTheChangeNeedsNoFence() {
    ClusterMetadata created = withTable(applied(withoutTables(), leave(1)));
    long token = nodes().get(1).tokens().getFirst();
    assertThat(created.replicas("ks", token)).containsExactly(nodes().get(1));
    assertThat(created.placement().otherReplicas("ks", token)).containsExactly(nodes().get(2));

    OwnershipSteps steps = taken(List.of(withoutTables()));
    Map<UUID, ClusterMetadata> serving = Map.of(nodes().get(1).hostId(), withoutTables());
    assertThatCode(() -> toTheEnd(created).forEach(each -> steps.take(each, () -> serving)))
        .doesNotThrowAnyException();
  }

  /** The change of its replication then ends without waiting for the nodes. */
  @Test
  void aKeyspaceMayBeDroppedWhileItsReplicationChanges() {
    ClusterMetadata altered =
        applied(
            cluster(),
            new MetadataChange.AlterKeyspace(
                "ks", new Replication.Simple(3), true, SyncMode.DEFAULT));
    List<ClusterMetadata> changing =
        toTheEnd(altered).stream().filter(ClusterMetadata::isChanging).toList();
    Map<UUID, ClusterMetadata> behind = Map.of(nodes().get(1).hostId(), cluster());

    assertThat(changing)
        .isNotEmpty()
        .allSatisfy(step ->
            taken(List.of(step))
                .take(applied(step, new MetadataChange.DropKeyspace("ks", false)), () -> behind));
  }
}
