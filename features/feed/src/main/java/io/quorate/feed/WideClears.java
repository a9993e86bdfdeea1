package io.quorate.feed;

import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Extends each cleared slice to the nearest rows that exist, or to the ends of its partition (F13).
 * Any other bound may be a deleted key: a late insert has named it, or a read or a repair has ended
 * there. Example: the rows 1 and 9 exist.
 *
 * <pre>
 *   the slice     the clear
 *   [7, 7]        (1, 9)
 *   (10, 20]      (9, end of the partition)
 * </pre>
 *
 * <p>Owned by the shard of its page.
 */
final class WideClears {
  private static final int MAX_OPEN_READS = 16;

  /** One row would be enough, but a replica may have rows that the others have deleted. */
  private static final int ROWS_PER_READ = 16;

  private static final Slice REGULAR = new Slice(FeedLog.FIRST_REGULAR, Slice.ALL.end());

  private final FeedService feed;
  private final Shard shard;
  private final ChangeRead page;
  private final RequestContext context;
  private final MemoryHold held;
  private final PageEntries entries;
  private final List<ChangePage.Part> parts;
  private final Callback<Result, RequestFailure> answer;

  /** After this time, only the first slice is extended. A later page gets the others. */
  private final long lastStartNanos;

  private int nextPart;
  private int open = MAX_OPEN_READS;
  private int started;
  private boolean isCut;
  private @Nullable RequestFailure failure;

  /**
   * @param fittingNames the number of slices that were extended; empty if all were
   */
  record Result(List<ChangePage.Part> parts, OptionalInt fittingNames) {}

  WideClears(
      FeedService feed,
      ChangeRead page,
      RequestContext context,
      MemoryHold held,
      PageEntries entries,
      List<ChangePage.Part> parts,
      Callback<Result, RequestFailure> answer) {
    this.feed = feed;
    this.shard = feed.shards.currentOrFirst();
    this.page = page;
    this.context = context;
    this.held = held;
    this.entries = entries;
    this.parts = new ArrayList<>(parts);
    this.answer = answer;
    long now = feed.replicas.nowNanos();
    this.lastStartNanos = now + (context.deadlineNanos() - now) / 4;
  }

  void start() {
    for (int i = 0; i < MAX_OPEN_READS; i++) {
      takeNextPart();
    }
  }

  private void takeNextPart() {
    while (failure == null && nextPart < parts.size()) {
      List<Slice> cleared = parts.get(nextPart++).cleared();
      if (!cleared.stream().allMatch(REGULAR::equals)) {
        extend(nextPart - 1, new ArrayDeque<>(cleared), new ArrayList<>());
        return;
      }
    }
    if (--open == 0 && failure != null) {
      answer.failed(failure);
    } else if (open == 0) {
      answer.succeeded(new Result(parts, isCut ? OptionalInt.of(started) : OptionalInt.empty()));
    }
  }

  /** Extends the remaining slices of a part, one after the other. */
  private void extend(int index, ArrayDeque<Slice> left, List<Slice> wide) {
    ChangePage.Part part = parts.get(index);
    Slice slice = left.poll();
    if (slice == null || (started > 0 && feed.replicas.nowNanos() - lastStartNanos > 0)) {
      if (slice != null) {
        isCut = true;
        entries.partition(part.rows().key()).deliveredBelow = slice.start();
      }
      parts.set(
          index, new ChangePage.Part(part.rows(), part.below(), Slice.union(wide), part.named()));
      shard.execute(this::takeNextPart);
      return;
    }
    started++;
    BiConsumer<byte[], byte[]> add =
        (from, to) -> {
          wide.add(new Slice(from, to));
          while (!left.isEmpty() && Arrays.compareUnsigned(left.getFirst().end(), to) <= 0) {
            left.remove();
          }
          shard.execute(() -> extend(index, left, wide));
        };
    var before = List.of(new Slice(REGULAR.start(), slice.start()));
    var after = List.of(new Slice(slice.end(), REGULAR.end()));
    findBound(
        part.rows(),
        before,
        true,
        from -> findBound(part.rows(), after, false, to -> add.accept(from, to)));
  }

  /** Reads a slice up to the first row that exists, and passes on the bound before that row. */
  private void findBound(
      PartitionRows of, List<Slice> slices, boolean reversed, Consumer<byte[]> then) {
    if (slices.stream().allMatch(slice -> Arrays.equals(slice.start(), slice.end()))) {
      then.accept(reversed ? REGULAR.start() : REGULAR.end());
      return;
    }
    ReadLimits all = page.limits();
    ReadLimits limits =
        new ReadLimits(slices, false, reversed, ROWS_PER_READ, all.nowSeconds(), all.cells());
    read(
        new PartitionRead(page.table(), of.token(), of.key(), limits),
        (fragment, reached) -> {
          byte[] row = nearestRow(fragment, reversed);
          if (row != null && all.nowSeconds() == 0) {
            failed(
                RequestFailure.overloaded(
                    "No other node confirms this node's clock. Retry, and check the clocks"));
          } else if (row != null) {
            then.accept(reversed ? RowKeys.after(row) : row);
          } else {
            List<Slice> rest = reached == null ? List.of() : limits.after(reached).slices();
            shard.execute(() -> findBound(of, rest, reversed, then));
          }
        });
  }

  /** Passes on the rows of a read, and the key at which it has ended early. */
  private void read(PartitionRead read, BiConsumer<byte[], byte @Nullable []> then) {
    PartialRows.Reader reader =
        (_, part, rows) -> NamedRows.readPart(feed.replicas, part, List.of(), context, rows);
    Consumer<ReadResult> complete =
        found -> {
          var rows = List.of(new PartitionRows(read.token(), read.key(), found.fragment()));
          Callback<PartialRows.Completed, RequestFailure> completed =
              Callback.of(
                  it -> then.accept(it.partitions().getFirst().fragment(), found.reached()),
                  this::failed);
          new PartialRows(feed, page, context.deadlineNanos(), held, rows, reader, completed)
              .advance();
        };
    reader.read(0, read, Callback.of(complete, this::failed));
  }

  private byte @Nullable [] nearestRow(byte[] fragment, boolean reversed) {
    byte[] nearest = null;
    FragmentReader stored = new FragmentReader().reset(fragment);
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW
          && (reversed || nearest == null)
          && OldDeletions.exists(stored, page)) {
        nearest = stored.rowKey();
      }
    }
    return nearest;
  }

  private void failed(RequestFailure why) {
    failure = why;
    takeNextPart();
  }
}
