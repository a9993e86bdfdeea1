package io.quorate.environment.encrypted;

import static io.quorate.environment.FileSystem.BLOCK_BYTES;
import static io.quorate.environment.encrypted.PageWriter.PAGE_BYTES;
import static io.quorate.environment.encrypted.PageWriter.STORED_PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.SimulatedFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * If this breaks, encrypted files lose synced bytes, return bytes that nobody wrote, or reveal
 * their content.
 */
class EncryptedFilesTest {
  private static final Path DIRECTORY = Path.of("/d");
  private static final Path FILE = DIRECTORY.resolve("f");
  private static final Path OTHER = DIRECTORY.resolve("g");

  private Randomness random;
  private String oldKey;
  private String newKey;
  private SimulatedFileSystem disk;
  private EncryptedFiles files;

  /** Each test has a seed of its own, because the JDK refuses a nonce that it has just seen. */
  @BeforeEach
  void createDisk(TestInfo test) throws IOException {
    random = new Random(test.getDisplayName().hashCode())::nextLong;
    oldKey = newKey();
    newKey = newKey();
    disk = new SimulatedFileSystem(random, "host");
    files = with(oldKey);
    disk.createDirectories(DIRECTORY);
  }

  private String newKey() {
    return Base64.getEncoder().encodeToString(random.secretBytes(32));
  }

  private EncryptedFiles with(String... keys) throws IOException {
    return new EncryptedFiles(disk, random, MasterKeys.parse("keys", String.join("\n", keys)));
  }

  /** Returns a copy in which a range reads as damaged. */
  private static byte[] damaged(byte[] content, int from, int to) {
    byte[] copy = content.clone();
    Arrays.fill(copy, from, to, ReadOnlyFile.FILLER);
    return copy;
  }

  private void overwrite(Path path, long position, byte[] bytes) throws IOException {
    try (StoredFile file = disk.open(path, Mode.READ_WRITE)) {
      file.write(ByteBuffer.wrap(bytes), position);
      file.sync();
    }
  }

  private byte[] stored(Path path, int position, int length) throws IOException {
    return Arrays.copyOfRange(disk.readAll(path), position, position + length);
  }

  /** Writes a log with frames of 100 bytes. */
  private byte[] writeLog(int frames) throws IOException {
    byte[] content = random.secretBytes(100 * frames);
    try (StoredFile log = files.createLog(FILE)) {
      for (int at = 0; at < content.length; at += 100) {
        log.write(ByteBuffer.wrap(content, at, 100), at);
      }
      log.sync();
    }
    disk.syncDirectory(DIRECTORY);
    return content;
  }

  @Test
  void anyRangeIsReadAsItWasWritten() throws IOException {
    for (int size : List.of(0, 1, 4095, 4096, 4097, 61_440, 700_001)) {
      for (boolean isLog : List.of(false, true)) {
        byte[] content = random.secretBytes(size);
        try (StoredFile file = isLog ? files.createLog(FILE) : files.open(FILE, Mode.CREATE)) {
          for (int at = 0; at < size; ) {
            int length = 1 + random.nextInt(at == 0 ? Math.min(size, 100) : size - at);
            file.write(ByteBuffer.wrap(content, at, length), at);
            at += length;
          }
          file.sync();
        }
        assertThat(files.readAll(FILE)).isEqualTo(content);
        assertRangesMatch(content);
        files.delete(FILE);
      }
    }
  }

  private void assertRangesMatch(byte[] content) throws IOException {
    try (StoredFile file = files.open(FILE, Mode.READ)) {
      for (int i = 0; i < 30 && content.length > 0; i++) {
        int from = random.nextInt(content.length);
        byte[] read = new byte[1 + random.nextInt(Math.min(70_000, content.length - from))];
        if (!file.readCached(read, read.length, from)) {
          file.readFully(ByteBuffer.wrap(read), from);
        }
        assertThat(read).isEqualTo(Arrays.copyOfRange(content, from, from + read.length));
      }
      assertThat(file.read(ByteBuffer.allocate(1), content.length)).isEqualTo(-1);
    }
  }

  @Test
  @Tag("soak")
  void aFlippedBitDamagesOnlyItsPage() throws IOException {
    byte[] content = random.secretBytes(3 * PAGE_BYTES + 10);
    files.replace(FILE, content);
    for (long bit = 0; bit < 8 * disk.size(FILE); bit += 61) {
      disk.flipBit(FILE, bit);
      int page = (int) Math.floorDiv(bit / 8 - FileHeader.BYTES, STORED_PAGE_BYTES);
      int end = Math.min(content.length, (page + 1) * PAGE_BYTES);
      assertThat(files.readAll(FILE))
          .isEqualTo(page < 0 ? content : damaged(content, page * PAGE_BYTES, end));
      disk.flipBit(FILE, bit);
    }
  }

