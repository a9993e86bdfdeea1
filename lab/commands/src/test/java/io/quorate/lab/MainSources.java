package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the main code of the project. */
final class MainSources {
  private MainSources() {}

  /** Returns the directory with the main sources of each module. */
  static List<Path> roots() throws IOException {
    List<Path> sources =
        Pattern.compile("<module>(.*?)<")
            .matcher(Files.readString(Path.of("../../pom.xml")))
            .results()
            .map(module -> Path.of("../..", module.group(1), "src/main/java"))
            .filter(Files::isDirectory)
            .toList();
    assertThat(sources).as("modules with sources").hasSizeGreaterThan(10);
    return sources;
  }
}
