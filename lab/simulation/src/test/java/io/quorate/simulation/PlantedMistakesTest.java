package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.simulation.Mutant.Edit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, the simulation does not notice that a rule of the server is missing. {@code
 * -Dquorate.simulation.mistakes=REGEX} selects the mistakes in whose names it is found.
 */
class PlantedMistakesTest {
  static final String SELECTION = "quorate.simulation.mistakes";

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource("names")
  void eachMistakeFitsTheSource(String name) throws IOException {
    assertThat(Mutant.sources(edits(select("^" + name + "$"))).values())
        .anyMatch(source -> source.contains(name));
  }

  static Stream<String> names() {
    return PlantedMistake.all().stream().map(PlantedMistake::name);
  }

  @Test
  @Tag("ci")
  void theMistakesCompileTogether() throws Exception {
    assertThat(names()).doesNotHaveDuplicates();
    for (List<PlantedMistake> group : byServer(select(""))) {
      new Mutant(Files.createTempDirectory(directory, ""), edits(group)).close();
    }
  }

  @Test
  void anEmptySelectionFails() {
    assertThatThrownBy(() -> select("true")).hasMessageContaining("selected by 'true'");
  }

  @Test
  @Tag("soak")
  @Tag("mistakes")
  void eachMistakeIsDetected() throws Exception {
    List<PlantedMistake> selected = select(System.getProperty(SELECTION, ""));
    List<String> missed = new ArrayList<>();
    for (List<PlantedMistake> group : byServer(selected)) {
      try (Mutant mutant = new Mutant(Files.createTempDirectory(directory, ""), edits(group))) {
        group.stream()
            .filter(each -> !isDetected(each, mutant))
            .forEach(each -> missed.add(each.name()));
      }
    }
    System.out.printf(
        "planted mistakes: tried %d of %d, detected %d%n",
        selected.size(), names().count(), selected.size() - missed.size());
    assertThat(missed).isEmpty();
  }

  /** A run detects a mistake only if the same run passes without the mistake. */
  private static boolean isDetected(PlantedMistake mistake, Mutant mutant) {
    String name = mistake.name();
    List<Long> seeds = new ArrayList<>();
    mistake.trial().seeds().forEach(seeds::add);
    for (long seed : seeds) {
      List<String> violations = mutant.run(name, seed, name);
      if (!violations.isEmpty()
          && Pattern.compile(mistake.trial().symptom()).matcher(violations.toString()).find()) {
        List<String> control = mutant.run(name, seed, "");
        String run =
            seeds.size() == 1
                ? "its story"
                : "seed " + seed + " (run " + (seeds.indexOf(seed) + 1) + ")";
        System.out.println(
            control.isEmpty()
                ? name + " is detected by " + run + ": " + brief(violations)
                : name + ": " + run + " FAILS WITHOUT THE MISTAKE: " + control.getFirst());
        return control.isEmpty();
      }
    }
    System.out.printf(
        "%s IS NOT DETECTED; repeat: ./test PlantedMistakesTest -D%s=%1$s%n", name, SELECTION);
    return false;
  }

  static String brief(List<String> violations) {
    return "%.90s".formatted(violations.getFirst().strip().replaceAll("\\s+", " "));
  }

  static List<PlantedMistake> select(String regex) {
    Predicate<String> isSelected = Pattern.compile(regex).asPredicate();
    List<PlantedMistake> selected =
        PlantedMistake.all().stream().filter(each -> isSelected.test(each.name())).toList();
    assertThat(selected).as("the mistakes selected by '%s'", regex).isNotEmpty();
    return selected;
  }

  private static Collection<List<PlantedMistake>> byServer(List<PlantedMistake> mistakes) {
    return mistakes.stream()
        .collect(
            Collectors.groupingBy(
                each -> each.trial().limits(), LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /** Returns the edits for some mistakes that have the same limits. */
  static List<Edit> edits(List<PlantedMistake> group) {
    return Stream.concat(
            group.getFirst().trial().limits().stream(),
            group.stream().flatMap(PlantedMistake::switchedEdits))
        .toList();
  }
}