  @Test
  void aFlippedBitDamagesOnlyItsFrame() throws IOException {
    byte[] content = writeLog(4);
    int frameBytes = 100 + FrameWriter.OVERHEAD_BYTES;
    for (int bit = 0; bit < 8 * 4 * frameBytes; bit++) {
      disk.flipBit(FILE, 8L * FileHeader.BYTES + bit);
      int from = bit / 8 / frameBytes * 100;
      assertThat(files.readAll(FILE)).startsWith(damaged(content, from, from + 100));
      disk.flipBit(FILE, 8L * FileHeader.BYTES + bit);
    }
  }

  @Test
  void aPageIsInvalidAtAnotherPlaceAndInAnotherFile() throws IOException {
    byte[] content = new byte[3 * PAGE_BYTES];
    files.replace(FILE, content);
    files.replace(OTHER, content);
    overwrite(
        FILE,
        FileHeader.BYTES + STORED_PAGE_BYTES,
        stored(FILE, FileHeader.BYTES, STORED_PAGE_BYTES));
    overwrite(FILE, FileHeader.BYTES, stored(OTHER, FileHeader.BYTES, STORED_PAGE_BYTES));
    assertThat(files.readAll(FILE)).isEqualTo(damaged(content, 0, 2 * PAGE_BYTES));
  }

  @Test
  void aFrameIsNotReadTwice() throws IOException {
    byte[] content = writeLog(3);
    int frameBytes = 100 + FrameWriter.OVERHEAD_BYTES;
    overwrite(FILE, FileHeader.BYTES + frameBytes, stored(FILE, FileHeader.BYTES, frameBytes));
    assertThat(files.readAll(FILE)).isEqualTo(damaged(content, 100, 200));
  }

  @Test
  void aTruncationBetweenPagesIsNoticed() throws IOException {
    files.replace(FILE, new byte[2 * PAGE_BYTES]);
    disk.cutOff(FILE, FileHeader.BYTES + STORED_PAGE_BYTES);
    assertThat(files.readAll(FILE)).hasSize(PAGE_BYTES + 1).endsWith(ReadOnlyFile.FILLER);
  }

  @Test
  void aFileWithoutAHeaderIsDamagedAndDoesNotLackAKey() throws IOException {
    files.replace(FILE, new byte[10]);
    disk.flipBit(FILE, 8 * 12);
    disk.flipBit(FILE, 8 * (BLOCK_BYTES + 12));
    assertThat(files.readAll(FILE)).containsOnly(ReadOnlyFile.FILLER);
  }

  @Test
  void aWrongKeyIsNotDamage() throws IOException {
    files.replace(FILE, new byte[10]);
    assertThatThrownBy(() -> with(newKey).readAll(FILE))
        .isInstanceOf(MissingKeyException.class)
        .hasMessage("/d/f needs the encryption key %s: add that key to keys", files.keyId(FILE));
  }

  /** A client could otherwise keep a node from starting, with a value that looks like a header. */
  @Test
  void anUnencryptedFileMayContainAForeignHeader() throws IOException {
    with(newKey).replace(OTHER, new byte[10]);
    byte[] content = disk.readAll(OTHER);
    Arrays.fill(content, 0, BLOCK_BYTES, (byte) 1);
    disk.replace(FILE, content);
    assertThat(files.lacksEncryption(FILE)).isTrue();
    assertThat(files.readAll(FILE)).isEqualTo(content);
    files.encrypt(FILE);
    assertThat(files.lacksEncryption(FILE)).isFalse();
    assertThat(files.readAll(FILE)).isEqualTo(content);
  }

  /** Appends to a log of fixed size as the commit log does. */
  private void append(StoredFile log, byte[] content, int from, int to) throws IOException {
    int start = from & -BLOCK_BYTES;
    ByteBuffer blocks = ByteBuffer.allocate((to - start + BLOCK_BYTES - 1) & -BLOCK_BYTES);
    log.writeLogBlocks(blocks.put(content, start, to - start).clear(), start, to - start);
  }

  private void reserve(int sizeBytes) throws IOException {
    try (StoredFile file = files.createLog(FILE)) {
      file.preallocate(sizeBytes);
      file.sync();
    }
    disk.syncDirectory(DIRECTORY);
  }

  @Test
  @Tag("soak")
  void aPowerLossKeepsTheSyncedBytesOfARecycledLog() throws IOException {
    int size = 400_000;
    reserve(size);
    for (int run = 0; run < 100; run++) {
      byte[] content = random.secretBytes(size);
      StoredFile log = files.overwriteLog(FILE, size);
      log.sync();
      int synced = 0;
      disk.losePowerAt(1 + random.nextInt(30));
      try {
        for (int at = 0; at < size; ) {
          int to = Math.min(size, at + 1 + random.nextInt(run % 10 == 0 ? size : 3_000));
          append(log, content, at, to);
          at = to;
          if (random.nextInt(2) == 0) {
            log.sync();
            synced = at;
          }
        }
        disk.losePower();
      } catch (PowerLoss expected) {
        // The log is read below.
      }
      byte[] read = files.readAll(FILE);
      assertThat(read).hasSize(size);
      for (int i = 0; i < size; i++) {
        boolean isLost = i >= synced && (read[i] == 0 || read[i] == ReadOnlyFile.FILLER);
        if (read[i] != content[i] && !isLost) {
          throw new AssertionError("run " + run + ": byte " + i + " is wrong; synced: " + synced);
        }
      }
    }
  }

