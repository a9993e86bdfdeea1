package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lab.AllCommands;
import io.quorate.tools.cli.Pause;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, three nodes keep running after the tour was stopped. */
class DemoCommandTest {
  @TempDir Path home;

  @Test
  @Tag("ci")
  void theNodesEndWithTheCommand() throws Exception {
    // These nodes never become ready.
    Path launcher =
        Files.writeString(home.resolve("quorate"), "#!/bin/sh\nwhile :; do sleep 1; done\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    Process demo =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "-Dquorate.home=" + home,
                "-Djava.io.tmpdir=" + home,
                AllCommands.class.getName(),
                "demo")
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("output").toFile())
            .start();
    Pause.until(
        Duration.ofMinutes(2).toNanos(), () -> !demo.isAlive() || demo.children().count() == 3);
    List<ProcessHandle> nodes = demo.children().toList();
    try {
      assertThat(nodes).as(Files.readString(home.resolve("output"))).hasSize(3);
      demo.destroy();
      assertThat(demo.waitFor(Duration.ofMinutes(1))).isTrue();
      assertThat(nodes).noneMatch(node -> node.info().command().isPresent());
    } finally {
      demo.destroyForcibly();
      nodes.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
