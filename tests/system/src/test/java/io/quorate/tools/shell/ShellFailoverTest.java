package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import io.quorate.tools.cli.Screen;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the shell dies with its node, or increments a counter twice. */
@Tag("soak")
class ShellFailoverTest {
  private static final String READ = "SELECT n AS fatal FROM visits";

  @TempDir Path directory;

  private final StringWriter printed = new StringWriter();

  @Test
  void theShellMovesAndRetriesOnlyReads() throws IOException {
    try (TestCluster cluster = new TestCluster(directory).startNodes(3)) {
      cluster.shell(
          """
          CREATE KEYSPACE shop WITH replication =
              {'class': 'SimpleStrategy', 'replication_factor': 3};
          CREATE TABLE shop.visits (k text PRIMARY KEY, n counter);
          """);
      try (Interpreter shell = open(dyingProxy(cluster.contact(1)))) {
        assertThatThrownBy(() -> shell.runAll("UPDATE visits SET n = n + 1 WHERE k = 'fatal'"))
            .hasMessageContaining("the outcome of the statement is unknown");
        shell.runAll(READ);
        assertThat(printed.toString())
            .contains("now connected to", " 1\n")
            .doesNotContain("retrying");
      }
      try (Interpreter shell = open(dyingProxy(cluster.contact(1)))) {
        shell.runAll(READ);
        assertThat(printed.toString()).contains("now connected to", "retrying the read", " 1\n");
      }
      try (Interpreter shell = open(cluster.contact(3))) {
        cluster.stop(3);
        shell.runAll(READ);
        assertThat(printed.toString())
            .contains(cluster.address(3) + ":9042 is unreachable", " 1\n");
      }
    }
  }

  private Interpreter open(InetSocketAddress node) {
    printed.getBuffer().setLength(0);
    Interpreter shell =
        new Interpreter(
            Clients.builder().contactPoint(node).onlyContactPoints(),
            ConsistencyLevel.QUORUM,
            ResultFormat.TABLE,
            Screen.ofPerson(new PrintWriter(printed), () -> 200, () -> true));
    shell.failOverWith(Clients.builder().onlyContactPoints());
    shell.runAll("USE shop");
    shell.schema(); // waits for the background queries
    return shell;
  }

  /** Returns a proxy that forwards a statement with the word "fatal", and dies at the response. */
  private static InetSocketAddress dyingProxy(InetSocketAddress node) throws IOException {
    ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = proxy.accept();
          Socket server = new Socket(node.getAddress(), node.getPort());
          Thread.startVirtualThread(() -> forward(client, server, proxy));
          Thread.startVirtualThread(() -> forward(server, client, proxy));
        }
      } catch (IOException _) {
        // The proxy has died.
      }
    });
    return new InetSocketAddress(proxy.getInetAddress(), proxy.getLocalPort());
  }

  private static void forward(Socket from, Socket to, ServerSocket proxy) {
    byte[] bytes = new byte[1 << 16];
    try (from;
        to) {
      for (int count; (count = from.getInputStream().read(bytes)) > 0 && !proxy.isClosed(); ) {
        if (new String(bytes, 0, count, StandardCharsets.ISO_8859_1).contains("fatal")) {
          proxy.close();
        }
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException _) {
      // The other direction has closed the sockets.
    }
  }
}
