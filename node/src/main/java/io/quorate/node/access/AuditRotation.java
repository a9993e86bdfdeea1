package io.quorate.node.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.steps.IrreversibleStep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The predecessors of an audit file. A full {@code x.log} is renamed to {@code x.log.1}, and so on.
 * {@code x.log.8} is then merged into {@code x.log.9}, in which the {@linkplain AuditEvent#source
 * sources} of events have equal shares. Only a source above its share loses lines, the oldest
 * first.
 *
 * <p>Example: a file holds 50 MB. The two files have 1 MB of anna, 30 MB of ben and 69 MB of eve.
 * Anna keeps all her lines, and ben and eve keep 24.5 MB each.
 *
 * <p>A crash during a merge can double lines, but loses none. Safe for concurrent use.
 */
final class AuditRotation {
  private static final Logger log = LoggerFactory.getLogger(AuditRotation.class);
  private static final int OLDEST = 9;
  private static final int BUFFER_BYTES = 64 << 10;

  /** Further sources have one share together. */
  private static final int MAX_SOURCES = 10_000;

  private final FileSystem files;
  private final Executor thread;
  private final Path path;
  private final long maxFileBytes;

  private interface LineVisitor {
    void visit(String line) throws IOException;
  }

  /**
   * @param maxBytes the size of the file and its predecessors together
   */
  AuditRotation(Environment environment, Path path, long maxBytes) {
    this.files = environment.files();
    this.thread = environment.background().serial("audit-rotation");
    this.path = path;
    this.maxFileBytes = maxBytes / (OLDEST + 1);
  }

  long maxFileBytes() {
    return maxFileBytes;
  }

  /** Moves the full file away. Blocks. */
  synchronized void rotate() throws IOException {
    merge(); // unless the last rotation has done it
    for (int age = OLDEST - 1; age > 0; age--) {
      if (files.exists(withAge(age - 1))) {
        files.rename(withAge(age - 1), withAge(age));
      }
    }
    thread.execute(() -> {
      try {
        merge();
      } catch (IOException e) {
        log.warn(
            "the next rotation merges the audit files again: {}. Check the disk",
            FileFailure.describe(e));
      }
    });
  }

  private Path withAge(int age) {
    return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
  }

  private synchronized void merge() throws IOException {
    if (!files.exists(withAge(OLDEST - 1))) {
      return;
    }
    IrreversibleStep.OLDEST_AUDIT_FILE.reachedIf(() -> files.exists(withAge(OLDEST)));
    Map<String, Long> bytesOfSources = new HashMap<>();
    forEachLine(line -> {
      String source = AuditEvent.source(line);
      boolean hasRoom = bytesOfSources.size() < MAX_SOURCES || bytesOfSources.containsKey(source);
      bytesOfSources.merge(hasRoom ? source : "", (long) line.length(), Long::sum);
    });
    Path staged = path.resolveSibling(path.getFileName() + ".new");
    files.deleteIfExists(staged);
    try {
      writeShares(staged, bytesOfSources);
      files.rename(staged, withAge(OLDEST));
    } finally {
      files.deleteIfExists(staged);
    }
    files.syncDirectory(Objects.requireNonNull(path.getParent()));
    files.delete(withAge(OLDEST - 1));
  }

  private void writeShares(Path target, Map<String, Long> unreadBytes) throws IOException {
    long shareBytes = shareBytes(unreadBytes.values().stream().sorted().toList());
    try (StoredFile file = files.open(target, FileSystem.Mode.CREATE)) {
      StringBuilder kept = new StringBuilder();
      forEachLine(line -> {
        String source = AuditEvent.source(line);
        long laterBytes =
            unreadBytes.merge(
                unreadBytes.containsKey(source) ? source : "", (long) -line.length(), Long::sum);
        if (line.length() + laterBytes <= shareBytes
            && kept.append(line).length() >= BUFFER_BYTES) {
          append(kept, file);
        }
      });
      append(kept, file);
      file.sync();
    }
  }

  /** Returns the largest share with which all sources fit into one file. */
  private long shareBytes(List<Long> ascendingBytes) {
    long freeBytes = maxFileBytes;
    for (int i = 0; i < ascendingBytes.size(); i++) {
      long shareBytes = freeBytes / (ascendingBytes.size() - i);
      if (ascendingBytes.get(i) > shareBytes) {
        return shareBytes;
      }
      freeBytes -= ascendingBytes.get(i);
    }
    return maxFileBytes;
  }

  private static void append(StringBuilder lines, StoredFile file) throws IOException {
    file.write(ByteBuffer.wrap(lines.toString().getBytes(ISO_8859_1)), file.size());
    lines.setLength(0);
  }

  /** Visits the lines of the two oldest files, with their line feeds, and a char for each byte. */
  private void forEachLine(LineVisitor visitor) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (int age = files.exists(withAge(OLDEST)) ? OLDEST : OLDEST - 1; age >= OLDEST - 1; age--) {
      try (StoredFile file = files.open(withAge(age), FileSystem.Mode.READ)) {
        String rest = "";
        for (long at = 0; file.read(buffer.clear(), at) > 0; at += buffer.position()) {
          String text = rest + new String(buffer.array(), 0, buffer.position(), ISO_8859_1);
          int begin = 0;
          for (int end; (end = text.indexOf('\n', begin) + 1) > 0; begin = end) {
            visitor.visit(text.substring(begin, end));
          }
          rest = text.substring(begin);
        }
      }
    }
  }
}
