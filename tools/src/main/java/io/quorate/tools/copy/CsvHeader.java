package io.quorate.tools.copy;

import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the columns of a CSV file in its header. A row that has the names of the columns is
 * evidence: it shows where the header is, and which delimiter the file has. Values are no evidence.
 */
final class CsvHeader {
  /** The most rows, such as a title, that can stand above the header. */
  private static final int MAX_TITLE_ROWS = 10;

  private static final List<Character> DELIMITERS = List.of(',', ';', '\t', '|');

  /**
   * @param text the header as it is in the file
   * @param hasNames false if it has other labels, and so may be a title
   */
  record Found(List<CopyColumn> columns, String text, boolean hasNames) {}

  private final CopyCommand command;
  private final List<CopyColumn> all;
  private final List<String> skipped;
  private final ColumnNames known;
  private final Consumer<String> notes;

  /**
   * @param all the columns of the table
   */
  CsvHeader(CopyCommand command, List<CopyColumn> all, Consumer<String> notes) {
    this.command = command;
    this.all = all;
    this.skipped = command.skippedColumns();
    this.known =
        new ColumnNames(
            Stream.concat(all.stream().map(CopyColumn::name), skipped.stream())
                .distinct()
                .toList());
    this.notes = notes;
  }

  /**
   * Reads up to the end of the header, and gives the reader its delimiter.
   *
   * @throws CommandFailed if the header does not fit the table or the command
   */
  Found read(CsvReader in) throws IOException {
    CsvRecord first = in.read();
    CsvRecord row = first;
    List<@Nullable String> closest = first == null ? List.of() : first.values();
    for (int above = 0; row != null && above <= MAX_TITLE_ROWS; above++, row = in.read()) {
      if (row.doubt() != null && !row.text().contains("\t")) {
        throw new CommandFailed(row.doubt());
      }
      for (char delimiter : delimiters(in.format())) {
        List<@Nullable String> labels = split(row.text(), in.format(), delimiter);
        closest = countNames(labels) > countNames(closest) ? labels : closest;
        if (namesColumns(labels)) {
          if (delimiter != in.format().delimiter() || above > 0) {
            notes.accept(
                "the header is in line %d, and has the DELIMITER '%s'"
                    .formatted(in.firstLine(), delimiter == '\t' ? "\\t" : delimiter));
          }
          in.use(delimiter, isSpaced(row.text(), delimiter));
          return new Found(columns(labels), row.text(), true);
        }
      }
      if (above == 0 && labelsListedColumns(row.values())) {
        in.use(in.format().delimiter(), isSpaced(row.text(), in.format().delimiter()));
        return new Found(columns(row.values()), row.text(), false);
      }
    }
    if (first == null) {
      return new Found(CopyColumn.choose(all, command.columns(), skipped), "", true);
    }
    throw new CommandFailed(Objects.requireNonNullElse(first.doubt(), misfit(closest)));
  }

  private List<Character> delimiters(CsvFormat format) {
    return command.has(CopyOption.DELIMITER) || format.dialect() == CsvFormat.Dialect.TEXT
        ? List.of(format.delimiter())
        : DELIMITERS;
  }

  private static boolean isSpaced(String header, char delimiter) {
    return header.replace(delimiter + " ", "").indexOf(delimiter) < 0;
  }

  private static List<@Nullable String> split(String text, CsvFormat format, char delimiter)
      throws IOException {
    try {
      TextInput in = new TextInput(new StringReader(text), StandardCharsets.UTF_8);
      CsvReader reader = new CsvReader(in, format, true);
      reader.use(delimiter, isSpaced(text, delimiter));
      CsvRecord row = reader.read();
      return row == null || row.problem() != null ? List.of() : row.values();
    } catch (CommandFailed unclosedQuote) {
      return List.of();
    }
  }

  /** Returns whether a row has the name of a column, and nothing but names and empty labels. */
  private boolean namesColumns(List<@Nullable String> labels) {
    List<@Nullable String> named = labels.stream().filter(label -> !isEmpty(label)).toList();
    return !named.isEmpty() && named.stream().allMatch(label -> known.find(label) != null);
  }

  private long countNames(List<@Nullable String> labels) {
    return labels.stream().filter(label -> known.find(label) != null).count();
  }

  /** A title has fewer labels than the command has columns. */
  private boolean labelsListedColumns(List<@Nullable String> labels) {
    List<String> listed = command.columns();
    boolean fits = labels.size() == listed.size();
    for (int i = 0; fits && i < listed.size(); i++) {
      fits = !isEmpty(labels.get(i)) || skipped.contains(listed.get(i));
    }
    return fits;
  }

  private static boolean isEmpty(@Nullable String label) {
    return label == null || label.isBlank();
  }

  private List<CopyColumn> columns(List<@Nullable String> labels) {
    List<String> listed = command.columns();
    if (!listed.isEmpty()) {
      for (int i = 0; i < labels.size(); i++) {
        String name = known.find(labels.get(i));
        String wanted = i < listed.size() ? listed.get(i) : "nothing";
        if (name != null && !name.equals(wanted) && !skipped.contains(wanted)) {
          throw new CommandFailed(
              ("column %d is %s in the header, but %s in the command: remove the list of columns. To"
                      + " rename columns, write SKIPROWS = 1 instead of HEADER")
                  .formatted(i + 1, name, wanted));
        }
      }
      return CopyColumn.choose(all, listed, skipped);
    }
    List<String> names = new ArrayList<>();
    labels.stream().map(known::find).filter(Objects::nonNull).forEach(names::add);
    List<CopyColumn> columns = new ArrayList<>(CopyColumn.choose(all, names, skipped));
    for (int i = 0; i < labels.size(); i++) {
      if (known.find(labels.get(i)) == null) {
        notes.accept("column " + (i + 1) + " has no name in the header, so it is skipped");
        columns.add(i, CopyColumn.skipped(""));
      }
    }
    return columns;
  }

  private String misfit(List<@Nullable String> labels) {
    if (!command.columns().isEmpty()) {
      return "the header has %d names, but the command has %d columns: correct them, or the DELIMITER"
          .formatted(labels.stream().filter(it -> !isEmpty(it)).count(), command.columns().size());
    }
    String unknown =
        labels.stream()
            .filter(label -> !isEmpty(label) && known.find(label) == null)
            .findFirst()
            .orElse("");
    return "the table has no column "
        + ColumnNames.toSkip(unknown)
        + (labels.size() == 1 ? ", or the DELIMITER" : "")
        + ", or list the columns in the order of the file: COPY table (a, b) FROM";
  }

  /** Returns whether a row of a file without a header has the names of several of its columns. */
  boolean isHeader(CsvRecord row) {
    return row.values().stream().filter(it -> !isEmpty(it)).count() > 1
        && namesColumns(row.values());
  }
}
