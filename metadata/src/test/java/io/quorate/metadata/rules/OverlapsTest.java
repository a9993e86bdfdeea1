package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.environment.simulated.Seeds;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.ring.Transition.Step;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, concurrent changes of ownership lose rows, or independent changes wait for each
 * other.
 */
class OverlapsTest {
  private static final KeyspaceMetadata BOTH = keyspace("both", Map.of("dc1", 3, "dc2", 3));
  private static final KeyspaceMetadata FIRST = keyspace("first", Map.of("dc1", 3));
  private static final KeyspaceMetadata SECOND = keyspace("second", Map.of("dc2", 3));

  private static KeyspaceMetadata keyspace(String name, Map<String, Integer> factors) {
    return keyspace(name, new Replication.NetworkTopology(new TreeMap<>(factors)));
  }

  private static KeyspaceMetadata keyspace(String name, Replication replication) {
    return new KeyspaceMetadata(name, replication, true);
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

  private static ClusterMetadata applied(ClusterMetadata metadata, MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    return ((ChangeOutcome.Applied) outcome).metadata();
  }

  private static String refusal(ClusterMetadata metadata, MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Invalid.class);
    return ((ChangeOutcome.Invalid) outcome).message();
  }

  private static MetadataChange.BeginTransition begin(Kind kind, NodeInfo node) {
    return kind == Kind.REMOVE
        ? MetadataChange.BeginTransition.removal(List.of(node), false, false)
        : MetadataChange.BeginTransition.of(kind, node, false);
  }

  private static ClusterMetadata cluster(List<NodeInfo> nodes, KeyspaceMetadata... keyspaces) {
    ClusterMetadata metadata = withoutTables(nodes, keyspaces);
    for (KeyspaceMetadata keyspace : keyspaces) {
      // Only keyspaces with tables have rows to move.
      TableMetadata table = table(keyspace.name(), new UUID(1, metadata.epoch()));
      metadata = applied(metadata, new MetadataChange.CreateTable(table, false));
    }
    return metadata;
  }

  private static ClusterMetadata withoutTables(
      List<NodeInfo> nodes, KeyspaceMetadata... keyspaces) {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (NodeInfo node : nodes) {
      metadata = applied(metadata, new MetadataChange.RegisterNode(node));
    }
    for (KeyspaceMetadata keyspace : keyspaces) {
      metadata = applied(metadata, new MetadataChange.CreateKeyspace(keyspace, false));
    }
    return metadata;
  }

