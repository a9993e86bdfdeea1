package io.quorate.feed;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.read.RangeCoordination;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Grants;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One page of a change feed:
 *
 * <ol>
 *   <li>Ask all nodes for their tails (F3).
 *   <li>Read the rows that the oldest entries name (F4).
 *   <li>Continue the first scan, if it has not ended (F7).
 *   <li>Advance the nodes that have answered (F5), and decide whether the page covers (F6).
 * </ol>
 *
 * <p>A first page takes only the first step, in which each node tells its first position.
 *
 * <p>Owned by the calling shard.
 */
final class PageCoordination implements NamedRows.Listener {
  private static final int MIN_TAIL_ENTRIES = 16;

  private final FeedService feed;
  private final Replicas replicas;
  private final Shard shard;
  private final long epoch;

  /** The last epoch that has concerned the table. The next coordinator waits for no later one. */
  private final long tableEpoch;

  private final Coverage coverage;
  private final ChangeRead read;
  private final FeedCursor cursor;
  private final RequestContext context;
  private final Callback<ChangePage, RequestFailure> answer;
  private final MemoryHold held;

  private final Map<UUID, Tail> tails = new TreeMap<>();
  private final SortedSet<UUID> lost;

  /** The nodes whose tails may still arrive. */
  private final Set<UUID> awaited = new HashSet<>();

  private @Nullable Timer stragglers;
  private @Nullable ReplicaRefusal refusal;
  private PageEntries entries = new PageEntries(tails, 1);

  /** True if a name was left to the entry of a purged deletion, which may be after the heads. */
  private boolean awaitsDeletion;

  /**
   * @param cursor for a first page, one without positions
   */
  PageCoordination(
      FeedService feed,
      ClusterMetadata metadata,
      ChangeRead read,
      FeedCursor cursor,
      RequestContext context,
      Callback<ChangePage, RequestFailure> answer) {
    this.feed = feed;
    this.replicas = feed.replicas;
    this.shard = feed.shards.currentOrFirst();
    this.epoch = metadata.epoch();
    this.tableEpoch =
        epoch - replicas.internode().tableEpochs().allowedLag(read.table().id(), epoch);
    this.coverage = new Coverage(metadata, read.table().keyspace(), cursor.origin());
    this.read = read;
    this.cursor = cursor;
    this.context =
        new RequestContext(
            coverage.level(), context.deadlineNanos(), context.trace(), null, context.isBatch());
    this.answer = answer;
    this.held = new MemoryHold(replicas.memory());
    this.lost = new TreeSet<>(cursor.lost());
    lost.retainAll(coverage.nodes().keySet());
  }

  // ---- the tails ----

  void start() {
    Optional<RequestFailure> unavailable = coverage.unavailable(replicas::isAlive);
    if (unavailable.isPresent()) {
      failed(unavailable.get());
      return;
    }
    List<NodeInfo> live = coverage.nodes().values().stream().filter(replicas::isAlive).toList();
    live.forEach(node -> awaited.add(node.hostId()));
    long timeoutNanos = (context.deadlineNanos() - replicas.nowNanos()) / 2;
    RequestQuorum quorum = coverage.quorum(read.tokens().first());
    // Each name is on about two quorums of nodes. Twice a node's share allows for uneven keys.
    int share = 2 * (2 * quorum.required() * maxNames() / live.size());
    int limit = Math.max(MIN_TAIL_ENTRIES, Math.min(share, maxNames()));
    // The tails must leave memory for the rows that they name.
    long memoryBytes = replicas.memory().limitBytes() / 4 / live.size();
    int maxBytes = (int) Math.min(memoryBytes, TailRequest.MAX_BYTES);
    for (NodeInfo node : live) {
      FeedCursor.Position before = cursor.position(node.hostId());
      long position = before.stamp();
      if (isFirst()) {
        position = read.withRows() ? TailRequest.RECENT : TailRequest.HEAD;
      }
      feed.ask(
          node,
          new TailRequest(
              node.hostId(),
              cursor.origin(),
              position,
              before.series(),
              limit,
              maxBytes,
              quorum.awaitedUpdates(timeoutNanos),
              before.lastEntry()),
          epoch,
          replicas.nowNanos() + timeoutNanos,
          Callback.of(tail -> answered(node, tail), why -> refused(node, why)));
    }
  }

  private boolean isFirst() {
    return read.cursor() == null;
  }

  private int maxNames() {
    return Math.min(cursor.pace(), rowsOfEntries());
  }

  /** The first scan gets at least half of each page. */
  private int rowsOfEntries() {
    int rows = read.limits().liveRows();
    return cursor.scan() == null ? rows : Math.ceilDiv(rows, 2);
  }

  private void answered(NodeInfo node, Tail tail) {
    if (!awaited.remove(node.hostId())) {
      return;
    }
    if (!held.takeAnswer(tail.sizeBytes())) {
      endWaiting();
      failed(RequestFailure.noMemory(tail.sizeBytes(), replicas.memory()));
      return;
    }
    tails.put(node.hostId(), tail.after(cursor.position(node.hostId())));
    if (tail.isLost()) {
      lost.add(node.hostId());
    }
    awaitOthers();
  }

