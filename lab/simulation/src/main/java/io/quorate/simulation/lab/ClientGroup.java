package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The clients of a lab that use the same consistency levels. Each writes its own registers, and
 * reads those of the whole group.
 */
final class ClientGroup {
  static final int REGISTERS_PER_CLIENT = 2;

  final History history = new History();
  final Registers registers;
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final ConsistencyLevel writes;
  private final ConsistencyLevel reads;
  private final int firstRegister;

  /** The last value that was sent to each register. */
  private final long[] written;

  private boolean isWorking = true;
  private long convergedAfterMillis = -1;

  /**
   * @param number the position among the groups of a lab, which have equally many clients
   */
  ClientGroup(
      SimulatedCluster cluster,
      int number,
      int clients,
      ConsistencyLevel writes,
      ConsistencyLevel reads) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.registers = new Registers(cluster, history);
    this.writes = writes;
    this.reads = reads;
    this.written = new long[clients * REGISTERS_PER_CLIENT];
    this.firstRegister = number * written.length;
  }

  /**
   * Starts the clients.
   *
   * @param hosts returns the host to which a client sends its next request
   */
  void begin(IntFunction<SimulatedHost> hosts) {
    IntStream.range(0, written.length / REGISTERS_PER_CLIENT)
        .forEach(client -> work(client, hosts));
  }

  void end() {
    isWorking = false;
  }

  private void work(int client, IntFunction<SimulatedHost> hosts) {
    if (!isWorking) {
      return;
    }
    SimulatedHost host = hosts.apply(client);
    Consumer<Operation> pause =
        done ->
            world.after(
                TimeUnit.MILLISECONDS.toNanos(5 + world.random().nextInt(30)),
                () -> work(client, hosts));
    if (world.random().nextInt(2) == 0) {
      int own = client * REGISTERS_PER_CLIENT + world.random().nextInt(REGISTERS_PER_CLIENT);
      registers.write(client, host, firstRegister + own, ++written[own], writes, pause);
    } else {
      int any = world.random().nextInt(written.length);
      registers.read(client, host, firstRegister + any, reads, pause);
    }
  }

  /** Returns the client that writes a register. */
  int writer(int register) {
    return (register - firstRegister) / REGISTERS_PER_CLIENT;
  }

  /**
   * Begins to measure when all replicas have the writes that are acknowledged now. Each node is a
   * replica of all rows. So a read at ONE returns the rows of the node itself, without a read
   * repair.
   */
  void measureConvergence() {
    awaitValues(history.acknowledged(), world.nowNanos());
  }

  /** Reads the first of the missing registers at all nodes, and goes on when all have its value. */
  private void awaitValues(SortedMap<Integer, Long> missing, long beginNanos) {
    if (missing.isEmpty()) {
      convergedAfterMillis = TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - beginNanos);
      return;
    }
    Map.Entry<Integer, Long> wanted = missing.firstEntry();
    List<Boolean> answers = new ArrayList<>();
    Consumer<Operation> answered =
        read -> {
          answers.add(read.outcome() == Outcome.OK && read.value() >= wanted.getValue());
          if (answers.size() < cluster.hosts().size()) {
            return;
          } else if (answers.contains(false)) {
            world.after(TimeUnit.MILLISECONDS.toNanos(20), () -> awaitValues(missing, beginNanos));
          } else {
            missing.pollFirstEntry();
            awaitValues(missing, beginNanos);
          }
        };
    for (SimulatedHost host : cluster.hosts()) {
      registers.read(-1, host, wanted.getKey(), ConsistencyLevel.ONE, answered);
    }
  }

  /** Returns the measured time; -1 until all replicas have the writes. */
  long convergedAfterMillis() {
    return convergedAfterMillis;
  }

  Set<Operation> staleReads() {
    return Set.copyOf(history.staleReads(writes, reads));
  }

  /** Returns the number of registers whose last acknowledged write no replica has. */
  long lostWrites() {
    return history.acknowledged().entrySet().stream()
        .filter(last -> registers.readAtAll(last.getKey()) < last.getValue())
        .count();
  }
}
