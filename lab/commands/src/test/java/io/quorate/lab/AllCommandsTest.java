package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.cluster.ProfileOption;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** If this breaks, a release lacks a command, or a command of the lab breaks the rules of all. */
class AllCommandsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    CommandLine line = AllCommands.commandLine(arguments);
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err));
    return line.execute(arguments);
  }

  @Test
  void theHelpListsTheCommandsOfTheLabLast() {
    assertThat(List.copyOf(AllCommands.commandLine().getHelp().subcommands().keySet()))
        .startsWith("up", "down")
        .endsWith("nodetool", "migrate", "bench", "demo", "drill", "lab", "sim", "help");
  }

  /** Otherwise a scheduled {@code drill restore -h HOST} prints its help, and passes. */
  @Test
  void aHostIsNeverTakenForARequestForHelp() {
    assertThat(run("drill", "restore", "-h", "127.255.255.254")).isEqualTo(1);
    assertThat(err.toString()).contains("127.255.255.254");
    assertThat(run("drill", "restore", "-h", "10.0.0.1", "10.0.0.2")).isEqualTo(2);
    assertThat(run("shell", "-h", "10.0.0.1")).isEqualTo(2);
    assertThat(run("migrate", "verify", "-h", "10.0.0.1")).isEqualTo(2);
    assertThat(run("-h", "10.0.0.1", "nodetool", "status")).isEqualTo(2);
    assertThat(run("bench", "-h", "10.0.0.1", "suite")).isEqualTo(2);
    assertThat(err.toString()).contains("put --host after 'suite'");
    assertThat(run("bench", "--keys", "5", "suite")).isEqualTo(2);
    assertThat(err.toString()).contains("'suite' has no option --keys");
    assertThat(out.toString()).isEmpty();
    assertShortHost(AllCommands.commandLine());
  }

  private static void assertShortHost(CommandLine line) {
    var options = line.getCommandSpec().optionsMap();
    if (!line.getCommandName().equals("shell")) { // which refuses cqlsh's -h with an explanation
      assertThat(options.get("-h")).as(line.getCommandName()).isSameAs(options.get("--host"));
    }
    line.getSubcommands().values().stream()
        .filter(below -> !below.getCommandSpec().helpCommand())
        .forEach(AllCommandsTest::assertShortHost);
  }

  @Test
  @Tag("ci")
  void everyCommandHasHelp() {
    assertHelp(AllCommands.commandLine(), List.of());
    assertThat(err.toString()).isEmpty();
  }

  private void assertHelp(CommandLine line, List<String> words) {
    List<String> arguments = new ArrayList<>(words);
    arguments.add("--help");
    assertThat(run(arguments.toArray(String[]::new))).as("%s", arguments).isZero();
    line.getSubcommands()
        .forEach((name, below) ->
            assertHelp(below, Stream.concat(words.stream(), Stream.of(name)).toList()));
  }

  @Test
  void anUnreachableNodeGivesOneLineAndExitCodeOne() {
    assertThat(run("bench", "read", "--host", "127.0.0.1:1")).isEqualTo(1);
    assertThat(err.toString().strip()).hasLineCount(1);
  }

  @Test
  void badUsageGivesExitCodeTwo() {
    assertThat(run("drill", "leader-kiled")).isEqualTo(2);
    assertThat(run("drill", "--rate", "0")).isEqualTo(2);
    assertThat(err.toString()).doesNotContain("Exception", "\tat ");
  }

  @Test
  void benchTakesAProfileButNotTheNodeOfAServer() {
    CommandLine bench = AllCommands.commandLine("bench").getSubcommands().get("bench");
    assertThat(bench.getMixins().values())
        .filteredOn(ProfileOption.class::isInstance)
        .map(profile -> ((ProfileOption) profile).mayUseInstalled(null))
        .containsExactly(false);
  }
}
