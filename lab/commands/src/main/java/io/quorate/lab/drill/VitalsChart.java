package io.quorate.lab.drill;

import io.quorate.lab.drill.Vitals.Sample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Draws {@link Vitals} as SVG: a panel for each figure, with a line for each node. */
final class VitalsChart {
  private static final int COLUMNS = 4;
  private static final int PANEL_WIDTH = 245;
  private static final int PANEL_HEIGHT = 190;
  private static final int PLOT_WIDTH = 185;
  private static final int PLOT_HEIGHT = 125;
  private static final int TOP = 55;
  private static final SortedMap<String, String> COLOURS =
      new TreeMap<>(
          Map.of("cluster", "#222", "node1", "#0072b2", "node2", "#009e73", "node3", "#e69f00"));

  private final StringBuilder svg = new StringBuilder();

  private VitalsChart() {}

  static String svg(String title, Vitals vitals) {
    return new VitalsChart().draw(title, vitals);
  }

  private String draw(String title, Vitals vitals) {
    int width = COLUMNS * PANEL_WIDTH;
    int height = TOP + Math.ceilDiv(vitals.samples().size(), COLUMNS) * PANEL_HEIGHT;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
            + " font-family='sans-serif' font-size='12' fill='#222'>",
        width, height);
    add("<rect width='%d' height='%d' fill='#fff'/>", width, height);
    add("<text x='10' y='22' font-size='14' font-weight='bold'>%s</text>", title);
    int x = 10;
    for (Map.Entry<String, String> line : COLOURS.entrySet()) {
      add("<path d='M%d 38h18' stroke='%s' stroke-width='3'/>", x, line.getValue());
      add("<text x='%d' y='42'>%s</text>", x + 23, line.getKey());
      x += 90;
    }
    int index = 0;
    for (var figure : vitals.samples().entrySet()) {
      add(
          "<g transform='translate(%d %d)'>",
          index % COLUMNS * PANEL_WIDTH + 45, TOP + index / COLUMNS * PANEL_HEIGHT + 30);
      panel(figure.getKey().label, figure.getValue());
      add("</g>");
      index++;
    }
    return svg + "</svg>\n";
  }

  private void panel(String label, Map<String, List<Sample>> lines) {
    List<Sample> all = lines.values().stream().flatMap(List::stream).toList();
    long minutes = (long) Math.ceil(all.stream().mapToDouble(Sample::minutes).max().orElse(1));
    long top = roundedUp(all.stream().mapToDouble(Sample::value).max().orElse(1));
    add("<text y='-12' font-weight='bold'>%s</text>", label);
    for (int half = 0; half <= 2; half++) {
      int y = PLOT_HEIGHT * (2 - half) / 2;
      add("<path d='M0 %dh%d' stroke='#ccc'/>", y, PLOT_WIDTH);
      add("<text x='-5' y='%d' text-anchor='end'>%d</text>", y + 4, top * half / 2);
    }
    add("<text y='%d'>0</text>", PLOT_HEIGHT + 16);
    add(
        "<text x='%d' y='%d' text-anchor='end'>%d min</text>",
        PLOT_WIDTH, PLOT_HEIGHT + 16, minutes);
    lines.forEach((of, samples) -> {
      svg.append("<polyline fill='none' stroke='").append(COLOURS.get(of)).append("' points='");
      for (Sample sample : samples) {
        double x = PLOT_WIDTH * sample.minutes() / minutes;
        double y = PLOT_HEIGHT * (1 - sample.value() / top);
        svg.append(String.format(Locale.ROOT, "%.0f,%.1f ", x, y));
      }
      add("'/>");
    });
  }

  /** Returns the next of 2, 4, 6, 8, 10, 20, 40 and so on. */
  private static long roundedUp(double value) {
    long step = 2;
    while (5 * step < value) {
      step *= 10;
    }
    return step * Math.max(1, (long) Math.ceil(value / step));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
