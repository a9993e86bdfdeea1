package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.Shard;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.CodeSearch;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Answers one search in a vector index, for all shards together. It visits the shards one after the
 * other, and takes the codes of their memtables. Then pool threads scan these and the SSTables, in
 * short steps. So no shard scans a code.
 *
 * <p>The SSTables are listed after the last visit. A flush adds its SSTable before it removes its
 * memtable, so no row is missed.
 */
final class VectorReader {
  /** A shard, and the first and last wanted token that it may own. */
  record Visit(EngineShard shard, long first, long last) {}

  private final VectorCommand command;
  private final long deadlineNanos;
  private final ArrayDeque<Visit> visits;
  private final Answer<CodeSearch.Result, ReadFailure> answer;
  private final CodeSearch search;

  /**
   * @param visits at least one
   * @param answer called on any thread
   */
  VectorReader(
      VectorCommand command,
      long deadlineNanos,
      ArrayDeque<Visit> visits,
      Answer<CodeSearch.Result, ReadFailure> answer) {
    this.command = command;
    this.deadlineNanos = deadlineNanos;
    this.visits = visits;
    this.answer = answer;
    this.search =
        new CodeSearch(command.space(), command.vector(), command.wanted(), command.count());
  }

  void visitNext() {
    Visit next = visits.remove();
    Shard shard = next.shard.shard();
    if (shard.isCurrent()) {
      visit(next);
    } else {
      shard.execute(() -> visit(next));
    }
  }

  private void visit(Visit visit) {
    TableShard memtables = visit.shard.readable(command.tableId(), visit.first, visit.last, answer);
    if (memtables == null) {
      return;
    }
    memtables.active.addTo(search);
    for (Memtable frozen : memtables.frozen) {
      frozen.addTo(search);
    }
    if (visits.isEmpty()) {
      searchOnPool(visit.shard, memtables.table);
    } else {
      visitNext();
    }
  }

  private void searchOnPool(EngineShard owner, Table table) {
    if (table.index(command.space().signature()) == null) {
      answer.failed(new ReadFailure(ReadFailure.Reason.UNKNOWN_INDEX, "the index was dropped"));
      return;
    }
    Version version = table.version();
    List<TokenRange> ranges = command.wanted().ranges();
    for (TokenRange range : ranges) {
      TableManifest.Listed damaged = version.damagedBetween(range.first(), range.last());
      if (damaged != null) {
        answer.failed(table.refusal(damaged));
        return;
      }
    }
    List<SSTable> tables = version.tables().stream().filter(each -> each.spans(ranges)).toList();
    BlockBuffers lists = new BlockBuffers();
    tables.forEach(each -> each.addTo(search, lists));
    long rows = tables.stream().mapToLong(each -> each.statistics().entryCount()).sum();
    owner.readInSteps(tables, search.mostBytes(rows), answer, () -> step(owner, table));
  }

  /** Runs on a pool thread. Returns true when the search has ended. */
  private boolean step(EngineShard owner, Table table) {
    try {
      if (owner.clock().nanos() - deadlineNanos > 0) {
        answer.failed(new ReadFailure(ReadFailure.Reason.OVERLOADED, "the search has timed out"));
      } else if (search.step()) {
        answer.succeeded(search.result());
      } else {
        return false;
      }
    } catch (IOException e) {
      owner.shard().execute(() -> owner.readFailed(table, e, answer));
    } catch (RuntimeException bug) {
      owner.readFailed(table, null, command.wanted().ranges().getFirst().first(), bug, answer);
    }
    return true;
  }
}
