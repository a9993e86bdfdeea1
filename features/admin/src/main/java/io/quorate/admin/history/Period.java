package io.quorate.admin.history;

import java.util.concurrent.TimeUnit;

/** A period that a chart shows. Its steps are numbered from the Unix epoch, alike on all nodes. */
public enum Period {
  TEN_MINUTES("10m", 10, 60),
  HOUR("1h", 60, 60),
  DAY("1d", 600, 144);

  /** The time between two samples. */
  public static final long SAMPLE_MILLIS = TEN_MINUTES.stepMillis;

  private final String text;
  final int stepSeconds;
  final long stepMillis;
  final int steps;

  Period(String text, int stepSeconds, int steps) {
    this.text = text;
    this.stepSeconds = stepSeconds;
    this.stepMillis = TimeUnit.SECONDS.toMillis(stepSeconds);
    this.steps = steps;
  }

  public static Period parse(String text) {
    for (Period period : values()) {
      if (period.text.equals(text)) {
        return period;
      }
    }
    throw new IllegalArgumentException("'period' must be 10m, 1h or 1d");
  }

  long stepAt(long millis) {
    return Math.floorDiv(millis, stepMillis);
  }

  /** Returns the first step of the period whose last step has a given time. */
  long firstStep(long untilMillis) {
    return stepAt(untilMillis) - steps + 1;
  }
}