  private void refused(NodeInfo node, ReplicaRefusal why) {
    if (!awaited.remove(node.hostId())) {
      return;
    }
    refusal = why.orMoreHopeful(refusal);
    if (why.isStale()) {
      // The page is planned again. A first page that went on would count this node as lost.
      replicas.internode().refusedAsStale(why.neededEpoch());
      endWaiting();
      failed(tooFewTails());
    } else {
      awaitOthers();
    }
  }

  /**
   * Once the answers cover and are a quorum, the other nodes get only a short time. A first page
   * waits for all, because a node without a position counts as lost.
   */
  private void awaitOthers() {
    if (awaited.isEmpty()) {
      useTails();
    } else if (stragglers == null && !isFirst() && covers(this::isUsable) && hasQuorum()) {
      List<NodeInfo> late = awaited.stream().map(coverage.nodes()::get).toList();
      long sinceNanos = replicas.nowNanos();
      stragglers =
          shard.schedule(replicas.bulkOverdueAfterNanos(late), () -> giveUp(late, sinceNanos));
    }
  }

  /** The scan of this page must not wait for the same nodes again. */
  private void giveUp(List<NodeInfo> late, long sinceNanos) {
    for (NodeInfo node : late) {
      if (awaited.contains(node.hostId()) && !replicas.isLocal(node)) {
        replicas.internode().slowScanners().overdue(node, replicas.nowNanos(), sinceNanos);
      }
    }
    useTails();
  }

  /** After a change of ownership, fewer nodes than a quorum can cover. */
  private boolean hasQuorum() {
    return coverage.unavailable(tails::containsKey).isEmpty();
  }

  private boolean isUsable(UUID node) {
    Tail tail = tails.get(node);
    return tail != null && !tail.lacksUpdates() && !lost.contains(node);
  }

  private boolean covers(Predicate<UUID> isPresent) {
    return coverage.covers(cursor.covered(), isPresent);
  }

  private void endWaiting() {
    awaited.clear();
    if (stragglers != null) {
      stragglers.cancel();
    }
  }

  private void useTails() {
    endWaiting();
    if (!hasQuorum()) {
      failed(tooFewTails());
    } else if (isFirst()) {
      finishFirst();
    } else if (!covers(node -> !lost.contains(node))) {
      failed(FeedService.invalidCursor(losses()));
    } else {
      leaveOutSick();
      readRows();
    }
  }

  private RequestFailure tooFewTails() {
    int required = coverage.owners().quorum();
    int received = Math.min(tails.size(), required - 1);
    return Objects.requireNonNullElse(refusal, ReplicaRefusal.NO_ANSWER)
        .asReadFailure(read.table(), context.level(), received, required, 1, false);
  }

  private String losses() {
    int removed = coverage.owners().removed() - cursor.covered().removed();
    List<String> losses = new ArrayList<>();
    if (!lost.isEmpty()) {
      losses.add(
          "the changes that it needs have expired (change_feed_retention) or were damaged on "
              + addresses(lost)
              + " (or these nodes did not answer its first page, or run on old copies of their"
              + " disks)");
    }
    if (removed > 0) {
      losses.add((removed == 1 ? "a node was" : removed + " nodes were") + " removed meanwhile");
    }
    return String.join(", and ", losses);
  }

  private String addresses(Set<UUID> nodes) {
    return nodes.stream()
        .map(replicas.ring().metadata()::addressOf)
        .collect(Collectors.joining(", "));
  }

  /** A sick namer would slow down each read. */
  private void leaveOutSick() {
    for (NodeInfo node : coverage.nodes().values()) {
      if (replicas.internode().peers().isSick(node)
          && covers(other -> isUsable(other) && !other.equals(node.hostId()))) {
        tails.remove(node.hostId());
      }
    }
  }

  private void finishFirst() {
    if (!covers(this::isUsable)) {
      failed(
          RequestFailure.unavailable(context.level(), coverage.owners().quorum(), 0)
              .withMessage(
                  "The change feed was damaged on %s. Begin again in a few minutes"
                      .formatted(addresses(lost))));
      return;
    }
    SortedMap<UUID, FeedCursor.Position> positions = new TreeMap<>();
    for (UUID node : coverage.nodes().keySet()) {
      Tail tail = tails.get(node);
      positions.put(node, tail == null ? FeedCursor.Position.UNKNOWN : tail.end());
    }
    FeedCursor first =
        new FeedCursor(
            cursor.origin(),
            tableEpoch,
            cursor.covered(),
            cursor.pace(),
            positions,
            lost,
            cursor.scan(),
            cursor.grant());
    succeed(List.of(), first, false);
  }

  // ---- the rows ----

  private void readRows() {
    entries = new PageEntries(tails, maxNames());
    ChangeRead ofEntries =
        new ChangeRead(
            read.table(),
            read.tokens(),
            null,
            false,
            read.limits().withLiveRows(rowsOfEntries()),
            read.reader());
    new NamedRows(feed, ofEntries, entries.partitions(), context, held, this).advance();
  }

