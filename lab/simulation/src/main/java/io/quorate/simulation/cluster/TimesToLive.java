package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The times to live in one run of {@code DeletedRows}. Most values expire within seconds, so that
 * they expire while a node is away. In two of three runs, some values live longer from a random
 * time on. A dropped value must not uncover one of these on the node that was away.
 */
public final class TimesToLive {
  private static final int SHORT_SECONDS = 4;

  /** The longest time after which a value expires, if it ever does. */
  public static final int LONG_SECONDS = 40;

  private final SimulatedWorld world;
  private final boolean hasTimeWindows;

  /** The time to live of the other values; 0 if they do not expire. */
  private final int otherSeconds;

  private final long otherFromNanos;

  public TimesToLive(SimulatedWorld world) {
    this.world = world;
    this.hasTimeWindows = world.random().nextInt(2) == 0;
    this.otherSeconds = List.of(SHORT_SECONDS, LONG_SECONDS, 0).get(world.random().nextInt(3));
    this.otherFromNanos = world.nowNanos() + TimeUnit.SECONDS.toNanos(world.random().nextInt(90));
  }

  /** Returns the options of a table for expiring values: time windows, or a default TTL. */
  public TableOptions options(boolean compactsByItself) {
    return KeyedTables.options(
        Map.of(
            "class",
            hasTimeWindows ? "TimeWindowCompactionStrategy" : "UnifiedCompactionStrategy",
            "expired_sstable_check_frequency_seconds",
            "3",
            "enabled",
            String.valueOf(compactsByItself)),
        TableOptions.DEFAULT.gcGraceSeconds(),
        hasTimeWindows ? 0 : SHORT_SECONDS);
  }

  /** Returns the time to live of the next value; 0 for none. */
  public int next() {
    return world.nowNanos() >= otherFromNanos && world.random().nextInt(3) == 0
        ? otherSeconds
        : SHORT_SECONDS;
  }

  @Override
  public String toString() {
    return "values live for "
        + SHORT_SECONDS
        + " s; later some live "
        + (otherSeconds == 0 ? "for ever" : "for " + otherSeconds + " s");
  }
}
