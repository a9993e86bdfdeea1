package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.simulation.model.RandomQuery;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that write their own {@link Registers} and read those of all clients, each time at a
 * random node. The checks:
 *
 * <ul>
 *   <li>No acknowledged QUORUM write is lost, and no QUORUM read was stale.
 *   <li>Until a replica of a register has lost rows, ONE and ALL find the writes of each other.
 *   <li>The replicas agree in the end.
 * </ul>
 */
final class RegisterClients implements Actor {
  private static final int CLIENTS = 4;

  private final Simulation run;
  private final Randomness random;
  private final History history = new History();
  private final Registers registers;
  private final boolean isHot;
  private final ConsistencyLevel usualLevel;

  /** The last value that was sent to each register. */
  private final long[] written;

  /** The hosts that have been replicas of each register. */
  private final Map<Integer, Set<String>> holders = new HashMap<>();

  /** The reads that have ended after a replica of their register had lost rows. */
  private final Set<History.Operation> afterLoss = new HashSet<>();

  /** The reads that have ended after a node had left while it was down, and may not know it. */
  private final Set<History.Operation> afterLeave = new HashSet<>();

  private long holdersEpoch;

  RegisterClients(Simulation run) {
    this.run = run;
    random = run.world.random();
    registers = new Registers(run.cluster, history);
    isHot = run.has(Setting.HOT_REGISTERS);
    usualLevel =
        run.has(NegativeControl.LEVEL_ONE) ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
    written = new long[CLIENTS * (isHot ? 3 : 12)];
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(registers.table());
  }

  @Override
  public void begin(Simulation run) {
    IntStream.range(0, CLIENTS)
        .forEach(client ->
            run.clients.start(isHot ? 20 * run.crowd() : 80, then -> request(client, then)));
  }

  /** A change of ownership has several epochs, and lasts longer than the pause of a client. */
  private void noteHolders() {
    ClusterMetadata metadata = run.cluster.metadata();
    if (metadata.epoch() <= holdersEpoch) {
      return;
    }
    holdersEpoch = metadata.epoch();
    for (int register = 0; register < written.length; register++) {
      long token = KeyedTables.token(register);
      Stream.of(
              metadata.replicas(Registers.KEYSPACE, token),
              metadata.placement().otherReplicas(Registers.KEYSPACE, token))
          .flatMap(List::stream)
          .map(run.cluster::hostOf)
          .forEach(holders.computeIfAbsent(register, _ -> new HashSet<>())::add);
    }
  }

  private boolean mayHaveLostCopy(int register) {
    noteHolders();
    return run.story.counted("left_while_down") > 0
        || holders.getOrDefault(register, Set.of()).stream()
            .anyMatch(
                host -> run.faults.operator.hasKilled(host) || run.faults.disks.wasDamaged(host));
  }

  private void request(int client, Runnable then) {
    noteHolders();
    SimulatedHost host = RandomQuery.any(run.cluster.dataHosts(), random);
    ConsistencyLevel level =
        isHot || random.nextInt(5) > 0
            ? usualLevel
            : RandomQuery.any(List.of(ConsistencyLevel.ONE, ConsistencyLevel.ALL), random);
    if (random.nextInt(2) == 0) {
      int own = client + CLIENTS * random.nextInt(written.length / CLIENTS);
      registers.write(
          client,
          host,
          own,
          ++written[own],
          level,
          write -> {
            run.story.count("acknowledged_writes", write.outcome() == Outcome.OK ? 1 : 0);
            run.story.count("unknown_writes", write.outcome() == Outcome.UNKNOWN ? 1 : 0);
            then.run();
          });
    } else {
      registers.read(
          client,
          host,
          random.nextInt(written.length),
          level,
          read -> {
            run.story.count("reads", read.outcome() == Outcome.OK ? 1 : 0);
            if (mayHaveLostCopy(read.register())) {
              afterLoss.add(read);
            }
            if (run.story.counted("left_while_down") > 0) {
              afterLeave.add(read);
            }
            then.run();
          });
    }
  }

  @Override
  public void check(Simulation run) {
    Set<ConsistencyLevel> strong = EnumSet.of(usualLevel, ConsistencyLevel.ALL);
    Map<Integer, Long> acknowledged = history.acknowledged(strong);
    for (int register = 0; register < written.length; register++) {
      checkAcknowledged(register, acknowledged.getOrDefault(register, 0L));
    }
    IntStream.range(0, written.length).forEach(this::checkAgreement);
    history.anomalies(strong).forEach(run.story::violate);
    // Only a write at ONE can be lost with one copy.
    Stream.concat(
            history.staleReads(ConsistencyLevel.ONE, ConsistencyLevel.ALL).stream()
                .filter(read -> !afterLoss.contains(read)),
            history.staleReads(ConsistencyLevel.ALL, ConsistencyLevel.ONE).stream()
                .filter(read -> !afterLeave.contains(read)))
        .forEach(read -> run.story.violate("stale read, although R + W > N: " + read));
  }

  /** Reads a register from all replicas, which also repairs them. */
  private void checkAcknowledged(int register, long acknowledged) {
    List<SimulatedHost> hosts = run.cluster.dataHosts();
    long found = -1;
    for (int attempt = 0; attempt < 20 && found < 0; attempt++) {
      found = readNow(hosts.get(attempt % hosts.size()), register, ConsistencyLevel.ALL);
    }
    if (found < acknowledged) {
      run.story.violate(
          "acknowledged write lost: register %d was written %d, all replicas together have %d"
              .formatted(register, acknowledged, found));
    }
  }

  /** Checks the replicas with reads at ONE. This is sufficient after a read at ALL. */
  private void checkAgreement(int register) {
    SortedMap<String, Long> seen = new TreeMap<>();
    for (SimulatedHost host : run.cluster.dataHosts()) {
      seen.put(host.name(), readNow(host, register, ConsistencyLevel.ONE));
    }
    if (Set.copyOf(seen.values()).size() != 1 || seen.containsValue(-1L)) {
      run.story.violate("the replicas of register " + register + " differ: " + seen);
    }
  }

  /** Reads a register. Returns -1 when the read fails. */
  private long readNow(SimulatedHost host, int register, ConsistencyLevel level) {
    History.Operation read =
        run.result(10, "a read", then -> registers.read(-1, host, register, level, then));
    if (read.outcome() != Outcome.OK) {
      run.runSeconds(1);
      return -1;
    }
    return read.value();
  }
}
