package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedPipe;
import io.quorate.node.RunningNode;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.StalledFetches;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The faults of links and of single messages. {@link Fault} describes each of them. */
final class NetworkFaults {
  final StalledFetches fetches;
  private final Simulation run;
  private final SimulatedCluster cluster;
  private final List<Cut> cuts = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();
  private int raftSilences;
  private Rule missedWrites = sent -> false;
  private Rule bareQuorums = sent -> false;
  private Consumer<Sent> lateCopies = sent -> {};

  private record Cut(List<String> from, List<String> to, boolean isBothWays) {}

  private record Sent(
      SimulatedHost from, Messaging link, NodeAddress to, String toHost, ByteBuf bytes) {}

  private interface Rule {
    boolean loses(Sent sent);
  }

  NetworkFaults(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.fetches = new StalledFetches(run.world);
    cluster.filterMessaging((host, real) -> {
      Messaging link = fetches.filter(real);
      return new MessageTap(
          link,
          (to, bytes) -> loses(new Sent(host, link, to, run.world.links().hostOf(to), bytes)));
    });
  }

  /** No request needs Raft or hints, so the loss of their messages excuses none. */
  private boolean loses(Sent sent) {
    boolean isLost = isLostByRule(sent);
    if (isLost && !MessageTap.isOfRaft(sent.bytes) && !MessageTap.isHint(sent.bytes)) {
      run.world.links().noteTrouble(sent.from.name(), sent.toHost, 0);
    }
    return isLost;
  }

  private boolean isLostByRule(Sent sent) {
    lateCopies.accept(sent);
    return rules.stream().anyMatch(rule -> rule.loses(sent))
        || missedWrites.loses(sent)
        || bareQuorums.loses(sent);
  }

  void heal() {
    rules.clear();
    endMissedWrites();
    bareQuorums = sent -> false;
    fetches.stall(0);
    run.world.links().unreliable(0, 0, 0);
  }

  /** Cuts off a node. One time in five, about half of the other nodes are on its side. */
  void partition(SimulatedHost victim, Randomness random) {
    boolean isGroup = random.nextInt(5) == 0;
    int millis = random.nextInt(4_000 * Math.min(2, run.recipe.calm()));
    Cut cut = new Cut(new ArrayList<>(), new ArrayList<>(), random.nextInt(2) == 0);
    for (SimulatedHost host : cluster.hosts()) {
      (host == victim || (isGroup && random.nextInt(2) == 0) ? cut.from : cut.to).add(host.name());
    }
    cut(cut, millis);
  }

  /** Cuts off a node or its data centre, unless there is a cut already. */
  void isolate(SimulatedHost victim, int millis, Randomness random) {
    boolean isWhole = run.has(Setting.TWO_DATACENTERS) && random.nextInt(3) > 0;
    Cut cut = new Cut(new ArrayList<>(), new ArrayList<>(), random.nextInt(4) > 0);
    for (SimulatedHost host : cluster.hosts()) {
      boolean isNear = cluster.datacenter(host).equals(cluster.datacenter(victim));
      (host == victim || (isWhole && isNear) ? cut.from : cut.to).add(host.name());
    }
    if (cuts.isEmpty()) {
      cut(cut, millis);
    }
  }

  boolean isRaftSilent() {
    return raftSilences > 0;
  }

  void silenceRaft(SimulatedHost victim, int millis, Randomness random) {
    boolean isOfAll = random.nextInt(3) == 0;
    run.story.tell(
        "Raft does not reach " + (isOfAll ? "any node" : victim.name()) + " for " + millis + " ms");
    Rule rule =
        sent -> MessageTap.isOfRaft(sent.bytes) && (isOfAll || sent.toHost.equals(victim.name()));
    raftSilences++;
    run.faults.endAfter(millis, () -> raftSilences--);
    rules.add(rule);
    run.faults.endAfter(millis, () -> rules.remove(rule));
  }

  void breakLink(SimulatedHost from, int mostMillis, Randomness random) {
    SimulatedHost to = RandomQuery.any(cluster.dataHosts(), random);
    if (to != from) {
      cut(new Cut(List.of(from.name()), List.of(to.name()), false), random.nextInt(mostMillis));
    }
  }

  private void cut(Cut cut, int millis) {
    run.story.count("cuts");
    run.story.tell(
        "%s is cut from %s for %d ms%s"
            .formatted(cut.from, cut.to, millis, cut.isBothWays ? "" : ", one way"));
    cuts.add(cut);
    apply(cut);
    run.faults.endAfter(
        millis,
        () -> {
          cuts.remove(cut);
          run.world.links().heal();
          cuts.forEach(this::apply);
        });
  }

  private void apply(Cut cut) {
    if (cut.isBothWays) {
      run.world.links().partition(cut.from, cut.to);
    } else {
      cut.from.forEach(from -> cut.to.forEach(to -> run.world.links().cutOneWay(from, to)));
    }
  }

  void moveApart(Randomness random) {
    int millis = 20 + random.nextInt(281);
    run.story.tell("a round trip between data centres takes " + millis + " ms");
    run.world.links().pipes().forEach(pipe -> pipe.setDelay(millis * 500_000L));
  }

  void congest(Randomness random) {
    SimulatedPipe pipe = RandomQuery.any(run.world.links().pipes(), random);
    int rate = 10_000 << random.nextInt(4);
    int millis = random.nextInt(10_000);
    run.story.tell("a link carries " + rate + " bytes a second for " + millis + " ms");
    pipe.setRate(rate);
    run.faults.endAfter(millis, () -> pipe.setRate(0));
  }

