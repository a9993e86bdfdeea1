package io.quorate.tools.copy;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.copy.CsvFormat.Dialect;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a file. A quoted value can contain line breaks, and quotes that are escaped or
 * doubled. Empty rows are skipped. A row that is not valid in the format is returned with its
 * problem. If the command names no dialect, a row that dialects read differently has a doubt. Used
 * by one thread.
 */
public final class CsvReader implements RecordReader {
  /** The line after the last row of the standard input. */
  public static final String END_OF_ROWS = "\\.";

  /** Far more than a table has columns. Each value takes much more memory than its delimiter. */
  private static final int MAX_VALUES = 1 << 17;

  private static final String NAME_FORMAT =
      "name the FORMAT: 'csv' for spreadsheets and pandas, 'escaped' for COPY TO, 'text' for"
          + " PostgreSQL's dumps, or 'cqlsh'";

  /** The escapes of PostgreSQL's text format. Those of cqlsh are a part of them. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:x(\\p{XDigit}{1,2})|([0-7]{1,3})|(.?))", Pattern.DOTALL);

  private static final Pattern CQLSH_ESCAPE = Pattern.compile("\\\\(?:[\\\\nrt]|x\\p{XDigit}{2})");

  private final TextInput in;
  private final boolean isNamed;
  private final boolean isLenient;
  private CsvFormat format;

  /** True once a backslash has escaped a quote in a place where RFC 4180 allows no quote. */
  private boolean escapesQuotes;

  private boolean hasHeader;
  private boolean isSpaced;

  // The row that is being read.
  private long firstLine;
  private @Nullable String problem;
  private @Nullable String doubt;

  /**
   * @param isNamed whether the user has chosen the dialect. Those of cqlsh then take each row that
   *     cqlsh takes
   */
  CsvReader(TextInput in, CsvFormat format, boolean isNamed) {
    this.in = in;
    this.format = format;
    this.isNamed = isNamed;
    this.isLenient = isNamed && format.dialect().isOfCqlsh();
  }

  CsvFormat format() {
    return format;
  }

  /**
   * Goes on after the header, with its delimiter.
   *
   * @param isSpaced whether a space follows each delimiter
   */
  void use(char delimiter, boolean isSpaced) {
    this.isSpaced = isSpaced;
    hasHeader = true;
    format = format.with(delimiter);
  }

  /** Returns the line in which the last row has begun. */
  long firstLine() {
    return firstLine;
  }

  @Override
  public @Nullable CsvRecord read() throws IOException {
    // Without quotes, a blank line is an empty text.
    boolean hasQuotes = format.dialect() != Dialect.TEXT;
    while (in.beginRow(hasQuotes)) {
      CsvRecord row = readRow();
      boolean isEmpty =
          row.values().stream().allMatch(Objects::isNull)
              || (row.values().size() == 1 && row.text().isBlank());
      if (!isEmpty || !hasQuotes) {
        return row;
      }
    }
    return null;
  }

  private CsvRecord readRow() throws IOException {
    firstLine = in.line();
    problem = null;
    doubt = null;
    List<@Nullable String> values = new ArrayList<>();
    int end;
    do {
      if (values.size() == MAX_VALUES) {
        throw new CommandFailed(
            "line " + firstLine + " has far more values than a table has columns");
      }
      if (isSpaced && !values.isEmpty() && in.peek() == ' ') {
        in.next();
      }
      end = format.dialect() == Dialect.TEXT ? readText(values) : readValue(values);
    } while (end == format.delimiter());
    if (end == '\r' && in.peek() == '\n') {
      in.next();
    }
    String text = in.row().toString();
    String encoding = in.wrongEncoding(text);
    return new CsvRecord(values, Set.of(), text, problem, encoding == null ? doubt : encoding);
  }

  private boolean isEnd(int c) {
    return c < 0 || c == '\n' || c == '\r' || c == format.delimiter();
  }

