package io.quorate.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the severities and descriptions in {@code alerts.yml} from {@link Alert}. If this
 * breaks, an operator reads other advice in Prometheus than in the console.
 */
class AlertFileTest {
  private static final Path FILE = Path.of("../docs/monitoring/alerts.yml");
  private static final String REWRITE = "./test AlertFileTest -Dquorate.rewrite=true";
  private static final String INDENT = " ".repeat(12);

  @Test
  void theFileIsCurrent() throws IOException {
    String expected = generated(Files.readString(FILE));
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(FILE, expected);
    }
    assertThat(Files.readString(FILE)).as("run %s", REWRITE).isEqualTo(expected);
  }

  /** Negative control. */
  @Test
  void otherAdviceIsReplaced() throws IOException {
    String current = generated(Files.readString(FILE));
    String edited = current.replace("to see which nodes are down", "to do something else");
    assertThat(edited).isNotEqualTo(current);
    assertThat(generated(edited)).isEqualTo(current);
  }

  private static String generated(String file) {
    for (Alert kind : Alert.values()) {
      Problem problem = kind.because("");
      Matcher rule =
          Pattern.compile("- alert: " + problem.name() + "\n(?: {8}.*\n)+").matcher(file);
      assertThat(rule.find()).as("%s has a rule for %s", FILE, problem.name()).isTrue();
      assertThat(rule.group()).contains("severity: ", "description: ");
      String lines = problem.next().replaceAll("(.{1,88})(?: |$)", INDENT + "$1\n");
      String current =
          rule.group()
              .replaceFirst("(?<=severity: )\\w+", problem.isCritical() ? "critical" : "warning")
              .replaceFirst(
                  "(?<=description: ).*\n(?: {12}.*\n)*", Matcher.quoteReplacement(">-\n" + lines));
      file = file.replace(rule.group(), current);
    }
    return file;
  }
}
