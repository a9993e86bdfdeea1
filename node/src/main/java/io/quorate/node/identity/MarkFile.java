package io.quorate.node.identity;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.DiskMark;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of {@code data/MARKS}: the history of this node's disk, and the histories of its
 * peers as far as it has heard them. Immutable.
 *
 * <pre>
 * body := (host ID ' ' text of a {@link DiskHistory} '\n')*
 * </pre>
 */
public final class MarkFile {
  private static final Logger log = LoggerFactory.getLogger(MarkFile.class);
  private static final String FILE_NAME = "MARKS";
  private static final CheckedFile FORMAT =
      new CheckedFile("the marks of the disks", 0x514D_524B, 1);

  final SortedMap<UUID, DiskHistory> histories;

  MarkFile(Map<UUID, DiskHistory> histories) {
    this.histories = new TreeMap<>(histories);
  }

  /**
   * Reads the file at the start of a node, and stores it again: the last process may have ended in
   * the middle of a sync. Blocks.
   *
   * @param generation of this start. It counts seconds, so it exceeds the count of all marks
   * @param mayBeMissing true if the directory is new, or if release 0.4.0 has run last
   */
  public static MarkFile open(
      FileSystem files, Path directory, UUID hostId, long generation, boolean mayBeMissing)
      throws IOException {
    MarkFile opened = new MarkFile(Map.of());
    try {
      if (!mayBeMissing || files.exists(directory.resolve(FILE_NAME))) {
        opened = read(files, directory);
      }
    } catch (CorruptFileException | NoSuchFileException e) {
      log.error(
          "this node cannot check that its disk is the newest one: {}. It starts all the"
              + " same. If its data directory comes from an old copy, replace the node",
          FileFailure.describe(e));
      opened.histories.put(hostId, DiskHistory.unknownUpTo(generation));
    }
    if (files.exists(directory.resolve(StoredRefusal.ALL_BACK_FILE))) {
      opened.histories.keySet().removeIf(other -> !other.equals(hostId));
    }
    opened.store(files, directory);
    return opened;
  }

  /** Blocks. */
  public static MarkFile read(FileSystem files, Path directory) throws IOException {
    Map<UUID, DiskHistory> histories = new TreeMap<>();
    ByteBuffer body = FORMAT.read(files, directory.resolve(FILE_NAME));
    for (String line : StandardCharsets.UTF_8.decode(body).toString().lines().toList()) {
      String[] parts = line.split(" ", 2);
      histories.put(UUID.fromString(parts[0]), DiskHistory.parse(parts[1]));
    }
    return new MarkFile(histories);
  }

  /** Returns the count of the last mark of a node's disk; 0 if the file has none. */
  public long countOf(UUID hostId) {
    DiskMark last = histories.getOrDefault(hostId, DiskHistory.EMPTY).last();
    return last == null ? 0 : last.count();
  }

  /** Replaces the file. Blocks. */
  void store(FileSystem files, Path directory) throws IOException {
    StringBuilder text = new StringBuilder();
    histories.forEach((hostId, history) -> text.append(hostId + " " + history.text() + "\n"));
    FORMAT.write(
        files, directory.resolve(FILE_NAME), StandardCharsets.UTF_8.encode(text.toString()));
  }
}
