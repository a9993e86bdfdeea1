package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a node writes to a replaced commit log, or takes a sound one for replaced. */
class FileIdentityTest {
  @TempDir Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void theSystemCallAgreesWithTheJdk() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
    for (Path path : List.of(directory, link, Path.of("."), Path.of("/dev/null"))) {
      assertThat(FileIdentity.fromStatx(path)).isEqualTo(FileIdentity.fromJdk(path));
    }
  }

  @Test
  void onlyAnotherFileHasAnotherIdentity() throws IOException {
    Path log = Files.writeString(directory.resolve("log"), "a");
    FileIdentity first = FileIdentity.of(log);
    assertThat(FileIdentity.of(Files.writeString(log, "ab"))).isEqualTo(first);

    Files.move(Files.copy(log, directory.resolve("copy")), log, StandardCopyOption.ATOMIC_MOVE);
    assertThat(FileIdentity.of(log)).isNotEqualTo(first);

    Files.delete(log);
    assertThatThrownBy(() -> FileIdentity.of(log)).isInstanceOf(NoSuchFileException.class);
  }
}
