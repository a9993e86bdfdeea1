package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, the metadata ring tolerates fewer failures than possible, or stops when its first
 * voters have left one after the other.
 */
@Tag("soak")
class VotersTest {
  private static final long GRACE_MILLIS = 60_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Registers registers = new Registers(cluster, new History());

  private void start() {
    cluster.settings().voterPolicy = new VoterPolicy(0, GRACE_MILLIS);
    cluster.startAll();
    registers.create(3);
  }

  private SimulatedHost join(String rack) {
    SimulatedHost host = cluster.addHost();
    cluster.settings(host).rack = rack;
    cluster.start(host);
    await("it has joined", () -> cluster.serves(host));
    return host;
  }

  private void await(String what, BooleanSupplier condition) {
    boolean met = world.runUntil(condition, TimeUnit.SECONDS.toNanos(180));
    assertThat(met).as("%s; the voters are %s", what, voters()).isTrue();
  }

  private List<PeerId> voters() {
    return voters(cluster);
  }

  private static List<PeerId> voters(SimulatedCluster cluster) {
    return statuses(cluster)
        .filter(status -> status.self().equals(status.leader()))
        .reduce((a, b) -> a.term() > b.term() ? a : b)
        .map(status -> status.outgoingVoters().isEmpty() ? status.voters() : List.<PeerId>of())
        .orElse(List.of());
  }

  private Stream<RaftStatus> statuses() {
    return statuses(cluster);
  }

  private static Stream<RaftStatus> statuses(SimulatedCluster cluster) {
    return cluster.hosts().stream()
        .filter(cluster::serves)
        .map(host -> cluster.node(host).core().raftNames().labelledStatus());
  }

  private static PeerId peer(SimulatedHost host) {
    return new PeerId(host.name() + ":7000");
  }

  private void awaitVoters(String what, Predicate<List<PeerId>> condition) {
    await(what, () -> condition.test(voters()));
  }

  private boolean canChangeMetadata() {
    boolean[] done = new boolean[1];
    for (int attempt = 0; attempt < 10 && !done[0]; attempt++) {
      SimulatedHost host =
          cluster.hosts().stream().filter(cluster::serves).findFirst().orElseThrow();
      registers.attempt(
          host,
          new MetadataChange.DropKeyspace("not there", true),
          outcome -> done[0] |= outcome == Outcome.OK);
      world.runFor(TimeUnit.SECONDS.toNanos(4));
    }
    return done[0];
  }

  @Test
  void aGrowingClusterGetsMoreVoters() {
    start();
    join("rack2");
    awaitVoters(
        "one of the new rack votes", voters -> voters.contains(peer(cluster.hosts().get(3))));
    assertThat(voters()).hasSize(3);
    join("rack3");
    awaitVoters("five vote", voters -> voters.size() == 5);
    cluster.hosts().get(0).crash();
    cluster.hosts().get(1).crash();
    assertThat(canChangeMetadata()).isTrue();
  }

