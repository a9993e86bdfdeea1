package io.quorate.metadata.rules;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.LeaveOutOfRound;
import io.quorate.metadata.MetadataChange.LoseBatches;
import io.quorate.metadata.MetadataChange.MarkTables;
import io.quorate.metadata.MetadataChange.RewindRounds;
import io.quorate.metadata.MetadataChange.RoundChange;
import io.quorate.metadata.repair.BackdatedTables;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.HeldRanges.Hold;
import io.quorate.metadata.repair.HeldRanges.Range;
import io.quorate.metadata.repair.HeldRanges.Stage;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.MarkedTables;
import io.quorate.metadata.repair.MarkedTables.Mark;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRound.Step;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.repair.RepairRounds.Absence;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.settings.ClusterVersion;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Applies one change to the {@link RepairRounds}, whose comment explains the rules. The fields are
 * a mutable copy of its components. Deterministic.
 */
final class RoundRules {
  /**
   * Two rounds, because a write that was planned during a round may reach a replica after the
   * replica has closed the round.
   */
  private static final int UNREPORTED_ROUNDS = 2;

  /** Has the nodes and the ownership after the change. */
  private final ClusterMetadata metadata;

  /** The epoch of the change. */
  private final long epoch;

  private final RepairRounds before;

  private final SortedMap<String, HeldRanges> held;
  private final SortedSet<UUID> joiningNodes;
  private TreePMap<UUID, Long> compareSince;
  private TreePMap<UUID, Absence> absences;
  private RepairRound newest;
  private long fence;
  private long equalSeconds;
  private long horizonSeconds;
  private long leastBeforeMicros;
  private long comparedSinceMicros;
  private int unreported;
  private long compared;
  private TreePMap<UUID, Long> imports;
  private BackdatedTables backdated;
  private HintWait hintWait;
  private TreePMap<UUID, Mark> marks;
  private HintWait markedWait;
  private int roundsUntilComplete;
  private long singleLogEpoch;

  private RoundRules(ClusterMetadata metadata, long epoch) {
    this.metadata = metadata;
    this.epoch = epoch;
    before = metadata.repairRounds();
    compareSince = Persistent.map(before.compareSince());
    absences = Persistent.map(before.absences());
    held = new TreeMap<>(before.held());
    joiningNodes = new TreeSet<>(before.joiningNodes());
    newest = before.newest();
    fence = before.fence();
    equalSeconds = before.equalSeconds();
    horizonSeconds = before.horizonSeconds();
    leastBeforeMicros = before.leastBeforeMicros();
    comparedSinceMicros = before.comparedSinceMicros();
    unreported = before.unreported();
    compared = before.compared();
    imports = Persistent.map(before.imports());
    backdated = before.backdated();
    hintWait = before.hintWait();
    marks = Persistent.map(before.marked().marks());
    markedWait = before.marked().hintWait();
    roundsUntilComplete = before.marked().roundsUntilComplete();
    singleLogEpoch = before.marked().singleLogEpoch();
  }

  private RepairRounds result() {
    held.values().removeIf(ranges -> ranges.ranges().isEmpty());
    return new RepairRounds(
        newest,
        fence,
        equalSeconds,
        horizonSeconds,
        compareSince,
        absences,
        held,
        joiningNodes,
        leastBeforeMicros,
        comparedSinceMicros,
        unreported,
        compared,
        imports,
        backdated,
        hintWait,
        metadata.has(ClusterVersion.MARKED_TABLES)
            ? new MarkedTables(marks, markedWait, roundsUntilComplete, singleLogEpoch)
            : MarkedTables.NONE);
  }

  /** Returns the repair rounds after a change; null if the change comes too late. */
  static @Nullable RepairRounds after(ClusterMetadata metadata, RoundChange change) {
    RoundRules rules = new RoundRules(metadata, metadata.epoch() + 1);
    if (!rules.isInTime(change)) {
      return null;
    }
    switch (change) {
      case BeginRound begin -> rules.begin(begin);
      case CloseRound close -> rules.close(close);
      case RewindRounds rewind -> rules.rewind(rewind.wallSeconds());
      case LeaveOutOfRound leave -> rules.leaveOut(leave.hosts());
      case EndComparison end -> rules.newest = rules.newest.endedBy(end.hostId());
      case MarkTables mark -> mark.tables().forEach(rules::mark);
      case LoseBatches _ -> rules.singleLogEpoch = rules.epoch;
    }
    rules.completeStep();
    return rules.result();
  }

