package io.quorate.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Subnet;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the {@link GoldenFiles} of a new release. */
@Tag("manual")
class WriteGoldenFilesTest {
  @Test
  void write(@TempDir Path directory) throws Exception {
    assertThat(GoldenFiles.OWN).as("the files of a release are never replaced").doesNotExist();
    Subnet subnet = Subnet.await(GoldenFiles.ADDRESSES);
    try {
      GoldenFiles.write(directory, subnet, GoldenFiles.OWN);
    } finally {
      subnet.release();
    }
  }
}
