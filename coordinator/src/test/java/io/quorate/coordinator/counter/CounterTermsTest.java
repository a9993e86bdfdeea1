package io.quorate.coordinator.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.SealRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a leader writes an old part of a counter again, and increments are lost. */
class CounterTermsTest {
  private static final NodeInfo LEADER = node(1, 100);

  private final CounterTerms terms = new CounterTerms(LEADER.hostId(), 1);
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  private static NodeInfo node(int number, long token) {
    Endpoint endpoint = new Endpoint("n" + number, 7000);
    return new NodeInfo(new UUID(0, number), endpoint, endpoint, "dc", "r", "v", List.of(token));
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = SealRules.apply(metadata, change, byte[]::new, 1);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
    terms.metadataChanged(metadata);
  }

  private TableMetadata createCounters(int replicas) {
    List<ColumnMetadata> columns =
        List.of(
            new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0),
            new ColumnMetadata("n", Scalar.COUNTER, Kind.REGULAR, -1, false, 1));
    TableMetadata table =
        new TableMetadata(
            new UUID(1, replicas), "ks", "c", columns, List.of(), 2, TableOptions.DEFAULT);
    KeyspaceMetadata keyspace = new KeyspaceMetadata("ks", new Replication.Simple(replicas), true);
    change(new MetadataChange.CreateKeyspace(keyspace, false));
    change(new MetadataChange.CreateTable(table, false));
    return table;
  }

  private void move(Transition.Kind kind, NodeInfo node) {
    change(MetadataChange.BeginTransition.of(kind, node, true));
    while (metadata.isChanging()) {
      Transition now = metadata.transitions().getFirst();
      change(
          now.mayStream() && !now.receivers().isEmpty()
              ? new MetadataChange.FinishStreaming(now.number(), now.receivers().first(), 0)
              : new MetadataChange.AcknowledgeStep(
                  now.number(), now.step(), now.awaited().first()));
    }
  }

  private byte[] part(TableMetadata table) {
    return terms.part(metadata, table, 0, ConsistencyLevel.ONE);
  }

  /** The leader loses the token 0 of the dropped keyspace, and gains it again. */
  @Test
  void aRevivedKeyspaceDoesNotInheritTheTermOfItsNamesake() {
    change(new MetadataChange.RegisterNode(LEADER));
    TableMetadata dropped = createCounters(1);
    byte[] before = part(dropped);
    change(new MetadataChange.DropKeyspace("ks", false));
    long removal = metadata.epoch();

    TableMetadata namesake = createCounters(2);
    byte[] ofNamesake = part(namesake);
    move(Transition.Kind.JOIN, node(2, 50));
    move(Transition.Kind.LEAVE, node(2, 50));
    assertThat(part(namesake)).as("its ranges have stayed").isEqualTo(ofNamesake);

    change(new MetadataChange.DropKeyspace("ks", false));
    change(
        new MetadataChange.RemovalChange.Revive(
            removal, new MetadataChange.ChangeRoles(metadata.epoch(), List.of(), new TreeSet<>())));
    assertThat(part(dropped)).isNotEqualTo(before);
  }
}
