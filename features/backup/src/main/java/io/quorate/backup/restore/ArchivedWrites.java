package io.quorate.backup.restore;

import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.backup.StoredBatch;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.MissingKeyException;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.lock.Intent;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.snapshot.WritesAfterSnapshot;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes of the restored tables in the archived logs of all nodes. It leaves out the writes
 * from before the last {@code TRUNCATE} of a table. It completes the logged batches and the
 * committed transactions that were in progress at the restored time, as the cluster has done
 * afterwards.
 *
 * <p>Used by the thread of an import.
 */
final class ArchivedWrites implements WritesAfterSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivedWrites.class);

  private final RestoreSource source;
  private final LogHistory history;
  private final ImportTargets targets;

  /** The epoch of the last truncation of each restored table. */
  private final Map<UUID, Long> truncations = new HashMap<>();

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
      tables.add(new Written(table.id(), name, targets.of(source.origin(), name)));
    }
    return tables;
  }

  @Override
  public long bytes() {
    return history.partsWithWrites().stream().mapToLong(Part::storedBytes).sum();
  }

  @Override
  public int read(StorageTask task, boolean skipDamaged, Sink sink) throws IOException {
    return new Reading(task, skipDamaged, sink).run();
  }

  /** Receives a mutation that a node has logged. */
  private interface Writes {
    void accept(UUID host, long micros, long epoch, UUID table, ByteBuffer bytes)
        throws IOException;
  }

  /** One call of {@link #read}. */
  private final class Reading {
    private final StorageTask task;
    private final boolean skipDamaged;
    private final Sink sink;
    private final Set<Part> damaged = new HashSet<>();
    private final ArchivedBatches batches = new ArchivedBatches(history.lastMicros());
    private final boolean hasTransactions = source.hasTransactions();
    private final ArchivedTransactions transactions =
        new ArchivedTransactions(truncations.keySet(), history.backupFence(), history.lastMicros());

    Reading(StorageTask task, boolean skipDamaged, Sink sink) {
      this.task = task;
      this.skipDamaged = skipDamaged;
      this.sink = sink;
    }

    int run() throws IOException {
      long certainMicros = hasTransactions ? transactions.earliestCut() : history.lastMicros();
      readAround(history.batchesMicros(), history.firstMicros() - 1, this::addBatch);
      for (Part part : history.partsWithWrites()) {
        read(part, 0, certainMicros, this::deliver);
        task.advance(part.storedBytes());
      }
      if (hasTransactions) {
        readEnd(certainMicros);
      }
      findLastBatches(certainMicros);
      for (StoredBatch batch : batches.inProgress()) {
        for (Mutation mutation : batch.mutations()) {
          complete(mutation, batch.epoch());
        }
      }
      for (Intent intent : transactions.committed()) {
        complete(mutation(ByteBuffer.wrap(intent.mutation())), intent.attempt().epoch());
      }
      return damaged.size();
    }

    /** Looks at the last seconds to choose the end of each log, and then delivers them. */
    private void readEnd(long afterMicros) throws IOException {
      List<Part> parts =
          history.partsWithWrites().stream()
              .filter(part -> part.untilMicros() > afterMicros)
              .toList();
      for (Part part : parts) {
        read(part, afterMicros, history.lastMicros(), this::addRegisters);
      }
      readAround(history.lastMicros(), aheadMicros(), this::addRegisters);
      for (Part part : parts) {
        read(part, afterMicros, history.lastMicros(), this::trace);
      }
      if (!transactions.chooseCuts()) {
        String problem = "the archive is missing part of a transaction at this time";
        if (!skipDamaged) {
          throw new IOException(problem + ": choose an earlier time");
        }
        LOG.warn("{}, so the restored rows may have half of it", problem);
      }
      for (Part part : parts) {
        read(part, afterMicros, transactions.cut(part.host()), this::deliver);
      }
    }

    private long aheadMicros() {
      return history.lastMicros() + RestoreSource.SKEW_MICROS;
    }

    private void findLastBatches(long afterMicros) throws IOException {
      readAround(afterMicros, aheadMicros(), this::addBatch);
      batches.forgetExplainedTraces();
      if (batches.needsTraces()) {
        readAround(
            history.lastMicros() - RestoreSource.SKEW_MICROS,
            history.lastMicros(),
            (host, micros, epoch, table, bytes) -> {
              if (isRestored(table, epoch)) {
                batches.trace(mutation(bytes));
              }
            });
      }
    }

    /** Reads a window of time that may reach before the backup, or beyond the restored time. */
    private void readAround(long afterMicros, long untilMicros, Writes writes) throws IOException {
      for (Part part : history.partsAround(afterMicros, untilMicros)) {
        try {
          readIntact(part, afterMicros, untilMicros, writes);
        } catch (CorruptFileException | MissingKeyException e) {
          // Only the key of a part from before the backup may have been retired.
          if (e instanceof MissingKeyException && part.untilMicros() >= history.firstMicros()) {
            throw e;
          }
          // Another backup or time is the way around such a part. Other nodes have these entries.
          LOG.warn("the restore does without a part of a log: {}", e.getMessage());
        }
      }
    }

    private void addBatch(UUID host, long micros, long epoch, UUID table, ByteBuffer bytes)
        throws IOException {
      if (table.equals(InternalTable.BATCH_LOG.id())) {
        batches.add(host, micros, mutation(bytes));
      }
    }

    private void addRegisters(UUID host, long micros, long epoch, UUID table, ByteBuffer bytes)
        throws IOException {
      if (table.equals(InternalTable.REGISTERS.id())) {
        transactions.addRegisters(host, micros, mutation(bytes));
      }
    }

    private void trace(UUID host, long micros, long epoch, UUID table, ByteBuffer bytes)
        throws IOException {
      if (table.equals(InternalTable.REGISTERS.id())) {
        transactions.traceRegisters(host, micros, mutation(bytes));
      } else if (history.metadata().transactions().tables().contains(table)) {
        transactions.traceRows(host, micros, mutation(bytes));
      }
    }

    private void read(Part part, long afterMicros, long untilMicros, Writes writes)
        throws IOException {
      try {
        readIntact(part, Math.max(afterMicros, history.firstMicros() - 1), untilMicros, writes);
      } catch (CorruptFileException e) {
        if (!skipDamaged) {
          throw e;
        }
        damaged.add(part);
      }
    }

    private void readIntact(Part part, long afterMicros, long untilMicros, Writes writes)
        throws IOException {
      task.failIfCancelled();
      history.read(
          part,
          afterMicros,
          untilMicros,
          new ArchivePart.Entries() {
            @Override
            public void write(long micros, long epoch, ByteBuffer bytes) throws IOException {
              UUID table =
                  new UUID(
                      bytes.getLong(Mutation.TABLE_OFFSET),
                      bytes.getLong(Mutation.TABLE_OFFSET + Long.BYTES));
              writes.accept(part.host(), micros, epoch, table, bytes);
            }
          });
    }

    private void deliver(UUID host, long micros, long epoch, UUID table, ByteBuffer bytes)
        throws IOException {
      if (epoch > history.metadata().epoch() && !skipDamaged) {
        // A node that gets the metadata in a Raft snapshot logs no changes.
        throw new IOException(
            "the archive is missing change %d of the metadata: choose an earlier time"
                .formatted(history.metadata().epoch() + 1));
      }
      if (isRestored(table, epoch)) {
        sink.accept(mutation(bytes));
      } else if (table.equals(InternalTable.BATCH_LOG.id())) {
        batches.add(host, micros, mutation(bytes));
      } else if (hasTransactions && micros <= transactions.earliestCut()) {
        addRegisters(host, micros, epoch, table, bytes);
      }
    }

    private void complete(Mutation mutation, long epoch) throws IOException {
      if (isRestored(mutation.tableId(), epoch)) {
        sink.accept(mutation);
      }
    }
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
