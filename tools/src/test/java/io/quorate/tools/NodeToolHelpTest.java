package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.cli.TextWidth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** If this breaks, nodetool's help or its reference page omits a command or an option. */
class NodeToolHelpTest {
  private static final Path PAGE = Path.of("../docs/guide/nodetool.md");
  private static final String REWRITE = "./test NodeToolHelpTest -Dquorate.rewrite=true";
  private static final String MARK = "<!-- The rest is generated: " + REWRITE + " -->\n";

  private final CommandLine nodetool = Quorate.commandLine().getSubcommands().get("nodetool");

  @Test
  void everyCommandIsInOneGroup() {
    assertThat(NodeToolHelp.groups().values().stream().flatMap(List::stream))
        .as("NodeToolHelp.GROUPS")
        .containsExactlyInAnyOrderElementsOf(
            nodetool.getSubcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .filter(name -> !name.equals("help"))
                .toList());
    assertThat(nodetool.getUsageMessage(CommandLine.Help.Ansi.OFF))
        .contains("\nBack up and restore:\n  backup ");
  }

  @Test
  void theReferenceIsCurrent() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(MARK);
    StringBuilder expected = new StringBuilder(page.substring(0, page.indexOf(MARK)) + MARK);
    NodeToolHelp.groups()
        .forEach((heading, names) -> {
          expected.append("\n## " + heading + "\n\n");
          names.forEach(
              name -> append(nodetool.getSubcommands().get(name).getCommandSpec(), expected));
        });
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(Files.readString(PAGE)).as("run %s", REWRITE).isEqualTo(expected.toString());
  }

  private static void append(CommandSpec command, StringBuilder page) {
    List<String> words =
        new ArrayList<>(List.of(command.qualifiedName().replace("quorate nodetool ", "")));
    command.positionalParameters().stream()
        .filter(each -> !each.hidden())
        .map(each ->
            each.arity().min() == 0 && !each.hideParamSyntax()
                ? "[" + each.paramLabel() + "]"
                : each.paramLabel())
        .forEach(words::add);
    List<String> options =
        command.options().stream()
            .filter(each -> !each.hidden() && !each.inherited() && !each.usageHelp())
            .map(each -> "`" + each.longestName() + "`")
            .sorted()
            .toList();
    String item =
        "**`"
            + String.join(" ", words)
            + "`** "
            + command.usageMessage().description()[0]
            + " "
            + String.join(" ", options);
    page.append("- " + String.join("\n  ", TextWidth.lines(item.strip(), 98)) + "\n");
    command.subcommands().values().forEach(below -> append(below.getCommandSpec(), page));
  }
}
