package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockNotResident;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.index.ScannedPostings;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.row.TokenSet;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Answers one {@link OrderedCommand}. The shard searches its memtables. It also searches the
 * SSTables if they have few segments, and their blocks are in memory. Otherwise a pool thread does
 * that. For sources that lack the index, the shard uses the postings of {@link RowScans}.
 */
final class OrderedReader {
  /** The most postings of one source that are read, in less than a millisecond. */
  private static final int EFFORT = 4_096;

  /** The most segments of SSTables that a shard searches. */
  private static final int SHARD_SEGMENTS = 32;

  private final EngineShard owner;
  private final TableShard memtables;
  private final OrderedCommand command;
  private final Answer<OrderedSearch.Found, ReadFailure> answer;
  private final OrderedSearch search;
  private final int effort;

  OrderedReader(
      EngineShard owner,
      TableShard memtables,
      OrderedCommand command,
      Answer<OrderedSearch.Found, ReadFailure> answer) {
    this.owner = owner;
    this.memtables = memtables;
    this.command = command;
    this.answer = answer;
    this.search =
        new OrderedSearch(command.range(), new TokenSet(command.tokens()), command.limit());
    this.effort = Math.min(EFFORT, owner.readEffort().rows());
  }

  void start(RowScans scans) {
    Table table = memtables.table;
    SecondaryIndex index = table.index(command.signature());
    EntryCursor active = memtables.active.postings(command.signature());
    if (index == null || active == null) {
      answer.failed(new ReadFailure(ReadFailure.Reason.UNKNOWN_INDEX, "the view has no postings"));
      return;
    }
    Version version = table.version();
    for (TokenRange range : command.tokens()) {
      TableManifest.Listed damaged = version.damagedBetween(range.first(), range.last());
      if (damaged != null) {
        answer.failed(table.refusal(damaged));
        return;
      }
    }
    List<SSTable> indexed = new ArrayList<>();
    RowScans.Sources lacking = new RowScans.Sources(new ArrayList<>(), new ArrayList<>());
    for (SSTable each : version.tables()) {
      if (search.tokens().meets(each.statistics().minToken(), each.statistics().maxToken())) {
        (each.indexes().contains(command.signature()) ? indexed : lacking.tables()).add(each);
      }
    }
    boolean hasEnded;
    try {
      search.search(active, effort);
      for (Memtable frozen : memtables.frozen) {
        EntryCursor postings = frozen.postings(command.signature());
        if (postings == null) {
          lacking.memtables().add(frozen);
        } else {
          search.search(postings, effort);
        }
      }
      if (!lacking.isEmpty()) {
        ScannedPostings scanned = scans.find(command, lacking);
        if (scanned == null) {
          scans.scan(table, index, command, lacking, answer);
          return;
        }
        search.search(scanned, effort);
      }
      hasEnded = searchResident(indexed);
    } catch (IOException e) {
      owner.readFailed(table, e, answer);
      return;
    } catch (RuntimeException bug) {
      met(bug);
      return;
    }
    if (hasEnded) {
      answer.succeeded(search.result());
    } else {
      searchOnPool(indexed);
    }
  }

  private void met(RuntimeException bug) {
    owner.readFailed(memtables.table, null, command.tokens().getFirst().first(), bug, answer);
  }

  /** Searches the SSTables on the shard. Returns false if that would take too long. */
  private boolean searchResident(List<SSTable> tables) throws IOException {
    try {
      int left = SHARD_SEGMENTS;
      for (int i = 0; i < tables.size() && left >= 0; i++) {
        BlockBuffers buffers = owner.blockBuffers().reuse();
        left -= tables.get(i).search(command.signature(), search, effort, left, buffers, false);
      }
      return left >= 0;
    } catch (BlockNotResident e) {
      return false;
    }
  }

  private void searchOnPool(List<SSTable> tables) {
    Iterator<SSTable> left = tables.iterator();
    BlockBuffers buffers = new BlockBuffers();
    Answer<OrderedSearch.Found, ReadFailure> back = answer.on(owner.shard());
    owner.readInSteps(tables, 0, answer, () -> searchNext(left, buffers, back));
  }

  /** Searches one SSTable, on a pool thread. Returns true when the search has ended. */
  private boolean searchNext(
      Iterator<SSTable> left, BlockBuffers buffers, Answer<OrderedSearch.Found, ReadFailure> back) {
    if (owner.clock().nanos() - command.deadlineNanos() > 0) {
      back.failed(
          new ReadFailure(ReadFailure.Reason.OVERLOADED, "the read of a view has timed out"));
      return true;
    }
    try {
      left.next()
          .search(command.signature(), search, effort, Integer.MAX_VALUE, buffers.reuse(), true);
    } catch (IOException e) {
      owner.shard().execute(() -> owner.readFailed(memtables.table, e, answer));
      return true;
    } catch (RuntimeException bug) {
      met(bug);
      return true;
    }
    if (left.hasNext()) {
      return false;
    }
    back.succeeded(search.result());
    return true;
  }
}
