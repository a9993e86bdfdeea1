package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.Quorate;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the command replaces the authority of a cluster, or exposes a key. */
class CertificatesCommandTest {

  @TempDir Path directory;

  private final StringWriter output = new StringWriter();

  private int run(String... arguments) {
    PrintWriter out = new PrintWriter(output, true);
    return Quorate.commandLine(arguments).setOut(out).setErr(out).execute(arguments);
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
}
