package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code demo --live} fails on a server, or opens no page on a laptop. */
class DefaultBrowserTest {
  @Test
  void onlyAMachineWithADesktopOpensThePage() {
    assertThat(DefaultBrowser.opener("Mac OS X", Map.of())).contains("open");
    assertThat(DefaultBrowser.opener("Linux", Map.of("DISPLAY", ":0"))).contains("xdg-open");
    assertThat(DefaultBrowser.opener("Linux", Map.of("WSL_DISTRO_NAME", "Debian")))
        .contains("explorer.exe");
    assertThat(DefaultBrowser.opener("Linux", Map.of("DISPLAY", ""))).isEmpty();
    assertThat(DefaultBrowser.opener("Linux", Map.of())).isEmpty();
  }

  @Test
  void aMissingProgramIsNoError() {
    assertThat(DefaultBrowser.start("no-such-program-for-pages", "http://127.0.0.1/")).isFalse();
    assertThat(DefaultBrowser.start("true", "http://127.0.0.1/")).isTrue();
  }
}
