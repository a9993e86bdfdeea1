package io.quorate.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import java.net.InetAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the admin port executes statements for machines that a firewall keeps from the
 * port for clients. {@code QueryEditorTest} has the attacks that need no second machine.
 */
class QueryApiTest {
  private static boolean serves(String settings, String address) {
    String yaml = "listen_address: 10.0.0.1\nseeds: none\nclient_tls: off\n" + settings;
    return QueryApi.refusal(
            ConfigFile.parse("test", yaml, Path.of("/node"), new Machine(256L << 20, 4L << 30, 2))
                .security(),
            InetAddress.ofLiteral(address),
            false)
        == null;
  }

  @Test
  void withoutLoginsOnlyThisMachineIsServed() {
    assertThat(serves("allow_anonymous: true", "127.0.0.1")).isTrue();
    assertThat(serves("allow_anonymous: true", "::1")).isTrue();
    assertThat(serves("allow_anonymous: true", "10.0.0.2")).isFalse();
    assertThat(serves("allow_anonymous: false", "10.0.0.2")).isTrue();
  }

  @Test
  void theOperatorCanChoose() {
    assertThat(serves("allow_anonymous: true\nquery_editor: anywhere", "10.0.0.2")).isTrue();
    assertThat(serves("query_editor: loopback", "10.0.0.2")).isFalse();
    assertThat(serves("query_editor: off", "127.0.0.1")).isFalse();
  }
}
