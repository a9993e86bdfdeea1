package io.quorate.environment.simulated;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Randomness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The virtual time and the event queue of a simulation. An event is a task of one host. Nothing
 * happens between two events. The same seed and the same hosts produce the same events; {@link
 * #traceHash} proves it.
 *
 * <p>Not thread-safe: one thread drives a world.
 */
public final class SimulatedWorld {
  /** The wall time at the start of every simulation: 2026-01-01T00:00:00Z, in microseconds. */
  public static final long EPOCH_MICROS = 1_767_225_600_000_000L;

  /** The monotonic clock does not begin at 0, as on real machines. */
  private static final long START_NANOS = TimeUnit.DAYS.toNanos(3);

  private static final long FNV_PRIME = 0x100000001b3L;

  private final long seed;
  private final SplittableRandom random;
  private final Randomness secrets;
  private final EventQueue queue = new EventQueue();
  private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
  private final Map<Endpoint, SimulatedNetwork.Listening> listening = new LinkedHashMap<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final Map<String, SimulatedBucket> buckets = new TreeMap<>();
  private final SimulatedLinks links;

  private long nowNanos = START_NANOS;
  private long traceHash = 0xcbf29ce484222325L;
  @Nullable SimulatedExecutor current;

  /** The host whose task the current step has run. */
  @Nullable SimulatedHost acted;

  private Consumer<SimulatedHost> watcher = host -> {};

  public SimulatedWorld(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.secrets = stream(seed, "secrets");
    this.links = new SimulatedLinks(this);
  }

  public long seed() {
    return seed;
  }

  public long nowNanos() {
    return nowNanos;
  }

  /** The virtual time since the start of this world. */
  public long elapsedNanos() {
    return nowNanos - START_NANOS;
  }

  public SimulatedLinks links() {
    return links;
  }

  /** Returns the bucket with a name, which is empty at first. */
  public SimulatedBucket bucket(String name) {
    return buckets.computeIfAbsent(name, absent -> new SimulatedBucket(random(), this::block));
  }

  /** Returns random numbers that depend only on a seed and a name, and not on any event. */
  public static Randomness stream(long seed, String name) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode())::nextLong;
  }

  /** The random numbers of all hosts and links in this world. */
  public Randomness random() {
    return random::nextLong;
  }

  /** As {@link #random}. Keys have their own stream, so a new key does not change a seed's run. */
  Randomness randomOfHosts() {
    return new Randomness() {
      @Override
      public long nextLong() {
        return random.nextLong();
      }

      @Override
      public byte[] secretBytes(int count) {
        return secrets.secretBytes(count);
      }
    };
  }

  /** Adds a machine. Its name is its address. */
  public SimulatedHost addHost(String name, int shardCount) {
    SimulatedHost host = new SimulatedHost(this, name, shardCount);
    if (hosts.putIfAbsent(name, host) != null) {
      throw new IllegalArgumentException("a host " + name + " exists already");
    }
    return host;
  }

  public Collection<SimulatedHost> hosts() {
    return hosts.values();
  }

  @Nullable SimulatedHost host(String name) {
    return hosts.get(name);
  }

  Map<Endpoint, SimulatedNetwork.Listening> listening() {
    return listening;
  }

  /** Runs {@code task} after {@code delayNanos}, outside all hosts. This is for fault injection. */
  public void after(long delayNanos, Runnable task) {
    after(delayNanos, 0, task);
  }

  void after(long delayNanos, int label, Runnable task) {
    queue.add(nowNanos + Math.max(0, delayNanos), label, task);
  }

  /**
   * Sets a callback for checkers, which is called after each step of a host, unless its first shard
   * has paused in the middle of a task.
   */
  public void afterEachStep(Consumer<SimulatedHost> looks) {
    watcher = looks;
  }

  /** Returns the host whose task is running; null outside all hosts. */
  public @Nullable SimulatedHost actingHost() {
    return current == null ? null : current.host;
  }

  /** Runs the next event. Returns false when there is none. */
  public boolean step() {
    EventQueue.Event event = queue.poll();
    if (event == null) {
      return false;
    }
    nowNanos = event.atNanos;
    mix(elapsedNanos());
    mix(event.label);
    acted = null;
    try {
      event.task.run();
    } catch (PowerLoss e) {
      mix(e.hashCodeOfHost());
    }
    if (acted != null && !acted.isInStep()) {
      watcher.accept(acted);
    }
    if (!failures.isEmpty()) {
      throw new SimulationFailure(seed, elapsedNanos(), failures.getFirst());
    }
    return true;
  }

  /** Runs all events within {@code durationNanos} of virtual time. */
  public void runFor(long durationNanos) {
    long until = nowNanos + durationNanos;
    while (queue.nextNanos() <= until) {
      step();
    }
    nowNanos = until;
  }

  /**
   * Runs until {@code done} is true, for at most {@code limitNanos} of virtual time. Returns
   * whether it became true.
   */
  public boolean runUntil(BooleanSupplier done, long limitNanos) {
    long until = nowNanos + limitNanos;
    while (!done.getAsBoolean()) {
      if (queue.nextNanos() > until) {
        return false;
      }
      step();
    }
    return true;
  }

  /** A hash of all events so far. Two runs with the same hash have taken the same steps. */
  public long traceHash() {
    return traceHash;
  }

  /** Adds an observation of a test to the trace. */
  public void mix(long value) {
    traceHash = (traceHash ^ value) * FNV_PRIME;
    traceHash ^= traceHash >>> 32;
  }

  void failed(Throwable failure) {
    failures.add(failure);
  }

  /** The failure of a simulation. The message has the seed and the time, to reproduce it. */
  public static final class SimulationFailure extends RuntimeException {
    SimulationFailure(long seed, long elapsedNanos, Throwable cause) {
      super("seed " + seed + " failed at " + elapsedNanos / 1_000_000 + " ms: " + cause, cause);
    }
  }

  /** Lets the current background thread wait. */
  void block(long nanos) {
    if (current != null) {
      current.block(nanos);
    }
  }
}
