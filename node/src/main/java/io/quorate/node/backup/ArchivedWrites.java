package io.quorate.node.backup;

import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.CorruptFileException;
import io.quorate.metadata.InternalTable;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.backup.ArchivedLogs.Part;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.maintenance.LaterWrites;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The writes of the restored tables in the archived logs of all nodes. It leaves out the writes
 * from before the last {@code TRUNCATE} of a table. It completes the logged batches that were in
 * progress at the restored time, as the cluster has done afterwards.
 *
 * <p>Used by the thread of an import.
 */
final class ArchivedWrites implements LaterWrites {
  private final RestoreSource source;
  private final LogHistory history;
  private final ImportTargets targets;

  /** The epoch of the last truncation of each restored table. */
  private final Map<UUID, Long> truncations = new HashMap<>();

  /** An entry in the batch log of a node. */
  private record Batch(UUID host, long token) {}

  ArchivedWrites(RestoreSource source, LogHistory history, ImportTargets targets) {
    this.source = source;
    this.history = history;
    this.targets = targets;
    source
        .tables()
        .forEach(table -> truncations.put(table.id(), history.metadata().truncatedAt(table)));
  }

  @Override
  public List<Written> tables() throws IOException {
    List<Written> tables = new ArrayList<>();
    for (TableMetadata table : source.tables()) {
      String name = table.toString();
      tables.add(
          new Written(
              table.id(),
              name,
              targets.of(source.origin(), name),
              history.metadata().lifetimeLimitSeconds(table)));
    }
    return tables;
  }

  @Override
  public long bytes() {
    return history.partsWithWrites().stream().mapToLong(Part::storedBytes).sum();
  }

  @Override
  public int read(StorageTask task, boolean skipDamaged, Sink sink) throws IOException {
    Map<Batch, BatchLog.Stored> inProgress = new LinkedHashMap<>();
    int damaged = 0;
    for (Part part : history.partsWithWrites()) {
      task.failIfCancelled();
      try {
        read(part, skipDamaged, inProgress, sink);
      } catch (CorruptFileException e) {
        if (!skipDamaged) {
          throw e;
        }
        damaged++;
      }
      task.advance(part.storedBytes());
    }
    for (BatchLog.Stored batch : inProgress.values()) {
      for (Mutation mutation : batch.mutations()) {
        if (isRestored(mutation.tableId(), batch.epoch())) {
          sink.accept(mutation);
        }
      }
    }
    return damaged;
  }

  private void read(
      Part part, boolean skipDamaged, Map<Batch, BatchLog.Stored> inProgress, Sink sink)
      throws IOException {
    history.read(
        part,
        new ArchivePart.Entries() {
          @Override
          public void write(long epoch, ByteBuffer bytes) throws IOException {
            if (epoch > history.metadata().epoch() && !skipDamaged) {
              // A node that gets the metadata in a Raft snapshot logs no changes.
              throw new IOException(
                  "the archive lacks change %d of the metadata: choose an earlier time"
                      .formatted(history.metadata().epoch() + 1));
            }
            UUID table =
                new UUID(
                    bytes.getLong(Mutation.TABLE_OFFSET),
                    bytes.getLong(Mutation.TABLE_OFFSET + Long.BYTES));
            if (isRestored(table, epoch)) {
              sink.accept(mutation(bytes));
            } else if (table.equals(InternalTable.BATCH_LOG.id())) {
              Mutation entry = mutation(bytes);
              inProgress.compute(
                  new Batch(part.host(), entry.token()), (batch, before) -> BatchLog.stored(entry));
            }
          }
        });
  }

  private boolean isRestored(UUID table, long epoch) {
    Long truncatedAt = truncations.get(table);
    return truncatedAt != null && epoch >= truncatedAt;
  }

  private static Mutation mutation(ByteBuffer bytes) throws IOException {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    try {
      return Mutation.parse(copy);
    } catch (MalformedException e) {
      throw new IOException("an archived write cannot be read: " + e.getMessage(), e);
    }
  }
}
