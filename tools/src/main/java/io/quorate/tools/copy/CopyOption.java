package io.quorate.tools.copy;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The options of {@code COPY}. They are those of cqlsh, and {@code FORMAT}. */
public enum CopyOption {
  /** The first line has the names of the columns. */
  HEADER(Kind.FLAG, "false"),
  /** The {@link CsvFormat.Dialect}, or another {@link FileFormat}. */
  FORMAT(Kind.DIALECT, "escaped"),
  ENCODING(Kind.TEXT, "UTF-8"),
  DELIMITER(Kind.CHARACTER, ","),
  QUOTE(Kind.CHARACTER, "\""),
  ESCAPE(Kind.CHARACTER, "\\"),
  NULL(Kind.TEXT, ""),

  /** See {@link TimeFormat}. Empty for the format of CQL. */
  DATETIMEFORMAT(Kind.TEXT, ""),

  /** The words for true and false. */
  BOOLSTYLE(Kind.PAIR, "true,false"),
  DECIMALSEP(Kind.SEPARATOR, "."),
  THOUSANDSSEP(Kind.SEPARATOR, ""),

  /** The columns of the file that are not imported, with commas between them. */
  SKIPCOLS(Kind.TEXT, ""),

  /** The tokens between which the rows are exported. */
  BEGINTOKEN(Kind.TOKEN, ""),
  ENDTOKEN(Kind.TOKEN, ""),

  /** The rows in each file of an export; -1 for one file. */
  MAXOUTPUTSIZE(Kind.NUMBER, "-1"),

  /** The rows that {@code COPY TO} requests at a time. */
  PAGESIZE(Kind.NUMBER, "1000"),

  /** The rows that {@code COPY FROM} writes at the same time. */
  MAXREQUESTS(Kind.NUMBER, "256"),

  /**
   * The number of times that a request is sent when the cluster is overloaded or does not answer.
   */
  MAXATTEMPTS(Kind.NUMBER, "5"),

  /** The rows at the beginning of the file that are not read. */
  SKIPROWS(Kind.NUMBER, "0"),

  /** The rows that are read after these; -1 for all. */
  MAXROWS(Kind.NUMBER, "-1"),

  /** The number of unreadable rows after which {@code COPY} stops; -1 for no limit. */
  MAXPARSEERRORS(Kind.NUMBER, "-1"),

  /** The number of rows that the cluster refuses after which {@code COPY} stops. */
  MAXINSERTERRORS(Kind.NUMBER, "1000"),

  /** The largest number of rows that are written in a second; -1 for no limit. */
  INGESTRATE(Kind.NUMBER, "-1"),

  /** The seconds after which the rows expire; 0 for the default of the table. */
  TTL(Kind.NUMBER, "0"),

  /** The file for refused rows. The default is the name of the imported file with {@code .err}. */
  ERRFILE(Kind.TEXT, "");

  private enum Kind {
    FLAG("true|false"),
    CHARACTER("(?s).|\\\\t"),
    NUMBER("-1|\\d{1,18}"),
    DIALECT("(escaped|csv|text|cqlsh|cqlsh-old|jsonl)(\\.gz)?|xlsx"),
    PAIR("\\s*([^,]*[^,\\s])\\s*,(?!\\s*\\1\\s*$)\\s*[^,]*[^,\\s]\\s*"),
    SEPARATOR("[^\\p{Alnum}+-]?"),
    TOKEN("(-?\\d{1,19})?"),
    TEXT("(?s).*");

    private final String pattern;

    Kind(String pattern) {
      this.pattern = pattern;
    }
  }

  public static final List<String> NAMES = Stream.of(values()).map(CopyOption::name).toList();

  /** Options with which cqlsh tunes its processes, or shortens numbers. They are accepted. */
  static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "CHILDTIMEOUT",
          "CHUNKSIZE",
          "DOUBLEPRECISION",
          "FLOATPRECISION",
          "MAXBACKOFFATTEMPTS",
          "MAXBATCHSIZE",
          "MAXINFLIGHTMESSAGES",
          "MAXPENDINGCHUNKS",
          "MINBATCHSIZE",
          "NUMPROCESSES",
          "PAGETIMEOUT",
          "PREPAREDSTATEMENTS",
          "RATEFILE",
          "REPORTFREQUENCY",
          "REQUESTTIMEOUT");

  private final Kind kind;
  private final String defaultText;

  CopyOption(Kind kind, String defaultText) {
    this.kind = kind;
    this.defaultText = defaultText;
  }

  String defaultText() {
    return defaultText;
  }

  public boolean accepts(String text) {
    return text.toLowerCase(Locale.ROOT).matches(kind.pattern);
  }
}
