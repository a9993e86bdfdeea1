package io.quorate.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, nodes cannot use the certificates, or the driver talks to an impostor. */
@Tag("ci")
class ClientCertificatesTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  @TempDir Path directory;

  @Test
  void clientsCheckTheAuthorityAndTheNameOfANode() throws Exception {
    Path foreign = directory.resolve("foreign");
    Clients.run(0, "certificates", "--dir", directory.toString(), "--node", ADDRESS);
    Clients.run(0, "certificates", "--dir", foreign.toString(), "--node", ADDRESS);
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
    try (InProcessNode _ = new InProcessNode(directory, ADDRESS, settings).awaitReady()) {
      SessionBuilder driver = Clients.builder().contactPoint(ADDRESS).compression();
      try (Session session = driver.copy().tls(ca).build()) {
        assertThat(session.execute("SELECT key FROM system.local").rows()).hasSize(1);
      }
      assertThatThrownBy(driver::build).hasMessageContaining("This node requires TLS");
      assertThatThrownBy(driver.copy().tls(foreign.resolve("ca.crt"))::build)
          .hasMessageEndingWith("its certificate is not from a trusted authority");
      InetAddress sameNode =
          InetAddress.getByAddress("other", InetAddress.getByName(ADDRESS).getAddress());
      assertThatThrownBy(
              Clients.builder().contactPoint(new InetSocketAddress(sameNode, 9042)).tls(ca)::build)
          .hasMessageContainingAll("cannot be reached with TLS", "other");

      assertThat(Clients.run(0, "nodetool", "-h", ADDRESS, "info", "--ca", ca.toString()))
          .containsPattern("TLS for clients +required");
      assertThat(Clients.run(1, "nodetool", "-h", ADDRESS, "info"))
          .endsWith("pass --ssl to nodetool\n");
      assertThat(Clients.run(1, "nodetool", "--ssl", "-h", ADDRESS, "info"))
          .endsWith("specify the CA with --ca\n");
    }
  }
}
