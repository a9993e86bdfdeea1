package io.quorate.tools.shell;

import io.quorate.client.ConnectionError;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.tools.Amounts;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Quorate;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs CQL statements and the shell's own commands. Used by one thread. */
final class Interpreter implements AutoCloseable {
  private static final int MAX_SOURCE_DEPTH = 16;

  private static final Pattern SCHEMA_CHANGE =
      Pattern.compile("(CREATE|ALTER|DROP)\\b.*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** The arguments of LOGIN: a name and perhaps a password, each with or without quotes. */
  private static final Pattern LOGIN =
      Pattern.compile("('[^']+'|\"[^\"]+\"|[^\\s'\"]+)(?:\\s+('.*'|\\S+))?", Pattern.DOTALL);

  private final Screen screen;
  private final PrintWriter out;
  private final Settings settings;
  private final Capture capture;
  private final SchemaCache schemaCache = new SchemaCache();
  private SessionBuilder builder;
  private Session session;

  /** Asks the user for a password; null in a script. */
  private @Nullable Supplier<String> passwordPrompt;

  private @Nullable String keyspace;
  private int sourceDepth;

  /** The trace of the current statement; null if it is not traced. */
  private @Nullable UUID traceId;

  /** The time for which the current statement has waited for answers. */
  private long waitedNanos;

  /** True if the statements come from another place than the standard input. */
  private boolean isInputFree;

  private boolean ended;

  /**
   * Connects to a node.
   *
   * @param builder belongs to this interpreter from now on
   */
  Interpreter(
      SessionBuilder builder, ConsistencyLevel consistency, ResultFormat format, Screen screen) {
    this.builder = builder;
    this.session = builder.build();
    this.keyspace = session.keyspace();
    this.settings = new Settings(consistency, format);
    this.screen = screen;
    this.out = screen.out();
    this.isInputFree = !screen.isInteractive();
    this.capture = new Capture(screen);
    refreshSchema();
  }

  void askPasswordsWith(Supplier<String> prompt) {
    passwordPrompt = prompt;
  }

  /** Returns whether EXIT was given. */
  boolean hasEnded() {
    return ended;
  }

  @Nullable String keyspace() {
    return keyspace;
  }

  /** The names that completion offers. */
  SchemaNames schema() {
    return schemaCache.names(session);
  }

  /** A script needs no completion. */
  private void refreshSchema() {
    if (screen.isInteractive()) {
      schemaCache.refresh(session);
    }
  }

  /** Runs all statements of a file. Errors name the file and the line. */
  void runFile(String file) {
    String text;
    try {
      text = Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + file, e);
    }
    runText(text, file);
  }

