package io.quorate.tools.copy;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.FileName;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.copy.CsvFormat.Dialect;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code COPY} command:
 *
 * <pre>
 * COPY table [(column, ...)] TO|FROM 'file' [WITH option = value AND ...]
 * COPY (SELECT ...) TO 'file' [WITH option = value AND ...]
 * </pre>
 *
 * @param text the command itself
 * @param source the rows that are copied
 * @param columns the names of the columns; empty if there is no list
 * @param file null for the standard output or input
 * @param options the options that were given
 * @param withoutEffect the names of further options that were given
 */
public record CopyCommand(
    String text,
    Source source,
    List<String> columns,
    boolean isImport,
    @Nullable String file,
    Map<CopyOption, String> options,
    List<String> withoutEffect) {
  /** A table, or the result of a query. */
  sealed interface Source {}

  record WholeTable(TableName name) implements Source {}

  record Selected(String query) implements Source {}

  private static final List<CopyOption> OF_CSV =
      List.of(
          CopyOption.DELIMITER,
          CopyOption.QUOTE,
          CopyOption.ESCAPE,
          CopyOption.NULL,
          CopyOption.BOOLSTYLE,
          CopyOption.DECIMALSEP,
          CopyOption.THOUSANDSSEP);

  private static final String STRING = "'[^']*+(?:''[^']*+)*+'";
  private static final Pattern COMMAND =
      Pattern.compile(
          "COPY\\s+([^\\s(]+)(?:\\s*\\(((?:[^)\"]++|\"[^\"]*+\")*+)\\)\\s*|\\s+)(TO|FROM)\\s+("
              + STRING
              + "|STDOUT|STDIN)(?:\\s+WITH\\s+(.*))?",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  private static final Pattern OF_QUERY =
      Pattern.compile(
          "COPY\\s*\\(\\s*(SELECT\\b.*)\\)\\s*TO\\s+(" + STRING + "|STDOUT)(?:\\s+WITH\\s+(.*))?",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  private static final Pattern COLUMN = Pattern.compile(TableName.IDENTIFIER);
  private static final Pattern OPTION =
      Pattern.compile(
          "(\\w+)\\s*=\\s*(" + STRING + "|[^\\s']+)(\\s+AND\\s+|\\s*$)", Pattern.CASE_INSENSITIVE);

  /** Parses a command without its semicolon. */
  public static CopyCommand parse(String text, @Nullable String keyspace) {
    Matcher parts = OF_QUERY.matcher(text);
    if (parts.matches()) {
      Source query = new Selected(parts.group(1));
      return of(text, query, List.of(), false, parts.group(2), parts.group(3));
    }
    parts = COMMAND.matcher(text);
    if (!parts.matches()) {
      throw new CommandFailed(
          "expected COPY table [(columns)] TO|FROM 'file' [WITH options]; see HELP COPY");
    }
    return of(
        text,
        new WholeTable(TableName.parse(parts.group(1), keyspace)),
        names(parts.group(2) == null ? "" : parts.group(2)),
        parts.group(3).equalsIgnoreCase("FROM"),
        parts.group(4),
        parts.group(5));
  }

  private static CopyCommand of(
      String text,
      Source source,
      List<String> columns,
      boolean isImport,
      String file,
      @Nullable String options) {
    List<String> withoutEffect = new ArrayList<>();
    CopyCommand command =
        new CopyCommand(
            text,
            source,
            columns,
            isImport,
            file.startsWith("'") ? FileName.parse(file) : null,
            options(options == null ? "" : options, withoutEffect),
            withoutEffect);
    command.check();
    return command;
  }

  /** The table of a command without a query. Each import has one. */
  TableName table() {
    return ((WholeTable) source).name();
  }

  /** Returns whether a statement is a {@code COPY} that reads the standard input. */
  public static boolean readsInput(String text) {
    Matcher parts = COMMAND.matcher(text);
    return parts.matches() && parts.group(4).equalsIgnoreCase("STDIN");
  }

  /** Parses a list of columns. */
  static List<String> names(String text) {
    return COLUMN.matcher(text).results().map(name -> TableName.unquoted(name.group())).toList();
  }

  private void check() {
    if (source instanceof Selected
        && (options.containsKey(CopyOption.BEGINTOKEN)
            || options.containsKey(CopyOption.ENDTOKEN))) {
      throw new CommandFailed(
          "a query takes no BEGINTOKEN or ENDTOKEN: write WHERE token(...) > n");
    }
    checkKind();
    CsvFormat csv = csv();
    if (!isImport && csv.dialect().isOfCqlsh()) {
      throw new CommandFailed("this FORMAT is only for imports: cqlsh reads the default format");
    }
    if (csv.delimiter() == csv.quote() || csv.delimiter() == csv.escape()) {
      throw new CommandFailed("the DELIMITER must differ from QUOTE and ESCAPE");
    }
    if (csv.delimiter() == '\n'
        || csv.delimiter() == '\r'
        || (csv.dialect() == Dialect.TEXT && Character.isLetterOrDigit(csv.delimiter()))) {
      throw new CommandFailed(
          "the DELIMITER cannot be a line break, nor a letter or digit in the FORMAT 'text'");
    }
    if (!isImport && !charset().canEncode()) {
      throw new CommandFailed(
          "this ENCODING is only for imports: choose another one, such as 'utf8'");
    }
    String special = "\r\n" + csv.delimiter() + (csv.dialect() == Dialect.TEXT ? "" : csv.quote());
    if (csv.nullText().chars().anyMatch(c -> special.indexOf(c) >= 0)) {
      throw new CommandFailed("NULL must not contain the DELIMITER, the QUOTE or a line break");
    }
    String decimal = option(CopyOption.DECIMALSEP);
    if (decimal.isEmpty() || decimal.equals(option(CopyOption.THOUSANDSSEP))) {
      throw new CommandFailed("DECIMALSEP must be a character, and differ from THOUSANDSSEP");
    }
  }

  private void checkKind() {
    FileFormat format = format();
    if (format.kind() == FileFormat.Kind.SPREADSHEET && isImport) {
      throw new CommandFailed("COPY reads no .xlsx: save the sheet as CSV in UTF-8");
    }
    if (file == null && (format.isCompressed() || format.kind() == FileFormat.Kind.SPREADSHEET)) {
      throw new CommandFailed("this FORMAT is no text: name a file");
    }
    for (CopyOption option : OF_CSV) {
      if (has(option) && format.kind() != FileFormat.Kind.CSV) {
        throw new CommandFailed(option + " is only for CSV: remove it, or name the FORMAT of CSV");
      }
    }
  }

  private static String unquoted(String string) {
    return string.startsWith("'")
        ? string.substring(1, string.length() - 1).replace("''", "'")
        : string;
  }

  private static Map<CopyOption, String> options(String text, List<String> withoutEffect) {
    Map<CopyOption, String> options = new EnumMap<>(CopyOption.class);
    Matcher matcher = OPTION.matcher(text);
    int end = 0;
    while (end < text.length()) {
      if (!matcher.find(end) || matcher.start() != end) {
        throw new CommandFailed("expected OPTION = VALUE at '" + text.substring(end) + "'");
      }
      String name = matcher.group(1).toUpperCase(Locale.ROOT);
      String value = unquoted(matcher.group(2));
      end = matcher.end();
      if (CopyOption.WITHOUT_EFFECT.contains(name)) {
        withoutEffect.add(name);
        continue;
      }
      if (name.equals("CONFIGFILE")) {
        throw new CommandFailed("CONFIGFILE is not supported: write its options into the command");
      }
      if (!CopyOption.NAMES.contains(name)) {
        throw new CommandFailed(
            "COPY has no option " + name + "; it has " + String.join(", ", CopyOption.NAMES));
      }
      if (!CopyOption.valueOf(name).accepts(value)) {
        throw new CommandFailed(
            "'" + value + "' is not a valid value for the option " + name + "; see HELP COPY");
      }
      options.put(CopyOption.valueOf(name), value);
    }
    return options;
  }

  String option(CopyOption option) {
    return options.getOrDefault(option, option.defaultText());
  }

  long number(CopyOption option) {
    return Long.parseLong(option(option));
  }

  boolean hasHeader() {
    return has(CopyOption.HEADER)
        ? Boolean.parseBoolean(option(CopyOption.HEADER))
        : format().kind() == FileFormat.Kind.SPREADSHEET;
  }

  boolean has(CopyOption option) {
    return options.containsKey(option);
  }

  List<String> skippedColumns() {
    return names(option(CopyOption.SKIPCOLS));
  }

  FileFormat format() {
    return FileFormat.of(has(CopyOption.FORMAT) ? formatName() : null, file);
  }

  private String formatName() {
    return option(CopyOption.FORMAT).toLowerCase(Locale.ROOT);
  }

  CsvFormat csv() {
    String name = formatName().replace(FileFormat.GZIP, "");
    Dialect dialect =
        Stream.of(Dialect.values())
            .filter(it -> it.text().equals(name))
            .findAny()
            .orElse(Dialect.ESCAPED);
    boolean isText = dialect == Dialect.TEXT;
    return new CsvFormat(
            dialect,
            isText && !options.containsKey(CopyOption.DELIMITER)
                ? '\t'
                : character(CopyOption.DELIMITER),
            character(CopyOption.QUOTE),
            character(CopyOption.ESCAPE),
            options.getOrDefault(CopyOption.NULL, isText ? "\\N" : ""))
        .as(dialect);
  }

  /** Returns whether the command says what a backslash means. */
  boolean namesDialect() {
    return has(CopyOption.FORMAT) || has(CopyOption.ESCAPE);
  }

  public Charset charset() {
    String name = option(CopyOption.ENCODING);
    // Python has further names, such as utf_8 and latin-1.
    for (String known :
        List.of(name, name.replace('_', '-'), name.replaceAll("[_-]|(?i)sig$", ""))) {
      if (known.matches("\\p{Alnum}[\\w-]*") && Charset.isSupported(known)) {
        return Charset.forName(known);
      }
    }
    throw new CommandFailed(
        "there is no ENCODING '" + name + "'; examples are 'utf8' and 'cp1252'");
  }

  /** Returns this command for one of its files. */
  public CopyCommand withFile(String one) {
    Matcher parts = COMMAND.matcher(text);
    String changed =
        parts.matches()
            ? text.substring(0, parts.start(4))
                + "'"
                + one.replace("'", "''")
                + "'"
                + text.substring(parts.end(4))
            : text;
    return new CopyCommand(changed, source, columns, isImport, one, options, withoutEffect);
  }

  private char character(CopyOption option) {
    return option(option).equals("\\t") ? '\t' : option(option).charAt(0);
  }

  /** Returns this command with another value for a numeric option. */
  CopyCommand with(CopyOption option, long value) {
    String setting = option + " = " + value;
    Matcher present = Pattern.compile("(?i)\\b" + option + "\\s*=\\s*'?\\d+'?").matcher(text);
    String changed =
        present.find()
            ? present.replaceFirst(setting)
            : text + (options.isEmpty() && withoutEffect.isEmpty() ? " WITH " : " AND ") + setting;
    Map<CopyOption, String> others = new EnumMap<>(CopyOption.class);
    others.putAll(options);
    others.put(option, Long.toString(value));
    return new CopyCommand(changed, source, columns, isImport, file, others, withoutEffect);
  }
}
