package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.TlsMode;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, passwords cross the network in plain text, and no operator has chosen that. */
class PlainPasswordsTest {
  private static TlsConfig parse(String settings) {
    String yaml =
        settings
            .replace("NETWORK", "listen_address: 10.0.0.1; cluster_secret_file: s")
            .replace("CERTIFICATE", "tls_certificate_file: a; tls_key_file: b")
            .replace("; ", "\n");
    return ConfigFile.parse("q.yaml", yaml, Path.of("/"), new Machine(512L << 20, 4L << 30, 2))
        .security()
        .tls();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NETWORK",
        "NETWORK; admin_tls: off",
        "listen_address: 10.0.0.1; internode_tls: off",
        "listen_address: 0.0.0.0; broadcast_address: 127.0.0.1; seeds: none"
      })
  void loginsOnANetworkNeedACertificate(String settings) {
    assertThatThrownBy(() -> parse(settings))
        .hasMessageContainingAll("q.yaml", "tls_certificate_file", "'client_tls: off'");
  }

  @ParameterizedTest
  @CsvSource({
    "NETWORK; CERTIFICATE, REQUIRED, REQUIRED",
    "NETWORK; CERTIFICATE; client_tls: required, REQUIRED, REQUIRED",
    "NETWORK; CERTIFICATE; admin_tls: optional, REQUIRED, OPTIONAL",
    "NETWORK; CERTIFICATE; client_tls: optional, OPTIONAL, OPTIONAL",
    "NETWORK; client_tls: off, OFF, OFF",
    "NETWORK; CERTIFICATE; allow_anonymous: true, OPTIONAL, OPTIONAL",
    "NETWORK; allow_anonymous: true, OFF, OFF",
    "allow_anonymous: false, OFF, OFF"
  })
  void onlyTheOperatorAllowsPlainPasswords(String settings, TlsMode clients, TlsMode admin) {
    assertThat(parse(settings))
        .extracting(TlsConfig::clients, TlsConfig::admin)
        .containsExactly(clients, admin);
  }
}
