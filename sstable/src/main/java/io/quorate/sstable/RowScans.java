package io.quorate.sstable;

import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.index.ScannedPostings;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The scans by which one shard computes postings while an index with ordered searches is being
 * built. One scan runs at a time, on the pool, so that other reads keep their threads. The last few
 * results are kept, because the next page or the next client probably needs them.
 *
 * <p>Owned by its shard.
 */
final class RowScans {
  private static final int KEPT_RESULTS = 4;
  private static final int MAX_WAITING = 256;

  private final EngineShard owner;

  /** The result that was used last comes last. */
  private final List<Result> results = new ArrayList<>();

  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean isScanning;

  /** SSTables and frozen memtables that lack an index. */
  record Sources(List<SSTable> tables, List<Memtable> memtables) {
    boolean isEmpty() {
      return tables.isEmpty() && memtables.isEmpty();
    }
  }

  /**
   * The postings of some sources. They stay valid when a source is replaced, since the rows decide.
   *
   * @param sources weak references, which do not keep a memtable in memory
   */
  private record Result(String signature, Set<Object> sources, ScannedPostings postings) {}

  RowScans(EngineShard owner) {
    this.owner = owner;
  }

  /** Returns the postings that a search needs of some sources; null if they must be scanned. */
  @Nullable ScannedPostings find(OrderedCommand command, Sources lacking) {
    for (int i = results.size() - 1; i >= 0; i--) {
      Result result = results.get(i);
      if (result.signature.equals(command.signature())
          && result.sources.containsAll(lacking.tables)
          && result.sources.containsAll(lacking.memtables)
          && result.postings.covers(command.range(), command.span())) {
        results.add(results.remove(i));
        return result.postings;
      }
    }
    return null;
  }

  /** Scans some sources, or waits for the running scan. Then begins a search again. */
  void scan(
      Table table,
      SecondaryIndex index,
      OrderedCommand command,
      Sources lacking,
      Runnable again,
      Callback<OrderedSearch.Found, ReadFailure> answer) {
    if (owner.clock().nanos() - command.deadlineNanos() > 0) {
      answer.failed(
          new ReadFailure(
              ReadFailure.Reason.OVERLOADED, "the read has timed out while a view is being built"));
      return;
    }

    if (isScanning && waiting.size() == MAX_WAITING) {
      answer.failed(
          new ReadFailure(
              ReadFailure.Reason.OVERLOADED, "too many reads wait while a view is being built"));
      return;
    }
    if (isScanning) {
      waiting.add(again);
      return;
    }
    isScanning = true;
    Callback<Result, ReadFailure> ended =
        Callback.of(
            result -> {
              keep(result);
              end(again);
            },
            failure -> end(() -> answer.failed(failure)));
    owner.readOnPool(
        lacking.tables, 0, ended, () -> compute(table, index, command, lacking, ended));
  }

  /** Runs on a pool thread. */
  private void compute(
      Table table,
      SecondaryIndex index,
      OrderedCommand command,
      Sources lacking,
      Callback<Result, ReadFailure> ended) {
    Shard shard = owner.shard();
    ScannedPostings postings =
        new ScannedPostings(command.range(), command.span(), owner.readEffort().bytes());
    Set<Object> scanned = Collections.newSetFromMap(new WeakHashMap<>());
    try {
      for (Memtable memtable : lacking.memtables) {
        postings.scan(index, memtable.scanCursor());
        scanned.add(memtable);
      }
      for (SSTable source : lacking.tables) {
        // The view or the rows may have been dropped, or the SSTable replaced by one with the
        // index.
        if (table.index(index.signature()) != null && table.version().tables().contains(source)) {
          postings.scan(index, source.cursor(new BlockBuffers()));
          scanned.add(source);
        }
      }
      shard.execute(() -> ended.succeeded(new Result(index.signature(), scanned, postings)));
    } catch (IOException e) {
      shard.execute(() -> owner.readFailed(table, e, ended));
    } catch (RuntimeException bug) {
      owner.readFailed(table, null, command.span().first(), bug, ended);
    }
  }

  private void keep(Result result) {
    if (results.size() == KEPT_RESULTS) {
      results.removeFirst();
    }
    results.add(result);
  }

  private void end(Runnable first) {
    isScanning = false;
    while (!waiting.isEmpty()) {
      owner.shard().execute(waiting.removeFirst());
    }
    first.run();
  }
}
