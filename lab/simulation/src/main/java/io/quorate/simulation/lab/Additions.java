package io.quorate.simulation.lab;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.ConditionalRegisters;
import io.quorate.simulation.Counters;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History.Outcome;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Two numbers to which several clients add 1 at the same time, in one of three ways. At the end a
 * number must be at least as large as the count of acknowledged additions. Otherwise additions were
 * lost.
 */
public final class Additions {
  static final int NUMBERS = 2;

  /** The way in which a client adds. */
  public enum Way {
    /** Reads the number at QUORUM, and writes the next one at QUORUM. */
    READ_AND_WRITE,
    /** {@code UPDATE … SET n = 8 … IF n = 7}, repeated with the found number if that differs. */
    CONDITIONAL,
    /** {@code UPDATE … SET n = n + 1} with a counter. */
    COUNTER
  }

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Way way;
  private final Registers registers;
  private final int firstRegister;
  private final long[] lastSeen = new long[NUMBERS];
  private final long[] acknowledged = new long[NUMBERS];
  private final long[] unknown = new long[NUMBERS];

  /**
   * @param registers the table for {@link Way#READ_AND_WRITE}
   * @param firstRegister the first of its registers that no one else uses
   */
  Additions(SimulatedCluster cluster, Way way, Registers registers, int firstRegister) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.way = way;
    this.registers = registers;
    this.firstRegister = firstRegister;
  }

  /** Adds 1 to a number through one node. */
  void add(SimulatedHost host, int number, Consumer<Outcome> done) {
    Consumer<Outcome> counted =
        outcome -> {
          acknowledged[number] += outcome == Outcome.OK ? 1 : 0;
          unknown[number] += outcome == Outcome.UNKNOWN ? 1 : 0;
          done.accept(outcome);
        };
    switch (way) {
      case READ_AND_WRITE -> readAndWrite(host, firstRegister + number, counted);
      case CONDITIONAL -> swap(host, number, counted);
      case COUNTER ->
          Counters.add(cluster, host, number, ConsistencyLevel.QUORUM, Registers.answer(counted));
    }
  }

  private void readAndWrite(SimulatedHost host, int register, Consumer<Outcome> done) {
    ConsistencyLevel level = ConsistencyLevel.QUORUM;
    registers.read(
        0,
        host,
        register,
        level,
        read -> {
          if (read.outcome() == Outcome.OK) {
            registers.write(
                0, host, register, read.value() + 1, level, write -> done.accept(write.outcome()));
          } else {
            done.accept(read.outcome());
          }
        });
  }

  private void swap(SimulatedHost host, int number, Consumer<Outcome> done) {
    long expected = lastSeen[number];
    ConditionalRegisters.swap(
        cluster,
        host,
        new ConditionalRegisters.Swap(number, expected, expected + 1),
        Callback.of(
            outcome -> {
              if (outcome.applied()) {
                lastSeen[number] = expected + 1;
                done.accept(Outcome.OK);
              } else {
                lastSeen[number] = Registers.value(outcome.rows().fragment());
                swap(host, number, done);
              }
            },
            failure -> done.accept(Registers.outcome(failure))));
  }

  long acknowledged() {
    return Arrays.stream(acknowledged).sum();
  }

  /** Returns how many acknowledged additions are missing, from all replicas together. */
  long lost() {
    long lost = 0;
    for (int number = 0; number < NUMBERS; number++) {
      lost += Math.max(0, acknowledged[number] - read(number));
    }
    return lost;
  }

  /** Returns how many additions counted that no client has sent, or that counted twice. */
  long surplus() {
    long surplus = 0;
    for (int number = 0; number < NUMBERS; number++) {
      surplus += Math.max(0, read(number) - acknowledged[number] - unknown[number]);
    }
    return surplus;
  }

  private long read(int number) {
    if (way == Way.COUNTER) {
      return Counters.read(cluster, number);
    }
    long[] found = {-1};
    SimulatedHost host = cluster.hosts().getFirst();
    for (int attempt = 0; attempt < 20 && found[0] < 0; attempt++) {
      if (way == Way.CONDITIONAL) {
        ConditionalRegisters.read(
            cluster,
            host,
            number,
            ConsistencyLevel.SERIAL,
            Callback.of(value -> found[0] = value, failure -> {}));
      } else {
        registers.read(
            -1,
            host,
            firstRegister + number,
            ConsistencyLevel.ALL,
            read -> found[0] = read.outcome() == Outcome.OK ? read.value() : -1);
      }
      world.runUntil(() -> found[0] >= 0, cluster.limit(TimeUnit.SECONDS.toNanos(3)));
    }
    return found[0];
  }
}