  @Test
  void aVoterThatIsDownForLongIsReplaced() {
    start();
    join("rack1");
    SimulatedHost dead = cluster.hosts().get(1);
    dead.crash();
    world.runFor(TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS / 2));
    assertThat(voters()).as("it may come back").contains(peer(dead)).hasSize(3);
    awaitVoters("another votes", voters -> voters.size() == 3 && !voters.contains(peer(dead)));
    // Two of the first three voters are down. Without new voters, the ring would have no majority.
    cluster.hosts().get(2).crash();
    assertThat(canChangeMetadata()).isTrue();
    cluster.start(dead);
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(cluster.serves(dead)).as("it goes on without a vote").isTrue();
  }

  /**
   * The new node does not know that it replaces a voter. Its empty log looks like that of a new
   * ring.
   */
  @Test
  void aVoterThatLostItsDiskDoesNotVote() {
    start();
    SimulatedHost leader = cluster.hosts().stream().filter(this::leads).findFirst().orElseThrow();
    List<SimulatedHost> followers =
        cluster.hosts().stream().filter(host -> host != leader).toList();
    SimulatedHost behind = followers.get(0);
    SimulatedHost blank = followers.get(1);
    behind.crash();
    createPrecious(leader);
    leader.crash();
    blank.crash();
    blank.disk().exchange();
    cluster.mayFail(blank);
    cluster.start(behind);
    cluster.start(blank);
    world.runFor(TimeUnit.SECONDS.toNanos(60));
    assertThat(statuses()).noneMatch(status -> status.role() == RaftRole.LEADER);

    cluster.start(leader);
    await(
        "what was acknowledged is there",
        () -> cluster.node(behind).coordinator().metadata().keyspace("precious") != null);
    await("the blank one is told", () -> cluster.failure(blank) != null);
    assertThat(cluster.failure(blank)).contains("replace_node");
  }

  /**
   * The cluster has grown from one node, which is still the only voter, and whose seeds name only
   * itself. A second cluster would accept writes that the first one never sees.
   */
  @Test
  @Tag("seeded")
  void theFirstNodeFoundsNoSecondClusterAfterTheLossOfItsDisk() {
    for (long seed : Seeds.of(2)) {
      SimulatedWorld other = new SimulatedWorld(seed);
      SimulatedCluster grown = new SimulatedCluster(other, 1);
      grown.settings().voterPolicy = new VoterPolicy(1, GRACE_MILLIS);
      grown.startAll();
      assertThat(other.elapsedNanos()).isLessThan(TimeUnit.SECONDS.toNanos(5));
      SimulatedHost first = grown.hosts().getFirst();
      SimulatedHost second = grown.addHost();
      grown.start(second);
      assertThat(other.runUntil(() -> grown.serves(second), TimeUnit.SECONDS.toNanos(60)))
          .as("seed %d", seed)
          .isTrue();
      other.runFor(TimeUnit.SECONDS.toNanos(5));
      first.crash();
      first.disk().exchange();
      other.runFor(TimeUnit.SECONDS.toNanos(2 * (seed % 10)));
      grown.mayFail(first);
      grown.start(first);
      other.runFor(TimeUnit.SECONDS.toNanos(20));
      assertThat(grown.state(first)).as("seed %d", seed).isEqualTo(NodeState.JOINING);

      grown
          .node(second)
          .parts()
          .metadataRing()
          .recovery()
          .recover(outcome -> assertThat(outcome).isInstanceOf(MetadataRecovery.Started.class));
      other.runUntil(() -> grown.failure(first) != null, TimeUnit.SECONDS.toNanos(60));
      assertThat(grown.failure(first)).as("seed %d", seed).contains("replace_node");
    }
  }

  /** Containers have these voters if each one is the first of its own {@code CASSANDRA_SEEDS}. */
  @Test
  @Tag("seeded")
  void nodesThatAreEachTheirOwnFirstVoterFormOneCluster() {
    for (long seed : Seeds.of(8)) {
      SimulatedWorld other = new SimulatedWorld(seed);
      SimulatedCluster rivals = new SimulatedCluster(other, 3);
      List<SimulatedHost> hosts = rivals.hosts();
      for (int i = 0; i < hosts.size(); i++) {
        String own = hosts.get(i).name();
        rivals.setVoterAndSeeds(hosts.get(i), own, hosts.get((i + 1) % 3).name(), own);
      }
      for (SimulatedHost host : seed % 2 == 0 ? hosts : hosts.reversed()) {
        rivals.start(host);
        other.runFor(TimeUnit.MILLISECONDS.toNanos(seed / 2 % 32 * 350));
      }
      assertOneCluster(other, rivals);
    }
  }

  /** The list names the seed by a host name, and the seed answers under its address. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOnlyVoterWaitsForAnEarlierSeedHoweverLongItIsSilent(boolean hasRing) {
    SimulatedWorld other = new SimulatedWorld(1);
    SimulatedCluster pair = new SimulatedCluster(other, 2);
    SimulatedHost seed = pair.hosts().getFirst();
    SimulatedHost voter = pair.hosts().getLast();
    other.links().setRecord("seed", seed.name());
    pair.setVoterAndSeeds(seed, (hasRing ? seed : voter).name(), seed.name());
    pair.setVoterAndSeeds(voter, voter.name(), "seed", voter.name());
    other.links().cut(seed.name(), voter.name());
    pair.hosts().forEach(pair::start);
    other.runFor(TimeUnit.MINUTES.toNanos(2));
    assertThat(pair.state(voter)).isEqualTo(NodeState.JOINING);
    other.links().heal();

    assertOneCluster(other, pair);
  }

  /** The asked node does not wait for the asker as a seed, and no gossip tells it of the asker. */
  @Test
  void anOnlyVoterWaitsForARivalThatHasAskedIt() {
    SimulatedWorld other = new SimulatedWorld(1);
    SimulatedCluster rivals = new SimulatedCluster(other, 2);
    SimulatedHost asker = rivals.hosts().getFirst();
    SimulatedHost asked = rivals.hosts().getLast();
    rivals.setVoterAndSeeds(asker, asker.name(), asked.name(), asker.name());
    rivals.setVoterAndSeeds(asked, asked.name(), asked.name(), asker.name());
    LostMessages messages = new LostMessages();
    rivals.filterMessaging(messages::filter);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.GOSSIP, Verb.RAFT));
    rivals.start(asker);
    other.runFor(TimeUnit.SECONDS.toNanos(1));
    rivals.start(asked);
    other.runFor(TimeUnit.SECONDS.toNanos(20));
    messages.heal();

    assertOneCluster(other, rivals);
  }

  /** The voter does not wait for its later seed, which starts while its disk hangs. */
  @Test
  void anOnlyVoterThatIsStillRecordingItsDecisionGoesFirst() {
    SimulatedWorld other = new SimulatedWorld(1);
    SimulatedCluster rivals = new SimulatedCluster(other, 2);
    SimulatedHost early = rivals.hosts().getLast();
    SimulatedHost late = rivals.hosts().getFirst();
    rivals.setVoterAndSeeds(early, early.name(), early.name(), late.name());
    rivals.setVoterAndSeeds(late, late.name(), late.name());
    rivals.start(early);
    other.runFor(TimeUnit.SECONDS.toNanos(1));
    early.hangDisk(TimeUnit.SECONDS.toNanos(30));
    other.runFor(TimeUnit.SECONDS.toNanos(12));
    rivals.start(late);
    other.runFor(TimeUnit.SECONDS.toNanos(1));
    late.hangDisk(TimeUnit.SECONDS.toNanos(17));

    assertOneCluster(other, rivals);
  }

  /** The voter remembers each node that it has answered, so it has to stop answering. */
  @Test
  void anUndecidedVoterAnswersABoundedNumberOfNodes() {
    SimulatedHost voter = cluster.hosts().getFirst();
    cluster.setVoterAndSeeds(voter, voter.name(), cluster.hosts().getLast().name(), voter.name());
    Set<String> answered = new TreeSet<>();
    List<Messaging.Receiver> receivers = new ArrayList<>();
    BiPredicate<NodeAddress, ByteBuf> loses =
        (to, message) -> {
          if (to.host().startsWith("10.1.") && LostMessages.asks(message, Verb.RECOVERY)) {
            answered.add(to.host());
          }
          return true;
        };
    cluster.filterMessaging((_, real) ->
        new MessageTap(real, loses) {
          @Override
          public void start(Identity identity, Receiver receiver) {
            receivers.add(receiver);
          }
        });
    cluster.start(voter);
    world.runFor(TimeUnit.SECONDS.toNanos(5));

    Messaging.Receiver receiver = receivers.getFirst();
    for (int i = 0; i < 1_100; i++) {
      NodeAddress asker =
          new NodeAddress(new UUID(1, i), new Endpoint("10.1." + i / 256 + "." + i % 256, 7000));
      cluster
          .shard(voter, 0)
          .execute(() -> {
            receiver.receive(asker, oneWay(Verb.GOSSIP));
            receiver.receive(asker, oneWay(Verb.RECOVERY).writeByte(2).writeByte(1).writeLong(7));
          });
    }
    world.runFor(TimeUnit.SECONDS.toNanos(2));

    assertThat(answered.size()).isEqualTo(1_024);
  }

  /** {@code Internode} and {@code RecoveryMessage} describe the bytes. */
  private static ByteBuf oneWay(Verb verb) {
    int code = IntStream.range(0, 128).filter(i -> Verb.of(i) == verb).findFirst().orElseThrow();
    return Unpooled.buffer().writeByte(3).writeByte(code);
  }

  /** With an empty disk and all other nodes stopped, the only voter sees a first start. */
  @Test
  void aClusterKeepsItsRowsIfItsFirstNodeHasFormedAnotherOne() {
    List<SimulatedHost> hosts = cluster.hosts();
    SimulatedHost first = hosts.getFirst();
    hosts.forEach(host -> cluster.setVoterAndSeeds(host, first.name(), first.name()));
    start();
    await("all nodes vote", () -> voters().size() == 3);
    List<History.Operation> ended = new ArrayList<>();
    registers.write(0, first, 0, 42, ConsistencyLevel.ALL, ended::add);
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    hosts.forEach(SimulatedHost::crash);
    first.disk().exchange();
    cluster.start(first);
    await("it has formed a cluster", () -> cluster.serves(first));

    hosts.subList(1, 3).forEach(cluster::start);
    world.runFor(TimeUnit.MINUTES.toNanos(1));
    registers.read(0, hosts.getLast(), 0, ConsistencyLevel.QUORUM, ended::add);
    world.runFor(TimeUnit.SECONDS.toNanos(5));

    assertThat(ended).hasSize(2).allMatch(each -> each.outcome() == Outcome.OK);
    assertThat(ended.getLast().value()).isEqualTo(42);
    assertThat(cluster.serves(first)).isFalse();
    assertThat(cluster.metadata(hosts.getLast()).members()).hasSize(3);
  }

  private static void assertOneCluster(SimulatedWorld world, SimulatedCluster cluster) {
    List<SimulatedHost> hosts = cluster.hosts();
    world.runUntil(() -> hosts.stream().allMatch(cluster::serves), TimeUnit.MINUTES.toNanos(1));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    assertThat(hosts)
        .as("seed %d", world.seed())
        .allMatch(cluster::serves)
        .extracting(host -> cluster.node(host).coordinator().metadata().members().size())
        .containsOnly(hosts.size());
  }

  /** To the other members, a node at the address of a dead voter is that voter. */
  @Test
  void aMemberAtTheAddressOfADeadVoterDoesNotVote() {
    start();
    SimulatedHost member = join("rack1");
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    SimulatedHost leader = cluster.hosts().stream().filter(this::leads).findFirst().orElseThrow();
    List<SimulatedHost> followers =
        cluster.hosts().stream()
            .filter(host -> host != leader && voters().contains(peer(host)))
            .toList();
    assertThat(followers).hasSize(2).doesNotContain(member);
    SimulatedHost behind = followers.get(0);
    SimulatedHost dead = followers.get(1);
    behind.crash();
    member.crash();
    createPrecious(leader);
    leader.crash();
    dead.crash();
    MovedNodesTest.copyWithConsent(member, dead);
    cluster.start(behind);
    cluster.start(dead);
    world.runFor(TimeUnit.SECONDS.toNanos(60));
    assertThat(statuses()).noneMatch(status -> status.role() == RaftRole.LEADER);

    cluster.start(leader);
    await(
        "what was acknowledged is there",
        () -> cluster.node(behind).coordinator().metadata().keyspace("precious") != null);
  }

  private void createPrecious(SimulatedHost host) {
    boolean[] done = new boolean[1];
    registers.attempt(
        host,
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("precious", new Replication.Simple(1), true), false),
        outcome -> done[0] = outcome == Outcome.OK);
    await("it is acknowledged", () -> done[0]);
  }

  private boolean leads(SimulatedHost host) {
    return cluster.node(host).raft().status().role() == RaftRole.LEADER;
  }

  /** If this breaks, the metadata ring has no leader for a second during each planned restart. */
  @Test
  void aStoppingLeaderTransfersLeadership() {
    start();
    for (int restart = 0; restart < 5; restart++) {
      SimulatedHost leader = cluster.hosts().stream().filter(this::leads).findFirst().orElseThrow();
      boolean[] stopped = new boolean[1];
      cluster.stop(leader, () -> stopped[0] = true);
      // An election would begin after 500 ms at the earliest.
      world.runFor(TimeUnit.MILLISECONDS.toNanos(300));
      assertThat(statuses())
          .hasSize(2)
          .allMatch(status -> status.leader() != null && !status.leader().equals(peer(leader)));
      await("it has stopped", () -> stopped[0]);
      leader.kill();
      cluster.start(leader);
      await("it is back", () -> cluster.serves(leader));
    }
  }

  /** A new leader has not heard from the other members yet, and does not change the voters. */
  @Test
  @Tag("seeded")
  void aVoterThatLeavesDuringAnElectionIsReplacedFirst() {
    for (long seed : Seeds.of(2)) {
      SimulatedWorld other = new SimulatedWorld(seed);
      SimulatedCluster four = new SimulatedCluster(other, 4);
      four.settings().voterPolicy = new VoterPolicy(0, GRACE_MILLIS);
      four.startAll();
      List<SimulatedHost> voters = four.hosts().subList(0, 3);
      SimulatedHost leader =
          voters.stream()
              .filter(host -> four.node(host).raft().status().role() == RaftRole.LEADER)
              .findFirst()
              .orElseThrow();
      List<SimulatedHost> followers = voters.stream().filter(host -> host != leader).toList();
      SimulatedHost leaver = followers.getFirst();
      UUID id = four.node(leaver).coordinator().localHostId();
      NodeInfo node = Objects.requireNonNull(four.node(leaver).coordinator().metadata().node(id));
      new Registers(four, new History())
          .attempt(
              leaver,
              MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false),
              outcome -> {});
      four.node(leader).raft().transferLeadership(peer(followers.getLast()));
      SimulatedHost fourth = four.hosts().getLast();
      boolean isGone =
          other.runUntil(
              () -> four.node(fourth).coordinator().metadata().isRemoved(id),
              TimeUnit.SECONDS.toNanos(180));
      assertThat(isGone).as("seed %d", seed).isTrue();
      assertThat(voters(four)).as("seed %d", seed).isNotEmpty().doesNotContain(peer(leaver));
      boolean isTaken =
          other.runUntil(() -> voters(four).contains(peer(fourth)), TimeUnit.SECONDS.toNanos(20));
      assertThat(isTaken).as("seed %d", seed).isTrue();
    }
  }

  /** Found by the seeds 306696 and 307302: the ring waited forever for the votes of dead nodes. */
  @Test
  @Tag("seeded")
  void aDeadNodeDoesNotReplaceALeavingVoter() {
    for (long seed : Seeds.of(2)) {
      SimulatedWorld other = new SimulatedWorld(seed);
      SimulatedCluster seven = new SimulatedCluster(other, 7);
      seven.settings().voterPolicy = new VoterPolicy(0, GRACE_MILLIS);
      seven.startAll();
      assertThat(voters(seven)).hasSize(5);
      List<SimulatedHost> followers =
          seven.hosts().stream()
              .filter(host -> seven.node(host).raft().status().role() == RaftRole.FOLLOWER)
              .toList();
      SimulatedHost leaver = followers.getFirst();
      UUID id = seven.node(leaver).coordinator().localHostId();
      NodeInfo node = Objects.requireNonNull(seven.node(leaver).coordinator().metadata().node(id));
      List<SimulatedHost> dying =
          Stream.concat(
                  followers.subList(1, 3).stream(),
                  seven.hosts().stream().filter(host -> !voters(seven).contains(peer(host))))
              .toList();
      assertThat(dying).hasSize(4);
      new Registers(seven, new History())
          .attempt(
              leaver,
              MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false),
              outcome -> {});
      dying.forEach(SimulatedHost::crash);
      other.runFor(TimeUnit.SECONDS.toNanos(30));
      assertThat(voters(seven)).as("seed %d", seed).isNotEmpty();
    }
  }

  @Test
  void withoutAMajorityNoVoterIsReplaced() {
    start();
    join("rack1");
    cluster.hosts().get(0).crash();
    cluster.hosts().get(1).crash();
    world.runFor(TimeUnit.MILLISECONDS.toNanos(3 * GRACE_MILLIS));
    assertThat(statuses())
        .allSatisfy(status ->
            assertThat(status.voters()).hasSize(3).contains(peer(cluster.hosts().get(0))));
    cluster.start(cluster.hosts().get(0));
    awaitVoters(
        "the dead one is replaced", voters -> voters.contains(peer(cluster.hosts().get(3))));
  }

  @Test
  void aLostVoterIsReplacedWhenANodeReturns() {
    start();
    join("rack1");
    // The node without a vote is down while a voter is removed from the cluster.
    SimulatedHost learner = cluster.hosts().get(3);
    SimulatedHost dead = cluster.hosts().get(2);
    UUID id = cluster.node(dead).coordinator().localHostId();
    dead.crash();
    await("it is taken for dead", () -> !cluster.node(learner).coordinator().isAlive(id));
    learner.crash();
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    NodeInfo node =
        Objects.requireNonNull(
            cluster.node(cluster.hosts().getFirst()).coordinator().metadata().node(id));
    registers.attempt(
        cluster.hosts().getFirst(),
        MetadataChange.BeginTransition.removal(List.of(node), true, false),
        outcome -> assertThat(outcome).isEqualTo(Outcome.OK));
    awaitVoters("two vote, and not in vain for a third", voters -> voters.size() == 2);
    cluster.start(learner);
    awaitVoters("three vote", voters -> voters.size() == 3 && voters.contains(peer(learner)));
  }

  @Test
  void aWitnessVotesAndStoresNoRows() {
    start();
    SimulatedHost witness = cluster.addHost();
    cluster.settings(witness).isWitness = true;
    cluster.settings(witness).rack = "rack2";
    cluster.start(witness);
    await("it has joined", () -> cluster.serves(witness));
    awaitVoters("it votes", voters -> voters.contains(peer(witness)));
    var metadata = cluster.node(cluster.hosts().getFirst()).coordinator().metadata();
    assertThat(metadata.nodes()).hasSize(3).noneMatch(NodeInfo::isWitness);
    assertThat(metadata.replicas("registers", 0)).hasSize(3);
    assertThat(metadata.ring().rangeCount()).isEqualTo(24);
    // With one of the data nodes lost, the other one and the witness are a majority of three.
    SimulatedHost lost =
        cluster.hosts().stream()
            .filter(host -> voters().contains(peer(host)) && !host.equals(witness))
            .findFirst()
            .orElseThrow();
    lost.crash();
    assertThat(canChangeMetadata()).isTrue();
    SimulatedHost again = lost;
    cluster.start(again);
    await("it serves again", () -> cluster.serves(again));
    // A data node joins while there is a witness. The join does not wait for the witness.
    witness.crash();
    join("rack1");
    cluster.start(witness);
    await("the witness is back", () -> cluster.serves(witness));
  }
}
