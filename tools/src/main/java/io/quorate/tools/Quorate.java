package io.quorate.tools;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.PrintableWriter;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.SeparateSubcommands;
import io.quorate.tools.cli.TextWidth;
import io.quorate.tools.cli.UserTerminal;
import io.quorate.tools.cluster.CertificatesCommand;
import io.quorate.tools.cluster.DownCommand;
import io.quorate.tools.cluster.InitCommand;
import io.quorate.tools.cluster.LogsCommand;
import io.quorate.tools.cluster.UpCommand;
import io.quorate.tools.migrate.MigrateCommand;
import io.quorate.tools.nodetool.NodeTool;
import io.quorate.tools.shell.InitScriptsCommand;
import io.quorate.tools.shell.ShellCommand;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The root command. Turns the exceptions of all commands into one line on stderr and an exit code.
 * The program of a release passes the commands of the lab to it.
 */
@Command(
    name = "quorate",
    description = "A leaderless, tunable-consistency store beside a Raft metadata ring.",
    versionProvider = Quorate.Version.class,
    footer = {
      "",
      "Start with: quorate up; then: quorate shell, quorate nodetool status, quorate down.",
      "For details: quorate help COMMAND. Exit codes: 0 done, 1 failed, 2 bad usage."
    })
public final class Quorate extends QuorateCommand {
  private static final List<Class<?>> COMMANDS =
      List.of(
          UpCommand.class,
          DownCommand.class,
          StatusCommand.class,
          LogsCommand.class,
          InitCommand.class,
          NodeUsage.class,
          StartupCacheUsage.class,
          CertificatesCommand.class,
          ShellCommand.class,
          InitScriptsCommand.class,
          NodeTool.class,
          MigrateCommand.class,
          KubernetesCommands.class);

  /** A logger that is collected loses its level. */
  private static final Logger DRIVER_LOG = Logger.getLogger("io.quorate.client");

  private static final Logger NODES_LOG = Logger.getLogger("io.quorate.client.nodes");

  public static void main(String[] arguments) {
    main(List.of(), arguments);
  }

  /**
   * Runs one command line, and ends the process.
   *
   * @param further the commands of other modules; the help lists them last
   */
  public static void main(List<Class<?>> further, String[] arguments) {
    Locale.setDefault(Locale.ROOT); // scripts read the numbers, and statements contain them
    // Most commands report lost nodes and the warnings of servers themselves.
    DRIVER_LOG.setLevel(Level.OFF);
    if (arguments.length > 0 && List.of("bench", "migrate").contains(arguments[0])) {
      System.setProperty("java.util.logging.SimpleFormatter.format", "warning: %5$s%n");
      NODES_LOG.setLevel(Level.WARNING);
    }
    System.exit(commandLine(further, arguments).execute(arguments));
  }

  /** Runs one command line and returns its exit code. */
  static int run(String... arguments) {
    return commandLine(arguments).execute(arguments);
  }

  /** Runs a command line on behalf of another command, with the output of that command. */
  private static int runFor(CommandLine caller, String... words) {
    return commandLine(words).setOut(caller.getOut()).setErr(caller.getErr()).execute(words);
  }

  /** Builds the parser for the given arguments. Without any, it has all commands. */
  public static CommandLine commandLine(String... arguments) {
    return commandLine(List.of(), arguments);
  }

