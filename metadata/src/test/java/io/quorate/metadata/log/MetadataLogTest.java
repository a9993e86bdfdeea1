package io.quorate.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.SealRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, the members have other metadata than the leader, or than before a restart. */
class MetadataLogTest {
  private static final int SMALL_BYTES = 1_000;

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  private byte[] commit(MetadataChange change) {
    byte[] entry =
        MetadataLog.decide(metadata, MetadataCodec.encode(change), byte[]::new, metadata.epoch());
    metadata = MetadataLog.apply(metadata, entry).metadata();
    return entry;
  }

  @Test
  @Tag("seeded")
  void anEntryGivesTheMetadataAndTheOutcomeThatTheRulesHaveDecided() {
    RandomProposals changes = new RandomProposals(Long.getLong("seeds.first", 1));
    for (int i = 0; i < 1_500 * Integer.getInteger("seeds.factor", 1); i++) {
      MetadataChange change = changes.next(metadata, ClusterVersion.LATEST);
      assertThat(MetadataCodec.decodeChange(MetadataCodec.encode(change))).isEqualTo(change);
      ChangeOutcome outcome = SealRules.apply(metadata, change, byte[]::new, metadata.epoch());
      ClusterMetadata expected =
          outcome instanceof ChangeOutcome.Applied(ClusterMetadata next) ? next : metadata;
      ClusterMetadata before = metadata;

      byte[] entry = commit(change);

      assertThat(MetadataLog.isCommand(entry)).isFalse();
      assertThat(MetadataLog.label(entry)).isEqualTo(Label.of(change));
      assertThat(Answers.decode(MetadataLog.apply(before, entry).answer(), expected))
          .isEqualTo(outcome);
      assertThat(Arrays.mismatch(MetadataCodec.encode(metadata), MetadataCodec.encode(expected)))
          .as("%s", change)
          .isNegative();
    }
  }

  /** The earlier rules have two faults: they drop no table, and store a wrong setting. */
  @Test
  void aStoredLogGivesTheSameMetadataAfterARuleWasChanged() {
    BiFunction<ClusterMetadata, MetadataChange, ChangeOutcome> earlierRules =
        (before, change) ->
            change instanceof MetadataChange.DropTable
                ? new ChangeOutcome.Invalid("no table was ever dropped")
                : MetadataRules.apply(
                    before,
                    change instanceof MetadataChange.ChangeSetting it
                        ? new MetadataChange.ChangeSetting(it.key(), "0 fault")
                        : change);
    RandomProposals changes = new RandomProposals(1);
    List<byte[]> commands = new ArrayList<>();
    List<byte[]> log = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      commands.add(MetadataCodec.encode(changes.next(metadata, ClusterVersion.LATEST)));
      log.add(MetadataLog.decideBy(metadata, commands.getLast(), earlierRules));
      metadata = MetadataLog.apply(metadata, log.getLast()).metadata();
    }