  /** Four nodes with a few tokens in each of two data centres. */
  private static List<NodeInfo> twoDatacenters() {
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String datacenter = "dc" + (i % 2 + 1);
      nodes.add(node(i, datacenter, "r" + i / 2, i * 100L, i * 100L + 1000));
    }
    return nodes;
  }

  /** Acknowledges all steps for all nodes until no change is left. */
  private static ClusterMetadata toTheEnd(ClusterMetadata metadata) {
    ClusterMetadata now = metadata;
    for (int round = 0; round < 20; round++) {
      for (Transition transition : now.transitions()) {
        now = further(now, transition.number());
      }
    }
    return now;
  }

  private static ClusterMetadata further(ClusterMetadata metadata, long number) {
    ClusterMetadata now = metadata;
    Transition transition = now.transition(number);
    if (transition == null) {
      return now;
    }
    TreeSet<UUID> dead = new TreeSet<>();
    now.transitions().forEach(each -> dead.addAll(each.dead()));
    if (transition.mayStream()) {
      for (UUID receiver : transition.receivers()) {
        now = applied(now, new MetadataChange.FinishStreaming(number, receiver, 0));
      }
      return now;
    }
    for (UUID awaited : transition.awaited()) {
      if (!dead.contains(awaited)) {
        now = applied(now, new MetadataChange.AcknowledgeStep(number, transition.step(), awaited));
      }
    }
    return now;
  }

  @Test
  void changesInSeparateDatacentersRunTogether() {
    List<NodeInfo> nodes = twoDatacenters();
    ClusterMetadata metadata = cluster(nodes, FIRST, SECOND);
    metadata = applied(metadata, begin(Kind.LEAVE, nodes.get(0)));
    metadata = applied(metadata, begin(Kind.LEAVE, nodes.get(1)));
    byte[] bytes = MetadataCodec.encode(metadata);
    assertThat(MetadataCodec.decode(bytes).transitions()).isEqualTo(metadata.transitions());
    assertThat(MetadataCodec.encode(MetadataCodec.decode(bytes))).isEqualTo(bytes);
    assertThat(withTruncation(metadata).transitions()).isEqualTo(metadata.transitions());

    long later = metadata.transitions().getLast().number();
    ClusterMetadata one = applied(metadata, new MetadataChange.CancelTransition(later, false));
    assertThat(one.transitions()).containsExactly(metadata.transitions().getFirst());
    assertThat(withTruncation(one).transitions()).isEqualTo(one.transitions());
    ClusterMetadata ended = toTheEnd(metadata);
    assertThat(ended.isChanging()).isFalse();
    assertThat(ended.removed()).containsExactly(new UUID(0, 0), new UUID(0, 1));

    assertThat(refusal(metadata, new MetadataChange.CreateKeyspace(BOTH, false)))
        .contains("keyspace both cannot have this replication before change ", "has ended");
    applied(ended, new MetadataChange.CreateKeyspace(BOTH, false));
  }

  private static TableMetadata table(String keyspace, UUID id) {
    return new TableMetadata(
        id,
        keyspace,
        "t",
        List.of(
            new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0)),
        List.of(),
        1,
        TableOptions.DEFAULT);
  }

  /** Returns the metadata with a truncated table, as a snapshot has it. */
  private static ClusterMetadata withTruncation(ClusterMetadata metadata) {
    TableMetadata table = metadata.table(FIRST.name(), "t");
    ClusterMetadata truncated = applied(metadata, new MetadataChange.TruncateTable(table.id()));
    byte[] bytes = MetadataCodec.encode(truncated);
    ClusterMetadata read = MetadataCodec.decode(bytes);
    assertThat(read.truncatedAt(table)).isEqualTo(truncated.epoch());
    assertThat(MetadataCodec.encode(read)).isEqualTo(bytes);
    return read;
  }

  @Test
  void overlappingChangesWaitAndNameTheReason() {
    List<NodeInfo> nodes = twoDatacenters();
    ClusterMetadata metadata = cluster(nodes, FIRST, BOTH);
    metadata = applied(metadata, begin(Kind.LEAVE, nodes.get(0)));
    long number = metadata.transitions().getFirst().number();
    assertThat(refusal(metadata, begin(Kind.LEAVE, nodes.get(1))))
        .startsWith("another change of ownership is under way: change " + number + " (LEAVE of")
        .contains("they share ", " % of the ring, the first range ]", "of keyspace both");
    assertThat(refusal(metadata, begin(Kind.MOVE, nodes.get(0).movedTo("r9", List.of(7L)))))
        .contains("it concerns the same node");
    assertThat(TransitionAdvice.waitsFor(metadata, begin(Kind.LEAVE, nodes.get(1))))
        .contains("they share ");
    assertThat(TransitionAdvice.waitsFor(metadata.settled(), begin(Kind.LEAVE, nodes.get(1))))
        .isNull();
  }

  private static MetadataChange alter(KeyspaceMetadata keyspace, int factor) {
    return new MetadataChange.AlterKeyspace(
        keyspace.name(), new Replication.Simple(factor), true, SyncMode.DEFAULT);
  }

  @Test
  void eachKeyspaceGetsItsReplicationInStepsOfItsOwn() {
    List<NodeInfo> nodes = twoDatacenters();
    ClusterMetadata metadata = withoutTables(nodes, FIRST, SECOND);
    metadata = applied(metadata, alter(FIRST, 2));
    assertThat(metadata.isChanging()).as("there are no rows yet").isFalse();
    for (KeyspaceMetadata keyspace : List.of(FIRST, SECOND)) {
      metadata =
          applied(
              metadata,
              new MetadataChange.CreateTable(
                  table(keyspace.name(), new UUID(1, keyspace.name().length())), false));
    }
    ClusterMetadata before = metadata;
    metadata = applied(applied(metadata, alter(FIRST, 4)), alter(SECOND, 1));
    assertThat(metadata.transitions()).hasSize(2);
    assertThat(metadata.isMoving("first")).isTrue();
    assertThat(metadata.replicas("first", 0)).isEqualTo(before.replicas("first", 0));
    assertThat(metadata.placement().otherReplicas("first", 0)).hasSize(4);
    assertThat(applied(metadata, alter(FIRST, 3)).transitions()).as("it replaces one").hasSize(2);
    assertThat(refusal(metadata, begin(Kind.LEAVE, nodes.get(0))))
        .contains("(REPLICATION of keyspace ");

    byte[] bytes = MetadataCodec.encode(metadata);
    ClusterMetadata read = MetadataCodec.decode(bytes);
    assertThat(read.transitions()).isEqualTo(metadata.transitions());
    assertThat(MetadataCodec.encode(read)).isEqualTo(bytes);

    // The old replication again, by a second statement or by 'nodetool cluster cancel'.
    long number = metadata.transitions().getFirst().number();
    for (MetadataChange undo :
        List.of(alter(FIRST, 2), new MetadataChange.CancelTransition(number, false))) {
      ClusterMetadata undone = applied(metadata, undo);
      assertThat(undone.isMoving("first")).isFalse();
      assertThat(undone.keyspace("first")).isEqualTo(before.keyspace("first"));
      assertThat(undone.placement().otherReplicas("first", 0)).isEmpty();
    }
    ClusterMetadata dropped = applied(metadata, new MetadataChange.DropKeyspace("first", false));
    assertThat(dropped.transitions()).hasSize(1);
    ClusterMetadata ended = toTheEnd(metadata);
    assertThat(ended.isChanging()).isFalse();
    assertThat(ended.replicas("first", 0)).hasSize(4);
    assertThat(ended.replicas("second", 0)).hasSize(1);
  }

  /** If this breaks, a dead node blocks changes of ranges that it has nothing to do with. */
  @Test
  void onlyTheReplicasOfMovingRangesAreAwaited() {
    List<NodeInfo> nodes = twoDatacenters();
    ClusterMetadata metadata = cluster(nodes, FIRST, SECOND);
    metadata = applied(metadata, begin(Kind.REMOVE, nodes.get(0)));
    metadata = applied(metadata, begin(Kind.REMOVE, nodes.get(1)));
    assertThat(metadata.transitions().getFirst().awaited())
        .isNotEmpty()
        .doesNotContain(nodes.get(1).hostId());
    assertThat(toTheEnd(metadata).removed()).hasSize(2);
  }

  @Test
  void changesThatTogetherLeaveTooFewNodesAreRefused() {
    List<NodeInfo> nodes = List.of(node(1, "dc1", "r", 1), node(2, "dc1", "r", 2));
    ClusterMetadata metadata = cluster(nodes, keyspace("lone", Map.of("dc1", 1)));
    metadata = applied(metadata, begin(Kind.LEAVE, nodes.get(0)));
    assertThat(MetadataRules.apply(metadata, begin(Kind.LEAVE, nodes.get(1))))
        .isInstanceOf(ChangeOutcome.Invalid.class);
  }

  // ---------------------------------------------------------------------------------------------

  /** A random cluster whose changes start, advance and are cancelled in any order. */
  private static final class Walk {
    private final Random random;
    private final boolean obeysTheRule;
    private final int datacenters;
    private ClusterMetadata now;
    private int nextNode = 100;
    private int most;
    private @Nullable String broken;

    Walk(long seed, boolean obeysTheRule) {
      this.random = Seeds.random(seed);
      this.obeysTheRule = obeysTheRule;
      List<NodeInfo> nodes = new ArrayList<>();
      int datacenters = 1 + random.nextInt(3);
      for (int i = 0; i < 4 + random.nextInt(8); i++) {
        nodes.add(randomNode(i, 1 + i % datacenters));
      }
      KeyspaceMetadata[] keyspaces = new KeyspaceMetadata[1 + random.nextInt(2)];
      for (int i = 0; i < keyspaces.length; i++) {
        keyspaces[i] = keyspace("k" + i, replication(datacenters));
      }
      now = cluster(nodes, keyspaces);
      this.datacenters = datacenters;
    }

    private NodeInfo randomNode(int number, int datacenter) {
      long[] tokens = random.longs(1 + random.nextInt(3)).toArray();
      return node(number, "dc" + datacenter, "r" + random.nextInt(3), tokens);
    }

    private Replication replication(int datacenters) {
      if (random.nextInt(3) == 0) {
        return new Replication.Simple(1 + random.nextInt(2));
      }
      TreeMap<String, Integer> factors = new TreeMap<>();
      factors.put("dc" + (1 + random.nextInt(datacenters)), 1 + random.nextInt(3));
      return new Replication.NetworkTopology(factors);
    }

    void go() {
      for (int step = 0; step < 40 && broken == null && !now.nodes().isEmpty(); step++) {
        List<Transition> underWay = now.transitions();
        most = Math.max(most, underWay.size());
        if (underWay.isEmpty() || random.nextInt(3) == 0) {
          begin();
        } else {
          Transition one = underWay.get(random.nextInt(underWay.size()));
          boolean cancels = random.nextInt(6) == 0 && one.step() == Step.WRITE_BOTH;
          take(
              cancels
                  ? applied(now, new MetadataChange.CancelTransition(one.number(), false))
                  : further(now, one.number()));
        }
      }
      if (broken == null && toTheEnd(now).isChanging()) {
        broken = "it does not end: " + toTheEnd(now).transitions();
      }
    }

    private void begin() {
      if (obeysTheRule && random.nextInt(4) == 0) {
        MetadataChange alter =
            new MetadataChange.AlterKeyspace(
                "k" + random.nextInt(now.keyspaces().size()),
                replication(datacenters),
                true,
                SyncMode.DEFAULT);
        if (MetadataRules.apply(now, alter) instanceof ChangeOutcome.Applied applied) {
          take(applied.metadata());
        }
        return;
      }
      List<NodeInfo> nodes = List.copyOf(now.nodes());
      NodeInfo one = nodes.get(random.nextInt(nodes.size()));
      int datacenter = Integer.parseInt(one.datacenter().substring(2));
      MetadataChange.BeginTransition change =
          switch (random.nextInt(5)) {
            case 0 -> OverlapsTest.begin(Kind.JOIN, randomNode(nextNode++, datacenter));
            case 1 -> OverlapsTest.begin(Kind.LEAVE, one);
            case 2 -> MetadataChange.BeginTransition.removal(List.of(one), false, true);
            case 3 -> {
              NodeInfo other = randomNode(nextNode, datacenter);
              yield OverlapsTest.begin(Kind.MOVE, one.movedTo(other.rack(), other.tokens()));
            }
            default -> {
              NodeInfo young = node(nextNode++, one.datacenter(), one.rack());
              yield MetadataChange.BeginTransition.of(
                  List.of(
                      new JoiningNode(
                          young.movedTo(one.rack(), one.tokens()), one.hostId(), true)));
            }
          };
      if (obeysTheRule) {
        if (MetadataRules.apply(now, change) instanceof ChangeOutcome.Applied applied) {
          take(applied.metadata());
        }
        return;
      }
      // Negative control: ignores all other changes.
      ClusterMetadata alone = metadata(now.epoch(), List.of());
      boolean isNew =
          now.transitions().stream().noneMatch(each -> each.subjects().contains(one.hostId()));
      if (isNew && MetadataRules.apply(alone, change) instanceof ChangeOutcome.Applied applied) {
        List<Transition> both = new ArrayList<>(now.transitions());
        both.addAll(applied.metadata().transitions());
        take(metadata(now.epoch() + 1, both));
      }
    }

    private ClusterMetadata metadata(long epoch, List<Transition> transitions) {
      SortedMap<String, KeyspaceMetadata> keyspaces = new TreeMap<>();
      now.keyspaces().forEach(keyspace -> keyspaces.put(keyspace.name(), keyspace));
      Topology topology = now.topology();
      ClusterMetadata.Draft draft = new ClusterMetadata.Draft();
      draft.schemaEpoch = now.schemaEpoch();
      draft.keyspaces = keyspaces;
      draft.topology =
          new Topology(
              topology.nodes(),
              transitions,
              topology.joiningNodes(),
              topology.missed(),
              epoch,
              topology.removed());
      draft.version = now.version();
      draft.repairRounds = now.repairRounds();
      draft.roles = now.roles();
      return draft.build(epoch);
    }

    /**
     * A step is valid if it adds a second set of replicas to a range, removes one, or changes
     * nothing. Then a read after the step overlaps with a write before it.
     */
    private void take(ClusterMetadata next) {
      TreeSet<Long> ends = new TreeSet<>();
      for (ClusterMetadata metadata : List.of(now, next)) {
        for (NodeInfo node : metadata.members()) {
          ends.addAll(node.tokens());
        }
        for (Transition transition : metadata.transitions()) {
          transition.nodes().forEach(node -> ends.addAll(node.tokens()));
        }
      }
      // One epoch can cancel a change and begin another. Both need the old replicas.
      boolean givesWay =
          next.transition(next.epoch()) != null
              && next.transitions().size() <= now.transitions().size();
      for (KeyspaceMetadata keyspace : next.keyspaces()) {
        for (long end : ends) {
          List<SortedSet<UUID>> before = sets(now, keyspace.name(), end);
          List<SortedSet<UUID>> after = sets(next, keyspace.name(), end);
          boolean keepsOld =
              givesWay
                  && now.replicas(keyspace.name(), end).equals(next.replicas(keyspace.name(), end));
          if (!before.containsAll(after) && !after.containsAll(before) && !keepsOld) {
            broken = before + " before, " + after + " after, of " + next.transitions();
          }
        }
      }
      for (Transition transition : next.transitions()) {
        for (Receivers.Fetch fetch : TransitionAdvice.fetches(next, transition)) {
          for (Transition other : next.transitions()) {
            boolean takesOut =
                other.number() != transition.number()
                    && (other.leaving().contains(fetch.receiver())
                        || fetch.sources().stream()
                            .anyMatch(source -> other.leaving().contains(source.hostId())));
            if (takesOut) {
              broken = other + " takes out who is needed for " + transition;
            }
          }
        }
      }
      now = next;
    }

    private static List<SortedSet<UUID>> sets(
        ClusterMetadata metadata, String keyspace, long token) {
      List<SortedSet<UUID>> sets = new ArrayList<>();
      sets.add(ids(metadata.replicas(keyspace, token)));
      List<NodeInfo> others = metadata.placement().otherReplicas(keyspace, token);
      if (!others.isEmpty()) {
        sets.add(ids(others));
      }
      return sets;
    }

    private static SortedSet<UUID> ids(List<NodeInfo> nodes) {
      TreeSet<UUID> ids = new TreeSet<>();
      nodes.forEach(node -> ids.add(node.hostId()));
      return ids;
    }
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void readAndWriteQuorumsOverlapInAnyOrderOfSteps() {
    int together = 0;
    int threeTogether = 0;
    List<Long> seeds = Seeds.of(150);
    for (long seed : seeds) {
      Walk walk = new Walk(seed, true);
      walk.go();
      assertThat(walk.broken).as("seed %d", seed).isNull();
      together += walk.most >= 2 ? 1 : 0;
      threeTogether += walk.most >= 3 ? 1 : 0;
    }
    // Checks that changes really ran at the same time.
    assertThat(together).isGreaterThan(seeds.size() / 6);
    assertThat(threeTogether).isPositive();
  }

  @Test
  void withoutTheRuleQuorumsDoNotOverlap() {
    long caught = 0;
    for (long seed = 1; seed <= 20 && caught == 0; seed++) {
      Walk walk = new Walk(seed, false);
      walk.go();
      caught = walk.broken == null ? 0 : seed;
    }
    assertThat(caught).isPositive();
  }
}
