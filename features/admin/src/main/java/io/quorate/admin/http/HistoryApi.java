package io.quorate.admin.http;

import io.quorate.admin.api.HistoryAnswers;
import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import io.quorate.admin.history.EventFilter;
import io.quorate.admin.history.EventKind;
import io.quorate.admin.history.EventUnion;
import io.quorate.admin.history.MetricSum;
import io.quorate.admin.history.NodeHistory;
import io.quorate.admin.history.Period;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.http.ClusterRoutes.Merge;
import io.quorate.admin.monitor.HistoryRecorder;
import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.environment.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics and the events of the past. Both routes also exist below {@code /v1/cluster}. */
record HistoryApi(Clock clock, ClusterClock clusterClock, NodeHistory history, Executor thread) {
  /** The time after the end of a step in which the nodes take its sample. */
  private static final long SAMPLING_MILLIS = 2_000;

  private static final int USUAL_EVENTS = 100;
  private static final int MAX_EVENTS = 1_000;

  /** The number of nodes that are asked for the events that all nodes see. */
  private static final int OBSERVERS = 16;

  void addTo(ClusterRoutes cluster) {
    cluster.get(HistoryAnswers.HISTORY, this::metrics, (request, _) -> sum(request));
    cluster.get(HistoryAnswers.EVENTS, this::events, (request, _) -> union(filter(request)));
  }

  private void metrics(Request request, Responder reply) {
    Period period = Period.parse(period(request));
    long untilMillis = untilMillis(request);
    thread.execute(() -> reply.json(history.metrics(period, untilMillis)));
  }

  private void events(Request request, Responder reply) {
    EventFilter filter = filter(request);
    thread.execute(() -> reply.json(history.events(filter)));
  }

  private static String period(Request request) {
    return request.parameterOr("period", "1d");
  }

  /** Without a parameter, a period ends with the last sample that all running nodes have. */
  private long untilMillis(Request request) {
    long nowMillis = HistoryRecorder.nowMillis(clock, clusterClock);
    return request.number("until", nowMillis - Period.SAMPLE_MILLIS - SAMPLING_MILLIS);
  }

  private static EventFilter filter(Request request) {
    String kind = request.parameterOr("kind", "");
    return new EventFilter(
        kind.isEmpty() ? null : EventKind.parse(kind),
        request.parameterOr("text", ""),
        request.number("since", 0),
        request.isTrue("own"),
        Math.min(request.count(USUAL_EVENTS), MAX_EVENTS));
  }

  private Merge<MetricSeries> sum(Request request) {
    long untilMillis = untilMillis(request);
    MetricSum sum = new MetricSum(Period.parse(period(request)), untilMillis);
    return new Merge<>(
        () -> Map.of("period", period(request), "until", Long.toString(untilMillis)),
        (_, answer) -> sum.add(answer),
        sum::result);
  }

  private static Merge<Event[]> union(EventFilter filter) {
    EventUnion union = new EventUnion(filter.count());
    EventKind kind = filter.kind();
    AtomicInteger asked = new AtomicInteger();
    return new Merge<>(
        () ->
            Map.of(
                "kind", kind == null ? "" : kind.text(),
                "text", filter.text(),
                "since", Long.toString(Math.max(filter.sinceMillis(), union.sinceMillis())),
                "own", Boolean.toString(asked.incrementAndGet() > OBSERVERS || filter.isOwnOnly()),
                "count", Integer.toString(filter.count())),
        (_, answer) -> union.add(List.of(answer)),
        union::result);
  }
}
