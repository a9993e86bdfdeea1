package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** If this breaks, an operator learns of a limit from an outage, or is warned without a reason. */
class MachineCheckTest {
  private static MachineCheck check(String yaml, long heapMebibytes, long memoryMebibytes) {
    Machine machine = new Machine(heapMebibytes << 20, memoryMebibytes << 20, 2);
    return new MachineCheck(ConfigFile.parse("test", yaml, Path.of("/srv"), machine), machine);
  }

  @Test
  void aSmallMachineWithTheDefaultsGetsNoWarning() {
    MachineCheck check = check("", 512, 1024);
    assertThat(check.memory()).isEmpty();
    assertThat(check.openFiles(65_536)).isEmpty();
    assertThat(check.freeSpace(10L << 30)).isEmpty();
    assertThat(check.fileSystem("ext4")).isEmpty();
  }

  @Test
  void theHeapAndTheBlockCacheMustFitIntoTheMemory() {
    assertThat(check("", 1024, 1024).memory().orElseThrow())
        .contains("it has 1024 MiB for a heap of 1024 MiB", "lower QUORATE_HEAP");
    assertThat(check("block_cache_bytes: 1073741824", 512, 1024).memory().orElseThrow())
        .contains("a block cache of 1024 MiB");
  }

  @Test
  void eachWarningSaysWhatToChange() {
    MachineCheck check = check("", 512, 1024);
    assertThat(check.openFiles(4096).orElseThrow()).contains("is 4096", "LimitNOFILE");
    assertThat(check.freeSpace(100 << 20).orElseThrow()).contains("/srv/data has only 100 MiB");
    assertThat(check.fileSystem("tmpfs").orElseThrow()).contains("deletes all data", "local disk");
    assertThat(check.fileSystem("nfs4").orElseThrow()).contains("network", "local disk");
  }
}
