package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The metrics of this node. Each sample goes into one step of each period. Not thread-safe.
 *
 * <pre>
 *   Body  := length u16 | names | Point*      the points in the order in which they were begun
 *   names := the names of the metrics in ASCII, with commas between them
 *   Point := seconds of a step u16 | step i64 | samples i32 | value f32 for each name
 * </pre>
 *
 * <p>A reader skips the metrics and the periods that it does not know. So they can change without a
 * new version of the file.
 */
final class MetricLog {
  private static final List<Period> PERIODS = List.of(Period.values());
  private static final List<String> NAMES = Metric.ALL.stream().map(Metric::jsonName).toList();
  private static final int POINT_BYTES = 14 + Float.BYTES * Metric.ALL.size();

  /** Points beyond those of a period. A reader's period may end a little before the last sample. */
  private static final int SPARE_POINTS = 6;

  /** The points of each period by step, in the order in which they were begun. */
  private final Map<Period, SequencedMap<Long, Point>> points = new EnumMap<>(Period.class);

  private static final class Point {
    final float[] values = new float[Metric.ALL.size()];
    int samples;
  }

  private SequencedMap<Long, Point> of(Period period) {
    return points.computeIfAbsent(period, _ -> new LinkedHashMap<>());
  }

  private Point point(Period period, long step) {
    Point point = of(period).computeIfAbsent(step, _ -> new Point());
    if (of(period).size() > period.steps + SPARE_POINTS) {
      of(period).pollFirstEntry();
    }
    return point;
  }

  void add(long atMillis, ToDoubleFunction<Metric> sample) {
    double[] values = Metric.ALL.stream().mapToDouble(sample).toArray();
    for (Period period : PERIODS) {
      Point point = point(period, period.stepAt(atMillis));
      for (int i = 0; i < values.length; i++) {
        point.values[i] =
            (float) Metric.ALL.get(i).withSample(point.values[i], point.samples, values[i]);
      }
      point.samples++;
    }
  }

  MetricSeries series(Period period, long untilMillis) {
    long first = period.firstStep(untilMillis);
    List<Point> steps = new ArrayList<>();
    for (int i = 0; i < period.steps; i++) {
      steps.add(Objects.requireNonNullElseGet(of(period).get(first + i), Point::new));
    }
    Map<String, List<Double>> metrics = new LinkedHashMap<>();
    for (int i = 0; i < Metric.ALL.size(); i++) {
      int index = i;
      metrics.put(
          Metric.ALL.get(i).jsonName(),
          steps.stream().map(point -> rounded(point.values[index])).toList());
    }
    List<Integer> samples = steps.stream().map(point -> point.samples).toList();
    List<Integer> nodes = samples.stream().map(Integer::signum).toList();
    return new MetricSeries(first * period.stepMillis, period.stepMillis, samples, nodes, metrics);
  }

  /** Further digits would only make the JSON longer. */
  static double rounded(double value) {
    return Math.rint(value * 1e4) / 1e4;
  }

  ByteBuffer encode() {
    int count = points.values().stream().mapToInt(Map::size).sum();
    byte[] names = String.join(",", NAMES).getBytes(StandardCharsets.US_ASCII);
    ByteBuffer body = ByteBuffer.allocate(Character.BYTES + names.length + count * POINT_BYTES);
    body.putChar((char) names.length).put(names);
    points.forEach((period, steps) ->
        steps.forEach((step, point) -> {
          body.putChar((char) period.stepSeconds).putLong(step).putInt(point.samples);
          for (float value : point.values) {
            body.putFloat(value);
          }
        }));
    return body.flip();
  }

  /**
   * @throws BufferUnderflowException if the body ends too early
   */
  static MetricLog decode(ByteBuffer body) {
    byte[] names = new byte[body.getChar()];
    body.get(names);
    int[] indexes =
        Stream.of(new String(names, StandardCharsets.US_ASCII).split(",", -1))
            .mapToInt(NAMES::indexOf)
            .toArray();
    MetricLog log = new MetricLog();
    while (body.hasRemaining()) {
      int stepSeconds = body.getChar();
      long step = body.getLong();
      Point point =
          PERIODS.stream()
              .filter(period -> period.stepSeconds == stepSeconds)
              .findAny()
              .map(period -> log.point(period, step))
              .orElseGet(Point::new);
      point.samples = body.getInt();
      for (int index : indexes) {
        float value = body.getFloat();
        if (index >= 0) {
          point.values[index] = value;
        }
      }
    }
    return log;
  }
}
