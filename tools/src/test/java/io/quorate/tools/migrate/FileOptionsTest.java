package io.quorate.tools.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code migrate --files} does not find its reader. */
class FileOptionsTest {
  @Test
  void theReaderIsFoundInASourceTreeAndInARelease(@TempDir Path home) throws IOException {
    FileOptions options = new FileOptions();
    assertThatThrownBy(() -> options.reader(home)).hasMessageContaining("Unpack");
    for (String place :
        new String[] {"integrations/migrate/cassandra-reader/target", "cassandra-reader"}) {
      Files.createDirectories(home.resolve(place).resolve("lib"));
      assertThat(options.reader(home)).isEqualTo(home.resolve(place));
    }
  }
}
