package io.quorate.sstable.table;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The epoch of the last truncation of each table on this node, in a {@link CheckedFile}. It is not
 * stored with the table: when a table is restored from a snapshot because it was truncated by
 * mistake, the old truncation must not be repeated.
 *
 * <pre>
 * body := count u32 | (tableId 16 bytes | epoch i64)*
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class Truncations {
  private static final String FILE_NAME = "TRUNCATIONS";
  private static final CheckedFile FORMAT =
      new CheckedFile("a list of truncations", 0x5154_524E, 1);

  private final FileSystem files;
  private final Path path;
  private final Map<UUID, Long> epochs = new TreeMap<>();

  /** Reads the file in a directory. Without the file, no table was truncated. */
  public Truncations(FileSystem files, Path directory) throws IOException {
    this.files = files;
    this.path = directory.resolve(FILE_NAME);
    if (files.exists(path)) {
      ByteReader in = ByteReader.of(FORMAT.read(files, path));
      for (int left = in.readInt(); left > 0; left--) {
        epochs.put(in.readUuid(), in.readLong());
      }
    }
  }

  /** The epoch of the last truncation of a table; 0 when there was none. */
  public synchronized long epochOf(UUID table) {
    return epochs.getOrDefault(table, 0L);
  }

  /** Stores a truncation durably. */
  public synchronized void note(UUID table, long epoch) throws IOException {
    Map<UUID, Long> next = new TreeMap<>(epochs);
    next.put(table, epoch);
    store(next);
    epochs.put(table, epoch);
  }

  /** Forgets a dropped table. The file changes with the next truncation. */
  public synchronized void forget(UUID table) {
    epochs.remove(table);
  }

  private void store(Map<UUID, Long> next) throws IOException {
    ByteWriter out = new ByteWriter(64);
    out.putInt(next.size());
    next.forEach((table, epoch) -> {
      out.putUuid(table);
      out.putLong(epoch);
    });
    FORMAT.write(files, path, out.buffer());
  }
}
