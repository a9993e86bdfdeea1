package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * If this breaks, a line of a Cassandra runbook is misread, or refused without a reason. This test
 * covers the parser; {@code RunbookTest} checks the effects on real nodes.
 */
class CassandraCommandsTest {
  /** Valid arguments for the commands that require some. */
  private static final Map<String, String> ARGUMENTS =
      Map.of("import", "a b", "rebuild", "dc1", "setstreamthroughput", "1");

  private static final String MISSING = "MISSING";

  private final CommandLine quorate = Quorate.commandLine();

  @Test
  @Tag("ci")
  void everyCommandAndOptionWorksOrIsExplained() throws IOException {
    Map<String, Integer> counts = new TreeMap<>();
    for (String line : Files.readAllLines(Path.of("src/test/resources/cassandra-commands.txt"))) {
      if (line.startsWith("#")) {
        continue;
      }
      String[] parts = line.split(" (?=-)");
      String command = parts[0];
      if (command.contains(" ")) {
        String verdict = ofCommand(command);
        assertThat(verdict).as(command).isNotEqualTo(MISSING);
        counts.merge("nodetool command " + verdict, 1, Integer::sum);
      }
      for (String option : List.of(parts).subList(1, parts.length)) {
        Set<String> verdicts = new TreeSet<>();
        for (String name : option.replace("=", "").split("\\|")) {
          verdicts.add(ofOption(command, name, option.endsWith("=")));
        }
        assertThat(verdicts).as("%s %s", command, option).hasSize(1).doesNotContain(MISSING);
        counts.merge(
            command.split(" ")[0] + " option " + verdicts.iterator().next(), 1, Integer::sum);
      }
    }
    counts.forEach((what, count) -> System.out.println(what + ": " + count));
    assertThat(counts.get("nodetool command WORKS")).isGreaterThanOrEqualTo(70);
    assertThat(counts.values().stream().mapToInt(count -> count).sum()).isGreaterThan(340);
  }

  /** Negative control. */
  @Test
  void unknownAndMisreadNamesAreNoticed() {
    assertThat(ofCommand("nodetool defragment")).isEqualTo(MISSING);
    assertThat(ofOption("nodetool flush", "--harder", false)).isEqualTo(MISSING);
    // The parser accepts this one, as the host "f".
    assertThat(ofOption("nodetool flush", "-hf", false)).isEqualTo(MISSING);
    // The name exists, but with another arity or another meaning.
    assertThat(ofOption("nodetool snapshot", "-t", false)).isEqualTo(MISSING);
    assertThat(ofOption("nodetool flush", "-o", true)).isEqualTo(MISSING);
  }

  @Test
  void optionsThatChangeWhatIsDeletedOrCheckedAreNeverIgnored() {
    for (String line :
        List.of(
            "compact --user-defined f",
            "compact -st 1 -et 2",
            "compact --partition k",
            "repair --preview",
            "repair --validate",
            "repair --pull",
            "repair shop status",
            "verify -t",
            "verify -q",
            "upgradesstables -t 1",
            "rebuild -ts 1 dc1",
            "disableautocompaction shop",
            "clearsnapshot",
            "clearsnapshot -t a --older-than 1d",
            "removenode force",
            "repair_admin cleanup")) {
      assertThat(run("nodetool -p 1 " + line))
          .as(line)
          .startsWith("2 ")
          .doesNotContain("Unknown", "no node answers");
    }
  }

  @Test
  void aCapitalHNamesTheHostOnlyBeforeTheCommand() {
    assertThat(run("nodetool -H localhost -p 1 tablestats -H shop"))
        .startsWith("1 no node answers at localhost:1");
    assertThat(run("nodetool -p 1 flush -H localhost")).startsWith("2 ");
  }

  private @Nullable CommandSpec find(String command) {
    CommandLine line = quorate;
    for (String word : command.split(" ")) {
      line = line == null ? null : line.getSubcommands().get(word);
    }
    return line == null ? null : line.getCommandSpec();
  }

  private String ofCommand(String command) {
    if (find(command) == null) {
      return explanation(command);
    }
    assertThat(CassandraCommands.message(command.split(" ")[1])).as(command).isNull();
    return "WORKS";
  }

  private String explanation(String line) {
    String expected = "2 Quorate has no '" + line.split(" ")[1] + "': ";
    return run(quorate, line).startsWith(expected) ? "EXPLAINED" : MISSING;
  }

  private String ofOption(String command, String name, boolean takesValue) {
    String given = command + " " + name + (takesValue ? " 1" : "");
    CommandSpec spec = find(command);
    if (spec == null) {
      return explanation(given);
    }
    OptionSpec option = spec.optionsMap().get(name);
    if (option == null || option.inherited() || option.arity().min() != (takesValue ? 1 : 0)) {
      return MISSING;
    }
    CassandraOptions.OptionRule rule = CassandraOptions.ruleOf(spec, option).orElse(null);
    if (rule == null) {
      return option.hidden() ? MISSING : "WORKS";
    }
    // Nothing listens at port 1, so exit code 1 shows that the command went ahead.
    String printed =
        run(
            given
                + switch (spec.name()) {
                  case "shell" -> " 127.0.0.1:1 -e HELP";
                  case "nodetool" -> " -p 1 info";
                  case "getsstables" -> " -p 1 a b c";
                  default -> " -p 1 " + ARGUMENTS.getOrDefault(spec.name(), "");
                });
    String start =
        switch (rule.treatment()) {
          case IMPLIED -> "1 ";
          case IGNORED -> "1 note: " + option.longestName() + " has no effect: ";
          case REFUSED -> "2 Quorate's " + spec.name() + " has no " + option.longestName() + ": ";
        };
    assertThat(printed)
        .as(given)
        .startsWith(start + rule.reason())
        .doesNotContain("internal error");
    return rule.treatment().name();
  }

  private static String run(String line) {
    return run(Quorate.commandLine(line.split(" ")), line);
  }

  /** Returns the exit code, followed by the output on one line. */
  private static String run(CommandLine parser, String line) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    int code = parser.setOut(out).setErr(out).execute(line.split(" "));
    return code + " " + printed.toString().replace('\n', ' ');
  }
}
