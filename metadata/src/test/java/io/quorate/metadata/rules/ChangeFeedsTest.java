package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.FeedHistory;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a cursor survives an event that hides changes from it, or ends without need. Each
 * state here is also encoded and decoded.
 */
class ChangeFeedsTest {
  private static final UUID EAST = new UUID(0, 1);
  private static final UUID WEST = new UUID(0, 2);
  private static final UUID TABLE = new UUID(1, 1);

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  ChangeFeedsTest() {
    apply(new MetadataChange.RegisterNode(node(EAST, "east")));
    apply(new MetadataChange.RegisterNode(node(WEST, "west")));
    apply(
        new MetadataChange.CreateKeyspace(new KeyspaceMetadata("ks", factors(1, 1), true), false));
  }

  private static NodeInfo node(UUID host, String datacenter) {
    long number = host.getLeastSignificantBits();
    Endpoint address = new Endpoint("10.0.0." + number, 7000);
    return new NodeInfo(host, address, address, datacenter, "r", "5", List.of(number));
  }

  private static Replication factors(int east, int west) {
    return new Replication.NetworkTopology(new TreeMap<>(Map.of("east", east, "west", west)));
  }

  private static TableMetadata table(boolean cdc) {
    TableOptions usual = TableOptions.DEFAULT;
    TableOptions options =
        new TableOptions(
            "",
            0.01,
            usual.caching(),
            cdc,
            usual.compaction(),
            usual.compression(),
            1,
            0,
            0,
            0,
            128,
            2048,
            "",
            "BLOCKING",
            "99p",
            "99p",
            true,
            true,
            false);
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    return new TableMetadata(TABLE, "ks", "t", List.of(key), List.of(), 1, options);
  }

  private long apply(MetadataChange change) {
    ClusterMetadata next =
        ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
    metadata = MetadataCodec.decode(MetadataCodec.encode(next));
    assertThat(metadata.feeds()).isEqualTo(next.feeds());
    return metadata.epoch();
  }

  private long begin() {
    return apply(new MetadataChange.CreateTable(table(true), false));
  }

  private long switchTo(boolean cdc) {
    return apply(new MetadataChange.AlterTable(table(!cdc), table(cdc)));
  }

  private String interruption(String datacenter, long since) {
    return FeedHistory.interruption(metadata, TABLE, datacenter, since);
  }

