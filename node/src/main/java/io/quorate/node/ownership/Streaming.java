package io.quorate.node.ownership;

import io.quorate.coordinator.stream.FileFetch;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.connections.CongestionWindow;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.Receivers.Fetch;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.transfer.FileTransfers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the rows that this node will own from their current owners. The work is split into
 * <em>subranges</em>: one range of one table from one source. The subranges of the same table and
 * source are fetched together, as files, part by part ({@link FileFetch}). A few such fetches run
 * concurrently, and one that fails continues after a pause. The fetched tokens are recorded in a
 * {@link StreamingLog}, so a restart repeats only the parts that were on their way.
 *
 * <p>As soon as a near source has said where a part ends, another fetch can ask for the next part.
 * So one table from one source uses several threads of both nodes.
 *
 * <p>A fetch from a distant source mostly waits for the link. So more of these run concurrently, by
 * a {@link CongestionWindow}. All fetches from one source have about 8 MiB in flight at most.
 *
 * <p>Some subranges are fetched as rows instead ({@link RangeFetch}), and recorded when their rows
 * are durable. Some tables do not use the commit log, or sync it only periodically. Such a table is
 * flushed once a minute, and its subranges are recorded after the flush. At the end all tables are
 * flushed.
 *
 * <p>A small table has only a few rows in each of its subranges. Each subrange waits for a sync of
 * the commit log, and then pauses for the clients. So many of them run concurrently, and share
 * both.
 *
 * <p>The registers of conditional updates are fetched before the rows. A register tells which
 * updates its node has applied; so the rows that are fetched later have these updates. In the other
 * order, this node could take an update for applied that its rows do not have.
 *
 * <p>Owned by the first shard.
 */
public final class Streaming {
  private static final Logger log = LoggerFactory.getLogger(Streaming.class);

  /** The least number of fetches that run concurrently. */
  static final int CONCURRENCY = 2;

  /** The most fetches of small tables, or from distant sources. Each has one page in memory. */
  static final int MAX_CONCURRENCY = 24;

  /** A table counts as small while no page of it was larger. All such pages fit into one chunk. */
  static final int SMALL_PAGE_BYTES = 32 << 10;

  /** The most of these that fetch files. Each has a window of chunks in memory. */
  private static final int MAX_DISTANT_FILES = 4;

  /** The most pages and chunks in flight from one source. */
  private static final int MAX_PER_SOURCE = FileTransfers.MAX_WINDOW;

  /** Time between two flushes of a table. A restart repeats at most the subranges of this time. */
  static final long FLUSH_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The pause after a failure grows by this much with each further one. An attempt may make the
   * source flush, and a full disk or a damaged file can last for hours.
   */
  private static final long PAUSE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long MAX_LONGER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(9);

  /**
   * The registers come first. The missing rows come last, because the files make them few. The
   * subranges of a fetch are in the order of their tokens.
   */
  private static final Comparator<Subrange> ORDER =
      Comparator.comparing((Subrange subrange) -> !subrange.ofRegisters())
          .thenComparing(Subrange::onlyMissing)
          .thenComparingLong(Subrange::firstToken);

  /**
   * One range from one source: the rows of one table, or the registers of conditional updates. The
   * registers of all tables are stored together, so one subrange has those of a whole keyspace.
   *
   * @param tables one table, unless the subrange is of registers
   * @param onlyMissing whether only those rows are written that this node lacks
   */
  record Subrange(
      NodeInfo source,
      String keyspace,
      List<UUID> tables,
      boolean ofRegisters,
      long firstToken,
      long lastToken,
      boolean onlyMissing) {
    UUID table() {
      return tables.getFirst();
    }

    Subrange with(List<UUID> others) {
      return new Subrange(
          source, keyspace, others, ofRegisters, firstToken, lastToken, onlyMissing);
    }

    Subrange withOnlyMissing(boolean only) {
      return new Subrange(source, keyspace, tables, ofRegisters, firstToken, lastToken, only);
    }

    TokenRange tokens() {
      return new TokenRange(firstToken, lastToken);
    }

    Subrange within(long first, long last) {
      return new Subrange(source, keyspace, tables, ofRegisters, first, last, onlyMissing);
    }

    /**
     * Returns a name for the data of the subrange, whatever its source and its tokens. The drop of
     * a keyspace renames its registers. Rows must follow them, so their name changes too.
     */
    String content() {
      return ofRegisters
          ? "registers of " + keyspace
          : table() + (Removal.isHidden(keyspace) ? " of " + keyspace : "");
    }

    StreamingLog.Entry entry() {
      return new StreamingLog.Entry(source.hostId(), tokens(), content());
    }
  }