    assertThat(metadata.settings().values().values())
        .extracting(ClusterSettings.Value::text)
        .containsOnly("0 fault");
    assertThat(replayed(log)).isEqualTo(MetadataCodec.encode(metadata));
    assertThat(replayed(commands)).as("the negative control").isNotEqualTo(replayed(log));
  }

  private static byte[] replayed(List<byte[]> log) {
    ClusterMetadata replayed = ClusterMetadata.EMPTY;
    for (byte[] entry : log) {
      replayed = MetadataLog.apply(replayed, entry).metadata();
    }
    return MetadataCodec.encode(replayed);
  }

  /** The ring skips a proposal that it may have applied long ago. */
  @Test
  void aGrantIsStoredUntilItsRoleIsDropped() {
    RandomProposals changes = new RandomProposals(1);
    while (metadata.seal() == null) {
      commit(changes.next(metadata, ClusterVersion.LATEST));
    }
    Role anna =
        Role.named(new UUID(1, 2), "reader")
            .withPermissionsOn(Resource.table("k", "t1"), Set.of(Permission.SELECT));
    long granted = metadata.epoch(); // the epoch stands for the time
    commit(new MetadataChange.ChangeRoles(granted, List.of(anna), new TreeSet<>()));
    Role changed = anna.withStatus(true, false);
    commit(new MetadataChange.ChangeRoles(granted + 1, List.of(changed), new TreeSet<>()));

    Grants stored = MetadataCodec.decode(MetadataCodec.encode(metadata)).grants();
    assertThat(stored.lastOf(metadata.roles(), changed, table(1)))
        .isEqualTo(new Grants.Grant(stored.last(), granted));
    assertThat(stored.lastOf(metadata.roles(), changed, table(2))).isEqualTo(Grants.Grant.NONE);
    int number = stored.last();
    assertThat(List.of(0, number, number + 1, number + 1_000_000))
        .as("the last number is of another cluster")
        .map(stored::before)
        .containsExactly(Grants.BEFORE_ALL, number, number + 1, Grants.BEFORE_ALL);
    commit(new MetadataChange.ChangeRoles(granted + 2, List.of(), new TreeSet<>(Set.of("reader"))));
    assertThat(metadata.grants().byRole()).doesNotContainKey(anna.id());
    assertThat(metadata.grants().last()).as("no number is used twice").isEqualTo(stored.last());
  }

  @Test
  void anEntryAfterASkippedOneIsAConflict() {
    commit(new MetadataChange.RegisterNode(node(1, ClusterVersion.LATEST)));
    ClusterMetadata before = metadata;
    commit(new MetadataChange.ChangeSetting("a", "1"));

    MetadataLog.Step step =
        MetadataLog.apply(before, commit(new MetadataChange.ChangeSetting("a", "2")));

    assertThat(step.metadata()).isSameAs(before);
    assertThat(Answers.decode(step.answer(), before)).isEqualTo(new ChangeOutcome.Conflict());
  }

  @Test
  void theCommandThatFinalizesAnUpgradeIsTheLastOne() {
    MetadataChange raise = new MetadataChange.RaiseVersion(ClusterVersion.LATEST);
    byte[] founding = commit(new MetadataChange.RegisterNode(node(1, ClusterVersion.LAST_RELEASE)));
    byte[] early = commit(raise);
    byte[] answer =
        MetadataLog.explained(MetadataLog.apply(metadata, early).answer(), metadata, raise);
    assertThat(Answers.decode(answer, metadata)).asString().contains("upgrade it first");

    byte[] start = commit(new MetadataChange.RegisterNode(node(1, ClusterVersion.LATEST)));
    assertThat(List.of(founding, early, start, commit(raise))).allMatch(MetadataLog::isCommand);
    assertThat(MetadataLog.isCommand(commit(raise))).isFalse();
  }

  @Test
  void anEntryStaysSmallWith200NodesAnd1000Tables() {
    for (int i = 1; i <= 200; i++) {
      commit(new MetadataChange.RegisterNode(node(i, ClusterVersion.LATEST)));
    }
    Role owner = Role.named(new UUID(1, 1), "owner");
    commit(new MetadataChange.ChangeRoles(metadata.epoch(), List.of(owner), new TreeSet<>()));
    commit(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("k", new Replication.Simple(3), true), false));
    commit(
        new MetadataChange.CreateType(
            new CqlType.UserType("k", "u", List.of("f"), List.of(Scalar.INT), false), false));
    List<byte[]> entries = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      entries.add(
          commit(MetadataChange.by("owner", new MetadataChange.CreateTable(table(i), false))));
    }
    ClusterMetadata before = metadata;
    entries.add(
        commit(
            new MetadataChange.AlterTable(
                table(1), table(1).withColumn("v", Scalar.INT, ColumnMetadata.Kind.REGULAR))));
    entries.add(commit(new MetadataChange.TruncateTable(table(2).id())));
    entries.add(commit(new MetadataChange.DropTable("k", "t3", false)));
    commit(new MetadataChange.BeginRound(0, 1, 1, new TreeSet<>(), true)); // it names all nodes
    RepairRound round = metadata.repairRounds().newest();
    for (UUID host : round.awaited().headSet(round.awaited().last())) {
      entries.add(
          commit(
              new MetadataChange.CloseRound(
                  round.number(), host, 1, 1, new TreeSet<>(), false, new TreeMap<>(), false)));
    }

    assertThat(metadata.epoch()).isEqualTo(before.epoch() + 203);
    assertThat(entries).allSatisfy(entry -> assertThat(entry).hasSizeLessThan(SMALL_BYTES));
    assertThat(metadata.table("k", "t0")).isSameAs(before.table("k", "t0"));
    assertThat(Objects.requireNonNull(metadata.keyspace("k")).types())
        .isSameAs(Objects.requireNonNull(before.keyspace("k")).types());
    assertThat(metadata.topology()).isSameAs(before.topology());
  }

  private static NodeInfo node(int number, int version) {
    Endpoint address = new Endpoint("n" + number, 7000);
    return new NodeInfo(
        new UUID(0, number),
        address,
        address,
        "dc",
        "r",
        "",
        List.of((long) number),
        version,
        "",
        address.toString());
  }

  private static TableMetadata table(int number) {
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    return new TableMetadata(
        new UUID(2, number), "k", "t" + number, List.of(key), List.of(), 1, TableOptions.DEFAULT);
  }
}