  @Test
  void aRemovedNodeCountsOnlyInItsDataCentre() {
    begin();
    apply(new MetadataChange.AlterKeyspace("ks", factors(1, 0), true, SyncMode.DEFAULT));
    completeTransitions();
    apply(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, metadata.node(WEST), true));
    completeTransitions();
    assertThat(metadata.removed()).containsExactly(WEST);
    assertThat(metadata.feeds().removedIn("east")).isZero();
    assertThat(metadata.feeds().removedIn("west")).isOne();
    assertThat(metadata.feeds().removedIn(ChangeFeeds.EVERYWHERE)).isOne();
  }

  @Test
  void onlyTheLastRingsAreKept() {
    begin();
    List<Long> epochs = new ArrayList<>();
    for (long token = 100; token < 120; token++) {
      epochs.add(metadata.ownershipEpoch());
      NodeInfo moved = metadata.node(EAST).movedTo("r", List.of(token));
      apply(MetadataChange.BeginTransition.of(Transition.Kind.MOVE, moved, false));
      completeTransitions();
    }
    assertThat(hasNotHad(epochs.get(11), 109)).isTrue();
    assertThat(hasNotHad(epochs.get(10), 109)).isFalse();
    assertThat(hasNotHad(epochs.get(4), 7)).isTrue();
    assertThat(hasNotHad(epochs.get(3), 7)).as("a forgotten ring").isFalse();
    apply(new MetadataChange.AlterKeyspace("ks", factors(1, 0), true, SyncMode.DEFAULT));
    assertThat(metadata.feeds().rings()).isEqualTo(PastRings.NONE);
  }

  private boolean hasNotHad(long since, long token) {
    return metadata.allReplicasSince(
        since,
        "ks",
        TokenRange.ALL,
        replicas -> replicas.stream().noneMatch(node -> node.tokens().contains(token)));
  }

  private void completeTransitions() {
    while (metadata.isChanging()) {
      Transition now = metadata.transitions().getFirst();
      apply(
          now.awaited().isEmpty()
              ? new MetadataChange.FinishStreaming(now.number(), now.receivers().first(), 0)
              : new MetadataChange.AcknowledgeStep(
                  now.number(), now.step(), now.awaited().first()));
    }
  }

  @Test
  void onlyATableThatMayHaveRowsRaisesTheFence() {
    long created = begin();
    assertThat(interruption("east", created)).isNull();
    assertThat(metadata.fence()).isLessThan(created);
    switchTo(false);
    assertThat(interruption("east", created)).contains("has no change feed now");
    long on = switchTo(true);
    assertThat(metadata.fence()).isEqualTo(on);
    assertThat(interruption("east", created)).contains("was off");
    assertThat(interruption("east", on)).isNull();
  }

  @Test
  void aTruncationAndADropEndTheCursors() {
    long created = begin();
    long truncated = apply(new MetadataChange.TruncateTable(TABLE));
    assertThat(interruption("east", created)).contains("was truncated");
    UUID next = metadata.table("ks", "t").id();
    assertThat(FeedHistory.interruption(metadata, next, "east", truncated)).isNull();
    apply(new MetadataChange.DropTable("ks", "t", false));
    assertThat(FeedHistory.interruption(metadata, next, "east", truncated)).contains("dropped");
    assertThat(metadata.feeds().isEmpty()).isTrue();
  }

  @Test
  void anotherReplicationEndsTheCursorsOfItsDataCentre() {
    long created = begin();
    long altered =
        apply(new MetadataChange.AlterKeyspace("ks", factors(1, 0), true, SyncMode.DEFAULT));
    assertThat(interruption("east", created)).isNull();
    assertThat(interruption("west", created)).contains("replication");
    assertThat(interruption("west", altered)).isNull();
    apply(new MetadataChange.CancelTransition(metadata.transitions().getFirst().number(), false));
    assertThat(interruption("west", altered))
        .as("after a cancelled change")
        .contains("replication");
    apply(
        new MetadataChange.AlterKeyspace("ks", new Replication.Simple(2), true, SyncMode.DEFAULT));
    assertThat(interruption("east", created)).contains("replication");
  }

  @Test
  void aRestoreSuspendsTheFeedWhileItChangesRows() {
    long created = begin();
    RestoreScope scope = new RestoreScope("ks", "t", null, null);
    RestoreRequest request =
        new RestoreRequest(
            "one", "", "", scope, PresentRows.MERGE, false, false, Wish.NO, Wish.NO, "");
    apply(new RestoreChange.Begin(0, request, EAST, new TreeSet<>()));
    while (metadata.restore().isRunning()) {
      Step step = metadata.restore().step();
      assertThat(metadata.feeds().has(TABLE))
          .as("in %s", step)
          .isEqualTo(step.compareTo(Step.ALTERING) < 0);
      UUID host = metadata.restore().awaited().first();
      apply(
          new RestoreChange.Report(
              metadata.restore().fencingEpoch(), host, finding(step, host), List.of()));
    }
    assertThat(metadata.restore().failures()).isEmpty();
    assertThat(interruption("east", created)).contains("was restored");
    assertThat(interruption("east", metadata.epoch())).isNull();
    assertThat(metadata.fence()).isEqualTo(metadata.epoch());
  }

  private static Restore.Finding finding(Step step, UUID host) {
    TreeSet<UUID> own = new TreeSet<>(List.of(host));
    return switch (step) {
      case SEARCHING ->
          new Restore.Found(own, own, "today", new TreeMap<>(Map.of(host, "a")), false);
      case CREATING -> new Restore.Plan(new TreeSet<>(List.of("ks.t")), false, true);
      case IMPORTING -> new Restore.Losses(0, 0);
      default -> null;
    };
  }
}
