package io.quorate.node.backup;

import io.quorate.coordinator.lock.Attempt;
import io.quorate.coordinator.lock.Intent;
import io.quorate.coordinator.lock.Participant;
import io.quorate.coordinator.paxos.PaxosRegister;
import io.quorate.coordinator.paxos.Proposal;
import io.quorate.coordinator.paxos.RegisterRows;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The transactions that are in progress at the time of a restore, from the Paxos registers in the
 * archived logs. A transaction with a commit record before that time is completed from its intents.
 * All others are left out: none of their changes has been applied.
 *
 * <p>Each intent is logged before the first commit record. But each log has the time of its own
 * node. So the <em>cut</em> of a log, the time up to which it is restored, moves back before a
 * commit record whose intents are not all before the other cuts.
 *
 * <p>Example: a transfer from {@code anna} on A to {@code ben} on B. The clock of B is 5 ms ahead.
 *
 * <pre>
 *   log of A   10:00:00.001 intent of anna   10:00:00.003 commit record of anna
 *   log of B   10:00:00.006 intent of ben    10:00:00.008 commit record of ben
 * </pre>
 *
 * <p>A restore to .007 applies the intent of {@code ben}. A restore to .004 has no such intent, so
 * it cuts the log of A at .002. No restore needs a record from after its time, and so the end of
 * the archive is a time like any other.
 *
 * <p>Used by one thread.
 */
final class ArchivedTransactions {
  /** The clocks of the nodes may differ by this much. They warn at a tenth of it. */
  private static final long SKEW_MICROS = TimeUnit.SECONDS.toMicros(5);

  private final long lastMicros;
  private final Map<UUID, Progress> attempts = new LinkedHashMap<>();
  private final Map<Long, List<Progress>> recentByTimestamp = new HashMap<>();

  /** The attempts in the list of each register. */
  private final Map<Place, Set<UUID>> lists = new HashMap<>();

  private final Map<UUID, Long> cuts = new HashMap<>();

  /** A register on a node. */
  private record Place(UUID host, Participant partition) {}

  /** The traces of one attempt in the logs. */
  private static final class Progress {
    final Attempt attempt;
    final Map<Participant, Intent> intents = new LinkedHashMap<>();

    /** The first time at which each register had its intent. */
    final Map<Place, Long> stagedMicros = new HashMap<>();

    /** The first time at which each node had a commit record, or applied changes. */
    final Map<UUID, Long> committedMicros = new HashMap<>();

    /** The number of lists that it is in. */
    int holders;

    Progress(Attempt attempt) {
      this.attempt = attempt;
    }
  }

  /**
   * @param lastMicros the time of the restore
   */
  ArchivedTransactions(long lastMicros) {
    this.lastMicros = lastMicros;
  }

  /**
   * Returns whether a restore needs a mutation of the table of registers. It needs the proposals
   * with intents, and the later ones that show their end.
   *
   * @param tables the tables that have been in transactions, as far as this node knows
   */
  static boolean needs(ByteBuffer mutation, Set<UUID> tables) {
    byte[] bytes = new byte[mutation.remaining()];
    mutation.get(bytes);
    return registers(Mutation.of(bytes)).entrySet().stream()
        .anyMatch(each ->
            !each.getValue().intents().isEmpty()
                || (each.getValue().committed() != null && tables.contains(each.getKey().table())));
  }

  private static Map<RegisterRows.Key, PaxosRegister> registers(Mutation mutation) {
    return RegisterRows.registers(
        part(mutation, mutation.fragmentOffset(), mutation.fragmentLength()));
  }

  private static byte[] part(Mutation mutation, int offset, int length) {
    return Arrays.copyOfRange(mutation.bytes(), offset, offset + length);
  }

  private static Participant partition(UUID table, Mutation mutation) {
    return new Participant(
        table, mutation.token(), part(mutation, mutation.keyOffset(), mutation.keyLength()));
  }

  /** Returns the time up to which all logs are restored in any case. */
  long earliestCut() {
    return lastMicros - SKEW_MICROS;
  }

