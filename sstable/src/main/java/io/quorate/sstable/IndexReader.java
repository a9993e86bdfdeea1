package io.quorate.sstable;

import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockNotResident;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers one search in a secondary index. Each shard searches its memtables. The calling shard
 * searches the SSTables if one term is wanted and their blocks are in memory. Otherwise a pool
 * thread does that.
 */
final class IndexReader extends MultishardReader<CandidateSearch, Candidates> {
  /** The most postings or rows of one memtable that a shard reads, in about a millisecond. */
  private static final int SHARD_EFFORT = 8_192;

  /** The most segments of SSTables that a shard searches. */
  private static final int SHARD_SEGMENTS = 32;

  private final IndexCommand command;

  IndexReader(EngineShards shards, IndexCommand command, Callback<Candidates, ReadFailure> answer) {
    super(shards, command.tableId(), command.from().token(), command.lastToken(), answer);
    this.command = command;
  }

  private CandidateSearch newSearch(SecondaryIndex index, double share) {
    int limit = ofShare(command.limit(), share);
    return new CandidateSearch(
        index, command.terms(), command.from(), command.lastToken(), limit, share);
  }

  @Override
  @Nullable CandidateSearch copy(TableShard memtables, double share) throws IOException {
    SecondaryIndex index = memtables.table.index(command.signature());
    if (index == null) {
      return null;
    }
    CandidateSearch search = newSearch(index, share);
    int effort = Math.min(SHARD_EFFORT, home.readEffort().rows());
    memtables.active.search(search, effort);
    for (Memtable frozen : memtables.frozen) {
      frozen.search(search, effort);
    }
    return search;
  }

  @Override
  int tooShort(List<CandidateSearch> parts) {
    CandidateSearch shortest =
        parts.stream().reduce((one, other) -> other.endsBefore(one) ? other : one).orElseThrow();
    return shortest.isFull()
            && parts.stream().mapToInt(part -> part.countWithin(shortest)).sum() < command.limit()
        ? parts.indexOf(shortest)
        : NONE;
  }

  @Override
  void merge(TableShard ofHome, List<CandidateSearch> parts) {
    Table table = ofHome.table;
    Version version = table.visibleVersion();
    TableManifest.Listed damaged =
        version.damagedBetween(command.from().token(), command.lastToken());
    if (damaged != null) {
      answer.failed(table.refusal(damaged));
      return;
    }
    CandidateSearch search = newSearch(parts.getFirst().index(), 1);
    parts.forEach(search::addAll);
    List<SSTable> tables = version.between(command.from().token(), command.lastToken());
    try {
      if (searchResident(search, tables)) {
        answer.succeeded(search.result());
      } else {
        searchOnPool(table, search, tables);
      }
    } catch (IOException e) {
      home.readFailed(table, e, answer);
    }
  }

  /** Searches the SSTables on the shard. Returns false if that would take too long. */
  private boolean searchResident(CandidateSearch search, List<SSTable> tables) throws IOException {
    BlockBuffers buffers = home.blockBuffers().reuse();
    try {
      long seeks = 0;
      for (SSTable table : tables) {
        seeks += table.seeks(search, SHARD_SEGMENTS, buffers);
        if (seeks > SHARD_SEGMENTS) {
          return false;
        }
      }
      for (SSTable table : tables) {
        table.search(search, home.readEffort().rows(), buffers, false);
      }
      return true;
    } catch (BlockNotResident e) {
      return false;
    }
  }

  private void searchOnPool(Table searched, CandidateSearch search, List<SSTable> tables) {
    Shard shard = home.shard();
    home.readOnPool(
        tables,
        0,
        answer,
        () -> {
          try {
            BlockBuffers buffers = new BlockBuffers();
            for (SSTable table : tables) {
              table.search(search, home.readEffort().rows(), buffers.reuse(), true);
            }
            Candidates found = search.result();
            shard.execute(() -> answer.succeeded(found));
          } catch (IOException e) {
            shard.execute(() -> home.readFailed(searched, e, answer));
          }
        });
  }
}
