package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.client.Session;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a node on a hardened machine does not start, or is slower without saying so. */
@Tag("ci")
class HardenedMachineTest {
  private static final String TLS =
      "tls_certificate_file: ../node.crt\ntls_key_file: ../node.key\n";

  private final String address = Subnet.reserve().address(1);

  @TempDir Path directory;

  @BeforeEach
  void issueCertificate() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/net/tcp")), "needs Linux");
    CertificateAuthority.in(directory)
        .node(List.of(address), Duration.ofDays(365))
        .write(directory, "node");
  }

  /** The user has no name. Its capability lets it read the class path in the home of root. */
  @ParameterizedTest
  @ValueSource(strings = {"noexec", "ro"})
  void anyUserLoadsAllLibrariesWithAReadOnlyRoot(String optionOfTmp) throws Exception {
    assumeTrue(
        new ProcessBuilder("unshare", "--mount", "true").start().waitFor() == 0,
        "needs root, to mount a file system");
    Path tmp = Files.createDirectory(directory.resolve("tmp"));
    String script =
        """
        chown -R 54321 "$0"
        mount --bind "$0" "$0"
        mount -t tmpfs -o %s none "$0/tmp"
        mount -o remount,bind,ro /
        exec setpriv --reuid 54321 --clear-groups --securebits +no_setuid_fixup \\
          --inh-caps +dac_read_search --ambient-caps +dac_read_search "$@"
        """
            .formatted(optionOfTmp);
    List<String> command =
        new ArrayList<>(List.of("unshare", "--mount", "sh", "-ec", script, directory.toString()));
    command.addAll(TestLauncher.java("-Djava.io.tmpdir=" + tmp));
    try (ForkedNode node = new ForkedNode(directory, address, TLS, command)) {
      node.awaitReady();
      assertThat(node.log())
          .contains("the temporary directory is unusable")
          .doesNotContain("slower Java code");
      assertThat(Files.readString(Path.of("/proc/" + node.process().pid(), "maps")))
          .contains("native_epoll", "tcnative", "liblz4", "libzstd-jni");
      assertThat(node.directory().resolve("data")).isDirectoryNotContaining("glob:**.so");
      assertKeepalive();
    }
  }

  @Test
  void aFallbackIsReported() throws Exception {
    List<String> java =
        TestLauncher.java(
            "-Dio.netty.transport.noNative=true", "-Dio.netty.handler.ssl.noOpenSsl=true");
    try (ForkedNode node = new ForkedNode(directory, address, TLS, java)) {
      assertThat(node.awaitReady().log())
          .contains("slower Java code replaces epoll (", "BoringSSL (");
      TestTimeout.await()
          .until(() ->
              Clients.admin(address)
                  .ask("GET", "/v1/checkup", Map.of())
                  .body()
                  .contains("native-libraries"));
      assertKeepalive();
    }
  }

  /** By default, the kernel would send the first keepalive after two hours. */
  private void assertKeepalive() {
    try (Session _ = Clients.connect(address)) {
      TestTimeout.await()
          .untilAsserted(() -> {
            Process sockets = new ProcessBuilder("ss", "-tno", "src", address + ":9042").start();
            assertThat(sockets.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .containsPattern("keepalive,\\d+sec");
          });
    }
  }
}
