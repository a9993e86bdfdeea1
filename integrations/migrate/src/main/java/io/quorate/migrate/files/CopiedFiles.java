package io.quorate.migrate.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The SSTables that earlier runs have copied completely. The file has a line for each: the id of
 * the target's table, a space, and the identity of the SSTable. A line that a crash has cut off
 * matches nothing, so its SSTable is copied again. Used by one thread.
 */
public final class CopiedFiles {
  private final Path file;
  private final Set<String> lines = new HashSet<>();

  /** Reads a file, if it exists. */
  public CopiedFiles(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
    }
  }

  public boolean contains(String tableId, CassandraFile sstable) {
    return lines.contains(tableId + " " + sstable.identity());
  }

  public void add(String tableId, List<CassandraFile> sstables) throws IOException {
    List<String> added =
        sstables.stream().map(each -> tableId + " " + each.identity()).filter(lines::add).toList();
    Files.write(file, added, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