  /** Adds a mutation of the table of registers. Those of one node must come in their order. */
  void addRegisters(UUID host, long micros, Mutation mutation) {
    registers(mutation)
        .forEach((key, register) -> {
          Place place = new Place(host, partition(key.table(), mutation));
          Proposal applied = register.committed();
          // Recent attempts are kept for the choice of the cuts.
          if (applied != null && micros < lastMicros - 3 * SKEW_MICROS) {
            retain(place, register.intents());
          }
          register.intents().forEach(intent -> add(place, micros, intent));
        });
  }

  private void add(Place place, long micros, Intent intent) {
    UUID id = intent.attempt().id();
    Progress progress = attempts.get(id);
    if (progress == null) {
      progress = new Progress(intent.attempt());
      attempts.put(id, progress);
      // The intents of an older attempt are long before each cut.
      if (Math.min(micros, intent.timestampMicros()) > lastMicros - 2 * SKEW_MICROS) {
        recentByTimestamp
            .computeIfAbsent(intent.timestampMicros(), any -> new ArrayList<>())
            .add(progress);
      }
    }
    if (lists.computeIfAbsent(place, any -> new HashSet<>()).add(id)) {
      progress.holders++;
    }
    if (intent.isCommitted()) {
      progress.committedMicros.merge(place.host(), micros, Math::min);
    } else {
      progress.intents.put(place.partition(), intent);
      progress.stagedMicros.merge(place, micros, Math::min);
    }
  }

  /** Forgets the attempts that have left all lists. They were applied everywhere, or aborted. */
  private void retain(Place place, List<Intent> list) {
    Set<UUID> ids = lists.get(place);
    if (ids == null) {
      return;
    }
    for (UUID id : List.copyOf(ids)) {
      if (list.stream().noneMatch(intent -> intent.attempt().id().equals(id))) {
        ids.remove(id);
        attempts.computeIfPresent(id, (any, progress) -> --progress.holders == 0 ? null : progress);
      }
    }
    if (ids.isEmpty()) {
      lists.remove(place);
    }
  }

  /**
   * Adds a mutation of rows, after all registers. A repair can bring the changes of a transaction
   * to a replica without its commit record.
   */
  void addRows(UUID host, long micros, Mutation mutation) {
    for (Progress progress : recentByTimestamp.getOrDefault(mutation.newestMicros(), List.of())) {
      if (progress.attempt.participants().contains(partition(mutation.tableId(), mutation))
          && !progress.committedMicros.isEmpty()) {
        progress.committedMicros.merge(host, micros, Math::min);
      }
    }
  }

  /** Moves the cuts back until each transaction that is committed before them has its intents. */
  void chooseCuts() {
    List<Progress> recent =
        recentByTimestamp.values().stream().flatMap(Collection::stream).toList();
    for (boolean hasMoved = true; hasMoved; ) {
      hasMoved = false;
      for (Progress progress : recent) {
        if (isStaged(progress)) {
          continue;
        }
        for (Map.Entry<UUID, Long> commit : progress.committedMicros.entrySet()) {
          if (commit.getValue() > earliestCut() && commit.getValue() <= cut(commit.getKey())) {
            cuts.put(commit.getKey(), commit.getValue() - 1);
            hasMoved = true;
          }
        }
      }
    }
  }

  private boolean isStaged(Progress progress) {
    return progress.stagedMicros.entrySet().stream()
            .filter(staged -> staged.getValue() <= cut(staged.getKey().host()))
            .map(staged -> staged.getKey().partition())
            .distinct()
            .count()
        == progress.attempt.participants().size();
  }

  /** Returns the time up to which the log of a node is restored. */
  long cut(UUID host) {
    return cuts.getOrDefault(host, lastMicros);
  }

  /** Returns the writing intents of the transactions that are committed before the cuts. */
  List<Intent> committed() {
    return attempts.values().stream()
        .filter(progress ->
            progress.committedMicros.entrySet().stream()
                .anyMatch(commit -> commit.getValue() <= cut(commit.getKey())))
        .flatMap(progress -> progress.intents.values().stream())
        .filter(Intent::writes)
        .toList();
  }
}
