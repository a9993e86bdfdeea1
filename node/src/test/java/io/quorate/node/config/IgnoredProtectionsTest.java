package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.ConfigFile.ConfigException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, an operator sets a password, TLS, a key or an audit, and the node runs without.
 */
class IgnoredProtectionsTest {
  /** Parses lines of the file and variables, which semicolons separate. */
  private static NodeConfig parse(String settings) {
    StringBuilder yaml = new StringBuilder();
    Map<String, String> variables = new HashMap<>();
    String all = settings.replace("CERTIFICATE", "tls_certificate_file: a; tls_key_file: b");
    for (String setting : all.split("; ")) {
      if (setting.startsWith("QUORATE_")) {
        variables.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
      } else {
        yaml.append(setting).append('\n');
      }
    }
    Machine machine = new Machine(512L << 20, 4L << 30, 2, variables);
    return ConfigFile.parse("q.yaml", yaml.toString(), Path.of("/"), machine);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "allow_anonymous: true; QUORATE_SUPERUSER_PASSWORD=hunter2 | QUORATE_SUPERUSER_PASSWORD has no effect",
        "superuser_password_file: p | superuser_password_file has no effect",
        "allow_anonymous: false; superuser_password_file: p; QUORATE_SUPERUSER_PASSWORD=hunter2 | not both",
        "cluster_secret_file: s; QUORATE_CLUSTER_SECRET=hunter2 | not both",
        "QUORATE_CLUSTER_SECRET= | QUORATE_CLUSTER_SECRET is empty",
        "QUORATE_CLUSTER_SECRET=hunter2; internode_tls: off | the cluster secret has no effect",
        "tls_ca_file: c | tls_ca_file has no effect",
        "tls_client_ca_file: c; cluster_secret_file: s | tls_client_ca_file has no effect",
        "CERTIFICATE; client_tls: off; admin_tls: off | tls_certificate_file has no effect",
        "CERTIFICATE; tls_ca_file: c; tls_client_ca_file: d; client_tls: off; admin_tls: off | tls_client_ca_file has no effect",
        "audit_log: false; audit_keyspaces: shop | audit_keyspaces has no effect",
        "audit_log: false; audit_roles: ['*'] | audit_roles has no effect",
        "audit_roles: anna | audit_roles has no effect",
        "encryption_key_file: | encryption_key_file has no value",
        "CERTIFICATE; client_tls: | client_tls has no value",
        "allow_anonymous: | allow_anonymous has no value"
      })
  void aProtectionWithoutEffectIsRefused(String settings, String message) {
    assertThatThrownBy(() -> parse(settings))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  /** The guide leads through these states. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CERTIFICATE; cluster_secret_file: s; internode_tls: optional; allow_anonymous: true",
        "cluster_secret_file: s; tls_ca_file: c",
        "CERTIFICATE; tls_ca_file: c; client_tls: off; admin_tls: off",
        "CERTIFICATE; tls_ca_file: c; internode_tls: off",
        "audit_roles: ['*']",
        "shards:"
      })
  void aProtectionWithAnEffectIsAccepted(String settings) {
    assertThat(parse(settings)).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"audit_directory: a", "audit_max_bytes: 8388608", "audit_keyspaces: shop"})
  void eachKeyOfTheAuditLogSwitchesItOn(String setting) {
    assertThat(parse(setting).security().access().audit().isEnabled()).isTrue();
  }
}
