package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** If this breaks, a bad key command hangs a node, or its partial output is taken for the keys. */
class ExternalCommandTest {

  private static byte[] run(String command, int seconds) throws IOException {
    return ExternalCommand.output(command, Path.of("/"), Duration.ofSeconds(seconds), 100);
  }

  @Test
  void theOutputIsReturned() throws IOException {
    assertThat(run("cat; pwd; echo noise >&2", 30)).asString().isEqualTo("/\n");
  }

  @Test
  void failuresAndLimitsAreNamed() {
    assertThatThrownBy(() -> run("echo key; exit 3", 30)).hasMessageContaining("exit code 3");
    assertThatThrownBy(() -> run("yes", 30)).hasMessage("the command prints more than 100 bytes");
    assertThatThrownBy(() -> run("sleep 60; echo key", 1))
        .hasMessage("the command has not ended within 1 s");
  }
}