  /** Builds a parser that also has the commands of other modules. */
  public static CommandLine commandLine(List<Class<?>> further, String... arguments) {
    CommandLine line = new CommandLine(new Quorate());
    List<Class<?>> commands = Stream.concat(COMMANDS.stream(), further.stream()).toList();
    List<String> rest = Subcommands.add(line, commands, List.of(arguments));
    CommandLine nodetool = line.getSubcommands().get("nodetool");
    if (nodetool != null) {
      Subcommands.add(nodetool, NodeTool.commands(), rest);
      NodeToolHelp.install(nodetool);
      CassandraOptions.addTo(nodetool.getCommandSpec());
      nodetool.getSubcommands().values().stream()
          .distinct() // a command is also listed under its aliases
          .forEach(command -> CassandraOptions.addTo(command.getCommandSpec()));
    }
    CommandLine shell = line.getSubcommands().get("shell");
    if (shell != null) {
      CassandraOptions.addTo(shell.getCommandSpec().versionProvider(new Version()));
    }
    CommandLine up = line.getSubcommands().get("up");
    if (up != null) {
      up.<UpCommand>getCommand().runCommandsWith(words -> runFor(up, words));
    }
    line.addSubcommand(new CommandLine.HelpCommand());
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("-V", "--version")
                .versionHelp(true)
                .description("Print version information and exit.")
                .build());
    addHelp(line);
    line.setExecutionStrategy(parsed -> {
      refuseMisplacedOptions(parsed);
      refuseUndecodedText(parsed);
      CassandraOptions.check(parsed);
      Integer helped = CommandLine.executeHelpRequest(parsed);
      if (helped != null) {
        return helped;
      }
      line.setOut(new PrintableWriter(line.getOut())).setErr(new PrintableWriter(line.getErr()));
      return new CommandLine.RunLast().execute(parsed);
    });
    line.setExecutionExceptionHandler(Quorate::failed);
    line.setParameterExceptionHandler(Quorate::misused);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setAbbreviatedOptionsAllowed(false);
    line.setUsageHelpAutoWidth(true);
    return line;
  }

  /**
   * Adds {@code --help} to all commands. Usage errors refer to it. {@code -h} names a host, as in
   * Cassandra's nodetool. If it meant help anywhere, a script would pass without doing its work.
   */
  private static void addHelp(CommandLine line) {
    CommandSpec spec = line.getCommandSpec();
    if (!spec.optionsMap().containsKey("--help")) {
      spec.addOption(
          OptionSpec.builder("--help")
              .usageHelp(true)
              .description("Show this help message and exit.")
              .build());
    }
    line.getSubcommands().values().forEach(Quorate::addHelp);
  }

  private static void refuseUndecodedText(ParseResult parsed) {
    if (parsed.expandedArgs().stream().anyMatch(UserTerminal::isUndecoded)) {
      throw new ParameterException(
          parsed.commandSpec().commandLine(), UserTerminal.undecoded("an argument"));
    }
  }

  /** In {@code bench --host HOST suite}, the suite would run against its own default host. */
  private static void refuseMisplacedOptions(ParseResult parsed) {
    for (ParseResult above = parsed; above.hasSubcommand(); above = above.subcommand()) {
      CommandSpec below = above.subcommand().commandSpec();
      for (OptionSpec given : above.matchedOptions()) {
        OptionSpec own = below.findOption(given.longestName());
        if (own == null && above.commandSpec().userObject() instanceof SeparateSubcommands) {
          throw new ParameterException(
              below.commandLine(), "'" + below.name() + "' has no option " + given.longestName());
        }
        if (own != null && !own.inherited() && !own.usageHelp() && !own.hidden()) {
          throw new ParameterException(
              below.commandLine(), "put " + given.longestName() + " after '" + below.name() + "'");
        }
      }
    }
  }

  private static int failed(Exception failure, CommandLine command, ParseResult parsed) {
    String text = fitted(command, ErrorText.describe(failure));
    PrintableWriter.unescaped(command.getErr()).println(command.getColorScheme().errorText(text));
    if (System.getenv("QUORATE_DEBUG") != null) {
      failure.printStackTrace(command.getErr());
    }
    return CommandLine.ExitCode.SOFTWARE;
  }

  /** Prints a message on the standard error. */
  static void say(CommandLine command, String message) {
    command.getErr().println(fitted(command, message));
  }

  /** Wraps a message for a terminal. A script gets it on one line. */
  private static String fitted(CommandLine command, String message) {
    return UserTerminal.isPresent()
        ? TextWidth.wrap(message, command.getUsageHelpWidth())
        : message;
  }

  private static int misused(ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    PrintWriter err = line.getErr();
    CommandLine nodetool = line.getCommandSpec().root().subcommands().get("nodetool");
    List<String> words = List.of(arguments);
    String instead =
        nodetool != null && words.indexOf("nodetool") == 0
            ? CassandraCommands.message(Subcommands.named(nodetool, words.subList(1, words.size())))
            : null;
    if (instead != null) {
      say(line, instead);
      return CommandLine.ExitCode.USAGE;
    }
    List<String> suggestions = List.of();
    String unknown = null;
    if (failure instanceof UnmatchedArgumentException mistake) {
      suggestions = CommandSuggestions.of(mistake);
      unknown = CommandSuggestions.unknownCommand(mistake);
    }
    say(
        line,
        unknown == null
            ? String.valueOf(failure.getMessage())
            : "there is no command '" + unknown + "'");
    err.println(
        suggestions.isEmpty()
            ? "Try: " + line.getCommandSpec().qualifiedName() + " --help"
            : "Did you mean: " + String.join(", ", suggestions) + "?");
    return CommandLine.ExitCode.USAGE;
  }

  /** Prints the version of this build. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Quorate.class.getPackage().getImplementationVersion();
      return new String[] {
        "Quorate " + (version == null ? "(not packaged)" : version) + ", Java " + Runtime.version()
      };
    }
  }

  /** {@code quorate status}. */
  @Command(
      name = "status",
      description = "Shows which nodes are up. Short for 'nodetool status', with the same options.")
  static final class StatusCommand extends QuorateCommand {
    @CommandLine.Unmatched private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
      Stream<String> words = Stream.concat(Stream.of("nodetool", "status"), arguments.stream());
      return runFor(commandLine(), words.toArray(String[]::new));
    }
  }

  /**
   * Shows the help of {@code quorate node}. The launcher script starts the server in a process of
   * its own.
   */
  @Command(
      name = "node",
      description = "Runs one server in the foreground until SIGTERM.",
      customSynopsis = "quorate node --config FILE")
  static final class NodeUsage extends QuorateCommand {
    @CommandLine.Option(
        names = "--config",
        required = true,
        paramLabel = "FILE",
        description = "configuration file, quorate.yaml")
    private String config = "";

    @Override
    public Integer call() {
      throw new CommandFailed(
          "a server runs in its own process: start it with the launcher, quorate node --config "
              + config);
    }
  }

  /**
   * Shows the help of {@code quorate startup-cache}. The launcher script makes the cache, since it
   * knows the JVM options.
   */
  @Command(
      name = "startup-cache",
      description = {
        "Builds the AOT cache, which halves server startup time.",
        "The build and the Debian package run this for you. It takes 30 seconds and"
            + " starts four nodes on free loopback ports. The JVM ignores the cache once the"
            + " jars or the JDK change."
      })
  static final class StartupCacheUsage extends QuorateCommand {
    @Override
    public Integer call() {
      throw new CommandFailed(
          "run this with the launcher and without arguments: quorate startup-cache");
    }
  }
}
