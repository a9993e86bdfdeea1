package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.simulation.cluster.ReachedSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, the soak cannot tell whether its seeds reach a step that destroys data. */
class IrreversibleStepsTest {
  private static final Pattern MARK = Pattern.compile("IrreversibleStep\\.([A-Z_]+)");

  @Test
  void eachRowOfThePageHasAValue() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../../docs/internals/irreversible-steps.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.matches("\\| (step|deletion) \\|.*"))
            .map(line -> line.split("\\|", 3)[1].strip())
            .map(cell -> cell.replaceAll("\\[(.*?)]\\(.*?\\)", "$1").replace("`", ""))
            .toList();

    assertThat(Stream.of(IrreversibleStep.values()).map(IrreversibleStep::row))
        .as("the values of IrreversibleStep, each with the first cell of its row")
        .containsExactlyElementsOf(rows);
  }

  @Test
  void theServerMarksEachStep() throws IOException {
    Set<String> marked = new TreeSet<>();
    for (Path root : MainSources.roots()) {
      for (Path file : root.toString().contains("simulation") ? List.<Path>of() : sources(root)) {
        MARK.matcher(Files.readString(file)).results().forEach(mark -> marked.add(mark.group(1)));
      }
    }

    assertThat(Stream.of(IrreversibleStep.values()).map(Enum::name))
        .as("the steps for which the server calls reached()")
        .containsExactlyInAnyOrderElementsOf(marked);
  }

  @Test
  void theTestsOfTheUnreachedStepsExist() throws IOException {
    List<String> names = new ArrayList<>();
    for (Path root : MainSources.roots()) {
      Path tests = Path.of(root.toString().replace("src/main", "src/test"));
      for (Path file : Files.exists(tests) ? sources(tests) : List.<Path>of()) {
        names.add(file.getFileName().toString().replace(".java", ""));
      }
    }

    assertThat(names).containsAll(ReachedSteps.LEFT_TO_TESTS.values());
  }

  private static List<Path> sources(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }
}