  /** Reads a value of a dialect with quotes. Returns the character that ends it. */
  private int readValue(List<@Nullable String> values) throws IOException {
    StringBuilder value = new StringBuilder();
    long valueLine = in.line();
    int begin = in.row().length();
    String earlierProblem = problem;
    String earlierDoubt = doubt;
    boolean wasQuoted = in.peek() == format.quote();
    if (format.delimiter() == '\t' && !hasHeader && (wasQuoted || isEnd(in.peek()))) {
      doubt("a quote or an empty value between tabs", NAME_FORMAT); // text in PostgreSQL's dumps
      earlierDoubt = doubt;
    }
    boolean isQuoted = wasQuoted && in.next() >= 0;
    int c;
    for (c = in.next(); isQuoted || !isEnd(c); c = in.next()) {
      if (c < 0) {
        throw new CommandFailed(
            doubt != null
                ? doubt
                : "the value that begins on line " + valueLine + " has no closing quote");
      }
      if (wasQuoted && !isQuoted) {
        notValid("text follows a closing quote");
      }
      if (c == format.quote()
          && isQuoted
          && in.peek() == c
          && (!isLenient || format.escape() == c)) {
        value.append((char) in.next());
      } else if (c == format.quote() && isQuoted) {
        isQuoted = false;
      } else if (c == format.escape() && c != format.quote()) {
        readEscape(value, isQuoted);
      } else {
        if (c == '\0') {
          doubt("a zero byte", "name the ENCODING, such as 'utf-16le', or " + NAME_FORMAT);
        } else if (c == '\t' && !isQuoted) {
          doubt("a tab", "set DELIMITER = '\\t', or " + NAME_FORMAT);
        }
        value.append((char) c);
      }
    }
    if (!format.dialect().isOfCqlsh() && isNullText(begin, c)) {
      // It is written without escapes, also if it has a backslash.
      problem = earlierProblem;
      doubt = earlierDoubt;
      values.add(null);
      return c;
    }
    String read = format.dialect().isOfCqlsh() ? unescaped(value.toString()) : value.toString();
    // The old cqlsh quotes each value with a backslash, also the text of null.
    boolean mayBeNull =
        !wasQuoted || (format.dialect() == Dialect.CQLSH_OLD && read.contains("\\"));
    values.add(mayBeNull && read.equals(format.nullText()) ? null : read);
    return c;
  }

  /**
   * Returns whether the value that was just read is the text of null.
   *
   * @param begin its position in the row
   * @param end the character after it
   */
  private boolean isNullText(int begin, int end) {
    int length = in.row().length() - begin - (end < 0 ? 0 : 1);
    return length == format.nullText().length()
        && in.row().subSequence(begin, begin + length).toString().equals(format.nullText());
  }

  /** Reads the character after an escape. */
  private void readEscape(StringBuilder value, boolean isQuoted) throws IOException {
    boolean escapesAny = isLenient && (!isQuoted || format.dialect() == Dialect.CQLSH);
    boolean isBeforeQuote = in.peek() == format.quote();
    if (isBeforeQuote || (escapesAny && in.peek() >= 0 && in.peek() != format.escape())) {
      value.append((char) in.next());
      escapesQuotes |=
          isQuoted && isBeforeQuote && !isEnd(in.peek()) && in.peek() != format.quote();
      if (!escapesQuotes) {
        doubt("a backslash", NAME_FORMAT);
      }
      return;
    }
    doubt("a backslash", NAME_FORMAT);
    value.append(format.escape());
    if (format.dialect() == Dialect.CQLSH_OLD) {
      if (in.peek() == format.escape()) {
        value.append((char) in.next());
      }
    } else if (in.peek() == format.escape()) {
      in.next();
    } else {
      notValid(format.escape() + " escapes nothing");
    }
  }

  /** Reads a value of PostgreSQL's text format. Returns the character that ends it. */
  private int readText(List<@Nullable String> values) throws IOException {
    int begin = in.row().length();
    int c;
    for (c = in.next(); !isEnd(c); c = in.next()) {
      if (c == '\\') {
        in.next();
      }
    }
    String read = in.row().subSequence(begin, in.row().length() - (c < 0 ? 0 : 1)).toString();
    values.add(read.equals(format.nullText()) ? null : unescaped(read));
    return c;
  }

  private String unescaped(String value) {
    return value.indexOf('\\') < 0
        ? value
        : ESCAPE
            .matcher(value)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    unescaped(escape.group(), escape.group(1), escape.group(2))));
  }

  private String unescaped(String escape, @Nullable String hex, @Nullable String octal) {
    if (escape.length() == 1
        || (format.dialect().isOfCqlsh() && !CQLSH_ESCAPE.matcher(escape).matches())) {
      notValid("\\ escapes nothing");
      return escape;
    }
    if (hex == null && octal == null) {
      int control = "bfnrtv".indexOf(escape.charAt(1));
      return control < 0 ? escape.substring(1) : "\b\f\n\r\t\013".substring(control, control + 1);
    }
    int code = hex != null ? Integer.parseInt(hex, 16) : Integer.parseInt(escape.substring(1), 8);
    if (code > 127 && format.dialect() == Dialect.TEXT) {
      notValid(escape + " is a byte, not a character");
    }
    return Character.toString(code);
  }

  private void notValid(String what) {
    if (problem == null && !isLenient) {
      problem =
          "%s in line %d: correct it, or name another FORMAT than '%s'"
              .formatted(what, in.line(), format.dialect().text());
    }
  }

  private void doubt(String what, String remedy) {
    if (doubt == null && !isNamed) {
      doubt = "line " + in.line() + " has " + what + ": " + remedy;
    }
  }
}
