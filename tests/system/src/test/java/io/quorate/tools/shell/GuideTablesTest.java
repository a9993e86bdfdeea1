package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.history.EventKind;
import io.quorate.lab.AllCommands;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.access.AuditEvent;
import io.quorate.system.Clients;
import io.quorate.tools.copy.CopyOption;
import io.quorate.tools.copy.CsvFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** If this breaks, a table of the guide lacks an entry of the program, or has one that is gone. */
@Tag("ci")
class GuideTablesTest {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** Returns the names in one column of the table whose header begins with this text. */
  private static List<String> column(String page, String header, int index) throws IOException {
    String text = Files.readString(Path.of("../../docs/guide", page));
    assertThat(text).as(page).containsOnlyOnce("\n" + header);
    return text.substring(text.indexOf("\n" + header) + 1)
        .lines()
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .flatMap(row -> CODE.matcher(row.split("\\|")[index + 1]).results())
        .map(name -> name.group(1))
        .toList();
  }

  private static List<String> lowerCase(Enum<?>[] constants) {
    return Stream.of(constants).map(each -> each.name().toLowerCase(Locale.ROOT)).toList();
  }

  @Test
  void theFeaturesOfAnUpgrade() throws IOException {
    assertThat(column("upgrade.md", "| feature |", 0))
        .containsExactlyElementsOf(ClusterVersion.namesBetween(0, ClusterVersion.LATEST));
  }

  @Test
  void theKindsOfEvents() throws IOException {
    assertThat(column("monitor.md", "| kind | events |", 0))
        .containsExactlyInAnyOrderElementsOf(lowerCase(EventKind.values()));
  }

  @Test
  void theKindsOfAuditEvents() throws IOException {
    assertThat(column("secure.md", "| file | `kind` |", 1))
        .containsExactlyInAnyOrderElementsOf(lowerCase(AuditEvent.Kind.values()));
  }

  @Test
  void theOptionsOfCopy() throws IOException {
    assertThat(column("shell.md", "| option | default |", 0))
        .containsExactlyInAnyOrderElementsOf(CopyOption.NAMES);
    assertThat(column("shell.md", "| `FORMAT` | written by |", 0))
        .hasSize(CsvFormat.Dialect.values().length + List.of("jsonl", "xlsx").size())
        .allMatch(CopyOption.FORMAT::accepts);
  }

  @Test
  void theDrills() throws IOException {
    // The error for an unknown drill lists the known ones.
    String error = Clients.run(2, "drill", "unknown").replaceAll("\\s+", " ");
    String drills = String.join(", ", column("drills.md", "| drill |", 0));
    assertThat(error).containsPattern("all, " + drills + "(?![,\\w-])");
  }

  @Test
  void theOptionsOfLoginsAndMigrations() throws IOException {
    assertThat(column("shell.md", "| option | variable |", 0))
        .isNotEmpty()
        .isSubsetOf(command("shell").optionsMap().keySet())
        .isSubsetOf(command("nodetool").optionsMap().keySet())
        .isSubsetOf(command("bench").optionsMap().keySet());
    assertThat(column("migrate.md", "| options | purpose |", 0))
        .isNotEmpty()
        .map(option -> option.split(" ")[0])
        .isSubsetOf(command("migrate").optionsMap().keySet());
  }

  private static CommandSpec command(String name) {
    return AllCommands.commandLine().getSubcommands().get(name).getCommandSpec();
  }
}
