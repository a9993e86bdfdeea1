package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts when the disk will be full, from the history of its use.
 *
 * <p>Use rises and falls with compactions, and its peaks are what fills the disk. So a period is
 * divided into thirds, and their peaks are compared. The lesser of the two rises is extrapolated,
 * so that a single jump predicts nothing. Example: the peaks of three times eight hours are 60 %,
 * 62 % and 67 %. At 2 % in eight hours, the remaining 33 % last five and a half days.
 *
 * <p>The last hour and the last ten minutes count too, if they exceed the rest of the day. The
 * earliest prediction wins.
 */
final class DiskForecast {
  /** A period needs this number of steps with samples. */
  private static final int LEAST_STEPS = 12;

  /** A prediction reaches at most this multiple of the time that was observed. */
  private static final int MOST_REACH = 400;

  /** The steps of the day that overlap its last hour. */
  private static final int STEPS_OF_LAST_HOUR = 7;

  private DiskForecast() {}

  /** Returns the seconds until the disk is full; null if its use does not grow, or too slowly. */
  static @Nullable Long secondsUntilFull(MetricLog log, long nowMillis) {
    MetricSeries day = log.series(Period.DAY, nowMillis);
    double earlierPeak = peak(day, 0, Period.DAY.steps - STEPS_OF_LAST_HOUR);
    double seconds = predict(day, 0);
    for (Period period : List.of(Period.HOUR, Period.TEN_MINUTES)) {
      seconds = Math.min(seconds, predict(log.series(period, nowMillis), earlierPeak));
    }
    return Double.isFinite(seconds) ? Math.round(seconds) : null;
  }

  private static double predict(MetricSeries series, double earlierPeak) {
    int end = series.samples().size();
    int[] known = IntStream.range(0, end).filter(step -> series.samples().get(step) > 0).toArray();
    if (known.length < LEAST_STEPS) {
      return Double.POSITIVE_INFINITY;
    }
    int third = (end - known[0]) / 3;
    double first = peak(series, end - 3 * third, end - 2 * third);
    double middle = peak(series, end - 2 * third, end - third);
    double last = peak(series, end - third, end);
    double rise = Math.min(middle - first, last - middle);
    double thirds = (1 - last) / rise;
    return rise > 0 && last > earlierPeak && thirds <= 3 * MOST_REACH
        ? thirds * third * series.stepMillis() / 1_000
        : Double.POSITIVE_INFINITY;
  }

  /** Returns the highest share of the disk in use in some steps; 0 if they have no samples. */
  private static double peak(MetricSeries series, int from, int to) {
    List<Double> used = series.metrics().get(Metric.DISK_USED_SHARE.jsonName());
    return Objects.requireNonNull(used).subList(from, to).stream().reduce(0.0, Math::max);
  }
}
