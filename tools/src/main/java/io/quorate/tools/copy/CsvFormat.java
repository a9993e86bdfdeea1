package io.quorate.tools.copy;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The format of a file for {@code COPY}. Example: the values {@code C:\new}, {@code say "hi"}, null
 * and an empty text, in each dialect.
 *
 * <pre>
 * escaped     "C:\\new","say \"hi\"",,""
 * csv         C:\new,"say ""hi""",,""
 * text        C:\\new    say "hi"    \N
 * cqlsh       C:\\\\new,say \"hi\",,
 * cqlsh-old   "C:\\new",say \"hi\",,
 * </pre>
 *
 * @param escape the same as {@code quote} if quotes are doubled
 * @param nullText the text of null. A value with the same text is quoted
 */
public record CsvFormat(Dialect dialect, char delimiter, char quote, char escape, String nullText) {

  public static final CsvFormat RFC_4180 = new CsvFormat(Dialect.CSV, ',', '"', '"', "");

  /** The ways in which programs write backslashes, quotes and line breaks. */
  public enum Dialect {
    /** The default, which cqlsh reads: a backslash escapes a quote or a backslash. */
    ESCAPED,

    /** RFC 4180, as in spreadsheets and in PostgreSQL's {@code FORMAT csv}. */
    CSV,

    /** The default of PostgreSQL: tabs between the values, no quotes, and escapes as in C. */
    TEXT,

    /**
     * Written by cqlsh. It first escapes a text as for the screen, and then as {@link #ESCAPED}.
     */
    CQLSH,

    /** Written by cqlsh on Python 3.9 or older, whose second step escapes only quotes. */
    CQLSH_OLD;

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isOfCqlsh() {
      return this == CQLSH || this == CQLSH_OLD;
    }
  }

  /** Returns this format in another dialect with quotes. */
  CsvFormat as(Dialect other) {
    return new CsvFormat(other, delimiter, quote, other == Dialect.CSV ? quote : escape, nullText);
  }

  CsvFormat with(char otherDelimiter) {
    return new CsvFormat(dialect, otherDelimiter, quote, escape, nullText);
  }

  /** Returns a line of a file, without its end. The dialects of cqlsh are only read. */
  public String line(List<? extends @Nullable String> values) {
    StringBuilder line = new StringBuilder();
    String separator = "";
    for (String value : values) {
      line.append(separator);
      if (value == null) {
        line.append(nullText);
      } else if (dialect == Dialect.TEXT) {
        appendEscaped(value, line);
      } else {
        appendQuoted(value, values.size() == 1, line);
      }
      separator = String.valueOf(delimiter);
    }
    return line.toString();
  }

  private void appendEscaped(String value, StringBuilder line) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      int control = "\n\r\t".indexOf(c);
      if (control >= 0) {
        line.append('\\').append("nrt".charAt(control));
      } else if (i == 0
          && (c == TextInput.BYTE_ORDER_MARK || value.equals(nullText))
          && c != '\\') {
        line.append(c < 128 ? String.format("\\x%02x", (int) c) : "\\" + c);
      } else {
        line.append(c == '\\' || c == delimiter ? "\\" : "").append(c);
      }
    }
  }

  /**
   * @param isAlone whether it is the only value of its row. A blank one would be a blank line
   */
  private void appendQuoted(String value, boolean isAlone, StringBuilder line) {
    if (!value.equals(nullText)
        && !(value.isBlank() && isAlone)
        && !value.equals(CsvReader.END_OF_ROWS)
        && value.chars().noneMatch(this::isSpecial)) {
      line.append(value);
      return;
    }
    line.append(quote);
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == quote || c == escape) {
        line.append(escape);
      }
      line.append(c);
    }
    line.append(quote);
  }

  private boolean isSpecial(int c) {
    return c == delimiter
        || c == quote
        || c == escape
        || c == '\t'
        || c == '\n'
        || c == '\r'
        || c == TextInput.BYTE_ORDER_MARK;
  }
}
