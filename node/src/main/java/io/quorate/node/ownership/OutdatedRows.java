package io.quorate.node.ownership;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.replica.GainGuard;
import io.quorate.coordinator.replica.RegisterStore;
import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows that this node still has from an earlier time, in ranges that it gains again. They may
 * have been deleted since, and the other replicas may have purged the tombstones. A {@link Cleanup}
 * that is not complete may also have removed a tombstone, and left its row.
 *
 * <p>So the node removes the old data of these ranges before it fetches them. Reads ask it from the
 * first step of the change on. Until the removal is complete, it refuses those that find old data.
 * Newer data needs no care, because the other replicas still have its tombstones. It must stay,
 * too: this node may have acknowledged it while it was left out of a change.
 *
 * <p>The node also removes all its Paxos registers of these ranges. Until then, it decides no
 * conditional update there. The other replicas may have deleted their registers, so a proposer
 * would take an old proposal of this node for the latest one, and apply it again. A marker on the
 * disk keeps a restart from removing them a second time, together with the votes since then.
 *
 * <p>Nothing is removed once the fetch has begun, because fetched rows look like outdated ones. A
 * report of the complete fetch may commit at any time, even after a restart of this node. The
 * {@link StreamingLog} of the change exists from the end of the removal on.
 *
 * <p>A node that has started without data removes nothing in its first join, and this guard refuses
 * no read. After a restart or a cancelled join it is like any other node.
 *
 * <p>Owned by the first shard. The guard and {@link #troubles} are safe for concurrent use.
 */
public final class OutdatedRows implements GainGuard {
  private static final Logger log = LoggerFactory.getLogger(OutdatedRows.class);

  /** If a table purges tombstones by their age, data of this age counts as old. */
  private static final long OLD_SECONDS = 600;

  private static final long NOT_YET = -1;
  private static final long NEVER = -2;

  private final NodeCore node;
  private final UUID hostId;
  private final Backoff backoff;

  /** The transitions for which the rows were removed since the start of this node. */
  private final Set<Long> removedFor = ConcurrentHashMap.newKeySet();

  /** The transitions for which the registers were removed. They are removed before the rows. */
  private final Set<Long> registersRemovedFor = ConcurrentHashMap.newKeySet();

  private final Map<Long, String> troubles = new ConcurrentHashMap<>();

  /** The number of the transition that brings this node its first data. */
  private volatile long firstJoin;

  /**
   * @param isNew whether the node has started without data
   */
  public OutdatedRows(NodeCore node, boolean isNew) {
    this.node = node;
    this.hostId = node.hostId();
    this.backoff = Backoff.afterFailure(node.environment().random());
    this.firstJoin = isNew ? NOT_YET : NEVER;
    node.ring().onMetadata(this::noteFirstJoin);
  }

  /** Sees all metadata under which this node can accept a write. */
  private void noteFirstJoin(ClusterMetadata now) {
    for (Transition transition : now.transitions()) {
      if (isFirstJoin(transition)) {
        firstJoin = transition.number();
      }
    }
  }

  private boolean isFirstJoin(Transition transition) {
    long first = firstJoin;
    return (first == NOT_YET || first == transition.number())
        && (transition.kind() == Transition.Kind.JOIN
            || transition.kind() == Transition.Kind.REPLACE)
        && transition.isOf(hostId);
  }

  @Override
  public @Nullable Predicate<PartitionRows> outdatedIn(UUID tableId) {
    ClusterMetadata now = node.metadata();
    TableMetadata table = now.isChanging() ? now.table(tableId) : null;
    if (table == null || !awaitsRemoval(now, table, false)) {
      return null;
    }
    return rows ->
        !now.placement().hasRows(hostId, table.keyspace(), rows.token())
            && Mutation.of(tableId, rows.token(), rows.key(), rows.fragment()).oldestMicros()
                < oldBeforeMicros(now, table, List.of(new TokenRange(rows.token(), rows.token())));
  }

  /**
   * A node that takes part in a change fetches from an old replica after the removal, and so gets
   * such a write back. A node that was left out fetches from any one replica, which may lack it.
   */
  @Override
  public boolean wouldLose(Mutation mutation) {
    ClusterMetadata now = node.metadata();
    TableMetadata table = now.isChanging() && isLeftOut(now) ? now.table(mutation.tableId()) : null;
    if (table == null || now.placement().hasRows(hostId, table.keyspace(), mutation.token())) {
      return false;
    }
    List<TokenRange> token = List.of(new TokenRange(mutation.token(), mutation.token()));
    // If the table purges by age, each write is old after some minutes.
    return CompactionSettings.purgesByAge(table.options().compaction())
        || mutation.oldestMicros() < oldBeforeMicros(now, table, token);
  }

  @Override
  public boolean mayHaveOutdatedRegisters(UUID tableId, long token) {
    ClusterMetadata now = node.metadata();
    TableMetadata table = now.isChanging() ? now.table(tableId) : null;
    // A node that is left out loses its registers again when it catches up.
    return table != null
        && (awaitsRemoval(now, table, true) || isLeftOut(now))
        && !now.placement().hasRows(hostId, table.keyspace(), token);
  }

  private boolean isLeftOut(ClusterMetadata metadata) {
    return metadata.transitions().stream().anyMatch(each -> each.absent().contains(hostId));
  }

  private boolean awaitsRemoval(
      ClusterMetadata metadata, TableMetadata table, boolean ofRegisters) {
    Set<Long> completeFor = ofRegisters ? registersRemovedFor : removedFor;
    for (Transition transition : metadata.transitions()) {
      boolean hasNotFetched =
          transition.receivers().contains(hostId) || transition.absent().contains(hostId);
      Transition.Alteration altered = transition.alteration();
      if (hasNotFetched
          && (ofRegisters || !isFirstJoin(transition))
          && (altered == null || altered.keyspace().equals(table.keyspace()))
          && transition.step() == Transition.Step.WRITE_BOTH
          && !completeFor.contains(transition.number())) {
        return true;
      }
    }
    return false;
  }

  private long oldBeforeMicros(
      ClusterMetadata metadata, TableMetadata table, List<TokenRange> tokens) {
    if (CompactionSettings.purgesByAge(table.options().compaction())) {
      return TimeUnit.SECONDS.toMicros(node.checkedClock().wallSeconds() - OLD_SECONDS);
    }
    RepairRounds rounds = metadata.repairRounds();
    return TimeUnit.SECONDS.toMicros(
        tokens.stream()
            .mapToLong(range -> rounds.purgedBeforeSeconds(table, range))
            .reduce(0, Math::max));
  }

  /** Returns whether this node may fetch the rows of a transition, as far as its own rows go. */
  boolean areRemoved(Transition transition) {
    return removedFor.contains(transition.number());
  }

  /** Returns the reason of the last failure of each removal in progress, by transition. */
  Map<Long, String> troubles() {
    return Map.copyOf(troubles);
  }

  /**
   * Removes the outdated rows of a transition. Tries again until that succeeds, or until this node
   * has nothing to fetch for the transition any more.
   *
   * @param fetchLog the log of the transition
   * @param store forgets the registers in its memory after the removal; null if there are none
   */
  Procedure remove(
      Transition transition,
      List<Streaming.Subrange> subranges,
      StreamingLog fetchLog,
      @Nullable RegisterStore store) {
    ClusterMetadata now = node.metadata();
    removedFor.removeIf(number -> now.transition(number) == null);
    registersRemovedFor.removeIf(number -> now.transition(number) == null);
    NavigableMap<UUID, List<TokenRange>> tokens = new TreeMap<>();
    boolean removesNothing = fetchLog.exists() || isFirstJoin(transition);
    for (Streaming.Subrange subrange : removesNothing ? List.<Streaming.Subrange>of() : subranges) {
      TableMetadata table = subrange.ofRegisters() ? null : now.table(subrange.table());
      if (table != null
          && !now.placement().hasRows(hostId, table.keyspace(), subrange.firstToken())) {
        tokens.computeIfAbsent(subrange.table(), id -> new ArrayList<>()).add(subrange.tokens());
      }
    }
    tokens.replaceAll((table, ranges) -> TokenRange.union(ranges));
    long number = transition.number();
    // After a restart, this node may not know that the change has ended. Its log is deleted then,
    // so it would remove the fetched rows.
    Procedure preparation = untilDone(number, node.catchUp());
    Procedure registers =
        store == null
            ? NOTHING
            : untilDone(number, removeRegisters(tokens, store)).await(store::forgetRegisters);
    StreamingLog voting = fetchLog.votingMarker();
    Procedure vote =
        untilDone(number, steps().io(voting::create)).run(() -> registersRemovedFor.add(number));
    boolean removesRegisters = !tokens.isEmpty() && !voting.exists();
    return steps()
        .then(removesRegisters ? NOTHING : vote)
        .await(node.engine().maintenance()::cancelCleanups)
        .then(tokens.isEmpty() ? NOTHING : preparation)
        .then(removesRegisters ? registers.then(vote) : NOTHING)
        .forEach(
            tokens.entrySet(),
            table ->
                untilDone(number, steps().then(() -> removeRows(table.getKey(), table.getValue()))))
        .then(untilDone(number, steps().io(fetchLog::create)))
        .run(() -> removedFor.add(number))
        .onlyWhile(() -> isReceiving(number))
        .run(() -> troubles.remove(number));
  }

  /** The registers of all tables are stored together, but their tables have different owners. */
  private Procedure removeRegisters(Map<UUID, List<TokenRange>> tables, RegisterStore store) {
    Map<List<TokenRange>, List<Slice>> slices = new LinkedHashMap<>();
    tables.forEach((table, tokens) ->
        slices
            .computeIfAbsent(tokens, any -> new ArrayList<>())
            .addAll(store.slicesOf(List.of(table))));
    LongFunction<List<Slice>> gained =
        token ->
            slices.entrySet().stream()
                .filter(each -> TokenRange.anyContains(each.getKey(), token))
                .flatMap(each -> each.getValue().stream())
                .toList();
    List<TokenRange> all =
        TokenRange.union(slices.keySet().stream().flatMap(List::stream).toList());
    UUID registers = InternalTable.REGISTERS.id();
    return steps()
        .io(answer -> node.engine().maintenance().removeRows(registers, all, gained, answer));
  }

  private Procedure removeRows(UUID tableId, List<TokenRange> tokens) {
    ClusterMetadata now = node.metadata();
    TableMetadata table = now.table(tableId);
    if (table == null) {
      return NOTHING;
    }
    IrreversibleStep.REGAINED_RANGE.reached();
    long beforeMicros = oldBeforeMicros(now, table, tokens);
    return steps()
        .io(answer -> node.engine().maintenance().removeOld(tableId, tokens, beforeMicros, answer));
  }

  private Procedure untilDone(long transition, Procedure step) {
    return step.retry(
        backoff::nextNanos,
        why -> {
          String trouble = "cannot yet remove the outdated rows of the gained ranges: " + why;
          log.warn(trouble);
          troubles.put(transition, trouble);
        });
  }

  private boolean isReceiving(long transition) {
    Transition now = node.metadata().transition(transition);
    return now != null && now.receivers().contains(hostId);
  }
}
