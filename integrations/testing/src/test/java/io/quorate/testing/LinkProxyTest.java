package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, embedded nodes replace their connections every few seconds, and lose requests.
 */
class LinkProxyTest {
  @Test
  void acknowledgementsReachTheSender() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 0, EmbeddedNode.HOST);
        LinkProxy proxy = new LinkProxy()) {
      proxy.forwardTo(node.getLocalPort());
      try (Socket sender = new Socket(EmbeddedNode.HOST, proxy.port());
          Socket receiver = node.accept()) {
        receiver.getOutputStream().write(7);
        receiver.shutdownOutput();
        assertThat(sender.getInputStream().readAllBytes()).containsExactly(7);
      }
    }
  }
}
