package io.quorate.sstable.file;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.file.Path;

/** Finds the parts of an SSTable, for tests that damage them. */
public final class SSTableParts {
  private SSTableParts() {}

  /** Returns the position of a named section. */
  public static long section(FileSystem files, Path path, String name) throws IOException {
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      return Sections.read(path, file).extent(name).position();
    }
  }

  public static long footer(FileSystem files, Path path) throws IOException {
    return files.size(path) - Sections.FOOTER_BYTES;
  }
}
