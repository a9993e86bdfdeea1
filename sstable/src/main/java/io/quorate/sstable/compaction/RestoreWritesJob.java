package io.quorate.sstable.compaction;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tries again to write an SSTable for writes that a flush has set aside. Afterwards their tokens
 * can be read again. If an operator has removed the file, its tokens count as damaged.
 */
final class RestoreWritesJob extends CompactionJob {
  private final TableFiles files;
  private final long number;
  private final SSTableSeries out;
  private @Nullable PartitionCopy copy;

  RestoreWritesJob(TableFiles files, Table table, long number, StorageTask task) {
    super(table, List.of(), task);
    this.files = files;
    this.number = number;
    this.out = files.newTables(table);
    out.omitIndexes(); // they are built afterwards
  }

  @Override
  List<Long> fileNumbers() {
    return List.of(number);
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    if (copy == null) {
      if (!files.quarantined().findWrites(table, number)) {
        return true;
      }
      Memtable memtable = new Memtable();
      try {
        files.quarantined().readWrites(table, number).forEach(memtable::put);
      } catch (CorruptFileException e) {
        throw new UncheckedIOException(e); // like a bug, it stays until an operator acts
      }
      memtable.freeze();
      files.unrepaired().add(table.id(), memtable.minTimestampMicros());
      copy = new PartitionCopy(List.of(memtable.scanCursor()), out, _ -> true);
    }
    return copy.copy(pause);
  }

  @Override
  void complete() throws IOException {
    if (copy == null) {
      return;
    }
    List<SSTable> added = out.finish();
    if (table.salvage(generation, null, number, added, List.of())) {
      writtenBytes = added.stream().mapToLong(SSTable::fileBytes).sum();
      files.quarantined().deleteWrites(table, number);
    } else {
      files.discard(added);
    }
  }

  @Override
  void abandon() throws IOException {
    out.abandon();
  }

  @Override
  boolean isUrgent() {
    return true;
  }
}
