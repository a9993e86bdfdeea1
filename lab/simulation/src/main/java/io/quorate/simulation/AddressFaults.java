package io.quorate.simulation;

import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.Randomness;
import io.quorate.environment.connections.Heartbeats;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedLinks;
import io.quorate.simulation.availability.Exemption;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.List;

/** The faults of addresses, names and connections. {@link Fault} describes each of them. */
final class AddressFaults {
  private static final int MAX_STALE_MILLIS = 8_000;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final SimulatedLinks links;

  private int dnsOutages;

  AddressFaults(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.links = run.world.links();
  }

  /**
   * Restarts one, two or all nodes. Each takes the address of the next one. The last one takes a
   * fresh address, or that of the first one.
   */
  void move(boolean haveNames, Randomness random) {
    List<SimulatedHost> victims = new ArrayList<>(cluster.hosts());
    victims.removeIf(host -> !host.isUp() || !run.faults.nodes.isWanted(host));
    int count = RandomQuery.any(List.of(1, 2, 2, 2, victims.size()), random);
    while (victims.size() > count) {
      victims.remove(random.nextInt(victims.size()));
    }
    List<String> old = victims.stream().map(host -> links.addressOf(host.name())).toList();
    boolean isCircle = count > 1 && random.nextInt(2) == 0;
    boolean areAllFresh = count > 2 && random.nextInt(2) == 0;
    for (int i = 0; i < victims.size(); i++) {
      SimulatedHost host = victims.get(i);
      boolean isFresh = areAllFresh || (i == victims.size() - 1 && !isCircle);
      String address = isFresh ? cluster.freshAddress() : old.get((i + 1) % old.size());
      run.faults.nodes.reboot(host, 100 + random.nextInt(1_500));
      run.story.count("address_changes");
      run.story.tell(host.name() + " gets the address " + address);
      cluster.move(host, address, haveNames ? staleName(host, old.get(i), random) : address);
    }
  }

  private String staleName(SimulatedHost host, String oldAddress, Randomness random) {
    String name = SimulatedCluster.hostName(host.name());
    int millis = random.nextInt(MAX_STALE_MILLIS);
    run.story.tell(name + " leads to " + oldAddress + " for " + millis + " ms");
    links.setRecord(name, oldAddress);
    run.faults.endAfter(millis, () -> links.setRecord(name, links.addressOf(host.name())));
    return name;
  }

  void breakDns(SimulatedHost victim, Randomness random) {
    int millis = 8_000 + random.nextInt(8_000);
    run.story.count("dns_outages");
    run.story.tell("DNS is down for " + millis + " ms");
    dnsOutages++;
    links.setDnsDown(true);
    run.faults.endAfter(millis, () -> links.setDnsDown(--dnsOutages > 0));
    run.faults.network.isolate(victim, 3_000 + random.nextInt(3_000), random);
  }

  /** Lets a firewall forget the connections between two nodes: all, or those of one kind. */
  void forgetConnections(SimulatedHost victim, Randomness random) {
    SimulatedHost other = RandomQuery.any(cluster.hosts(), random);
    List<Traffic> all = List.of(Traffic.values());
    List<Traffic> kinds = random.nextInt(2) == 0 ? all : List.of(RandomQuery.any(all, random));
    if (other == victim) {
      return;
    }
    run.story.tell(
        "the connections from %s to %s are half dead: %s"
            .formatted(victim.name(), other.name(), kinds));
    for (Traffic traffic : kinds) {
      int ticks = Heartbeats.IDLE_TICKS + Heartbeats.limitTicks(traffic) + 1;
      run.faults.nodes.noteLongPause((int) (ticks * Heartbeats.TICK_NANOS / 1_000_000));
      long replacedNanos = run.world.nowNanos() + ticks * Heartbeats.TICK_NANOS;
      links.forgetConnections(
          victim,
          other,
          traffic,
          () -> {
            // No request needs a connection for bulk traffic.
            if (traffic != Traffic.BULK && run.world.nowNanos() <= replacedNanos) {
              Exemption.CONNECTION.excuseLink(cluster, victim, other);
            }
          });
    }
  }
}
