package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The outputs of {@code quorate lab} that the guide shows. Each change of the server changes the
 * counts of a run. So only the words are compared, and which counts are 0.
 */
final class LabGuide {
  private LabGuide() {}

  /** Fails unless the guide shows this report after {@code ./quorate COMMAND}. */
  static void assertShows(String command, String report) {
    String page;
    try {
      page = Files.readString(Path.of("../../docs/guide/drills.md"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String prompt = "$ ./quorate " + command + "\n";
    assertThat(page).contains(prompt);
    int begin = page.indexOf(prompt) + prompt.length();
    String shown = page.substring(begin, page.indexOf("```", begin));
    assertThat(shape(report))
        .as("the output of '%s' in drills.md", command)
        .containsSubsequence(shape(shown).split(" ?… ?"));
  }

  private static String shape(String text) {
    return text.replaceAll("[\\d.]+ m?s\\b|[\\d.]*[1-9][\\d.]*", "#")
        .replaceAll("\\s+", " ")
        .strip();
  }
}
