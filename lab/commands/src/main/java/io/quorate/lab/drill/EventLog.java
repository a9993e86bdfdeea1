package io.quorate.lab.drill;

import io.quorate.tools.cli.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Log of the events that the nodes and the driver report during a drill, in the order of arrival.
 * Safe for concurrent use.
 */
final class EventLog {
  /** Name of the driver as an observer. */
  static final String DRIVER = "driver";

  private final List<Event> events = new ArrayList<>();

  /** The kind of an event. */
  enum EventType {
    UP,
    SUSPECT,
    DOWN,
    LEADS,
    /** A request of the load failed or was slow. */
    TROUBLE
  }

  /**
   * An event.
   *
   * @param nanos time, from {@link System#nanoTime}
   * @param by the observer: a node's name, a load's name, or {@link #DRIVER}
   * @param subject name of the node that the event is about; empty for a request
   * @param text details, if any
   */
  record Event(long nanos, String by, String subject, EventType type, String text) {}

  synchronized void add(String by, String subject, EventType type, String text) {
    events.add(new Event(System.nanoTime(), by, subject, type, text));
  }

  /** Returns the first matching event at or after a time. */
  private synchronized Optional<Event> first(long sinceNanos, Predicate<Event> kind) {
    return events.stream()
        .filter(event -> event.nanos() - sinceNanos >= 0 && kind.test(event))
        .findFirst();
  }

  /** Returns whether there is a matching event before a time. */
  synchronized boolean hasBefore(long nanos, Predicate<Event> kind) {
    return events.stream().anyMatch(event -> event.nanos() - nanos < 0 && kind.test(event));
  }

  /** Returns all matching events between two times. */
  synchronized List<Event> all(long fromNanos, long toNanos, Predicate<Event> kind) {
    return events.stream()
        .filter(event -> event.nanos() - fromNanos >= 0 && event.nanos() - toNanos < 0)
        .filter(kind)
        .toList();
  }

  /** Returns how often a node was reported DOWN in a period. */
  int downs(long fromNanos, long toNanos) {
    return all(fromNanos, toNanos, event -> event.type() == EventType.DOWN).size();
  }

  /** Returns the number of terms in which a node has reported a leader in a period. */
  long terms(long fromNanos, long toNanos) {
    List<Event> leaders = all(fromNanos, toNanos, event -> event.type() == EventType.LEADS);
    return leaders.stream().map(Event::text).distinct().count();
  }

  /** Waits for the first matching event; empty on timeout. */
  Optional<Event> await(long sinceNanos, Predicate<Event> kind, long limitSeconds) {
    Pause.until(TimeUnit.SECONDS.toNanos(limitSeconds), () -> first(sinceNanos, kind).isPresent());
    return first(sinceNanos, kind);
  }

  /**
   * Waits until each of the observers has reported an event of one kind about one node.
   *
   * @return the latest of these events; empty on timeout
   */
  Optional<Event> awaitAll(
      long sinceNanos, List<String> observers, String subject, EventType type, long limitSeconds) {
    Predicate<Event> kind = seen -> seen.subject().equals(subject) && seen.type() == type;
    Optional<Event> last = Optional.empty();
    for (String observer : observers) {
      Optional<Event> event =
          await(sinceNanos, kind.and(seen -> seen.by().equals(observer)), limitSeconds);
      if (event.isEmpty()) {
        return Optional.empty();
      }
      last = last.filter(known -> known.nanos() - event.get().nanos() > 0).or(() -> event);
    }
    return last;
  }
}
