package io.quorate.tools.shell;

import io.quorate.client.ConnectionException;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.cql.schema.BriefDescription;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.Colour;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.FileName;
import io.quorate.tools.cli.ResultPrinter;
import io.quorate.tools.cli.Screen;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.copy.CopyCommand;
import io.quorate.tools.copy.CopyFrom;
import io.quorate.tools.copy.CopyProgress;
import io.quorate.tools.copy.CopyTo;
import io.quorate.tools.copy.CsvReader;
import io.quorate.tools.copy.TextInput;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs CQL statements and the shell's own commands. Used by one thread. */
final class Interpreter implements AutoCloseable {
  private static final int MAX_SOURCE_DEPTH = 16;
  private static final int MAX_WARNINGS = 100;

  private static final Pattern SCHEMA_CHANGE =
      Pattern.compile("(CREATE|ALTER|DROP)\\b.*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** The arguments of LOGIN: a name and perhaps a password, each with or without quotes. */
  private static final Pattern LOGIN =
      Pattern.compile("('[^']+'|\"[^\"]+\"|[^\\s'\"]+)(?:\\s+('.*'|\\S+))?", Pattern.DOTALL);

  /** The commands on which the later statements of a script depend. */
  private static final Set<String> SESSION_COMMANDS =
      Set.of("SOURCE", "\\I", "USE", "\\C", "\\CONNECT", "LOGIN", "CONSISTENCY", "SERIAL");

  private final Screen screen;
  private final PrintWriter out;
  private final Settings settings;
  private final Capture capture;
  private final SchemaCache schemaCache = new SchemaCache();
  private final ShellSession session;

  /** Null if the output is not a terminal that can page. */
  private @Nullable ScreenPager pager;

  /** Asks the user for a password; null in a script. */
  private @Nullable Supplier<String> passwordPrompt;

  /** Asks the user for a line of {@code COPY FROM STDIN}; null in a script. */
  private @Nullable Supplier<String> rowPrompt;

  private @Nullable String keyspace;
  private int sourceDepth;

  /** The line from which on the outermost script runs. */
  private int fromLine = 1;

  /** The first line of the current statement of the outermost script. */
  private int scriptLine = 1;

  /** True during a statement that an earlier run has executed, and the files that it sources. */
  private boolean isBeforeFromLine;

  /** The query that {@code \watch} repeats; null before the first SELECT. */
  private @Nullable String lastSelect;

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
   * @param consistency null for the default of the driver
   */
  Interpreter(
      SessionBuilder builder,
      @Nullable ConsistencyLevel consistency,
      ResultFormat format,
      Screen screen) {
    this.session = new ShellSession(builder, note -> screen.say(Colour.WARNING, note));
    this.keyspace = session.current().keyspace();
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

  /** Lets the shell move to another node. A script stays with the node that it names. */
  void failOverWith(SessionBuilder withoutContactPoint) {
    session.enableFailover(withoutContactPoint);
  }

  /** Enables paging by screenfuls. The screen must write through this pager. */
  void pageWith(ScreenPager output) {
    pager = output;
  }

  private void paged(Runnable command) {
    if (pager != null && settings.pagesByScreen()) {
      pager.page(command);
    } else {
      command.run();
    }
  }

  void askRowsWith(Supplier<String> prompt) {
    rowPrompt = prompt;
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
    return schemaCache.names(session.current());
  }

  /** A script needs no completion. */
  private void refreshSchema() {
    if (screen.isInteractive()) {
      schemaCache.refresh(session.current());
    }
  }

  /** Runs all statements of a file. Errors name the file and the line. */
  void runFile(String file) {
    try (InputStream in = new FileInputStream(file)) {
      int lastEndOfRows = Integer.MAX_VALUE; // a pipe can be read only once
      if (Files.isRegularFile(Path.of(file))) {
        try (InputStream first = new FileInputStream(file)) {
          lastEndOfRows = Script.of(first, file).survey().lastEndOfRows();
        }
      }
      run(Script.of(in, file), lastEndOfRows, file);
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + file, e);
    }
  }

  /** Runs a file from a line on. Of the earlier lines, it repeats only the session's settings. */
  void resumeFile(String file, int line) {
    fromLine = line;
    scriptLine = line;
    runFile(file);
  }

  /** Returns the line at which {@link #resumeFile} can continue after its failure. */
  int failedLine() {
    return scriptLine;
  }

  /** Runs all statements of the standard input. */
  void runInput() {
    isInputFree = false;
    try {
      run(Script.of(System.in, "standard input"), Integer.MAX_VALUE, null);
    } catch (IOException e) {
      throw new CommandFailed("cannot read standard input", e);
    }
  }

  /** Runs all statements of a text. The semicolon of the last one is optional. */
  void runAll(String text) {
    try {
      Script.Survey whole = new Script(new StringReader(text), "the input").survey();
      run(new Script(new StringReader(text), "the input"), whole.lastEndOfRows(), null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param lastEndOfRows see {@link Script.Survey}
   */
  private void run(Script script, int lastEndOfRows, @Nullable String file) throws IOException {
    for (Script.Part part; !ended && (part = script.next()) != null; ) {
      String plain = StatementSplitter.withoutComments(part.text()).strip();
      // As in cqlsh, the rows can follow in the next lines.
      boolean hasRows =
          CopyCommand.readsInput(plain)
              && (lastEndOfRows > script.line() || (!isInputFree && rowPrompt == null))
              && script.skipLine()
              && (script.hasMore() || !isInputFree);
      try (Reader rows = hasRows ? script.rows() : null) {
        run(part, plain, rows, file);
      }
    }
  }

  private void run(Script.Part part, String plain, @Nullable Reader rows, @Nullable String file) {
    String statement = part.text();
    int lastLine = part.line() + Script.lineEnds(statement);
    int wordLine =
        part.line() + Script.lineEnds(statement.substring(0, StatementSplitter.start(statement)));
    if (sourceDepth == 0) {
      isBeforeFromLine = lastLine < fromLine;
      scriptLine = Math.max(fromLine, wordLine);
    }
    try {
      if (!part.isComplete() && StatementSplitter.hasOpenComment(statement)) {
        throw new CommandFailed("a comment has no end: close it with */");
      } else if (isBeforeFromLine
          ? SESSION_COMMANDS.contains(StatementSplitter.firstWord(plain))
          : !plain.isEmpty()) {
        run(statement.strip(), lastLine - Script.lineEnds(statement.stripLeading()), rows);
      }
    } catch (RuntimeException e) {
      RuntimeException failure = withSimilarName(e, plain);
      throw file == null ? failure : located(failure, file, wordLine);
    }
  }

  /** Adds "did you mean" to an error about an unknown name. */
  private RuntimeException withSimilarName(RuntimeException failure, String statement) {
    if (!(failure instanceof ServerException refusal) || refusal.code() != ErrorCode.INVALID) {
      return failure;
    }
    try {
      String error = String.valueOf(refusal.getMessage());
      String name =
          SimilarName.of(error, statement, keyspace, () -> SchemaNames.read(session.current()));
      return name == null
          ? failure
          : new CommandFailed(
              ErrorText.describe(failure) + "; did you mean " + name + "?", failure);
    } catch (ServerException | ConnectionException e) {
      failure.addSuppressed(e); // the error of the statement matters more
      return failure;
    }
  }

  private static RuntimeException located(RuntimeException failure, String file, int line) {
    return failure instanceof SyntaxFailure
        ? new SyntaxFailure(file + ": " + failure.getMessage(), failure)
        : new CommandFailed(file + ", line " + line + ": " + ErrorText.describe(failure), failure);
  }

  /**
   * Runs one statement or command, without its semicolon.
   *
   * @param line the number of its first line in the text of the user
   * @param rows the lines after {@code COPY FROM STDIN}; null if there are none
   */
  private void run(String statement, int line, @Nullable Reader rows) {
    String typed = StatementSplitter.withoutComments(statement).strip();
    String plain = Translation.of(typed);
    String[] words = plain.split("\\s+|(?<=^(?i:COPY))(?=\\()");
    String argument = plain.substring(words[0].length()).strip();
    switch (words[0].toUpperCase(Locale.ROOT)) {
      case "EXIT", "QUIT" -> ended = true;
      case "HELP", "?" -> paged(() -> out.print(HelpText.of(argument)));
      case "CLEAR", "CLS" -> screen.painted().print("\u001b[H\u001b[2J");
      case "CONSISTENCY", "EXPAND", "FORMAT", "PAGING", "SERIAL", "TRACING" ->
          out.println(settings.run(words));
      case "SOURCE" -> source(argument);
      case "CAPTURE" -> out.println(capture.run(argument));
      case "SHOW" -> show(argument);
      case "USE" -> use(words);
      case "LOGIN" -> logIn(argument);
      case "COPY" -> copy(plain, rows);
      case "WATCH" ->
          ChangeWatch.parse(argument)
              .run(session.connected(), settings.format(), screen, capture.target());
      case "\\D" -> paged(() -> describeBriefly(argument));
      case "\\E" -> throw new CommandFailed("\\e works only at the prompt, on a line of its own");
      case "\\WATCH" -> watch(Watch.parse(argument));
      default -> {
        // The place of a syntax error is that in the text of the user, with its comments.
        traced(() -> paged(() -> query(plain.equals(typed) ? statement : plain, line)));
        if (words[0].equalsIgnoreCase("SELECT")) {
          lastSelect = statement;
        } else if (SCHEMA_CHANGE.matcher(plain).matches()) {
          refreshSchema();
        }
      }
    }
    out.flush();
  }

  private void describeBriefly(String name) {
    ResultPage page = execute(Statement.of("DESCRIBE " + name), 1);
    if (!hasStatements(page)) {
      throw new CommandFailed("\\d takes the name of a keyspace, a table or an index");
    }
    describe(page, BriefDescription::of, capture.target().out());
  }

  private void watch(Watch watch) {
    String select = lastSelect;
    if (select == null) {
      throw new CommandFailed("\\watch repeats the last SELECT, so run a SELECT first");
    }
    watch.run(screen, () -> traced(() -> query(select, 1)));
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
      new TracePrinter(session.connected(), out).print(sessionId(argument));
      return;
    }
    if (what.startsWith("REPLICAS")) {
      String arguments = argument.substring("REPLICAS".length()).strip();
      out.print(PeerTables.replicas(session.connected(), arguments));
      return;
    }
    if (!what.equals("VERSION") && !what.equals("HOST")) {
      throw new CommandFailed(
          "SHOW takes VERSION, HOST, REPLICAS token or SESSION id;"
              + " DESCRIBE shows keyspaces and tables");
    }
    Statement query =
        Statement.of(
            "SELECT cluster_name, release_version, cql_version, native_protocol_version"
                + " FROM system.local");
    Row local = Objects.requireNonNull(session.execute(query).first());
    if (what.equals("HOST")) {
      String host = session.current().nodes().iterator().next().toString().replaceFirst(".*/", "");
      out.println("connected to " + local.value("cluster_name") + " at " + host);
      return;
    }
    String version = Interpreter.class.getPackage().getImplementationVersion();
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
    } catch (ServerException e) {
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
      new TracePrinter(session.connected(), out).print(traceId);
    } catch (CommandFailed | ServerException | ConnectionException e) {
      out.println("the trace is not available: " + e.getMessage());
    }
  }

  /** Connects again with the new keyspace, which also works with version 4 of the protocol. */
  private void use(String[] words) {
    if (words.length != 2) {
      throw new CommandFailed("USE takes the name of a keyspace");
    }
    String name = TableName.unquoted(words[1]);
    reconnect(builder -> builder.keyspace(name));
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
    reconnect(builder -> builder.credentials(withoutQuotes(login.group(1)), password));
  }

  private static String withoutQuotes(String text) {
    return text.matches("(?s)'.*'|\".*\"")
        ? text.substring(1, text.length() - 1).replace("''", "'")
        : text;
  }

  private void reconnect(UnaryOperator<SessionBuilder> setting) {
    session.change(setting);
    keyspace = session.current().keyspace();
    refreshSchema();
  }

  private void copy(String plain, @Nullable Reader following) {
    CopyCommand command = CopyCommand.parse(plain, keyspace);
    if (!command.withoutEffect().isEmpty()) {
      new CopyProgress(screen)
          .note("without effect here: " + String.join(", ", command.withoutEffect()));
    }
    String file = command.file();
    Reader rows =
        command.isImport() && file == null && following == null && !isInputFree
            ? new StringReader(typedRows())
            : following;
    Session usual = session.connected();
    try (Session batch = batchSession()) {
      Session used = batch == null ? usual : batch;
      CtrlC.interrupts(!screen.isInteractive(), () -> copy(command, rows, used));
    }
  }

  /** Returns null if a second session is refused, for example after a change of the password. */
  private @Nullable Session batchSession() {
    try {
      return session.openBatchSession();
    } catch (ServerException | ConnectionException e) {
      new CopyProgress(screen)
          .note(
              "cannot run as batch work, so COPY may slow down other clients: "
                  + ErrorText.describe(e));
      return null;
    }
  }

  private void copy(CopyCommand command, @Nullable Reader rows, Session used) {
    String file = command.file();
    if (!command.isImport()) {
      new CopyTo(command, used, settings.consistency(), screen).run();
    } else if (rows != null) {
      copyFrom(command, used).run(rows, StandardCharsets.UTF_8);
    } else if (file == null) {
      copyFrom(command, used)
          .run(TextInput.decode(System.in, command.charset()), command.charset());
    } else {
      copyFiles(command, FileName.expand(file), used);
    }
  }

  private void copyFiles(CopyCommand command, List<String> files, Session used) {
    int begun = 0;
    try {
      for (String file : files) {
        begun++;
        copyFrom(command.withFile(file), used).run();
      }
    } finally {
      if (begun < files.size()) {
        new CopyProgress(screen)
            .note("not imported yet: " + String.join(", ", files.subList(begun, files.size())));
      }
    }
  }

  private CopyFrom copyFrom(CopyCommand command, Session used) {
    return new CopyFrom(command, used, settings.consistency(), screen);
  }

  private String typedRows() {
    if (rowPrompt == null) {
      throw new CommandFailed("the rows must follow in the next lines, and end with a line \\.");
    }
    out.println("Type the rows, and end them with a line \\.");
    out.flush();
    StringBuilder rows = new StringBuilder();
    for (String row = rowPrompt.get(); !row.equals(CsvReader.END_OF_ROWS); row = rowPrompt.get()) {
      rows.append(row).append('\n');
    }
    return rows.toString();
  }

  private ResultPage execute(Statement statement, int line) {
    long begin = System.nanoTime();
    try {
      return session.execute(statement);
    } catch (ServerException e) {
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
            .withSerialConsistency(settings.serialConsistency())
            .withPageSize(settings.pageSize());
    waitedNanos = 0;
    ResultPage page = execute(settings.isTracing() ? query.withTracing() : query, line);
    traceId = page.traceId();
    Screen target = capture.target();
    List<ColumnSpec> columns = page.columns();
    if (StatementSplitter.firstWord(statement).startsWith("DESC") && hasStatements(page)) {
      describe(page, UnaryOperator.identity(), target.out());
      return;
    }
    ResultPrinter printer = columns.isEmpty() ? rows -> {} : printer(columns, target);
    long count = 0;
    Set<String> warnings = new LinkedHashSet<>();
    try {
      while (true) {
        page.warnings().stream().limit(MAX_WARNINGS - warnings.size()).forEach(warnings::add);
        printer.page(page.rows());
        count += page.rows().size();
        byte[] next = page.pagingState();
        if (next == null || !target.wantsMore().getAsBoolean()) {
          break;
        }
        page = execute(query.withPagingState(next), line);
      }
      printer.end();
    } finally { // even if the reader has quit
      warnings.forEach(warning -> screen.say(Colour.WARNING, "warning: " + warning));
    }
    summarize(columns, count, target);
  }

  private ResultPrinter printer(List<ColumnSpec> columns, Screen target) {
    return switch (settings.format()) {
      case TABLE -> new TablePrinter(columns, settings.expansion(), target);
      case JSON -> new JsonPrinter(target.out());
      case CSV -> new CsvPrinter(columns, target);
    };
  }

  /** Prints the number of rows. A person also gets the time, without that between two pages. */
  private void summarize(List<ColumnSpec> columns, long count, Screen target) {
    String rows = columns.isEmpty() ? "done" : count == 1 ? "1 row" : count + " rows";
    if (settings.format() == ResultFormat.TABLE && !columns.isEmpty()) {
      target.out().println(target.isInteractive() ? "" : "\n(" + rows + ")");
    }
    if (screen.isInteractive()) {
      screen
          .painted()
          .println(screen.paint(Colour.FAINT, rows + " · " + Amounts.latency(waitedNanos)));
    }
    target.out().flush();
  }

  private static boolean hasStatements(ResultPage page) {
    return page.columns().stream().anyMatch(column -> column.name().equals("create_statement"));
  }

  /** Prints the result of DESCRIBE as plain text, so that it can be copied and run. */
  private static void describe(ResultPage page, UnaryOperator<String> shorten, PrintWriter out) {
    for (Row row : page) {
      out.println(shorten.apply(String.valueOf(row.getString("create_statement"))));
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
