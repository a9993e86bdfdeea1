package io.quorate.sstable;

import io.quorate.environment.FileSystem;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Partitioner;
import java.io.IOException;
import java.nio.file.Path;

/** Reads one SSTable without an engine, for tools. It changes no file. */
public final class OfflineScan {
  /** Uses the entries of the SSTable. The cursor is valid until the call returns. */
  public interface EntryReader {
    void read(EntryCursor entries) throws IOException;
  }

  private OfflineScan() {}

  /**
   * Opens an SSTable, passes a cursor that can only move forward to a reader, and closes the file.
   *
   * @throws IOException also if the file is damaged
   */
  public static void read(FileSystem files, Path path, Partitioner partitioner, EntryReader reader)
      throws IOException {
    SSTable sstable =
        SSTable.openForeign(files.open(path, FileSystem.Mode.READ), path, partitioner);
    try {
      reader.read(sstable.scanCursor(_ -> {}));
    } finally {
      sstable.release();
    }
  }
}
