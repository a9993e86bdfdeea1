package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Subnet;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the tools destroy text or fail under cron, in a container, or abroad. */
@Tag("soak")
class LocalesIT {
  @TempDir Path home;

  /** The first locale is none, and the second is not installed. */
  @ParameterizedTest
  @ValueSource(strings = {"", "xx_XX", "tr_TR", "de_DE"})
  void theToolsKeepTextAndNumbers(String locale) throws Exception {
    new Distribution(home);
    Path output = home.resolve("output");
    String script = Path.of("src/test/resources/locales.sh").toAbsolutePath().toString();
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", script, Subnet.reserve().address(1), locale);
    builder.environment().clear();
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.directory(home.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());

    int code = builder.start().waitFor();

    assertThat(code).as(new String(Files.readAllBytes(output), StandardCharsets.UTF_8)).isZero();
  }
}
