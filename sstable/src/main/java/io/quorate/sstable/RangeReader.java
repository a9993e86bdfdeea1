package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.Shard;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockNotResident;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.FragmentRows;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.PartitionWalk;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a range of tokens. It runs on the shard if there are no SSTables, or if few
 * rows are wanted and their blocks are in memory. Otherwise the shard reads a page of the active
 * memtable alone, and a pool thread merges that with the other sources. That page ends at the
 * latest where the page of the memtable ends.
 *
 * <p>A scan of a table that is larger than the block cache would replace the rows that are read
 * often by rows that are read once. So such a scan adds nothing to the caches.
 */
final class RangeReader {
  private static final byte[] HIGHEST = RowKeys.highest();

  /** More rows of the active memtable are collected only if more rows are wanted. */
  private static final int LEAST_COLLECTED_ROWS = 128;

  /** A read of more rows is not tried on the shard: it would probably need too many blocks. */
  private static final int MOST_SHARD_ROWS = 128;

  /** Each SSTable needs a few blocks, and the shard keeps their buffers. */
  private static final int MOST_SHARD_TABLES = 32;

  /** A range with less data is no scan. Reading ahead in each SSTable would be a waste. */
  private static final int LEAST_SCAN_BYTES = 256 << 10;

  /** A page reads ahead in at most so many SSTables. All scans of a node share few buffers. */
  private static final int MOST_SCANNED_TABLES = 16;

  /** The token and the two lengths, with which a partition is sent to another node. */
  private static final int PARTITION_HEAD_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;

  private static final RangePage NOTHING_COLLECTED = new RangePage(List.of(), 0, null);

  private final EngineShard owner;
  private final TableShard memtables;
  private final RangeCommand command;
  private final Answer<RangePage, ReadFailure> answer;

  RangeReader(
      EngineShard owner,
      TableShard memtables,
      RangeCommand command,
      Answer<RangePage, ReadFailure> answer) {
    this.owner = owner;
    this.memtables = memtables;
    this.command = command;
    this.answer = answer;
  }

  void start() {
    Version version = memtables.table.version();
    long fromToken = command.from().token();
    TableManifest.Listed damaged = version.damagedBetween(fromToken, command.endToken());
    if (damaged != null && !command.evenDamaged()) {
      answer.failed(memtables.table.refusal(damaged));
      return;
    }
    List<SSTable> tables = new ArrayList<>();
    for (SSTable table : version.tables()) {
      SSTableStatistics statistics = table.statistics();
      ReadLimits limits = command.limits();
      if (statistics.maxToken() >= fromToken
          && statistics.minToken() <= command.endToken()
          && statistics.maxTimestampMicros() >= command.purge().sinceMicros()
          && (statistics.hasHeads()
              || statistics.mayHaveRows(limits.slices(), limits.includeStatic()))) {
        tables.add(table);
      }
    }
    Page page;
    RangePage result;
    try {
      page = isForShard(tables) ? readOnShard(tables) : null;
      if (page == null) {
        readOnPool(tables);
        return;
      }
      result = page.result();
    } catch (IOException e) {
      owner.readFailed(memtables.table, e, answer);
      return;
    } catch (RuntimeException bug) {
      owner.readFailed(memtables.table, null, fromToken, bug, answer);
      return;
    }
    complete(result, page);
  }

  private boolean isForShard(List<SSTable> tables) {
    return tables.isEmpty()
        || (command.limits().liveRows() <= MOST_SHARD_ROWS && tables.size() <= MOST_SHARD_TABLES);
  }

  private List<EntryCursor> frozenMemtables() {
    List<EntryCursor> sources = new ArrayList<>();
    memtables.frozen.forEach(memtable -> sources.add(memtable.cursor()));
    return sources;
  }

  /** Returns the page that was read; null if a block is not in memory. */
  private @Nullable Page readOnShard(List<SSTable> tables) throws IOException {
    List<EntryCursor> sources = frozenMemtables();
    sources.add(memtables.active.cursor());
    BlockBuffers buffers = owner.blockBuffers().reuse();
    tables.forEach(table -> sources.add(table.residentCursor(buffers)));
    try {
      return new Page(command, sources, NOTHING_COLLECTED).read();
    } catch (BlockNotResident e) {
      return null;
    }
  }

