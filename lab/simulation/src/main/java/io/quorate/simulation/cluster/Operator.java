package io.quorate.simulation.cluster;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenAllocation;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.DataLossCheck;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.node.state.NodeState;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the operator of a cluster. It lets nodes join, leave and move. It kills nodes for good,
 * also several at once or during another change, and removes or replaces them. It keeps some nodes
 * down for long. It cancels some changes, and transfers the leadership of the metadata ring.
 *
 * <p>Every half second it reads the metadata of a node that is up to date, and continues its plans.
 * Lost answers therefore do not matter. Several plans exist at the same time, and the cluster
 * decides which changes can run together. All nodes that it removes go in one change.
 *
 * <p>It never kills nodes if the metadata say that acknowledged rows could be lost. The checks at
 * the end of a run thereby verify that rule, too.
 */
public final class Operator {
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final int MAX_NODES = 9;
  private static final int MAX_TOGETHER = 3;
  private static final int MAX_PLANS = 3;

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Randomness random;
  private boolean kills;
  private final Story story;
  private final SortedMap<String, Integer> minNodes;
  private final int racks;
  private final TreeMap<String, UUID> hostIds = new TreeMap<>();

  /** The names of hosts whose nodes were removed from the cluster. */
  private final TreeSet<String> removed = new TreeSet<>();

  /** The hosts that are kept down for a while. */
  private final List<SimulatedHost> resting = new ArrayList<>();

  private final Set<String> killed = new TreeSet<>();

  private final List<Plan> plans = new ArrayList<>();

  /** The ownership changes that ran at the same time as another one. */
  private final TreeSet<Long> together = new TreeSet<>();

  /**
   * The latest epoch that the operator has seen. After a power loss, nodes may serve older ones.
   */
  private long newestEpoch;

  private long nextPlanNanos;
  private boolean hasBegun;
  private boolean ended;

  /** A planned ownership change. */
  private static final class Plan {
    final Transition.Kind kind;

    /** The nodes that join, leave, move or are dead. Only a removal can have several. */
    final List<SimulatedHost> hosts;

    /** The host that replaces a dead one. */
    @Nullable SimulatedHost replacementHost;

    /** The new rack and the new number of tokens of a node that moves. */
    String rack = "";

    int tokens;

    /** The time at which the change is cancelled; 0: never. */
    long cancelAtNanos;

    Plan(Transition.Kind kind, List<SimulatedHost> hosts) {
      this.kind = kind;
      this.hosts = new ArrayList<>(hosts);
    }

    SimulatedHost host() {
      return hosts.getFirst();
    }

    /** Returns whether the change removes nodes from the cluster. */
    boolean takesOut() {
      return kind == Transition.Kind.LEAVE || kind == Transition.Kind.REMOVE;
    }

    boolean isAbout(SimulatedHost host) {
      return hosts.contains(host) || host == replacementHost;
    }

    boolean isOfDead() {
      return kind == Transition.Kind.REMOVE || kind == Transition.Kind.REPLACE;
    }

    String names() {
      return hosts.stream().map(SimulatedHost::name).collect(Collectors.joining(", "));
    }
  }

  /**
   * Creates the operator without starting it.
   *
   * @param minNodes the smallest size of each data centre, at least its number of replicas
   * @param racks the number of racks for nodes that join or move
   */
  public Operator(
      SimulatedCluster cluster, Map<String, Integer> minNodes, int racks, Randomness random) {
    this.cluster = cluster;
    this.minNodes = new TreeMap<>(minNodes);
    this.racks = racks;
    this.world = cluster.world();
    this.random = random;
    this.story = cluster.story();
  }

  /** Returns whether a host that is down will be restarted. */
  public boolean isWanted(SimulatedHost host) {
    boolean isDead = plans.stream().anyMatch(plan -> plan.isOfDead() && plan.hosts.contains(host));
    return cluster.hosts().contains(host)
        && !isDead
        && !resting.contains(host)
        && !removed.contains(host.name());
  }

