package io.quorate.sstable.transfer;

import static io.quorate.sstable.table.TokenCuts.bytesIn;

import io.quorate.environment.Callback;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Countdown;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.IoTask;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.TokenCuts;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives SSTables to other nodes, and takes theirs. The unit is a <em>part</em>: the slices of all
 * SSTables of a table for some token ranges. The receiver asks for its ranges, and the source
 * {@linkplain #offer offers} the first of them, up to a certain size.
 *
 * <p>A part is fetched as rows if it is small, or if the source cannot make files of it: its disk
 * is too full for a flush, one of the SSTables is set aside, or there are too many of them. It is
 * also fetched as rows if its files would be tiny.
 *
 * <p>One thread chooses the parts. Each part is then read or written by one of several workers.
 *
 * <p>Safe for concurrent use. Answers are called on any thread.
 */
public final class FileTransfers {
  /** The most chunks of a part that are in flight. */
  public static final int MAX_WINDOW = 8;

  /** The stream of a request that belongs to no other one. */
  public static final long NO_STREAM = 0;

  /** The most chunks that this node keeps for all receivers, besides one for each part. */
  private static final int MAX_KEPT_CHUNKS = 24;

  /** A part is given up when the receiver has not asked for it for so long. */
  private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Environment environment;
  private final TableFiles files;
  private final Flushes flushes;
  private final StreamFlushes streamFlushes;
  private final Compaction compaction;
  private final Executor thread;
  private volatile TransferSizes sizes = TransferSizes.DEFAULT;

  /** The most parts that this node offers at once. Each takes a few megabytes of memory. */
  private final int maxOffers;

  private final List<Executor> workers;
  private final Map<Long, OutgoingFiles> outgoing = new ConcurrentSkipListMap<>();
  private final List<IncomingFiles> incoming = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;

  /** The memtables of the node, and their flushes. */
  public interface Flushes {
    /** Gives the memory that the memtables of a table take. */
    void memtableBytes(UUID tableId, LongConsumer answer);

    void flushTable(UUID tableId, Callback<Done, IOException> answer);

    /** Flushes some tables, with pauses for the requests of clients. */
    void flushInBackground(Predicate<UUID> wanted, Callback<Done, IOException> answer);

    /** Runs a task that may block, while no flush, truncation or drop of a table runs. */
    void runBetweenFlushes(Table table, Runnable task);
  }

  public FileTransfers(
      Environment environment, TableFiles files, Flushes flushes, Compaction compaction) {
    this.environment = environment;
    this.files = files;
    this.flushes = flushes;
    this.streamFlushes = new StreamFlushes(flushes);
    this.compaction = compaction;
    this.thread = environment.background().serial("file-offers");
    int threads = environment.parallelism().rangesAt(0);
    this.maxOffers = Math.max(16, 4 * threads);
    this.workers =
        Stream.generate(() -> environment.background().serial("file-transfer"))
            .limit(Math.max(2, threads))
            .toList();
  }

  /** Returns the worker with the fewest parts. */
  private Executor leastBusy() {
    List<Executor> taken =
        Stream.concat(
                outgoing.values().stream().map(part -> part.worker),
                incoming.stream().map(part -> part.worker))
            .toList();
    return Collections.min(
        workers, Comparator.comparingInt(worker -> Collections.frequency(taken, worker)));
  }

  /** Returns the most bytes of a chunk. */
  public int chunkBytes() {
    return sizes.chunkBytes();
  }

  public void configure(TransferSizes next) {
    sizes = next;
  }

  // ---- the source ----

  /**
   * Prepares the next part of a table. Its files have all writes that this node has applied before
   * the first request of the stream for this table. Later writes reach a quorum of the new
   * replicas.
   *
   * @param wanted at least one range
   * @param stream a random number that the receiver repeats in its requests, or {@link #NO_STREAM}
   */
  public void offer(
      UUID tableId, List<TokenRange> wanted, long stream, Callback<Offer, IOException> answer) {
    List<TokenRange> ranges = TokenRange.union(wanted);
    flushes.memtableBytes(
        tableId,
        memtableBytes ->
            thread.execute(() -> flushIfLarge(tableId, ranges, stream, memtableBytes, answer)));
  }

  private void flushIfLarge(
      UUID tableId,
      List<TokenRange> ranges,
      long stream,
      long memtableBytes,
      Callback<Offer, IOException> answer) {
    double shareOfRing =
        ranges.stream()
            .mapToDouble(range -> ((double) range.last() - range.first()) / 0x1p64)
            .sum();
    long storedBytes = bytesIn(files.version(tableId).tables(), ranges);
    if (storedBytes + shareOfRing * memtableBytes < sizes.leastBytes()) {
      answer.succeeded(new Offer(Offer.ROWS, ranges.getLast().last(), storedBytes));
    } else if (outgoing.size() >= maxOffers) {
      answer.failed(busy());
    } else {
      // The receiver may have purged a tombstone by its age that is still in a memtable here.
      Table table = files.tables().get(tableId);
      boolean purgesByAge = table != null && table.settings().compaction().purgesByAge();
      streamFlushes.flush(
          tableId,
          purgesByAge ? NO_STREAM : stream,
          Callback.of(
              done -> thread.execute(() -> offer(tableId, ranges, true, answer)),
              failure -> thread.execute(() -> offer(tableId, ranges, false, answer))));
    }
  }

  private IOException busy() {
    return new IOException("it already sends files for " + maxOffers + " other fetches");
  }

  private void offer(
      UUID tableId,
      List<TokenRange> ranges,
      boolean isFlushed,
      Callback<Offer, IOException> answer) {
    Table table = files.tables().get(tableId);
    if (table == null || isStopped) {
      answer.failed(new IOException("there is no table " + tableId));
      return;
    }
    Version version = table.retainVersion();
    Offer offer;
    try {
      offer = choose(table, version, ranges, isFlushed);
    } catch (IOException e) {
      failed(table, e, answer);
      return;
    } finally {
      files.release(version.tables());
    }
    answer.succeeded(offer);
  }

  private Offer choose(Table table, Version version, List<TokenRange> ranges, boolean isFlushed)
      throws IOException {
    long lastToken = endOfPart(version.tables(), ranges);
    List<TokenRange> part =
        TokenRange.intersection(ranges, List.of(new TokenRange(Long.MIN_VALUE, lastToken)));
    for (TokenRange range : part) {
      TableManifest.Listed damaged = version.damagedBetween(range.first(), range.last());
      if (damaged != null) {
        throw new IOException(table.refusal(damaged).message());
      }
    }
    List<SSTable> sstables = new ArrayList<>();
    for (SSTable sstable : version.tables()) {
      try {
        if (isSetAside(sstable) ? sstable.spans(part) : sstable.hasEntriesIn(part)) {
          sstables.add(sstable);
        }
      } catch (RuntimeException bug) {
        throw setAside(table, sstable.number(), bug);
      }
    }
    long bytes = bytesIn(sstables, part);
    if (!isFlushed
        || sstables.size() > sizes.partFiles()
        || bytes < sstables.size() * sizes.leastFileBytes()
        || sstables.stream().anyMatch(this::isSetAside)) {
      return new Offer(Offer.ROWS, lastToken, bytes);
    }
    if (outgoing.size() >= maxOffers) {
      throw busy();
    }
    // At random, so that no request of a receiver fits a part after a restart.
    long id = environment.random().nextLong() | 1;
    sstables.forEach(SSTable::retain);
    OutgoingFiles offered =
        new OutgoingFiles(files, table, sstables, part, sizes.chunkBytes(), leastBusy());
    extendLease(offered, LEASE_NANOS);
    outgoing.put(id, offered);
    expire(id);
    return new Offer(id, lastToken, bytes);
  }

  private boolean isSetAside(SSTable sstable) {
    return files.crashGuard().isSetAside(CrashLoopGuard.ofFile(sstable.number()));
  }

  /** Returns the last token of the first part of some ranges. */
  private long endOfPart(List<SSTable> sstables, List<TokenRange> ranges) {
    // A table of a few gigabytes gets smaller parts, so that all workers have some.
    int threads = environment.parallelism().threads();
    long shareBytes = bytesIn(sstables, List.of(TokenRange.ALL)) / threads / 4;
    long partBytes =
        threads == 1
            ? sizes.partBytes()
            : Math.clamp(shareBytes, sizes.rangeBytes(), sizes.partBytes());
    long bytes = 0;
    for (TokenRange range : ranges) {
      long room = partBytes - bytes;
      bytes += bytesIn(sstables, List.of(range));
      if (bytes > partBytes) {
        return TokenCuts.tokenAt(sstables, List.of(range), room);
      } else if (bytes >= sizes.rangeBytes()) {
        return range.last();
      }
    }
    return ranges.getLast().last();
  }

  /** Gives a part up if its lease has ended, or else looks again at that time. */
  private void expire(long id) {
    OutgoingFiles offered = outgoing.get(id);
    if (offered == null) {
      return;
    }
    long leftNanos = offered.leaseEndNanos.get() - environment.clock().nanos();
    if (leftNanos > 0) {
      environment.shards().get(0).schedule(leftNanos, () -> thread.execute(() -> expire(id)));
    } else {
      release(id);
    }
  }

  /** Keeps an offered part for at least some time, because its receiver is slow to reach. */
  public void extendLease(long id, long nanos) {
    OutgoingFiles offered = outgoing.get(id);
    if (offered != null) {
      extendLease(offered, nanos);
    }
  }

  private void extendLease(OutgoingFiles offered, long nanos) {
    offered.leaseEndNanos.accumulateAndGet(environment.clock().nanos() + nanos, Math::max);
  }

  /**
   * Reads a chunk of an offered part.
   *
   * @param number counts from 0
   * @param firstNeeded the first chunk that the receiver lacks. It can be read again, and so can
   *     the later ones. A later one is refused if this node has no memory for it
   * @param answer gets a chunk that is valid during the call only
   */
  public void read(long id, long number, long firstNeeded, Callback<Chunk, IOException> answer) {
    workerOf(id)
        .execute(() -> {
          OutgoingFiles offered = outgoing.get(id);
          if (offered == null) {
            answer.failed(new IOException("it has restarted, or has given up the files"));
            return;
          }
          extendLease(offered, LEASE_NANOS);
          Chunk chunk;
          try {
            chunk = readOrSetAside(offered, number, firstNeeded);
          } catch (IOException e) {
            close(id);
            failed(offered.table, e, answer);
            return;
          }
          if (chunk == null) {
            answer.failed(new IOException("chunk " + number + " is out of order"));
          } else {
            answer.succeeded(chunk);
          }
        });
  }

  private @Nullable Chunk readOrSetAside(OutgoingFiles offered, long number, long firstNeeded)
      throws IOException {
    int kept = outgoing.values().stream().mapToInt(OutgoingFiles::keptChunks).sum();
    try {
      return offered.chunk(number, firstNeeded, MAX_KEPT_CHUNKS + outgoing.size() - kept);
    } catch (RuntimeException bug) {
      throw setAside(offered.table, offered.currentFileNumber(), bug);
    }
  }

  /** Reading a file changes nothing, so a bug in it need not end the node. */
  private IOException setAside(Table table, long number, RuntimeException bug) {
    files.crashGuard().fail(CrashLoopGuard.ofFile(number));
    String what = table.pathOf(number) + " cannot be sent: " + bug;
    files.bugs().report(new SetAsideWork(table.id(), null, what), bug);
    return new IOException(what, bug);
  }

  private void failed(Table table, IOException failure, Callback<?, IOException> answer) {
    if (failure instanceof CorruptFileException damage) {
      files.quarantine(table, damage);
    }
    answer.failed(failure);
  }

  /** Gives up an offered part, which the receiver needs no more. */
  public void release(long id) {
    workerOf(id).execute(() -> close(id));
  }

  private Executor workerOf(long id) {
    OutgoingFiles offered = outgoing.get(id);
    return offered == null ? thread : offered.worker;
  }

  /** Called on the worker of the part. */
  private void close(long id) {
    OutgoingFiles offered = outgoing.remove(id);
    if (offered != null) {
      offered.close();
    }
  }

  // ---- the receiver ----

  /**
   * Prepares for a part of another node. Called before that node is asked for it.
   *
   * @param tokens include those of the part
   * @param epoch an epoch of the metadata that the other node will have applied. The part is
   *     refused if the table is truncated under a later one
   * @return null if there is no such table
   */
  public @Nullable IncomingFiles receive(UUID tableId, TokenRange tokens, long epoch) {
    Table table = files.tables().get(tableId);
    if (table == null) {
      return null;
    }
    IncomingFiles part =
        new IncomingFiles(this, files, table, tokens, epoch, sizes.partFiles(), leastBusy());
    incoming.add(part);
    part.worker.execute(() -> {
      if (isStopped || files.tables().get(tableId) != table) {
        part.close();
      }
    });
    return part;
  }

  /** Returns the size of the chunks that all begun parts still have to write. */
  long expectedBytes() {
    return incoming.stream().mapToLong(part -> part.expectedBytes).sum();
  }

  void forget(IncomingFiles part) {
    incoming.remove(part);
  }

  void install(IncomingFiles part, Callback<Done, IOException> answer) {
    forget(part);
    IoTask install =
        () -> {
          part.install();
          compaction.consider(part.table);
        };
    flushes.runBetweenFlushes(part.table, () -> IoTask.answer(answer, install));
  }

  /**
   * Ends the transfers of a table that is being dropped, or those of all tables if it is null.
   *
   * @param then runs when they use no file any more
   */
  public void stop(@Nullable Table table, Runnable then) {
    thread.execute(() -> {
      isStopped |= table == null;
      Countdown closed = new Countdown(workers.size(), then);
      for (Executor worker : workers) {
        worker.execute(() -> {
          closeParts(worker, table);
          closed.run();
        });
      }
    });
  }

  private void closeParts(Executor worker, @Nullable Table table) {
    outgoing.forEach((id, part) -> {
      if (part.worker.equals(worker) && (table == null || part.table == table)) {
        close(id);
      }
    });
    for (IncomingFiles part : incoming) {
      if (part.worker.equals(worker) && (table == null || part.table == table)) {
        part.close();
      }
    }
  }
}
