package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Convergence;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
  private static final int REGISTERS_PER_CLIENT = 2;
  private static final int REGISTERS_PER_GROUP = 2 * CLIENTS_EACH * REGISTERS_PER_CLIENT;
  private static final long CONVERGE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final SimulatedWorld world;
  private final boolean breakQuorum;
  private final SimulatedCluster cluster;
  private final List<Group> groups = new ArrayList<>();
  private boolean working = true;

  /** The clients that use the same levels, with their history and registers. */
  private record Group(
      ConsistencyLevel writes,
      ConsistencyLevel reads,
      History history,
      Registers registers,
      int firstRegister) {

    /** The data centre, 0 or 1, whose clients write a register. */
    int writtenIn(int register) {
      return (register - firstRegister) / (CLIENTS_EACH * REGISTERS_PER_CLIENT);
    }
  }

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
    addGroup(ConsistencyLevel.LOCAL_ONE, ConsistencyLevel.LOCAL_ONE);
    addGroup(ConsistencyLevel.LOCAL_QUORUM, ConsistencyLevel.LOCAL_QUORUM);
    addGroup(ConsistencyLevel.EACH_QUORUM, ConsistencyLevel.LOCAL_QUORUM);
    addGroup(ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM);
    groups
        .getFirst()
        .registers
        .create(
            new Replication.NetworkTopology(
                new TreeMap<>(Map.of("dc1", NODES_EACH, "dc2", NODES_EACH))));
    world.links().unreliable(0.01, 0.01, 0.02);
    for (Group group : groups) {
      for (int client = 0; client < 2 * CLIENTS_EACH; client++) {
        new Client(group, client).work();
      }
    }
    Timeline timeline = new Timeline(world.nowNanos());
    progress.accept("the clients work");
    world.runFor(Timeline.CALM_NANOS);
    progress.accept("the network is cut");
    world.links().partition(names(0), names(1));
    world.runFor(Timeline.CUT_NANOS);
    progress.accept("the network is healed");
    world.links().heal();
    List<Convergence> convergences =
        groups.stream()
            .map(group -> new Convergence(cluster, group.registers, group.history))
            .toList();
    world.runFor(Timeline.HEALED_NANOS);
    working = false;
    world.runFor(TimeUnit.SECONDS.toNanos(4));
    world.runUntil(() -> convergences.stream().allMatch(Convergence::isOver), CONVERGE_LIMIT_NANOS);
    List<DatacenterReport.Level> levels = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      levels.add(report(groups.get(i), timeline, convergences.get(i).afterMillis()));
    }
    return DatacenterReport.of(world.seed(), levels, world.traceHash());
  }

  private void addGroup(ConsistencyLevel writes, ConsistencyLevel reads) {
    History history = new History();
    int firstRegister = groups.size() * REGISTERS_PER_GROUP;
    groups.add(new Group(writes, reads, history, new Registers(cluster, history), firstRegister));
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

  private DatacenterReport.Level report(Group group, Timeline timeline, long convergedAfter) {
    History history = group.history;
    Set<Operation> stale = Set.copyOf(history.staleReads(real(group.writes), real(group.reads)));
    long staleHere =
        stale.stream()
            .filter(read -> names(group.writtenIn(read.register())).contains(read.node()))
            .count();
    long lost =
        history.acknowledged().entrySet().stream()
            .filter(written -> group.registers.readAtAll(written.getKey()) < written.getValue())
            .count();
    return new DatacenterReport.Level(
        group.writes,
        group.reads,
        site(history, stale, timeline, 0),
        site(history, stale, timeline, 1),
        staleHere,
        stale.size() - staleHere,
        lost,
        convergedAfter);
  }

  private DatacenterReport.Site site(
      History history, Set<Operation> stale, Timeline timeline, int datacenter) {
    List<String> nodes = names(datacenter);
    Function<Kind, LabReport.Side> side =
        kind ->
            timeline.side(
                history.operations().stream()
                    .filter(operation ->
                        operation.client() >= 0
                            && operation.kind() == kind
                            && nodes.contains(operation.node()))
                    .map(operation -> Timeline.Attempt.of(operation, stale))
                    .toList());
    return new DatacenterReport.Site(side.apply(Kind.WRITE), side.apply(Kind.READ));
  }

  /** Writes its own registers and reads those of its group, through its own data centre. */
  private final class Client {
    private final Group group;
    private final int number;
    private final List<SimulatedHost> nodes;
    private final long[] written = new long[REGISTERS_PER_CLIENT];

    Client(Group group, int number) {
      this.group = group;
      this.number = number;
      this.nodes = hosts(number / CLIENTS_EACH);
    }

    void work() {
      if (!working) {
        return;
      }
      SimulatedHost host = nodes.get(world.random().nextInt(nodes.size()));
      if (world.random().nextInt(2) == 0) {
        int own = world.random().nextInt(REGISTERS_PER_CLIENT);
        int register = group.firstRegister + number * REGISTERS_PER_CLIENT + own;
        group.registers.write(
            number, host, register, ++written[own], real(group.writes), done -> pause());
      } else {
        int register = group.firstRegister + world.random().nextInt(REGISTERS_PER_GROUP);
        group.registers.read(number, host, register, real(group.reads), done -> pause());
      }
    }

    private void pause() {
      world.after(TimeUnit.MILLISECONDS.toNanos(5 + world.random().nextInt(30)), this::work);
    }
  }
}