  /**
   * The progress of fetching. It counts subranges, which the JSON of the admin port calls pieces.
   */
  public record Progress(int donePieces, int pieces, long bytes, @Nullable String trouble) {
    /** Returns the sum of two fetches. */
    public Progress and(Progress other) {
      return new Progress(
          donePieces + other.donePieces,
          pieces + other.pieces,
          bytes + other.bytes,
          trouble == null ? other.trouble : trouble);
    }
  }

  /** Starts fetches. Each method returns the action that stops its fetch. */
  interface Fetches {
    Runnable rows(Subrange subrange, RangePosition from, RangeFetch.Listener listener);

    /**
     * @param subranges of one table and one source, in the order of their tokens
     * @param failures see {@link FileFetch#start}
     */
    Runnable files(List<Subrange> subranges, int failures, FileFetch.Listener listener);

    /** Returns the number of threads for the files of near sources. */
    default int threads() {
      return 1;
    }

    /** Returns the time of a round trip to a distant source and a local write; 0 if it is near. */
    default long distantNanos(NodeInfo source) {
      return 0;
    }
  }

  /** The tables of this node, which receive the rows. */
  interface Tables {

    /** Returns whether a table still exists; dropped tables are skipped. */
    boolean exists(UUID table);

    /** Returns whether a write to a table is durable when it is acknowledged. */
    boolean isDurable(UUID table);

    /**
     * Flushes a table.
     *
     * @param flushed runs on the shard when the rows are durable; never if the flush fails
     */
    void flush(UUID table, Runnable flushed);

    /**
     * Flushes all tables.
     *
     * @param answer called on the shard
     */
    void finish(Callback<Done, IOException> answer);
  }

  private final Clock clock;
  private final Shard shard;
  private final Tables tables;
  private final Fetches fetches;
  private final StreamingLog doneLog;
  private final Runnable finished;
  private final StorageTask task;
  private final ArrayDeque<Fetching> waiting = new ArrayDeque<>();
  private final List<Fetching> running = new ArrayList<>();
  private final CongestionWindow window = new CongestionWindow(CONCURRENCY);
  private final Backoff backoff;

  /** The completed subranges whose rows may not be durable yet, by table. */
  private final Map<UUID, List<StreamingLog.Entry>> unflushed = new HashMap<>();

  /** The subranges that have brought at least one register. */
  private final Set<Subrange> withRegisters = new HashSet<>();

  /** Tells for each {@link Subrange#content} that has sent pages whether all of them were small. */
  private final Map<String, Boolean> hasSmallPages = new HashMap<>();

  private final int subranges;

  /** The subranges with registers that are not complete. */
  private int openRegisters;

  /** The number of cuts through subranges. So many completions do not count as progress. */
  private int cuts;

  private int donePieces;
  private boolean stopped;
  private volatile Progress progress;

  /**
   * @param finished called once, on the shard
   * @param task receives the progress
   */
  Streaming(
      Clock clock,
      Shard shard,
      Randomness random,
      List<Subrange> all,
      Tables tables,
      Fetches fetches,
      StreamingLog doneLog,
      Runnable finished,
      StorageTask task) {
    this.clock = clock;
    this.shard = shard;
    this.tables = tables;
    this.fetches = fetches;
    this.doneLog = doneLog;
    this.finished = finished;
    this.task = task;
    this.backoff = Backoff.afterFailure(random);
    List<Subrange> left = all.stream().flatMap(this::remainder).toList();
    Map<List<UUID>, Fetching> byTableAndSource = new HashMap<>();
    for (Subrange subrange : left.stream().sorted(ORDER).toList()) {
      if (subrange.ofRegisters() || subrange.onlyMissing()) {
        newFetching(subrange.source(), false).left.add(subrange);
      } else {
        byTableAndSource
            .computeIfAbsent(
                List.of(subrange.table(), subrange.source().hostId()),
                key -> newFetching(subrange.source(), true))
            .left
            .add(subrange);
      }
    }
    this.openRegisters = (int) left.stream().filter(Subrange::ofRegisters).count();
    this.subranges = all.size();
    this.donePieces =
        (int) all.stream().filter(subrange -> remainder(subrange).findAny().isEmpty()).count();
    this.cuts = donePieces + left.size() - subranges;
    this.progress = new Progress(donePieces, subranges, 0, null);
  }

