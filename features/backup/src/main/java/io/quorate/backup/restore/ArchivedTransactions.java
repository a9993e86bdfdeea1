package io.quorate.backup.restore;

import io.quorate.paxos.PaxosRegister;
import io.quorate.paxos.Proposal;
import io.quorate.paxos.ProposalNumber;
import io.quorate.paxos.RegisterRows;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.Intent;
import io.quorate.paxos.lock.Participant;
import io.quorate.sstable.row.Mutation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The transactions that are in progress at the time of a restore, from the Paxos registers in the
 * archived logs. A committed transaction is completed from its intents if a restored log has a
 * <em>trace</em> of it: its commit record, a later proposal of one of its partitions, or rows that
 * it or such a proposal has written. All other transactions are left out.
 *
 * <p>All intents are logged before the first trace. But each log has the time of its own node. So
 * the <em>cut</em> of a log, the time up to which it is restored, moves back before a trace unless
 * all intents are before the other cuts. An intent is itself a trace of the transactions whose rows
 * it has read, so these are restored too.
 *
 * <p>Example: a transfer from {@code anna} on A to {@code ben} on B. The clock of B is 5 ms ahead.
 *
 * <pre>
 *   log of A   10:00:00.001 intent of anna   10:00:00.003 commit record of anna
 *   log of B   10:00:00.006 intent of ben    10:00:00.008 commit record of ben
 * </pre>
 *
 * <p>A restore to .007 applies the intent of {@code ben}. A restore to .004 has no such intent, so
 * it cuts the log of A at .002.
 *
 * <p>A replica that has missed a transaction can get its rows by a read repair. Only the other logs
 * show that these rows are a trace, and perhaps only after the time of the restore. So the
 * registers are read for {@link RestoreSource#SKEW_MICROS} longer, as far as they are archived.
 *
 * <p>Used by one thread.
 */
final class ArchivedTransactions {
  private final Set<UUID> tables;
  private final long backupFence;
  private final long lastMicros;
  private final Map<UUID, Progress> attempts = new LinkedHashMap<>();

  /** The attempts in the list of each register. */
  private final Map<Place, Set<UUID>> lists = new HashMap<>();

  /** The origins of recent rows. Rows are written before their proposal at levels such as ALL. */
  private final Map<Stamp, ProposalNumber> proposalsOfRows = new HashMap<>();

  private final Map<Stamp, Progress> attemptsOfRows = new HashMap<>();

  /** By partition and node, the times at which the log has shown a later proposal than before. */
  private final Map<Participant, Map<UUID, NavigableMap<ProposalNumber, Long>>> advances =
      new HashMap<>();

  private final Map<UUID, Long> cuts = new HashMap<>();

  /** A register on a node. */
  private record Place(UUID host, Participant partition, String scope) {}

  /** The values of a partition that have one timestamp. */
  private record Stamp(Participant partition, long timestampMicros) {}

  /** The records of one attempt in the logs. */
  private static final class Progress {
    final Attempt attempt;

    /** True if it has begun so late that none of its records was forgotten. */
    final boolean isRecent;

    final Map<Participant, Intent> intents = new LinkedHashMap<>();

    /** The first time at which each register had its intent. */
    final Map<Place, Long> stagedMicros = new HashMap<>();

    /** The first proposal with its commit record, by partition. Empty unless it is committed. */
    final Map<Participant, ProposalNumber> resolutions = new HashMap<>();

    /** The time of its first trace in the log of each node. */
    final Map<UUID, Long> traceMicros = new HashMap<>();

    /** The number of lists that it is in. */
    int holders;

    Progress(Attempt attempt, boolean isRecent) {
      this.attempt = attempt;
      this.isRecent = isRecent;
    }
  }

  /**
   * @param tables the restored tables
   * @param backupFence the fence of transactions at the time of the backup
   * @param lastMicros the time of the restore
   */
  ArchivedTransactions(Set<UUID> tables, long backupFence, long lastMicros) {
    this.tables = tables;
    this.backupFence = backupFence;
    this.lastMicros = lastMicros;
  }

  private static Participant partition(UUID table, Mutation mutation) {
    int offset = mutation.keyOffset();
    byte[] key = Arrays.copyOfRange(mutation.bytes(), offset, offset + mutation.keyLength());
    return new Participant(table, mutation.token(), key);
  }

  private static Map<Place, PaxosRegister> registers(UUID host, Mutation mutation) {
    Map<Place, PaxosRegister> found = new LinkedHashMap<>();
    RegisterRows.registers(mutation.fragment())
        .forEach((key, register) ->
            found.put(new Place(host, partition(key.table(), mutation), key.scope()), register));
    return found;
  }

  private static List<Proposal> proposals(PaxosRegister register) {
    return Stream.of(register.committed(), register.accepted()).filter(Objects::nonNull).toList();
  }

  private static ProposalNumber earlier(ProposalNumber one, ProposalNumber other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  /** Returns the time up to which all logs are restored in any case. */
  long earliestCut() {
    return lastMicros - RestoreSource.SKEW_MICROS;
  }

  /** Adds a mutation of the table of registers. Those of one node must come in their order. */
  void addRegisters(UUID host, long micros, Mutation mutation) {
    // A recent attempt has no earlier record, even by the slowest clock.
    boolean isOld = micros < lastMicros - 3 * RestoreSource.SKEW_MICROS;
    registers(host, mutation)
        .forEach((place, register) -> {
          if (isOld && register.committed() != null) {
            retain(place, register.intents());
          }
          for (Proposal proposal : proposals(register)) {
            proposal.intents().forEach(intent -> add(place, micros, proposal.number(), intent));
            if (!isOld) {
              for (Stamp stamp : stamps(place.partition(), proposal.mutation())) {
                proposalsOfRows.merge(stamp, proposal.number(), ArchivedTransactions::earlier);
              }
            }
          }
        });
  }

  private static List<Stamp> stamps(Participant partition, byte[] mutation) {
    return mutation.length == 0
        ? List.of()
        : Mutation.of(mutation).timestampsMicros().stream()
            .map(micros -> new Stamp(partition, micros))
            .toList();
  }

  private void add(Place place, long micros, ProposalNumber number, Intent intent) {
    // The timestamp is that of the fastest clock, unless it had to replace a later one.
    boolean isRecent =
        Math.min(micros, intent.timestampMicros()) > lastMicros - 2 * RestoreSource.SKEW_MICROS;
    Progress progress =
        attempts.computeIfAbsent(
            intent.attempt().id(), any -> new Progress(intent.attempt(), isRecent));
    if (lists.computeIfAbsent(place, any -> new HashSet<>()).add(intent.attempt().id())) {
      progress.holders++;
    }
    if (intent.isCommitted()) {
      progress.resolutions.merge(place.partition(), number, ArchivedTransactions::earlier);
      progress.traceMicros.merge(place.host(), micros, Math::min);
      return;
    }
    progress.stagedMicros.merge(place, micros, Math::min);
    if (progress.intents.putIfAbsent(place.partition(), intent) == null && progress.isRecent) {
      stamps(place.partition(), intent.mutation()).forEach(it -> attemptsOfRows.put(it, progress));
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

  /** Looks for traces in registers after {@link #earliestCut}, once all registers are added. */
  void traceRegisters(UUID host, long micros, Mutation mutation) {
    registers(host, mutation)
        .forEach((place, register) ->
            proposals(register)
                .forEach(each -> advance(place.partition(), host, micros, each.number())));
  }

  /** Looks for traces in rows, in the same way. */
  void traceRows(UUID host, long micros, Mutation mutation) {
    for (Stamp stamp : stamps(partition(mutation.tableId(), mutation), mutation.bytes())) {
      ProposalNumber number = proposalsOfRows.get(stamp);
      Progress progress = attemptsOfRows.get(stamp);
      if (number != null) {
        advance(stamp.partition(), host, micros, number);
      } else if (progress != null) {
        progress.traceMicros.merge(host, micros, Math::min);
      }
    }
  }

  private void advance(Participant partition, UUID host, long micros, ProposalNumber number) {
    NavigableMap<ProposalNumber, Long> earlier =
        advances
            .computeIfAbsent(partition, any -> new HashMap<>())
            .computeIfAbsent(host, any -> new TreeMap<>());
    if (earlier.ceilingKey(number) == null) {
      earlier.put(number, micros);
    }
  }

  /**
   * Moves the cuts back until each transaction with a trace before them can be completed.
   *
   * @return false if that would need a cut before {@link #earliestCut}
   */
  boolean chooseCuts() {
    attempts.values().forEach(this::traceLaterProposals);
    List<Progress> recent =
        attempts.values().stream().filter(each -> each.isRecent && !isInBackup(each)).toList();
    for (boolean hasMoved = true; hasMoved; ) {
      hasMoved = false;
      for (Progress progress : recent) {
        if (!progress.resolutions.isEmpty() && isStaged(progress)) {
          continue;
        }
        for (Map.Entry<UUID, Long> trace : progress.traceMicros.entrySet()) {
          if (trace.getValue() > earliestCut() && isRestored(trace.getKey(), trace.getValue())) {
            cuts.put(trace.getKey(), trace.getValue() - 1);
            hasMoved = true;
          }
        }
      }
    }
    return recent.stream()
        .noneMatch(progress -> isCommittedAtCuts(progress) && !isStaged(progress));
  }

  /**
   * A transaction from before the pause of the backup is whole in the snapshots. The logs may begin
   * after its intents, and still have its commit record. No cut would then find these intents.
   */
  private boolean isInBackup(Progress progress) {
    return progress.attempt.epoch() < backupFence;
  }

  private void traceLaterProposals(Progress progress) {
    progress.resolutions.forEach((partition, number) ->
        advances
            .getOrDefault(partition, Map.of())
            .forEach((host, times) -> {
              Map.Entry<ProposalNumber, Long> first = times.ceilingEntry(number);
              if (first != null) {
                progress.traceMicros.merge(host, first.getValue(), Math::min);
              }
            }));
  }

  /** The logs of other tables may have gaps, so their intents do not count. */
  private boolean isStaged(Progress progress) {
    Set<Participant> staged =
        progress.stagedMicros.entrySet().stream()
            .filter(first -> isRestored(first.getKey().host(), first.getValue()))
            .map(first -> first.getKey().partition())
            .collect(Collectors.toSet());
    return progress.attempt.participants().stream()
        .allMatch(partition -> staged.contains(partition) || !tables.contains(partition.table()));
  }

  private boolean isCommittedAtCuts(Progress progress) {
    return !progress.resolutions.isEmpty()
        && progress.traceMicros.entrySet().stream()
            .anyMatch(trace -> isRestored(trace.getKey(), trace.getValue()));
  }

  private boolean isRestored(UUID host, long micros) {
    return micros <= cut(host);
  }

  /** Returns the time up to which the log of a node is restored. */
  long cut(UUID host) {
    return cuts.getOrDefault(host, lastMicros);
  }

  /** Returns the writing intents of the committed transactions with a trace before the cuts. */
  List<Intent> committed() {
    return attempts.values().stream()
        .filter(this::isCommittedAtCuts)
        .flatMap(progress -> progress.intents.values().stream())
        .filter(Intent::writes)
        .toList();
  }
}
