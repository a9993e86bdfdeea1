package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRounds;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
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
 * <p>Owned by the first shard.
 */
public final class DamagedRows implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DamagedRows.class);
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeCore node;
  private final RepairState state;
  private final Worker worker;
  private final RangeFetch.Services fetches;
  private final Runnable countersRestored;
  private final Map<UUID, Pause> pauses = new HashMap<>();

  /** The time of the next attempt for a table that could not be restored. */
  private record Pause(long untilNanos, Backoff backoff, boolean hasSource) {}

  /**
   * @param countersRestored called when the totals in a table with counters may be older than
   *     before
   */
  DamagedRows(NodeCore node, RangeFetch.Services fetches, Runnable countersRestored) {
    this.node = node;
    this.state = node.engine().repairState();
    this.worker = node.worker();
    this.fetches = fetches;
    this.countersRestored = countersRestored;
  }

  @Override
  public void start() {
    worker.every(RECONCILE_INTERVAL_NANOS, this::reconcile);
  }

  private void reconcile() {
    if (!node.life().isNormal() || !worker.isIdle()) {
      return;
    }
    for (UUID id : state.damagedTokens().keySet()) {
      Pause pause = pauses.get(id);
      boolean isDue = pause == null || node.clock().nanos() - pause.untilNanos >= 0;
      TableMetadata table = node.metadata().table(id);
      InternalTable internal = InternalTable.of(id);
      if (isDue && internal != null && internal.onDamage() == InternalTable.OnDamage.DISCARD) {
        worker.start(dropLostRows(id));
        return;
      } else if (isDue && table != null) {
        worker.start(new Refill(table).restore());
        return;
      }
    }
  }

  /**
   * Gives up the lost rows of an internal table. Each logged batch is also in the log of another
   * node, and each canary is written again within seconds. After a failure, the next pass tries
   * again.
   */
  private Procedure dropLostRows(UUID table) {
    log.warn("internal table {} has a damaged SSTable; its lost rows are not needed", table);
    pause(table);
    return steps()
        .await(ended -> node.engine().maintenance().salvage(table, Callback.ended(ended)))
        .await(ended ->
            state.forgetQuarantined(table, state.quarantinedFiles(table), Callback.ended(ended)));
  }

  private void pause(UUID table) {
    Pause last = pauses.get(table);
    boolean hasSource = canFetchSome(node.metadata(), node.hostId(), state.damagedTokens());
    // If no other node has the rows, further attempts are unlikely to succeed.
    Backoff backoff =
        last != null && last.hasSource == hasSource
            ? last.backoff
            : new Backoff(node.environment().random(), 5_000, hasSource ? 40_000 : 300_000);
    pauses.put(table, new Pause(node.clock().nanos() + backoff.nextNanos(), backoff, hasSource));
  }

  /**
   * Damaged tokens with the same replicas.
   *
   * @param sources the other replicas
   * @param beforeMicros the replicas may have purged tombstones with lower timestamps; {@link
   *     Long#MIN_VALUE} if no old data is to be removed
   */
  public record Piece(TokenRange tokens, List<NodeInfo> sources, long beforeMicros) {
    boolean continues(Piece earlier) {
      return tokens.equals(earlier.tokens)
          && sources.equals(earlier.sources)
          && beforeMicros >= earlier.beforeMicros;
    }
  }

  /**
   * Returns the damaged tokens that this node holds. They include those that it is gaining or
   * losing: it has fetched their rows, or others still read or fetch them.
   */
  public static List<Piece> pieces(
      ClusterMetadata metadata, UUID hostId, TableMetadata table, List<TokenRange> damaged) {
    boolean purgesByAge = CompactionSettings.purgesByAge(table.options().compaction());
    RepairRounds rounds = metadata.repairRounds();
    List<Piece> pieces = new ArrayList<>();
    for (TokenRange range : damaged) {
      for (TokenRange tokens : metadata.rangesOfOneHorizon(table.keyspace(), range)) {
        long first = tokens.first();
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
          pieces.add(new Piece(tokens, sources, before));
        }
      }
    }
    return pieces;
  }

  /** Describes the wait for a replica that is down. It may have the only other copy of a write. */
  public static String waitsFor(NodeInfo replica) {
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

  /** The restoration of the damaged rows of one table. */
  private final class Refill implements RefillFetch.Progress {
    private final TableMetadata table;
    private final StorageTask task;
    private Set<Long> files = Set.of();
    private List<Piece> pieces = List.of();

    /** The fetches whose source has damaged SSTables too. */
    private final Set<RefillFetch> incomplete = new HashSet<>();

    Refill(TableMetadata table) {
      this.table = table;
      this.task = new StorageTask(StorageTask.Kind.REFILL, table.id());
    }

    Procedure restore() {
      StorageEngine engine = node.engine();
      return steps()
          .run(this::begin)
          .io(answer -> engine.maintenance().salvage(table.id(), answer))
          .then(this::plan)
          .then(() -> fetch(pieces, this::fetchReadable))
          .io(answer -> engine.flush(table.id(), answer))
          // The fetch has brought each tombstone that was not purged by now. Other nodes may know a
          // later horizon.
          .then(node.catchUp())
          .then(this::updatePlan)
          .then(this::replaceOldRows)
          .then(node.catchUp())
          .then(this::updatePlan)
          .io(answer -> engine.flush(table.id(), answer))
          .io(this::answerReads)
          .run(this::end)
          .ifFailed(this::failed);
    }

    private void begin() {
      log.info("{} has a damaged SSTable; fetching its rows from other replicas", table);
      node.tasks().add(task);
      task.begin(0);
    }

    private List<Piece> damagedPieces() {
      List<TokenRange> damaged = state.damagedTokens().getOrDefault(table.id(), List.of());
      return pieces(node.metadata(), node.hostId(), table, damaged);
    }

    private Procedure plan() {
      files = state.quarantinedFiles(table.id());
      pieces = damagedPieces();
      for (Piece piece : pieces) {
        if (piece.sources.isEmpty()) {
          return fail("no other node has them. Restore them from a backup");
        }
        for (NodeInfo source : piece.sources) {
          if (!node.isAlive(source.hostId())) {
            return fail(waitsFor(source));
          }
        }
      }
      return NOTHING;
    }

    /** Returns the fetches of a piece from the sources that are not known to be damaged. */
    private List<RefillFetch> completeParts(Piece piece) {
      return piece.sources.stream()
          .map(source -> new RefillFetch(source, List.of(table.id()), piece.tokens, false))
          .filter(part -> !incomplete.contains(part))
          .toList();
    }

    private Procedure fetch(
        List<Piece> wanted, BiFunction<RefillFetch, String, Procedure> ifRefused) {
      return steps()
          .forEach(
              wanted.stream().flatMap(piece -> completeParts(piece).stream()).toList(),
              part -> part.all(fetches, this, why -> ifRefused.apply(part, why)));
    }

    private Procedure fetchReadable(RefillFetch part, String refusal) {
      incomplete.add(part);
      return part.readable(fetches, this);
    }

    @Override
    public void copied(long bytes) {
      task.advance(bytes);
    }

    private Procedure replaceOldRows() {
      List<Piece> outdated =
          pieces.stream()
              .filter(
                  piece -> piece.beforeMicros != Long.MIN_VALUE && !completeParts(piece).isEmpty())
              .toList();
      Map<Long, List<TokenRange>> old = new TreeMap<>();
      for (Piece piece : outdated) {
        old.computeIfAbsent(piece.beforeMicros, before -> new ArrayList<>()).add(piece.tokens);
      }
      return steps()
          .forEach(old.entrySet(), each -> removeOld(each.getValue(), each.getKey()))
          .then(fetch(outdated, (part, refusal) -> fail(refusal)));
    }

    private Procedure removeOld(List<TokenRange> tokens, long beforeMicros) {
      IrreversibleStep.ROWS_BESIDE_DAMAGE.reached();
      return steps()
          .io(answer ->
              node.engine().maintenance().removeOld(table.id(), tokens, beforeMicros, answer));
    }

    /** The horizon may rise, or a refill that takes longer than a round would never end. */
    private Procedure updatePlan() {
      List<Piece> planned = pieces;
      pieces =
          damagedPieces().stream()
              .filter(now -> planned.stream().anyMatch(now::continues))
              .toList();
      return planned.stream()
              .allMatch(earlier -> pieces.stream().anyMatch(now -> now.continues(earlier)))
          ? NOTHING
          : fail("the replicas of the rows have changed, or their purge horizon has fallen");
    }

    private void answerReads(Callback<Done, IOException> answer) {
      if (table.isCounter()) {
        countersRestored.run();
      }
      state.forgetQuarantined(table.id(), files, answer);
    }

    private void failed(String why) {
      if (node.metadata().table(table.id()) == null) {
        pauses.remove(table.id());
        task.end(StorageTask.State.CANCELLED, "the table was dropped");
        return;
      }
      log.warn(
          "cannot restore the damaged rows of {} yet: {}. The node tries again by itself. Start the replicas that are down",
          table,
          why);
      task.end(StorageTask.State.FAILED, why);
      state.explainDamage(table.id(), why);
      pause(table.id());
    }

    private void end() {
      pauses.remove(table.id());
      List<String> doubtful =
          pieces.stream()
              .filter(piece -> completeParts(piece).isEmpty())
              .map(piece -> piece.tokens.first() + " to " + piece.tokens.last())
              .toList();
      if (doubtful.isEmpty()) {
        int ranges = pieces.size();
        String restored =
            ranges == 1 ? "1 token range was restored" : ranges + " token ranges were restored";
        String caveat =
            incomplete.isEmpty()
                ? "writes at ONE that only this node had may be lost"
                : "another replica had damaged SSTables too, so writes that only the damaged"
                    + " replicas had may be lost";
        log.warn("the damaged rows of {} have been fetched from other replicas; {}", table, caveat);
        task.end(StorageTask.State.DONE, restored + "; " + caveat);
      } else {
        String loss =
            "all replicas had damaged SSTables, so rows may be lost. Compare these tokens with a"
                + " backup: "
                + String.join(", ", doubtful);
        log.error("{}: {}", table, loss);
        task.end(StorageTask.State.FAILED, loss);
      }
    }
  }
}