  /** Returns the ranges of a subrange that were not fetched before. */
  private Stream<Subrange> remainder(Subrange subrange) {
    List<TokenRange> fetched = doneLog.tokens(subrange.content(), subrange.source().hostId());
    return TokenRange.intersection(List.of(subrange.tokens()), TokenRange.complement(fetched))
        .stream()
        .map(gap -> subrange.within(gap.first(), gap.last()));
  }

  private Fetching newFetching(NodeInfo source, boolean takesFiles) {
    Fetching added = new Fetching(source, takesFiles);
    waiting.add(added);
    return added;
  }

  /** Returns the subranges that a node has to fetch for a transition. */
  static List<Subrange> subranges(ClusterMetadata metadata, Transition transition, UUID receiver) {
    return subranges(
        metadata,
        TransitionAdvice.fetches(metadata, transition).stream()
            .filter(fetch -> fetch.receiver().equals(receiver))
            .toList());
  }

  static List<Subrange> subranges(ClusterMetadata metadata, List<Fetch> fetches) {
    List<Subrange> subranges = new ArrayList<>();
    for (Fetch fetch : fetches) {
      KeyspaceMetadata keyspace = metadata.storedKeyspace(fetch.keyspace());
      if (keyspace == null) {
        continue;
      }
      for (NodeInfo source : fetch.sources()) {
        subranges.addAll(
            subranges(
                metadata,
                source,
                keyspace,
                fetch.firstToken(),
                fetch.lastToken(),
                fetch.onlyMissing()));
      }
    }
    return subranges;
  }

  /** Returns the subranges of one range of a keyspace: its conditional updates, and its rows. */
  static List<Subrange> subranges(
      ClusterMetadata metadata,
      NodeInfo source,
      KeyspaceMetadata keyspace,
      long firstToken,
      long lastToken,
      boolean onlyMissing) {
    List<UUID> tables = keyspace.tables().values().stream().map(TableMetadata::id).toList();
    List<Subrange> subranges = new ArrayList<>();
    String name = keyspace.name();
    if (!tables.isEmpty()) {
      subranges.add(new Subrange(source, name, tables, true, firstToken, lastToken, false));
    }
    for (UUID table : tables) {
      subranges.add(
          new Subrange(source, name, List.of(table), false, firstToken, lastToken, onlyMissing));
    }
    return subranges;
  }

  void start() {
    task.begin(0);
    startNext();
  }

  /** Safe for concurrent use. */
  Progress progress() {
    return progress;
  }

  /** Returns whether this object has received registers in the range of a fetch. */
  boolean hasReceivedRegisters(Fetch fetch) {
    return withRegisters.stream()
        .anyMatch(subrange ->
            subrange.keyspace().equals(fetch.keyspace())
                && subrange.firstToken() <= fetch.lastToken()
                && subrange.lastToken() >= fetch.firstToken());
  }

  /**
   * Stops fetching. Completed subranges stay recorded.
   *
   * @param why one line
   */
  void stop(String why) {
    if (!stopped) {
      task.end(StorageTask.State.CANCELLED, why);
    }
    abandon();
  }

  /** Stops fetching, and leaves the task to its owner. */
  void abandon() {
    stopped = true;
    running.forEach(fetching -> fetching.stop.run());
    running.clear();
  }

  private void startNext() {
    while (!stopped
        && !waiting.isEmpty()
        && hasRoomFor(waiting.getFirst())
        && (openRegisters == 0 || waiting.getFirst().left.getFirst().ofRegisters())) {
      Fetching next = waiting.removeFirst();
      running.add(next);
      next.proceed();
    }
    if (!stopped && donePieces == subranges) {
      log.info("fetched all {} subranges, {} bytes", subranges, progress.bytes());
      finish();
    }
  }

  private boolean hasRoomFor(Fetching next) {
    Subrange subrange = next.left.getFirst();
    Predicate<Fetching> bringsItsFiles =
        other ->
            other.takesFiles()
                && other.left.stream().anyMatch(its -> its.table().equals(subrange.table()));
    if (subrange.onlyMissing() && countRunning(bringsItsFiles) > 0) {
      return false;
    } else if (next.isSmall()) {
      return running.size() < MAX_CONCURRENCY;
    } else if (countRunning(other -> !other.isSmall()) < next.leastConcurrency()) {
      return true;
    }
    return running.size() < window.size()
        && fetches.distantNanos(next.source) > 0
        && countRunning(next::hasSameSource) < MAX_PER_SOURCE
        && (!next.takesFiles() || countRunning(Fetching::takesFiles) < MAX_DISTANT_FILES);
  }

