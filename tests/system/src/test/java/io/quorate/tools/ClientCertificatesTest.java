package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, nodes cannot use the certificates, or the driver talks to an impostor. */
class ClientCertificatesTest {
  private static final String ADDRESS = "127.0.181.1";

  @TempDir Path directory;

  @Test
  void clientsCheckTheAuthorityAndTheNameOfANode() throws Exception {
    Path foreign = directory.resolve("foreign");
    TestServer.run(0, "certificates", "--dir", directory.toString(), "--node", ADDRESS);
    TestServer.run(0, "certificates", "--dir", foreign.toString(), "--node", ADDRESS);
    Path ca = directory.resolve("ca.crt");
    String settings =
        """
        seeds: none
        tls_certificate_file: %1$s.crt
        tls_key_file: %1$s.key
        client_tls: required
        admin_tls: required
        """
            .formatted(directory.resolve("node-" + ADDRESS));
    try (TestServer _ = new TestServer(directory, ADDRESS, settings).awaitReady()) {
      SessionBuilder driver = Session.builder().contactPoint(ADDRESS).compression();
      try (Session session = driver.copy().tls(ca).build()) {
        assertThat(session.execute("SELECT key FROM system.local").rows()).hasSize(1);
      }
      assertThatThrownBy(driver::build).hasMessageContaining("This node requires TLS");
      assertThatThrownBy(driver.copy().tls(foreign.resolve("ca.crt"))::build)
          .hasMessageEndingWith("its certificate is not from a trusted authority");
      InetAddress sameNode = InetAddress.getByAddress("other", new byte[] {127, 0, (byte) 181, 1});
      assertThatThrownBy(
              Session.builder().contactPoint(new InetSocketAddress(sameNode, 9042)).tls(ca)::build)
          .hasMessageContainingAll("cannot be reached with TLS", "other");

      assertThat(TestServer.run(0, "nodetool", "-h", ADDRESS, "info", "--ca", ca.toString()))
          .containsPattern("TLS for clients +required");
      assertThat(TestServer.run(1, "nodetool", "-h", ADDRESS, "info"))
          .endsWith("pass --ssl to nodetool\n");
      assertThat(TestServer.run(1, "nodetool", "--ssl", "-h", ADDRESS, "info"))
          .endsWith("name that with --ca\n");
    }
  }
}
