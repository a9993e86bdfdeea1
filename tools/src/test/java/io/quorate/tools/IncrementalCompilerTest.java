package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code ./test} runs old classes, or compiles much more than an edit needs. */
@Tag("soak")
class IncrementalCompilerTest {
  @TempDir private Path root;

  @Test
  void anEditCompilesItsFileAndTheUsersOfAChangedApi() throws Exception {
    write(
        "pom.xml",
        """
        <module>low</module> <module>high</module> <compiler.lint>-Xlint</compiler.lint>
        <maven.compiler.release>25</maven.compiler.release>
        """);
    module("low", "");
    module("high", root.toRealPath().resolve("low/target/classes").toString());
    source("low", "Base", "{ static final int SIZE = 1; int get() { return 1; } }");
    source("low", "Derived", "extends Base {}");
    source("high", "Inlining", "{ int size = Base.SIZE; }");
    source("high", "Calling", "{ int value = new Derived().get(); }");
    source("high", "Unrelated", "{}");
    assertThat(compile()).contains("low: 2 files", "high: 3 files");

    source("low", "Base", "{ static final int SIZE = 1; int get() { return 2; } }");
    assertThat(compile()).containsOnlyOnce("low: 1 file").doesNotContain("high");

    source("low", "Base", "{ static final int SIZE = 2; int get() { return 2; } }");
    assertThat(compile()).contains("high: 2 files").doesNotContain("error");

    Files.delete(root.resolve("low/src/main/java/Derived.java"));
    assertThat(compile()).contains("Calling.java", "cannot compile high");
  }

  private void module(String name, String classPath) throws IOException {
    write(name + "/pom.xml", "");
    write(name + "/target/class-path.txt", classPath);
  }

  private void source(String module, String name, String rest) throws IOException {
    write(
        module + "/src/main/java/" + name + ".java",
        "package io.quorate; class " + name + " " + rest);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  /** The class paths are written above, so an empty script stands for Maven. */
  private String compile() throws IOException {
    write(".mvn/maven", "#!/bin/sh\n");
    assertThat(root.resolve(".mvn/maven").toFile().setExecutable(true)).isTrue();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String command = Path.of("../tests/runner/TestCommand.java").toAbsolutePath().toString();
    Process process =
        new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", command, "--compile", "high")
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