  private void readOnPool(List<SSTable> tables) throws IOException {
    List<EntryCursor> sources = frozenMemtables();
    RangePage collected = collect();
    Shard shard = owner.shard();
    boolean isScan = isLongScan(tables);
    Set<SSTable> readAhead = isScan ? largestAtStart(tables) : Set.of();
    owner.readOnPool(
        tables,
        collected.sizeBytes(),
        answer,
        () -> {
          try {
            BlockBuffers buffers = new BlockBuffers();
            for (SSTable table : tables) {
              sources.add(
                  isScan
                      ? table.rangeCursor(buffers, readAhead.contains(table))
                      : table.cursor(buffers));
            }
            Page page = new Page(command, sources, collected).read();
            RangePage result = page.result();
            owner.deliver(result.sizeBytes(), () -> complete(result, page));
          } catch (IOException e) {
            shard.execute(() -> owner.readFailed(memtables.table, e, answer));
          } catch (RuntimeException bug) {
            owner.readFailed(memtables.table, null, command.from().token(), bug, answer);
          }
        });
  }

  private boolean isLongScan(List<SSTable> tables) {
    long tableBytes =
        memtables.table.version().tables().stream().mapToLong(SSTable::fileBytes).sum();
    if (tableBytes <= owner.blockCacheBytes() || command.limits().liveRows() <= MOST_SHARD_ROWS) {
      return false;
    }
    if (command.from().key().length > 0) {
      return true; // an earlier page was full
    }
    long last = command.endToken();
    List<TokenRange> range = List.of(new TokenRange(Math.min(command.from().token(), last), last));
    return tables.stream().mapToLong(table -> table.bytesIn(range)).sum() >= LEAST_SCAN_BYTES;
  }

  /**
   * Returns the SSTables from which a page reads most. Of the others it needs few blocks, often the
   * same as the last page. Reading ahead in hundreds of them would multiply the work of the disk.
   */
  private Set<SSTable> largestAtStart(List<SSTable> tables) {
    long start = command.from().token();
    return tables.stream()
        .sorted(
            Comparator.<SSTable>comparingLong(table -> Math.max(table.tokens().first(), start))
                .thenComparingDouble(table -> -density(table)))
        .limit(MOST_SCANNED_TABLES)
        .collect(Collectors.toSet());
  }

  private static double density(SSTable table) {
    return table.fileBytes()
        / (1.0 + table.statistics().maxToken() - table.statistics().minToken());
  }

  private void complete(RangePage result, Page page) {
    memtables.counters.scan(page.deletedRows, result.liveRows());
    answer.succeeded(result);
  }

  private byte[] startKey() {
    RangePosition from = command.from();
    return from.key().length == 0
        ? StoreKey.firstOf(from.token())
        : StoreKey.partition(from.token(), from.key());
  }

  /**
   * Reads about two pages of the active memtable. Nothing expires or is purged yet, since other
   * sources may have data of the same rows.
   */
  private RangePage collect() throws IOException {
    ReadLimits wanted = command.limits();
    int rows = Math.clamp(2L * wanted.liveRows(), LEAST_COLLECTED_ROWS, Integer.MAX_VALUE);
    RangeCommand alone =
        new RangeCommand(
            command.tableId(),
            command.from(),
            command.endToken(),
            wanted.withLiveRows(rows).at(RowMerger.NEVER_SECONDS),
            Integer.MAX_VALUE,
            (int) Math.min(2L * command.pageBytes(), Integer.MAX_VALUE));
    return new Page(alone, List.of(memtables.active.cursor()), NOTHING_COLLECTED).read().result();
  }

  private record Unmapped(RangePosition partition, ReadResult rows) {}

  /** The page while it is being read. */
  private final class Page {
    private final RangeCommand command;
    private final PartitionWalk walk;
    private final Iterator<PartitionRows> collected;

    /** The position up to which the active memtable was collected; null for the end. */
    private final @Nullable RangePosition collectedEnd;

    private final FragmentRows collectedRows = new FragmentRows();
    private final PartitionMerger merger = new PartitionMerger();
    private final FragmentAssembler assembler = new FragmentAssembler();

    /** The mapper sees these only at the end, because the read may be given up and repeated. */
    private final List<Unmapped> unmapped = new ArrayList<>();

    /** The size that the page would have without its mapper. */
    private long readBytes;

    private int liveRows;
    private int deletedRows;
    private int rowsLeftToVisit = owner.readEffort().rows();
    private @Nullable RangePosition resume;

    Page(RangeCommand command, List<EntryCursor> sources, RangePage ofMemtable) {
      this.command = command;
      this.walk = new PartitionWalk(sources);
      this.collectedEnd = ofMemtable.resume();
      this.collected = ofMemtable.partitions().iterator();
    }

