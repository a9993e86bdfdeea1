package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * The times in which a node could not deliver writes to the replicas of a keyspace. They come from
 * the faults of the simulation, and not from the opinion of any node.
 */
public final class Outages {
  private static final long STEP_MILLIS = 50;

  private final SimulatedCluster cluster;
  private final String keyspace;
  private final BiPredicate<SimulatedHost, SimulatedHost> losesWrites;
  private final List<Moment> moments = new ArrayList<>();

  private record Link(UUID from, UUID to) {}

  /**
   * @param owners the last metadata that had the keyspace
   * @param working the links between running nodes that lose no writes
   */
  private record Moment(long elapsedNanos, ClusterMetadata owners, Set<Link> working) {
    boolean separates(UUID holder, long token, String keyspace) {
      return owners.node(holder) != null
          && owners.holders(keyspace, token).stream()
              .anyMatch(replica -> !working.contains(new Link(holder, replica)));
    }
  }

  /**
   * @param losesWrites returns whether a fault of the network is between a sender and a receiver
   */
  public Outages(
      SimulatedCluster cluster,
      String keyspace,
      BiPredicate<SimulatedHost, SimulatedHost> losesWrites) {
    this.cluster = cluster;
    this.keyspace = keyspace;
    this.losesWrites = losesWrites;
  }

  /** Records the faults from now on. The keyspace must exist. */
  public void watch() {
    ClusterMetadata now = cluster.metadata();
    ClusterMetadata owners = now.keyspace(keyspace) != null ? now : moments.getLast().owners;
    moments.add(new Moment(cluster.world().elapsedNanos(), owners, workingLinks()));
    cluster.world().after(TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS), this::watch);
  }

  private Set<Link> workingLinks() {
    List<SimulatedHost> running = cluster.hosts().stream().filter(this::isRunning).toList();
    Set<Link> links = new HashSet<>();
    for (SimulatedHost from : running) {
      for (SimulatedHost to : running) {
        if (from == to || !losesWrites.test(from, to)) {
          links.add(new Link(hostId(from), hostId(to)));
        }
      }
    }
    return links;
  }

  private boolean isRunning(SimulatedHost host) {
    return host.isUp()
        && cluster.process(host) != null
        && host.pausedUntilNanos() <= cluster.world().nowNanos();
  }

  private UUID hostId(SimulatedHost host) {
    return Objects.requireNonNull(cluster.process(host)).core().hostId();
  }

  /** Returns for how long one of the holders of a write could not reach a replica of its token. */
  long millisSince(long elapsedNanos, List<UUID> holders, long token) {
    return STEP_MILLIS
        * moments.reversed().stream()
            .takeWhile(moment -> moment.elapsedNanos >= elapsedNanos)
            .filter(
                moment -> holders.stream().anyMatch(id -> moment.separates(id, token, keyspace)))
            .count();
  }
}
