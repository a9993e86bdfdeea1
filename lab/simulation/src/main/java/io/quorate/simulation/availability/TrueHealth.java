package io.quorate.simulation.availability;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedLinks;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.RunningNode;
import io.quorate.node.state.NodeState;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.EngineStatus;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The faults of all nodes and links, taken from the simulated machines. The opinions of failure
 * detectors play no part. Each question is about the whole time from some moment until now.
 */
final class TrueHealth {
  /** The time of a step that a fault may prevent. Small multiples of it do not overflow. */
  static final long NEVER = TimeUnit.HOURS.toNanos(1);

  /** See {@link Exemption#RETURN}. */
  static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int RETURN_ROUND_TRIPS = 6;

  /** See {@link Exemption#LEADER} and {@link Exemption#METADATA}. */
  private static final long DETECTION_NANOS = TimeUnit.SECONDS.toNanos(6);

  /** See {@link Exemption#CLOCK}. */
  private static final long APART_MICROS = TimeUnit.SECONDS.toMicros(4);

  private static final long READING_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The tasks of a shard in one step of a request. Each waits for the queue of its shard. */
  private static final int TASKS_PER_STEP = 6;

  private static final long SLOW_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final AvailabilityChecker.InjectedFaults faults;
  private final Map<String, HostState> states = new LinkedHashMap<>();

  /** The last period in which a node or a link did not work. */
  private static final class Outage {
    long firstNanos;
    long lastNanos;
    long forgottenNanos;
    boolean lasts;

    /** No node is taken for dead because of a short outage, so that is soon forgotten. */
    void note(boolean isOut, long nowNanos) {
      if (isOut || lasts) {
        firstNanos = lasts ? firstNanos : nowNanos;
        lastNanos = nowNanos;
        forgottenNanos =
            Math.max(
                forgottenNanos, nowNanos + Math.min(RETURN_NANOS, 4 * (nowNanos - firstNanos)));
      }
      lasts = isOut;
    }

    boolean isKnownAt(long nanos) {
      return lasts && firstNanos + DETECTION_NANOS < nanos;
    }
  }

  /** The error of another node's clock, when that was last reachable. */
  private record Reading(long offsetMicros, long atNanos) {}

  private static final class HostState {
    final SimulatedHost host;
    final Outage outage = new Outage();
    final Outage halfAlive = new Outage();
    final Map<String, Outage> cuts = new HashMap<>();
    final Map<String, Reading> readings = new HashMap<>();

    /** The last moment at which a step took a certain time, by that time. */
    final TreeMap<Long, Long> stepNanos = new TreeMap<>(Comparator.reverseOrder());

    /** The time since which this node could have fetched newer metadata, by their holder. */
    final Map<String, Long> lagsSinceNanos = new HashMap<>();

    @Nullable RunningNode process;
    long epoch;
    long firstEpoch;

    /** The last time at which the node was joining. It then serves no clients, but may lead. */
    long joiningAtNanos;

    long behindAtNanos;
    long slowDiskAtNanos;
    long clockApartAtNanos;

    /** True while a node whose clock was behind the last repair round has heard no other one. */
    boolean hasStartedSlow;

    /** The only clock that the node has heard in the end, if it was another time; else null. */
    @Nullable Reading lastDissent;

    /** The error of this node's clock at the last sample. */
    long offsetMicros;

    HostState(SimulatedHost host) {
      this.host = host;
    }

    boolean isKnownOutAt(long nanos) {
      return outage.isKnownAt(nanos)
          || halfAlive.isKnownAt(nanos - TimeUnit.SECONDS.toNanos(EngineStatus.HANG_SECONDS));
    }

    Outage cut(String other) {
      return cuts.computeIfAbsent(other, _ -> new Outage());
    }
  }

