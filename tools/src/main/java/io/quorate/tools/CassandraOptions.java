package io.quorate.tools;

import io.quorate.tools.nodetool.NodeTool;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The options of Cassandra's nodetool and cqlsh that Quorate's commands do not declare. The parser
 * gets them as hidden options, so that it never reads {@code -hf} as {@code -h f}.
 */
final class CassandraOptions {
  /** The response to an option. */
  enum Treatment {
    /** The command always behaves as the option requests. */
    IMPLIED,
    /** The option affects only speed or layout. The command prints a note and runs. */
    IGNORED,
    /** The option would change what is deleted, checked or selected. The command does not run. */
    REFUSED
  }

  /**
   * The treatment of some options.
   *
   * @param commands separated by spaces
   * @param options separated by spaces; {@code -j|--jobs=} has two names and takes a value
   */
  record OptionRule(Treatment treatment, String commands, String options, String reason) {
    boolean appliesTo(CommandSpec command) {
      return List.of(commands.split(" ")).contains(command.name());
    }
  }

  private static final List<OptionRule> RULES =
      List.of(
          ignored("nodetool", "-pp|--print-port", "ports are shown where nodes share an address"),
          implied("tablestats compactionstats netstats", "-H|--human-readable"),
          ignored(
              "cleanup garbagecollect scrub upgradesstables",
              "-j|--jobs=",
              "'setconcurrentcompactors' sets the number of threads"),
          ignored(
              "clientstats",
              "--all --by-protocol --client-options",
              "there is one layout; '-o json' lists each connection"),
          refused("clientstats", "--clear-history", "a node tracks only open connections"),
          ignored("compact", "-s|--split-output", "the table's strategy sizes the output files"),
          refused(
              "compact",
              "--user-defined -st|--start-token= -et|--end-token= --partition=",
              "a major compaction always covers a whole table"),
          ignored("compactionstats", "-V|--vtable", "there is one layout; see also '-o json'"),
          ignored("disablebinary", "-f|--force", "running requests always finish first"),
          implied("getcompactionthroughput", "-d|--precise-mib"),
          implied("getguardrailsconfig", "--expand"),
          refused("getguardrailsconfig", "-c|--category=", "guardrails have no categories"),
          implied("garbagecollect", "-g|--granularity="),
          ignored("getsstables", "-l|--show-levels", "only paths are listed"),
          implied("getstreamthroughput", "-d|--precise-mbit"),
          refused(
              "getstreamthroughput setstreamthroughput",
              "-e|--entire-sstable-throughput",
              "one limit covers both rows and whole SSTables; use -m"),
          refused(
              "import",
              "-l|--keep-level -r|--keep-repaired -v|--no-verify -t|--no-tokens -q|--quick"
                  + " -c|--no-invalidate-caches -e|--extended-verify -cd|--copy-data"
                  + " -ri|--require-index-components -niv|--no-index-validation",
              "it always verifies and copies an exported snapshot; to load Cassandra's SSTables,"
                  + " use 'quorate migrate --files'"),
          refused(
              "info",
              "-O|--out-of-range-ops",
              "there is no such counter, because ownership comes from the metadata ring"),
          implied("listsnapshots", "-e|--ephemeral"),
          refused(
              "rebuild",
              "-ts|--tokens= -s|--sources= --exclude-local-dc",
              "it fetches all of the node's ranges from the data centre that you name"),
          implied(
              "repair",
              "-full|--full -iuk|--ignore-unreplicated-keyspaces -skip-paxos|--skip-paxos"),
          ignored(
              "repair",
              "-seq|--sequential -dcpar|--dc-parallel -j|--job-threads= -os|--optimise-streams",
              "repair paces itself and copies only the rows that differ"),
          ignored("repair", "-tr|--trace", "'tasks list' shows the progress"),
          refused(
              "repair",
              "-prv|--preview -vd|--validate",
              "a repair always fixes what it finds; 'repair status' is read-only"),
          refused("repair", "-pl|--pull", "a repair copies rows in both directions"),
          refused("repair", "-paxos-only|--paxos-only", "Paxos state needs no manual repair"),
          ignored("autorepairstatus", "-t|--repair-type=", "there is one kind of automatic repair"),
          implied("scrub", "-ns|--no-snapshot -s|--skip-corrupted -n|--no-validate"),
          refused(
              "scrub",
              "-r|--reinsert-overflowed-ttl",
              "it repairs a defect of old Cassandra files"),
          ignored("snapshot", "-sf|--skip-flush", "a snapshot always flushes first"),
          ignored("statusautocompaction", "-a|--all", "one setting covers all tables"),
          refused(
              "tablestats", "-l|--sstable-location-check", "a node has a single data directory"),
          ignored("toppartitions", "-s=", "the sampler has a fixed capacity"),
          refused(
              "toppartitions",
              "-i|--interval= -t|--stop -l|--list",
              "nodes sample continuously, so there are no jobs to schedule"),
          refused(
              "upgradesstables",
              "-t|--max-timestamp=",
              "it selects SSTables by their settings, not their age"),
          implied("verify", "-e|--extended-verify -f|--force"),
          refused("verify", "-q|--quick", "it always reads every block"),
          refused("verify", "-c|--check-version", "'upgradesstables' rewrites outdated SSTables"),
          refused(
              "verify", "-t|--check-tokens", "'cleanup' removes rows that the node does not own"),
          refused(
              "verify",
              "-d|--dfp -r|--rsc",
              "damaged SSTables are always quarantined and refilled from other replicas"),
          implied("version", "-v|--verbose"),
          implied("shell", "--insecure-password-without-warning"),
          ignored("shell", "--browser=", "HELP prints its topics in the terminal"),
          ignored("shell", "--coverage --debug", "set QUORATE_DEBUG=1 for stack traces"),
          ignored("shell", "--cqlversion= --protocol-version=", "the version is negotiated"),
          ignored("shell", "--encoding=", "files are UTF-8, and the terminal follows your locale"),
          refused(
              "shell",
              "--cqlshrc=",
              "put the host, login and TLS files in a --profile, and commands in an --rc file"),
          refused("shell", "-h", "give the host as an argument, or use --help"));

