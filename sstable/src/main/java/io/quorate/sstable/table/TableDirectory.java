package io.quorate.sstable.table;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Creation and removal of a table's directory. The table exists as long as the directory has a
 * manifest. A directory without a manifest is one of these:
 *
 * <ul>
 *   <li>An interrupted creation: it has no SSTables.
 *   <li>An interrupted drop: the manifest was renamed to {@code DROPPED}, which is deleted last.
 *   <li>A table whose manifest was lost: it has SSTables and no {@code DROPPED}. It is never
 *       deleted.
 * </ul>
 */
public final class TableDirectory {
  private static final String DROPPED = "DROPPED";

  private TableDirectory() {}

  /** Marks the table as dropped, durably. */
  static void markDropped(FileSystem files, Path directory) throws IOException {
    Path manifest = directory.resolve(TableManifest.FILE_NAME);
    if (files.exists(manifest)) {
      files.rename(manifest, directory.resolve(DROPPED));
      files.syncDirectory(directory);
    }
  }

  /**
   * Returns whether the directory holds a table. Otherwise it can be removed.
   *
   * @throws IOException when the manifest of a table was lost
   */
  public static boolean isTable(FileSystem files, Path directory) throws IOException {
    Path manifest = directory.resolve(TableManifest.FILE_NAME);
    if (files.exists(manifest)) {
      return true;
    }
    List<String> names = files.list(directory);
    if (names.contains(DROPPED) || names.stream().noneMatch(name -> name.endsWith(".sst"))) {
      return false;
    }
    throw new CorruptFileException(manifest, "it is missing beside its SSTables");
  }

  /** Removes the files of a dropped table. The next start repeats what fails. */
  public static void remove(FileSystem files, Path directory) throws IOException {
    for (String name : files.list(directory)) {
      try {
        if (!name.equals(DROPPED)) {
          files.delete(directory.resolve(name));
        }
      } catch (NoSuchFileException _) {
        // A snapshot has released a replaced SSTable meanwhile, which deletes it.
      }
    }
    Path dropped = directory.resolve(DROPPED);
    if (files.exists(dropped)) {
      files.syncDirectory(directory);
      files.delete(dropped);
    }
    files.delete(directory);
  }
}
