package io.quorate.paxos;

import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.Intent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The intents and commit records of one shard, with their age. Their coordinator normally removes
 * them within milliseconds. If it has failed, this replica begins their recovery.
 *
 * <p>Owned by the shard.
 */
final class HeldIntents {
  /** An entry is reported at this age, and again after each such interval. */
  private static final long OLD_NANOS = 400_000_000;

  /**
   * An entry for which nothing waits is first reported at this age. Its coordinator may just be
   * overloaded, and a recovery would add to the load.
   */
  private static final long UNWANTED_NANOS = 2_500_000_000L;

  private static final long TICK_NANOS = 100_000_000;
  private static final int MAX_REPORTED_TOGETHER = 200;

  private record Entry(Attempt attempt, boolean isCommitted, long micros, long sinceNanos) {
    boolean isOf(Intent intent) {
      return attempt.id().equals(intent.attempt().id()) && isCommitted == intent.isCommitted();
    }
  }

  private static final class Held {
    List<Entry> entries = List.of();
    long reportedNanos;
  }

  private final Clock clock;
  private final Shard shard;
  private final Consumer<Partition> report;
  private final Predicate<Partition> isWanted;

  /** The partition that was added or reported the longest time ago is first. */
  private final LinkedHashMap<Partition, Held> held = new LinkedHashMap<>();

  private boolean isPlanned;

  /**
   * @param report called for a partition that has {@link #old} entries
   * @param isWanted whether something waits for the entries of a partition
   */
  HeldIntents(Clock clock, Shard shard, Consumer<Partition> report, Predicate<Partition> isWanted) {
    this.isWanted = isWanted;
    this.clock = clock;
    this.shard = shard;
    this.report = report;
  }

  /** Notes the list of a register that has changed, or was found on the disk. */
  void note(Partition partition, List<Intent> intents) {
    if (intents.isEmpty()) {
      held.remove(partition);
      return;
    }
    long now = clock.nanos();
    Held its = held.get(partition);
    if (its == null) {
      its = new Held();
      its.reportedNanos = now - OLD_NANOS;
      held.put(partition, its);
    }
    List<Entry> entries = new ArrayList<>(intents.size());
    for (Intent intent : intents) {
      if (find(entries, intent) == null) { // the open proposal repeats the list
        Entry known = find(its.entries, intent);
        entries.add(
            known != null
                ? known
                : new Entry(intent.attempt(), intent.isCommitted(), intent.timestampMicros(), now));
      }
    }
    its.entries = entries;
    plan();
  }

  private static @Nullable Entry find(List<Entry> entries, Intent intent) {
    for (Entry each : entries) {
      if (each.isOf(intent)) {
        return each;
      }
    }
    return null;
  }

  private void plan() {
    if (!isPlanned) {
      isPlanned = true;
      shard.schedule(TICK_NANOS, this::reportOld);
    }
  }

  private void reportOld() {
    isPlanned = false;
    long now = clock.nanos();
    List<Partition> due =
        held.entrySet().stream()
            .filter(each -> now - each.getValue().reportedNanos >= OLD_NANOS)
            .filter(
                each -> isDue(each.getKey(), now - each.getValue().entries.getFirst().sinceNanos()))
            .limit(MAX_REPORTED_TOGETHER)
            .map(Map.Entry::getKey)
            .toList();
    for (Partition partition : due) {
      Held its = Objects.requireNonNull(held.get(partition));
      its.reportedNanos = now;
      held.putLast(partition, its);
    }
    due.forEach(report);
    if (!held.isEmpty()) {
      plan();
    }
  }

  private boolean isDue(Partition partition, long ageNanos) {
    return ageNanos >= UNWANTED_NANOS || (ageNanos >= OLD_NANOS && isWanted.test(partition));
  }

  /** Returns the entries of a partition whose coordinator has probably failed. */
  List<HeldIntent> old(Partition partition) {
    Held its = held.get(partition);
    return its == null
        ? List.of()
        : describe(partition, its).filter(each -> each.ageNanos() >= OLD_NANOS).toList();
  }

  List<HeldIntent> all() {
    return held.entrySet().stream()
        .flatMap(each -> describe(each.getKey(), each.getValue()))
        .toList();
  }

  private Stream<HeldIntent> describe(Partition partition, Held its) {
    long now = clock.nanos();
    return its.entries.stream()
        .map(each ->
            new HeldIntent(
                partition.participant(),
                each.attempt(),
                each.isCommitted(),
                each.micros(),
                now - each.sinceNanos()));
  }
}
