package io.quorate.feed;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedRange;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.FeedHistory;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read of this node's entries (F3). It waits for the conditional updates that the node has
 * accepted, and checks the fence. Then it takes a stamp, the <em>head</em>, and reads all lanes up
 * to the head. A shard logs an entry in the task that takes its stamp. So all entries up to the
 * head can be read after the next sync.
 *
 * <p>Owned by the shard that received the request.
 */
final class TailRead {
  /** Limits the work if most entries are of other tokens. */
  private static final int MAX_EXAMINED_BYTES = 8 << 20;

  private static final int EXAMINED_BYTES_PER_ENTRY = 128;
  private static final int MIN_STEP_ENTRIES = 32;

  /** Each read waits for another shard, and its rows take memory. */
  private static final int MAX_LANES_AT_ONCE = 8;

  private final FeedService feed;
  private final Replicas replicas;
  private final Shard shard;
  private final TailRequest request;
  private final UUID table;
  private final long epoch;
  private final Callback<Tail, ReplicaRefusal> answer;

  /** The stamp up to which each lane was read. */
  private final SortedMap<Integer, Long> lanes = new TreeMap<>();

  private final List<Found> found = new ArrayList<>();
  private long foundBytes;
  private long examinedBytes;
  private int openReads;
  private @Nullable ReplicaRefusal refusal;
  private boolean hasGivenUp;
  private boolean lacksUpdates;
  private boolean lacksLastEntry;
  private long head;

  /** Entries of earlier epochs are hidden from each cursor, also from a forged one. */
  private long historyEpoch;

  /** The stamp after which the lanes are read. */
  private long start;

  /** An entry as it is stored. Decoded, it may take fifteen times the memory. */
  private record Found(long stamp, long token, byte[] value) {}

  /**
   * @param epoch of the metadata with which the page was planned. This node has all its changes
   *     that concern the table
   */
  TailRead(
      FeedService feed, TailRequest request, long epoch, Callback<Tail, ReplicaRefusal> answer) {
    this.feed = feed;
    this.replicas = feed.replicas;
    this.shard = feed.shards.currentOrFirst();
    this.request = request;
    this.table = request.origin().table();
    this.epoch = epoch;
    this.answer = answer;
  }

  void start(long deadlineNanos) {
    if (request.isFirst()) {
      // From now on this node accepts no write from before the feed, not even after a power loss.
      feed.afterWritesWithoutEntries(
          () -> shard.execute(() -> replicas.ring().whenDurable(this::takeHead)));
    } else {
      awaitUpdates(deadlineNanos);
    }
  }

  /**
   * A blocked transaction must not hold up the other rows, so the wait ends before the deadline.
   */
  private void awaitUpdates(long deadlineNanos) {
    Timer timeout =
        shard.schedule(
            Math.max(0, (deadlineNanos - replicas.nowNanos()) / 2),
            () -> {
              hasGivenUp = true;
              lacksUpdates = true;
              takeHead();
            });
    TokenRange tokens = request.origin().tokens();
    feed.shards.<Boolean, ReplicaRefusal>askEach(
        feed.barrier().unclearShards(tokens.first(), tokens.last()),
        (_, passed) -> awaitOnShard(tokens, passed::succeeded),
        Callback.of(
            areApplied -> {
              if (!hasGivenUp) {
                lacksUpdates = areApplied.contains(false);
                timeout.cancel();
                takeHead();
              }
            },
            answer::failed));
  }

