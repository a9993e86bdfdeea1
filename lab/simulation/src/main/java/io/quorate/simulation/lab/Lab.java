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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
  private final Map<Additions, Requests> adders = new LinkedHashMap<>();

  private boolean working = true;
  private int keyspaces;
  private Timeline timeline = new Timeline(0);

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
    int firstRegister = groups.size() * CLIENTS_PER_LEVEL * ClientGroup.REGISTERS_PER_CLIENT;
    for (Additions.Way way : Additions.Way.values()) {
      Additions additions = new Additions(cluster, way, firstRegister);
      Requests requests = new Requests(additions::add, () -> 5 + world.random().nextInt(30));
      adders.put(additions, requests);
      IntStream.range(0, CLIENTS_PER_LEVEL).forEach(client -> requests.work(isInMinority(client)));
    }
    List<CausalClients> causalClients = List.of(causalClients(false), causalClients(true));
    causalClients.forEach(CausalClients::begin);
    Requests changes = new Requests(this::changeMetadata, () -> 200);
    changes.work(false);
    changes.work(true);
    timeline = new Timeline(world.nowNanos());
    Timeline.run(
        world,
        progress,
        groups,
        () -> world.links().partition(List.of("10.0.0.1", "10.0.0.2"), List.of("10.0.0.3")),
        () -> {
          working = false;
          causalClients.forEach(CausalClients::end);
        });

    List<LabReport.Level> levels = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      levels.add(report(LEVELS.get(i), groups.get(i)));
    }
    List<LabReport.Sum> sums = new ArrayList<>();
    adders.forEach(
        (additions, sent) -> sums.add(additions.report(sent.side(false), sent.side(true))));
    List<LabReport.Expectations> expectations = causalClients.stream().map(this::report).toList();
    LabReport.Metadata metadata =
        new LabReport.Metadata(
            changes.side(false), changes.side(true), changes.slowestRefusalMillis());
    return LabReport.of(world.seed(), levels, sums, expectations, metadata, world.traceHash());
  }

  private CausalClients causalClients(boolean haveContexts) {
    int firstRegister = CAUSAL_REGISTERS * (haveContexts ? 2 : 1);
    return new CausalClients(
        cluster,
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
        operations.stream().filter(done -> done.is(Kind.READ, Outcome.OK)).count(),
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

  private void changeMetadata(SimulatedHost via, Consumer<Outcome> done) {
    KeyspaceMetadata keyspace =
        new KeyspaceMetadata("lab" + keyspaces++, new Replication.Simple(1), true);
    Registers registers = groups.getFirst().registers;
    registers.attempt(via, new MetadataChange.CreateKeyspace(keyspace, true), done);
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

  /** The clients that repeat one kind of request, and their attempts on each side of the cut. */
  private final class Requests {
    private final BiConsumer<SimulatedHost, Consumer<Outcome>> request;
    private final IntSupplier pauseMillis;
    private final List<Timeline.Attempt> ofMajority = new ArrayList<>();
    private final List<Timeline.Attempt> ofMinority = new ArrayList<>();

    Requests(BiConsumer<SimulatedHost, Consumer<Outcome>> request, IntSupplier pauseMillis) {
      this.request = request;
      this.pauseMillis = pauseMillis;
    }

    /** Starts a client. */
    void work(boolean inMinority) {
      if (!working) {
        return;
      }
      long begin = world.nowNanos();
      request.accept(
          host(inMinority),
          outcome -> {
            (inMinority ? ofMinority : ofMajority)
                .add(new Timeline.Attempt(begin, world.nowNanos(), outcome, false));
            world.after(
                TimeUnit.MILLISECONDS.toNanos(pauseMillis.getAsInt()), () -> work(inMinority));
          });
    }

    LabReport.Side side(boolean inMinority) {
      return timeline.side(inMinority ? ofMinority : ofMajority);
    }

    long slowestRefusalMillis() {
      return Stream.concat(ofMajority.stream(), ofMinority.stream())
          .filter(each -> timeline.isCut(each.beginNanos()) && each.outcome() == Outcome.REFUSED)
          .mapToLong(each -> TimeUnit.NANOSECONDS.toMillis(each.endNanos() - each.beginNanos()))
          .max()
          .orElse(0);
    }
  }
}
