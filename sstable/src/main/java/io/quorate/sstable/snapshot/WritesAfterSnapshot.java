package io.quorate.sstable.snapshot;

import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * The writes that were made after a snapshot, for a restore to a point in time. They are imported
 * together with the snapshot, so a table never has a row without the tombstone that deletes it.
 * Called on a background thread.
 */
public interface WritesAfterSnapshot {
  /**
   * A table that gets later writes. The snapshot need not have it.
   *
   * @param sourceId the id of the table in the mutations
   */
  record Written(UUID sourceId, String name, SnapshotImport.Target target) {}

  /** Receives mutations, in any order and any number of times. */
  interface Sink {
    void accept(Mutation mutation) throws IOException;
  }

  /**
   * @throws IOException when a table cannot take its rows, with the reason
   */
  List<Written> tables() throws IOException;

  /** Returns the amount by which {@link #read} advances its task. */
  long bytes();

  /**
   * Delivers the mutations of the tables.
   *
   * @param skipDamaged whether to continue without damaged objects
   * @return the number of damaged objects
   */
  int read(StorageTask task, boolean skipDamaged, Sink sink) throws IOException;
}