  private CassandraOptions() {}

  private static OptionRule implied(String commands, String options) {
    return new OptionRule(Treatment.IMPLIED, commands, options, "");
  }

  private static OptionRule ignored(String commands, String options, String reason) {
    return new OptionRule(Treatment.IGNORED, commands, options, reason);
  }

  private static OptionRule refused(String commands, String options, String reason) {
    return new OptionRule(Treatment.REFUSED, commands, options, reason);
  }

  /** Adds the options to a command. Those of nodetool itself are also valid after a subcommand. */
  static void addTo(CommandSpec command) {
    for (OptionRule rule : rulesOf(command)) {
      for (String option : rule.options().split(" ")) {
        boolean takesValue = option.endsWith("=");
        command.addOption(
            OptionSpec.builder(option.replace("=", "").split("\\|"))
                .type(takesValue ? String.class : boolean.class)
                .arity(takesValue ? "1" : "0")
                .hidden(true)
                .build());
      }
    }
  }

  private static List<OptionRule> rulesOf(CommandSpec command) {
    CommandSpec parent = command.parent();
    boolean isInNodeTool = parent != null && parent.userObject() instanceof NodeTool;
    return RULES.stream()
        .filter(rule -> rule.appliesTo(command) || (isInNodeTool && rule.appliesTo(parent)))
        .toList();
  }

  /** Returns the rule for an option; none if the command implements the option itself. */
  static Optional<OptionRule> ruleOf(CommandSpec command, OptionSpec option) {
    return rulesOf(command).stream()
        .filter(rule ->
            option.hidden()
                && List.of(rule.options().split("[ |=]")).contains(option.longestName()))
        .findFirst();
  }

  /**
   * Prints a note for each ignored option of a command line.
   *
   * @throws ParameterException for a refused option
   */
  static void check(ParseResult parsed) {
    for (CommandLine line : parsed.asCommandLineList()) {
      for (OptionSpec option : line.getParseResult().matchedOptions()) {
        ruleOf(line.getCommandSpec(), option)
            .ifPresent(rule -> apply(rule, line, option.longestName()));
      }
    }
  }

  private static void apply(OptionRule rule, CommandLine line, String option) {
    switch (rule.treatment()) {
      case IMPLIED -> {}
      case IGNORED -> Quorate.say(line, "note: " + option + " has no effect: " + rule.reason());
      case REFUSED ->
          throw new ParameterException(
              line,
              "Quorate's " + line.getCommandName() + " has no " + option + ": " + rule.reason());
    }
  }
}
