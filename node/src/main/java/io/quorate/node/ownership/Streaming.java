package io.quorate.node.ownership;

import io.quorate.coordinator.repair.RangeFetch;
import io.quorate.environment.Backoff;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Receivers.Fetch;
import io.quorate.metadata.TableMetadata;
import io.quorate.metadata.Transition;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the rows that this node will own from their current owners. The work is split into pieces
 * of one range of one table from one source, a few of which run concurrently. A piece that fails
 * continues after a pause. Completed pieces are recorded in a {@link StreamingLog}, so that they
 * survive a restart.
 *
 * <p>A piece is recorded when its rows are durable. Some tables do not use the commit log, or sync
 * it only periodically. Such a table is flushed once a minute, and its pieces are recorded after
 * the flush. At the end all tables are flushed.
 *
 * <p>The registers of conditional updates are fetched before the rows. A register tells which
 * updates its node has applied; so the rows that are fetched later have these updates. In the other
 * order, this node could take an update for applied that its rows do not have.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class Streaming {
  private static final Logger log = LoggerFactory.getLogger(Streaming.class);

  /** Number of pieces that are fetched concurrently. */
  static final int CONCURRENCY = 2;

  /** Time between two flushes of a table. A restart repeats at most the pieces of this time. */
  static final long FLUSH_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * One range from one source: the rows of one table, or the registers of conditional updates. The
   * registers of all tables are stored together, so one piece has those of a whole keyspace.
   *
   * @param tables one table, unless the piece is of registers
   * @param onlyMissing whether only those rows are written that this node lacks
   */
  record Piece(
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

    Piece with(List<UUID> others) {
      return new Piece(source, keyspace, others, ofRegisters, firstToken, lastToken, onlyMissing);
    }

    /** Returns a name that identifies the piece across restarts. */
    String name() {
      String what = ofRegisters ? "registers of " + keyspace : table().toString();
      return source.hostId() + " " + firstToken + " " + lastToken + " " + what;
    }
  }

  /** The progress of fetching. */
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

  /** The fetch of one piece; see {@link RangeFetch}. */
  interface PieceFetch {
    void start(RangePosition from);

    void stop();
  }

  /** Creates the fetch of one piece. */
  interface Fetches {
    PieceFetch fetch(Piece piece, RangeFetch.Listener listener);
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

    /** Flushes all tables. When that has succeeded, runs {@code then} on the shard. */
    void flushAll(Runnable then);
  }

  private final Shard shard;
  private final Tables tables;
  private final Fetches fetches;
  private final StreamingLog doneLog;
  private final Runnable finished;
  private final StorageTask task;
  private final ArrayDeque<Piece> waiting = new ArrayDeque<>();
  private final List<PieceFetch> running = new ArrayList<>();
  private final Backoff backoff;

  /** The names of completed pieces whose rows may not be durable yet, by table. */
  private final Map<UUID, List<String>> unflushed = new HashMap<>();

  private final int pieces;

  /** The pieces that were started and are not complete. */
  private int active;

  /** The pieces with registers that are not complete. */
  private int openRegisters;

  private int donePieces;
  private boolean stopped;
  private volatile Progress progress;

  /**
   * @param finished called once, on the shard
   * @param task receives the progress
   */
  Streaming(
      Shard shard,
      Randomness random,
      List<Piece> all,
      Tables tables,
      Fetches fetches,
      StreamingLog doneLog,
      Runnable finished,
      StorageTask task) {
    this.shard = shard;
    this.tables = tables;
    this.fetches = fetches;
    this.doneLog = doneLog;
    this.finished = finished;
    this.task = task;
    this.backoff = Backoff.afterFailure(random);
    Set<String> done = doneLog.done();
    all.stream()
        .filter(piece -> done.isEmpty() || !done.contains(piece.name()))
        .sorted(Comparator.comparing(piece -> !piece.ofRegisters()))
        .forEach(waiting::add);
    openRegisters = (int) waiting.stream().filter(Piece::ofRegisters).count();
    this.pieces = all.size();
    this.donePieces = pieces - waiting.size();
    this.progress = new Progress(donePieces, pieces, 0, null);
  }

  /** Returns the pieces that a node has to fetch for a transition. */
  static List<Piece> pieces(ClusterMetadata metadata, Transition transition, UUID receiver) {
    List<Piece> pieces = new ArrayList<>();
    for (Fetch fetch : metadata.fetches(transition)) {
      KeyspaceMetadata keyspace = metadata.keyspace(fetch.keyspace());
      if (keyspace == null || !fetch.receiver().equals(receiver)) {
        continue;
      }
      for (NodeInfo source : fetch.sources()) {
        pieces.addAll(
            pieces(
                metadata,
                source,
                keyspace,
                fetch.firstToken(),
                fetch.lastToken(),
                fetch.onlyMissing()));
      }
    }
    return pieces;
  }

  /** Returns the pieces of one range of a keyspace: its conditional updates, and its rows. */
  static List<Piece> pieces(
      ClusterMetadata metadata,
      NodeInfo source,
      KeyspaceMetadata keyspace,
      long firstToken,
      long lastToken,
      boolean onlyMissing) {
    List<UUID> tables = keyspace.tables().values().stream().map(TableMetadata::id).toList();
    List<Piece> pieces = new ArrayList<>();
    String name = keyspace.name();
    if (!tables.isEmpty()) {
      pieces.add(new Piece(source, name, tables, true, firstToken, lastToken, false));
    }
    for (UUID table : tables) {
      pieces.add(
          new Piece(source, name, List.of(table), false, firstToken, lastToken, onlyMissing));
    }
    return pieces;
  }

  void start() {
    task.begin(0);
    startNext();
  }

  /** Safe for concurrent use. */
  Progress progress() {
    return progress;
  }

  /** Returns the task that shows the progress. */
  StorageTask task() {
    return task;
  }

  /**
   * Stops fetching. Completed pieces stay recorded.
   *
   * @param why one line
   */
  void stop(String why) {
    if (!stopped) {
      task.end(StorageTask.State.CANCELLED, why);
    }
    stopped = true;
    running.forEach(PieceFetch::stop);
    running.clear();
  }

  private void startNext() {
    while (!stopped
        && active < CONCURRENCY
        && !waiting.isEmpty()
        && (openRegisters == 0 || waiting.getFirst().ofRegisters())) {
      active++;
      Piece piece = waiting.removeFirst();
      fetchOrSkip(piece, RangePosition.startOf(piece.firstToken()));
    }
    if (!stopped && donePieces == pieces) {
      end();
    }
  }

  private void fetchOrSkip(Piece piece, RangePosition from) {
    List<UUID> existing = piece.tables().stream().filter(tables::exists).toList();
    if (existing.isEmpty()) {
      countDone(piece);
      return;
    }
    Fetching fetching = new Fetching(piece, from);
    fetching.fetch = fetches.fetch(piece.with(existing), fetching);
    running.add(fetching.fetch);
    fetching.fetch.start(from);
  }

  private void countDone(Piece piece) {
    active--;
    openRegisters -= piece.ofRegisters() ? 1 : 0;
    donePieces++;
    progress = new Progress(donePieces, pieces, progress.bytes(), null);
  }

  private final class Fetching implements RangeFetch.Listener {
    private final Piece piece;
    private RangePosition reached;
    private @Nullable PieceFetch fetch;

    Fetching(Piece piece, RangePosition from) {
      this.piece = piece;
      this.reached = from;
    }

    @Override
    public void reached(RangePosition position, long bytes) {
      reached = position;
      task.advance(bytes);
      progress = new Progress(donePieces, pieces, progress.bytes() + bytes, null);
    }

    @Override
    public void done() {
      running.remove(fetch);
      record(piece);
      countDone(piece);
      startNext();
    }

    @Override
    public void failed(String why) {
      running.remove(fetch);
      log.warn("fetching rows of table {} failed; retrying: {}", piece.table(), why);
      progress = new Progress(donePieces, pieces, progress.bytes(), why);
      shard.schedule(backoff.nextNanos(), this::retry);
    }

    private void retry() {
      if (!stopped) {
        fetchOrSkip(piece, reached);
        startNext();
      }
    }
  }

  /** Records a completed piece when its rows are durable. Registers always are. */
  private void record(Piece piece) {
    UUID table = piece.table();
    if (piece.ofRegisters() || tables.isDurable(table)) {
      doneLog.add(List.of(piece.name()));
      return;
    }
    List<String> names =
        unflushed.computeIfAbsent(
            table,
            first -> {
              shard.schedule(FLUSH_EVERY_NANOS, () -> flush(table));
              return new ArrayList<>();
            });
    names.add(piece.name());
  }

  private void flush(UUID table) {
    List<String> names = unflushed.remove(table);
    if (!stopped && names != null) {
      tables.flush(
          table,
          () -> {
            if (!stopped) {
              doneLog.add(names);
            }
          });
    }
  }

  private void end() {
    log.info("fetched all {} pieces, {} bytes", pieces, progress.bytes());
    tables.flushAll(() -> {
      if (!stopped) {
        stopped = true;
        task.end(StorageTask.State.DONE, pieces + " pieces");
        finished.run();
      }
    });
  }
}