  @Test
  void theUnusedPartOfALogHasZerosUnlessTheFileWasTruncated() throws IOException {
    reserve(20_000);
    // The second frame ends with its block.
    for (int length : List.of(10_000, BLOCK_BYTES - FrameWriter.OVERHEAD_BYTES)) {
      byte[] content = random.secretBytes(length);
      try (StoredFile log = files.overwriteLog(FILE, 20_000)) {
        append(log, content, 0, length);
      }
      assertThat(files.readAll(FILE)).isEqualTo(Arrays.copyOf(content, 20_000));
    }
    disk.cutOff(FILE, FileHeader.BYTES + 100);
    assertThat(files.size(FILE)).isZero();
  }

  /** With the same key and nonce, the same bytes would be stored in the same way. */
  @Test
  void bytesThatAreWrittenAgainGetAnotherKeyStream() throws IOException {
    int body = FileHeader.BYTES + FrameWriter.HEAD_BYTES;
    byte[] zeros = new byte[300_000];
    try (StoredFile log = files.createLog(FILE)) {
      disk.capacity(290_000);
      assertThatThrownBy(() -> log.write(ByteBuffer.wrap(zeros), 0))
          .isInstanceOf(DiskFullException.class);
      byte[] failed = stored(FILE, body, 16);
      log.truncate(0);
      log.write(ByteBuffer.wrap(zeros, 0, FrameWriter.MAX_LENGTH), 0);
      assertThat(failed).isNotEqualTo(new byte[16]).isNotEqualTo(stored(FILE, body, 16));
    }
    assertThat(files.readAll(FILE)).isEqualTo(new byte[FrameWriter.MAX_LENGTH]);

    for (int use = 0; use < 2; use++) {
      byte[] before = stored(FILE, body, 16);
      try (StoredFile log = files.overwriteLog(FILE, 20_000)) {
        append(log, zeros, 0, 100);
      }
      assertThat(stored(FILE, body, 16)).isNotEqualTo(before);
    }
  }

  @Test
  void aFullDiskLeavesNoFileWithoutAHeader() {
    disk.capacity(100);
    assertThatThrownBy(() -> files.createLog(FILE)).isInstanceOf(DiskFullException.class);
    assertThat(disk.files()).isEmpty();
  }

  @Test
  void aRotationChangesLinksAndOpenLogs() throws IOException {
    try (StoredFile log = files.createLog(FILE)) {
      disk.link(FILE, OTHER);
      log.write(ByteBuffer.wrap(new byte[] {1}), 0);
      files.useKeys(with(oldKey, newKey).keys());
      assertThat(files.rotate(FILE)).isTrue();
      assertThat(files.rotate(OTHER)).isFalse();
      log.write(ByteBuffer.wrap(new byte[] {2}), 1);
    }
    assertThat(with(newKey).readAll(OTHER)).containsExactly(1, 2);
    assertThatThrownBy(() -> with(oldKey).readAll(OTHER)).isInstanceOf(MissingKeyException.class);
  }

  @Test
  void aRotationSurvivesPowerLossesAlsoWithADamagedCopy() throws IOException {
    byte[] content = random.secretBytes(100);
    for (int run = 0; run < 300; run++) {
      files.replace(FILE, content);
      if (run % 3 < 2) {
        disk.flipBit(FILE, 8L * (run % 3 * BLOCK_BYTES + 40));
      }
      EncryptedFiles both = with(oldKey, newKey);
      for (boolean isDone = false; !isDone; ) {
        disk.losePowerAt(1 + random.nextInt(6));
        try {
          both.rotate(FILE);
          disk.losePower();
          isDone = true;
        } catch (PowerLoss expected) {
          assertThat(both.readAll(FILE)).isEqualTo(content);
        }
      }
      assertThat(with(newKey).readAll(FILE)).isEqualTo(content);
    }
  }

  @Test
  void badKeysAreRefusedAndNotShown() throws IOException {
    assertThat(with("# old", oldKey, "", " " + newKey + " ").keys().currentId())
        .isEqualTo(with(newKey).keys().currentId());
    assertThatThrownBy(() -> with(oldKey, newKey.substring(1)))
        .hasMessage(
            "line 2 of keys is not 32 bytes in Base64; 'openssl rand -base64 32' prints a key");
    assertThatThrownBy(() -> with("# none")).hasMessageStartingWith("keys has no encryption key");
  }
}
