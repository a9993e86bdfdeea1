package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, nodes compute different metadata from the same log, and disagree about the owners
 * of rows.
 */
class ClusterMetadataTest {
  private static final UserType ADDRESS =
      new UserType("ks", "address", List.of("street"), List.of(Scalar.TEXT), false);
  private static final KeyspaceMetadata KEYSPACE =
      new KeyspaceMetadata("ks", new Replication.Simple(3), true, SyncMode.BATCH);
  private static final TableMetadata TABLE =
      new TableMetadata(
          new UUID(1, 2),
          "ks",
          "t",
          List.of(
              new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0),
              new ColumnMetadata("c", Scalar.TEXT, Kind.CLUSTERING, 0, true, 1),
              new ColumnMetadata("a", ADDRESS.freeze(), Kind.REGULAR, -1, false, 2),
              new ColumnMetadata("l", new ListType(Scalar.INT, false), Kind.STATIC, -1, false, 3)),
          List.of(),
          4,
          TableOptions.DEFAULT);

  @Test
  void changesSurviveARoundTrip() {
    UserType longer =
        new UserType(
            "ks", "address", List.of("street", "zip"), List.of(Scalar.TEXT, Scalar.INT), false);
    Annotations.Key key =
        new Annotations.Key(Annotations.Kind.COMMENT, Annotations.Target.COLUMN, "t", "k");
    Annotations comment = new Annotations(new TreeMap<>(Map.of(key, "a")));
    List<MetadataChange> changes =
        List.of(
            new MetadataChange.Annotate("ks", comment),
            MetadataChange.by("anna", new MetadataChange.CreateTable(TABLE, false, comment)),
            new MetadataChange.CreateKeyspace(KEYSPACE, true),
            new MetadataChange.AlterKeyspace(
                "ks",
                new Replication.NetworkTopology(new TreeMap<>(Map.of("dc1", 3, "dc2", 2))),
                false,
                SyncMode.PERIODIC),
            new MetadataChange.DropKeyspace("ks", true),
            new MetadataChange.CreateTable(TABLE, false),
            new MetadataChange.AlterTable(
                TABLE, TABLE.withoutColumn(TABLE.columns().getLast(), 77)),
            new MetadataChange.DropTable("ks", "t", false),
            new MetadataChange.CreateType(ADDRESS, true),
            new MetadataChange.AlterType(ADDRESS, longer),
            new MetadataChange.DropType("ks", "address", false),
            new MetadataChange.RegisterNode(
                at(node(1, "dc1", "r1", 5, -7), ClusterVersion.LAST_RELEASE)),
            MetadataChange.BeginTransition.of(
                List.of(new JoiningNode(node(1, "dc1", "r1", 5), new UUID(3, 4), true))),
            MetadataChange.BeginTransition.of(Transition.Kind.JOIN, node(1, "dc1", "r1", 5), false),
            MetadataChange.BeginTransition.removal(
                List.of(node(1, "dc1", "r1", 5), node(2, "dc1", "r1", 6)), false, true),
            new MetadataChange.AddJoiningNode(
                new JoiningNode(node(1, "dc1", "r1", 5), new UUID(3, 4), true), 3),
            new MetadataChange.AddJoiningNode(
                new JoiningNode(node(1, "dc1", "r1", 5), null, false), 3),
            new MetadataChange.DropJoiningNode(new UUID(3, 4)),
            new MetadataChange.LeaveOutOfTransition(7, new UUID(3, 4)),
            new MetadataChange.AcknowledgeStep(7, Transition.Step.READ_NEW, new UUID(3, 4)),
            new MetadataChange.FinishStreaming(7, new UUID(3, 4), 0),
            new MetadataChange.CancelTransition(7, false),
            new MetadataChange.RaiseVersion(ClusterVersion.LATEST));
    for (MetadataChange change : changes) {
      byte[] bytes = MetadataCodec.encode(change);
      assertThat(MetadataCodec.decodeChange(bytes)).isEqualTo(change);
      for (int length = 0; length < bytes.length; length++) {
        byte[] cut = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> MetadataCodec.decodeChange(cut))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Test
  void metadataSurviveARoundTrip() {
    ClusterMetadata metadata = schema();
    byte[] bytes = MetadataCodec.encode(metadata);
    ClusterMetadata decoded = MetadataCodec.decode(bytes);
    assertThat(MetadataCodec.encode(decoded)).isEqualTo(bytes);
    assertThat(decoded.schemaVersion()).isEqualTo(metadata.schemaVersion());
    assertThat(decoded.table("ks", "t")).isEqualTo(TABLE);
  }

  /** Metadata that ignored the section would differ from those of the other nodes. */
  @Test
  void anUnknownSectionIsAnError() {
    byte[] bytes = MetadataCodec.encode(new MetadataChange.CreateTable(TABLE, false));
    bytes[bytes.length - 3] = 9; // the end of the table, before "if not exists"
    assertThatThrownBy(() -> MetadataCodec.decodeChange(bytes))
        .hasMessage(
            "cannot decode metadata: section 9 of TableMetadata is unknown; a later release may have written it");
  }

  /** If this breaks, an addition has changed the bytes of metadata that do not use it. */
  @Test
  void theFormatDoesNotChange() {
    NodeInfo old = at(node(1, "dc", "r", 5), 400);
    ClusterMetadata metadata = applied(ClusterMetadata.EMPTY, new MetadataChange.RegisterNode(old));
    metadata = applied(metadata, new MetadataChange.CreateKeyspace(KEYSPACE, false));
    metadata = applied(metadata, new MetadataChange.CreateType(ADDRESS, false));
    metadata = applied(metadata, new MetadataChange.CreateTable(TABLE, false));
    CRC32C crc = new CRC32C();
    crc.update(MetadataCodec.encode(metadata));
    assertThat(crc.getValue()).isEqualTo(0x7A13_AA38L);
  }

  @Test
  void concurrentCreatesMakeOneTable() {
    ClusterMetadata metadata = schema();
    assertThat(MetadataRules.apply(metadata, new MetadataChange.CreateTable(TABLE, true)))
        .isEqualTo(new ChangeOutcome.Unchanged());
    assertThat(MetadataRules.apply(metadata, new MetadataChange.CreateTable(TABLE, false)))
        .isInstanceOf(ChangeOutcome.AlreadyExists.class);
  }

  @Test
  void anAlterOfAnOlderVersionIsAConflict() {
    ClusterMetadata metadata = schema();
    TableMetadata first = TABLE.withColumn("x", Scalar.INT, Kind.REGULAR);
    TableMetadata second = TABLE.withColumn("y", Scalar.INT, Kind.REGULAR);
    metadata = applied(metadata, new MetadataChange.AlterTable(TABLE, first));
    assertThat(MetadataRules.apply(metadata, new MetadataChange.AlterTable(TABLE, second)))
        .isEqualTo(new ChangeOutcome.Conflict());
  }

  @Test
  void aNewFieldOfATypeChangesItsColumns() {
    UserType longer =
        new UserType(
            "ks", "address", List.of("street", "zip"), List.of(Scalar.TEXT, Scalar.INT), false);
    ClusterMetadata metadata = applied(schema(), new MetadataChange.AlterType(ADDRESS, longer));
    TableMetadata table = metadata.table(TABLE.id());
    assertThat(table).isNotNull();
    ColumnMetadata column = table.column("a");
    assertThat(column).isNotNull();
    assertThat(column.type()).isEqualTo(longer.freeze());
    assertThat(MetadataRules.apply(metadata, new MetadataChange.DropType("ks", "address", false)))
        .isInstanceOf(ChangeOutcome.Invalid.class);
  }

  /** Otherwise a column could have a type that does not exist, or other fields than its type. */
  @Test
  void aChangeThatWasPlannedWithAnOutdatedTypeConflicts() {
    UserType phone = new UserType("ks", "phone", List.of("number"), List.of(Scalar.TEXT), false);
    List<MetadataChange> uses =
        List.of(
            new MetadataChange.AlterTable(TABLE, TABLE.withColumn("p", phone, Kind.REGULAR)),
            new MetadataChange.CreateType(
                new UserType("ks", "person", List.of("p"), List.of(phone.freeze()), false), false),
            new MetadataChange.AlterType(
                ADDRESS,
                ADDRESS.withFields(List.of("street", "p"), List.of(Scalar.TEXT, phone.freeze()))));
    ClusterMetadata planned = applied(schema(), new MetadataChange.CreateType(phone, false));
    List<MetadataChange> rivals =
        List.of(
            new MetadataChange.DropType("ks", "phone", false),
            new MetadataChange.AlterType(
                phone, phone.withFields(List.of("digits"), phone.fieldTypes())));

    for (MetadataChange use : uses) {
      assertThat(MetadataRules.apply(planned, use)).isInstanceOf(ChangeOutcome.Applied.class);
      for (MetadataChange rival : rivals) {
        ClusterMetadata changed = applied(planned, rival);
        assertThat(MetadataRules.apply(changed, use)).isEqualTo(new ChangeOutcome.Conflict());
      }
    }
  }

  /**
   * The bytes of a partition key determine the owners of its rows. A new field would change these
   * bytes.
   */
  @Test
  void aTableCreatedWhileItsTypeGetsAFieldIsChanged() {
    UserType longer =
        ADDRESS.withFields(List.of("street", "zip"), List.of(Scalar.TEXT, Scalar.INT));
    TableMetadata byAddress =
        new TableMetadata(
            new UUID(3, 4),
            "ks",
            "by_address",
            List.of(
                new ColumnMetadata(
                    "k", new ListType(ADDRESS.freeze(), true), Kind.PARTITION_KEY, 0, false, 0)),
            List.of(),
            1,
            TableOptions.DEFAULT);
    ClusterMetadata metadata = schema();
    assertThat(MetadataRules.apply(metadata, new MetadataChange.AlterType(ADDRESS, longer)))
        .isInstanceOf(ChangeOutcome.Applied.class);
    metadata = applied(metadata, new MetadataChange.CreateTable(byAddress, false));
    assertThat(MetadataRules.apply(metadata, new MetadataChange.AlterType(ADDRESS, longer)))
        .isEqualTo(new ChangeOutcome.Conflict());
  }

  @Test
  void aNodeCannotOwnRowsWithoutAnOwnershipChange() {
    ClusterMetadata empty = ClusterMetadata.EMPTY;
    ClusterMetadata one =
        applied(empty, new MetadataChange.RegisterNode(node(1, "dc1", "r1", 5, -7)));
    MetadataChange second = new MetadataChange.RegisterNode(node(2, "dc1", "r1", 6));
    assertThat(MetadataRules.apply(one, second)).isInstanceOf(ChangeOutcome.Applied.class);
    ClusterMetadata withTable = applied(one, new MetadataChange.CreateKeyspace(KEYSPACE, false));
    withTable = applied(withTable, new MetadataChange.CreateType(ADDRESS, false));
    withTable = applied(withTable, new MetadataChange.CreateTable(TABLE, false));
    assertThat(MetadataRules.apply(withTable, second)).isEqualTo(new ChangeOutcome.Conflict());
    assertThat(MetadataRules.apply(one, new MetadataChange.RegisterNode(node(3, "dc1", "r1", 5))))
        .as("a token chosen from an older ring")
        .isEqualTo(new ChangeOutcome.Conflict());
  }

  @Test
  void replicasAreDistinctNodesSpreadOverRacks() {
    Random random = new Random(5);
    for (int round = 0; round < 50; round++) {
      List<NodeInfo> nodes = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        long[] tokens = random.longs(8).toArray();
        nodes.add(node(i, "dc" + i % 2, "r" + i % 3, tokens));
      }
      TokenRing ring = new TokenRing(nodes);
      for (List<NodeInfo> replicas : ring.replicas(new Replication.Simple(3))) {
        assertThat(new HashSet<>(replicas)).hasSize(3);
      }
      Replication topology =
          new Replication.NetworkTopology(new TreeMap<>(Map.of("dc0", 3, "dc1", 3)));
      for (List<NodeInfo> replicas : ring.replicas(topology)) {
        for (String datacenter : List.of("dc0", "dc1")) {
          List<String> racks =
              replicas.stream()
                  .filter(replica -> replica.datacenter().equals(datacenter))
                  .map(NodeInfo::rack)
                  .toList();
          assertThat(racks).as("round " + round).containsExactlyInAnyOrder("r0", "r1", "r2");
        }
      }
    }
  }

  /** Otherwise a mistyped factor stops all nodes, also after each restart. */
  @Test
  void aHugeReplicationFactorMeansAllNodes() {
    TokenRing ring = new TokenRing(List.of(node(1, "d", "r", -100, 50), node(2, "d", "r", 0)));
    assertThat(ring.replicas(new Replication.Simple(2_000_000_000)))
        .hasSize(3)
        .allMatch(replicas -> replicas.size() == 2);
  }

  /**
   * A node that restores a snapshot computes all owners. A node that applies changes computes only
   * the changed ones.
   */
  @Test
  void incrementalAndFullComputationsGiveTheSameOwners() {
    Replication over = new Replication.NetworkTopology(new TreeMap<>(Map.of("dc0", 2, "dc1", 1)));
    NodeInfo joining = node(9, "dc1", "r2", 77, -1_000);
    List<MetadataChange> changes =
        List.of(
            new MetadataChange.RegisterNode(node(1, "dc0", "r1", 5, -7, 300)),
            new MetadataChange.CreateKeyspace(KEYSPACE, false),
            new MetadataChange.RegisterNode(node(2, "dc1", "r1", 6, 200)),
            new MetadataChange.RegisterNode(node(3, "dc0", "r2", 100, -100)),
            new MetadataChange.CreateType(ADDRESS, false),
            new MetadataChange.CreateTable(TABLE, false),
            MetadataChange.BeginTransition.of(Transition.Kind.JOIN, joining, false),
            new MetadataChange.CreateKeyspace(
                new KeyspaceMetadata("other", over, true, SyncMode.BATCH), false),
            new MetadataChange.DropKeyspace("other", false),
            new MetadataChange.CreateKeyspace(
                new KeyspaceMetadata("other", over, true, SyncMode.BATCH), false));
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (MetadataChange change : changes) {
      metadata = applied(metadata, change);
      ClusterMetadata anew = MetadataCodec.decode(MetadataCodec.encode(metadata));
      for (long token : new long[] {-2_000, -100, -50, 0, 6, 77, 90, 250, 1_000}) {
        for (String keyspace : List.of("ks", "other")) {
          assertThat(metadata.replicas(keyspace, token)).isEqualTo(anew.replicas(keyspace, token));
          assertThat(metadata.placement().otherReplicas(keyspace, token))
              .isEqualTo(anew.placement().otherReplicas(keyspace, token));
        }
      }
    }
    assertThat(metadata.placement().otherReplicas("other", 77))
        .as("a change is under way")
        .isNotEmpty();
  }

  @Test
  void aTokenBelongsToTheFirstNodeAtOrAfterIt() {
    TokenRing ring = new TokenRing(List.of(node(1, "d", "r", -100, 50), node(2, "d", "r", 0)));
    assertThat(ring.owner(ring.rangeOf(-100)).hostId()).isEqualTo(new UUID(0, 1));
    assertThat(ring.owner(ring.rangeOf(-99)).hostId()).isEqualTo(new UUID(0, 2));
    assertThat(ring.owner(ring.rangeOf(1)).hostId()).isEqualTo(new UUID(0, 1));
    assertThat(ring.owner(ring.rangeOf(51)).hostId()).as("around").isEqualTo(new UUID(0, 1));
  }

  /**
   * Otherwise a second data centre whose tokens closely follow those of the first one would own 0
   * %.
   */
  @Test
  void ownershipIsAShareOfTheDatacentersRing() {
    long half = 1L << 62;
    TokenRing ring =
        new TokenRing(
            List.of(
                node(1, "a", "r", -half),
                node(2, "a", "r", half),
                node(3, "b", "r", -half + 1),
                node(4, "b", "r", 0),
                node(5, "c", "r", 7)));
    assertThat(ring.shares().values())
        .satisfiesExactly(
            first -> assertThat(first).isCloseTo(0.5, within(1e-9)),
            second -> assertThat(second).isCloseTo(0.5, within(1e-9)),
            third -> assertThat(third).isCloseTo(0.75, within(1e-9)),
            fourth -> assertThat(fourth).isCloseTo(0.25, within(1e-9)),
            alone -> assertThat(alone).isEqualTo(1));
  }

  private static NodeInfo at(NodeInfo node, int version) {
    return new NodeInfo(
        node.hostId(),
        node.internode(),
        node.nativeTransport(),
        node.datacenter(),
        node.rack(),
        node.releaseVersion(),
        node.tokens(),
        version,
        "pod-" + node.internode().host(),
        node.internode().toString());
  }

  /** If this breaks, a node receives data that its build cannot read. */
  @Test
  void theVersionOfTheClusterIsRequiredOfNewNodes() {
    int last = ClusterVersion.LAST_RELEASE;
    int next = 701; // this build does not know it
    NodeInfo old = at(node(2, "dc", "r", 2), last);
    ClusterMetadata metadata = applied(ClusterMetadata.EMPTY, new MetadataChange.RegisterNode(old));
    assertThat(metadata.version()).as("that of the first node").isEqualTo(last);
    metadata = applied(metadata, new MetadataChange.RegisterNode(at(node(1, "dc", "r", 1), next)));
    assertThat(MetadataRules.apply(metadata, new MetadataChange.RaiseVersion(next)))
        .isEqualTo(
            new ChangeOutcome.Invalid(
                "n2:1 runs version " + old.releaseVersion() + ": upgrade it first"));
    assertThat(MetadataRules.apply(metadata, new MetadataChange.RaiseVersion(last)))
        .isInstanceOf(ChangeOutcome.Unchanged.class);
    assertThat(metadata.has(ClusterVersion.values()[0])).isFalse();

    NodeInfo upgraded = at(old, next);
    metadata = applied(metadata, new MetadataChange.RegisterNode(upgraded));
    metadata = applied(metadata, new MetadataChange.RaiseVersion(next));
    NodeInfo late = at(node(3, "dc", "r", 3), last);
    assertThat(MetadataRules.apply(metadata, new MetadataChange.RegisterNode(late)))
        .isEqualTo(
            new ChangeOutcome.Invalid(
                "the build of n3:1 is too old for this cluster: its cluster version is 511, and not"
                    + " 701. Upgrade that node"));
    assertThat(
            MetadataRules.apply(
                metadata, MetadataChange.BeginTransition.of(Transition.Kind.JOIN, late, false)))
        .isInstanceOf(ChangeOutcome.Invalid.class);
    ClusterMetadata back = MetadataCodec.decode(MetadataCodec.encode(metadata));
    assertThat(back.version()).isEqualTo(next);
    assertThat(back.node(upgraded.hostId())).isEqualTo(upgraded);
  }

  @Test
  void theStepsOfTheVersionAreInOrder() {
    assertThat(Stream.of(ClusterVersion.values()).map(ClusterVersion::number))
        .isSorted()
        .doesNotHaveDuplicates()
        .allMatch(number -> number > ClusterVersion.LAST_RELEASE);
  }

  /** A witness must not own rows, and must not delay changes of ownership. */
  @Test
  void aWitnessIsAMemberAndOwnsNoTokens() {
    ClusterMetadata metadata = schema();
    NodeInfo witness = node(9, "dc", "r9");
    // A witness joins at once, although there are rows and another node is joining.
    metadata = applied(metadata, new MetadataChange.RegisterNode(witness));
    assertThat(metadata.nodes()).isEmpty();
    assertThat(metadata.members()).containsExactly(witness);
    assertThat(metadata.ring().isEmpty()).isTrue();
    assertThat(MetadataCodec.decode(MetadataCodec.encode(metadata)).node(witness.hostId()))
        .isEqualTo(witness);

    NodeInfo data = node(1, "dc", "r1", 5);
    ClusterMetadata joining =
        applied(metadata, MetadataChange.BeginTransition.of(Transition.Kind.JOIN, data, false));
    assertThat(joining.transitions().getFirst().awaited())
        .as("nobody waits for the witness")
        .containsExactly(data.hostId());
    applied(joining, new MetadataChange.RegisterNode(node(8, "dc", "r8")));

    assertThat(
            MetadataRules.apply(metadata, new MetadataChange.RegisterNode(node(9, "dc", "r9", 3))))
        .as("its role stays")
        .isInstanceOf(ChangeOutcome.Invalid.class);
    // A witness can leave, regardless of the replication of keyspaces.
    ClusterMetadata leaving =
        applied(metadata, MetadataChange.BeginTransition.removal(List.of(witness), false, false));
    assertThat(leaving.settled().isRemoved(witness.hostId())).isTrue();
  }

  /** If this breaks, truncated rows return, or new rows are removed. */
  @Test
  void truncationsAreRecordedWithTheirEpoch() {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    metadata = applied(metadata, new MetadataChange.RegisterNode(node(1, "dc", "r", 10)));
    metadata = applied(metadata, new MetadataChange.CreateKeyspace(KEYSPACE, false));
    metadata = applied(metadata, new MetadataChange.CreateType(ADDRESS, false));
    metadata = applied(metadata, new MetadataChange.CreateTable(TABLE, false));
    MetadataChange truncation = new MetadataChange.TruncateTable(TABLE.id());
    assertThat(metadata.truncatedAt(TABLE)).isZero();
    ClusterMetadata truncated =
        applied(metadata, MetadataCodec.decodeChange(MetadataCodec.encode(truncation)));
    assertThat(truncated.truncatedAt(TABLE)).isEqualTo(truncated.epoch());
    assertThat(truncated.schemaVersion())
        .as("drivers read it anew when it changes")
        .isEqualTo(metadata.schemaVersion());
    byte[] bytes = MetadataCodec.encode(truncated);
    assertThat(MetadataCodec.decode(bytes).truncatedAt(TABLE)).isEqualTo(truncated.epoch());
    assertThat(MetadataCodec.encode(MetadataCodec.decode(bytes))).isEqualTo(bytes);
    ClusterMetadata altered =
        applied(
            truncated,
            new MetadataChange.AlterKeyspace(
                "ks", new Replication.Simple(1), true, SyncMode.DEFAULT));
    assertThat(altered.truncatedAt(TABLE)).isEqualTo(truncated.epoch());
    ClusterMetadata dropped =
        applied(truncated, new MetadataChange.DropTable("ks", TABLE.name(), false));
    assertThat(dropped.truncatedAt(TABLE)).isZero();
    assertThat(MetadataRules.apply(dropped, truncation)).isInstanceOf(ChangeOutcome.Conflict.class);
  }

  private static MetadataChange.BeginTransition removal(
      NodeInfo gone, boolean acceptsLoss, NodeInfo... others) {
    return MetadataChange.BeginTransition.removal(
        Stream.concat(Stream.of(gone), Arrays.stream(others)).toList(), false, acceptsLoss);
  }

  /** If this breaks, rows without a remaining replica are lost without a warning. */
  @Test
  void removalsThatMayLoseRowsNeedAConfirmation() {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      NodeInfo node = node(i, "dc", "r" + i % 3, i * 10L, i * 10L + 100);
      nodes.add(node);
      metadata = applied(metadata, new MetadataChange.RegisterNode(node));
    }
    KeyspaceMetadata overRacks =
        new KeyspaceMetadata(
            "ks",
            new Replication.NetworkTopology(new TreeMap<>(Map.of("dc", 3))),
            true,
            SyncMode.BATCH);
    metadata = applied(metadata, new MetadataChange.CreateKeyspace(overRacks, false));
    metadata = applied(metadata, new MetadataChange.CreateType(ADDRESS, false));
    metadata = applied(metadata, new MetadataChange.CreateTable(TABLE, false));
    ClusterMetadata rackGone = applied(metadata, removal(nodes.get(0), false, nodes.get(3)));
    Transition begun = rackGone.transitions().getFirst();
    assertThat(begun.dead()).containsExactly(new UUID(0, 1), new UUID(0, 4));
    assertThat(begun.awaited())
        .containsExactly(new UUID(0, 2), new UUID(0, 3), new UUID(0, 5), new UUID(0, 6));
    assertThat(TransitionAdvice.fetches(rackGone, begun))
        .isNotEmpty()
        .allSatisfy(fetch -> {
          assertThat(fetch.sources()).isNotEmpty().doesNotContain(nodes.get(0), nodes.get(3));
          assertThat(begun.dead()).doesNotContain(fetch.receiver());
        });
    byte[] bytes = MetadataCodec.encode(rackGone);
    assertThat(MetadataCodec.decode(bytes).transitions()).containsExactly(begun);
    assertThat(MetadataCodec.encode(MetadataCodec.decode(bytes))).isEqualTo(bytes);

    assertThat(MetadataRules.apply(metadata, removal(nodes.get(0), false, nodes.get(1))))
        .isInstanceOfSatisfying(
            ChangeOutcome.Invalid.class,
            invalid ->
                assertThat(invalid.message())
                    .contains("may be lost", "keyspace ks: ", " of 12 ranges", "accept"));
    applied(metadata, removal(nodes.get(0), true, nodes.get(1)));
    assertThat(MetadataRules.apply(metadata, removal(nodes.get(0), true, node(9, "dc", "r", 7))))
        .isInstanceOf(ChangeOutcome.Invalid.class);
    assertThat(
            MetadataRules.apply(
                metadata, removal(nodes.get(0), true, nodes.get(1), nodes.get(2), nodes.get(3))))
        .as("two nodes are too few for three replicas")
        .isInstanceOf(ChangeOutcome.Invalid.class);
  }

  private static ClusterMetadata schema() {
    ClusterMetadata metadata =
        applied(ClusterMetadata.EMPTY, new MetadataChange.CreateKeyspace(KEYSPACE, false));
    metadata = applied(metadata, new MetadataChange.CreateType(ADDRESS, false));
    return applied(metadata, new MetadataChange.CreateTable(TABLE, false));
  }

  private static ClusterMetadata applied(ClusterMetadata metadata, MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    return ((ChangeOutcome.Applied) outcome).metadata();
  }

  private static NodeInfo node(int number, String datacenter, String rack, long... tokens) {
    Endpoint endpoint = new Endpoint("n" + number, 1);
    return new NodeInfo(
        new UUID(0, number),
        endpoint,
        endpoint,
        datacenter,
        rack,
        "v",
        Arrays.stream(tokens).boxed().toList());
  }
}
