package io.quorate.feed;

import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.read.ReadCoordination;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows that the entries of a page name (F4): at a quorum, with repair, and from each
 * <em>namer</em> that owns them. Example: the write {@code x = 2} has reached only A so far.
 *
 * <pre>
 *   A names x, and the page reads B and C          it delivers x = 1, and is past the entry of A
 *   B gets x = 2, acknowledges it, and dies        A and C cover, but have no new entry
 * </pre>
 *
 * <p>So the page has to read A too. If a namer does not return its rows, it is <em>silent</em>, and
 * the page begins again without it.
 *
 * <p>Owned by the shard of its page.
 */
final class NamedRows {
  /** The size at which a page takes no further partition. */
  static final int PAGE_BYTES = 4 << 20;

  /** The first reads are few, because the size of their rows is not known yet. */
  private static final int MIN_OPEN_READS = 8;

  private static final int MAX_OPEN_READS = 256;
  private static final byte[] STATIC_ROW = RowKeys.staticRow();

  private final FeedService feed;
  private final Replicas replicas;
  private final ChangeRead page;
  private final RequestContext context;
  private final MemoryHold held;
  private final Listener listener;
  private final List<Read> reads = new ArrayList<>();

  /** No read begins after this time, so that the page has time for the open ones. */
  private final long lastStartNanos;

  private int started;
  private int open;
  private long rows;
  private long bytes;
  private long largestBytes = 1;
  private @Nullable RequestFailure failure;
  private boolean isStarting;
  private boolean isDone;

  /** Receives one of the outcomes. */
  interface Listener {
    /**
     * @param rows about the number of changes in the parts
     * @param fittingNames the names that were delivered; empty if all were
     */
    void delivered(List<ChangePage.Part> parts, int rows, OptionalInt fittingNames);

    void foundSilent(List<UUID> namers);

    void failed(RequestFailure failure);
  }

  /** The rows of a partition, and the namers that own them but have not returned them. */
  private record Found(ReadResult rows, List<UUID> silent) {}

  /**
   * @param page its limit of rows applies to these reads together
   * @param held accounts for the rows until the page ends
   */
  NamedRows(
      FeedService feed,
      ChangeRead page,
      List<PageEntries.Named> partitions,
      RequestContext context,
      MemoryHold held,
      Listener listener) {
    this.feed = feed;
    this.replicas = feed.replicas;
    this.page = page;
    this.context = context;
    this.held = held;
    this.listener = listener;
    this.lastStartNanos = replicas.nowNanos() + leftNanos() / 3;
    partitions.forEach(partition -> reads.add(new Read(partition)));
  }

  private long leftNanos() {
    return context.deadlineNanos() - replicas.nowNanos();
  }

  /** Starts the reads that may run now, or ends when none is left. */
  void advance() {
    if (isStarting) {
      return; // called by a read that was answered within the loop below
    }
    isStarting = true;
    while (!isDone && started < reads.size() && (started == 0 || mayStartAnother())) {
      open++;
      reads.get(started++).start();
    }
    isStarting = false;
    if (!isDone && open == 0) {
      isDone = true;
      completeRows();
    }
  }

  private boolean mayStartAnother() {
    return failure == null
        && !isFull(rows, bytes)
        && open < Math.min(MIN_OPEN_READS + started - open, MAX_OPEN_READS)
        && open * largestBytes < PAGE_BYTES
        && replicas.nowNanos() - lastStartNanos < 0;
  }

  private boolean isFull(long rowCount, long sizeBytes) {
    return rowCount >= page.limits().liveRows() || sizeBytes >= PAGE_BYTES;
  }

  private void completeRows() {
    List<Read> answered = reads.stream().filter(read -> read.result != null).toList();
    new PartialRows(
            feed,
            page,
            context.deadlineNanos(),
            held,
            answered.stream().map(Read::rows).toList(),
            (index, part, answer) ->
                readPart(replicas, part, answered.get(index).partition.namers, context, answer),
            Callback.of(this::deliver, listener::failed))
        .advance();
  }

  /** Reads a part of a large row. The page fails if a namer has fallen silent by now. */
  static void readPart(
      Replicas replicas,
      PartitionRead part,
      List<UUID> namers,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    Consumer<Found> checked =
        found -> {
          if (found.silent.isEmpty()) {
            answer.succeeded(found.rows);
          } else {
            int received = namers.size() - found.silent.size();
            answer.failed(
                RequestFailure.readTimeout(context.level(), received, namers.size(), true));
          }
        };
    readFrom(replicas, part, namers, true, context, Callback.of(checked, answer::failed));
  }

  private static void readFrom(
      Replicas replicas,
      PartitionRead read,
      List<UUID> allNamers,
      boolean awaitsNamers,
      RequestContext own,
      Callback<Found, RequestFailure> answer) {
    Replanning.start(
        replicas,
        own.deadlineNanos(),
        answer,
        (metadata, planned) -> {
          RequestQuorum any =
              RequestQuorum.ofRead(
                  metadata,
                  read.table().keyspace(),
                  read.token(),
                  own.level(),
                  replicas.localDatacenter());
          List<UUID> namers = new ArrayList<>(allNamers);
          namers.removeIf(namer -> !any.mayAsk(namer));
          RequestQuorum quorum = any.including(awaitsNamers ? namers : List.of()).awaitingSync();
          Consumer<ReadResult> found =
              rows -> {
                namers.removeIf(quorum::agreesWith);
                planned.succeeded(new Found(rows, namers));
              };
          ReadCoordination.start(replicas, read, quorum, own, Callback.of(found, planned::failed));
        });
  }

