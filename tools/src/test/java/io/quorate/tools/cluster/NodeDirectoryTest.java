package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.tools.cli.Pause;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** If this breaks, a command deletes or reopens the files of a killed node that still uses them. */
@Tag("ci")
class NodeDirectoryTest {
  private static final String PYTHON = "/usr/bin/python3";
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
  void aProcessEndsWithItsLastThread() throws Exception {
    assumeTrue(Files.isExecutable(Path.of(PYTHON)), "needs python3");
    String script =
        """
        import ctypes, threading, time
        threading.Thread(target=time.sleep, args=[600]).start()
        ctypes.CDLL(None).pthread_exit(None)
        """;
    ProcessHandle process = new ProcessBuilder(PYTHON, "-c", script).start().toHandle();
    try {
      assertThat(Pause.until(LIMIT_NANOS, () -> !NodeDirectory.isRunning(process))).isTrue();
      assertThat(NodeDirectory.hasEnded(process)).isFalse();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Pause.until(LIMIT_NANOS, () -> NodeDirectory.hasEnded(process))).isTrue();
  }
}
