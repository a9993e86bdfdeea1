package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Randomness;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.SimulatedFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this fails, an encrypted member forgets entries, or takes damage for an interrupted write. */
class EncryptedLogTest {
  private static final Path DIRECTORY = Path.of("/raft");
  private static final List<PeerId> VOTERS = List.of(new PeerId("n1"));
  private static final int HEADER_BYTES = 2 * FileSystem.BLOCK_BYTES;

  private final Randomness random = new SplittableRandom(1)::nextLong;
  private final SimulatedFileSystem disk = new SimulatedFileSystem(random, "host");
  private final FileSystem files;
  private final List<Entry> acknowledged = new ArrayList<>();

  EncryptedLogTest() throws IOException {
    String key = Base64.getEncoder().encodeToString(random.secretBytes(32));
    files = new EncryptedFiles(disk, random, MasterKeys.parse("test", key));
  }

  private LogRecovery read() throws IOException {
    return LogRecovery.read(files, DIRECTORY, VOTERS);
  }

  private void append(DurableLog log, int bytes) throws IOException {
    Entry entry = new Entry(1, acknowledged.size() + 1, random.secretBytes(bytes));
    log.append(null, null, List.of(entry));
    acknowledged.add(entry);
  }

  @Test
  @Tag("soak")
  void acknowledgedEntriesSurvivePowerLosses() throws IOException {
    append(new DurableLog(files, DIRECTORY, 4096, read()), 1);
    for (int run = 0; run < 100; run++) {
      disk.losePowerAt(1 + random.nextInt(20));
      assertThatThrownBy(
              () -> {
                LogRecovery recovery = read();
                assertThat(recovery.entries()).startsWith(acknowledged.toArray(Entry[]::new));
                DurableLog log = new DurableLog(files, DIRECTORY, 4096, recovery);
                while (true) {
                  append(log, random.nextInt(10) == 0 ? 20_000 : 500);
                }
              })
          .isInstanceOf(PowerLoss.class);
    }
    assertThat(acknowledged).hasSizeGreaterThan(100);
  }

  @Test
  void theLogContinuesAfterAFullDisk() throws IOException {
    DurableLog log = new DurableLog(files, DIRECTORY, 1 << 20, read());
    disk.capacity(400_000);
    assertThatThrownBy(() -> append(log, 600_000)).isInstanceOf(DiskFullException.class);
    append(log, 100);
    disk.losePower();
    assertThat(read().entries()).isEqualTo(acknowledged);
  }

  @Test
  void damageIsNotTakenForAnInterruptedWrite() throws IOException {
    DurableLog log = new DurableLog(files, DIRECTORY, 4096, read());
    for (int i = 0; i < 3; i++) {
      append(log, 100);
    }
    Path segment = DurableLog.segmentPath(DIRECTORY, 1);
    disk.flipBit(segment, 8 * (HEADER_BYTES + 200));
    assertThatThrownBy(this::read).isInstanceOf(LogCorruption.class);

    try (StoredFile file = disk.open(segment, FileSystem.Mode.READ_WRITE)) {
      file.write(ByteBuffer.allocate(HEADER_BYTES), 0);
    }
    assertThatThrownBy(this::read).hasMessageContaining("damaged header");
  }
}