  public void begin() {
    if (hasBegun) {
      return;
    }
    hasBegun = true;
    nextPlanNanos = world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(3_000));
    reconcile();
  }

  /** Lets nodes die for good from now on. */
  public void allowKills() {
    kills = true;
  }

  /** Starts an operator that makes plans only in {@link #planOnce}. Nodes may die for good. */
  public void beginOnRequest() {
    allowKills();
    end();
    begin();
  }

  /** Makes one plan, also after {@link #end}. */
  public void planOnce() {
    SimulatedHost via = upToDateNode();
    if (via != null) {
      makePlan(via);
    }
  }

  /**
   * Plans a join, a move, a decommission or a removal, also after {@link #end}. If no node can be
   * spared, a node joins instead. If no node may die, a node is decommissioned.
   */
  public void plan(Transition.Kind kind) {
    SimulatedHost via = upToDateNode();
    List<SimulatedHost> members = via == null ? List.of() : members(cluster.metadata(via));
    if (via == null || members.isEmpty()) {
      return;
    }
    SimulatedHost victim = members.get(random.nextInt(members.size()));
    if (kind == Transition.Kind.MOVE) {
      add(move(victim));
    } else if (kind == Transition.Kind.JOIN || spare(victim, cluster.metadata(via)) <= 0) {
      add(join());
    } else if (kind == Transition.Kind.REMOVE && mayDie(List.of(victim), via)) {
      add(kill(kind, List.of(victim)));
    } else {
      add(new Plan(Transition.Kind.LEAVE, List.of(victim)));
    }
  }

  /** Makes no new plans. The existing ones are completed. */
  public void end() {
    ended = true;
    List.copyOf(resting).forEach(this::wake);
  }

  public boolean hasPlans() {
    return !plans.isEmpty();
  }

  /** Returns whether all plans and changes are complete, as far as one node knows. */
  public boolean isIdle() {
    SimulatedHost via = upToDateNode();
    return plans.isEmpty()
        && cluster.hosts().stream().noneMatch(host -> removed.contains(host.name()))
        && via != null
        && resting.isEmpty()
        && !cluster.metadata(via).isChanging()
        && cluster.metadata(via).joiningNodes().isEmpty()
        && cluster.metadata(via).missed().isEmpty();
  }

  private void reconcile() {
    world.after(RECONCILE_INTERVAL_NANOS, this::reconcile);
    rememberHostIds();
    SimulatedHost via = upToDateNode();
    if (via == null) {
      return;
    }
    ClusterMetadata metadata = cluster.metadata(via);
    retireRemoved(metadata);
    if (metadata.transitions().size() > 1) {
      metadata
          .transitions()
          .forEach(each -> story.count("together", together.add(each.number()) ? 1 : 0));
    }
    replaceAllIfHeldUp(metadata);
    for (Plan plan : List.copyOf(plans)) {
      advance(plan, via);
    }
    for (Transition transition : metadata.transitions()) {
      boolean hasNoPlan = plans.stream().noneMatch(plan -> isOf(transition, plan));
      // To cancel a catch-up is a fault. It has to end like the others, or no long one could.
      boolean isSpared = ended && transition.kind() == Transition.Kind.CATCH_UP;
      if (hasNoPlan
          && !isSpared
          && transition.step() == Transition.Step.WRITE_BOTH
          && random.nextInt(20) == 0) {
        propose(via, new MetadataChange.CancelTransition(transition.number(), false));
      }
    }
    if (!ended && kills && metadata.isChanging() && random.nextInt(10) == 0) {
      killAnother(via);
      if (!cluster.serves(via)) {
        return;
      }
    }
    if (!ended && resting.isEmpty() && random.nextInt(16) == 0) {
      keepOneDown(via);
    }
    if (!ended && plans.size() < MAX_PLANS && world.nowNanos() >= nextPlanNanos) {
      makePlan(via);
    }
    if (!ended && random.nextInt(8) == 0) {
      transferLeadership();
    }
  }

  /** Keeps a node down for so long that changes go on without it. */
  private void keepOneDown(SimulatedHost via) {
    List<SimulatedHost> members = members(cluster.metadata(via));
    SimulatedHost victim = members.isEmpty() ? via : members.get(random.nextInt(members.size()));
    if (victim == via) {
      return;
    }
    int seconds = 5 + random.nextInt(25);
    story.tell(victim.name() + " is down for " + seconds + " s");
    resting.add(victim);
    victim.crash();
    world.after(TimeUnit.SECONDS.toNanos(seconds), () -> wake(victim));
  }

  private void wake(SimulatedHost host) {
    if (resting.remove(host) && isWanted(host) && !host.isUp()) {
      cluster.start(host);
    }
  }

  private void rememberHostIds() {
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        hostIds.put(host.name(), cluster.node(host).coordinator().localHostId());
      }
    }
  }

  /** Returns a random node with the latest metadata, or null when no such node serves. */
  private @Nullable SimulatedHost upToDateNode() {
    List<SimulatedHost> upToDateNode = new ArrayList<>();
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host) && !removed.contains(host.name())) {
        long epoch = cluster.metadata(host).epoch();
        if (epoch > newestEpoch) {
          newestEpoch = epoch;
          upToDateNode.clear();
        }
        if (epoch == newestEpoch) {
          upToDateNode.add(host);
        }
      }
    }
    return upToDateNode.isEmpty() ? null : upToDateNode.get(random.nextInt(upToDateNode.size()));
  }

  // ---------------------------------------------------------------------------------------------

  private void makePlan(SimulatedHost via) {
    ClusterMetadata metadata = cluster.metadata(via);
    List<SimulatedHost> members = members(metadata);
    if (members.isEmpty()) {
      return;
    }

    SimulatedHost victim = members.get(random.nextInt(members.size()));
    int room = Math.min(MAX_NODES - metadata.members().size(), 1 + random.nextInt(MAX_TOGETHER));
    List<Plan> next =
        switch (random.nextInt(8)) {
          case 0, 1 -> Stream.generate(this::join).limit(Math.max(0, room)).toList();
          case 2, 3 ->
              spare(victim, metadata) > 0
                  ? List.of(new Plan(Transition.Kind.LEAVE, List.of(victim)))
                  : List.of();
          case 4 -> kills && removal() == null ? remove(members, via) : List.of();
          case 5, 6 -> kills ? replace(victims(members, room, via)) : List.of();
          default -> List.of(move(victim));
        };
    for (Plan plan : next) {
      if (random.nextInt(5 * next.size()) == 0) {
        plan.cancelAtNanos =
            world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(8_000));
      }
      add(plan);
    }
  }

  private void add(Plan plan) {
    plans.add(plan);
    nextPlanNanos = world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(3_000));
    plan.hosts.forEach(cluster::mayFail);
    story.tell("operator: " + plan.kind + " of " + plan.names());
  }

  /** The live nodes without a plan. */
  private List<SimulatedHost> members(ClusterMetadata metadata) {
    return cluster.dataHosts().stream()
        .filter(host -> info(host, metadata) != null && host.isUp())
        .filter(host -> plans.stream().noneMatch(plan -> plan.isAbout(host)))
        .toList();
  }

  private int spare(SimulatedHost host, ClusterMetadata metadata) {
    return spare(cluster.datacenter(host), metadata);
  }

  /** The nodes that a data centre can spare after all plans, without the nodes that join. */
  private int spare(String datacenter, ClusterMetadata metadata) {
    SortedSet<UUID> going = new TreeSet<>();
    plans.stream().filter(Plan::takesOut).forEach(plan -> going.addAll(ids(plan.hosts)));
    return nodesExcept(going, datacenter, metadata) - minNodes.getOrDefault(datacenter, 0);
  }

  private static int nodesExcept(
      SortedSet<UUID> going, String datacenter, ClusterMetadata metadata) {
    return (int)
        metadata.nodes().stream()
            .filter(node -> node.datacenter().equals(datacenter) && !going.contains(node.hostId()))
            .count();
  }

  private @Nullable Plan removal() {
    return plans.stream()
        .filter(plan -> plan.kind == Transition.Kind.REMOVE)
        .findFirst()
        .orElse(null);
  }

  private Plan move(SimulatedHost victim) {
    Plan move = new Plan(Transition.Kind.MOVE, List.of(victim));
    move.rack = rack();
    move.tokens = 2 + random.nextInt(14);
    return move;
  }

  private String datacenter() {
    return List.copyOf(minNodes.keySet())
        .get(minNodes.size() == 1 ? 0 : random.nextInt(minNodes.size()));
  }

  private String rack() {
    return "rack" + (racks == 1 ? 1 : 1 + random.nextInt(racks));
  }

  private Plan join() {
    SimulatedHost host = cluster.addHost();
    cluster.setDatacenter(host, datacenter());
    cluster.settings(host).rack = rack();
    cluster.giveName(host);

    cluster.mayFail(host);
    cluster.start(host);
    return new Plan(Transition.Kind.JOIN, List.of(host));
  }

  /**
   * Returns whether nodes may be killed for good. Enough nodes must remain, no acknowledged row may
   * be lost, and the metadata ring must keep a majority of its voters.
   */
  private boolean mayDie(List<SimulatedHost> victims, SimulatedHost via) {
    List<SimulatedHost> dead = new ArrayList<>(victims);
    plans.stream().filter(Plan::isOfDead).forEach(plan -> dead.addAll(plan.hosts));
    return majorityStays(victims)
        && DataLossCheck.ofDeadNodes(cluster.metadata(via), ids(dead)).isEmpty();
  }

  /** Checks all known lists of voters, because a voter change may be known to the leader only. */
  private boolean majorityStays(List<SimulatedHost> victims) {
    for (SimulatedHost host : cluster.hosts()) {
      if (!cluster.serves(host)) {
        continue;
      }
      RaftStatus status = cluster.node(host).raft().status();
      List<PeerId> voters = status.voters();
      // A node that died earlier may still be a voter, although it owns no rows any more.
      long staying =
          cluster.hosts().stream()
              .filter(one -> isWanted(one) && !victims.contains(one) && voters.contains(peer(one)))
              .count();
      if (staying <= voters.size() / 2 || !status.outgoingVoters().isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private SortedSet<UUID> ids(List<SimulatedHost> hosts) {
    return hosts.stream()
        .map(host -> hostIds.get(host.name()))
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Kills one or several nodes of one data centre. */
  private List<Plan> remove(List<SimulatedHost> members, SimulatedHost via) {
    String datacenter = datacenter();
    int most = Math.min(1 + random.nextInt(MAX_TOGETHER), spare(datacenter, cluster.metadata(via)));
    List<SimulatedHost> near =
        members.stream().filter(host -> cluster.datacenter(host).equals(datacenter)).toList();
    List<SimulatedHost> victims = victims(near, most, via);
    return victims.isEmpty() ? List.of() : List.of(kill(Transition.Kind.REMOVE, victims));
  }

  /** Chooses random nodes that may die together. */
  private List<SimulatedHost> victims(List<SimulatedHost> members, int most, SimulatedHost via) {
    List<SimulatedHost> left = new ArrayList<>(members);
    List<SimulatedHost> victims = new ArrayList<>();
    while (victims.size() < most && !left.isEmpty()) {
      victims.add(left.remove(random.nextInt(left.size())));
      if (!mayDie(victims, via)) {
        victims.removeLast();
      }
    }
    return victims;
  }

  /**
   * Returns whether a node of this host has died for good. Another one may have taken its place.
   */
  public boolean hasKilled(String host) {
    return killed.contains(host);
  }

  private Plan kill(Transition.Kind kind, List<SimulatedHost> victims) {
    for (SimulatedHost victim : victims) {
      story.tell(victim.name() + " dies for good");
      killed.add(victim.name());
      cluster.mayFail(victim);
      victim.crash();
    }
    return new Plan(kind, victims);
  }

  /** Kills another node during an ownership change. */
  private void killAnother(SimulatedHost via) {
    ClusterMetadata metadata = cluster.metadata(via);
    Plan ofDead = removal();
    List<SimulatedHost> others =
        members(metadata).stream().filter(host -> spare(host, metadata) > 0).toList();
    if (others.isEmpty()) {
      return;
    }
    SimulatedHost victim = others.get(random.nextInt(others.size()));
    if (!mayDie(List.of(victim), via)) {
      return;
    }
    story.count("died_meanwhile");
    Plan removal = kill(Transition.Kind.REMOVE, List.of(victim));
    if (ofDead != null) {
      ofDead.hosts.add(victim);
    } else {
      plans.add(removal);
    }
  }

  /** Kills nodes, and starts others that have their names or name them in replace_node. */
  private List<Plan> replace(List<SimulatedHost> victims) {
    List<Plan> replacements = new ArrayList<>();
    for (SimulatedHost victim : victims) {
      Plan plan = kill(Transition.Kind.REPLACE, List.of(victim));
      SimulatedHost host =
          cluster.hasName(victim) && random.nextInt(2) == 0
              ? cluster.addNamesake(victim)
              : cluster.addReplacement(victim);
      cluster.mayFail(host);
      cluster.start(host);
      plan.replacementHost = host;
      replacements.add(plan);
    }
    return replacements;
  }

  /**
   * Replaces the dead nodes instead of removing them, if a removal and a replacement wait for each
   * other. The server gives a human operator the same advice.
   */
  private void replaceAllIfHeldUp(ClusterMetadata metadata) {
    Plan removal = removal();
    List<JoiningNode> replacing =
        metadata.joiningNodes().values().stream().filter(each -> each.replaced() != null).toList();
    if (removal == null || replacing.isEmpty()) {
      return;
    }
    Set<UUID> dead = dead(removal, metadata);
    Predicate<UUID> isReplaced = id -> replacing.stream().anyMatch(n -> id.equals(n.replaced()));
    boolean isHeldUp =
        metadata.transitions().stream()
                .anyMatch(each -> TransitionAdvice.obstacle(metadata, each, isReplaced) != null)
            && TransitionAdvice.obstacle(
                    metadata, MetadataChange.BeginTransition.of(replacing), dead::contains)
                != null;
    if (isHeldUp) {
      finish(removal, "given up");
      plans.addAll(
          replace(removal.hosts.stream().filter(host -> info(host, metadata) != null).toList()));
    }
  }

  private PeerId peer(SimulatedHost host) {
    UUID hostId = cluster.world().links().lastHostId(host.name());
    NodeInfo member = hostId == null ? null : cluster.metadata().member(hostId);
    return new PeerId(member == null ? host.name() : member.raftName());
  }

  private void transferLeadership() {
    List<SimulatedHost> serving = cluster.hosts().stream().filter(cluster::serves).toList();
    for (SimulatedHost host : serving) {
      RaftNode raft = cluster.node(host).raft();
      if (raft.status().role() == RaftRole.LEADER) {
        SimulatedHost to = serving.get(random.nextInt(serving.size()));
        story.tell("operator: leadership from " + host.name() + " to " + to.name());
        raft.transferLeadership(peer(to));
      }
    }
  }

  // ---------------------------------------------------------------------------------------------

  private void advance(Plan now, SimulatedHost via) {
    ClusterMetadata metadata = cluster.metadata(via);
    if (isDone(now, metadata)) {
      finish(now, "done");
      return;
    }
    Transition own = null;
    for (Transition transition : metadata.transitions()) {
      if (isOf(transition, now) && transition.dead().containsAll(dead(now, metadata))) {
        own = transition;
      }
    }
    if (own == null) {
      begin(now, via, metadata);
    } else if (now.cancelAtNanos != 0 && world.nowNanos() >= now.cancelAtNanos) {
      now.cancelAtNanos = 0;
      story.tell("operator: changes its mind");
      propose(via, new MetadataChange.CancelTransition(own.number(), false));
    }
  }

  private boolean isOf(Transition transition, Plan plan) {
    return transition.kind() != Transition.Kind.CATCH_UP
        && transition.nodes().stream()
            .map(node -> cluster.hostOf(node))
            .anyMatch(subject ->
                subject.equals(acting(plan).name())
                    || plan.hosts.stream().anyMatch(host -> subject.equals(host.name())));
  }

  /** The dead nodes of a plan that are not removed yet. */
  private SortedSet<UUID> dead(Plan now, ClusterMetadata metadata) {
    SortedSet<UUID> dead = now.isOfDead() ? ids(now.hosts) : new TreeSet<>();
    dead.removeIf(metadata::isRemoved);
    return dead;
  }

  private SortedSet<UUID> allDead(ClusterMetadata metadata) {
    SortedSet<UUID> all = new TreeSet<>();
    plans.forEach(plan -> all.addAll(dead(plan, metadata)));
    return all;
  }

  private static SimulatedHost acting(Plan now) {
    return now.replacementHost == null ? now.host() : now.replacementHost;
  }

  private boolean isDone(Plan now, ClusterMetadata metadata) {
    UUID id = hostIds.get(now.host().name());
    SimulatedHost replacementHost = now.replacementHost;
    return metadata.transitions().stream().noneMatch(transition -> isOf(transition, now))
        && switch (now.kind) {
          case JOIN -> cluster.serves(now.host()) && id != null && metadata.node(id) != null;
          case LEAVE, REMOVE -> ids(now.hosts).stream().allMatch(metadata::isRemoved);
          case REPLACE ->
              id != null
                  && metadata.isRemoved(id)
                  && replacementHost != null
                  && cluster.serves(replacementHost);
          case REPLICATION, CATCH_UP -> true; // the operator does not plan these
          case MOVE -> {
            NodeInfo node = info(now.host(), metadata);
            yield node != null
                && node.rack().equals(now.rack)
                && node.tokens().size() == now.tokens;
          }
        };
  }

  private void begin(Plan now, SimulatedHost via, ClusterMetadata metadata) {
    switch (now.kind) {
      case JOIN -> {
        if (cluster.failure(now.host()) != null && !now.host().isUp()) {
          refused(now);
        }
      }
      case LEAVE -> {
        NodeInfo node = info(now.host(), metadata);
        if (spare(now.host(), metadata) < 0) {
          finish(now, "given up"); // the cluster has fewer nodes than when this was planned
        } else if (node != null && cluster.serves(now.host())) {
          propose(
              now.host(), MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false));
        }
      }
      case REMOVE -> {
        SortedSet<UUID> dead = dead(now, metadata);
        RingCoordinator coordinator = cluster.node(via).coordinator();
        boolean tooMany =
            minNodes.entrySet().stream()
                .anyMatch(least -> nodesExcept(dead, least.getKey(), metadata) < least.getValue());
        if (tooMany || !DataLossCheck.ofDeadNodes(metadata, dead).isEmpty()) {
          finish(now, "given up"); // the cluster has changed since this was planned
          now.hosts.stream().filter(host -> info(host, metadata) != null).forEach(cluster::start);
        } else if (dead.stream().noneMatch(coordinator::isAlive)) {
          List<NodeInfo> nodes =
              dead.stream().map(metadata::node).filter(Objects::nonNull).toList();
          propose(via, MetadataChange.BeginTransition.removal(nodes, false, false));
        }
      }
      case REPLACE -> {
        SimulatedHost replacementHost = acting(now);
        boolean isMember =
            metadata.nodes().stream()
                .anyMatch(node -> cluster.hostOf(node).equals(replacementHost.name()));
        if (removed.contains(now.host().name())
            && !isMember
            && cluster.failure(replacementHost) != null) {
          finish(now, "given up"); // an earlier removal of this node was completed after all
          cluster.retire(replacementHost);
          return;
        }
        if (!DataLossCheck.ofDeadNodes(metadata, allDead(metadata)).isEmpty()
            && !now.host().isUp()
            && !removed.contains(now.host().name())
            && metadata.transitions().stream().noneMatch(each -> isOf(each, now))) {
          finish(now, "given up"); // the cluster has changed since this was planned
          cluster.retire(replacementHost);
          cluster.start(now.host());
          return;
        }
        if (cluster.failure(replacementHost) != null && !replacementHost.isUp()) {
          story.tell(replacementHost.name() + " tries again: " + cluster.failure(replacementHost));
          cluster.start(replacementHost);
        }
      }
      case REPLICATION, CATCH_UP -> {}
      case MOVE -> {
        NodeInfo node = info(now.host(), metadata);
        if (removed.contains(now.host().name())) {
          finish(now, "given up"); // an earlier removal of this node was completed after all
        } else if (node != null && cluster.serves(now.host())) {
          NodeInfo moved = node.movedTo(now.rack, tokensForWeight(metadata, node, now.tokens));
          propose(via, MetadataChange.BeginTransition.of(Transition.Kind.MOVE, moved, false));
        }
      }
    }
  }

  /** Returns the tokens that a server would choose for a node that gets another number of them. */
  public static List<Long> tokensForWeight(ClusterMetadata metadata, NodeInfo node, int count) {
    return TokenAllocation.chooseForWeight(
        metadata.nodes(), node, count, metadata.placement().allocationGoal(node.datacenter()));
  }

  /** Restarts a node whose join was cancelled, or abandons the plan. */
  private void refused(Plan now) {
    story.tell(now.host().name() + " was refused: " + cluster.failure(now.host()));
    if (random.nextInt(2) == 0 && !ended) {
      cluster.start(now.host());
    } else {
      cluster.retire(now.host());
      finish(now, "given up");
    }
  }

  private @Nullable NodeInfo info(SimulatedHost host, ClusterMetadata metadata) {
    UUID id = hostIds.get(host.name());
    return id == null ? null : metadata.node(id);
  }

  private void finish(Plan now, String how) {
    story.tell("operator: " + now.kind + " of " + now.names() + " is " + how);
    boolean isDone = how.equals("done");
    story.count(isDone ? now.kind.name().toLowerCase(Locale.ROOT) : "cancelled");
    story.count("ownership_changes", isDone ? 1 : 0);
    if (isDone && minNodes.size() > 1) {
      story.count(
          now.kind.name().toLowerCase(Locale.ROOT) + "_in_" + cluster.datacenter(now.host()));
    }
    plans.remove(now);
    for (SimulatedHost dead : now.isOfDead() && isDone ? now.hosts : List.<SimulatedHost>of()) {
      if (random.nextInt(2) == 0) {
        story.tell(dead.name() + " comes back from the dead");
        cluster.start(dead);
      }
    }
  }

  /** Retires removed hosts when their nodes have noticed it. Until then, clients may use them. */
  private void retireRemoved(ClusterMetadata metadata) {
    for (SimulatedHost host : List.copyOf(cluster.hosts())) {
      UUID id = hostIds.get(host.name());
      NodeState state = cluster.state(host);
      boolean notices =
          host.isUp() && state != NodeState.DECOMMISSIONED && state != NodeState.STOPPED;
      if (id != null && metadata.isRemoved(id)) {
        removed.add(host.name());
        if (!notices && plans.stream().noneMatch(plan -> plan.hosts.contains(host))) {
          cluster.retire(host);
        }
      }
    }
  }

  private void propose(SimulatedHost via, MetadataChange change) {
    cluster.propose(
        via,
        change,
        TIMEOUT_NANOS,
        Callback.of(
            outcome -> {
              if (outcome instanceof ChangeOutcome.Invalid invalid) {
                story.tell("operator: refused: " + invalid.message());
              }
            },
            failure -> {
              // The operator repeats it if necessary.
            }));
  }
}