  private void deliver(PartialRows.Completed completed) {
    List<ChangePage.Part> parts = new ArrayList<>(started);
    int rowCount = 0;
    long sizeBytes = 0;
    int fittingNames = 0;
    boolean haveAllFitted = true;
    for (Read read : reads) {
      ReadResult result = isFull(rowCount, sizeBytes) ? null : read.result;
      int index = parts.size();
      if (result != null && index < completed.partitions().size()) {
        parts.add(read.deliver(result, completed.partitions().get(index), completed.below(index)));
        rowCount += read.rowCount(result);
        sizeBytes += read.sizeBytes(result);
      }
      boolean hasFitted = Arrays.equals(read.partition.deliveredBelow, Slice.ALL.end());
      fittingNames += hasFitted ? read.partition.names.size() : 0;
      haveAllFitted &= hasFitted;
    }
    if (failure != null && parts.isEmpty()) {
      listener.failed(failure);
    } else {
      listener.delivered(
          parts, rowCount, haveAllFitted ? OptionalInt.empty() : OptionalInt.of(fittingNames));
    }
  }

  /** The read of one partition. */
  private final class Read {
    final PageEntries.Named partition;
    @Nullable ReadResult result;

    /** The regular rows to read. */
    private List<Slice> slices = List.of();

    /** The bound below which the slices have all named rows. */
    private byte[] end = Slice.ALL.end();

    private boolean withStatic;

    Read(PageEntries.Named partition) {
      this.partition = partition;
    }

    void start() {
      List<Slice> regular = new ArrayList<>(partition.names.size());
      for (FeedEntry.Name name : partition.names) {
        withStatic |= page.limits().includeStatic() && name.rows().contains(STATIC_ROW, 0, 1);
        addRegular(name.rows(), end, regular);
      }
      slices = regular.size() < 2 ? regular : Slice.union(regular);
      if (slices.size() > maxRows()) {
        slices = slices.subList(0, maxRows());
        end = slices.getLast().end();
      }
      long timeoutNanos = replicas.nowNanos() + leftNanos() / 4;
      read(true, timeoutNanos, _ -> read(false, context.deadlineNanos(), this::failed));
    }

    /** Adds the regular rows of a slice that are below a bound. */
    private static void addRegular(Slice slice, byte[] bound, List<Slice> slices) {
      byte[] from = RowKeys.greater(slice.start(), FeedLog.FIRST_REGULAR);
      byte[] to = RowKeys.lesser(slice.end(), bound);
      if (Arrays.compareUnsigned(from, to) < 0) {
        slices.add(new Slice(from, to));
      }
    }

    /**
     * @param awaitsNamers false after a failure: any quorum then shows which namer is silent
     */
    private void read(boolean awaitsNamers, long deadlineNanos, Consumer<RequestFailure> failed) {
      if (isDone) {
        return;
      }
      ReadLimits all = page.limits();
      ReadLimits limits =
          new ReadLimits(slices, withStatic, false, maxRows(), all.nowSeconds(), all.cells());
      PartitionRead read = new PartitionRead(page.table(), partition.token, partition.key, limits);
      RequestContext own =
          new RequestContext(
              context.level(), deadlineNanos, context.trace(), null, context.isBatch());
      readFrom(
          replicas,
          read,
          partition.namers,
          awaitsNamers,
          own,
          Callback.of(this::succeeded, failed));
    }

    private void succeeded(Found found) {
      if (isDone) {
        return;
      }
      long sizeBytes = found.rows.sizeBytes();
      if (!found.silent.isEmpty()) {
        isDone = true;
        listener.foundSilent(found.silent);
      } else if (sizeBytes >= LocalReplica.LARGE_BYTES && !held.take(sizeBytes)) {
        failed(RequestFailure.noMemory(sizeBytes, replicas.memory()));
      } else {
        result = found.rows;
        rows += rowCount(found.rows);
        bytes += sizeBytes(found.rows);
        largestBytes = Math.max(largestBytes, sizeBytes);
        open--;
        advance();
      }
    }

    private void failed(RequestFailure why) {
      failure = why;
      open--;
      advance();
    }

    /** The result repeats the partition key in each row. */
    private int maxRows() {
      return Math.min(page.limits().liveRows(), PAGE_BYTES / partition.key.length);
    }

    long sizeBytes(ReadResult found) {
      return found.sizeBytes() + (long) partition.key.length * rowCount(found);
    }

    int rowCount(ReadResult found) {
      return Math.max(partition.names.size(), found.liveRows());
    }

    PartitionRows rows() {
      byte[] fragment = Objects.requireNonNull(result).fragment();
      return new PartitionRows(partition.token, partition.key, fragment);
    }

    ChangePage.Part deliver(ReadResult found, PartitionRows completed, byte[] completedBelow) {
      end = RowKeys.lesser(end, completedBelow);
      byte[] reached = found.reached();
      byte[] below = reached == null ? end : RowKeys.lesser(RowKeys.after(reached), end);
      partition.deliveredBelow = below;
      List<Slice> cleared = new ArrayList<>(0);
      List<byte[]> named = new ArrayList<>(partition.names.size());
      if (withStatic) {
        named.add(STATIC_ROW);
      }
      for (FeedEntry.Name name : partition.names) {
        if (name.clears()) {
          addRegular(name.rows(), below, cleared);
        } else if (!name.rows().contains(STATIC_ROW, 0, 1)
            && Arrays.compareUnsigned(name.rows().start(), below) < 0) {
          named.add(name.rows().start());
        }
      }
      named.sort(Arrays::compareUnsigned);
      return new ChangePage.Part(
          completed, completedBelow, cleared.size() < 2 ? cleared : Slice.union(cleared), named);
    }
  }
}
