package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a volume from a snapshot starts beside its source, as the same node. */
class DiskSerialsTest {
  @TempDir Path sys;

  private void write(String name, String text) throws IOException {
    Files.createDirectories(sys.resolve(name).getParent());
    Files.writeString(sys.resolve(name), text);
  }

  private void link(String name, String target) throws IOException {
    Files.createDirectories(sys.resolve(name).getParent());
    Files.createSymbolicLink(sys.resolve(name), sys.resolve(target));
  }

  @Test
  void partitionsAndLogicalVolumesHaveTheSerialsOfTheirDisks() throws IOException {
    write("nvme0n1/wwid", "eui.01\n");
    write("nvme0n1/p1/partition", "1\n");
    write("sda/device/wwid", "t10.ATA   02\n");
    link("dm-0/slaves/p1", "nvme0n1/p1");
    link("dm-0/slaves/sda", "sda");
    link("block/259:257", "nvme0n1/p1");
    link("block/253:0", "dm-0");

    assertThat(DiskSerials.of(sys.resolve("block"), 0x110301)).isEqualTo("eui.01");
    assertThat(DiskSerials.of(sys.resolve("block"), 0xFD00)).isEqualTo("eui.01,t10.ATA02");
    assertThat(DiskSerials.of(sys.resolve("block"), 42)).isEmpty();
  }
}