  /**
   * Waits only for the tokens that this node owns. A former owner never learns the outcome of its
   * open proposals. The new owner has fetched them, and waits in its place.
   *
   * @param passed receives whether the updates were applied
   */
  private void awaitOnShard(TokenRange part, Consumer<Boolean> passed) {
    ClusterMetadata metadata = replicas.ring().metadata();
    TableMetadata schema = metadata.table(table);
    List<TokenRange> owned =
        schema == null
            ? List.of()
            : TokenRange.intersection(
                metadata.placement().ownedTokens(request.node(), schema.keyspace()), List.of(part));
    List<Boolean> outcomes = new ArrayList<>();
    Consumer<Boolean> ended =
        isApplied -> {
          outcomes.add(isApplied);
          if (outcomes.size() > owned.size()) {
            passed.accept(!outcomes.contains(false));
          }
        };
    for (TokenRange range : owned) {
      feed.barrier()
          .await(
              new AwaitedRange(request.updates(), table, range.first(), range.last(), _ -> true),
              Callback.of(_ -> {}, _ -> ended.accept(false)),
              () -> ended.accept(true));
    }
    ended.accept(true);
  }

  private void takeHead() {
    head = feed.log.nextStamp();
    // Checked after the head: a write up to the head must not have found the feed switched off.
    // Nor may it have a column that the coordinator does not know.
    ClusterMetadata metadata = replicas.ring().metadata();
    String interruption = request.origin().interruption(metadata);
    long lag = replicas.internode().tableEpochs().allowedLag(table, metadata.epoch());
    long alteredAt = Math.min(metadata.schemaEpoch(), metadata.epoch() - lag);
    if (interruption != null || replicas.isStale(table, epoch) || alteredAt > epoch) {
      String why = "the schema or the owners have changed since the page was planned";
      answer.failed(new ReplicaRefusal(ReplicaRefusal.Kind.STALE, why, metadata.epoch()));
      return;
    }
    if (request.isFirst()) {
      start = request.position() == TailRequest.HEAD ? head : head - feed.marginNanos();
      FeedState state = feed.log.state();
      answer.succeeded(
          new Tail(List.of(), feed.log.series(), start, false, false, state.floor() > start));
      return;
    }
    historyEpoch = FeedHistory.historyEpoch(metadata, table);
    // An old entry may have expired. Without it, a copy ends so early that FeedLog.knows tells.
    long entry = request.lastEntry();
    boolean isRecent = entry > Math.max(0, request.position() - FeedState.MARGIN_NANOS);
    lacksLastEntry = isRecent && entry < head && request.series() != feed.log.series();
    Runnable read = () -> findLastEntry(feed.log.state().lanes().iterator());
    replicas.local().engine().afterEarlierWrites(() -> shard.execute(read));
  }

  /**
   * Tells a copy of the running node from a power loss, after a restart. A delivered entry was
   * synced (F4), so only a copy lacks it.
   */
  private void findLastEntry(Iterator<Integer> unread) {
    if (!lacksLastEntry || !unread.hasNext()) {
      readLanes();
      return;
    }
    Consumer<ReadResult> next =
        rows -> {
          lacksLastEntry = rows.liveRows() == 0;
          findLastEntry(unread);
        };
    long entry = request.lastEntry();
    read(unread.next(), entry, entry, Callback.of(next, answer::failed));
  }

  private void readLanes() {
    // Other replicas stand in for a lost node until a page covers, so it needs no older entries.
    long position = isForgotten() ? TailRequest.UNKNOWN : request.position();
    start = isLost() ? Math.max(position, head - feed.marginNanos()) : position;
    feed.log.state().lanes().forEach(lane -> lanes.put(lane, start));
    feed.consumers.asked(request.origin(), position);
    readOn();
  }

  private boolean isLost() {
    return feed.log.state().floor() > request.position() || isForgotten();
  }

  /** Returns whether the position is from a time that the disk of this node has forgotten. */
  private boolean isForgotten() {
    return lacksLastEntry
        || request.position() > head
        || (request.series() != 0 && !feed.log.knows(request.series(), request.position()));
  }

