package io.quorate.sstable.compaction;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads and verifies all of an SSTable: data blocks, index, filter and statistics. */
final class VerifyJob extends CompactionJob {
  private final SSTable input;
  private @Nullable EntryCursor cursor;

  VerifyJob(Table table, SSTable input, StorageTask task) {
    super(table, List.of(input), task);
    this.input = input;
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    EntryCursor at = cursor;
    boolean found;
    if (at == null) {
      input.verifySections();
      at = input.scanCursor(this::read);
      cursor = at;
      found = at.seekAtOrAfter(RowKeys.LOWEST, 0);
    } else {
      found = at.next();
    }
    while (found && !pause.getAsBoolean()) {
      found = at.next();
    }
    return !found;
  }

  @Override
  void complete() {
    // Nothing changes.
  }

  @Override
  void abandon() {
    // There is nothing to undo.
  }

  @Override
  long spaceBytes() {
    return 0;
  }
}
