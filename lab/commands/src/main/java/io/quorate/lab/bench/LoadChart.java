package io.quorate.lab.bench;

import io.quorate.lab.bench.LastingResult.Span;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Draws latency over the offered load as SVG: a panel for each percentile, and a line for each
 * server. Both axes are logarithmic. Each run is a mark. If a server ran a rate several times, its
 * line goes through their geometric mean.
 */
final class LoadChart {
  private static final int PANEL_WIDTH = 440;
  private static final int PANEL_HEIGHT = 250;
  private static final int PLOT_WIDTH = 350;
  private static final int PLOT_HEIGHT = 175;
  private static final int TOP = 85;

  /** The latency axis runs from 10² to 10⁶ µs. Values outside it lie on its edge. */
  private static final int LOWEST_POWER = 2;

  private static final int HIGHEST_POWER = 6;

  private record Panel(String title, ToLongFunction<Span> micros) {}

  private static final List<Panel> PANELS =
      List.of(
          new Panel("p50 of writes, ms", Span::writeP50Us),
          new Panel("p99 of writes, ms", Span::writeP99Us),
          new Panel("p50 of reads, ms", Span::readP50Us),
          new Panel("p99 of reads, ms", Span::readP99Us));

  private final List<LastingResult> runs;
  private final List<String> servers;
  private final List<Integer> rates;
  private final Svg svg = new Svg(2 * PANEL_WIDTH, TOP + 2 * PANEL_HEIGHT - 25);

  private LoadChart(List<LastingResult> runs) {
    this.runs = runs;
    servers = runs.stream().map(LastingResult::name).distinct().toList();
    rates = runs.stream().map(LoadChart::rate).distinct().sorted().toList();
  }

  /** Returns whether all runs had a fixed rate, and one server had several. */
  static boolean suits(List<LastingResult> runs) {
    return runs.stream().allMatch(run -> run.rate() != null && run.operations().isEmpty())
        && runs.stream().map(run -> Map.entry(run.name(), rate(run))).distinct().count()
            > runs.stream().map(LastingResult::name).distinct().count();
  }

  static String svg(List<LastingResult> runs) {
    return new LoadChart(runs).draw();
  }

  private static int rate(LastingResult run) {
    return Objects.requireNonNull(run.rate());
  }

  private String draw() {
    svg.title("Latency over the offered load");
    svg.text(2 * PANEL_WIDTH - 15, 22, "end", "rings: saturated, or requests failed");
    for (int i = 0; i < servers.size(); i++) {
      int left = 16 + i * 2 * PANEL_WIDTH / (servers.size() + 1);
      mark(left, 42, Svg.colour(i), false);
      svg.text(left + 10, 46, "start", servers.get(i));
    }
    for (int i = 0; i < PANELS.size(); i++) {
      svg.add(
          "<g transform='translate(%d %d)'>", 60 + i % 2 * PANEL_WIDTH, TOP + i / 2 * PANEL_HEIGHT);
      axes(PANELS.get(i));
      for (String server : servers) {
        line(server, PANELS.get(i).micros());
      }
      svg.add("</g>");
    }
    return svg.finish();
  }

  private void axes(Panel panel) {
    NumberFormat numbers = NumberFormat.getInstance(Locale.ROOT);
    svg.add("<text y='-12' font-weight='bold'>%s</text>", panel.title());
    for (int power = LOWEST_POWER; power <= HIGHEST_POWER; power++) {
      long micros = (long) Math.pow(10, power);
      svg.add("<path d='M0 %.1fH%d' stroke='#8885'/>", y(micros), PLOT_WIDTH);
      svg.text(
          -9,
          (int) y(micros) + 4,
          "end",
          (power == HIGHEST_POWER ? "≥" : "") + numbers.format(micros / 1e3));
    }
    rates.forEach(
        rate -> svg.text(x(rate), PLOT_HEIGHT + 17, "middle", numbers.format(rate / 1e3)));
    svg.text(PLOT_WIDTH / 2.0, PLOT_HEIGHT + 34, "middle", "thousand writes a second");
  }

  private void line(String server, ToLongFunction<Span> micros) {
    String colour = Svg.colour(servers.indexOf(server));
    List<LastingResult> own =
        runs.stream()
            .filter(run -> run.name().equals(server) && micros.applyAsLong(run.whole()) > 0)
            .toList();
    Map<Integer, Double> heights =
        own.stream()
            .collect(
                Collectors.groupingBy(
                    LoadChart::rate,
                    TreeMap::new,
                    Collectors.averagingDouble(run -> y(micros.applyAsLong(run.whole())))));
    String points =
        heights.entrySet().stream()
            .map(point ->
                String.format(Locale.ROOT, "%.1f,%.1f", x(point.getKey()), point.getValue()))
            .collect(Collectors.joining(" "));
    svg.add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points, colour);
    for (LastingResult run : own) {
      boolean isRing = run.isSaturated() || run.whole().errors() > 0;
      mark(x(rate(run)), y(micros.applyAsLong(run.whole())), colour, isRing);
    }
  }

  private void mark(double x, double y, String colour, boolean isRing) {
    svg.add(
        "<circle cx='%.1f' cy='%.1f' r='%d' fill='%s' stroke='%s' stroke-width='1.5'/>",
        x, y, isRing ? 5 : 2, isRing ? "none" : colour, colour);
  }

  private double x(int rate) {
    double lowest = rates.getFirst();
    return PLOT_WIDTH * Math.log(rate / lowest) / Math.log(rates.getLast() / lowest);
  }

  private static double y(long micros) {
    double power = Math.clamp(Math.log10((double) micros), LOWEST_POWER, HIGHEST_POWER);
    return PLOT_HEIGHT * (HIGHEST_POWER - power) / (HIGHEST_POWER - LOWEST_POWER);
  }
}
