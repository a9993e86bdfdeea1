package io.quorate.sstable.table;

import io.quorate.sstable.commitlog.CommitLogEvents;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Events of the storage engine that an operator must know. Called on any thread; must not block. By
 * default each event is logged.
 */
public interface StorageEvents extends CommitLogEvents {
  Logger LOG = LoggerFactory.getLogger(StorageEvents.class);

  /** An SSTable is damaged and was put aside. Reads that need it are refused on this node. */
  default void tableQuarantined(Path file, String reason) {
    LOG.error("{} was put aside, and reads of its rows are refused on this node: {}", file, reason);
  }

  /** A task was requested, or has become due. */
  default void taskBegan(StorageTask task) {
    LOG.debug("{} of table {}", task.kind(), task.tableId());
  }

  /** A memtable was written to SSTables. */
  default void flushed(UUID tableId, long writtenBytes) {
    LOG.debug("flushed {} bytes of table {}", writtenBytes, tableId);
  }

  /** A due compaction waits, because it needs more disk space than it may use. */
  default void compactionPostponed(Path table, long inputBytes, long usableBytes) {
    LOG.warn(
        "compacting {} waits for disk space: it would merge {} bytes, and may use {}",
        table,
        inputBytes,
        usableBytes);
  }

  /** A compaction of a table with {@code log_all} has ended, successful or not. */
  default void compactionEnded(Path table, String account) {
    LOG.info("compaction of {}: {}", table, account);
  }
}