    Page read() throws IOException {
      walk.seek(startKey());
      RangePosition walked = nextWalked();
      RangePosition ofMemtable = nextCollected();
      while (resume == null && (walked != null || ofMemtable != null)) {
        int order = walked == null ? 1 : ofMemtable == null ? -1 : walked.compareTo(ofMemtable);
        readPartition(
            Objects.requireNonNull(order <= 0 ? walked : ofMemtable), order <= 0, order >= 0);
        walked = order <= 0 && resume == null ? nextWalked() : walked;
        ofMemtable = order >= 0 ? nextCollected() : ofMemtable;
      }
      return this;
    }

    /** Passes the partitions to the mapper. To be called once, after {@link #read}. */
    RangePage result() {
      List<PartitionRows> partitions = new ArrayList<>();
      for (Unmapped each : unmapped) {
        RangePosition at = each.partition();
        byte[] fragment = command.mapper().map(at.token(), at.key(), each.rows());
        if (fragment != null && fragment.length > 1) {
          partitions.add(new PartitionRows(at.token(), at.key(), fragment));
        }
      }
      return new RangePage(partitions, liveRows, resume == null ? collectedEnd : resume);
    }

    private @Nullable RangePosition nextWalked() throws IOException {
      return walk.next() && walk.token() <= command.endToken()
          ? new RangePosition(walk.token(), walk.key(), RowKeys.LOWEST)
          : null;
    }

    private @Nullable RangePosition nextCollected() {
      if (!collected.hasNext()) {
        return null;
      }
      PartitionRows partition = collected.next();
      collectedRows.reset(partition.fragment(), 0, partition.fragment().length);
      return new RangePosition(partition.token(), partition.key(), RowKeys.LOWEST);
    }

    /**
     * @param start the start of the partition
     * @param isWalked whether the walk has the partition
     * @param isCollected whether the active memtable has it
     */
    private void readPartition(RangePosition start, boolean isWalked, boolean isCollected)
        throws IOException {
      RangePosition from = start.isInPartitionOf(command.from()) ? command.from() : start;
      if (Arrays.equals(from.afterRow(), HIGHEST)) {
        return;
      }
      if (collectedEnd != null && collectedEnd.compareTo(start) < 0) {
        resume = collectedEnd;
        return;
      }
      RangePosition end =
          collectedEnd != null && start.isInPartitionOf(collectedEnd) ? collectedEnd : null;
      merger.begin(command.limits().nowSeconds(), command.purge());
      if (isCollected) {
        collectedRows.addDeletionsTo(merger);
        merger.addRows(collectedRows);
      }
      if (isWalked) {
        walk.load(merger);
      }
      ReadResult result =
          assembler.assemble(
              merger, limits(from, end), command.pageBytes(), rowsLeftToVisit, owner.rowSizes());
      // Each further slice takes about as long as a row, even if it is empty.
      rowsLeftToVisit -= merger.visits() + Math.max(0, command.limits().slices().size() - 1);
      deletedRows += merger.deletedRows();
      append(start, result);
      liveRows += result.liveRows();
      resume = resumeAfter(from, end, result);
    }

    private ReadLimits limits(RangePosition from, @Nullable RangePosition end) {
      ReadLimits limits = command.limits();
      if (from.isInsideRow()) {
        return ReadLimits.part(from.afterRow(), from.fromCell(), limits.nowSeconds());
      }
      limits =
          limits.withLiveRows(Math.min(limits.liveRows() - liveRows, command.rowsPerPartition()));
      if (from.isInsidePartition()) {
        limits = limits.after(from.afterRow());
        // The static row was read in parts before. Otherwise each page repeats it.
        limits = limits.cells().isInParts() ? limits.withoutStatic() : limits;
      }
      return end == null ? limits : limits.upTo(end.afterRow());
    }

    /** Returns the start of the next page; null if this page goes on. */
    private @Nullable RangePosition resumeAfter(
        RangePosition from, @Nullable RangePosition end, ReadResult result) {
      byte[] reached = result.reached();
      byte[] nextCell = assembler.nextCell();
      if (reached != null
          && (nextCell.length > 0 || result.liveRows() < command.rowsPerPartition())) {
        return new RangePosition(from.token(), from.key(), reached, nextCell);
      }
      if (from.isInsideRow()) {
        return new RangePosition(from.token(), from.key(), from.afterRow());
      }
      if (end != null && reached == null) {
        return end;
      }
      boolean isFull = readBytes >= command.pageBytes() || rowsLeftToVisit <= 1;
      return end != null || liveRows == command.limits().liveRows() || isFull
          ? RangePosition.afterPartition(from.token(), from.key())
          : null;
    }

    private void append(RangePosition partition, ReadResult rows) {
      if (rows.fragment().length == 1) {
        return;
      }
      readBytes += PARTITION_HEAD_BYTES + partition.key().length + rows.fragment().length;
      unmapped.add(new Unmapped(partition, rows));
    }
  }
}
