package io.quorate.sstable.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, replicas do not compare all rows that one of them may lack. */
class UnrepairedTimestampsTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final UUID TABLE = new UUID(0, 1);
  private static final UUID OTHER = new UUID(0, 2);

  private final SimulatedFileSystem files =
      new SimulatedFileSystem(new SimulatedWorld(1).random(), "node");

  @Test
  void aReportCountsUntilItIsAcknowledgedAlsoAfterARestart() throws IOException {
    files.createDirectories(DIRECTORY);
    UnrepairedTimestamps unrepaired = new UnrepairedTimestamps(files, DIRECTORY);
    assertThat(unrepaired.report()).isEmpty();
    unrepaired.add(TABLE, 100);
    unrepaired.add(TABLE, 40);
    unrepaired.add(TABLE, 170);
    assertThat(unrepaired.report()).isEqualTo(Map.of(TABLE, 40L));
    unrepaired.add(TABLE, 251);
    unrepaired.add(OTHER, 7);

    files.losePower();
    UnrepairedTimestamps afterwards = new UnrepairedTimestamps(files, DIRECTORY);
    assertThat(afterwards.report()).isEqualTo(Map.of(TABLE, 40L, OTHER, 7L));
    afterwards.add(TABLE, 300);
    afterwards.acknowledge();
    assertThat(afterwards.report()).isEqualTo(Map.of(TABLE, 300L));
  }
}
