package io.quorate.lab.drill;

import io.quorate.admin.api.Json.Named;
import io.quorate.lab.cluster.Tally;
import io.quorate.lab.drill.EventLog.Event;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The report of one drill. Prints progress while the drill runs; at the end has the timeline, the
 * load metrics and the checked guarantees.
 */
final class Report {
  private final String drill;
  private final PrintWriter out;
  private final long beginNanos = System.nanoTime();
  private final List<Step> steps = new ArrayList<>();
  private final List<Promise> promises = new ArrayList<>();
  private final List<Tally.Totals> loads = new ArrayList<>();
  private final Map<String, Object> facts = new LinkedHashMap<>();
  private @Nullable String skipped;

  /**
   * An entry of the timeline.
   *
   * @param seconds time since the fault or the repair that {@code text} names; null on timeout
   */
  private record Step(@Named("step") String name, @Nullable Double seconds, String text) {}

  /**
   * A guarantee or a speed goal that the drill has checked.
   *
   * @param isTimeLimit true for a speed goal
   */
  private record Promise(
      @Named("kept") boolean isKept,
      @Named("time_limit") boolean isTimeLimit,
      @Named("promise") String text) {}

  /**
   * @param out for progress messages
   */
  Report(String drill, PrintWriter out) {
    this.drill = drill;
    this.out = out;
  }

  String drill() {
    return drill;
  }

  /** Prints what the drill is doing. */
  void progress(String line) {
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    out.printf(Locale.ROOT, "%6.1f s  %s%n", seconds, line);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  void progress(String format, Object... values) {
    progress(String.format(Locale.ROOT, format, values));
  }

  /** Adds the time from a moment to an event to the timeline, and returns it; null if unseen. */
  @Nullable Double step(String name, long sinceNanos, Optional<Event> seen, String text) {
    Double seconds = seen.map(event -> (event.nanos() - sinceNanos) / 1e9).orElse(null);
    step(name, seconds, text);
    return seconds;
  }

  void step(String name, @Nullable Double seconds, String text) {
    steps.add(new Step(name, seconds, text));
  }

  /** Adds a step that ends now, or that has not happened. */
  void stepUntilNow(String name, long sinceNanos, boolean hasHappened, String text) {
    step(name, hasHappened ? Double.valueOf((System.nanoTime() - sinceNanos) / 1e9) : null, text);
  }

  /** Adds a guarantee that the drill has checked. */
  void promise(boolean isKept, String text) {
    promises.add(new Promise(isKept, false, text));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  void promise(boolean isKept, String format, Object... values) {
    promise(isKept, String.format(Locale.ROOT, format, values));
  }

  /** Adds a speed goal. A busy machine can miss it, and that breaks no guarantee. */
  void timeLimit(boolean isKept, String text) {
    promises.add(new Promise(isKept, true, text));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  void timeLimit(boolean isKept, String format, Object... values) {
    timeLimit(isKept, String.format(Locale.ROOT, format, values));
  }

  void load(Tally.Totals totals) {
    loads.add(totals);
  }

  /** Adds a further metric to the JSON report. */
  void fact(String name, Object value) {
    facts.put(name, value);
  }

  void skip(String why) {
    skipped = why;
  }

  boolean isSkipped() {
    return skipped != null;
  }

  /** The guarantees that did not hold. */
  List<String> broken() {
    return notKept(false);
  }

  /** The speed goals that were missed. */
  List<String> missed() {
    return notKept(true);
  }

  private List<String> notKept(boolean isTimeLimit) {
    return promises.stream()
        .filter(promise -> !promise.isKept() && promise.isTimeLimit() == isTimeLimit)
        .map(Promise::text)
        .toList();
  }

  /** Returns the number of acknowledged writes that were missing at the end; "-" if unknown. */
  String lost() {
    return String.valueOf(facts.getOrDefault("lost_writes", "-"));
  }

  /** Returns the result in a word or two. */
  String verdict() {
    if (skipped != null) {
      return "skipped";
    }
    return !broken().isEmpty() ? "BROKEN" : missed().isEmpty() ? "held" : "held, but slow";
  }

  long total(ToLongFunction<Tally.Totals> metric) {
    return loads.stream().mapToLong(metric).sum();
  }

  /** Returns timeline, load and guarantees in at most 80 columns. */
  String text() {
    if (skipped != null) {
      return "skipped: " + skipped + "\n";
    }
    StringBuilder text = new StringBuilder();
    TextTable timeline = new TextTable("timeline", "after", "");
    for (Step step : steps) {
      timeline.row(
          step.name(),
          step.seconds() == null ? "-" : String.format(Locale.ROOT, "%.2f s", step.seconds()),
          step.text());
    }
    text.append('\n').append(timeline);
    TextTable table =
        new TextTable("load", "requests", "failed", "unknown", "p50 ms", "p99 ms", "max ms");
    for (Tally.Totals load : loads) {
      table.row(
          load.name(),
          Amounts.count(load.requests()),
          load.failed(),
          load.unknown(),
          String.format(Locale.ROOT, "%.1f", load.p50Millis()),
          String.format(Locale.ROOT, "%.1f", load.p99Millis()),
          String.format(Locale.ROOT, "%.1f", load.maxMillis()));
    }
    text.append('\n').append(table).append('\n');
    errors().forEach((error, count) -> text.append(count).append(" × ").append(error).append('\n'));
    for (Promise promise : promises) {
      String mark = promise.isKept() ? " ✓ " : promise.isTimeLimit() ? " ~ too slow: " : " ✗ ";
      text.append(mark).append(promise.text()).append('\n');
    }
    if (broken().isEmpty() && !missed().isEmpty()) {
      text.append("All guarantees held. A speed goal was missed: is the machine busy?\n");
    }
    return text.toString();
  }

  private Map<String, Integer> errors() {
    Map<String, Integer> errors = new TreeMap<>();
    loads.forEach(load -> load.errors().forEach((text, n) -> errors.merge(text, n, Integer::sum)));
    return errors;
  }

  /** Returns the report for JSON. Field names include their units. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("drill", drill);
    if (skipped != null) {
      json.put("skipped", skipped);
      return json;
    }
    json.put("timeline", steps);
    json.putAll(facts);
    json.put("loads", loads);
    json.put("promises", promises);
    json.put("held", broken().isEmpty());
    json.put("fast_enough", missed().isEmpty());
    return json;
  }
}
