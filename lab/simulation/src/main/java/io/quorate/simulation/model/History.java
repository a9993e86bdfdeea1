package io.quorate.simulation.model;

import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The operations of all clients, with their times and results. Each register has a single writer,
 * which writes 1, 2, 3, … in sequence. Therefore the greater of two values is the newer one.
 */
public final class History {
  private final List<Operation> operations = new ArrayList<>();

  /** The result of an operation, as the client knows it. */
  public enum Outcome {
    OK,
    /** The operation was refused before it started. */
    REFUSED,
    /** The operation timed out or failed after it had started, so it may have taken effect. */
    UNKNOWN
  }

  /** The kind of operation. */
  public enum Kind {
    WRITE,
    READ
  }

  /**
   * An operation of a client.
   *
   * @param client the number of the client, from 0; negative for reads of a checker, which do not
   *     count
   * @param value the value written or read; 0 for a register that was never written
   * @param node the name of the coordinator's host
   */
  public record Operation(
      int client,
      Kind kind,
      int register,
      long value,
      ConsistencyLevel level,
      String node,
      long beginNanos,
      long endNanos,
      Outcome outcome) {
    public boolean is(Kind wantedKind, Outcome wantedOutcome) {
      return kind == wantedKind && outcome == wantedOutcome;
    }
  }

  public void add(Operation operation) {
    operations.add(operation);
  }

  public List<Operation> operations() {
    return operations;
  }

  /** Returns the reads that missed a write which was acknowledged before they started. */
  public List<Operation> staleReads(ConsistencyLevel writeLevel, ConsistencyLevel readLevel) {
    Map<Integer, NavigableMap<Long, Long>> acknowledged = newestAcknowledged(writeLevel);
    return operations.stream()
        .filter(read -> read.kind() == Kind.READ && read.client() >= 0)
        .filter(read -> read.outcome() == Outcome.OK && read.level() == readLevel)
        .filter(read -> read.value() < valueBefore(read, acknowledged))
        .toList();
  }

  /**
   * Finds violations of strong consistency, for consistency levels whose replica sets always
   * overlap: a read that misses a value which was acknowledged or read before it started, and a
   * read of a value that was not written yet.
   */
  public List<String> anomalies(Set<ConsistencyLevel> strong) {
    Map<Integer, List<Operation>> byRegister =
        operations.stream()
            .collect(Collectors.groupingBy(Operation::register, TreeMap::new, Collectors.toList()));
    List<String> anomalies = new ArrayList<>();
    for (List<Operation> ofOne : byRegister.values()) {
      ofOne.stream()
          .filter(read -> read.is(Kind.READ, Outcome.OK) && strong.contains(read.level()))
          .forEach(read -> anomalies.addAll(anomalies(read, ofOne, strong)));
    }
    return anomalies;
  }

  private static List<String> anomalies(
      Operation read, List<Operation> ofOne, Set<ConsistencyLevel> strong) {
    List<String> anomalies = new ArrayList<>();
    boolean wasWritten = read.value() == 0;
    for (Operation other : ofOne) {
      boolean isWrite = other.kind() == Kind.WRITE;
      wasWritten |=
          isWrite && other.value() == read.value() && other.beginNanos() <= read.endNanos();
      boolean mustBeSeen =
          strong.contains(other.level())
              && other.outcome() == Outcome.OK
              && other.endNanos() < read.beginNanos();
      if (mustBeSeen && other.value() > read.value()) {
        String symptom = isWrite ? "stale read: " : "a read returned an older value: ";
        anomalies.add(symptom + read + " after " + other);
      }
    }
    if (!wasWritten) {
      anomalies.add("the value of a read was never written: " + read);
    }
    return anomalies;
  }

  /** Returns for each register the newest value that was acknowledged up to each time. */
  private Map<Integer, NavigableMap<Long, Long>> newestAcknowledged(ConsistencyLevel level) {
    Map<Integer, NavigableMap<Long, Long>> byRegister = new TreeMap<>();
    for (Operation write : operations) {
      if (write.is(Kind.WRITE, Outcome.OK) && write.level() == level) {
        byRegister
            .computeIfAbsent(write.register(), r -> new TreeMap<>())
            .merge(write.endNanos(), write.value(), Math::max);
      }
    }
    for (NavigableMap<Long, Long> values : byRegister.values()) {
      long newest = 0;
      for (Map.Entry<Long, Long> entry : values.entrySet()) {
        newest = Math.max(newest, entry.getValue());
        entry.setValue(newest);
      }
    }
    return byRegister;
  }

  private static long valueBefore(
      Operation read, Map<Integer, NavigableMap<Long, Long>> acknowledged) {
    NavigableMap<Long, Long> values = acknowledged.get(read.register());
    Map.Entry<Long, Long> last = values == null ? null : values.lowerEntry(read.beginNanos());
    return last == null ? 0 : last.getValue();
  }

  /** The newest acknowledged value of each register. */
  public SortedMap<Integer, Long> acknowledged() {
    return acknowledged(EnumSet.allOf(ConsistencyLevel.class));
  }

  /** The newest value of each register that was acknowledged at one of the levels. */
  public SortedMap<Integer, Long> acknowledged(Set<ConsistencyLevel> levels) {
    SortedMap<Integer, Long> newest = new TreeMap<>();
    for (Operation write : operations) {
      if (write.is(Kind.WRITE, Outcome.OK) && levels.contains(write.level())) {
        newest.merge(write.register(), write.value(), Math::max);
      }
    }
    return newest;
  }

  /** The number of operations with these properties. */
  public long count(Kind kind, Outcome outcome) {
    return operations.stream().filter(o -> o.client() >= 0 && o.is(kind, outcome)).count();
  }
}
