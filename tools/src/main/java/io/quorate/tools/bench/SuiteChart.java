package io.quorate.tools.bench;

import io.quorate.tools.bench.SuiteResult.Figure;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;

/**
 * Draws a report as SVG: a row for each line, a panel for each figure, and a mark for each server.
 * The axes are logarithmic, so equal ratios have equal distances between their marks.
 */
final class SuiteChart {
  private static final int LABEL_WIDTH = 120;
  private static final int PANEL_WIDTH = 290;
  private static final int AXIS_WIDTH = 215;
  private static final int TOP = 105;
  private static final int ROW_HEIGHT = 20;

  /** People with any kind of colour blindness can tell these apart (Okabe and Ito). */
  private static final List<String> COLOURS = List.of("#0072b2", "#e69f00");

  private final SuiteReport report;
  private final StringBuilder svg = new StringBuilder();

  private SuiteChart(SuiteReport report) {
    this.report = report;
  }

  static String svg(SuiteReport report) {
    return new SuiteChart(report).draw();
  }

  private String draw() {
    int width = LABEL_WIDTH + 3 * PANEL_WIDTH;
    int height = bottom() + 12;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
            + " font-family='sans-serif' font-size='12' fill='#222'>",
        width, height);
    add("<rect width='%d' height='%d' fill='#fff'/>", width, height);
    add("<text x='10' y='22' font-size='14' font-weight='bold'>%s</text>", escape(report.title()));
    for (int server = 0; server < report.servers().size(); server++) {
      int x = 16 + server * 220;
      mark(server, x, 42);
      text(x + 10, 46, "start", report.servers().get(server));
    }
    for (int row = 0; row < report.lines().size(); row++) {
      if (row % 2 == 0) {
        add(
            "<rect y='%d' width='%d' height='%d' fill='#f4f4f4'/>",
            TOP + row * ROW_HEIGHT, width, ROW_HEIGHT);
      }
      text(10, middle(row) + 4, "start", report.lines().get(row).label());
    }
    panel(LABEL_WIDTH, Figure.CPU, "server CPU per operation, µs");
    panel(LABEL_WIDTH + PANEL_WIDTH, Figure.THROUGHPUT, "operations a second");
    panel(LABEL_WIDTH + 2 * PANEL_WIDTH, Figure.P99, "p99 latency, ms");
    return svg + "</svg>\n";
  }

  private void panel(int left, Figure figure, String heading) {
    add("<text x='%d' y='%d' font-weight='bold'>%s</text>", left, TOP - 26, heading);
    DoubleSummaryStatistics powers =
        report.lines().stream()
            .flatMap(line -> line.results().stream())
            .mapToDouble(result -> Math.log10(result.median(figure)))
            .filter(Double::isFinite)
            .summaryStatistics();
    if (powers.getCount() == 0) {
      text(left, TOP - 6, "start", "not measured");
      return;
    }
    Axis axis =
        new Axis(left, (int) Math.floor(powers.getMin()), (int) Math.floor(powers.getMax()) + 1);
    for (int power = axis.lowest(); power <= axis.highest(); power++) {
      double value = Math.pow(10, power);
      add("<path d='M%.1f %dV%d' stroke='#ccc'/>", axis.x(value), TOP, bottom());
      text(axis.x(value), TOP - 6, "middle", tick(power));
    }
    int right = left + PANEL_WIDTH - 22;
    if (report.isComparison()) {
      text(right, TOP - 26, "end", "ratio");
    }
    for (int row = 0; row < report.lines().size(); row++) {
      SuiteReport.Line line = report.lines().get(row);
      marks(axis, middle(row), line.results().stream().map(r -> r.median(figure)).toList());
      double shown =
          report.isComparison() ? line.ratio(figure) : line.results().getFirst().median(figure);
      boolean hasFailed = line.results().stream().anyMatch(result -> result.error() != null);
      text(right, middle(row) + 4, "end", hasFailed ? "error" : SuiteReport.number(shown));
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
      add(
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
    add("<circle cx='%.1f' cy='%d' r='%d' fill='%s'/>", x, y, 4 + server, COLOURS.get(server));
  }

  private void text(double x, int y, String anchor, String text) {
    add("<text x='%.1f' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, escape(text));
  }

  private static int middle(int row) {
    return TOP + row * ROW_HEIGHT + ROW_HEIGHT / 2;
  }

  private int bottom() {
    return TOP + report.lines().size() * ROW_HEIGHT;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }
}
