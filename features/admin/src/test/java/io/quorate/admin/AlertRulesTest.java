package io.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an alert does not fire when its fault happens, or fires without one. Prometheus
 * itself evaluates the rules: the test needs its program {@code promtool} on the path.
 */
@Tag("ci")
class AlertRulesTest {
  @Test
  void eachFaultFiresItsAlert() throws Exception {
    Process promtool;
    try {
      promtool =
          new ProcessBuilder(
                  "promtool",
                  "test",
                  "rules",
                  "src/test/resources/alerts-test.yml",
                  "src/test/resources/alerts-now-test.yml",
                  "src/test/resources/alerts-backup-test.yml")
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      promtool = abort("needs promtool");
    }
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(promtool.exitValue()).as(output).isZero();
  }
}
