package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an application cannot pass an address from its configuration to the driver. */
class SessionBuilderTest {

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.0.1, 9042",
    "127.0.0.1:9043, 127.0.0.1, 9043",
    "' localhost:1 ', localhost, 1",
    "::1, ::1, 9042",
    "[::1], ::1, 9042",
    "[::1]:9043, ::1, 9043"
  })
  void aContactPointHasAHostAndPerhapsAPort(String text, String host, int port) {
    assertThat(Session.builder().contactPoint(text).config().contactPoints())
        .containsExactly(new InetSocketAddress(host, port));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", ":9042", "a:", "a:b", "a:0", "a:65536", "[::1]9042", "a:1,b:2", "cql://a"})
  void anotherTextIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Session.builder().contactPoint(text))
        .withMessageContaining("'" + text + "' is not a valid contact point");
  }
}
