package io.quorate.coordinator.replica;

import io.quorate.coordinator.index.ViewIndex;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.environment.WorkloadId;
import io.quorate.metadata.schema.ViewKeys;
import io.quorate.sstable.OrderedCommand;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.index.KeyRange;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.index.Posting;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.StoreKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers one {@link ViewRequest} on this node. It finds the first postings, and reads their rows.
 *
 * <p>The node leaves out the rows that no longer have a key in the range. That is safe although its
 * version may be old. If the merged row has such a key, then the replica with the newest value of
 * the key's column has it too, and returns the row.
 *
 * <p>Owned by one shard.
 */
final class ViewWalk {
  /** An answer ends after this number of postings, however many of them are outdated. */
  private static final int MAX_POSTINGS = 8_192;

  /** A shard serves other requests after this number of rows. */
  private static final int ROWS_AT_ONCE = 256;

  /** The greatest number of rows for which a shard waits. */
  private static final int WINDOW = 16;

  private final LocalReplica local;
  private final WorkloadId workload;
  private final Shard shard;
  private final ViewKeys keys;
  private final ViewRequest request;
  private final KeyRange range;
  private final long deadlineNanos;
  private final Callback<ViewAnswer, ReplicaRefusal> answer;
  private final int wanted;
  private final int mostBytes;

  /** The rows that were read, by their keys in the table; null for those that are left out. */
  private final Map<ByteBuffer, @Nullable ViewRow> read = new HashMap<>();

  /** The rows of the answer, by the number of the posting that has led to them. */
  private final NavigableMap<Integer, Found> found = new TreeMap<>();

  private OrderedSearch.Found batch = new OrderedSearch.Found(List.of(), null);
  private int next;
  private int postings;
  private int matches;
  private long bytes;
  private int openReads;
  private int rowsSincePause;
  private boolean isAdvancing;
  private boolean done;

  private record Found(Posting posting, ViewRow row, long bytes) {}

  ViewWalk(
      LocalReplica local,
      Shard shard,
      ViewKeys keys,
      ViewRequest request,
      long deadlineNanos,
      Callback<ViewAnswer, ReplicaRefusal> answer) {
    this.local = local;
    this.workload = local.shards().workload();
    this.shard = shard;
    this.keys = keys;
    this.request = request;
    this.range = request.range();
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
    this.wanted = request.limits().liveRows();
    this.mostBytes = request.mostBytes();
  }

  void start() {
    local.awaitUpdates(
        new AwaitedRange(
            request.updates(),
            request.table(),
            request.owned().getFirst().first(),
            request.owned().getLast().last(),
            ChangeFilters.ofTerms(new ViewIndex(keys), key -> range.contains(key, null))),
        answer,
        () -> local.runWithinBudget(shard, () -> search(range)));
  }

  /** Searches for as many postings as are wanted, or as were read in vain. */
  private void search(KeyRange rest) {
    int limit = Math.min(Math.max(wanted, 2 * postings), ViewRequest.MAX_ROWS);
    local
        .engine()
        .search(
            new OrderedCommand(
                request.table(), keys.signature(), rest, request.owned(), limit, deadlineNanos),
            Callback.of(
                result -> {
                  batch = result;
                  next = 0;
                  local.shards().turns(shard).run(workload, this::advance);
                },
                failure -> fail(LocalReplica.refusal(failure))));
  }

  /** Begins further reads of rows. Those of this shard may end at once. */
  private void advance() {
    if (isAdvancing || done) {
      return;
    }
    isAdvancing = true;
    while (!done && openReads < WINDOW && wantsNext()) {
      if (++rowsSincePause > ROWS_AT_ONCE
          || (rowsSincePause > 1 && local.shards().turns(shard).isOver())) {
        pause(this::advance);
        return;
      }
      postings++;
      read(batch.postings().get(next++));
    }
    isAdvancing = false;
    if (!done && openReads == 0) {
      endBatch();
    }
  }

  private void pause(Runnable then) {
    isAdvancing = true;
    local
        .shards()
        .turns(shard)
        .later(
            workload,
            () -> {
              rowsSincePause = 0;
              isAdvancing = false;
              then.run();
            });
  }

  /** An answer must not end between two postings of the same key. */
  private boolean wantsNext() {
    List<Posting> all = batch.postings();
    return next < all.size()
        && (next == 0 || !hasEnough() || all.get(next).hasTermOf(all.get(next - 1)));
  }

  private boolean hasEnough() {
    return matches >= wanted || bytes >= mostBytes || postings >= MAX_POSTINGS;
  }

  private void read(Posting posting) {
    byte[] candidate = posting.candidate();
    ByteBuffer name = ByteBuffer.wrap(candidate);
    if (read.containsKey(name)) {
      count(read.get(name), posting);
      return;
    }
    read.put(name, null);
    long token = StoreKey.token(candidate, 0);
    byte[] key = StoreKey.partitionKey(candidate);
    long nowSeconds = request.limits().nowSeconds();
    int number = postings;
    openReads++;
    local.read(
        new ReadCommand(
            request.table(),
            token,
            key,
            ViewRow.limits(candidate, nowSeconds, request.limits().cells())),
        request.updates(),
        Callback.of(
            result -> {
              openReads--;
              ViewRow row =
                  ViewRow.of(keys, new PartitionRows(token, key, result.fragment()), nowSeconds);
              // A row that has just moved within the range has no posting in this batch.
              if (row != null && row.mayBeIn(range, null)) {
                read.put(name, row);
                keep(number, new Found(posting, row, key.length + result.sizeBytes()));
                count(row, posting);
              }
              advance();
            },
            this::fail));
  }

  /** Adds a row, and drops the last rows if those before them fill the answer. */
  private void keep(int number, Found added) {
    found.put(number, added);
    bytes += added.bytes();
    while (bytes >= mostBytes && found.size() > 1) {
      Found last = found.lastEntry().getValue();
      Found before = found.lowerEntry(found.lastKey()).getValue();
      if (bytes - last.bytes() < mostBytes || last.posting().hasTermOf(before.posting())) {
        return;
      }
      found.pollLastEntry();
      read.put(ByteBuffer.wrap(last.posting().candidate()), null);
      bytes -= last.bytes();
    }
  }

  /** Returns the key up to which the answer is complete; null for the whole range. */
  private byte @Nullable [] reached() {
    if (bytes >= mostBytes && !found.isEmpty()) {
      return found.lastEntry().getValue().posting().term();
    }
    List<Posting> all = batch.postings();
    return next < all.size() ? all.get(next - 1).term() : batch.reached();
  }

  private void count(@Nullable ViewRow row, Posting posting) {
    ViewKeys.Key key = row == null ? null : row.key();
    matches += key != null && Arrays.equals(key.bytes(), posting.term()) ? 1 : 0;
  }

  private void endBatch() {
    byte[] end = reached();
    // A search that finds nothing has used up its effort for the rows of other tokens or slices.
    postings += batch.postings().isEmpty() ? ViewRequest.MAX_ROWS : 0;
    if (end != null && !hasEnough()) {
      pause(() -> search(range.after(end)));
      return;
    }
    done = true;
    List<PartitionRows> rows = new ArrayList<>(found.size());
    for (Found each : found.values()) {
      if (end == null || each.row().mayBeIn(range, end)) {
        rows.add(each.row().stored());
      }
    }
    answer.succeeded(new ViewAnswer(rows, end));
  }

  private void fail(ReplicaRefusal refusal) {
    if (!done) {
      done = true;
      answer.failed(refusal);
    }
  }
}
