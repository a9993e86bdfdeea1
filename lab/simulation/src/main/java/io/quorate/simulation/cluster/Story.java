package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedWorld;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The record of a run: a log with one line per event, counts by name, and the violations. */
public final class Story {
  private final SimulatedWorld world;
  private final List<String> lines = new ArrayList<>();
  private final SortedMap<String, Long> counts = new TreeMap<>();
  private final Set<String> violations = new LinkedHashSet<>();

  Story(SimulatedWorld world) {
    this.world = world;
  }

  public void tell(String what) {
    lines.add(String.format(Locale.ROOT, "%8.3f s  %s", world.elapsedNanos() / 1e9, what));
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }

  public void count(String name) {
    count(name, 1);
  }

  public void count(String name, long amount) {
    counts.merge(name, amount, Long::sum);
  }

  public long counted(String name) {
    return counts.getOrDefault(name, 0L);
  }

  public SortedMap<String, Long> counts() {
    return counts;
  }

  /** Notes a failed check. The words before the first colon name its kind. */
  public void violate(String violation) {
    if (violations.add(violation)) {
      tell(violation);
    }
  }

  /** Notes an exception, and logs the top of the stack of its first cause. */
  public void violate(Throwable failure) {
    violate(failure.getClass().getSimpleName() + " thrown, " + failure.getMessage());
    Throwable first = failure;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    Stream.of(first.getStackTrace()).limit(12).forEach(frame -> tell("  at " + frame));
  }

  public List<String> violations() {
    return List.copyOf(violations);
  }
}
