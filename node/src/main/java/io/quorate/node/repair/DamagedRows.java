package io.quorate.node.repair;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRounds;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the rows of damaged SSTables from the other replicas. Until then, this node refuses reads
 * of their tokens. Steps for each table:
 *
 * <ol>
 *   <li>Recover the readable blocks of the SSTable. The tokens of the other blocks are called
 *       damaged.
 *   <li>Fetch the rows with damaged tokens from all other replicas. If a replica does not answer,
 *       try again later. If a replica has damaged SSTables too, fetch its readable rows.
 *   <li>If an undamaged replica has all these rows, remove their old data on this node. A damaged
 *       block may have contained tombstones that delete this data. The other replicas may have
 *       purged their copies of these tombstones.
 *   <li>Fetch the rows again from the undamaged replicas. Then answer reads of these tokens again.
 * </ol>
 *
 * <p>If all replicas are damaged at once, a row may have no copy left. The node then keeps what was
 * readable, answers reads again, and reports the tokens in its log and in the task.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class DamagedRows implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DamagedRows.class);
  private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Environment environment;
  private final Shard shard;
  private final UUID hostId;
  private final Lifecycle life;
  private final RaftMetadataRing ring;
  private final StorageEngine engine;
  private final RangeFetch.Services fetches;
  private final Predicate<UUID> alive;
  private final Runnable countersRestored;
  private final Consumer<StorageTask> tasks;
  private final Map<UUID, Pause> pauses = new HashMap<>();

  /** The time of the next attempt for a table that could not be restored. */
  private record Pause(long untilNanos, Backoff backoff, boolean hasSource) {}

  /**
   * @param alive returns whether another node is considered alive
   * @param countersRestored called when the totals in a table with counters may be older than
   *     before
   * @param tasks receives a task for each table that is restored
   */
  public DamagedRows(
      RoundServices node,
      RangeFetch.Services fetches,
      Predicate<UUID> alive,
      Runnable countersRestored,
      Consumer<StorageTask> tasks) {
    this.environment = node.environment();
    this.shard = node.shard();
    this.hostId = node.hostId();
    this.life = node.life();
    this.ring = node.ring();
    this.engine = node.engine();
    this.fetches = fetches;
    this.alive = alive;
    this.countersRestored = countersRestored;

    this.tasks = tasks;
  }

  @Override
  public void start() {
    look();
  }

  private void look() {
    if (!life.isNormal()) {
      return;
    }
    Runnable again = () -> shard.schedule(LOOK_EVERY_NANOS, this::look);
    ClusterMetadata metadata = ring.metadata();
    for (UUID id : engine.repairState().damagedTokens().keySet()) {
      Pause pause = pauses.get(id);
      boolean isDue = pause == null || environment.clock().nanos() - pause.untilNanos >= 0;
      TableMetadata table = metadata.table(id);
      InternalTable internal = InternalTable.of(id);
      if (isDue && internal != null && internal.onDamage() == InternalTable.OnDamage.DISCARD) {
        dropLostRows(id, again);
        return;
      } else if (isDue && table != null) {
        new Refill(table, again).begin();
        return;
      }
    }
    again.run();
  }

  /**
   * Gives up the lost rows of an internal table. Each logged batch is also in the log of another
   * node, and each canary is written again within seconds.
   */
  private void dropLostRows(UUID table, Runnable ended) {
    log.warn("internal table {} has a damaged SSTable; its lost rows are not needed", table);
    pause(table);
    engine
        .maintenance()
        .salvage(
            table,
            Answer.ended(() ->
                engine
                    .repairState()
                    .forgetQuarantined(
                        table,
                        engine.repairState().quarantinedFiles(table),
                        Answer.ended(() -> shard.execute(ended)))));
  }

  private void pause(UUID table) {
    Pause last = pauses.get(table);
    boolean hasSource = canFetchSome(ring.metadata(), hostId, engine.repairState().damagedTokens());
    // If no other node has the rows, further attempts are unlikely to succeed.
    Backoff backoff =
        last != null && last.hasSource == hasSource
            ? last.backoff
            : new Backoff(environment.random(), 5_000, hasSource ? 40_000 : 300_000);
    pauses.put(
        table, new Pause(environment.clock().nanos() + backoff.nextNanos(), backoff, hasSource));
  }

  /**
   * Damaged tokens with the same replicas.
   *
   * @param sources the other replicas
   * @param beforeMicros the replicas may have purged tombstones with lower timestamps; {@link
   *     Long#MIN_VALUE} if no old data is to be removed
   */
  record Piece(TokenRange tokens, List<NodeInfo> sources, long beforeMicros) {}

  /**
   * Returns the damaged tokens that this node holds. They include those that it is gaining or
   * losing: it has fetched their rows, or others still read or fetch them.
   */
  static List<Piece> pieces(
      ClusterMetadata metadata, UUID hostId, TableMetadata table, List<TokenRange> damaged) {
    boolean purgesByAge = CompactionSettings.purgesByAge(table.options().compaction());
    RepairRounds rounds = metadata.repairRounds();
    List<Piece> pieces = new ArrayList<>();
    for (TokenRange range : damaged) {
      long first = range.first();
      while (true) {
        long last = Math.min(range.last(), metadata.lastTokenOfRange(first));
        last = Math.min(last, rounds.held(table.keyspace()).lastTokenOfRange(first));
        List<NodeInfo> sources = new ArrayList<>(metadata.replicas(table.keyspace(), first));
        if (metadata.ownsAll(hostId, table.keyspace(), first, first)) {
          List<UUID> lacking = metadata.missed().gainedBy(table.keyspace(), first);
          sources.removeIf(source ->
              source.hostId().equals(hostId)
                  || isGivenUp(metadata, source)
                  || lacking.contains(source.hostId()));
          List<UUID> hostIds = sources.stream().map(NodeInfo::hostId).toList();
          long seconds = rounds.purgeableBeforeSeconds(table.keyspace(), first, hostIds);
          // If tombstones are purged by age, there is no proof that another replica has old rows.
          long before =
              purgesByAge || seconds == 0 ? Long.MIN_VALUE : TimeUnit.SECONDS.toMicros(seconds);
          pieces.add(new Piece(new TokenRange(first, last), sources, before));
        }
        if (last == range.last()) {
          break;
        }
        first = last + 1;
      }
    }
    return pieces;
  }

  /** Describes the wait for a replica that is down. It may have the only other copy of a write. */
  static String waitsFor(NodeInfo replica) {
    return "it waits for "
        + replica.internode()
        + ", which is down; start it, replace it (replace_node), or remove it (nodetool removenode)."
        + " If a change of ownership is in the way, cancel it first (nodetool cluster cancel)";
  }

  /** Returns whether a dead node is being removed or replaced. */
  private static boolean isGivenUp(ClusterMetadata metadata, NodeInfo node) {
    return metadata.transitions().stream()
        .anyMatch(transition -> transition.dead().contains(node.hostId()));
  }

  /** Returns whether a node has damaged rows that it can fetch from other replicas. */
  static boolean canFetchSome(
      ClusterMetadata metadata, UUID hostId, Map<UUID, List<TokenRange>> damaged) {
    return damaged.entrySet().stream()
        .anyMatch(each -> {
          TableMetadata table = metadata.table(each.getKey());
          return table != null
              && pieces(metadata, hostId, table, each.getValue()).stream()
                  .noneMatch(piece -> piece.sources.isEmpty());
        });
  }

  /** The fetch of a piece from one source. */
  private record Part(Piece piece, NodeInfo source) {}

  /** The restoration of the damaged rows of one table. */
  private final class Refill {
    private final TableMetadata table;
    private final Runnable ended;
    private final StorageTask task;
    private Set<Long> files = Set.of();
    private List<Piece> pieces = List.of();

    /** The parts whose source has damaged SSTables too. */
    private final Set<Part> incomplete = new HashSet<>();

    Refill(TableMetadata table, Runnable ended) {
      this.table = table;
      this.ended = ended;
      this.task = new StorageTask(StorageTask.Kind.REFILL, table.id());
    }

    void begin() {
      log.info("{} has a damaged SSTable; fetching its rows from other replicas", table);
      tasks.accept(task);
      task.begin(0);
      engine.maintenance().salvage(table.id(), then(this::plan));
    }

    /** Returns an answer that continues on the shard, or fails. */
    private Answer<Done, IOException> then(Runnable next) {
      return Answer.of(
          done -> shard.execute(next), failure -> shard.execute(() -> fail(failure.getMessage())));
    }

    private void fail(@Nullable String why) {
      log.warn("cannot restore the damaged rows of {} yet: {}", table, why);
      task.end(StorageTask.State.FAILED, String.valueOf(why));
      engine.repairState().explainDamage(table.id(), String.valueOf(why));
      pause(table.id());
      ended.run();
    }

    private List<Piece> damagedPieces() {
      return pieces(
          ring.metadata(),
          hostId,
          table,
          engine.repairState().damagedTokens().getOrDefault(table.id(), List.of()));
    }

    private void plan() {
      files = engine.repairState().quarantinedFiles(table.id());
      pieces = damagedPieces();
      for (Piece piece : pieces) {
        if (piece.sources.isEmpty()) {
          fail("no other node has them. Restore them from a backup");
          return;
        }
        for (NodeInfo source : piece.sources) {
          if (!alive.test(source.hostId())) {
            fail(waitsFor(source));
            return;
          }
        }
      }
      fetch(pieces, true, () -> engine.flush(table.id(), then(this::removeOld)));
    }

    private List<Part> completeParts(Piece piece) {
      return piece.sources.stream()
          .map(source -> new Part(piece, source))
          .filter(part -> !incomplete.contains(part))
          .toList();
    }

    private void removeOld() {
      List<Piece> outdated =
          pieces.stream()
              .filter(
                  piece -> piece.beforeMicros != Long.MIN_VALUE && !completeParts(piece).isEmpty())
              .toList();
      Map<Long, List<TokenRange>> old = new TreeMap<>();
      for (Piece piece : outdated) {
        old.computeIfAbsent(piece.beforeMicros, before -> new ArrayList<>()).add(piece.tokens);
      }
      removeNext(new ArrayDeque<>(old.entrySet()), () -> fetch(outdated, false, this::complete));
    }

    private void removeNext(ArrayDeque<Map.Entry<Long, List<TokenRange>>> old, Runnable then) {
      Map.Entry<Long, List<TokenRange>> next = old.poll();
      if (next == null) {
        then.run();
      } else {
        engine
            .maintenance()
            .removeOld(
                table.id(), next.getValue(), next.getKey(), then(() -> removeNext(old, then)));
      }
    }

    /**
     * Fetches all rows of some pieces from all sources that are not known to be damaged.
     *
     * @param acceptsDamage whether readable rows are enough if a source turns out to be damaged
     */
    private void fetch(List<Piece> wanted, boolean acceptsDamage, Runnable then) {
      ArrayDeque<Part> parts = new ArrayDeque<>();
      wanted.forEach(piece -> parts.addAll(completeParts(piece)));
      fetchNext(parts, acceptsDamage, then);
    }

    private void fetchNext(ArrayDeque<Part> parts, boolean acceptsDamage, Runnable then) {
      Part next = parts.poll();
      if (next == null) {
        then.run();
      } else {
        Runnable done = () -> fetchNext(parts, acceptsDamage, then);
        Consumer<String> again =
            why -> {
              incomplete.add(next);
              fetch(next, done, this::fail);
            };
        fetch(next, done, acceptsDamage ? again : this::fail);
      }
    }

    private void fetch(Part part, Runnable then, Consumer<String> refused) {
      TokenRange tokens = part.piece.tokens;
      RangeFetch fetch =
          new RangeFetch(
              fetches,
              part.source,
              table.id(),
              false,
              false,
              tokens.last(),
              new RangeFetch.Listener() {
                @Override
                public void reached(RangePosition position, long bytes) {
                  task.advance(bytes);
                }

                @Override
                public void done() {
                  then.run();
                }

                @Override
                public void failed(String why) {
                  fail(why);
                }

                @Override
                public void refused(String why) {
                  refused.accept(why);
                }
              });
      (incomplete.contains(part) ? fetch.acceptingDamage() : fetch)
          .start(RangePosition.startOf(tokens.first()));
    }

    private void complete() {
      // Other nodes may know newer metadata, and may have purged more tombstones.
      ring.catchUp(
          environment.clock().nanos() + LOOK_EVERY_NANOS,
          () ->
              shard.execute(() -> {
                if (!damagedPieces().containsAll(pieces)) {
                  fail("the replicas of the rows have changed, or have purged tombstones");
                } else {
                  engine.flush(table.id(), then(this::answerReads));
                }
              }),
          why -> shard.execute(() -> fail(why)));
    }

    private void answerReads() {
      if (table.isCounter()) {
        countersRestored.run();
      }
      engine.repairState().forgetQuarantined(table.id(), files, then(this::end));
    }

    private void end() {
      pauses.remove(table.id());
      List<String> doubtful =
          pieces.stream()
              .filter(piece -> completeParts(piece).isEmpty())
              .map(piece -> piece.tokens.first() + " to " + piece.tokens.last())
              .toList();
      if (doubtful.isEmpty()) {
        log.info("the damaged rows of {} have been fetched from other replicas", table);
        int ranges = pieces.size();
        task.end(
            StorageTask.State.DONE,
            ranges == 1 ? "1 token range was restored" : ranges + " token ranges were restored");
      } else {
        String loss =
            "all replicas had damaged SSTables, so rows may be lost. Compare these tokens with a"
                + " backup: "
                + String.join(", ", doubtful);
        log.error("{}: {}", table, loss);
        task.end(StorageTask.State.FAILED, loss);
      }
      ended.run();
    }
  }
}
