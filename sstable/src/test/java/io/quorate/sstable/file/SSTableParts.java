package io.quorate.sstable.file;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.row.ByteReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the parts of an SSTable, for tests that damage them. */
public final class SSTableParts {
  private SSTableParts() {}

  /** Returns the position of a named section. */
  public static long section(FileSystem files, Path path, String name) throws IOException {
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      return Sections.read(path, file).extent(name).position();
    }
  }

  /** Returns the position of the first page of the filter. */
  public static long filterPage(FileSystem files, Path path) throws IOException {
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      return ByteReader.longAt(Sections.read(path, file).content(Sections.FILTER), 1 + Long.BYTES);
    }
  }

  /** Returns the position of the page on a level of the index under which a block is. */
  public static long indexPage(FileSystem files, Path path, int level, int block)
      throws IOException {
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      Map<Integer, Long> positions = new HashMap<>();
      IndexCursor.Pages pages =
          (at, position, length) -> {
            positions.put(at, position);
            return StoredBlock.read(path, file, position, length);
          };
      new IndexCursor(Sections.read(path, file).content(Sections.INDEX), pages).moveTo(block);
      return Objects.requireNonNull(positions.get(level), "the index has pages on this level");
    }
  }

  /** Returns the positions of the two copies of the dictionary; none if the file has none. */
  public static List<Long> dictionaries(FileSystem files, Path path) throws IOException {
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      Sections sections = Sections.read(path, file);
      if (!sections.names().contains(Sections.DICTIONARY)) {
        return List.of();
      }
      byte[] section = sections.content(Sections.DICTIONARY);
      return List.of(0L, ByteReader.longAt(section, section.length - Long.BYTES));
    }
  }

  public static long footer(FileSystem files, Path path) throws IOException {
    return files.size(path) - Sections.FOOTER_BYTES;
  }
}
