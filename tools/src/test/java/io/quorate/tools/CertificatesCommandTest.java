package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, nodes cannot use the certificates, or the driver talks to an impostor. */
class CertificatesCommandTest {
  private static final String ADDRESS = "127.0.181.1";

  @TempDir Path directory;

  private final StringWriter output = new StringWriter();

  private int run(String... arguments) {
    PrintWriter out = new PrintWriter(output, true);
    return Quorate.commandLine().setOut(out).setErr(out).execute(arguments);
  }

  private int certificates(Path into, String... options) {
    Stream<String> command = Stream.of("certificates", "--dir", into.toString());
    return run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void theAuthorityIsKeptAndKeysAreSecret() throws Exception {
    assertThat(certificates(directory)).isZero();
    String authority = Files.readString(directory.resolve("ca.crt"));
    String node = Files.readString(directory.resolve("node-127.0.0.2.crt"));
    assertThat(certificates(directory, "--node", "127.0.0.2", "--client", "spiffe://shop/web"))
        .isZero();
    assertThat(directory.resolve("ca.crt")).hasContent(authority);
    assertThat(directory.resolve("node-127.0.0.2.crt")).content().isNotEqualTo(node);
    for (String key : new String[] {"ca", "node-127.0.0.2", "client-spiffe_shop_web"}) {
      assertThat(Files.getPosixFilePermissions(directory.resolve(key + ".key")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    assertThat(certificates(directory, "--client", "../x")).isEqualTo(2);
    Files.delete(directory.resolve("ca.key"));
    assertThat(certificates(directory)).isEqualTo(1);
    assertThat(output.toString()).endsWith("ca.key does not exist\n");
    assertThat(directory.resolve("ca.crt")).hasContent(authority);
  }

  @Test
  void clientsCheckTheAuthorityAndTheNameOfANode() throws Exception {
    Path foreign = directory.resolve("foreign");
    certificates(directory, "--node", ADDRESS);
    certificates(foreign, "--node", ADDRESS);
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

      assertThat(run("nodetool", "-h", ADDRESS, "info", "--ca", ca.toString())).isZero();
      assertThat(output.toString()).containsPattern("TLS for clients +required");
      assertThat(run("nodetool", "-h", ADDRESS, "info")).isEqualTo(1);
      assertThat(output.toString()).endsWith("pass --ssl to nodetool\n");
      assertThat(run("nodetool", "--ssl", "-h", ADDRESS, "info")).isEqualTo(1);
      assertThat(output.toString()).endsWith("name that with --ca\n");
    }
  }
}
