package io.quorate.sstable.commitlog;

import io.quorate.environment.FileFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Events of the commit log that an operator must know. Called on any thread; must not block. By
 * default each event is logged.
 */
public interface CommitLogEvents {
  Logger LOG = LoggerFactory.getLogger(CommitLogEvents.class);

  /** Progress of the replay: called about once a second, and at the end. */
  default void commitLogReplayed(long bytes, long ofBytes, long records) {
    LOG.info(
        "replayed {} of {} MiB of the commit log: {} records", bytes >> 20, ofBytes >> 20, records);
  }

  /** A damaged part of the commit log was copied to the quarantine. The rest was replayed. */
  default void commitLogDamaged(Path segment, long position, long length, Path setAside) {
    LOG.error(
        "{} bytes at {} of {} are damaged; they were put aside in {}",
        length,
        position,
        segment,
        setAside);
  }

  /** A segment of the commit log is missing. The others were replayed. */
  default void commitLogSegmentMissing(Path segment, Path successor) {
    LOG.error(
        "{} is missing, but {} follows it: its writes are lost on this node", segment, successor);
  }

  /**
   * A record with a valid checksum cannot be read: another version or a bug has written it. It was
   * copied to the quarantine. The rest was replayed.
   */
  default void commitLogRecordUnreadable(
      Path segment, long position, String reason, Path setAside) {
    LOG.error(
        "the record at {} of {} cannot be applied ({}); it was put aside in {}",
        position,
        segment,
        reason,
        setAside);
  }

  /** A sync of the commit log has failed. Writes are refused until the node is restarted. */
  default void commitLogPoisoned(String reason) {
    LOG.error("the commit log takes no more writes until the node is restarted: {}", reason);
  }

  /** Writes are refused. Repeated once a minute while this lasts. */
  default void writesRefused(String reason) {
    LOG.warn("writes are refused: {}", reason);
  }

  /** Writes are accepted again. */
  default void writesAccepted() {
    LOG.info("writes are taken again");
  }

  /** Work in the background has failed. It will be repeated. */
  default void backgroundWorkFailed(String what, Exception failure) {
    if (failure instanceof IOException expected) {
      LOG.error("{} failed: {}", what, FileFailure.describe(expected));
    } else {
      LOG.error("{} failed", what, failure);
    }
  }
}