  @Override
  public void foundSilent(List<UUID> namers) {
    namers.forEach(tails::remove);
    readRows();
  }

  @Override
  public void delivered(List<ChangePage.Part> parts, int rows, OptionalInt fittingNames) {
    if (cursor.grant() == 0) {
      continueScan(parts, rows, fittingNames);
      return;
    }
    Grants grants = replicas.ring().metadata().grants();
    List<ChangePage.Part> permitted = new ArrayList<>(parts.size());
    for (ChangePage.Part part : parts) {
      var names = entries.partition(part.rows().key()).names;
      var shown = OldDeletions.permitted(part, names, grants, cursor.grant(), read);
      if (shown == null) {
        failed(
            FeedService.invalidCursor(
                "it would name a row that may have been deleted before the GRANT to this consumer."
                    + " A replica has reported the deletion late, a node that was cut off has made"
                    + " it, or a client has written the row with an older timestamp. A new cursor"
                    + " is safe from this two minutes later"));
        return;
      }
      awaitsDeletion |= shown.cleared().isEmpty() && shown.named().size() < part.named().size();
      permitted.add(shown);
    }
    Consumer<WideClears.Result> then =
        wide ->
            continueScan(
                wide.parts(),
                rows,
                wide.fittingNames().isPresent() ? wide.fittingNames() : fittingNames);
    new WideClears(feed, read, context, held, entries, permitted, Callback.of(then, this::failed))
        .start();
  }

  private void continueScan(List<ChangePage.Part> parts, int rows, OptionalInt fittingNames) {
    int pace = Math.clamp(fittingNames.orElse(2 * cursor.pace()), 1, ChangeRead.MAX_ROWS);
    RangePosition from = cursor.scan();
    if (from == null) {
      finish(parts, pace, null);
      return;
    }
    scan(from, Math.max(1, read.limits().liveRows() - rows), parts, pace);
  }

  private void scan(RangePosition from, int wanted, List<ChangePage.Part> parts, int pace) {
    ReadLimits whole = read.limits().withLiveRows(Integer.MAX_VALUE);
    Consumer<RangeRows> scanned =
        found -> {
          // The result repeats the partition key in each row.
          int keyBytes =
              found.partitions().stream().mapToInt(it -> it.key().length).max().orElse(1);
          int fitting = NamedRows.PAGE_BYTES / keyBytes;
          if (found.countedRows() > fitting && wanted > fitting) {
            scan(from, fitting, parts, pace);
            return;
          }
          completeScanned(found, parts, pace);
        };
    RangeCoordination.startDurable(
        replicas,
        new RangeRead(read.table(), from, read.tokens().last(), whole, wanted),
        context,
        Callback.of(scanned, this::failed));
  }

  private void completeScanned(RangeRows found, List<ChangePage.Part> parts, int pace) {
    Consumer<PartialRows.Completed> completed =
        rows -> {
          List<ChangePage.Part> all = new ArrayList<>(parts);
          for (int i = 0; i < rows.partitions().size(); i++) {
            all.add(
                new ChangePage.Part(rows.partitions().get(i), rows.below(i), List.of(), List.of()));
          }
          finish(all, pace, rows.end() == null ? found.next() : rows.end());
        };
    new PartialRows(
            feed,
            read,
            context.deadlineNanos(),
            held,
            found.partitions(),
            (_, part, answer) -> NamedRows.readPart(replicas, part, List.of(), context, answer),
            Callback.of(completed, this::failed))
        .advance();
  }

  // ---- the next cursor ----

  private void finish(List<ChangePage.Part> parts, int pace, @Nullable RangePosition scan) {
    SortedMap<UUID, FeedCursor.Position> positions = new TreeMap<>();
    Set<UUID> atHead = new HashSet<>();
    for (UUID node : coverage.nodes().keySet()) {
      Tail tail = tails.get(node);
      FeedCursor.Position before = cursor.position(node);
      FeedCursor.Position after = tail == null ? before : entries.position(node, before);
      positions.put(node, after);
      if (tail != null && !tail.hasMore() && after.stamp() == tail.upTo() && isUsable(node)) {
        atHead.add(node);
      }
    }
    boolean covers = covers(atHead::contains);
    FeedCursor next =
        new FeedCursor(
            cursor.origin(),
            tableEpoch,
            covers ? coverage.owners() : cursor.covered(),
            pace,
            positions,
            covers ? new TreeSet<>() : lost,
            scan,
            cursor.grant());
    succeed(parts, next, covers && scan == null && !awaitsDeletion);
  }

  private void succeed(List<ChangePage.Part> parts, FeedCursor next, boolean isComplete) {
    held.release();
    answer.succeeded(new ChangePage(parts, next.encode(), isComplete));
  }

  @Override
  public void failed(RequestFailure failure) {
    held.release();
    answer.failed(failure);
  }
}
