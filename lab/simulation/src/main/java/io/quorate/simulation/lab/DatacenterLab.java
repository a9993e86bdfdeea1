package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compares the consistency levels of a cluster with two data centres while the link between them is
 * cut. Each data centre has three nodes, and each node has all rows. Clients write and read
 * registers through the nodes of their own data centre. Each register is written by one client, but
 * read in both data centres.
 */
public final class DatacenterLab {
  private static final int NODES_EACH = 3;
  private static final int CLIENTS_EACH = 3;

  private static final List<Levels> LEVELS =
      List.of(
          new Levels(ConsistencyLevel.LOCAL_ONE, ConsistencyLevel.LOCAL_ONE),
          new Levels(ConsistencyLevel.LOCAL_QUORUM, ConsistencyLevel.LOCAL_QUORUM),
          new Levels(ConsistencyLevel.EACH_QUORUM, ConsistencyLevel.LOCAL_QUORUM),
          new Levels(ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM));

  private final SimulatedWorld world;
  private final boolean breakQuorum;
  private final SimulatedCluster cluster;
  private final List<ClientGroup> groups = new ArrayList<>();

  private record Levels(ConsistencyLevel writes, ConsistencyLevel reads) {}

  private DatacenterLab(long seed, boolean breakQuorum) {
    this.world = new SimulatedWorld(seed);
    this.breakQuorum = breakQuorum;
    this.cluster = new SimulatedCluster(world, 2 * NODES_EACH);
  }

  /**
   * Runs the scenario.
   *
   * @param breakQuorum a negative control: the operations that are reported as LOCAL_QUORUM use
   *     LOCAL_ONE, so the report must contain a broken promise
   * @param progress gets the name of each phase when it begins
   */
  public static DatacenterReport run(long seed, boolean breakQuorum, Consumer<String> progress) {
    return new DatacenterLab(seed, breakQuorum).run(progress);
  }

  private DatacenterReport run(Consumer<String> progress) {
    progress.accept("the nodes start");
    for (int i = 0; i < cluster.hosts().size(); i++) {
      cluster.setDatacenter(cluster.hosts().get(i), "dc" + (1 + i / NODES_EACH));
    }
    cluster.startAll();
    for (Levels levels : LEVELS) {
      groups.add(
          new ClientGroup(
              cluster, groups.size(), 2 * CLIENTS_EACH, real(levels.writes), real(levels.reads)));
    }
    SortedMap<String, Integer> factors =
        new TreeMap<>(Map.of("dc1", NODES_EACH, "dc2", NODES_EACH));
    groups.getFirst().registers.create(new Replication.NetworkTopology(factors));
    world.links().unreliable(0.01, 0.01, 0.02);
    groups.forEach(group -> group.begin(this::nearHost));
    Timeline timeline = new Timeline(world.nowNanos());
    Timeline.run(
        world, progress, groups, () -> world.links().partition(names(0), names(1)), () -> {});

    List<DatacenterReport.Level> levels = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      levels.add(report(LEVELS.get(i), groups.get(i), timeline));
    }
    return DatacenterReport.of(world.seed(), levels, world.traceHash());
  }

  /** Returns a random node in the data centre of a client. */
  private SimulatedHost nearHost(int client) {
    return hosts(client / CLIENTS_EACH).get(world.random().nextInt(NODES_EACH));
  }

  private List<SimulatedHost> hosts(int datacenter) {
    return cluster.hosts().subList(datacenter * NODES_EACH, (datacenter + 1) * NODES_EACH);
  }

  private List<String> names(int datacenter) {
    return hosts(datacenter).stream().map(SimulatedHost::name).toList();
  }

  private ConsistencyLevel real(ConsistencyLevel level) {
    return breakQuorum && level == ConsistencyLevel.LOCAL_QUORUM
        ? ConsistencyLevel.LOCAL_ONE
        : level;
  }

  private DatacenterReport.Level report(Levels levels, ClientGroup group, Timeline timeline) {
    long convergedAfter = group.convergedAfterMillis();
    Set<Operation> stale = group.staleReads();
    long staleHere =
        stale.stream()
            .filter(
                read -> names(group.writer(read.register()) / CLIENTS_EACH).contains(read.node()))
            .count();
    return new DatacenterReport.Level(
        levels.writes,
        levels.reads,
        site(group.history, stale, timeline, 0),
        site(group.history, stale, timeline, 1),
        staleHere,
        stale.size() - staleHere,
        group.lostWrites(),
        convergedAfter);
  }

  private DatacenterReport.Site site(
      History history, Set<Operation> stale, Timeline timeline, int datacenter) {
    List<String> nodes = names(datacenter);
    Function<Kind, LabReport.Side> side =
        kind ->
            timeline.side(
                history.operations(),
                stale,
                each -> each.kind() == kind && nodes.contains(each.node()));
    return new DatacenterReport.Site(side.apply(Kind.WRITE), side.apply(Kind.READ));
  }
}
