package io.quorate.lab.bench;

import io.quorate.lab.bench.LastingResult.Operation;
import io.quorate.lab.bench.LastingResult.Span;
import java.text.NumberFormat;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Draws lasting runs over time as SVG: a column for each run, and a row for each figure. The
 * columns have the same scales. Operations are grey bands, and failed requests are red marks.
 */
final class LastingChart {
  private static final int LEFT = 58;
  private static final int RIGHT = 22;
  private static final int ROW_HEIGHT = 145;
  private static final int PLOT_HEIGHT = 110;

  /** The names of operations take turns on some lines, so that they do not overlap. */
  private static final int NAME_LINES = 4;

  private record Figure(String title, boolean isLogarithmic, ToDoubleFunction<Span> value) {}

  private static final List<Figure> FIGURES =
      List.of(
          new Figure("writes a second", false, Span::writesPerSecond),
          new Figure("p99 of writes, ms", true, span -> span.writeP99Us() / 1e3),
          new Figure("p99 of reads, ms", true, span -> span.readP99Us() / 1e3));

  private final List<LastingResult> runs;
  private final int width;
  private final int top;
  private final int bottom;
  private final double seconds;
  private final Svg svg;

  private LastingChart(List<LastingResult> runs) {
    this.runs = runs;
    width = runs.size() == 1 ? 800 : 400;
    top = runs.stream().allMatch(run -> run.operations().isEmpty()) ? 95 : 98 + 14 * NAME_LINES;
    bottom = top + (FIGURES.size() - 1) * ROW_HEIGHT + PLOT_HEIGHT;
    seconds = runs.stream().mapToDouble(run -> run.whole().endSeconds()).reduce(1, Math::max);
    svg = new Svg(runs.size() * (LEFT + width + RIGHT), bottom + 48);
  }

  static String svg(List<LastingResult> runs) {
    return new LastingChart(runs).draw();
  }

  private String draw() {
    for (int column = 0; column < runs.size(); column++) {
      LastingResult run = runs.get(column);
      svg.add("<g transform='translate(%d)'>", LEFT + column * (LEFT + width + RIGHT));
      svg.add("<g font-size='14' font-weight='bold'>");
      svg.text(0, 22, "start", run.name());
      svg.add("</g>");
      svg.text(0, 40, "start", run.title());
      svg.text(0, 56, "start", summary(run));
      operations(run);
      for (int row = 0; row < FIGURES.size(); row++) {
        plot(run, FIGURES.get(row), top + row * ROW_HEIGHT, Svg.colour(column));
      }
      timeAxis(run);
      svg.add("</g>");
    }
    return svg.finish();
  }

  private static String summary(LastingResult run) {
    LastingResult.Cost cost = run.cost();
    return String.format(
            Locale.ROOT,
            "mean %,.0f writes/s, %,d failed",
            run.whole().writesPerSecond(),
            run.whole().errors())
        + (run.whole().errors() == 0 ? "" : " (red)")
        + (cost == null || !run.operations().isEmpty()
            ? ""
            : String.format(Locale.ROOT, ", %,.0f µs of CPU a write", cost.cpuUsPerWrite()));
  }

  private void operations(LastingResult run) {
    int count = 0;
    for (Operation operation : run.operations()) {
      int y = 78 + 14 * (count++ % NAME_LINES);
      Span span = operation.span();
      band(span, y + 4, bottom, "#8883");
      svg.text(
          middle(span),
          y,
          "middle",
          operation.name() + (operation.failure() == null ? "" : " (failed)"));
    }
  }

  private void band(Span span, int from, int to, String colour) {
    svg.add(
        "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='%s'/>",
        x(span.beginSeconds()), from, Math.max(1, x(span.seconds())), to - from, colour);
  }

  private void plot(LastingResult run, Figure figure, int plotTop, String colour) {
    svg.add("<text y='%d' font-weight='bold'>%s</text>", plotTop - 9, figure.title());
    DoubleUnaryOperator scale = figure.isLogarithmic() ? Math::log10 : value -> value;
    DoubleSummaryStatistics all =
        runs.stream()
            .flatMap(each -> each.intervals().stream())
            .mapToDouble(figure.value())
            .map(scale)
            .filter(Double::isFinite)
            .summaryStatistics();
    if (all.getCount() == 0) {
      return;
    }
    double step = figure.isLogarithmic() ? 1 : roundStep(all.getMax() / 4);
    double low = figure.isLogarithmic() ? Math.floor(all.getMin()) : 0;
    int steps = Math.max(1, (int) Math.ceil((all.getMax() - low) / step));
    DoubleUnaryOperator y = value -> plotTop + PLOT_HEIGHT * (1 - (value - low) / step / steps);
    for (int i = 0; i <= steps; i++) {
      double tick = low + i * step;
      svg.add("<path d='M0 %.1fH%d' stroke='#8885'/>", y.applyAsDouble(tick), width);
      svg.text(
          -6,
          (int) y.applyAsDouble(tick) + 4,
          "end",
          NumberFormat.getInstance(Locale.ROOT)
              .format(figure.isLogarithmic() ? Math.pow(10, tick) : tick));
    }
    StringBuilder path = new StringBuilder();
    boolean isAfterGap = true;
    for (Span span : run.intervals()) {
      double value = scale.applyAsDouble(figure.value().applyAsDouble(span));
      if (Double.isFinite(value)) {
        path.append(
            String.format(
                Locale.ROOT,
                isAfterGap ? "M%.1f %.1fh0" : "L%.1f %.1f",
                middle(span),
                y.applyAsDouble(value)));
      }
      isAfterGap = !Double.isFinite(value);
    }
    svg.add(
        "<path d='%s' fill='none' stroke='%s' stroke-width='1.8' stroke-linejoin='round' stroke-linecap='round'/>",
        path, colour);
  }

  private void timeAxis(LastingResult run) {
    run.intervals().stream()
        .filter(span -> span.errors() > 0)
        .forEach(span -> band(span, bottom + 1, bottom + 7, "#e5484d"));
    int unit = seconds < 180 ? 1 : 60;
    long step = (long) roundStep(seconds / unit / 10);
    for (long tick = 0; tick * unit <= (long) seconds; tick += step) {
      svg.text(x((double) tick * unit), bottom + 21, "middle", Long.toString(tick));
    }
    svg.text(width / 2.0, bottom + 38, "middle", unit == 1 ? "seconds" : "minutes");
  }

  /** Rounds up to 1, 2, 5, 10, 20 and so on. */
  private static double roundStep(double least) {
    double power = Math.pow(10, Math.floor(Math.log10(Math.max(1, least))));
    return power
        * DoubleStream.of(1, 2, 5).filter(factor -> factor * power >= least).findFirst().orElse(10);
  }

  private double middle(Span span) {
    return x(span.beginSeconds() + span.seconds() / 2);
  }

  private double x(double time) {
    return width * time / seconds;
  }
}
