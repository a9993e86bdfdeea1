package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ConnectionException;
import io.quorate.client.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, nodes of tests disturb each other, or leave data behind. */
@Tag("soak")
class EmbeddedNodeIT {
  /** Tests that crash before they close their node. */
  static final class Crash {
    public static void main(String[] arguments) throws IOException {
      EmbeddedNode.start();
      System.out.println("started");
      System.in.read();
    }
  }

  @Test
  void theNodeEndsWhenTheTestsAreKilled(@TempDir Path directory) throws Exception {
    Process tests =
        new ProcessBuilder(
                ServerJava.find(Map.of()).toString(),
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Crash.class.getName())
            .start();
    assertThat(tests.inputReader().readLine()).isEqualTo("started");
    ProcessHandle server = tests.children().findFirst().orElseThrow();
    tests.destroyForcibly();
    try {
      // A process that has ended has no command, even while nobody has collected its status.
      await().atMost(Duration.ofMinutes(2)).until(() -> server.info().command().isEmpty());
    } finally {
      server.destroyForcibly();
    }
  }

  /** The SDK is a fifth of what each application would download, and no embedded node uses it. */
  @Test
  void theServerComesWithoutTheAwsSdk() throws IOException {
    List<String> classes = new ArrayList<>();
    try (ZipInputStream server =
        new ZipInputStream(EmbeddedNode.class.getResourceAsStream("server.zip"))) {
      while (server.getNextEntry() != null) {
        try (ZipInputStream jar =
            new ZipInputStream(new ByteArrayInputStream(server.readAllBytes()))) {
          for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
            classes.add(entry.getName());
          }
        }
      }
    }
    assertThat(classes).contains("io/quorate/node/Node.class");
    assertThat(classes.stream().filter(name -> name.startsWith("software/amazon/")).findAny())
        .isEmpty();
  }

  @Test
  void aDirectoryWithoutJava25IsRefused() {
    assertThatThrownBy(() -> ServerJava.find(Map.of("QUORATE_JAVA_HOME", "/nowhere")))
        .hasMessage(
            "QUORATE_JAVA_HOME is /nowhere, which is not a directory with Java 25 or later");
  }

  @Test
  void twoNodesRunSideBySideAndLeaveNothingBehind() {
    EmbeddedNode ended = EmbeddedNode.start();
    try (EmbeddedNode other = EmbeddedNode.start()) {
      ended.close();
      try (Session session = Session.builder().contactPoint(other.contactPoint()).build()) {
        assertThat(session.execute("SELECT cluster_name FROM system.local"))
            .extracting(row -> row.getString("cluster_name"))
            .containsExactly("embedded");
      }
    }
    assertThat(ended.logFile().getParent()).doesNotExist();
    assertThatThrownBy(() -> Session.builder().contactPoint(ended.contactPoint()).build())
        .isInstanceOf(ConnectionException.class);
  }
}
