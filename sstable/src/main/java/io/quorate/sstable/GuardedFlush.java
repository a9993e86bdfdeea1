package io.quorate.sstable;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.BugReports;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One part of a {@link FlushJob}, which also ends if a bug prevents a partition from being written.
 * Otherwise the memtable would fill the memory and hold the commit log, and again after each start.
 * After an unexpected exception, the flush begins again:
 *
 * <ol>
 *   <li>without secondary indexes, and partition by partition;
 *   <li>without the partition at which it has failed, and the one before, whose end may have been
 *       the cause;
 *   <li>after many such failures, without any partition.
 * </ol>
 *
 * <p>The writes of the partitions that were left out go to the {@code Quarantine}, and so do those
 * that the memtable has {@linkplain Memtable#reject rejected}. Reads of their tokens are refused,
 * and their tombstones are kept, until a compaction has restored the writes.
 *
 * <p>Runs on one background thread at a time.
 */
final class GuardedFlush {
  /** Up to this number of tokens, each gets a file of its own, so that it can return alone. */
  private static final int MAX_FILES = 32;

  private final TableFiles files;
  private final Table table;
  private final TokenRange range;
  private final Supplier<SSTableSeries> output;

  /** Empty when the part is written. */
  private List<Memtable> memtables;

  /** The tokens that are left out. */
  private final SortedSet<Long> leftOut = new TreeSet<>();

  /** The last two tokens that the present copy has begun. */
  private final ArrayDeque<Long> suspects = new ArrayDeque<>();

  private int rowsLeft;
  private boolean hasFailed;
  private boolean leavesOutAll;

  private @Nullable Copy copy;
  private List<SSTable> flushed = List.of();
  private final List<TableManifest.Listed> setAside = new ArrayList<>();

  private record Copy(PartitionCopy rows, SSTableSeries out) {}

  GuardedFlush(
      TableFiles files,
      Table table,
      List<Memtable> memtables,
      TokenRange range,
      Supplier<SSTableSeries> output) {
    this.files = files;
    this.table = table;
    this.memtables = memtables;
    this.range = range;
    this.output = output;
  }

  /**
   * Continues to write. After an error of the disk, the part must be discarded.
   *
   * @param rows the most rows of this step
   * @param bytes the step ends when it has written this much
   * @return whether the files are complete and durable
   */
  boolean step(int rows, int bytes) throws IOException {
    if (!leavesOutAll) {
      Copy begun = copy == null ? begin() : copy;
      rowsLeft = rows;
      long end = begun.out.openBytes() + bytes;
      try {
        if (!begun.rows.copy(() -> --rowsLeft == 0 || begun.out.openBytes() >= end)) {
          return false;
        }
        flushed = begun.out.finish();
        copy = null;
      } catch (RuntimeException bug) {
        discard();
        failed(bug);
        return false;
      }
    }
    setWritesAside();
    memtables = List.of();
    return true;
  }

  private Copy begin() {
    SSTableSeries out = output.get();
    if (hasFailed) {
      out.omitIndexes();
    }
    suspects.clear();
    List<EntryCursor> sources = memtables.stream().map(Memtable::scanCursor).toList();
    PartitionCopy rows =
        new PartitionCopy(sources, out, hasFailed ? this::beginsPartition : _ -> true);
    rows.limitTo(range);
    long leastMicros = memtables.stream().mapToLong(Memtable::minTimestampMicros).min().orElse(0);
    rows.erase(files.erasedCells(table.id()).since(leastMicros));
    copy = new Copy(rows, out);
    return copy;
  }

  private boolean beginsPartition(long token) {
    if (leftOut.contains(token)) {
      return false;
    }
    if (suspects.size() == 2) {
      suspects.removeFirst();
    }
    suspects.addLast(token);
    return true;
  }

  private void failed(RuntimeException bug) {
    if (hasFailed) {
      leftOut.addAll(suspects);
      leavesOutAll = suspects.isEmpty() || leftOut.size() > MAX_FILES;
    }
    hasFailed = true;
    files
        .bugs()
        .report(new SetAsideWork(table.id(), null, "a flush has failed, and was repeated"), bug);
  }

  private void setWritesAside() throws IOException {
    List<Long> rejected =
        memtables.stream()
            .flatMap(memtable -> memtable.rejected().stream())
            .map(Mutation::token)
            .filter(range::contains)
            .toList();
    leftOut.addAll(rejected);
    for (TokenRange tokens : tokensToSetAside()) {
      List<Mutation> writes = new ArrayList<>();
      for (Memtable memtable : memtables) {
        writes.addAll(memtable.toMutations(table.id(), tokens));
      }
      long number = files.numbers().next();
      files.quarantined().addWrites(table, number, writes);
      setAside.add(new TableManifest.Listed(number, tokens.first(), tokens.last(), 0, true));
      if (rejected.stream().anyMatch(tokens::contains)) {
        files.crashGuard().fail(CrashLoopGuard.ofFile(number));
      }
    }
  }

  private List<TokenRange> tokensToSetAside() {
    if (leavesOutAll) {
      return List.of(range);
    }
    return leftOut.size() > MAX_FILES
        ? List.of(new TokenRange(leftOut.first(), leftOut.last()))
        : leftOut.stream().map(token -> new TokenRange(token, token)).toList();
  }

  List<SSTable> flushed() {
    return flushed;
  }

  /** Returns the tokens whose writes are in the quarantine. */
  List<TableManifest.Listed> setAside() {
    return setAside;
  }

  /** Deletes the new files, which no manifest lists. */
  void discard() throws IOException {
    files.discard(flushed);
    flushed = List.of();
    Copy begun = copy;
    copy = null;
    if (begun != null) {
      begun.out.abandon();
    }
    while (!setAside.isEmpty()) {
      files.quarantined().deleteWrites(table, setAside.removeLast().number());
    }
  }

  /**
   * Adds an update to a memtable. If a bug prevents that, the memtable keeps the update for the
   * quarantine.
   *
   * @return whether the update was applied
   */
  static boolean put(Memtable memtable, Mutation mutation, BugReports bugs) {
    try {
      memtable.put(mutation);
      return true;
    } catch (RuntimeException bug) {
      memtable.reject(mutation);
      int start = mutation.keyOffset();
      byte[] key = Arrays.copyOfRange(mutation.bytes(), start, start + mutation.keyLength());
      bugs.report(
          new SetAsideWork(mutation.tableId(), key, "a write cannot be applied, and is set aside"),
          bug);
      return false;
    }
  }
}
