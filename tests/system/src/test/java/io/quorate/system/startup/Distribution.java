package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A copy of the launcher and the packaged jars, in the layout of a release. */
final class Distribution {
  private static final Path PACKAGED = Path.of("../../lab/commands/target");

  private final Path home;

  Distribution(Path home) throws IOException {
    this.home = home;
    Files.copy(Path.of("../../quorate"), home.resolve("quorate"));
    Files.copy(PACKAGED.resolve("quorate.jar"), home.resolve("quorate.jar"));
    Files.createDirectory(home.resolve("lib"));
    try (var jars = Files.list(PACKAGED.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        Files.copy(jar, home.resolve("lib").resolve(String.valueOf(jar.getFileName())));
      }
    }
  }

  /** Runs a command of the distribution, which must succeed, and returns its output. */
  String run(String javaOptions, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of("/bin/sh", home.resolve("quorate").toString()));
    command.addAll(List.of(words));
    Path printed = Files.createTempFile(home, "printed", ".txt");
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("QUORATE_JAVA_OPTS", javaOptions);
    builder.redirectErrorStream(true).redirectOutput(printed.toFile());
    int code = builder.start().waitFor();
    String output = Files.readString(printed, StandardCharsets.UTF_8);
    assertThat(code).as("%s: %s", command, output).isZero();
    return output;
  }
}