  /**
   * Returns the repair rounds before an import into some tables. The importing nodes keep the
   * horizon of their ranges until they have been compared. So any later horizon proves that
   * comparison.
   */
  static RepairRounds beforeImport(ClusterMetadata metadata, Set<UUID> tables) {
    RoundRules rules = new RoundRules(metadata, metadata.epoch() + 1);
    tables.forEach(table -> rules.imports = rules.imports.plus(table, rules.latestSeconds()));
    return rules.result();
  }

  /** Returns the repair rounds with the held ranges of a keyspace under a second name. */
  static RepairRounds withCopy(ClusterMetadata metadata, String keyspace, String copy) {
    RoundRules rules = new RoundRules(metadata, metadata.epoch() + 1);
    rules.held.put(copy, rules.before.held(keyspace));
    return rules.result();
  }

  /** Returns the repair rounds in which the new storage of a table has the mark of its old one. */
  static RepairRounds withCopy(ClusterMetadata metadata, UUID storage, UUID copy) {
    RoundRules rules = new RoundRules(metadata, metadata.epoch() + 1);
    Mark mark = rules.marks.get(storage);
    rules.marks = mark == null ? rules.marks : rules.marks.plus(copy, mark);
    return rules.result();
  }

  /** Returns a time that the horizon cannot pass without a further round. */
  private long latestSeconds() {
    return Math.max(horizonSeconds, Math.max(equalSeconds, newest.startSeconds()));
  }

  private boolean isInTime(RoundChange change) {
    return switch (change) {
      case BeginRound begin ->
          newest.step() == Step.DONE
              && begin.previousRound() == newest.number()
              && begin.absent().containsAll(metadata.missed().nodes())
              && leavesSome(owners(metadata), begin.absent());
      case CloseRound close ->
          newest.number() == close.round()
              && newest.step() == Step.CLOSING
              && newest.awaits(close.hostId());
      case LeaveOutOfRound leave ->
          newest.number() == leave.round()
              && newest.step() != Step.DONE
              && (leavesSome(participants(), leave.hosts()) || abandons(leave));
      case EndComparison end ->
          newest.stepEpoch() == end.step()
              && newest.step() == Step.COMPARING
              && newest.awaits(end.hostId());
      case RewindRounds rewind -> newest.number() == rewind.round();
      case MarkTables _, LoseBatches _ -> true;
    };
  }

  /** The last nodes of a round may fail when the absent ones are back. These need a new round. */
  private boolean abandons(LeaveOutOfRound leave) {
    return leavesSome(owners(metadata), leave.hosts()) && participants().equals(leave.hosts());
  }

  private static boolean leavesSome(Set<UUID> nodes, Set<UUID> leftOut) {
    return nodes.containsAll(leftOut) && leftOut.size() < nodes.size();
  }

  private static SortedSet<UUID> owners(ClusterMetadata metadata) {
    SortedSet<UUID> owners = new TreeSet<>();
    metadata.nodes().forEach(node -> owners.add(node.hostId()));
    return owners;
  }

  private SortedSet<UUID> participants() {
    SortedSet<UUID> participants = owners(metadata);
    participants.removeAll(newest.absent());
    return participants;
  }

  // ---------------------------------------------------------------------------------------------
  // The steps of a round

  private void begin(BeginRound begin) {
    if (!newest.absent().containsAll(begin.absent())) {
      unreported = UNREPORTED_ROUNDS;
    }
    newest =
        newest.next(
            epoch, owners(metadata), begin.absent(), begin.wallSeconds(), begin.marginSeconds());
    hintWait = hintWait.switched(begin.waitsForHints());
    markedWait = markedWait.switched(begin.waitsForHints());
    begin.absent().forEach(this::mayLackTombstones);
    updateHolds(hold ->
        hold.stage() == Stage.MOVED
            ? new Hold(Stage.DUE, hold.horizonSeconds(), hold.sinceMicros())
            : hold);
  }