  TrueHealth(SimulatedCluster cluster, AvailabilityChecker.InjectedFaults faults) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.faults = faults;
  }

  void start() {
    cluster.serving().forEach(host -> state(host).process = cluster.process(host));
  }

  /** Notes the present faults. Restarts, pauses and lost messages between two calls count too. */
  void sample() {
    long now = world.nowNanos();
    for (SimulatedHost host : world.hosts()) {
      HostState state = state(host);
      RunningNode process = cluster.serves(host) ? cluster.process(host) : null;
      if (process != state.process) {
        state.process = process;
        state.firstEpoch = process == null ? 0 : process.coordinator().metadata().epoch();
        state.outage.forgottenNanos = now + RETURN_NANOS;
      }
      state.outage.note(process == null || host.pausedUntilNanos() > now, now);
      state.halfAlive.note(faults.isHalfAlive().test(host), now);
      boolean isRunning = host.isUp() && host.pausedUntilNanos() <= now && !state.halfAlive.lasts;
      if (isRunning && cluster.state(host) == NodeState.JOINING) {
        state.joiningAtNanos = now;
      }
      state.stepNanos.put(
          faults.isDamaged().test(host) || state.halfAlive.lasts
              ? NEVER
              : processorNanos(host) + 2 * host.longestWriteNanos(),
          now);
      if (process != null && process.engine().writePacer().isPacing()) {
        state.behindAtNanos = now;
      }
      if (state.behindAtNanos == now || host.longestWriteNanos() > SLOW_WRITE_NANOS) {
        state.slowDiskAtNanos = now;
      }
      long epoch = process == null ? 0 : process.coordinator().metadata().epoch();
      if (epoch != state.epoch || faults.isRaftSilent().getAsBoolean()) {
        state.epoch = epoch;
        state.lagsSinceNanos.clear();
      }
      sampleLinks(state, now);
    }
  }

  private static long processorNanos(SimulatedHost host) {
    return host.taskNanos() == 0 ? 0 : host.taskNanos() * TASKS_PER_STEP * (3 + host.queuedTasks());
  }

  private void sampleLinks(HostState state, long now) {
    SimulatedHost host = state.host;
    int reached = 0;
    int apart = 0;
    boolean hasStepped = Math.abs(host.clockOffsetMicros() - state.offsetMicros) > APART_MICROS;
    state.offsetMicros = host.clockOffsetMicros();
    // A node keeps its readings only in memory. No sample is taken while all nodes are down.
    state.readings.values().removeIf(reading -> reading.atNanos <= host.crashedAtNanos());
    for (SimulatedHost other : world.hosts()) {
      if (other != host) {
        boolean isCut =
            world.links().isCut(host.name(), other.name())
                || world.links().isCut(other.name(), host.name());
        state.cut(other.name()).note(isCut, now);
        if (state.epoch < state(other).epoch) {
          state.lagsSinceNanos.putIfAbsent(other.name(), now);
        }
        // If all clocks are set at once, a node sees its own step before it hears of the others.
        Reading reading = state.readings.get(other.name());
        if (!isCut && host.isUp() && other.isUp()) {
          Reading present = new Reading(other.clockOffsetMicros(), now);
          state.readings.put(other.name(), present);
          reading = reading != null && hasStepped ? reading : present;
        }
        if (reading != null && now - reading.atNanos <= READING_NANOS) {
          boolean isApart =
              Math.abs(host.clockOffsetMicros() - reading.offsetMicros) > APART_MICROS;
          apart += isApart ? 1 : 0;
          reached += isApart ? 0 : 1;
        }
        if (world.links().isCongested(host.name(), other.name())) {
          Exemption.CONGESTION.excuseLink(cluster, host, other);
        } else if (world.links().areLost(host, other)) {
          Exemption.NAMES.excuseLink(cluster, host, other);
        }
      }
    }
    if (cluster.serves(host) && state.readings.isEmpty()) {
      long roundSeconds = cluster.metadata(host).repairRounds().equalSeconds();
      state.hasStartedSlow |= cluster.clock(host).wallSeconds() < roundSeconds;
    } else {
      state.hasStartedSlow = false;
    }
    if (apart + reached > 0) {
      state.lastDissent =
          apart == 1 && reached == 0
              ? Collections.max(state.readings.values(), Comparator.comparingLong(Reading::atNanos))
              : null;
    } else if (state.readings.isEmpty()) {
      state.lastDissent = null;
    }
    boolean isBehind =
        state.lastDissent != null
            && state.lastDissent.offsetMicros - host.clockOffsetMicros() > APART_MICROS;
    if (state.hasStartedSlow || isBehind || (apart > 0 && apart >= reached)) {
      state.clockApartAtNanos = now;
    }
  }

  private HostState state(SimulatedHost host) {
    return states.computeIfAbsent(host.name(), _ -> new HostState(host));
  }

  boolean hasDamagedFeed(SimulatedHost host) {
    return faults.hasDamagedFeed().test(host);
  }

  SimulatedHost host(NodeInfo node) {
    return Objects.requireNonNull(states.get(cluster.hostOf(node))).host;
  }

  /** Returns the longest time that a node has needed to store or read a row, or {@link #NEVER}. */
  long stepNanos(SimulatedHost host, long sinceNanos) {
    HostState state = state(host);
    if (!cluster.serves(host)
        || state.outage.lasts
        || host.preemptedUntilNanos() >= sinceNanos
        || state.outage.forgottenNanos >= sinceNanos
        || Math.max(host.pausedUntilNanos(), host.diskHangsUntilNanos() + RETURN_NANOS)
            >= sinceNanos) {
      return NEVER;
    }
    for (Map.Entry<Long, Long> each : state.stepNanos.entrySet()) {
      // The tasks that a slow disk has queued outlast its slowness.
      if (each.getValue()
              + Math.min(RETURN_NANOS, 4 * each.getKey())
              + AvailabilityChecker.SAMPLE_NANOS
          >= sinceNanos) {
        return each.getKey();
      }
    }
    return NEVER;
  }

  /** The same for a step that another node asks for, with the round trip. */
  long stepNanos(SimulatedHost from, SimulatedHost to, long sinceNanos) {
    long nanos = Math.max(stepNanos(from, sinceNanos), stepNanos(to, sinceNanos));
    if (from == to) {
      return nanos;
    }
    SimulatedLinks links = world.links();
    long roundTripNanos = links.longestRoundTripNanos(from.name(), to.name());
    Outage cut = state(from).cut(to.name());
    long backNanos =
        Math.max(
            cut.forgottenNanos,
            Math.max(state(from).outage.forgottenNanos, state(to).outage.forgottenNanos));
    boolean isFaulty =
        cut.lasts
            || backNanos + RETURN_ROUND_TRIPS * roundTripNanos >= sinceNanos
            || links.troubledUntilNanos(from.name(), to.name()) >= sinceNanos;
    return isFaulty ? NEVER : Math.min(NEVER, nanos + roundTripNanos);
  }

  /** Returns whether a node has had the time to notice that another one is of no use. */
  boolean isKnownGone(SimulatedHost from, SimulatedHost to, long sinceNanos) {
    long nanos =
        sinceNanos
            - RETURN_ROUND_TRIPS * world.links().longestRoundTripNanos(from.name(), to.name());
    boolean isOut =
        state(to).isKnownOutAt(nanos) && state(to).joiningAtNanos + DETECTION_NANOS < nanos;
    return state(from).outage.lastNanos + DETECTION_NANOS < nanos
        && (isOut || state(from).cut(to.name()).isKnownAt(nanos));
  }

  /** Returns whether a node has had the time to fetch the metadata of another one, and has not. */
  boolean ignoresMetadata(SimulatedHost host, SimulatedHost of, long sinceNanos) {
    long nanos = sinceNanos - cluster.limit(DETECTION_NANOS);
    return state(host).lagsSinceNanos.getOrDefault(of.name(), nanos) < nanos
        && stepNanos(host, of, nanos) < NEVER;
  }

  /**
   * Returns the metadata that a node is about to publish. Its storage engine may have them already.
   */
  @Nullable ClusterMetadata comingMetadata(SimulatedHost host) {
    RunningNode node = cluster.process(host);
    return node == null ? null : node.core().ring().ordered();
  }

  void noteSnapshot(SimulatedHost host, long epoch) {
    state(host).firstEpoch = epoch;
  }

  /**
   * Returns the epoch with which a node has restarted, or which it has got as a snapshot. It cannot
   * tell what led up to it.
   */
  long firstEpoch(SimulatedHost host) {
    return state(host).firstEpoch;
  }

  /** Returns whether the flushes, the merges or the log of a node were behind its writes. */
  boolean isBehind(SimulatedHost host, long sinceNanos) {
    return state(host).behindAtNanos + RETURN_NANOS >= sinceNanos;
  }

  /** Returns whether nodes have been healthy and connected, except one that has long been out. */
  boolean areCalm(Set<SimulatedHost> hosts, long sinceNanos) {
    List<SimulatedHost> live =
        hosts.stream().filter(host -> !state(host).isKnownOutAt(sinceNanos)).toList();
    return live.size() >= hosts.size() - 1
        && live.stream()
            .allMatch(
                from -> live.stream().allMatch(to -> stepNanos(from, to, sinceNanos) < NEVER));
  }

  /** Returns whether a node may still take its own disk for slow. */
  boolean hadSlowDisk(SimulatedHost host, long sinceNanos) {
    return Math.max(state(host).slowDiskAtNanos, host.diskHangsUntilNanos()) + DETECTION_NANOS
        >= sinceNanos;
  }

  boolean isClockApart(SimulatedHost host, long sinceNanos) {
    return state(host).clockApartAtNanos + DETECTION_NANOS >= sinceNanos;
  }

  /** Returns whether a node has had a peer that was down, unreachable or behind. */
  boolean hasFaultyPeer(SimulatedHost host, long sinceNanos) {
    for (SimulatedHost other : cluster.hosts()) {
      if (state(other).outage.lasts
          || state(host).cut(other.name()).lasts
          || state(other).behindAtNanos >= sinceNanos - AvailabilityChecker.SAMPLE_NANOS
          || other.diskHangsUntilNanos() >= sinceNanos
          || world.links().troubledUntilNanos(host.name(), other.name()) >= sinceNanos) {
        return true;
      }
    }
    return false;
  }
}
