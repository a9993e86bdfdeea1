package io.quorate.sstable;

import io.quorate.environment.Callback;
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
import java.util.List;
import java.util.function.Consumer;

/**
 * Answers one search in a vector index. The shards hand over the codes of their memtables. Then
 * pool threads scan these and the SSTables, in short steps. So no shard scans a code.
 */
final class VectorReader extends MultishardReader<Consumer<CodeSearch>, CodeSearch.Result> {
  private final VectorCommand command;
  private final long deadlineNanos;
  private final CodeSearch search;

  /**
   * @param answer called on any thread
   */
  VectorReader(
      EngineShards shards,
      VectorCommand command,
      long deadlineNanos,
      Callback<CodeSearch.Result, ReadFailure> answer) {
    super(
        shards,
        command.tableId(),
        command.wanted().ranges().getFirst().first(),
        command.wanted().ranges().getLast().last(),
        answer);
    this.command = command;
    this.deadlineNanos = deadlineNanos;
    this.search =
        new CodeSearch(command.space(), command.vector(), command.wanted(), command.count());
  }

  @Override
  Consumer<CodeSearch> copy(TableShard memtables, double share) {
    String signature = command.space().signature();
    Consumer<CodeSearch> vectors = memtables.active.vectors(signature);
    for (Memtable frozen : memtables.frozen) {
      vectors = vectors.andThen(frozen.vectors(signature));
    }
    return vectors;
  }

  @Override
  void merge(TableShard ofHome, List<Consumer<CodeSearch>> parts) {
    parts.forEach(vectors -> vectors.accept(search));
    Table table = ofHome.table;
    if (table.index(command.space().signature()) == null) {
      answer.failed(new ReadFailure(ReadFailure.Reason.UNKNOWN_INDEX, "the index was dropped"));
      return;
    }
    Version version = table.visibleVersion();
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
    home.readInSteps(true, tables, search.mostBytes(rows), answer, () -> step(table));
  }

  /** Runs on a pool thread. Returns true when the search has ended. */
  private boolean step(Table table) {
    home.pool().offerCore();
    try {
      if (home.clock().nanos() - deadlineNanos > 0) {
        answer.failed(new ReadFailure(ReadFailure.Reason.OVERLOADED, "the search has timed out"));
      } else if (search.step()) {
        answer.succeeded(search.result());
      } else {
        return false;
      }
    } catch (IOException e) {
      home.shard().execute(() -> home.readFailed(table, e, answer));
    } catch (RuntimeException bug) {
      home.readFailed(table, null, command.wanted().ranges().getFirst().first(), bug, answer);
    }
    return true;
  }
}
