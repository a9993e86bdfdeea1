package io.quorate.lab.bench;

import io.quorate.lab.bench.SuiteResult.Figure;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * Draws a report as SVG: a row for each line, a panel for each figure, and a mark for each server.
 * The axes are logarithmic, so equal ratios have equal distances between their marks.
 */
final class SuiteChart {
  private static final int LABEL_WIDTH = 120;
  private static final int PANEL_WIDTH = 290;
  private static final int WIDTH = LABEL_WIDTH + 3 * PANEL_WIDTH;
  private static final int AXIS_WIDTH = 215;
  private static final int TOP = 105;
  private static final int ROW_HEIGHT = 20;

  private final SuiteReport report;
  private final Svg svg;

  private SuiteChart(SuiteReport report) {
    this.report = report;
    this.svg = new Svg(WIDTH, bottom() + 12);
  }

  static String svg(SuiteReport report) {
    return new SuiteChart(report).draw();
  }

  private String draw() {
    svg.title(report.title());
    for (int server = 0; server < report.servers().size(); server++) {
      int x = 16 + server * 220;
      mark(server, x, 42);
      svg.text(x + 10, 46, "start", report.servers().get(server));
    }
    for (int row = 0; row < report.lines().size(); row++) {
      if (row % 2 == 0) {
        svg.add(
            "<rect y='%d' width='%d' height='%d' fill='#88888818'/>",
            TOP + row * ROW_HEIGHT, WIDTH, ROW_HEIGHT);
      }
      svg.text(10, middle(row) + 4, "start", report.lines().get(row).label());
    }
    panel(LABEL_WIDTH, Figure.CPU, "server CPU per operation, µs");
    panel(LABEL_WIDTH + PANEL_WIDTH, Figure.THROUGHPUT, "operations a second");
    panel(LABEL_WIDTH + 2 * PANEL_WIDTH, Figure.P99, "p99 latency, ms");
    return svg.finish();
  }

  private void panel(int left, Figure figure, String heading) {
    svg.add("<text x='%d' y='%d' font-weight='bold'>%s</text>", left, TOP - 26, heading);
    DoubleSummaryStatistics powers =
        report.lines().stream()
            .flatMap(line -> line.results().stream())
            .mapToDouble(result -> Math.log10(result.median(figure)))
            .filter(Double::isFinite)
            .summaryStatistics();
    if (powers.getCount() == 0) {
      svg.text(left, TOP - 6, "start", "not measured");
      return;
    }
    Axis axis =
        new Axis(left, (int) Math.floor(powers.getMin()), (int) Math.floor(powers.getMax()) + 1);
    for (int power = axis.lowest(); power <= axis.highest(); power++) {
      double value = Math.pow(10, power);
      svg.add("<path d='M%.1f %dV%d' stroke='#8887'/>", axis.x(value), TOP, bottom());
      svg.text(axis.x(value), TOP - 6, "middle", tick(power));
    }
    int right = left + PANEL_WIDTH - 22;
    if (report.isComparison()) {
      svg.text(right, TOP - 26, "end", "ratio");
    }
    for (int row = 0; row < report.lines().size(); row++) {
      SuiteReport.Line line = report.lines().get(row);
      marks(axis, middle(row), line.results().stream().map(r -> r.median(figure)).toList());
      double shown =
          report.isComparison() ? line.ratio(figure) : line.results().getFirst().median(figure);
      boolean hasFailed = line.results().stream().anyMatch(result -> result.error() != null);
      svg.text(right, middle(row) + 4, "end", hasFailed ? "error" : SuiteReport.number(shown));
    }
  }

  /** An axis between two powers of ten. */
  private record Axis(int left, int lowest, int highest) {
    double x(double value) {
      return left + (Math.log10(value) - lowest) / (highest - lowest) * AXIS_WIDTH;
    }
  }

  private static String tick(int power) {
    if (power < 0) {
      return "0." + "0".repeat(-power - 1) + "1";
    }
    return "1" + "0".repeat(power % 3) + List.of("", "k", "M", "G").get(power / 3);
  }

  private void marks(Axis axis, int y, List<Double> values) {
    if (values.stream().allMatch(value -> value > 0)) {
      svg.add(
          "<path d='M%.1f %dH%.1f' stroke='#999' stroke-width='2'/>",
          axis.x(values.getFirst()), y, axis.x(values.getLast()));
    }
    for (int server = values.size() - 1; server >= 0; server--) {
      if (values.get(server) > 0) {
        mark(server, axis.x(values.get(server)), y);
      }
    }
  }

  /** The second server's mark is larger, so that it stays visible behind the first one's. */
  private void mark(int server, double x, int y) {
    svg.add("<circle cx='%.1f' cy='%d' r='%d' fill='%s'/>", x, y, 4 + server, Svg.colour(server));
  }

  private static int middle(int row) {
    return TOP + row * ROW_HEIGHT + ROW_HEIGHT / 2;
  }

  private int bottom() {
    return TOP + report.lines().size() * ROW_HEIGHT;
  }
}
