package io.quorate.lab.sim;

import io.quorate.simulation.lab.Strip;
import io.quorate.simulation.lab.Strip.Second;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The page of {@code quorate lab --html}. It has no script, and loads nothing.
 *
 * <p>A strip is an SVG image with one unit of width for each second, and one unit of height. The
 * bar of a second is divided by the results of its requests.
 *
 * @param broken the promises that were broken
 * @param report the text that the terminal shows
 */
record LabPage(String title, long seed, List<Strip> strips, List<String> broken, String report) {
  /** The line of the latency spans this many powers of ten, from one millisecond on. */
  private static final int LATENCY_DECADES = 4;

  String html() throws IOException {
    StringBuilder rows = new StringBuilder(row("", "", axis()));
    String previous = "";
    for (Strip strip : strips) {
      rows.append(
          row(strip.clients().equals(previous) ? "" : strip.clients(), strip.place(), svg(strip)));
      previous = strip.clients();
    }
    String warnings =
        broken.stream()
            .map(promise -> "<p class=\"broken\">Broken promise: " + escaped(promise) + "</p>")
            .collect(Collectors.joining());
    try (InputStream template = LabPage.class.getResourceAsStream("lab.html")) {
      return new String(Objects.requireNonNull(template).readAllBytes(), StandardCharsets.UTF_8)
          .replace("{{title}}", escaped(title))
          .replace(
              "{{subtitle}}",
              "The requests of each second, on each side of the cut. Real nodes on a simulated"
                  + " network, seed "
                  + seed
                  + ".")
          .replace("{{broken}}", warnings)
          .replace("{{strips}}", rows)
          .replace("{{report}}", escaped(report));
    }
  }

  private static String row(String clients, String place, String picture) {
    return String.format(
        Locale.ROOT,
        "<div class=\"row%s\"><strong>%s</strong><span>%s</span>%s</div>%n",
        clients.isEmpty() ? "" : " first",
        escaped(clients),
        escaped(place),
        picture);
  }

  private static String axis() {
    StringBuilder axis = new StringBuilder("<div class=\"axis\">");
    axis.append(
        String.format(
            Locale.ROOT,
            "<b style=\"left:%.2f%%;width:%.2f%%\">network cut</b>",
            percent(Strip.CUT_SECOND),
            percent(Strip.HEALED_SECOND - Strip.CUT_SECOND)));
    for (int second = 0; second <= Strip.SECONDS; second += Strip.TICK_SECONDS) {
      axis.append(
          String.format(
              Locale.ROOT, "<span style=\"left:%.2f%%\">%d s</span>", percent(second), second));
    }
    return axis.append("</div>").toString();
  }

  private static double percent(int seconds) {
    return 100.0 * seconds / Strip.SECONDS;
  }

  private static String svg(Strip strip) {
    StringBuilder bars = new StringBuilder();
    StringBuilder latency = new StringBuilder();
    for (int at = 0; at < strip.seconds().size(); at++) {
      Second second = strip.seconds().get(at);
      if (second.requests() > 0) {
        bars.append(bar(at, second));
        double height = Math.log10(Math.max(1, second.slowestNanos() / 1e6)) / LATENCY_DECADES;
        latency.append(
            String.format(Locale.ROOT, "M%d %.3fh.92", at, Math.clamp(1 - height, 0.03, 0.97)));
      }
    }
    return String.format(
        Locale.ROOT,
        "<svg viewBox=\"0 0 %d 1\" preserveAspectRatio=\"none\" role=\"img\" aria-label=\"%s\">"
            + "%s<path d=\"%s\"/></svg>",
        Strip.SECONDS,
        escaped(strip.clients() + ", " + strip.place()),
        bars,
        latency);
  }

  private static String bar(int at, Second second) {
    List<String> classes = List.of("refused", "unknown", "stale", "fresh");
    long[] counts = {second.refused(), second.unknown(), second.stale(), second.fresh()};
    StringBuilder bar =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "<g><title>second %d: %d answered, %d stale, %d refused, %d timed out;"
                    + " slowest %.1f ms</title>",
                at,
                second.fresh(),
                second.stale(),
                second.refused(),
                second.unknown(),
                second.slowestNanos() / 1e6));
    double top = 0;
    for (int i = 0; i < counts.length; i++) {
      double share = (double) counts[i] / second.requests();
      if (counts[i] > 0) {
        bar.append(
            String.format(
                Locale.ROOT,
                "<rect class=\"%s\" x=\"%d\" y=\"%.3f\" width=\".92\" height=\"%.3f\"/>",
                classes.get(i),
                at,
                top,
                share));
      }
      top += share;
    }
    return bar.append("</g>").toString();
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
