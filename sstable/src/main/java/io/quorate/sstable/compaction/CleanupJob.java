package io.quorate.sstable.compaction;

import io.quorate.sstable.file.NewFile;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableSlice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces SSTables by their {@linkplain SSTableSlice slices} with the tokens that this node owns.
 * An SSTable without such tokens is just deleted.
 */
final class CleanupJob extends CompactionJob {
  private final TableFiles files;
  private final List<TokenRange> owned;

  /** The inputs whose slices are not complete. */
  private final ArrayDeque<SSTable> left;

  /** The complete slices, until the table has them. */
  private final List<SSTable> written = new ArrayList<>();

  private @Nullable Output output;

  /** The slice that is being written. */
  private record Output(long number, NewFile file, SSTableSlice slice) {}

  /**
   * @param owned ranges that do not overlap
   */
  CleanupJob(
      TableFiles files,
      Table table,
      List<SSTable> inputs,
      List<TokenRange> owned,
      StorageTask task) {
    super(table, inputs, task);
    this.files = files;
    this.owned = owned;
    this.left = new ArrayDeque<>(inputs);
  }

  @Override
  List<Long> currentFileNumbers() {
    return List.of(left.element().number());
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    SSTable input = left.element();
    if (output == null && input.hasEntriesIn(owned)) {
      long number = files.numbers().next();
      NewFile file = files.newFile(table, number);
      output = new Output(number, file, files.slice(table, input, owned, file, this::read));
    }
    if (output != null) {
      while (!output.slice.step()) {
        if (pause.getAsBoolean()) {
          return false;
        }
      }
      written.add(files.finish(output.file, table, output.number, input.level()));
      output = null;
    }
    left.remove();
    return left.isEmpty();
  }

  @Override
  void complete() throws IOException {
    replace(files, inputs, written);
  }

  @Override
  void abandon() throws IOException {
    files.discard(written);
    written.clear();
    if (output != null) {
      output.file.abandon();
    }
  }

  @Override
  long spaceBytes() {
    if (owned.isEmpty()) {
      return 0;
    }
    long pinnedBytes =
        inputs.stream().filter(files.pinned()::contains).mapToLong(this::ownedBytes).sum();
    return inputs.stream().mapToLong(this::ownedBytes).sum()
        + files.lastSpace().marginBytes(pinnedBytes);
  }

  private long ownedBytes(SSTable input) {
    return input.bytesIn(owned);
  }
}
