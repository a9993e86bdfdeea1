package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.CausalClients;
import io.quorate.simulation.ConditionalRegisters;
import io.quorate.simulation.Counters;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares consistency levels and the metadata ring in a simulated network partition. Clients write
 * and read registers at ONE, QUORUM and ALL, and change the schema. Other clients add 1 to the same
 * numbers, in the three ways of {@link Additions}. Further clients use ONE, with and without a
 * causal context, and check that no read returns an older value than before ({@link
 * CausalClients}). Meanwhile a cluster of three nodes is partitioned into two and one, and then
 * healed. Each group of clients has its own rows, and clients on both sides of the partition.
 */
public final class Lab {
  private static final List<ConsistencyLevel> LEVELS =
      List.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM, ConsistencyLevel.ALL);
  private static final int CLIENTS_PER_LEVEL = 5;
  private static final int MINORITY_CLIENTS = 2;

  /** The registers from this number on belong to {@link CausalClients}. */
  private static final int CAUSAL_REGISTERS = 1_000;

  private final SimulatedWorld world;
  private final boolean breakQuorum;
  private final SimulatedCluster cluster;
  private final List<ClientGroup> groups = new ArrayList<>();
  private final List<Attempt> metadataAttempts = new ArrayList<>();
  private final List<Adders> adders = new ArrayList<>();

  /** Clients without a causal context, and clients with one. */
  private final List<CausalClients> causalClients = new ArrayList<>();

  private boolean working = true;
  private int keyspaces;
  private Timeline timeline = new Timeline(0);

  /** An attempt to change the metadata, or to add 1. */
  private record Attempt(boolean inMinority, long beginNanos, long endNanos, Outcome outcome) {}

  private Lab(long seed, boolean breakQuorum) {
    this.world = new SimulatedWorld(seed);
    this.breakQuorum = breakQuorum;
    this.cluster = new SimulatedCluster(world, 3);
  }

  /**
   * Runs the scenario.
   *
   * @param breakQuorum a negative control: the operations that are reported as QUORUM use ONE, so
   *     the report must contain a broken promise
   * @param progress gets the name of each phase when it begins
   */
  public static LabReport run(long seed, boolean breakQuorum, Consumer<String> progress) {
    return new Lab(seed, breakQuorum).run(progress);
  }

  private LabReport run(Consumer<String> progress) {
    progress.accept("the nodes start");
    cluster.startAll();
    for (ConsistencyLevel level : LEVELS) {
      groups.add(
          new ClientGroup(cluster, groups.size(), CLIENTS_PER_LEVEL, real(level), real(level)));
    }
    Registers registers = groups.getFirst().registers;
    registers.create(3);
    groups.forEach(group -> group.begin(client -> host(isInMinority(client))));
    registers.change(ConditionalRegisters.creation());
    registers.change(Counters.creation());
    for (Additions.Way way : Additions.Way.values()) {
      Adders group = new Adders(way);
      adders.add(group);
      for (int client = 0; client < CLIENTS_PER_LEVEL; client++) {
        group.work(isInMinority(client));
      }
    }
    for (boolean haveContexts : new boolean[] {false, true}) {
      causalClients.add(causalClients(haveContexts));
    }
    causalClients.forEach(CausalClients::begin);
    changeMetadata(false);
    changeMetadata(true);
    timeline = new Timeline(world.nowNanos());
    Timeline.run(
        world,
        progress,
        groups,
        () -> world.links().partition(List.of("10.0.0.1", "10.0.0.2"), List.of("10.0.0.3")),
        this::endOtherClients);

    List<LabReport.Level> levels = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      levels.add(report(LEVELS.get(i), groups.get(i)));
    }
    List<LabReport.Sum> sums = adders.stream().map(Adders::report).toList();
    List<LabReport.Expectations> expectations = causalClients.stream().map(this::report).toList();
    return LabReport.of(world.seed(), levels, sums, expectations, metadata(), world.traceHash());
  }

  private void endOtherClients() {
    working = false;
    causalClients.forEach(CausalClients::end);
  }

  private CausalClients causalClients(boolean haveContexts) {
    Registers registers = new Registers(cluster, new History());
    int firstRegister = CAUSAL_REGISTERS * (haveContexts ? 2 : 1);
    return new CausalClients(
        world,
        registers,
        firstRegister,
        CLIENTS_PER_LEVEL,
        haveContexts,
        client -> host(isInMinority(client)));
  }

  private LabReport.Expectations report(CausalClients clients) {
    List<Operation> operations = clients.operations();
    return new LabReport.Expectations(
        clients.haveContexts(),
        side(operations, Set.of(), false),
        side(operations, Set.of(), true),
        operations.stream()
            .filter(done -> done.kind() == Kind.READ && done.outcome() == Outcome.OK)
            .count(),
        clients.violations().size());
  }

  private SimulatedHost host(boolean inMinority) {
    return inMinority ? cluster.hosts().get(2) : cluster.hosts().get(world.random().nextInt(2));
  }

  private static boolean isInMinority(int client) {
    return client >= CLIENTS_PER_LEVEL - MINORITY_CLIENTS;
  }

  private ConsistencyLevel real(ConsistencyLevel level) {
    return breakQuorum && level == ConsistencyLevel.QUORUM ? ConsistencyLevel.ONE : level;
  }

  private void changeMetadata(boolean inMinority) {
    if (!working) {
      return;
    }
    long begin = world.nowNanos();
    KeyspaceMetadata keyspace =
        new KeyspaceMetadata("lab" + keyspaces++, new Replication.Simple(1), true);
    groups
        .getFirst()
        .registers
        .attempt(
            host(inMinority),
            new MetadataChange.CreateKeyspace(keyspace, true),
            outcome -> {
              metadataAttempts.add(new Attempt(inMinority, begin, world.nowNanos(), outcome));
              world.after(TimeUnit.MILLISECONDS.toNanos(200), () -> changeMetadata(inMinority));
            });
  }

  private LabReport.Level report(ConsistencyLevel level, ClientGroup group) {
    History history = group.history;
    Set<Operation> stale = group.staleReads();
    return new LabReport.Level(
        level.name(),
        side(history.operations(), stale, false),
        side(history.operations(), stale, true),
        history.count(Kind.READ, Outcome.OK),
        stale.size(),
        history.count(Kind.WRITE, Outcome.OK),
        group.lostWrites(),
        group.convergedAfterMillis());
  }

  private LabReport.Side side(
      List<Operation> operations, Set<Operation> stale, boolean inMinority) {
    return timeline.side(operations, stale, each -> each.node().equals("10.0.0.3") == inMinority);
  }

  private LabReport.Metadata metadata() {
    long slowestRefusalNanos =
        metadataAttempts.stream()
            .filter(attempt -> timeline.isCut(attempt.beginNanos()))
            .filter(attempt -> attempt.outcome() == Outcome.REFUSED)
            .mapToLong(attempt -> attempt.endNanos() - attempt.beginNanos())
            .max()
            .orElse(0);
    return new LabReport.Metadata(
        sideOf(metadataAttempts, false),
        sideOf(metadataAttempts, true),
        TimeUnit.NANOSECONDS.toMillis(slowestRefusalNanos));
  }

  private LabReport.Side sideOf(List<Attempt> attempts, boolean inMinority) {
    return timeline.side(
        attempts.stream()
            .filter(attempt -> attempt.inMinority() == inMinority)
            .map(attempt ->
                new Timeline.Attempt(attempt.beginNanos, attempt.endNanos, attempt.outcome, false))
            .toList());
  }

  /** The clients that add 1 in one way. */
  private final class Adders {
    private final Additions.Way way;
    private final Additions additions;
    private final List<Attempt> attempts = new ArrayList<>();

    Adders(Additions.Way way) {
      this.way = way;
      int firstRegister = groups.size() * CLIENTS_PER_LEVEL * ClientGroup.REGISTERS_PER_CLIENT;
      Registers registers = new Registers(cluster, new History());
      this.additions = new Additions(cluster, way, registers, firstRegister);
    }

    void work(boolean inMinority) {
      if (!working) {
        return;
      }
      long begin = world.nowNanos();
      additions.add(
          host(inMinority),
          world.random().nextInt(Additions.NUMBERS),
          outcome -> {
            attempts.add(new Attempt(inMinority, begin, world.nowNanos(), outcome));
            int pauseMillis = 5 + world.random().nextInt(30);
            world.after(TimeUnit.MILLISECONDS.toNanos(pauseMillis), () -> work(inMinority));
          });
    }

    LabReport.Sum report() {
      return new LabReport.Sum(
          way,
          sideOf(attempts, false),
          sideOf(attempts, true),
          additions.acknowledged(),
          additions.lost(),
          additions.surplus());
    }
  }
}
