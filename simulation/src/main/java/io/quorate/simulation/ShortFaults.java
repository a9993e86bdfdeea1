package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.RunningNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Faults that aim at Paxos and at transactions. They are too short for the failure detector, so
 * nodes disagree about the proposer of a partition, and locks expire while their owners live.
 *
 * <p>Messages to proposers and to acceptors are lost, late or sent twice, at rates that each seed
 * chooses. Single links lose all of them for a moment. Nodes pause, or restart at once.
 */
final class ShortFaults {
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Randomness random;
  private final Story story;
  private final List<Gap> gaps = new ArrayList<>();
  private Rates toProposers = Rates.NONE;
  private Rates toAcceptors = Rates.NONE;
  private boolean ended;

  /** The shares of the messages, in percent, and their longest delay. */
  private record Rates(int lost, int late, int doubled, int lateMillis) {
    static final Rates NONE = new Rates(0, 0, 0, 0);
  }

  /** A time in which some messages are lost. An empty name stands for all hosts. */
  private record Gap(String from, String to, boolean isToProposers) {}

  /** Call this before a node starts. */
  ShortFaults(SimulatedCluster cluster, Story story) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random();
    this.story = story;
    cluster.filterMessaging(Unreliable::new);
  }

  /**
   * Injects faults until {@link #end}.
   *
   * @param comesBack whether a host that is down will be restarted
   */
  void begin(Predicate<SimulatedHost> comesBack) {
    toProposers = drawRates();
    toAcceptors = drawRates();
    story.tell("messages to proposers: " + toProposers + "; to acceptors: " + toAcceptors);
    next(any(200, 600, 2_000), comesBack);
  }

  private Rates drawRates() {
    return new Rates(any(0, 0, 1, 3), any(0, 2, 10), any(0, 5, 25), any(10, 60, 900));
  }

  private int any(int... values) {
    return values[random.nextInt(values.length)];
  }

  private void after(int millis, Runnable task) {
    world.after(TimeUnit.MILLISECONDS.toNanos(millis), task);
  }

  private void next(int spreadMillis, Predicate<SimulatedHost> comesBack) {
    after(
        1 + random.nextInt(spreadMillis),
        () -> {
          if (!ended) {
            one(comesBack);
            next(spreadMillis, comesBack);
          }
        });
  }

  private void one(Predicate<SimulatedHost> comesBack) {
    SimulatedHost victim = RandomQuery.any(cluster.hosts(), random);
    String name = victim.name();
    int millis = 1 + random.nextInt(any(50, 300, 1_200));
    switch (random.nextInt(8)) {
      case 0 -> {
        story.tell(name + " is paused for " + millis + " ms");
        victim.pause(TimeUnit.MILLISECONDS.toNanos(millis));
      }
      case 1 -> restart(victim, millis, comesBack);
      case 2 -> open(new Gap(name, "", true), millis);
      case 3 -> open(new Gap(name, "", false), millis);
      case 4 -> open(new Gap("", name, true), millis);
      case 5 -> open(new Gap("", name, false), millis);
      default -> {
        String to = RandomQuery.any(cluster.hosts(), random).name();
        open(new Gap(name, to, random.nextInt(2) == 0), millis);
      }
    }
  }

  private void restart(SimulatedHost victim, int millis, Predicate<SimulatedHost> comesBack) {
    if (!cluster.serves(victim)) {
      return;
    }
    story.tell("the power of " + victim.name() + " goes for " + millis + " ms");
    victim.crash();
    after(
        millis,
        () -> {
          if (!victim.isUp() && comesBack.test(victim)) {
            cluster.start(victim);
          }
        });
  }

  /** Loses all messages to proposers for some time. The intents of that moment stay meanwhile. */
  void stall(int millis) {
    open(new Gap("", "", true), millis);
  }

  private void open(Gap gap, int millis) {
    story.tell(gap + " for " + millis + " ms");
    gaps.add(gap);
    after(millis, () -> gaps.remove(gap));
  }

  /** Ends the faults. Hosts that are down still restart. */
  void end() {
    ended = true;
    gaps.clear();
    toProposers = Rates.NONE;
    toAcceptors = Rates.NONE;
  }

  private final class Unreliable implements Messaging {
    private final SimulatedHost host;
    private final Messaging real;

    Unreliable(SimulatedHost host, Messaging real) {
      this.host = host;
      this.real = real;
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      real.start(identity, receiver);
    }

    @Override
    public void send(Endpoint to, ByteBuf message) {
      boolean isToProposer = FlawedMessaging.isToProposer(message);
      if (!isToProposer && !FlawedMessaging.isToAcceptor(message)) {
        real.send(to, message);
        return;
      }
      Rates rates = isToProposer ? toProposers : toAcceptors;
      boolean isLate = random.nextInt(100) < rates.late();
      if (isInGap(to, isToProposer) || random.nextInt(100) < rates.lost()) {
        message.release();
        return;
      }
      if (isLate || random.nextInt(100) < rates.doubled()) {
        sendLater(to, ByteBufUtil.getBytes(message), random.nextInt(rates.lateMillis()));
      }
      if (isLate) {
        message.release();
      } else {
        real.send(to, message);
      }
    }

    private boolean isInGap(Endpoint to, boolean isToProposer) {
      return gaps.stream()
          .anyMatch(gap ->
              gap.isToProposers() == isToProposer
                  && (gap.from().isEmpty() || gap.from().equals(host.name()))
                  && (gap.to().isEmpty() || gap.to().equals(to.host())));
    }

    private void sendLater(Endpoint to, byte[] copy, int millis) {
      RunningNode sender = cluster.process(host);
      after(
          millis,
          () -> {
            if (sender != null && cluster.process(host) == sender) {
              cluster.shard(host, 0).execute(() -> real.send(to, Unpooled.wrappedBuffer(copy)));
            }
          });
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }
}
