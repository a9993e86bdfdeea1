package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The newest events of several nodes. An event that several nodes report is listed once, with the
 * earliest of their times. Two events of one node are never combined.
 *
 * <p>Example: A reports "C is down" at 12:00:01 and at 12:00:20, and B reports it at 12:00:19. The
 * union has two events. B has seen the second one, because its time is nearer.
 *
 * <p>Not thread-safe.
 */
public final class EventUnion {
  private static final int MAX_OBSERVERS = 20;

  private final int count;
  private List<Event> newestFirst = List.of();

  public EventUnion(int count) {
    this.count = count;
  }

  /** Adds the events of a node. */
  public void add(List<Event> ofNode) {
    List<Event> unmatched = new ArrayList<>(newestFirst);
    List<Event> all = new ArrayList<>();
    for (Event event : ofNode) {
      Event known =
          unmatched.stream()
              .filter(event::isSameAs)
              .min(Comparator.comparingLong(each -> Math.abs(each.atMillis() - event.atMillis())))
              .orElse(null);
      if (known == null) {
        all.add(event);
      } else {
        unmatched.remove(known);
        all.add(combined(known, event));
      }
    }
    all.addAll(unmatched);
    all.sort(Comparator.comparingLong(Event::atMillis).reversed());
    newestFirst = List.copyOf(all.subList(0, Math.min(count, all.size())));
  }

  private static Event combined(Event one, Event other) {
    Event earlier = one.atMillis() <= other.atMillis() ? one : other;
    return new Event(
        earlier.atMillis(),
        earlier.kind(),
        earlier.text(),
        earlier.span(),
        Stream.concat(one.seenBy().stream(), other.seenBy().stream())
            .limit(MAX_OBSERVERS)
            .toList());
  }

  /** Returns the time before which an event is too old for the union. */
  public long sinceMillis() {
    return newestFirst.size() < count || count == 0 ? 0 : newestFirst.getLast().atMillis();
  }

  /** Returns the events, the newest one first. */
  public List<Event> result() {
    return newestFirst;
  }
}
