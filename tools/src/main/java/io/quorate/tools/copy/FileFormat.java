package io.quorate.tools.copy;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The kind of a file of {@code COPY}, which its name or the option {@code FORMAT} tells. */
record FileFormat(Kind kind, boolean isCompressed) {
  static final String GZIP = ".gz";

  /** The parts of an export end with a number, and the file of refused rows with {@code .err}. */
  private static final Pattern ENDING =
      Pattern.compile(
          "(?s).*?(\\.jsonl|\\.ndjson|\\.json|\\.xlsx)?(\\.gz)?(?:\\.\\d+)?(\\.err(?:\\.unknown|\\.[\\d_]+|\\.err)*)?");

  enum Kind {
    CSV,
    JSON_LINES,
    SPREADSHEET
  }

  /**
   * @param named the option in lower case; null if the command has none
   */
  static FileFormat of(@Nullable String named, @Nullable String file) {
    String name = file == null ? "" : file.substring(file.lastIndexOf('/') + 1);
    Matcher ending = ENDING.matcher(name.toLowerCase(Locale.ROOT));
    boolean isKnown = ending.matches();
    String kind = named != null ? "." + named.replace(GZIP, "") : isKnown ? ending.group(1) : null;
    return new FileFormat(
        switch (kind) {
          case ".jsonl", ".ndjson", ".json" -> Kind.JSON_LINES;
          case ".xlsx" -> Kind.SPREADSHEET;
          case null, default -> Kind.CSV;
        },
        (isKnown && ending.group(2) != null && ending.group(3) == null)
            || (named != null && named.endsWith(GZIP)));
  }
}
