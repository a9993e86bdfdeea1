package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** If this breaks, the compose file starts Prometheus or Grafana without its settings. */
class ComposeFileTest {
  private static final Path ROOT = Path.of("..");

  private static List<String> findAll(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  @Test
  void mountedFilesExist() throws IOException {
    String compose = Files.readString(ROOT.resolve("compose.yaml"));
    List<String> files = findAll("(?m)^ +- (\\.\\S+?):/\\S+:ro$", compose);
    assertThat(files).hasSize(5).allMatch(file -> Files.isRegularFile(ROOT.resolve(file)));
  }

  /** The admin port refuses names that it does not know. */
  @Test
  void prometheusAsksAllNodesByAcceptedNames() throws IOException {
    String compose = Files.readString(ROOT.resolve("compose.yaml"));
    Matcher accepted = Pattern.compile("ADMIN_HOST_NAMES: \"\\[(.*)]\"").matcher(compose);
    assertThat(accepted.find()).isTrue();
    List<String> asked =
        findAll(
            "\"(\\w+):7080\"", Files.readString(ROOT.resolve("docker/monitoring/prometheus.yml")));
    assertThat(asked)
        .isEqualTo(List.of(accepted.group(1).split(", ")))
        .isEqualTo(findAll("(?m)^  (node\\d):$", compose));
  }
}