  /** Runs all statements of the standard input. */
  void runInput() {
    isInputFree = false;
    try {
      runAll(new String(System.in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new CommandFailed("cannot read standard input", e);
    }
  }

  /** Runs all statements of a text. The semicolon of the last one is optional. */
  void runAll(String text) {
    runText(text, null);
  }

  private void runText(String text, @Nullable String file) {
    StatementSplitter.Split split = StatementSplitter.split(text);
    List<String> statements = new ArrayList<>(split.statements());
    if (!split.isComplete()) {
      statements.add(split.rest().strip());
    }
    int end = 0;
    int line = 1;
    for (String statement : statements) {
      int begin = text.indexOf(statement, end);
      line += newlines(text.substring(end, begin));
      try {
        run(statement, line);
      } catch (RuntimeException e) {
        throw file == null ? e : located(e, file, line);
      }
      if (ended) {
        return;
      }
      end = begin + statement.length();
      line += newlines(statement);
    }
  }

  private static int newlines(String text) {
    return (int) text.chars().filter(character -> character == '\n').count();
  }

  private static RuntimeException located(RuntimeException failure, String file, int line) {
    return failure instanceof SyntaxFailure
        ? new SyntaxFailure(file + ": " + failure.getMessage(), failure)
        : new CommandFailed(file + ", line " + line + ": " + Quorate.describe(failure), failure);
  }

  /**
   * Runs one statement or command, without its semicolon.
   *
   * @param line the number of its first line in the text of the user
   */
  private void run(String statement, int line) {
    String typed = StatementSplitter.withoutComments(statement).strip();
    String plain = Translation.of(typed);
    String[] words = plain.split("\\s+");
    String argument = plain.substring(words[0].length()).strip();
    switch (words[0].toUpperCase(Locale.ROOT)) {
      case "EXIT", "QUIT" -> ended = true;
      case "HELP", "?" -> out.print(HelpText.of(argument));
      case "CLEAR", "CLS" -> out.print("\u001b[H\u001b[2J");
      case "CONSISTENCY", "EXPAND", "FORMAT", "PAGING", "TRACING" ->
          out.println(settings.run(words));
      case "SOURCE" -> source(argument);
      case "CAPTURE" -> out.println(capture.run(argument));
      case "SHOW" -> show(argument);
      case "USE" -> use(words);
      case "LOGIN" -> logIn(argument);
      case "COPY" -> copy(plain);
      default -> {
        // The place of a syntax error is that in the text of the user, with its comments.
        traced(() -> query(plain.equals(typed) ? statement : plain, line));
        if (SCHEMA_CHANGE.matcher(plain).matches()) {
          refreshSchema();
        }
      }
    }
    out.flush();
  }

  private void source(String argument) {
    if (argument.isEmpty()) {
      throw new CommandFailed("SOURCE takes a file");
    }
    if (sourceDepth == MAX_SOURCE_DEPTH) {
      throw new CommandFailed(
          "SOURCE is nested " + MAX_SOURCE_DEPTH + " files deep; does a file include itself?");
    }
    sourceDepth++;
    try {
      runFile(FileName.parse(argument));
    } finally {
      sourceDepth--;
    }
  }

  private void show(String argument) {
    String what = argument.toUpperCase(Locale.ROOT);
    if (what.startsWith("SESSION")) {
      new TracePrinter(session, out).print(sessionId(argument));
      return;
    }
    if (!what.equals("VERSION") && !what.equals("HOST")) {
      throw new CommandFailed(
          "SHOW takes VERSION, HOST or SESSION id; DESCRIBE shows keyspaces and tables");
    }
    Statement query =
        Statement.of(
            "SELECT cluster_name, release_version, cql_version, native_protocol_version"
                + " FROM system.local");
    Row local = Objects.requireNonNull(session.execute(query).first());
    if (what.equals("HOST")) {
      String host = session.nodes().iterator().next().toString().replaceFirst(".*/", "");
      out.println("connected to " + local.value("cluster_name") + " at " + host);
      return;
    }
    String version = Quorate.class.getPackage().getImplementationVersion();
    out.println(
        "shell "
            + (version == null ? "(not packaged)" : version)
            + " · cluster: release "
            + local.value("release_version")
            + ", CQL "
            + local.value("cql_version")
            + ", native protocol "
            + local.value("native_protocol_version"));
  }

  private static UUID sessionId(String argument) {
    String[] words = argument.split("\\s+");
    try {
      return UUID.fromString(words[words.length - 1]);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed("SHOW SESSION takes the id of a trace, which TRACING ON prints", e);
    }
  }

  /** Runs a statement, and then prints its trace if there is one, also when it has failed. */
  private void traced(Runnable statement) {
    traceId = null;
    try {
      statement.run();
    } catch (RequestError e) {
      traceId = e.traceId();
      printTrace();
      throw e;
    }
    printTrace();
  }

  /** Prints the trace of a statement that has ended. Its outcome stays the same without a trace. */
  private void printTrace() {
    if (traceId == null) {
      return;
    }
    try {
      new TracePrinter(session, out).print(traceId);
    } catch (CommandFailed | RequestError | ConnectionError e) {
      out.println("the trace is not available: " + e.getMessage());
    }
  }

  /** Connects again with the new keyspace, since the keyspace is set per connection. */
  private void use(String[] words) {
    if (words.length != 2) {
      throw new CommandFailed("USE takes the name of a keyspace");
    }
    String name = TableName.unquoted(words[1]);
    reconnect(builder.copy().keyspace(name));
  }

  private void logIn(String arguments) {
    Matcher login = LOGIN.matcher(arguments);
    if (!login.matches()) {
      throw new CommandFailed("LOGIN takes the name of a role, and its password in quotes");
    }
    String password;
    if (login.group(2) != null) {
      password = withoutQuotes(login.group(2));
    } else if (passwordPrompt != null) {
      password = passwordPrompt.get();
    } else {
      throw new CommandFailed("in a script, LOGIN also takes the password: LOGIN anna 'password'");
    }
    reconnect(builder.copy().credentials(withoutQuotes(login.group(1)), password));
  }

  private static String withoutQuotes(String text) {
    return text.matches("(?s)'.*'|\".*\"")
        ? text.substring(1, text.length() - 1).replace("''", "'")
        : text;
  }

  /** Replaces the session. If the new one cannot be opened, the old one stays as it is. */
  private void reconnect(SessionBuilder changed) {
    Session opened = changed.build();
    session.close();
    session = opened;
    builder = changed;
    keyspace = opened.keyspace();
    refreshSchema();
  }

  private void copy(String plain) {
    CopyCommand command = CopyCommand.parse(plain, keyspace);
    if (command.isImport() && command.file() == null && !isInputFree) {
      throw new CommandFailed(
          "the standard input has the statements, so it cannot have the rows: use"
              + " quorate shell -e \"COPY ... FROM STDIN\" < FILE");
    }
    CtrlC.interrupts(
        !screen.isInteractive(),
        () -> {
          if (command.isImport()) {
            new CopyFrom(command, session, settings.consistency(), screen).run();
          } else {
            new CopyTo(command, session, settings.consistency(), screen).run();
          }
        });
  }

  private ResultPage execute(Statement statement, int line) {
    long begin = System.nanoTime();
    try {
      return session.execute(statement);
    } catch (RequestError e) {
      String explained =
          e.code() == ErrorCode.SYNTAX_ERROR
              ? SyntaxErrorText.of(statement.text(), line, String.valueOf(e.getMessage()))
              : null;
      if (explained == null) {
        throw e;
      }
      throw new SyntaxFailure(explained, e);
    } finally {
      waitedNanos += System.nanoTime() - begin;
    }
  }

  private void query(String statement, int line) {
    Statement query =
        Statement.of(statement)
            .withConsistency(settings.consistency())
            .withPageSize(settings.pageSize());
    waitedNanos = 0;
    ResultPage page = execute(settings.isTracing() ? query.withTracing() : query, line);
    traceId = page.traceId();
    Screen target = capture.target();
    List<ColumnSpec> columns = page.columns();
    if (columns.stream().anyMatch(column -> column.name().equals("create_statement"))) {
      describe(page, target.out());
      return;
    }
    ResultPrinter printer = columns.isEmpty() ? rows -> {} : printer(columns, target);
    long count = 0;
    while (true) {
      printer.page(page.rows());
      count += page.rows().size();
      byte[] next = page.pagingState();
      if (next == null || !target.wantsMore().getAsBoolean()) {
        break;
      }
      page = execute(query.withPagingState(next), line);
    }
    printer.end();
    page.warnings().forEach(warning -> out.println("warning: " + warning));
    summarize(columns, count, target);
  }

  private ResultPrinter printer(List<ColumnSpec> columns, Screen target) {
    return switch (settings.format()) {
      case TABLE -> new TablePrinter(columns, settings.expansion(), target);
      case JSON -> new JsonPrinter(columns, target.out());
      case CSV -> new CsvPrinter(columns, target.out());
    };
  }

  /** Prints the number of rows. A person also gets the time, without that between two pages. */
  private void summarize(List<ColumnSpec> columns, long count, Screen target) {
    String rows = columns.isEmpty() ? "done" : count == 1 ? "1 row" : count + " rows";
    if (settings.format() == ResultFormat.TABLE && !columns.isEmpty()) {
      target.out().println(target.isInteractive() ? "" : "\n(" + rows + ")");
    }
    if (screen.isInteractive()) {
      out.println(rows + " · " + Amounts.latency(waitedNanos));
    }
    target.out().flush();
  }

  /** Prints the result of DESCRIBE as plain text, so that it can be copied and run. */
  private static void describe(ResultPage page, PrintWriter out) {
    for (Row row : page) {
      out.println(row.getString("create_statement"));
      out.println();
    }
    out.flush();
  }

  @Override
  public void close() {
    session.close();
    capture.close();
  }
}