  /** Continues a round without some nodes, which have not completed the present step. */
  private void leaveOut(Collection<UUID> hosts) {
    unreported = UNREPORTED_ROUNDS;
    hosts.forEach(this::mayLackTombstones);
    // Other nodes compare the rows that the absent nodes would have compared. So all begin again.
    newest =
        newest.step() == Step.CLOSING
            ? newest.without(hosts, newest.stepEpoch(), newest.awaited())
            : newest.without(hosts, epoch, participants());
  }

  private void mayLackTombstones(UUID host) {
    // The node may also lack a write that a hint has brought only to other replicas.
    long horizon = Math.min(horizonSeconds, hintWait.horizonSeconds());
    Absence known =
        absences.getOrDefault(
            host, new Absence(horizon, Long.MAX_VALUE, false, before.closedRound(host)));
    // A crash may have lost what the node got in the last comparison.
    long since = Math.min(comparedSinceMicros, compareSince.getOrDefault(host, Long.MAX_VALUE));
    absences = absences.plus(host, known.lackingSince(since).back(false));
  }

  private void close(CloseRound by) {
    newest = newest.closedBy(by.hostId(), by.wallSeconds(), by.leastMicros(), by.lacking());
    backdated = backdated.with(by.backdated(), by.leastMicros());
    joiningNodes.remove(by.hostId());
    if (by.mayAllLack()) {
      unreported = Math.max(unreported, 1);
    }
    if (by.hasUndelivered()) {
      waitForHints(false);
    }
    // After a crash, the node may have lost data that it had when it was compared.
    if (by.lacking().contains(by.hostId())) {
      mayLackTombstones(by.hostId());
    }
  }

  /** Ends the present step if it awaits no further node. */
  private void completeStep() {
    if (newest.step() == Step.DONE || !newest.awaited().isEmpty()) {
      return;
    }
    SortedSet<UUID> participants = participants();
    if (participants.isEmpty()) {
      newest = newest.givenUp();
    } else if (newest.step() == Step.CLOSING) {
      closedByAll(participants);
    } else {
      comparedByAll();
    }
  }

  private void closedByAll(SortedSet<UUID> participants) {
    // A write that was planned during the last round may have arrived before that round was closed.
    long least = Math.min(newest.leastMicros(), leastBeforeMicros);
    endAbsencesAndHolds();
    absences = Persistent.updated(absences, (host, absence) -> absence.lackingSince(least));
    updateHolds(hold ->
        hold.stage() == Stage.COMPARED
            ? hold
            : new Hold(hold.stage(), hold.horizonSeconds(), Math.min(least, hold.sinceMicros())));
    for (UUID host : participants) {
      long from = unreported > 0 || newest.lacking().contains(host) ? least : Long.MAX_VALUE;
      Absence absence = absences.get(host);
      from = absence == null ? from : Math.min(from, absence.sinceMicros());
      from = compared == 0 ? Long.MIN_VALUE : from;
      if (from != Long.MAX_VALUE) {
        compareSince =
            compareSince.plus(host, Math.min(from, compareSince.getOrDefault(host, from)));
      }
    }
    // An absent node cannot report its hints and batches.
    if (!newest.absent().isEmpty()) {
      waitForHints(mayHideABatch(newest.absent()));
    }
    // A leaving node may have handed them over to a node that had closed the round already.
    if (metadata.transitions().stream().anyMatch(RoundRules::mayHandOver)) {
      waitForHints(true);
    }
    fence = newest.number();
    horizonSeconds = before.nextHorizonSeconds();
    countDownWaits();
    endImports(ownHorizons().reduce(horizonSeconds, Math::min));
    leastBeforeMicros = newest.leastMicros();
    unreported = Math.max(0, unreported - 1);
    newest = newest.at(Step.COMPARING, epoch, participants);
  }

