package io.quorate.lab.bench;

import io.quorate.lab.bench.SuiteResult.Figure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The table of the suite as text, Markdown and JSON. With two servers, A and B, it has the ratios
 * of A to B.
 *
 * @param title the settings of the run
 * @param subject the heading of the first column
 * @param servers the names of one or two servers
 */
record SuiteReport(String title, String subject, List<String> servers, List<Line> lines) {
  /** With these widths, the table of two servers has 80 columns. */
  private static final String LABEL = "%-14s";

  private static final int CELL_WIDTH = 6;
  private static final int SINGLE_CELL_WIDTH = 11;

  /** A shape or an interval, with the result of each server. */
  record Line(String label, List<SuiteResult> results) {
    double ratio(Figure figure) {
      return results.getFirst().median(figure) / results.getLast().median(figure);
    }
  }

  boolean isComparison() {
    return servers.size() == 2;
  }

  SuiteReport with(Line line) {
    List<Line> longer = new ArrayList<>(lines);
    longer.add(line);
    return new SuiteReport(title, subject, servers, List.copyOf(longer));
  }

  /** Returns a sentence for each result that has an error. */
  List<String> errors() {
    List<String> errors = new ArrayList<>();
    for (Line line : lines) {
      for (int i = 0; i < servers.size(); i++) {
        String error = line.results().get(i).error();
        if (error != null) {
          errors.add(line.label() + " failed on " + servers.get(i) + ": " + error);
        }
      }
    }
    return errors;
  }

  private List<String> columns(Figure figure) {
    if (!isComparison()) {
      return List.of(figure.heading);
    }
    return figure == Figure.P50 ? List.of("A", "B") : List.of("A", "B", "A/B");
  }

  private List<String> cells(Line line) {
    List<String> cells = new ArrayList<>();
    for (Figure figure : Figure.values()) {
      for (SuiteResult result : line.results()) {
        cells.add(result.error() == null ? number(result.median(figure)) : "error");
      }
      if (columns(figure).size() > servers.size()) {
        cells.add(number(line.ratio(figure)));
      }
    }
    return cells;
  }

  private String legend() {
    return isComparison()
        ? "A is " + servers.getFirst() + ", B is " + servers.getLast()
        : servers.getFirst();
  }

  /** Returns the text above the first line of the table. */
  String textHeading() {
    StringBuilder groups = new StringBuilder(LABEL.formatted(""));
    List<String> columns = new ArrayList<>();
    for (Figure figure : Figure.values()) {
      int width = columns(figure).size() * CELL_WIDTH - 2;
      groups.append("  ").append((figure.heading + " " + "-".repeat(width)), 0, width);
      columns.addAll(columns(figure));
    }
    return title
        + "\n"
        + legend()
        + "\n\n"
        + (isComparison() ? groups + "\n" : "")
        + text(subject, columns);
  }

  String text(Line line) {
    return text(line.label(), cells(line));
  }

  private String text(String label, List<String> cells) {
    String cell = "%" + (isComparison() ? CELL_WIDTH : SINGLE_CELL_WIDTH) + "s";
    return cells.stream()
        .map(cell::formatted)
        .collect(Collectors.joining("", LABEL.formatted(label), "\n"));
  }

  String text() {
    return textHeading()
        + lines.stream().map(this::text).collect(Collectors.joining())
        + errors().stream().map(error -> error + "\n").collect(Collectors.joining());
  }

  String markdown() {
    List<String> heading = new ArrayList<>();
    for (Figure figure : Figure.values()) {
      for (String column : columns(figure)) {
        heading.add(column.equals("A") ? figure.heading + ": A" : column);
      }
    }
    StringBuilder out = new StringBuilder(title + ". " + legend() + ".\n\n");
    out.append(markdown(subject, heading));
    out.append("|---|").append("--:|".repeat(heading.size())).append('\n');
    lines.forEach(line -> out.append(markdown(line.label(), cells(line))));
    errors().forEach(error -> out.append("\n").append(error).append('\n'));
    return out.toString();
  }

  private static String markdown(String label, List<String> cells) {
    return "| " + label + " | " + String.join(" | ", cells) + " |\n";
  }

  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("title", title);
    json.put("servers", servers);
    json.put("lines", lines.stream().map(this::json).toList());
    return json;
  }

  private Map<String, Object> json(Line line) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(subject, line.label());
    json.put("results", line.results().stream().map(SuiteResult::json).toList());
    if (isComparison()) {
      Map<String, Object> ratios = new LinkedHashMap<>();
      for (Figure figure : Figure.values()) {
        if (Double.isFinite(line.ratio(figure))) {
          ratios.put(figure.jsonName, line.ratio(figure));
        }
      }
      json.put("ratios", ratios);
    }
    return json;
  }

  /** Formats a number in at most five characters: {@code 0.11}, {@code 55.0}, {@code 28.1k}. */
  static String number(double value) {
    if (!Double.isFinite(value)) {
      return "-";
    }
    if (value >= 999_500) {
      return number(value / 1e6) + "M";
    }
    if (value >= 9_999.5) {
      return number(value / 1e3) + "k";
    }
    String format = value >= 99.95 ? "%.0f" : value >= 9.995 ? "%.1f" : "%.2f";
    return String.format(Locale.ROOT, format, value);
  }
}
