package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;
import static java.util.function.Predicate.not;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.LoseBatches;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the rows of damaged SSTables from the other replicas, and all rows after a damaged commit
 * log. Until then, this node refuses reads of their tokens. Steps for each table:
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
 * <p>If a quorum of the replicas is damaged, an acknowledged write may have no copy left. The node
 * then goes on refusing these tokens, until a restore has truncated the table or the operator has
 * {@linkplain #acceptLoss accepted the loss}.
 *
 * <p>Owned by the first shard.
 */
public final class DamagedRows implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DamagedRows.class);
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int NAMED_RANGES = 8;

  private final NodeCore node;
  private final RepairState state;
  private final Worker worker;
  private final RangeFetch.Services fetches;
  private final Runnable countersRestored;
  private final Map<UUID, Pause> pauses = new HashMap<>();

  /** The quarantined files, of rows and of registers, whose loss is accepted for each table. */
  private final Map<UUID, Set<Long>> accepted = new HashMap<>();

  /** The quarantined files of all tables when the last refill was planned. */
  private Set<Long> knownFiles = Set.of();

  /** The time at which all writes have ended that were acknowledged from the known files. */
  private long writesEndNanos;

  /** The refills that the operator has asked for, and that have not begun. */
  private final Queue<Procedure> requested = new ArrayDeque<>();

  /**
   * The time of the next attempt for a table that could not be restored. It holds while the table
   * has the same quarantined files.
   */
  private record Pause(long untilNanos, Backoff backoff, boolean hasSource, Set<Long> files) {}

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
    if (!worker.isIdle()) {
      return;
    }
    if (!requested.isEmpty()) {
      worker.start(requested.remove().run(() -> node.shard().execute(this::reconcile)));
      return;
    }
    if (!node.life().isNormal()) {
      return;
    }
    pauses
        .entrySet()
        .removeIf(each -> !each.getValue().files.equals(state.quarantinedFiles(each.getKey())));
    for (UUID id : state.damagedTokens().keySet()) {
      Pause pause = pauses.get(id);
      boolean isDue = pause == null || node.clock().nanos() - pause.untilNanos >= 0;
      TableMetadata table = node.metadata().table(id);
      InternalTable internal = InternalTable.of(id);
      if (isDue && internal != null && internal.onDamage() == InternalTable.OnDamage.DISCARD) {
        worker.start(dropLostRows(id));
        return;
      } else if (isDue
          && table != null
          && (node.metadata().isNamed(id) || node.ring().hasLeader())) {
        // Without a leader, a full disk would get back the retired rows that it has given up.
        StorageTask task = new StorageTask(StorageTask.Kind.REFILL, id);
        node.tasks().add(task);
        Runnable next = () -> node.shard().execute(this::reconcile);
        worker.start(new Refill(table, task).restore().run(next));
        return;
      }
    }
  }

  /**
   * Gives up the rows of a table that no replica can read, and the lost state of its conditional
   * updates. The node first fetches all that is left. The consent does not cover later damage. Safe
   * for any thread.
   *
   * @param ended called when the task is over
   */
  public StorageTask acceptLoss(TableMetadata table, Runnable ended) {
    Set<Long> files = new HashSet<>(state.quarantinedFiles(table.id()));
    files.addAll(state.quarantinedFiles(InternalTable.REGISTERS.id()));
    StorageTask task = new StorageTask(StorageTask.Kind.REFILL, table.id());
    node.tasks().add(task);
    Supplier<Procedure> refill =
        () ->
            state.quarantinedFiles(table.id()).isEmpty()
                ? steps().run(() -> task.end(StorageTask.State.DONE, "no rows are refused"))
                : new Refill(table, task).restore();
    node.shard()
        .execute(() -> {
          accepted.keySet().removeIf(id -> node.metadata().table(id) == null);
          accepted.put(table.id(), files);
          requested.add(steps().then(refill).run(ended));
          reconcile();
        });
    return task;
  }

  /** Returns whether the operator has accepted for a table that some quarantined files are lost. */
  public boolean isAccepted(UUID table, Set<Long> files) {
    return accepted.getOrDefault(table, Set.of()).containsAll(files);
  }

  /**
   * Gives up the lost rows of an internal table. Each logged batch is also in the log of another
   * node, and each canary is written again within seconds. After a failure, the next pass tries
   * again.
   *
   * <p>The purge must first wait for that other log (rule A20). This node cannot read its damaged
   * log, so it closes no round with unknown marks until then.
   */
  private Procedure dropLostRows(UUID table) {
    log.warn("internal table {} has a damaged SSTable; its lost rows are not needed", table);
    pause(table, true);
    boolean mayLackMarks =
        table.equals(InternalTable.BATCH_LOG.id())
            && node.metadata().has(ClusterVersion.MARKED_TABLES);
    return (mayLackMarks ? node.propose(new LoseBatches(), _ -> steps()) : steps())
        .await(ended -> node.engine().maintenance().salvage(table, Callback.ended(ended)))
        .await(ended ->
            state.forgetQuarantined(table, state.quarantinedFiles(table), Callback.ended(ended)))
        .ifFailed(why -> state.explainDamage(table, "it waits for the metadata ring: " + why));
  }

  private void pause(UUID table, boolean hasSource) {
    Pause last = pauses.get(table);
    // If no other node has the rows, further attempts are unlikely to succeed.
    Backoff backoff =
        last != null && last.hasSource == hasSource
            ? last.backoff
            : new Backoff(node.environment().random(), 5_000, hasSource ? 40_000 : 300_000);
    pauses.put(
        table,
        new Pause(
            node.clock().nanos() + backoff.nextNanos(),
            backoff,
            hasSource,
            state.quarantinedFiles(table)));
  }

  /**
   * Damaged tokens with the same replicas.
   *
   * @param replicas all their replicas
   * @param factor the number of replicas that may have stored a write
   * @param sources the other replicas from which rows can be fetched
   * @param beforeMicros the replicas may have purged tombstones with lower timestamps; {@link
   *     Long#MIN_VALUE} if no old data is to be removed
   */
  public record Subrange(
      TokenRange tokens,
      List<NodeInfo> replicas,
      int factor,
      List<NodeInfo> sources,
      long beforeMicros) {
    /**
     * Returns whether a write at QUORUM or LOCAL_QUORUM may have no copy left. The only replica of
     * a data centre does not count as its quorum, because a write to it alone is one at ONE.
     *
     * @param undamaged the sources that have given all their rows
     */
    public boolean mayBeLost(List<NodeInfo> undamaged) {
      return undamaged.isEmpty()
          || isQuorum(factor - undamaged.size(), factor)
          || replicas.stream()
              .collect(Collectors.groupingBy(NodeInfo::datacenter))
              .values()
              .stream()
              .anyMatch(local ->
                  isQuorum(local.stream().filter(not(undamaged::contains)).count(), local.size()));
    }

    private static boolean isQuorum(long some, int all) {
      return some > 1 && some > all / 2;
    }

    boolean continues(Subrange earlier) {
      return tokens.equals(earlier.tokens)
          && sources.equals(earlier.sources)
          && beforeMicros >= earlier.beforeMicros;
    }
  }

  /**
   * Returns the damaged tokens that this node holds. They include those that it is gaining or
   * losing: it has fetched their rows, or others still read or fetch them.
   */
  public static List<Subrange> subranges(
      ClusterMetadata metadata, UUID hostId, TableMetadata table, List<TokenRange> damaged) {
    boolean purgesByAge = CompactionSettings.purgesByAge(table.options().compaction());
    RepairRounds rounds = metadata.repairRounds();
    List<Subrange> subranges = new ArrayList<>();
    for (TokenRange range : damaged) {
      for (TokenRange tokens : metadata.rangesOfOneHorizon(table.keyspace(), range)) {
        long first = tokens.first();
        List<NodeInfo> replicas = metadata.replicas(table.keyspace(), first);
        List<NodeInfo> sources = new ArrayList<>(replicas);
        if (metadata.placement().ownsAll(hostId, table.keyspace(), first, first)) {
          List<UUID> lacking = metadata.missed().gainedBy(table.keyspace(), first);
          sources.removeIf(source ->
              source.hostId().equals(hostId)
                  || isGivenUp(metadata, source)
                  || lacking.contains(source.hostId()));
          List<UUID> hostIds = sources.stream().map(NodeInfo::hostId).toList();
          long seconds = rounds.purgeableBeforeSeconds(table, first, hostIds);
          // If tombstones are purged by age, there is no proof that another replica has old rows.
          long before =
              purgesByAge || seconds == 0 ? Long.MIN_VALUE : TimeUnit.SECONDS.toMicros(seconds);
          int factor = factor(metadata, table, replicas.size());
          subranges.add(new Subrange(tokens, replicas, factor, sources, before));
        }
      }
    }
    return subranges;
  }

  /** A removed node that has no successor may have had the only other copy of a write. */
  private static int factor(ClusterMetadata metadata, TableMetadata table, int replicas) {
    KeyspaceMetadata keyspace = Objects.requireNonNull(metadata.storedKeyspace(table.keyspace()));
    return Math.clamp(
        keyspace.replication().totalFactor(), replicas, replicas + metadata.removed().size());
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
              && subranges(metadata, hostId, table, each.getValue()).stream()
                  .noneMatch(subrange -> subrange.sources.isEmpty());
        });
  }

  /** The restoration of the damaged rows of one table. */
  private final class Refill implements RefillFetch.Progress {
    private final TableMetadata table;
    private final StorageTask task;
    private Set<Long> files = Set.of();
    private List<Subrange> subranges = List.of();

    /** The tokens that may have lost rows, and wait for the operator. */
    private List<TokenRange> refused = List.of();

    /** The fetches whose source has damaged SSTables too. */
    private final Set<RefillFetch> incomplete = new HashSet<>();

    Refill(TableMetadata table, StorageTask task) {
      this.table = table;
      this.task = task;
    }

    Procedure restore() {
      StorageEngine engine = node.engine();
      return steps()
          .run(this::begin)
          .io(answer -> engine.maintenance().salvage(table.id(), answer))
          .then(this::awaitEarlierWrites)
          .then(this::plan)
          .then(() -> fetch(subranges, this::fetchReadable))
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
      log.info("{} has damaged rows; fetching them from other replicas", table);
      task.begin(0);
    }

    /** A write that this node has acknowledged and lost may still be on its way to the sources. */
    private Procedure awaitEarlierWrites() {
      files = state.quarantinedFiles(table.id());
      if (!knownFiles.containsAll(files)) {
        knownFiles = new HashSet<>(files);
        state.damagedTokens().keySet().forEach(id -> knownFiles.addAll(state.quarantinedFiles(id)));
        writesEndNanos = node.clock().nanos() + node.settings().writeEndNanos();
      }
      return steps().sleep(Math.max(0, writesEndNanos - node.clock().nanos()));
    }

    private List<Subrange> damagedSubranges() {
      List<TokenRange> damaged = state.damagedTokens().getOrDefault(table.id(), List.of());
      return subranges(node.metadata(), node.hostId(), table, damaged);
    }

    private Procedure plan() {
      subranges = damagedSubranges();
      for (Subrange subrange : subranges) {
        for (NodeInfo source : subrange.sources) {
          if (!node.isAlive(source.hostId())) {
            return fail(waitsFor(source));
          }
        }
      }
      return NOTHING;
    }

    /** Returns the fetches of a subrange from the sources that are not known to be damaged. */
    private List<RefillFetch> completeParts(Subrange subrange) {
      return subrange.sources.stream()
          .map(source -> new RefillFetch(source, List.of(table.id()), subrange.tokens, false))
          .filter(part -> !incomplete.contains(part))
          .toList();
    }

    private boolean mayBeLost(Subrange subrange) {
      return subrange.mayBeLost(completeParts(subrange).stream().map(RefillFetch::source).toList());
    }

    private boolean staysRefused(Subrange subrange) {
      return mayBeLost(subrange) && !isAccepted(table.id(), files);
    }

    private List<TokenRange> tokensOf(Predicate<Subrange> some) {
      return TokenRange.union(subranges.stream().filter(some).map(Subrange::tokens).toList());
    }

    private Procedure fetch(
        List<Subrange> wanted, BiFunction<RefillFetch, String, Procedure> ifRefused) {
      return steps()
          .forEach(
              wanted.stream().flatMap(subrange -> completeParts(subrange).stream()).toList(),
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

    /** A commit log has no tombstone that others have purged: a node flushes before each purge. */
    private Procedure replaceOldRows() {
      // A consent that comes during the refill must not let a subrange end without this step.
      refused = tokensOf(this::staysRefused);
      List<Subrange> outdated =
          subranges.stream()
              .filter(subrange ->
                  subrange.beforeMicros != Long.MIN_VALUE && !completeParts(subrange).isEmpty())
              .filter(subrange -> !staysRefused(subrange) && state.hasDamagedSSTable(table.id()))
              .toList();
      Map<Long, List<TokenRange>> old = new TreeMap<>();
      for (Subrange subrange : outdated) {
        old.computeIfAbsent(subrange.beforeMicros, before -> new ArrayList<>())
            .add(subrange.tokens);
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
      List<Subrange> planned = subranges;
      subranges =
          damagedSubranges().stream()
              .filter(now -> planned.stream().anyMatch(now::continues))
              .toList();
      return planned.stream()
              .allMatch(earlier -> subranges.stream().anyMatch(now -> now.continues(earlier)))
          ? NOTHING
          : fail("the replicas of the rows have changed, or their purge horizon has fallen");
    }

    private void answerReads(Callback<Done, IOException> answer) {
      if (table.isCounter()) {
        countersRestored.run();
      }
      state.forgetQuarantined(table.id(), files, refused, answer);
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
      pause(table.id(), true);
    }

    private String adviceForLoss() {
      Removal removal = node.metadata().retirementOf(table.id());
      return removal != null
          ? "Only an undo needs them: run 'nodetool autosnapshot clear %s'"
              .formatted(removal.name())
          : ("Restore the table from a backup with --replace, or give the rows up with"
                  + " 'nodetool acceptloss %s %s' on this node")
              .formatted(table.keyspace(), table.name());
    }

    private void end() {
      if (!refused.isEmpty()) {
        String why =
            "rows of %s may be lost, because too few of their replicas are undamaged (tokens %s). %s"
                .formatted(table, describe(refused), adviceForLoss());
        log.error("reads stay refused: {}", why);
        task.end(StorageTask.State.FAILED, why);
        state.explainDamage(table.id(), why);
        pause(table.id(), false);
        return;
      }
      pauses.remove(table.id());
      List<TokenRange> lost = tokensOf(this::mayBeLost);
      int ranges = subranges.size();
      String restored =
          ranges == 1 ? "1 token range was restored" : ranges + " token ranges were restored";
      String caveat =
          lost.isEmpty()
              ? "writes at ONE that only this node had may be lost"
              : "the loss of rows is accepted for the tokens " + describe(lost);
      log.warn("the damaged rows of {} have been fetched from other replicas; {}", table, caveat);
      task.end(StorageTask.State.DONE, restored + "; " + caveat);
    }
  }

  /** Each refusal has this text, so it names only the first ranges. */
  private static String describe(List<TokenRange> tokens) {
    int more = tokens.size() - NAMED_RANGES;
    return tokens.stream()
        .limit(NAMED_RANGES)
        .map(range -> range.first() + " to " + range.last())
        .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more ranges" : ""));
  }
}
