package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, the test command of the README becomes slow, or CI does not see it fail. */
class TestGroupsTest {
  private static final Pattern GROUP = Pattern.compile("\n@Tag\\(\"(ci|soak|docker|manual)\"\\)");

  @Test
  void onlyTwoBasicTestsStartRealClusters() throws IOException {
    List<String> basic = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../tests/system/src/test/java"))) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.matches(".*(Test|IT)\\.java") && !GROUP.matcher(Files.readString(file)).find()) {
          basic.add(name);
        }
      }
    }
    assertThat(basic)
        .as("the classes without a group")
        .containsExactlyInAnyOrder("QuickStartIT.java", "GoldenFilesTest.java");
  }

  @Test
  void theFullBuildBeginsWithTheCommandOfTheReadme() throws IOException {
    assertThat(Files.readAllLines(Path.of("../README.md")).subList(0, 20))
        .anyMatch(line -> line.matches("\\./test +#.*"));
    assertThat(Files.readAllLines(Path.of("../.ci/run")))
        .filteredOn(line -> !line.matches("|#.*|set -eu|cd .*|begun=.*"))
        .startsWith("./test");
  }
}