  private int countRunning(Predicate<Fetching> condition) {
    return (int) running.stream().filter(condition).count();
  }

  /** The fetch of a subrange as rows, or that of the subranges of one table from one source. */
  private final class Fetching implements RangeFetch.Listener, FileFetch.Listener {
    private final NodeInfo source;

    /** The subranges that are not complete. The first one has lost the tokens that were fetched. */
    private final ArrayDeque<Subrange> left = new ArrayDeque<>();

    /** The tokens up to this one are fetched as rows; null if none are. */
    private @Nullable Long lastRowToken;

    /** The position of a fetch of rows within the first subrange; null at its start. */
    private @Nullable RangePosition reached;

    private int failures;

    /** The reason of the last failure; null if rows were stored since. */
    private @Nullable String trouble;

    private Runnable stop = () -> {};

    /** The time of its start, or of its last page or chunk. */
    private long heardNanos;

    Fetching(NodeInfo source, boolean takesFiles) {
      this.source = source;
      this.lastRowToken = takesFiles ? null : Long.MAX_VALUE;
    }

    boolean takesFiles() {
      return lastRowToken == null || lastRowToken < Long.MAX_VALUE;
    }

    boolean takesNearRows() {
      return !takesFiles() && fetches.distantNanos(source) == 0;
    }

    boolean isSmall() {
      return takesNearRows() && hasSmallPages.getOrDefault(left.getFirst().content(), false);
    }

    boolean isLarge() {
      return takesNearRows() && !isSmall();
    }

    int leastConcurrency() {
      boolean usesThreads = takesFiles() && fetches.distantNanos(source) == 0;
      return Math.max(CONCURRENCY, usesThreads ? fetches.threads() : 0);
    }

    boolean hasSameSource(Fetching other) {
      return source.hostId().equals(other.source.hostId());
    }

    /** Starts the next request, or leaves the running fetches if nothing is left. */
    void proceed() {
      heardNanos = clock.nanos();
      while (!left.isEmpty() && left.getFirst().tables().stream().noneMatch(tables::exists)) {
        countDone(left.removeFirst());
      }
      if (left.isEmpty()) {
        running.remove(this);
        publish(0);
      } else if (lastRowToken == null || lastRowToken < left.getFirst().firstToken()) {
        stop = fetches.files(List.copyOf(left), failures, this);
      } else {
        Subrange subrange = rowSubrange();
        stop =
            fetches.rows(
                subrange.with(subrange.tables().stream().filter(tables::exists).toList()),
                reached == null ? RangePosition.startOf(subrange.firstToken()) : reached,
                this);
      }
    }

    private Subrange rowSubrange() {
      Subrange first = left.getFirst();
      long last = Math.min(first.lastToken(), Objects.requireNonNull(lastRowToken));
      return first.within(first.firstToken(), last);
    }

    private void resume() {
      if (!stopped) {
        proceed();
        startNext();
      }
    }

    /** Takes the tokens up to a certain one from the subranges, and continues with the others. */
    private void fetched(long lastToken, Consumer<Subrange> record) {
      while (!left.isEmpty() && left.getFirst().firstToken() <= lastToken) {
        Subrange subrange = left.removeFirst();
        record.accept(
            subrange.within(subrange.firstToken(), Math.min(subrange.lastToken(), lastToken)));
        if (subrange.lastToken() <= lastToken) {
          countDone(subrange);
        } else {
          left.addFirst(subrange.within(lastToken + 1, subrange.lastToken()));
        }
      }
      reached = null;
      failures = 0;
      trouble = null;
      publish(0);
      resume();
    }

    @Override
    public void offered(long lastToken) {
      if (fetches.distantNanos(source) > 0 || left.getLast().lastToken() <= lastToken) {
        return;
      }
      Fetching rest = new Fetching(source, true);
      while (left.getLast().firstToken() > lastToken) {
        rest.left.addFirst(left.removeLast());
      }
      if (left.getLast().lastToken() > lastToken) {
        Subrange cut = left.removeLast();
        left.add(cut.within(cut.firstToken(), lastToken));
        rest.left.addFirst(cut.within(lastToken + 1, cut.lastToken()));
        cuts++;
      }
      waiting.addFirst(rest);
      startNext();
    }

