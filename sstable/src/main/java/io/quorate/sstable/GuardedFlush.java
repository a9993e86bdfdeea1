package io.quorate.sstable;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.Attempts;
import io.quorate.sstable.table.BugReports;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The flush of one memtable, which also ends if a bug prevents a partition from being written.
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
  private final int generation;
  private final Memtable memtable;

  /** The tokens that are left out. */
  private final SortedSet<Long> leftOut = new TreeSet<>();

  /** The last two tokens that the present copy has begun. */
  private final ArrayDeque<Long> suspects = new ArrayDeque<>();

  private boolean hasFailed;
  private boolean leavesOutAll;

  /** The subject of the open attempt to write indexes; null if there is none. */
  private @Nullable String attempt;

  private @Nullable MemtableCopy copy;
  private long fileBytes;

  /** The files of a complete flush, which the table does not list yet. */
  record Written(
      TableFiles files,
      Table table,
      int generation,
      List<SSTable> flushed,
      List<TableManifest.Listed> setAside) {

    void publish() throws IOException {
      if (!table.addFlushed(generation, flushed, setAside)) {
        discard();
      }
    }

    void discard() throws IOException {
      files.discard(flushed);
      for (TableManifest.Listed listed : setAside) {
        files.quarantined().deleteWrites(table, listed.number());
      }
    }
  }

  GuardedFlush(TableFiles files, Table table, int generation, Memtable memtable) {
    this.files = files;
    this.table = table;
    this.generation = generation;
    this.memtable = memtable;
  }

  /**
   * Continues the flush. After an error of the disk, all new SSTables are deleted.
   *
   * @param pause asked after each row whether to pause
   * @return whether the flush is complete, and the table has its result
   */
  boolean step(BooleanSupplier pause) throws IOException {
    Written written = write(pause);
    if (written != null) {
      fileBytes = written.flushed().stream().mapToLong(SSTable::fileBytes).sum();
      written.publish();
    }
    return written != null;
  }

  /** As {@link #step}, but leaves the table as it is. Returns null until the flush is complete. */
  @Nullable Written write(BooleanSupplier pause) throws IOException {
    List<SSTable> flushed = List.of();
    if (!leavesOutAll) {
      MemtableCopy begun = copy == null ? begin() : copy;
      try {
        if (!begun.step(pause)) {
          return null;
        }
        flushed = begun.finish();
      } catch (IOException e) {
        endAttempt();
        throw e;
      } catch (RuntimeException bug) {
        abandon();
        failed(bug);
        return null;
      }
    }
    endAttempt();
    return withWritesSetAside(flushed);
  }

  private MemtableCopy begin() {
    SSTableSeries out = files.newTables(table);
    String subject = Attempts.ofFlush(table.id());
    if (hasFailed || files.attempts().isSetAside(subject)) {
      out.omitIndexes();
    } else if (!table.indexes().isEmpty()) {
      attempt = subject;
      files.attempts().begin(subject);
    }
    suspects.clear();
    copy = new MemtableCopy(memtable, out, hasFailed ? this::beginsPartition : null);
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

  private Written withWritesSetAside(List<SSTable> flushed) throws IOException {
    List<TableManifest.Listed> setAside = new ArrayList<>();
    Written written = new Written(files, table, generation, flushed, setAside);
    try {
      for (TokenRange tokens : tokensToSetAside()) {
        long number = files.numbers().next();
        files.quarantined().addWrites(table, number, memtable.toMutations(table.id(), tokens));
        setAside.add(new TableManifest.Listed(number, tokens.first(), tokens.last(), 0, true));
        if (memtable.rejected().stream().anyMatch(each -> tokens.contains(each.token()))) {
          files.attempts().fail(Attempts.ofFile(number));
        }
      }
    } catch (IOException e) {
      written.discard();
      throw e;
    }
    return written;
  }

  private List<TokenRange> tokensToSetAside() {
    if (leavesOutAll) {
      return List.of(TokenRange.ALL);
    }
    memtable.rejected().forEach(mutation -> leftOut.add(mutation.token()));
    return leftOut.size() > MAX_FILES
        ? List.of(new TokenRange(leftOut.first(), leftOut.last()))
        : leftOut.stream().map(token -> new TokenRange(token, token)).toList();
  }

  /** Returns the number of bytes written so far. */
  long writtenBytes() {
    return copy == null ? 0 : copy.writtenBytes();
  }

  /** Returns the size of the new SSTables, once {@link #step} has published them. */
  long fileBytes() {
    return fileBytes;
  }

  /** Deletes the new SSTables. */
  void abandon() throws IOException {
    endAttempt();
    MemtableCopy begun = copy;
    copy = null;
    if (begun != null) {
      begun.abandon();
    }
  }

  private void endAttempt() {
    if (attempt != null) {
      files.attempts().end(attempt);
      attempt = null;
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
