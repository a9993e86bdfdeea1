package io.quorate.sstable;

import io.quorate.environment.Answer;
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
import java.util.ArrayList;
import java.util.List;

/**
 * Answers one search in a secondary index. The shard searches its memtables. It also searches the
 * SSTables if one term is wanted and their blocks are in memory. Otherwise a pool thread does that.
 */
final class IndexReader {
  /** The most postings or rows of one memtable that a shard reads, in about a millisecond. */
  private static final int SHARD_EFFORT = 8_192;

  /** The most segments of SSTables that a shard searches. */
  private static final int SHARD_SEGMENTS = 32;

  private final EngineShard owner;
  private final TableShard memtables;
  private final IndexCommand command;
  private final Answer<Candidates, ReadFailure> answer;

  IndexReader(
      EngineShard owner,
      TableShard memtables,
      IndexCommand command,
      Answer<Candidates, ReadFailure> answer) {
    this.owner = owner;
    this.memtables = memtables;
    this.command = command;
    this.answer = answer;
  }

  void start() {
    Table table = memtables.table;
    SecondaryIndex index = table.index(command.signature());
    if (index == null) {
      answer.failed(new ReadFailure(ReadFailure.Reason.UNKNOWN_INDEX, "the index was dropped"));
      return;
    }
    Version version = table.version();
    TableManifest.Listed damaged =
        version.damagedBetween(command.from().token(), command.lastToken());
    if (damaged != null) {
      answer.failed(table.refusal(damaged));
      return;
    }
    CandidateSearch search =
        new CandidateSearch(
            index, command.terms(), command.from(), command.lastToken(), command.limit());
    List<SSTable> tables = withWantedTokens(version.tables());
    try {
      int effort = Math.min(SHARD_EFFORT, owner.readEffort().rows());
      memtables.active.search(search, effort);
      for (Memtable frozen : memtables.frozen) {
        frozen.search(search, effort);
      }
      if (searchResident(search, tables)) {
        answer.succeeded(search.result());
      } else {
        searchOnPool(search, tables);
      }
    } catch (IOException e) {
      owner.readFailed(table, e, answer);
    }
  }

  private List<SSTable> withWantedTokens(List<SSTable> all) {
    List<SSTable> tables = new ArrayList<>();
    for (SSTable table : all) {
      if (table.statistics().maxToken() >= command.from().token()
          && table.statistics().minToken() <= command.lastToken()) {
        tables.add(table);
      }
    }
    return tables;
  }

  /** Searches the SSTables on the shard. Returns false if that would take too long. */
  private boolean searchResident(CandidateSearch search, List<SSTable> tables) throws IOException {
    BlockBuffers buffers = owner.blockBuffers().reuse();
    try {
      long seeks = 0;
      for (SSTable table : tables) {
        seeks += table.seeks(search, SHARD_SEGMENTS, buffers);
        if (seeks > SHARD_SEGMENTS) {
          return false;
        }
      }
      for (SSTable table : tables) {
        table.search(search, owner.readEffort().rows(), buffers, false);
      }
      return true;
    } catch (BlockNotResident e) {
      return false;
    }
  }

  private void searchOnPool(CandidateSearch search, List<SSTable> tables) {
    Shard shard = owner.shard();
    owner.readOnPool(
        tables,
        0,
        answer,
        () -> {
          try {
            BlockBuffers buffers = new BlockBuffers();
            for (SSTable table : tables) {
              table.search(search, owner.readEffort().rows(), buffers.reuse(), true);
            }
            Candidates found = search.result();
            shard.execute(() -> answer.succeeded(found));
          } catch (IOException e) {
            shard.execute(() -> owner.readFailed(memtables.table, e, answer));
          }
        });
  }
}
