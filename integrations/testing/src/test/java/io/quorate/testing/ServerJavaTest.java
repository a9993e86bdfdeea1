package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, {@code ./quorate up} finds a JDK that the tests of an application do not. */
class ServerJavaTest {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "opt/homebrew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home",
        "usr/local/opt/openjdk/libexec/openjdk.jdk/Contents/Home",
        "Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home",
        "anna/Library/Java/JavaVirtualMachines/temurin-25/Contents/Home",
        "anna/.cache/quorate/jdk/25",
        "anna/.sdkman/candidates/java/25-tem",
        "usr/lib/jvm/java-25"
      })
  void theUsualDirectoriesAreSearched(String home) throws IOException {
    Files.createDirectories(root.resolve(home));

    assertThat(ServerJava.usualHomes(Map.of(), root, root.resolve("anna")))
        .contains(root.resolve(home));
  }

  @Test
  void theVariablesOfTheLauncherAreFollowed() throws IOException {
    Path downloaded = Files.createDirectories(root.resolve("cache/quorate/jdk/25"));
    Path java = Files.createFile(Files.createDirectories(root.resolve("a/bin")).resolve("java"));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(root.resolve("java"), java);
    Map<String, String> variables =
        Map.of("JAVA_HOME", "/b", "PATH", "/none:" + root, "XDG_CACHE_HOME", root + "/cache");

    assertThat(ServerJava.usualHomes(variables, root, root))
        .containsSubsequence(Path.of("/b"), root.resolve("a").toRealPath(), downloaded);
  }
}
