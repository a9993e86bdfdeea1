package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a user takes a write for failed that may have been executed. */
@Tag("soak")
class ShellConnectionTest {
  private static final String UNKNOWN = "the outcome of the statement is unknown";

  @TempDir Path directory;

  @Test
  void theShellSaysWhatHasBecomeOfTheNode() throws IOException {
    try (InProcessNode node =
            new InProcessNode(directory, Subnet.reserve().address(1), "").awaitReady();
        ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      Thread.startVirtualThread(() -> accept(proxy, node.address()));
      String address = "127.0.0.1:" + proxy.getLocalPort();
      assertThat(Clients.run(1, "shell", address, "-e", "DELETE FROM cut_connection"))
          .contains("was closed", "the node accepts new connections", UNKNOWN);
      assertThat(Clients.run(1, "shell", address, "-e", "DELETE FROM cut_all"))
          .contains("was closed", "the node has stopped, or cannot be reached", UNKNOWN);
      assertThat(Clients.run(1, "shell", address, "-e", "DELETE FROM t")).doesNotContain(UNKNOWN);
    }
  }

  private static void accept(ServerSocket proxy, String node) {
    try {
      while (true) {
        Socket client = proxy.accept();
        Socket server = new Socket(node, 9042);
        Thread.startVirtualThread(() -> forward(client, server, proxy));
        Thread.startVirtualThread(() -> forward(server, client, proxy));
      }
    } catch (IOException _) {
      // The proxy is closed.
    }
  }

  /** Forwards bytes until they name a cut. */
  private static void forward(Socket from, Socket to, ServerSocket proxy) {
    byte[] bytes = new byte[1 << 16];
    try (from;
        to) {
      for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
        String text = new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
        if (text.contains("cut_all")) {
          proxy.close();
        }
        if (text.contains("cut_")) {
          return;
        }
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException _) {
      // The other direction has closed the sockets.
    }
  }
}
