package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.Event;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A selection of events.
 *
 * @param kind null for all kinds
 * @param text a part of the text, in any case
 * @param sinceMillis the time of the oldest event
 * @param isOwnOnly whether to leave out the events that all nodes see
 * @param count the limit. The newest events are selected
 */
public record EventFilter(
    @Nullable EventKind kind, String text, long sinceMillis, boolean isOwnOnly, int count) {

  boolean accepts(Event event) {
    return (kind == null || kind.text().equals(event.kind()))
        && event.atMillis() >= sinceMillis
        && event.text().toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
  }
}