  /** Reads more of the lanes that are furthest behind, or answers. */
  private void readOn() {
    long upTo = Collections.min(lanes.values());
    if (upTo == head || (upTo > start && hasEnough(upTo))) {
      finish(upTo);
      return;
    }
    List<Map.Entry<Integer, Long>> behind =
        lanes.entrySet().stream()
            .filter(lane -> lane.getValue() != head)
            .sorted(Map.Entry.comparingByValue())
            .limit(Math.min(Math.ceilDiv(lanes.size(), 2), MAX_LANES_AT_ONCE))
            .toList();
    openReads = behind.size();
    for (Map.Entry<Integer, Long> each : behind) {
      int lane = each.getKey();
      read(lane, each.getValue() + 1, head, Callback.of(rows -> add(lane, rows), this::refuse));
    }
  }

  private void read(int lane, long first, long last, Callback<ReadResult, ReplicaRefusal> rows) {
    byte[] key = FeedLog.keyOf(lane);
    Slice rest = new Slice(FeedLog.rowKey(table, first), FeedLog.rowKey(table, last + 1));
    int entries = Math.max(MIN_STEP_ENTRIES, request.limit() / feed.log.state().lanes().size() / 2);
    ReadLimits limits = new ReadLimits(List.of(rest), false, false, entries, 0);
    replicas
        .local()
        .read(
            new ReadCommand(InternalTable.FEED.id(), Murmur3.token(key), key, limits),
            rows.on(shard));
  }

  private void refuse(ReplicaRefusal why) {
    refusal = why;
    endRead();
  }

  private void endRead() {
    if (--openReads > 0) {
      return;
    }
    if (refusal == null) {
      readOn();
    } else {
      answer.failed(refusal);
    }
  }

  private boolean hasEnough(long upTo) {
    return examinedBytes > MAX_EXAMINED_BYTES
        || foundBytes > request.maxBytes()
        || found.stream().filter(entry -> entry.stamp() <= upTo).count() >= request.limit();
  }

  private void add(int lane, ReadResult rows) {
    FragmentReader entries = new FragmentReader().reset(rows.fragment());
    RowReader cell = new RowReader();
    long fullAtBytes = foundBytes + request.maxBytes() / lanes.size();
    byte[] reached = rows.reached();
    long upTo = reached == null ? head : FeedLog.stampOf(reached, 0);
    while (entries.next() != FragmentReader.Entry.END) {
      if (!entries.row(cell).nextCell()) {
        refuse(new ReplicaRefusal("an entry of the change feed cannot be read"));
        return;
      }
      long stamp = FeedLog.stampOf(entries.bytes(), entries.keyOffset());
      if (foundBytes > fullAtBytes) {
        upTo = stamp - 1;
        break;
      }
      int offset = cell.valueOffset();
      byte[] value = Arrays.copyOfRange(cell.bytes(), offset, offset + cell.valueLength());
      Found entry = new Found(stamp, FeedEntry.tokenOf(value), value);
      examinedBytes += EXAMINED_BYTES_PER_ENTRY + value.length;
      boolean isHidden =
          cell.nextCell() && ByteReader.longAt(cell.bytes(), cell.valueOffset()) < historyEpoch;
      if (!isHidden && request.origin().tokens().contains(entry.token())) {
        found.add(entry);
        foundBytes += value.length;
      }
    }
    lanes.put(lane, upTo);
    endRead();
  }

  private void finish(long readUpTo) {
    found.sort(Comparator.comparingLong(Found::stamp));
    List<FeedEntry> entries = new ArrayList<>();
    long upTo = readUpTo;
    long bytes = 0;
    for (Found entry : found) {
      if (entry.stamp() > upTo || entries.size() == request.limit() || bytes > request.maxBytes()) {
        upTo = Math.min(upTo, entry.stamp() - 1);
        break;
      }
      entries.add(FeedEntry.decode(entry.stamp(), entry.value()));
      bytes += entries.getLast().sizeBytes();
    }
    // The floor is read last: it rises before entries are removed.
    long series = feed.log.series();
    answer.succeeded(new Tail(entries, series, upTo, upTo < head, lacksUpdates, isLost()));
  }
}
