package io.quorate.simulation.lab;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.ConditionalRegisters;
import io.quorate.simulation.Counters;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Two numbers to which several clients add 1 at the same time, in one of three ways. At the end a
 * number must be at least as large as the count of acknowledged additions. Otherwise additions were
 * lost.
 */
public final class Additions {
  private static final int NUMBERS = 2;

  /** The way in which a client adds. */
  public enum Way {
    /** Reads the number at QUORUM, and writes the next one at QUORUM. */
    READ_AND_WRITE("QUORUM", "read, write"),
    /** {@code UPDATE … SET n = 8 … IF n = 7}, repeated with the found number if that differs. */
    CONDITIONAL("IF", "IF n = 7"),
    /** {@code UPDATE … SET n = n + 1} with a counter. */
    COUNTER("counter", "n = n + 1");

    final String label;
    final String statement;

    Way(String label, String statement) {
      this.label = label;
      this.statement = statement;
    }
  }

  private final SimulatedCluster cluster;
  private final Way way;
  private final Registers registers;
  private final int firstRegister;
  private final long[] lastSeen = new long[NUMBERS];
  private final long[] acknowledged = new long[NUMBERS];
  private final long[] unknown = new long[NUMBERS];

  /**
   * @param firstRegister for {@link Way#READ_AND_WRITE}, the first register that no one else uses
   */
  Additions(SimulatedCluster cluster, Way way, int firstRegister) {
    this.cluster = cluster;
    this.way = way;
    this.registers = new Registers(cluster, new History());
    this.firstRegister = firstRegister;
  }

  /** Adds 1 to a random number through one node. */
  void add(SimulatedHost host, Consumer<Outcome> done) {
    int number = cluster.world().random().nextInt(NUMBERS);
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

  /** Compares the acknowledged additions with the numbers that all replicas together have. */
  LabReport.Sum report(LabReport.Side majority, LabReport.Side minority) {
    long lost = 0;
    for (int number = 0; number < NUMBERS; number++) {
      lost += Math.max(0, acknowledged[number] - read(number));
    }
    long surplus = 0;
    for (int number = 0; number < NUMBERS; number++) {
      surplus += Math.max(0, read(number) - acknowledged[number] - unknown[number]);
    }
    return new LabReport.Sum(
        way, majority, minority, Arrays.stream(acknowledged).sum(), lost, surplus);
  }

  private long read(int number) {
    SimulatedHost host = cluster.hosts().getFirst();
    return switch (way) {
      case READ_AND_WRITE -> registers.readAtAll(firstRegister + number);
      case CONDITIONAL ->
          Registers.insist(
              cluster,
              (found, _) ->
                  ConditionalRegisters.read(
                      cluster, host, number, ConsistencyLevel.SERIAL, Callback.of(found, _ -> {})));
      case COUNTER -> Counters.read(cluster, number);
    };
  }
}
