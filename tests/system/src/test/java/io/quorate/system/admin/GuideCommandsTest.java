package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.datastax.oss.driver.api.core.CqlSession;
import io.quorate.lab.AllCommands;
import io.quorate.node.config.LogLevels;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** If this breaks, a reader copies a command from the documentation, and it does not work. */
@Tag("ci")
class GuideCommandsTest {
  private final Map<String, String> logLevels = LogLevels.present();

  private static final Pattern COMMAND =
      Pattern.compile("^ *\\$ (?:\\w+=\\S+ )?\\./quorate (.*)$", Pattern.MULTILINE);

  /** A command in a sentence or a table, or on a line without a prompt. It may be incomplete. */
  private static final Pattern MENTION =
      Pattern.compile("(?m)`(?:(?:\\./)?quorate |(?=nodetool ))([^`]+)`|^ *\\./quorate ([^#\\n]+)");

  private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

  /** Commands that change nothing that matters, by their first words. */
  private static final List<String> HARMLESS =
      List.of(
          "status",
          "info",
          "describecluster",
          "cluster status",
          "raft status",
          "metadata status",
          "listsnapshots",
          "backup list",
          "repair",
          "scrub",
          "verify",
          "upgradesstables",
          "settings list",
          "setlogginglevel",
          "settraceprobability");

  @TempDir Path directory;

  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(Path.of("../../docs"))) {
      return Stream.concat(Stream.of(Path.of("../../README.md")), docs)
          .filter(path -> path.toString().endsWith(".md"))
          .toList();
    }
  }

  /** Returns the words of each command after {@code ./quorate}, without pipes. */
  private static List<List<String>> commands() throws IOException {
    List<List<String>> commands = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page).replace("\\\n", " ");
      for (MatchResult command : COMMAND.matcher(text).results().toList()) {
        // Without a UTF-8 locale, a path cannot contain the sign for an omission.
        String line = command.group(1).replace("…", "...");
        // A statement over several lines is only shown here.
        if (line.chars().filter(c -> c == '"').count() % 2 == 0) {
          commands.add(words(line.replaceFirst(" [|>].*", "")));
        }
      }
    }
    return commands;
  }

  private static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word ->
            Stream.of(word.group(1), word.group(2), word.group(3))
                .filter(group -> group != null)
                .findFirst()
                .orElseThrow())
        .toList();
  }

  @Test
  void everyCommandInTheDocumentationExists() throws IOException {
    List<List<String>> commands = commands();
    assertThat(commands).hasSizeGreaterThan(50);
    for (List<String> command : commands) {
      String[] words = command.toArray(String[]::new);
      assertThatCode(() -> AllCommands.commandLine(words).parseArgs(words))
          .as(String.join(" ", command))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void everyMentionedCommandAndOptionExists() throws IOException {
    CommandLine quorate = AllCommands.commandLine();
    List<String> unknown = new ArrayList<>();
    int mentions = 0;
    for (Path page : pages()) {
      for (MatchResult mention : MENTION.matcher(Files.readString(page)).results().toList()) {
        mentions++;
        String line = mention.group(1) == null ? mention.group(2) : mention.group(1);
        if (!exists(quorate, line)) {
          unknown.add(page.getFileName() + ": " + line);
        }
      }
    }
    assertThat(unknown).isEmpty();
    assertThat(mentions).isGreaterThan(150);
    // Negative controls.
    assertThat(List.of("nodetool statsu", "nodetool cluster statsu", "drill restore --evry 7d"))
        .noneMatch(line -> exists(quorate, line));
  }

  /** Follows the subcommands of a line, and looks up each option in the last one. */
  private static boolean exists(CommandLine quorate, String line) {
    CommandLine command = quorate;
    boolean mayBeValue = false;
    for (String word : words(line)) {
      CommandSpec spec = command.getCommandSpec();
      if (word.matches("--?[a-z].*")) {
        if (!spec.optionsMap().containsKey(word)) {
          return false;
        }
      } else if (command.getSubcommands().containsKey(word)) {
        command = command.getSubcommands().get(word);
      } else if (word.matches("[a-z-]+") && !mayBeValue && spec.positionalParameters().isEmpty()) {
        return false;
      }
      mayBeValue = word.startsWith("-");
    }
    return true;
  }

  @Test
  void theCommandsForAnyNodeWork() throws Exception {
    int run = 0;
    try (InProcessNode node =
        new InProcessNode(directory, Subnet.reserve().address(1), "").awaitReady()) {
      try (CqlSession session = node.connect()) {
        session.execute(
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 1}");
        session.execute("CREATE TABLE shop.orders (id int PRIMARY KEY)");
      }
      for (List<String> command : commands()) {
        List<String> words = command.subList(1, command.size());
        if (!words.isEmpty() && words.getFirst().equals("-h")) {
          words = words.subList(2, words.size());
        }
        String line = String.join(" ", words);
        if (command.getFirst().equals("nodetool") && HARMLESS.stream().anyMatch(line::startsWith)) {
          assertThat(node.tool(0, words.toArray(String[]::new))).as(line).isNotEmpty();
          run++;
        }
      }
    }
    assertThat(run).isGreaterThan(10);
  }

  /** The guide changes log levels. They belong to the JVM, in which other tests follow. */
  @AfterEach
  void restoreLogLevels() {
    for (String name : LogLevels.present().keySet()) {
      ((Logger) LoggerFactory.getLogger(name)).setLevel(Level.toLevel(logLevels.get(name), null));
    }
  }
}
