package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.Shard;
import io.quorate.sstable.file.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.memtable.CopiedEntries;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.PartitionWalk;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a range of tokens. Without SSTables it runs on the shard. Otherwise the shard
 * copies a part of the active memtable, and a pool thread reads the page. The page ends at the
 * latest where the copy ends.
 */
final class RangeReader {
  private static final byte[] HIGHEST = RowKeys.highest();

  /** More entries are copied only if more rows are wanted. */
  private static final int LEAST_COPIED_ENTRIES = 128;

  private final EngineShard owner;
  private final TableShard memtables;
  private final RangeCommand command;
  private final Answer<RangePage, ReadFailure> answer;
  private int deletedRows;
  private long copiedBytes;

  /**
   * The end of the copied part of the active memtable.
   *
   * @param partition the partition in which, or before which, the copy ends
   * @param lastRow the last copied row of it; empty when the copy ends before the partition
   */
  private record Bound(byte[] partition, byte[] lastRow) {}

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
    List<EntryCursor> sources = new ArrayList<>();
    memtables.frozen.forEach(memtable -> sources.add(memtable.cursor()));
    RangePage page;
    try {
      if (!tables.isEmpty()) {
        readOnPool(tables, sources);
        return;
      }
      sources.add(memtables.active.cursor());
      page = read(sources, null);
    } catch (IOException e) {
      owner.readFailed(memtables.table, e, answer);
      return;
    } catch (RuntimeException bug) {
      owner.readFailed(memtables.table, null, fromToken, bug, answer);
      return;
    }
    complete(page);
  }

  private void readOnPool(List<SSTable> tables, List<EntryCursor> sources) throws IOException {
    CopiedEntries copy = new CopiedEntries();
    Bound bound = copyActive(copy);
    sources.add(copy.cursor());
    Shard shard = owner.shard();
    owner.readOnPool(
        tables,
        copiedBytes,
        answer,
        () -> {
          try {
            BlockBuffers buffers = new BlockBuffers();
            tables.forEach(table -> sources.add(table.cursor(buffers)));
            RangePage page = read(sources, bound);
            shard.execute(() -> complete(page));
          } catch (IOException e) {
            shard.execute(() -> owner.readFailed(memtables.table, e, answer));
          } catch (RuntimeException bug) {
            owner.readFailed(memtables.table, null, command.from().token(), bug, answer);
          }
        });
  }

  private void complete(RangePage page) {
    memtables.counters.scan(deletedRows, page.liveRows());
    answer.succeeded(page);
  }

  private byte[] startKey() {
    RangePosition from = command.from();
    return from.key().length == 0
        ? StoreKey.firstOf(from.token())
        : StoreKey.partition(from.token(), from.key());
  }

  /**
   * Copies from the start of the page on; returns null when everything up to the end was copied.
   */
  private @Nullable Bound copyActive(CopiedEntries copy) throws IOException {
    EntryCursor cursor = memtables.active.cursor();
    byte[] afterRow = command.from().afterRow();
    byte[] start = startKey();
    if (afterRow.length > 0) {
      // Inside a partition: its head and static row first, then the rows after the last one read.
      byte[] regular = joined(start, RowKeys.lowestRegular());
      for (boolean found = cursor.seekAtOrAfter(start, start.length);
          found && isBelow(cursor, regular);
          found = cursor.next()) {
        copy(cursor, copy);
      }
      start = joined(start, RowKeys.after(afterRow, 0, afterRow.length));
    }
    long mostBytes = 2L * command.pageBytes();
    long mostEntries = Math.max(LEAST_COPIED_ENTRIES, 2L * command.limits().liveRows());
    long copiedEntries = 0;
    byte[] last = RowKeys.LOWEST;
    for (boolean found = cursor.seekAtOrAfter(start, start.length);
        found && StoreKey.token(cursor.keyBytes(), cursor.keyOffset()) <= command.endToken();
        found = cursor.next()) {
      // The copy does not end between a head and its first row: the page would end where it began.
      boolean behindHead = last.length > 0 && StoreKey.isHead(last, 0, last.length);
      if ((copiedBytes > mostBytes || copiedEntries >= mostEntries) && !behindHead) {
        return bound(
            Arrays.copyOfRange(
                cursor.keyBytes(), cursor.keyOffset(), cursor.keyOffset() + cursor.keyLength()),
            last);
      }
      last = copy(cursor, copy);
      copiedBytes += cursor.keyLength() + cursor.valueLength();
      copiedEntries++;
    }
    return null;
  }

  private static byte[] copy(EntryCursor cursor, CopiedEntries copy) {
    byte[] key =
        Arrays.copyOfRange(
            cursor.keyBytes(), cursor.keyOffset(), cursor.keyOffset() + cursor.keyLength());
    copy.add(key, cursor.valueBytes(), cursor.valueOffset(), cursor.valueLength());
    return key;
  }

  private static byte[] joined(byte[] partition, byte[] row) {
    byte[] key = Arrays.copyOf(partition, partition.length + row.length);
    System.arraycopy(row, 0, key, partition.length, row.length);
    return key;
  }

  private static boolean isBelow(EntryCursor cursor, byte[] bound) {
    return RowKeys.compare(bound, cursor.keyBytes(), cursor.keyOffset(), cursor.keyLength()) > 0;
  }

  /**
   * @param next the first key that was not copied
   * @param last the last key that was copied
   */
  private static Bound bound(byte[] next, byte[] last) {
    int length = StoreKey.partitionLength(next, 0);
    byte[] partition = Arrays.copyOf(next, length);
    boolean inside = StoreKey.hasPrefix(last, 0, last.length, partition, length);
    byte[] lastRow = inside ? Arrays.copyOfRange(last, length, last.length) : RowKeys.LOWEST;
    return new Bound(partition, lastRow);
  }

  private RangePage read(List<EntryCursor> sources, @Nullable Bound bound) throws IOException {
    return new Page(sources, bound).read();
  }

  /** The page while it is being read. */
  private final class Page {
    private final PartitionWalk walk;
    private final @Nullable Bound bound;
    private final PartitionMerger merger = new PartitionMerger();
    private final FragmentAssembler assembler = new FragmentAssembler();
    private final ByteWriter out = new ByteWriter(4 << 10);
    private int liveRows;
    private int rowsLeftToVisit = owner.readEffort().rows();
    private @Nullable RangePosition resume;

    Page(List<EntryCursor> sources, @Nullable Bound bound) {
      this.walk = new PartitionWalk(sources);
      this.bound = bound;
    }

    RangePage read() throws IOException {
      walk.seek(startKey());
      while (resume == null && walk.next() && walk.token() <= command.endToken()) {
        readPartition();
      }
      if (resume == null && bound != null) {
        // The SSTables have nothing more, but the memtable may have.
        resume = startOf(bound);
      }
      return new RangePage(out.toBytes(), liveRows, resume);
    }

    private void readPartition() throws IOException {
      byte[] key = walk.key();
      byte[] from = RowKeys.LOWEST;
      RangePosition begin = command.from();
      if (walk.token() == begin.token() && Arrays.equals(key, begin.key())) {
        from = begin.afterRow();
        if (Arrays.equals(from, HIGHEST)) {
          return;
        }
      }
      byte[] to = HIGHEST;
      boolean ends = false;
      if (bound != null) {
        int order =
            Arrays.compareUnsigned(
                walk.partition().bytes(),
                0,
                walk.partition().length(),
                bound.partition,
                0,
                bound.partition.length);
        if (order > 0 || (order == 0 && bound.lastRow.length == 0)) {
          resume = startOf(bound);
          return;
        }
        ends = order == 0;
        to = ends ? RowKeys.after(bound.lastRow, 0, bound.lastRow.length) : to;
      }
      int rowsLeft = command.limits().liveRows() - liveRows;
      int rowsHere = Math.min(rowsLeft, command.rowsPerPartition());
      merger.begin(command.limits().nowSeconds(), command.purge());
      walk.load(merger);
      ReadResult result =
          assembler.assemble(
              merger, limits(from, to, rowsHere), command.pageBytes(), rowsLeftToVisit);
      // Each further slice takes about as long as a row, even if it is empty.
      rowsLeftToVisit -= merger.visitedRows() + Math.max(0, command.limits().slices().size() - 1);
      deletedRows += merger.deletedRows();
      append(key, result.fragment());
      liveRows += result.liveRows();
      byte[] reached = result.reached();
      if (reached != null && result.liveRows() < command.rowsPerPartition()) {
        resume = new RangePosition(walk.token(), key, reached);
      } else if (ends && reached == null) {
        resume = new RangePosition(walk.token(), key, to(from));
      } else if (ends || liveRows == command.limits().liveRows() || pageIsFull()) {
        resume = RangePosition.afterPartition(walk.token(), key);
      }
    }

    private boolean pageIsFull() {
      return out.length() >= command.pageBytes() || rowsLeftToVisit <= 1;
    }

    /** The start of the partition in which, or before which, the copy ends. */
    private RangePosition startOf(Bound copied) {
      return new RangePosition(
          StoreKey.token(copied.partition, 0),
          Arrays.copyOfRange(copied.partition, 10, copied.partition.length),
          RowKeys.LOWEST);
    }

    /** The end of the copy, or the start of the read when that is later. */
    private byte[] to(byte[] from) {
      byte[] last = bound == null ? HIGHEST : bound.lastRow;
      return Arrays.compareUnsigned(from, last) > 0 ? from : last;
    }

    private ReadLimits limits(byte[] from, byte[] to, int rows) {
      ReadLimits wanted = command.limits();
      byte[] start = from.length == 0 ? from : RowKeys.after(from, 0, from.length);
      List<Slice> slices = new ArrayList<>();
      for (Slice slice : wanted.slices()) {
        byte[] low = Arrays.compareUnsigned(slice.start(), start) < 0 ? start : slice.start();
        byte[] high = Arrays.compareUnsigned(slice.end(), to) > 0 ? to : slice.end();
        if (Arrays.compareUnsigned(low, high) < 0) {
          slices.add(new Slice(low, high));
        }
      }
      return new ReadLimits(slices, wanted.includeStatic(), false, rows, wanted.nowSeconds());
    }

    private void append(byte[] key, byte[] fragment) {
      if (fragment.length > 1) {
        out.putLong(walk.token());
        out.putShort(key.length);
        out.put(key);
        out.putInt(fragment.length);
        out.put(fragment);
      }
    }
  }
}
