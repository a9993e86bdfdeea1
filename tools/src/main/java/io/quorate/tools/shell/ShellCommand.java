package io.quorate.tools.shell;

import io.quorate.client.SessionBuilder;
import io.quorate.environment.Endpoint;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.Colour;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.HostPort;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.Screen;
import io.quorate.tools.cli.UserTerminal;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import io.quorate.tools.copy.CsvReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.History;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultHighlighter;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** {@code quorate shell}. */
@Command(
    name = "shell",
    aliases = "cqlsh",
    sortOptions = false,
    description = {
      "Runs CQL statements interactively or from a script.",
      "An interactive shell moves to another node if its node fails."
          + " A script stays on one node and stops at the first error."
    })
public final class ShellCommand extends QuorateCommand {

  /** The width of a terminal that does not tell it. */
  private static final int DEFAULT_COLUMNS = 80;

  private static final Pattern EDIT = Pattern.compile("(?i)\\s*\\\\e\\s*;?\\s*");

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "HOST[:PORT]",
      description = "the node to contact (default: " + Contact.DEFAULT_OR_INSTALLED + ")")
  private @Nullable String node;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PORT",
      description = "its port, as in cqlsh (default: 9042)")
  private @Nullable Integer port;

  @Option(names = "--dir", description = "directory of a cluster started with 'up --dir'")
  private @Nullable Path dir;

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "CQL",
      description = "run these statements and exit")
  private @Nullable String cql;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "run this script and exit")
  private @Nullable Path file;

  @Option(
      names = {"-k", "--keyspace"},
      description = "the default keyspace")
  private @Nullable String keyspace;

  @Option(names = "--format", description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private ResultFormat format = ResultFormat.TABLE;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "${COMPLETION-CANDIDATES} (default: LOCAL_QUORUM)")
  private @Nullable ConsistencyLevel consistency;

  @Option(
      names = {"--timeout", "--request-timeout"},
      paramLabel = "SECONDS",
      description = "request timeout (default: ${DEFAULT-VALUE})")
  private int timeoutSeconds = 20;

  @Option(
      names = "--rc",
      paramLabel = "FILE",
      description = "commands to run before the first prompt (default: ~/.quoraterc)")
  private @Nullable Path rcFile;

  @Mixin private ProfileOption profile = new ProfileOption();

  @Mixin private CredentialOptions login = new CredentialOptions();

  @Option(names = "-p", paramLabel = "PASSWORD", description = "same as --password, as in cqlsh")
  private @Nullable String password;

  @Option(
      names = "--credentials",
      paramLabel = "FILE",
      description = "a cqlsh credentials file with username and password")
  private @Nullable Path credentialsFile;

  @Option(
      names = "--connect-timeout",
      paramLabel = "SECONDS",
      description = "connection timeout (default: ${DEFAULT-VALUE})")
  private int connectSeconds = 5;

  @Option(
      names = {"-C", "--color"},
      description = "always use colours")
  private boolean forcesColours;

  @Option(names = "--no-color", description = "never use colours")
  private boolean forbidsColours;

  @Option(
      names = {"-t", "--tty"},
      description = "prompt even without a terminal")
  private boolean forcesPrompt;

  @Option(names = "--disable-history", description = "do not read or write the history file")
  private boolean forgetsHistory;

  @Option(
      names = {"-v", "--version"},
      versionHelp = true,
      description = "print the version and exit")
  @SuppressWarnings("UnusedVariable") // picocli prints the version
  private boolean printsVersion;

  @Override
  public Integer call() throws IOException {
    if (password != null) {
      login.password(password);
    }
    if (credentialsFile != null) {
      login.readCqlshCredentials(credentialsFile);
    }
    require(timeoutSeconds > 0 && connectSeconds > 0, "a timeout must be positive");
    require(!forcesColours || !forbidsColours, "give either --color or --no-color");
    String namedPort = profile.cqlshVariable("CQLSH_PORT", dir);
    if (port == null && namedPort != null) {
      require(namedPort.matches("\\d{1,5}"), "CQLSH_PORT must be a number");
      port = Integer.valueOf(namedPort);
    }
    if (node == null) {
      node = profile.cqlshVariable("CQLSH_HOST", dir);
    }
    if (node == null) {
      Contact contact = profile.contact(dir);
      node = new Endpoint(contact.host(), port == null ? contact.nativePort() : port).toString();
    }
    int usualPort = profile.usualNativePort(dir);
    InetSocketAddress address = HostPort.parse(node, port == null ? usualPort : port);
    SessionBuilder builder =
        profile
            .credentials(login, dir, address.getHostString(), address.getPort())
            .session()
            .connectTimeout(Duration.ofSeconds(connectSeconds))
            .onlyContactPoints()
            .requestTimeout(Duration.ofSeconds(timeoutSeconds));
    if (keyspace != null) {
      builder.keyspace(keyspace);
    }
    boolean typed = cql == null && file == null && (forcesPrompt || UserTerminal.isPresent());
    if (typed) {
      type(builder, address);
    } else {
      Screen screen = Screen.ofScript(out(), err(), UserTerminal.isPresent());
      try (Interpreter interpreter =
          new Interpreter(
              builder.contactPoint(address),
              consistency,
              format,
              forcesColours ? screen.withColours() : screen)) {
        if (cql != null) {
          interpreter.runAll(cql);
        } else if (file != null) {
          interpreter.runFile(file.toString());
        } else {
          interpreter.runInput();
        }
      } catch (SyntaxFailure e) {
        err().println(e.getMessage());
        return ExitCode.SOFTWARE;
      }
    }
    return ExitCode.OK;
  }

  private void type(SessionBuilder builder, InetSocketAddress address) throws IOException {
    try (Terminal terminal = TerminalBuilder.builder().system(true).dumb(true).build()) {
      ScreenPager pager =
          new ScreenPager(
              terminal.writer(),
              () -> terminal.getSize().getRows(),
              () -> columns(terminal),
              () -> readKey(terminal));
      PrintWriter out = new PrintWriter(pager);
      LineReader reader = plainReader(terminal).build();
      Screen plain =
          Screen.ofPerson(
              out, () -> columns(terminal), () -> pager.isActive() || wantsMore(reader));
      boolean hasColours =
          forcesColours
              || (!forbidsColours && Colour.areWanted(terminal.getType(), System.getenv()));
      Screen screen = hasColours ? plain.withColours() : plain;
      Thread shell = Thread.currentThread();
      terminal.handle(Terminal.Signal.INT, signal -> shell.interrupt());
      try (Interpreter interpreter =
          new Interpreter(builder.copy().contactPoint(address), consistency, format, screen)) {
        interpreter.failOverWith(builder);
        if (terminal.getSize().getRows() > 0
            && !terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
          interpreter.pageWith(pager);
        }
        interpreter.askPasswordsWith(() -> reader.readLine("Password: ", '\0'));
        interpreter.askRowsWith(() -> readRow(reader));
        out.println("Quorate shell at " + node + ". HELP lists commands; EXIT quits.");
        reporting(screen, () -> runRcFile(interpreter));
        prompt(statementReader(terminal, interpreter, screen), interpreter, screen);
      } catch (EndOfFileException e) {
        // Ctrl-D leaves the shell.
      }
    }
  }

  /** Runs the rc file. The options of the command line win over its commands. */
  private void runRcFile(Interpreter interpreter) {
    Path rc = rcFile == null ? inHome(".quoraterc") : rcFile;
    if (rcFile == null && !Files.exists(rc)) {
      return;
    }
    try {
      interpreter.runFile(rc.toString());
    } finally {
      ParseResult given = commandLine().getParseResult();
      if (given.hasMatchedOption("--consistency")) {
        interpreter.runAll("CONSISTENCY " + consistency);
      }
      if (given.hasMatchedOption("--format")) {
        interpreter.runAll("FORMAT " + format);
      }
      if (keyspace != null) {
        interpreter.runAll("USE " + Identifiers.quoteIfNeeded(keyspace));
      }
    }
  }

  private static Path inHome(String name) {
    return Path.of(System.getProperty("user.home", "."), name);
  }

  private static void prompt(LineReader reader, Interpreter interpreter, Screen screen) {
    while (!interpreter.hasEnded()) {
      String keyspace = interpreter.keyspace();
      String prompt = keyspace == null ? "cql> " : "cql:" + keyspace + "> ";
      reporting(screen, () -> interpreter.runAll(read(reader, prompt)));
    }
  }

  /** Reads statements. After {@code \e}, the edited text stands at the prompt. */
  private static String read(LineReader reader, String prompt) {
    String line = reader.readLine(prompt);
    while (EDIT.matcher(line).matches()) {
      String edited;
      reader.getTerminal().pause();
      try {
        edited = ExternalEditor.edit(ExternalEditor.command(System.getenv()), lastInput(reader));
      } finally {
        reader.getTerminal().resume();
      }
      line = reader.readLine(prompt, null, edited);
    }
    return decoded(line);
  }

  private static String decoded(String typed) {
    if (UserTerminal.isUndecoded(typed)) {
      throw new CommandFailed(UserTerminal.undecoded("the input"));
    }
    return typed;
  }

  /** Returns the last input that is no command with a backslash. */
  private static String lastInput(LineReader reader) {
    History history = reader.getHistory();
    for (int index = history.last(); index >= history.first(); index--) {
      if (!history.get(index).strip().startsWith("\\")) {
        return history.get(index);
      }
    }
    return "";
  }

  /** Runs a step, and prints its error. */
  private static void reporting(Screen screen, Runnable step) {
    try {
      step.run();
    } catch (UserInterruptException e) {
      // Ctrl-C discards the input.
    } catch (EndOfFileException e) {
      throw e;
    } catch (SyntaxFailure e) {
      String[] lines = String.valueOf(e.getMessage()).split("\n", 2);
      screen.say(Colour.ERROR, lines[0]);
      Stream.of(lines).skip(1).forEach(screen.out()::println);
    } catch (RuntimeException e) {
      screen.say(Colour.ERROR, ErrorText.describe(e));
    } finally {
      Thread.interrupted(); // Ctrl-C has ended the statement
    }
    screen.out().flush();
  }

  /** Reads a row of {@code COPY FROM STDIN}. Ctrl-D ends the rows. */
  private static String readRow(LineReader reader) {
    try {
      return decoded(reader.readLine("[copy] "));
    } catch (EndOfFileException e) {
      return CsvReader.END_OF_ROWS;
    }
  }

  private static int columns(Terminal terminal) {
    int columns = terminal.getSize().getColumns();
    return columns > 0 ? columns : DEFAULT_COLUMNS;
  }

  /** Waits for one key. Returns -1 for Ctrl-C, Ctrl-D and a closed terminal. */
  private static int readKey(Terminal terminal) {
    Attributes before = terminal.enterRawMode();
    try {
      int key = terminal.reader().read();
      return key == 'C' - '@' || key == 'D' - '@' ? -1 : key;
    } catch (IOException _) {
      return -1; // Ctrl-C interrupts the read
    } finally {
      terminal.setAttributes(before);
    }
  }

  private static boolean wantsMore(LineReader reader) {
    try {
      return !reader.readLine("--- Enter for more, q to stop ---").strip().equals("q");
    } catch (UserInterruptException | EndOfFileException e) {
      return false;
    }
  }

  private static LineReaderBuilder plainReader(Terminal terminal) {
    return LineReaderBuilder.builder()
        .terminal(terminal)
        .appName("quorate")
        // Otherwise the reader removes backslashes.
        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true);
  }

  private static void useHistoryFile(LineReaderBuilder builder) {
    Path history = inHome(".quorate_history");
    try {
      PrivateFiles.createFile(history);
      if (Files.isWritable(history)) {
        builder.variable(LineReader.HISTORY_FILE, history);
      }
    } catch (IOException _) {
      // The user of a service may have no home. The history then lasts as long as the shell.
    }
  }

  private LineReader statementReader(Terminal terminal, Interpreter interpreter, Screen screen) {
    LineReaderBuilder builder = plainReader(terminal);
    if (!forgetsHistory) {
      useHistoryFile(builder);
    }
    return builder
        .history(new DiscreetHistory())
        .parser(new StatementParser())
        .completer(new Completions(interpreter))
        .highlighter(screen.hasColours() ? new InputColours() : new DefaultHighlighter())
        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P ...> ")
        .option(LineReader.Option.CASE_INSENSITIVE, true)
        .build();
  }

  /** Prompts for further lines until the statement is complete. */
  private static final class StatementParser implements Parser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
      if (context == ParseContext.ACCEPT_LINE && !StatementSplitter.split(line).isComplete()) {
        throw new EOFError(-1, -1, "the statement has no semicolon yet");
      }
      CursorContext around = CursorContext.of(line, Math.min(cursor, line.length()));
      return new Line(line, cursor, around == null ? "" : around.word());
    }
  }

  /**
   * A line and the word that completion replaces.
   *
   * @param word ends at the cursor
   */
  private record Line(String line, int cursor, String word) implements CompletingParsedLine {
    @Override
    public int wordCursor() {
      return word.length();
    }

    @Override
    public int wordIndex() {
      return 0;
    }

    @Override
    public List<String> words() {
      return List.of(word);
    }

    @Override
    public CharSequence escape(CharSequence candidate, boolean isComplete) {
      return candidate;
    }

    @Override
    public int rawWordCursor() {
      return wordCursor();
    }

    @Override
    public int rawWordLength() {
      return word.length();
    }
  }
}
