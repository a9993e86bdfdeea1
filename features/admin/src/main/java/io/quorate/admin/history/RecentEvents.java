package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.admin.api.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The last events that this node has seen. Each kind has its own limit, so that a thousand new
 * tables do not displace the last election. The body of its file is JSON. Not thread-safe.
 */
final class RecentEvents {
  static final int EVENTS_OF_A_KIND = 250;

  /** The entries by kind, the newest one first. */
  private final Map<String, Deque<Entry>> entries = new TreeMap<>();

  /**
   * @param isOwn whether other nodes do not see the event
   */
  private record Entry(Event event, boolean isOwn) {}

  void add(Event event, boolean isOwn) {
    Deque<Entry> ofKind = entries.computeIfAbsent(event.kind(), _ -> new ArrayDeque<>());
    ofKind.addFirst(new Entry(event, isOwn));
    if (ofKind.size() > EVENTS_OF_A_KIND) {
      ofKind.removeLast();
    }
  }

  boolean has(Event event) {
    return all().anyMatch(entry -> entry.event.isSameAs(event));
  }

  private Stream<Entry> all() {
    return entries.values().stream().flatMap(Deque::stream);
  }

  /** Returns events, the newest one first. */
  List<Event> select(EventFilter filter) {
    return all()
        .filter(entry -> entry.isOwn || !filter.isOwnOnly())
        .map(Entry::event)
        .filter(filter::accepts)
        .sorted(Comparator.comparingLong(Event::atMillis).reversed())
        .limit(filter.count())
        .toList();
  }

  ByteBuffer encode() {
    return StandardCharsets.UTF_8.encode(Json.write(all().toList().reversed()));
  }

  static RecentEvents decode(ByteBuffer body) throws IOException {
    RecentEvents log = new RecentEvents();
    for (Entry entry : Json.read(StandardCharsets.UTF_8.decode(body).toString(), Entry[].class)) {
      log.add(entry.event, entry.isOwn);
    }
    return log;
  }
}
