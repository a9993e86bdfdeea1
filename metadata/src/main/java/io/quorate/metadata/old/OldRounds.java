package io.quorate.metadata.old;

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
import io.quorate.metadata.repair.HeldRanges.Stage;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRound.Step;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.repair.RepairRounds.Absence;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The old rules for the repair rounds. */
final class OldRounds {
  private static final int UNREPORTED_ROUNDS = 2;
  private final ClusterMetadata metadata;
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

  private OldRounds(ClusterMetadata metadata, long epoch) {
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
        before.marked());
  }

  static @Nullable RepairRounds after(ClusterMetadata metadata, RoundChange change) {
    OldRounds rules = new OldRounds(metadata, metadata.epoch() + 1);
    if (!rules.isInTime(change)) {
      return null;
    }
    switch (change) {
      case BeginRound begin -> rules.begin(begin);
      case CloseRound close -> rules.close(close);
      case RewindRounds rewind -> rules.rewind(rewind.wallSeconds());
      case LeaveOutOfRound leave -> rules.leaveOut(leave.hosts());
      case EndComparison end -> rules.newest = rules.newest.endedBy(end.hostId());
      case MarkTables _, LoseBatches _ -> {}
    }
    rules.completeStep();
    return rules.result();
  }

  static RepairRounds beforeImport(ClusterMetadata metadata, Set<UUID> tables) {
    OldRounds rules = new OldRounds(metadata, metadata.epoch() + 1);
    tables.forEach(table -> rules.imports = rules.imports.plus(table, rules.latestSeconds()));
    return rules.result();
  }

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
      case MarkTables _, LoseBatches _ -> false; // no old release has these changes
    };
  }

  private boolean abandons(LeaveOutOfRound leave) {
    return Release.V0_5.isIn(metadata)
        && leavesSome(owners(metadata), leave.hosts())
        && participants().equals(leave.hosts());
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

  private void begin(BeginRound begin) {
    if (!newest.absent().containsAll(begin.absent())) {
      unreported = UNREPORTED_ROUNDS;
    }
    newest =
        newest.next(
            epoch, owners(metadata), begin.absent(), begin.wallSeconds(), begin.marginSeconds());
    hintWait = hintWait.switched(begin.waitsForHints());
    begin.absent().forEach(this::mayLackTombstones);
    updateHolds(hold ->
        hold.stage() == Stage.MOVED
            ? new Hold(Stage.DUE, hold.horizonSeconds(), hold.sinceMicros())
            : hold);
  }

  private void leaveOut(Collection<UUID> hosts) {
    unreported = UNREPORTED_ROUNDS;
    hosts.forEach(this::mayLackTombstones);
    newest =
        newest.step() == Step.CLOSING
            ? newest.without(hosts, newest.stepEpoch(), newest.awaited())
            : newest.without(hosts, epoch, participants());
  }

  private void mayLackTombstones(UUID host) {
    long horizon = Math.min(horizonSeconds, hintWait.horizonSeconds());
    Absence known =
        absences.getOrDefault(
            host, new Absence(horizon, Long.MAX_VALUE, false, before.closedRound(host)));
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
      waitForHints();
    }
    if (by.lacking().contains(by.hostId())) {
      mayLackTombstones(by.hostId());
    }
  }

  private void waitForHints() {
    if (Release.V0_5.isIn(metadata)) {
      hintWait = hintWait.waiting(horizonSeconds, fence, newest.startSeconds());
    }
  }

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
    if (!newest.absent().isEmpty()) {
      waitForHints();
    }
    if (metadata.transitions().stream().anyMatch(OldRounds::mayHandOver)) {
      waitForHints();
    }
    fence = newest.number();
    horizonSeconds = Math.max(horizonSeconds, equalSeconds - newest.marginSeconds());
    hintWait = hintWait.afterRound();
    endImports(leastHorizonSeconds());
    leastBeforeMicros = newest.leastMicros();
    unreported = Math.max(0, unreported - 1);
    newest = newest.at(Step.COMPARING, epoch, participants);
  }

  private static boolean mayHandOver(Transition change) {
    return change.step() == Transition.Step.READ_NEW && !change.leaving().isEmpty();
  }

  private void endAbsencesAndHolds() {
    boolean someAreBack = absences.values().stream().anyMatch(Absence::isBack);
    absences = Persistent.updated(absences, (host, absence) -> absence.isBack() ? null : absence);
    if (held.isEmpty() && (!someAreBack || absences.isEmpty())) {
      return;
    }
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      String name = keyspace.name();
      HeldRanges.Update next = (token, hold) -> afterComparison(name, token, hold);
      HeldRanges ranges = held.getOrDefault(name, HeldRanges.NONE);
      held.put(name, ranges.update(metadata.placement()::lastTokenOfRange, next));
    }
  }

  private long leastHorizonSeconds() {
    return Stream.concat(
            absences.values().stream().map(Absence::horizonSeconds),
            held.values().stream()
                .flatMap(ranges -> ranges.ranges().stream())
                .map(range -> range.hold().horizonSeconds()))
        .reduce(horizonSeconds, Math::min);
  }

  private void endImports(long least) {
    imports =
        Persistent.updated(
            imports,
            (table, seconds) ->
                seconds < least
                        || (metadata.table(table) == null
                            && table.getMostSignificantBits() != OldSchema.UNDO_PREFIX)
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
                held.values().stream()
                    .flatMap(ranges -> ranges.ranges().stream())
                    .map(HeldRanges.Range::hold)
                    .filter(hold -> hold.stage() == Stage.DUE)
                    .map(Hold::sinceMicros))
            .reduce(Long.MAX_VALUE, Math::min);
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

  private long leastCarriedMicros() {
    return Stream.concat(
            absences.values().stream().map(Absence::sinceMicros),
            held.values().stream()
                .flatMap(ranges -> ranges.ranges().stream())
                .map(range -> range.hold().sinceMicros()))
        .reduce(Math.min(leastBeforeMicros, comparedSinceMicros), Math::min);
  }

  private void rewind(long wallSeconds) {
    long horizon = Math.max(0, wallSeconds - newest.marginSeconds());
    newest = newest.begunBy(wallSeconds);
    equalSeconds = Math.min(equalSeconds, wallSeconds);
    horizonSeconds = Math.min(horizonSeconds, horizon);
    hintWait = hintWait.withHorizonUpTo(horizon);
    absences = Persistent.updated(absences, (_, absence) -> absence.withHorizonUpTo(horizon));
    updateHolds(hold ->
        new Hold(hold.stage(), Math.min(hold.horizonSeconds(), horizon), hold.sinceMicros()));
    leastBeforeMicros = Math.min(leastBeforeMicros, TimeUnit.SECONDS.toMicros(horizon));
    unreported = UNREPORTED_ROUNDS;
  }

  private void updateHolds(UnaryOperator<Hold> next) {
    held.replaceAll((keyspace, ranges) -> ranges.map(next));
  }

  static ClusterMetadata follow(ClusterMetadata old, ClusterMetadata now) {
    OldRounds rules = new OldRounds(now, now.epoch());
    rules.holdMovedRanges(old);
    if (now.ownershipEpoch() != old.ownershipEpoch()) {
      rules.followOwners(owners(old));
    }
    for (UUID host : rules.newest.absent()) {
      if (!Objects.equals(old.node(host), now.node(host))) {
        rules.unreported = UNREPORTED_ROUNDS;
      }
    }
    rules.completeStep();
    RepairRounds rounds = rules.result();
    return rounds.equals(rules.before)
        ? now
        : now.at(now.epoch(), draft -> draft.repairRounds = rounds);
  }

  private void holdMovedRanges(ClusterMetadata old) {
    held.keySet().removeIf(keyspace -> metadata.keyspace(keyspace) == null);
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      String name = keyspace.name();
      boolean isNew = old.keyspace(name) == null;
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
    boolean isSame =
        holders.equals(metadata.placement().holders(keyspace, token))
            && isMoving == !old.placement().otherReplicas(keyspace, token).isEmpty()
            && Ownership.isSame(old.replicas(keyspace, token), metadata.replicas(keyspace, token));
    if (isSame || (old.keyspace(keyspace) == null && !isMoving)) {
      return hold;
    }
    long horizon = before.purgeableBeforeSeconds(keyspace, token, holders);
    long since = horizon == 0 ? Long.MIN_VALUE : TimeUnit.SECONDS.toMicros(horizon);
    since = hold == null ? since : Math.min(since, hold.sinceMicros());
    for (UUID holder : holders) {
      Absence absence = absences.get(holder);
      since = absence == null ? since : Math.min(since, absence.sinceMicros());
      since = Math.min(since, compareSince.getOrDefault(holder, Long.MAX_VALUE));
    }
    return new Hold(isMoving ? Stage.MOVING : Stage.MOVED, horizon, since);
  }

  private boolean isUntouched(ClusterMetadata old, String keyspace, long token) {
    return old.placement().otherReplicas(keyspace, token).isEmpty()
        && old.missed().equals(metadata.missed())
        && Ownership.isSame(old.replicas(keyspace, token), metadata.replicas(keyspace, token));
  }

  private void followOwners(SortedSet<UUID> oldOwners) {
    SortedSet<UUID> owners = owners(metadata);
    if (newest.number() > 0) {
      joiningNodes.addAll(owners.stream().filter(host -> !oldOwners.contains(host)).toList());
    }
    if (!owners.containsAll(oldOwners)) {
      unreported = UNREPORTED_ROUNDS;
      waitForHints();
      newest = newest.among(owners);
      compareSince =
          Persistent.updated(compareSince, (host, since) -> owners.contains(host) ? since : null);
      absences =
          Persistent.updated(absences, (host, absence) -> owners.contains(host) ? absence : null);
      joiningNodes.retainAll(owners);
    }
  }
}
