package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.TransactionSimulation.Theme;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, the simulation of transactions does not notice that a rule of the protocol is
 * missing. {@code -Dquorate.simulation.mistakes=REGEX} selects some mistakes.
 */
class TransactionMistakesTest {
  private static final int MOST_SEEDS = 40;
  private static final String ONLY = System.getProperty("quorate.simulation.mistakes", ".*");
  private static final String LOCKS = "coordinator.lock.LockTable";
  private static final String STEPS = "coordinator.lock.StepBatch";
  private static final String QUEUE = "coordinator.paxos.PaxosQueue";
  private static final String OPEN = "coordinator.paxos.OpenProposals";
  private static final String SERVICE = "coordinator.paxos.SerialService";
  private static final String LINK = "coordinator.transaction.ProposerLink";
  private static final String COMMIT = "coordinator.transaction.AtomicCommit";
  private static final String TRANSACTION = "coordinator.transaction.TransactionCoordination";

  /**
   * In the wrong text, {@code ON} is true while the mistake is switched on, and {@code $} is the
   * right text. A race detects it, or a seed has detected it. Any change of the server may change
   * its run, so the search goes on with the next seeds of the same theme.
   */
  enum Mistake {
    // Conflicts
    LOCK_IGNORES_LOCKS(0, LOCKS, "isFull || conflicts(held, claim)", "!ON && ($)"),
    LOCK_IGNORES_INTENTS(0, LOCKS, "isStaged(unresolved, claim)", "!ON && $"),
    STATEMENT_IGNORES_LOCKS(
        0, LOCKS, "if (conflicts(held, claim)", "if (!ON && conflicts(held, claim)"),
    STATEMENT_IGNORES_INTENTS(0, LOCKS, "isStaged(intents, claim)", "!ON && $"),
    // Lost locks
    LOCKS_OUTLIVE_THE_BALLOT(
        TransactionRace.PROPOSER_IS_REPLACED,
        LOCKS,
        "public void endBallot() {",
        "$ if (ON) { return; }"),
    ANY_TICKET_COUNTS(
        TransactionRace.LOCK_ARRIVES_TWICE, STEPS, "grant.ticket() != step.ticket()", "(!ON && $)"),
    ROWS_ARE_NOT_COMPARED(
        TransactionRace.PROPOSER_HAS_MISSED_A_WRITE, STEPS, "!lock.isUnproven", "ON || $"),
    // Reads and timestamps
    READS_ARE_NOT_STAGED(
        TransactionRace.READ_LOCK_EXPIRES,
        STEPS,
        "if (!redeem(stage, input)",
        "$ && !(ON && stage.intent().claim().written().isEmpty())"),
    NO_VALIDATION(
        TransactionRace.READER_LOSES_A_LOCK, TRANSACTION, "if (isValid)", "if (ON || isValid)"),
    TIMESTAMP_FROM_THE_CLOCK(
        TransactionRace.ROW_IS_FROM_THE_FUTURE,
        TRANSACTION,
        "replaced < timestampMicros",
        "ON || $"),
    // The answer ABSENT
    QUERY_KEEPS_THE_LOCK(
        TransactionRace.INTENT_IS_LATE, STEPS, "table.unlock(attempt);", "if (!ON) { $ }"),
    NO_MAJORITY_CONFIRMS(
        TransactionRace.RECOVERY_ASKS_A_FORMER_PROPOSER,
        QUEUE,
        "!batch.needsConfirmation()",
        "$ || (ON && clean && !batch.changesList())"),
    BALLOT_IS_NOT_CLEAN(
        TransactionRace.INTENT_RETURNS, QUEUE, "else if (clean && ", "else if ((clean || ON) && "),
    OWN_PROPOSAL_REPLACES_A_LATER_ONE(
        TransactionRace.FORMER_PROPOSER_FINDS_ITS_PROPOSAL,
        QUEUE,
        "later(chosen, before)",
        "ON ? before : $"),
    // The decision
    ABORTS_ON_SILENCE(
        TransactionRace.RECOVERIES_GET_NO_ANSWER,
        LINK,
        "step != null && isDropped()",
        "$ || (ON && step instanceof Step.Query && changes > 0)"),
    MOST_PARTITIONS_SUFFICE(
        TransactionRace.ONE_INTENT_IS_REFUSED,
        COMMIT,
        "!vote.is(State.ABSENT)",
        "$ || (ON && links.size() > 2)"),
    CLEARS_EARLY(
        TransactionRace.RESOLUTION_IS_LOST,
        COMMIT,
        "records.add(link);",
        "$ if (ON) { link.call(new Step.Clear(attempt.id()), any -> {}); records.remove(link); }"),
    REGISTER_IS_DELETED(
        TransactionRace.COMMIT_RECORD_GETS_OLD,
        "coordinator.paxos.PaxosRegister",
        "&& chosenIntents().isEmpty()",
        "&& (ON || chosenIntents().isEmpty())"),
    // Repetitions
    OUTCOME_IS_NOT_LOOKED_UP(0, STEPS, "known.put(each.statement(), each)", "{ if (!ON) $; }"),
    FALSE_CONDITION_IS_NOT_STAGED(0, TRANSACTION, "(isRepeatable && mayWrite())", "(!ON && $)"),
    // Ordinary reads
    READS_IGNORE_INTENTS(0, OPEN, "filter(Intent::writes)", "$.filter(any -> !ON)"),
    READS_IGNORE_SKIPPED_PROPOSALS(
        TransactionRace.REPLICA_SKIPS_THE_RESOLUTION, OPEN, "skipped.concern(range)", "!ON && $"),
    // Backups
    NO_PAUSE(
        TransactionRace.BACKUP_BEGINS,
        "metadata.PauseRules",
        "if (!keyspacesOf(pause).isEmpty()",
        "$ && !ON"),
    REPORTS_DESPITE_INTENTS(
        TransactionRace.BACKUP_BEGINS, "node.metadata.PauseMember", "held.isEmpty() ?", "ON || $"),
    // Progress
    WAITS_IN_ANY_ORDER(0, LOCKS, "!lock.lock().mayWait()", "!ON && $"),
    NEVER_WAITS(
        TransactionRace.QUEUE_IS_LONG,
        "coordinator.transaction.Locking",
        "ask(busy, busy + 1, true);",
        "if (ON) { releaseFrom(0); listener.interrupted(reply); } else { $ }"),
    REQUESTS_OVERTAKE(
        TransactionRace.READERS_NEVER_REST,
        LOCKS,
        "private boolean isBehind(Claim claim) {",
        "$ if (ON) { return false; }"),
    LOCKS_NEVER_EXPIRE(1, LOCKS, "nowNanos - each.renewedNanos > leaseNanos", "!ON && $"),
    LOCKS_ARE_NOT_RENEWED(
        TransactionRace.QUEUE_IS_LONG, LOCKS, "each.renewedNanos = nowNanos;", "if (!ON) { $ }"),
    NO_RECOVERY(
        1, SERVICE, "this.recovery = recovery;", "this.recovery = ON ? (a, b) -> {} : recovery;"),
    HIGHER_BEFORE_MISSING(
        TransactionRace.REPLICA_HAS_A_LATER_BALLOT,
        "coordinator.paxos.Acceptor",
        "if (register.committedNumber().compareTo(predecessor) < 0",
        "$ && (!ON || register.follows(ballot))"),
    DIGEST_IN_EACH_ATTEMPT(
        TransactionRace.WRITERS_NEVER_REST, STEPS, "entry.isUnproven =", "$ ON ||"),
    // Changes of the cluster and the schema
    NO_CHECK_OF_TRUNCATION(
        TransactionRace.TABLE_IS_TRUNCATED,
        "coordinator.lock.Attempt",
        "epoch < metadata.truncatedAt(table)",
        "(!ON && $)"),
    DROP_WITHOUT_A_PAUSE(
        TransactionRace.TABLE_IS_DROPPED,
        "metadata.PauseRules",
        "&& (pause == null || pause.step() != Step.DRAINED)",
        "&& !ON $"),
    PURGE_IGNORES_INTENTS(
        TransactionRace.TOMBSTONE_IS_COMPACTED,
        "node.repair.RoundClosing",
        "startSeconds = Math.min(startSeconds, seconds);",
        "if (!ON) { $ }"),
    NEW_OWNER_LACKS_THE_LIST(
        TransactionRace.INTENT_MOVES,
        "coordinator.paxos.Acceptor",
        "Answer<Done, ReplicaRefusal> back =",
        "if (ON) { answer.succeeded(Done.DONE); return; } $"),
    RESTORE_COMPLETES_NOTHING(
        38, "node.backup.ArchivedWrites", "transactions.committed()", "ON ? List.<Intent>of() : $"),
    SCAN_IS_NOT_CONFIRMED(
        TransactionRace.FIRST_ROW_IS_DELETED,
        "coordinator.transaction.RowsToLock",
        "return shortened.stream()",
        "return ON || shortened.stream()"),
    EXPIRY_BY_THE_SLOWEST_CLOCK(
        TransactionRace.CLOCKS_DIFFER,
        TRANSACTION,
        "nowSeconds = expirySeconds(grants);",
        "$ if (ON) { grants.forEach(it -> nowSeconds = Math.min(nowSeconds, it.nowSeconds())); }"),
    EXPIRY_IGNORES_TOMBSTONES(
        TransactionRace.REPLICA_COMPACTS_EARLY,
        "coordinator.lock.SerialRows",
        "row.isTombstone()",
        "!ON && $"),
    WRONG_CLOCK_SPREADS(
        TransactionRace.CLOCK_IS_WRONG,
        TRANSACTION,
        "latest + MAX_CLOCK_LEAD_SECONDS",
        "ON ? Long.MAX_VALUE : $");