  void loseWrites(SimulatedHost victim, Randomness random) {
    run.story.tell(victim.name() + " misses writes");
    missedWrites =
        sent ->
            (MessageTap.isMutation(sent.bytes) || MessageTap.isHint(sent.bytes))
                && sent.toHost.equals(victim.name())
                && random.nextInt(4) > 0;
  }

  void endMissedWrites() {
    missedWrites = sent -> false;
  }

  /** Keeps the readings of other clocks from a node for some time. */
  void loseClockReadings(SimulatedHost victim, int millis) {
    Rule rule = sent -> MessageTap.isClockReading(sent.bytes) && sent.toHost.equals(victim.name());
    rules.add(rule);
    run.faults.endAfter(millis, () -> rules.remove(rule));
  }

  void loseDistantWrites() {
    run.story.tell("writes stay in their data centre");
    rules.add(sent -> {
      List<String> distant =
          cluster.hosts().stream()
              .filter(host -> !cluster.datacenter(host).equals(cluster.datacenter(sent.from)))
              .map(SimulatedHost::name)
              .toList();
      boolean isLost = MessageTap.isWriteOrHint(sent.bytes) && distant.contains(sent.toHost);
      if (isLost && !MessageTap.isHint(sent.bytes)) {
        // The replicas behind a relay get no message, but their links are just as broken.
        distant.forEach(host -> run.world.links().noteTrouble(sent.from.name(), host, 0));
      }
      return isLost;
    });
  }

  void leaveBareQuorums(SimulatedHost victim, Randomness random) {
    String late = RandomQuery.any(cluster.dataHosts(), random).name();
    String silent = RandomQuery.any(cluster.dataHosts(), random).name();
    run.story.tell(
        "%s misses writes, %s gets them late, and %s is not asked for its feed"
            .formatted(victim.name(), late, silent));
    bareQuorums =
        sent -> {
          String to = sent.toHost;
          boolean isWrite = MessageTap.isMutation(sent.bytes) || MessageTap.isHint(sent.bytes);
          if (isWrite && to.equals(late) && random.nextInt(3) == 0) {
            sendCopy(sent, random.nextInt(1_500));
            return true;
          }
          return isWrite
              ? to.equals(victim.name())
              : to.equals(silent) && MessageTap.isReadOfFeed(sent.bytes);
        };
  }

  void sendLateCopies(Randomness random) {
    lateCopies =
        sent -> {
          if (random.nextInt(MessageTap.isMutation(sent.bytes) ? 2 : 50) == 0) {
            sendCopy(sent, random.nextInt(100_000 >> random.nextInt(4)));
          }
        };
  }

  void disturbPaxos(Randomness random) {
    disturb("proposers", MessageTap::isToProposer, random);
    disturb("acceptors", MessageTap::isToAcceptor, random);
  }

  private void disturb(String receivers, Predicate<ByteBuf> isAffected, Randomness random) {
    int lost = RandomQuery.any(List.of(0, 0, 1, 3), random);
    int late = RandomQuery.any(List.of(0, 2, 10), random);
    int doubled = RandomQuery.any(List.of(0, 5, 25), random);
    int mostMillis = RandomQuery.any(List.of(10, 60, 900), random);
    run.story.tell(
        "messages to %s: %d %% lost, %d %% doubled, %d %% up to %d ms late"
            .formatted(receivers, lost, doubled, late, mostMillis));
    rules.add(sent -> {
      int percentile = isAffected.test(sent.bytes) ? random.nextInt(100) : 100;
      if (percentile >= lost && percentile < lost + late + doubled) {
        sendCopy(sent, random.nextInt(mostMillis));
      }
      return percentile < lost + late;
    });
  }

  /** Loses the messages to proposers or to acceptors: from a node, to a node, or on one link. */
  void openGap(SimulatedHost victim, int millis, Randomness random) {
    int shape = random.nextInt(3);
    String from = shape == 0 ? "all" : victim.name();
    String to = shape == 1 ? "all" : RandomQuery.any(cluster.hosts(), random).name();
    boolean isToProposers = random.nextInt(2) == 0;
    run.story.tell(
        "messages from %s to the %s of %s are lost for %d ms"
            .formatted(from, isToProposers ? "proposers" : "acceptors", to, millis));
    Rule gap =
        sent ->
            (isToProposers
                    ? MessageTap.isToProposer(sent.bytes)
                    : MessageTap.isToAcceptor(sent.bytes))
                && (shape == 0 || sent.from == victim)
                && (shape == 1 || sent.toHost.equals(to));
    rules.addFirst(gap);
    run.faults.endAfter(millis, () -> rules.remove(gap));
  }

  private @Nullable RunningNode processAt(NodeAddress address) {
    SimulatedHost host = cluster.hostNamed(run.world.links().hostOf(address));
    return host == null ? null : cluster.process(host);
  }

  private void sendCopy(Sent sent, int afterMillis) {
    byte[] copy = ByteBufUtil.getBytes(sent.bytes);
    RunningNode sender = cluster.process(sent.from);
    // No real copy outlives the process that receives the original. Only increments rely on that.
    boolean isIncrement = MessageTap.isIncrement(sent.bytes);
    RunningNode receiver = isIncrement ? processAt(sent.to) : null;
    run.after(
        afterMillis,
        () -> {
          if (sender != null
              && cluster.process(sent.from) == sender
              && (!isIncrement || (receiver != null && processAt(sent.to) == receiver))) {
            cluster.execute(sent.from, () -> sent.link.send(sent.to, Unpooled.wrappedBuffer(copy)));
          }
        });
  }
}
