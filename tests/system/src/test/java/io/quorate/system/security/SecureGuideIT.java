package io.quorate.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a reader of secure.md gets other results than the page shows. All its commands
 * and statements run in one shell, against the packaged distribution. In the output that the page
 * shows, {@code …} stands for any text.
 */
@Tag("soak")
class SecureGuideIT {
  private static final Path PAGE = Path.of("../../docs/guide/secure.md");
  private static final Path PACKAGED = Path.of("../../lab/commands/target").toAbsolutePath();
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$");
  private static final String ADDRESS = Subnet.reserve().address(1);
  private static final String END = "end of step, exit code ";

  /**
   * @param output empty if the page shows none; then the command must succeed
   */
  private record Step(String command, String output) {}

  @TempDir Path home;

  @Test
  void eachCommandPrintsWhatThePageShows() throws Exception {
    Files.copy(Path.of("../../quorate"), home.resolve("quorate")).toFile().setExecutable(true);
    Files.copy(PACKAGED.resolve("quorate.jar"), home.resolve("quorate.jar"));
    Path lib = Files.createDirectory(home.resolve("lib"));
    try (Stream<Path> jars = Files.list(PACKAGED.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        Files.copy(jar, lib.resolve(jar.getFileName()));
      }
    }
    List<Step> steps = steps();
    assertThat(steps).hasSizeGreaterThan(20);
    StringBuilder script = new StringBuilder("trap './quorate down > /dev/null' EXIT\n");
    steps.forEach(step -> script.append(step.command + "\necho \"" + END + "$?\"\n"));

    List<MatchResult> results =
        Pattern.compile("(?s)(.*?)" + END + "(\\d+)\n").matcher(run(script)).results().toList();

    assertThat(results).hasSameSizeAs(steps);
    SoftAssertions softly = new SoftAssertions();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      String printed = results.get(i).group(1);
      String[] shown = step.output.split("\n?…\n?");
      if (step.output.isEmpty() || shown.length == 0) {
        softly
            .assertThat(results.get(i).group(2))
            .as("%s: %s", step.command, printed)
            .isEqualTo("0");
      } else {
        softly.assertThat(printed).as(step.command).containsSubsequence(shown);
      }
    }
    softly.assertAll();
  }

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(Files.readString(PAGE)).results().toList()) {
      if (block.group(1).equals("sql")) {
        steps.add(new Step(located("./quorate shell <<'CQL'\n" + block.group(2) + "CQL"), ""));
      } else if (block.group(1).isEmpty()) {
        for (String part : ("\n" + block.group(2)).split("\n\\$ ")) {
          String[] lines = part.stripTrailing().split("\n", 2);
          if (!part.isEmpty()) {
            steps.add(new Step(located(lines[0]), lines.length == 1 ? "" : lines[1]));
          }
        }
      }
    }
    return steps;
  }

  /** Moves the cluster to addresses that no other test uses. */
  private static String located(String command) {
    return command
        .replace("quorate up", "quorate up --heap 256m --address " + ADDRESS)
        .replace("quorate shell", "quorate shell " + ADDRESS)
        .replace("quorate nodetool", "quorate nodetool -h " + ADDRESS);
  }

  private String run(CharSequence script) throws IOException, InterruptedException {
    Path printed = home.resolve("printed");
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-c", script.toString())
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(printed.toFile());
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("QUORATE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    assertThat(shell.start().waitFor(10, TimeUnit.MINUTES)).isTrue();
    return Files.readString(printed);
  }
}
