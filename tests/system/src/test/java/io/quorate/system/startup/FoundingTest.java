package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.all.NodeProcess;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a server whose disk is not mounted serves an empty database. */
@Tag("ci")
class FoundingTest {
  private static final String READY = "ready: CQL at ";

  @TempDir private Path directory;

  private String awaitOutput(String pattern) throws IOException {
    Path log = directory.resolve("log");
    TestTimeout.await().until(() -> Pattern.compile(pattern).matcher(Files.readString(log)).find());
    return Files.readString(log);
  }

  @Test
  void aServerFormsAClusterOnlyWithAPermitAndUsesItUp() throws IOException {
    String yaml = "seeds: none\nshards: 1\nlisten_address: " + Subnet.reserve().address(1);
    Path config = Files.writeString(directory.resolve("quorate.yaml"), yaml);
    Path permit = directory.resolve("data/new-cluster");
    Process server =
        new ProcessBuilder(
                TestLauncher.java(
                    "-Dquorate.ends.with.parent=true", NodeProcess.class.getName(), "" + config))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      assertThat(awaitOutput(READY + "|create the file .*\n"))
          .doesNotContain(READY)
          .contains("Mount its disk", "create the file " + permit);

      Files.createFile(permit);

      awaitOutput(READY);
      assertThat(permit).doesNotExist();
    } finally {
      server.destroyForcibly().onExit().join();
    }
  }
}