  private static boolean mayHandOver(Transition change) {
    return change.step() == Transition.Step.READ_NEW && !change.leaving().isEmpty();
  }

  /**
   * Ends the absences and holds that the last comparison has made needless. An absent node was not
   * part of that comparison. So its ranges keep their horizon, by a hold if its own one is later.
   */
  private void endAbsencesAndHolds() {
    boolean someAreBack = absences.values().stream().anyMatch(Absence::isBack);
    absences = Persistent.updated(absences, (host, absence) -> absence.isBack() ? null : absence);
    if (held.isEmpty() && (!someAreBack || absences.isEmpty())) {
      return;
    }
    for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
      String name = keyspace.name();
      HeldRanges.Update next = (token, hold) -> afterComparison(name, token, hold);
      HeldRanges ranges = held.getOrDefault(name, HeldRanges.NONE);
      held.put(name, ranges.update(metadata.placement()::lastTokenOfRange, next));
    }
  }

  private Stream<Hold> holds() {
    return held.values().stream().flatMap(each -> each.ranges().stream()).map(Range::hold);
  }

  /** Returns the horizons of the absent nodes and of the held ranges. */
  private Stream<Long> ownHorizons() {
    return Stream.concat(
        absences.values().stream().map(Absence::horizonSeconds), holds().map(Hold::horizonSeconds));
  }

  /** Forgets the imports that all ranges have passed. A time from wrong clocks falls with them. */
  private void endImports(long least) {
    imports =
        Persistent.updated(
            imports,
            (table, seconds) ->
                seconds < least || metadata.table(table) == null
                    ? null
                    : Long.valueOf(Math.min(seconds, latestSeconds())));
  }

  private @Nullable Hold afterComparison(String keyspace, long token, @Nullable Hold hold) {
    if (hold != null && hold.stage() != Stage.COMPARED) {
      return hold;
    }
    Set<UUID> holders = metadata.placement().holders(keyspace, token);
    long ofAbsent = RepairRounds.horizonOfAbsent(absences, holders);
    if (hold != null) {
      boolean areAllReplicas = holders.size() == metadata.replicas(keyspace, token).size();
      return ofAbsent == Long.MAX_VALUE && areAllReplicas ? null : hold;
    }
    long horizon = RepairRounds.horizonOfAbsent(before.absences(), holders);
    return ofAbsent != Long.MAX_VALUE && horizon < ofAbsent
        ? new Hold(Stage.COMPARED, horizon, Long.MAX_VALUE)
        : null;
  }

  private void comparedByAll() {
    long since =
        Stream.concat(
                compareSince.values().stream(),
                holds().filter(hold -> hold.stage() == Stage.DUE).map(Hold::sinceMicros))
            .reduce(Long.MAX_VALUE, Math::min);
    // The absent nodes may still lack the data that the other nodes have exchanged.
    absences =
        Persistent.updated(
            absences,
            (host, absence) ->
                newest.absent().contains(host) ? absence.lackingSince(since) : absence.back(true));
    updateHolds(hold ->
        hold.stage() == Stage.DUE
            ? new Hold(Stage.COMPARED, hold.horizonSeconds(), Long.MAX_VALUE)
            : hold);
    compareSince = TreePMap.empty();
    comparedSinceMicros = since;
    equalSeconds = newest.startSeconds();
    compared++;
    newest = newest.at(Step.DONE, epoch, List.of());
    backdated = backdated.neededFrom(leastCarriedMicros(), table -> metadata.table(table) != null);
  }

  /** Returns the least timestamp that a finished round passes on to later comparisons. */
  private long leastCarriedMicros() {
    return Stream.concat(
            absences.values().stream().map(Absence::sinceMicros), holds().map(Hold::sinceMicros))
        .reduce(Math.min(leastBeforeMicros, comparedSinceMicros), Math::min);
  }

  /** Lowers all times to that of a round which began when the clocks returned (rule A17). */
  private void rewind(long wallSeconds) {
    long horizon = Math.max(0, wallSeconds - newest.marginSeconds());
    newest = newest.begunBy(wallSeconds);
    equalSeconds = Math.min(equalSeconds, wallSeconds);
    horizonSeconds = Math.min(horizonSeconds, horizon);
    hintWait = hintWait.withHorizonUpTo(horizon);
    markedWait = markedWait.withHorizonUpTo(horizon);
    marks = Persistent.updated(marks, (_, mark) -> mark.withHorizonUpTo(horizon));
    absences = Persistent.updated(absences, (_, absence) -> absence.withHorizonUpTo(horizon));
    updateHolds(hold ->
        new Hold(hold.stage(), Math.min(hold.horizonSeconds(), horizon), hold.sinceMicros()));
    // Comparisons have left out the tombstones below the wrong horizon.
    leastBeforeMicros = Math.min(leastBeforeMicros, TimeUnit.SECONDS.toMicros(horizon));
    unreported = UNREPORTED_ROUNDS;
  }

  private void updateHolds(UnaryOperator<Hold> next) {
    held.replaceAll((keyspace, ranges) -> ranges.map(next));
  }

  // ---------------------------------------------------------------------------------------------
  // The waits for hints and logged batches (rule A19)

  private void mark(UUID table) {
    if (metadata.table(table) != null && !marks.containsKey(table)) {
      Mark mark = new Mark(epoch, before.commonHorizonSeconds(), before.horizonFence(table));
      marks = marks.plus(table, mark);
    }
  }

  /**
   * @param inAllTables false if only the marked tables can have such writes
   */
  private void waitForHints(boolean inAllTables) {
    if (inAllTables || roundsUntilComplete > 0) {
      hintWait = hintWait.waiting(horizonSeconds, fence, newest.startSeconds());
    }
    markedWait =
        markedWait.waiting(
            Math.min(horizonSeconds, hintWait.horizonSeconds()),
            Math.min(fence, hintWait.fence()),
            newest.startSeconds());
  }

  /**
   * Returns whether some nodes may be the only ones that have logged a batch. The first batch of a
   * table does not wait for its mark, so no other node may know its tables.
   */
  private boolean mayHideABatch(Set<UUID> hosts) {
    Map<String, Long> staying = countByDatacenter(metadata, metadata::isStaying);
    return hosts.stream().anyMatch(host -> before.closedRound(host) < singleLogEpoch)
        || countByDatacenter(metadata, hosts::contains).entrySet().stream()
            .anyMatch(some -> some.getValue() > 1 || staying.getOrDefault(some.getKey(), 0L) < 2);
  }

  /** Returns whether a change has ended a time in which a batch could be in only one log. */
  private boolean endsSingleLogs(ClusterMetadata old) {
    return countByDatacenter(old, old::isStaying).containsValue(1L)
        || owners(old).stream()
            .anyMatch(host -> !old.isStaying(host) && metadata.transitionOf(host) == null);
  }

  private static Map<String, Long> countByDatacenter(ClusterMetadata of, Predicate<UUID> counts) {
    return of.nodes().stream()
        .filter(node -> counts.test(node.hostId()))
        .collect(Collectors.groupingBy(NodeInfo::datacenter, Collectors.counting()));
  }

  private void countDownWaits() {
    hintWait = hintWait.afterRound();
    // A range that was held during the wait has a later horizon, but may lack the late writes.
    long ofMarked = markedWait.horizonSeconds();
    if (markedWait.roundsLeft() > 0 || ownHorizons().noneMatch(seconds -> seconds > ofMarked)) {
      markedWait = markedWait.afterRound();
    }
    if (roundsUntilComplete > 0) {
      roundsUntilComplete =
          hintWait.isWaiting() ? MarkedTables.NONE.roundsUntilComplete() : roundsUntilComplete - 1;
    }
    marks = Persistent.updated(marks, (table, mark) -> metadata.table(table) == null ? null : mark);
  }

  // ---------------------------------------------------------------------------------------------
  // Changes of ownership

  /**
   * Returns the repair rounds after a change of the nodes, the ownership or the keyspaces.
   *
   * @param now the metadata after the change, still with the rounds from before
   */
  static RepairRounds follow(ClusterMetadata old, ClusterMetadata now) {
    RoundRules rules = new RoundRules(now, now.epoch());
    rules.holdMovedRanges(old);
    if (now.ownershipEpoch() != old.ownershipEpoch()) {
      rules.followOwners(owners(old));
    }
    if (!old.hasTables()) {
      rules.roundsUntilComplete = 0;
    } else if (now.ownershipEpoch() != old.ownershipEpoch() && rules.endsSingleLogs(old)) {
      rules.singleLogEpoch = now.epoch();
    }
    // Replicas recognize the requests of an absent node by its address.
    for (UUID host : rules.newest.absent()) {
      if (!Objects.equals(old.node(host), now.node(host))) {
        rules.unreported = UNREPORTED_ROUNDS;
      }
    }
    rules.completeStep();
    return rules.result();
  }

  private void holdMovedRanges(ClusterMetadata old) {
    held.keySet().removeIf(keyspace -> metadata.storedKeyspace(keyspace) == null);
    for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
      String name = keyspace.name();
      boolean isNew = old.storedKeyspace(name) == null;
      if (isNew ? metadata.isChanging() : metadata.ownershipEpoch() != old.ownershipEpoch()) {
        held.put(
            name,
            before
                .held(name)
                .update(
                    token ->
                        Math.min(
                            old.placement().lastTokenOfRange(token),
                            metadata.placement().lastTokenOfRange(token)),
                    (token, hold) -> afterChange(old, name, token, hold)));
      }
    }
  }

  private @Nullable Hold afterChange(
      ClusterMetadata old, String keyspace, long token, @Nullable Hold hold) {
    boolean isMoving = !metadata.placement().otherReplicas(keyspace, token).isEmpty();
    if (!isMoving && isUntouched(old, keyspace, token)) {
      return hold;
    }
    Set<UUID> holders = old.placement().holders(keyspace, token);
    // The order of the replicas counts, because the first one compares the range.
    boolean isSame =
        holders.equals(metadata.placement().holders(keyspace, token))
            && isMoving == !old.placement().otherReplicas(keyspace, token).isEmpty()
            && Ownership.isSame(old.replicas(keyspace, token), metadata.replicas(keyspace, token));
    if (isSame || (old.storedKeyspace(keyspace) == null && !isMoving)) {
      return hold;
    }
    long horizon = before.purgeableBeforeSeconds(keyspace, token, holders);
    long since = horizon == 0 ? Long.MIN_VALUE : TimeUnit.SECONDS.toMicros(horizon);
    since = hold == null ? since : Math.min(since, hold.sinceMicros());
    // An old holder may lack data with older timestamps, and may pass on its rows.
    for (UUID holder : holders) {
      Absence absence = absences.get(holder);
      since = absence == null ? since : Math.min(since, absence.sinceMicros());
      since = Math.min(since, compareSince.getOrDefault(holder, Long.MAX_VALUE));
    }
    return new Hold(isMoving ? Stage.MOVING : Stage.MOVED, horizon, since);
  }

  /**
   * A quick check for most ranges of a large ring, which a change of ownership does not concern.
   */
  private boolean isUntouched(ClusterMetadata old, String keyspace, long token) {
    return old.placement().otherReplicas(keyspace, token).isEmpty()
        && old.missed().equals(metadata.missed())
        && Ownership.isSame(old.replicas(keyspace, token), metadata.replicas(keyspace, token));
  }

  private void followOwners(SortedSet<UUID> oldOwners) {
    SortedSet<UUID> owners = owners(metadata);
    // Before the first round, no node needs to have closed one.
    if (newest.number() > 0) {
      joiningNodes.addAll(owners.stream().filter(host -> !oldOwners.contains(host)).toList());
    }
    if (!owners.containsAll(oldOwners)) {
      unreported = UNREPORTED_ROUNDS;
      waitForHints(true); // other nodes now have the hints and batches of the former owner
      newest = newest.among(owners);
      compareSince =
          Persistent.updated(compareSince, (host, since) -> owners.contains(host) ? since : null);
      absences =
          Persistent.updated(absences, (host, absence) -> owners.contains(host) ? absence : null);
      joiningNodes.retainAll(owners);
    }
  }
}
