package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;

import io.quorate.environment.Endpoint;
import java.util.List;
import java.util.Map;

/** The answers about the past: metrics and events. */
public interface HistoryAnswers {
  /** The period is 10m, 1h or 1d. Times are milliseconds since the Unix epoch. */
  AdminRoute<MetricSeries> HISTORY = get("/v1/history", MetricSeries.class, "period", "until");

  /** The newest event comes first. */
  AdminRoute<Event[]> EVENTS =
      get("/v1/events", Event[].class, "kind", "text", "since", "own", "count");

  /**
   * The metrics of a period. Each list has one element for each step, the oldest one first.
   *
   * @param firstMillis the start of the first step
   * @param samples the highest number of samples that a node has taken. If it is 0, the metrics
   *     have no meaning
   * @param nodes the number of nodes that have taken so many samples
   * @param metrics the values, by the name of the metric
   */
  record MetricSeries(
      long firstMillis,
      long stepMillis,
      List<Integer> samples,
      List<Integer> nodes,
      Map<String, List<Double>> metrics) {}

  /**
   * An event of the history. It has names of nodes and tables, but no keys or values.
   *
   * @param kind {@code node}, {@code election}, {@code membership}, {@code schema} or {@code
   *     problem}
   * @param span two nodes report the same event if the texts are equal and the spans overlap
   * @param seenBy some of the nodes that have recorded the event
   */
  record Event(long atMillis, String kind, String text, Span span, List<Endpoint> seenBy) {
    public boolean isSameAs(Event other) {
      return text.equals(other.text)
          && span.first <= other.span.last
          && other.span.first <= span.last;
    }
  }

  /** A range of metadata epochs, of Raft terms or of milliseconds, with both ends. */
  record Span(long first, long last) {}
}
