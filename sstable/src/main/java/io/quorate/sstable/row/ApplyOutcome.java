package io.quorate.sstable.row;

import java.util.UUID;

/**
 * The outcome of a write. It is a value, unlike an {@link io.quorate.environment.Callback}, because
 * one outcome is the answer to all writes that the commit log has written together. Success is a
 * constant, so that a write allocates nothing for it.
 */
public sealed interface ApplyOutcome {
  /** The write succeeded and is as durable as requested. */
  ApplyOutcome APPLIED = new Applied();

  /** The write succeeded and is as durable as requested. */
  record Applied() implements ApplyOutcome {}

  /** The table does not exist. Nothing was changed. */
  record UnknownTable(UUID tableId) implements ApplyOutcome {}

  /** The write was planned before the last truncation of the table. Nothing was changed. */
  record Truncated(UUID tableId, long truncatedAt) implements ApplyOutcome {}

  /** The mutation is larger than the commit log allows. Nothing was changed. */
  record TooLarge(int sizeBytes, int limitBytes) implements ApplyOutcome {}

  /** Too many writes are waiting. Nothing was changed; the write can be repeated. */
  record Overloaded(String reason) implements ApplyOutcome {}

  /**
   * The disk is full or has failed, and writes are refused. It is unknown whether this write
   * survives. Reads may return it.
   */
  record Unavailable(String reason) implements ApplyOutcome {}
}