    @Override
    public void received(long bytes) {
      task.advance(bytes);
      publish(bytes);
      long usualNanos = fetches.distantNanos(source);
      if (usualNanos > 0) {
        window.answered(1, clock.nanos() - heardNanos, usualNanos, MAX_CONCURRENCY);
        heardNanos = clock.nanos();
        startNext();
      }
    }

    @Override
    public int maxWindow() {
      return Math.max(1, MAX_PER_SOURCE / Math.max(1, countRunning(this::hasSameSource)));
    }

    @Override
    public void installed(long lastToken) {
      fetched(lastToken, subrange -> doneLog.add(List.of(subrange.entry())));
    }

    @Override
    public void needsRows(long lastToken) {
      lastRowToken = lastToken;
      // One after the other, small subranges would each wait for a round trip and a sync.
      ArrayDeque<Fetching> ofRows = new ArrayDeque<>();
      while (!left.isEmpty() && left.getFirst().lastToken() <= lastToken) {
        ofRows.add(new Fetching(source, false));
        ofRows.getLast().left.add(left.removeFirst());
      }
      ofRows.reversed().forEach(waiting::addFirst);
      resume();
    }

    @Override
    public void reached(RangePosition position, long bytes) {
      reached = position;
      trouble = null;
      hasSmallPages.merge(
          left.getFirst().content(), bytes <= SMALL_PAGE_BYTES, Boolean::logicalAnd);
      received(bytes);
      if (isLarge() && countRunning(Fetching::isLarge) > CONCURRENCY) { // it had seemed small
        stop.run();
        awaitTurn();
      }
    }

    @Override
    public void receivedRegisters(PartitionRows registers) {
      withRegisters.add(left.getFirst());
    }

    @Override
    public void done() {
      fetched(rowSubrange().lastToken(), Streaming.this::recordRows);
    }

    @Override
    public void failed(String why) {
      failures++;
      log.warn("fetching rows of table {} failed; retrying: {}", left.getFirst().table(), why);
      trouble = why;
      publish(0);
      long longerNanos = Math.min(failures * PAUSE_STEP_NANOS, MAX_LONGER_PAUSE_NANOS);
      window.restart();
      hasSmallPages.remove(left.getFirst().content(), true);
      shard.schedule(backoff.nextNanos() + longerNanos, this::retry);
    }

    /** Waits for its turn if the window has shrunk. Otherwise the retries would fill the link. */
    private void retry() {
      if (running.size() > Math.max(window.size(), leastConcurrency())) {
        awaitTurn();
      } else {
        resume();
      }
    }

    private void awaitTurn() {
      running.remove(this);
      waiting.addFirst(this);
    }
  }

  private void countDone(Subrange subrange) {
    if (subrange.ofRegisters() && --openRegisters == 0) {
      window.restart(); // registers are few, so they have not tested the link
    }
    if (cuts > 0) {
      cuts--;
    } else {
      donePieces++;
    }
    publish(0);
  }

  private void publish(long moreBytes) {
    String trouble =
        running.stream()
            .map(each -> each.trouble)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    progress = new Progress(donePieces, subranges, progress.bytes() + moreBytes, trouble);
  }

  /** Records a subrange that was fetched as rows, when they are durable. Registers always are. */
  private void recordRows(Subrange subrange) {
    UUID table = subrange.table();
    if (subrange.ofRegisters() || tables.isDurable(table)) {
      doneLog.add(List.of(subrange.entry()));
      return;
    }
    unflushed
        .computeIfAbsent(
            table,
            first -> {
              shard.schedule(FLUSH_EVERY_NANOS, () -> flush(table));
              return new ArrayList<>();
            })
        .add(subrange.entry());
  }

  private void flush(UUID table) {
    List<StreamingLog.Entry> entries = unflushed.remove(table);
    if (!stopped && entries != null) {
      tables.flush(
          table,
          () -> {
            if (!stopped) {
              doneLog.add(entries);
            }
          });
    }
  }

  private void finish() {
    if (!stopped) {
      tables.finish(Callback.of(done -> report(), this::finishLater));
    }
  }

  private void finishLater(IOException failure) {
    String why = "cannot flush the fetched rows: " + failure.getMessage();
    log.warn("{}; retrying", why);
    progress = new Progress(donePieces, subranges, progress.bytes(), why);
    shard.schedule(backoff.nextNanos(), this::finish);
  }

  private void report() {
    if (!stopped) {
      stopped = true;
      publish(0);
      task.end(StorageTask.State.DONE, subranges + " subranges");
      finished.run();
    }
  }
}