    private final List<String> trials;
    private final String type;
    private final String right;
    private final String wrong;

    Mistake(long seed, String type, String right, String wrong) {
      this(
          LongStream.iterate(seed, each -> each + Theme.values().length)
              .limit(MOST_SEEDS)
              .mapToObj(Long::toString)
              .toList(),
          type,
          right,
          wrong);
    }

    Mistake(TransactionRace race, String type, String right, String wrong) {
      this(List.of(race.name()), type, right, wrong);
    }

    Mistake(List<String> trials, String type, String right, String wrong) {
      this.trials = trials;
      this.type = type;
      this.right = right;
      this.wrong = wrong;
    }

    Edit edit() {
      String isOn = RunWithMistake.class.getName() + ".isOn(\"" + name() + "\")";
      return new Edit(type, right, wrong.replaceAll("\\bON\\b", isOn).replace("$", right));
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachMistakeFitsTheSource(Mistake mistake) throws IOException {
    assertThat(mistake.edit().apply()).contains(mistake.name());
  }

  @Test
  @Tag("slow")
  @SuppressWarnings("unchecked")
  void eachMistakeIsDetected(@TempDir Path directory) throws Exception {
    List<Edit> edits = Stream.of(Mistake.values()).map(Mistake::edit).toList();
    try (Mutant mutant = new Mutant(directory, edits)) {
      var run = (BiFunction<String, String, List<String>>) mutant.create(RunWithMistake.class);
      List<Mistake> missed = new ArrayList<>(List.of(Mistake.values()));
      missed.removeIf(mistake -> !mistake.name().matches(ONLY));
      missed.removeIf(mistake -> isDetected(mistake, run));
      assertThat(missed).isEmpty();
    }
  }

  private static boolean isDetected(Mistake mistake, BiFunction<String, String, List<String>> run) {
    for (String trial : mistake.trials) {
      List<String> violations = run.apply(mistake.name(), trial);
      if (!violations.isEmpty()) {
        String first = violations.getFirst().strip().replaceAll("\\s+", " ");
        System.out.printf("%s is detected by %s: %.90s%n", mistake, trial, first);
        return true;
      }
    }
    return false;
  }
}
