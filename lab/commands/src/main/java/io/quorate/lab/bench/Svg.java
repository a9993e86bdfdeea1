package io.quorate.lab.bench;

import java.util.List;
import java.util.Locale;

/** The text of a chart in SVG, while it is drawn. */
final class Svg {
  /** People with any kind of colour blindness can tell these apart (Okabe and Ito). */
  private static final List<String> COLOURS =
      List.of("#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00");

  private final StringBuilder text = new StringBuilder();

  Svg(int width, int height) {
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
            + " font-family='sans-serif' font-size='12' fill='#222'>",
        width, height);
    add(
        "<style>@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .paper { fill: #161b22 } }</style>");
    add("<rect class='paper' width='%d' height='%d' fill='#fff'/>", width, height);
  }

  static String colour(int series) {
    return COLOURS.get(series % COLOURS.size());
  }

  void title(String title) {
    add("<text x='10' y='22' font-size='14' font-weight='bold'>%s</text>", escape(title));
  }

  void text(double x, int y, String anchor, String words) {
    add("<text x='%.1f' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, escape(words));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  void add(String format, Object... values) {
    text.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  String finish() {
    return text + "</svg>\n";
  }

  private static String escape(String words) {
    return words.replace("&", "&amp;").replace("<", "&lt;");
  }
}
