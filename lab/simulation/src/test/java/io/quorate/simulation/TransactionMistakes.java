package io.quorate.simulation;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** A planted mistake for each part of a rule of transactions. A seed or a race detects it. */
final class TransactionMistakes {
  private static final String LOCKS = "paxos.lock.LockTable";
  private static final String STEPS = "paxos.lock.StepBatch";
  private static final String QUEUE = "paxos.PaxosQueue";
  private static final String OPEN = "paxos.OpenProposals";
  private static final String SERVICE = "paxos.SerialService";
  private static final String LINK = "paxos.transaction.ProposerLink";
  private static final String COMMIT = "paxos.transaction.AtomicCommit";
  private static final String TRANSACTION = "paxos.transaction.TransactionCoordination";

  static final List<PlantedMistake> ALL =
      List.of(
          // Conflicts
          mistake("LOCK_IGNORES_LOCKS", 0, LOCKS, "isFull || conflicts(held, claim)", "!ON && ($)"),
          mistake("LOCK_IGNORES_INTENTS", 0, LOCKS, "isStaged(unresolved, claim)", "!ON && $"),
          mistake(
              "STATEMENT_IGNORES_LOCKS",
              0,
              LOCKS,
              "if (conflicts(held, claim)",
              "if (!ON && conflicts(held, claim)"),
          mistake("STATEMENT_IGNORES_INTENTS", 0, LOCKS, "isStaged(intents, claim)", "!ON && $"),
          // Lost locks
          mistake(
              "LOCKS_OUTLIVE_THE_BALLOT",
              TransactionRace.PROPOSER_IS_REPLACED,
              LOCKS,
              "public void endBallot() {",
              "$ if (ON) { return; }"),
          mistake(
              "ANY_TICKET_COUNTS",
              TransactionRace.LOCK_ARRIVES_TWICE,
              STEPS,
              "grant.ticket() != step.ticket()",
              "(!ON && $)"),
          mistake(
              "ROWS_ARE_NOT_COMPARED",
              TransactionRace.PROPOSER_HAS_MISSED_A_WRITE,
              STEPS,
              "!lock.isUnproven",
              "ON || $"),
          // Reads and timestamps
          mistake(
              "READS_ARE_NOT_STAGED",
              TransactionRace.READ_LOCK_EXPIRES,
              STEPS,
              "if (!redeem(stage, input)",
              "$ && !(ON && stage.intent().claim().written().isEmpty())"),
          mistake(
              "NO_VALIDATION",
              TransactionRace.READER_LOSES_A_LOCK,
              TRANSACTION,
              "if (isValid)",
              "if (ON || isValid)"),
          mistake(
              "TIMESTAMP_FROM_THE_CLOCK",
              TransactionRace.ROW_IS_FROM_THE_FUTURE,
              TRANSACTION,
              "needed.micros() == timestampMicros",
              "ON || $"),
          new PlantedMistake(
              "transactions.FUTURE_TIMESTAMP_SPREADS",
              Trial.of(4, 10, 40, Scenario.TRANSACTIONS::recipe, "a future timestamp has spread"),
              new Edit("paxos.lock.ChangeTimestamp", "replaced >= far", "!ON && $")),
          // The answer ABSENT
          mistake(
              "QUERY_KEEPS_THE_LOCK",
              TransactionRace.INTENT_IS_LATE,
              STEPS,
              "table.unlock(attempt);",
              "if (!ON) { $ }"),
          mistake(
              "NO_MAJORITY_CONFIRMS",
              TransactionRace.RECOVERY_ASKS_A_FORMER_PROPOSER,
              QUEUE,
              "!batch.needsConfirmation()",
              "$ || (ON && clean && !batch.changesList())"),
          mistake(
              "BALLOT_IS_NOT_CLEAN",
              TransactionRace.INTENT_RETURNS,
              QUEUE,
              "else if (clean && ",
              "else if ((clean || ON) && "),
          mistake(
              "OWN_PROPOSAL_REPLACES_A_LATER_ONE",
              TransactionRace.FORMER_PROPOSER_FINDS_ITS_PROPOSAL,
              QUEUE,
              "later(chosen, before)",
              "ON ? before : $"),
          // The decision
          mistake(
              "ABORTS_ON_SILENCE",
              TransactionRace.RECOVERIES_GET_NO_ANSWER,
              LINK,
              "step != null && isDropped()",
              "$ || (ON && step instanceof Step.Query && changes > 0)"),
          mistake(
              "MOST_PARTITIONS_SUFFICE",
              TransactionRace.ONE_INTENT_IS_REFUSED,
              COMMIT,
              "!vote.is(State.ABSENT)",
              "$ || (ON && links.size() > 2)"),
          mistake(
              "CLEARS_EARLY",
              TransactionRace.RESOLUTION_IS_LOST,
              COMMIT,
              "records.add(link);",
              "$ if (ON) { link.call(new Step.Clear(attempt.id()), any -> {}); records.remove(link); }"),
          mistake(
              "REGISTER_IS_DELETED",
              TransactionRace.COMMIT_RECORD_GETS_OLD,
              "paxos.PaxosRegister",
              "&& chosenIntents().isEmpty()",
              "&& (ON || chosenIntents().isEmpty())"),
          // Repetitions
          mistake(
              "OUTCOME_IS_NOT_LOOKED_UP",
              0,
              STEPS,
              "known.put(each.statement(), each)",
              "{ if (!ON) $; }"),
          mistake(
              "FALSE_CONDITION_IS_NOT_STAGED",
              20,
              TRANSACTION,
              "(isRepeatable && mayWrite())",
              "(!ON && $)"),
          // Ordinary reads
          mistake(
              "READS_IGNORE_INTENTS", 0, OPEN, "filter(Intent::writes)", "$.filter(any -> !ON)"),
          mistake(
              "READS_IGNORE_SKIPPED_PROPOSALS",
              TransactionRace.REPLICA_SKIPS_THE_RESOLUTION,
              OPEN,
              "skipped.concern(range)",
              "!ON && $"),
          // Backups
          mistake(
              "NO_PAUSE",
              TransactionRace.BACKUP_BEGINS,
              "metadata.rules.PauseRules",
              "pauses.add(created(backup).at(Step.PREPARING, epoch, backup.awaited()));",
              "if (!ON) { $ }"),
          mistake(
              "REPORTS_DESPITE_INTENTS",
              TransactionRace.BACKUP_BEGINS,
              "paxos.feature.PauseMember",
              "held.isEmpty() ?",
              "ON || $"),
          // Progress
          mistake(
              "REPAIR_WAITS_FOR_INTENTS",
              TransactionRace.REPLICAS_DIFFER_BEHIND_AN_INTENT,
              "coordinator.read.RangeCoordination",
              "quorum.ignoringUpdates()",
              "quorum"),
          mistake("WAITS_IN_ANY_ORDER", 0, LOCKS, "!lock.lock().mayWait()", "!ON && $"),
          mistake(
              "NEVER_WAITS",
              TransactionRace.QUEUE_IS_LONG,
              "paxos.transaction.Locking",
              "ask(busy, busy + 1, true);",
              "if (ON) { releaseFrom(0); listener.interrupted(reply); } else { $ }"),
          mistake(
              "REQUESTS_OVERTAKE",
              TransactionRace.READERS_NEVER_REST,
              LOCKS,
              "private boolean isBehind(Claim claim) {",
              "$ if (ON) { return false; }"),
          mistake(
              "LOCKS_NEVER_EXPIRE",
              1,
              LOCKS,
              "nowNanos - each.renewedNanos > factor * each.sender.leaseNanos()",
              "!ON && $"),
          mistake(
              "LOCKS_ARE_NOT_RENEWED",
              TransactionRace.LOCKS_ARE_HELD_FOR_LONG,
              LOCKS,
              "each.renewedNanos = nowNanos;",
              "if (!ON) { $ }"),
          mistake(
              "NO_RECOVERY",
              11,
              SERVICE,
              "this.recovery = recovery;",
              "this.recovery = ON ? (a, b) -> {} : recovery;"),
          mistake(
              "HIGHER_BEFORE_MISSING",
              TransactionRace.REPLICA_HAS_A_LATER_BALLOT,
              "paxos.Acceptor",
              "if (register.committedNumber().compareTo(predecessor) < 0",
              "$ && (!ON || register.follows(ballot))"),
          mistake(
              "DIGEST_IN_EACH_ATTEMPT",
              TransactionRace.WRITERS_NEVER_REST,
              STEPS,
              "entry.isUnproven =",
              "$ ON ||"),
          // Changes of the cluster and the schema
          mistake(
              "NO_CHECK_OF_TRUNCATION",
              TransactionRace.TABLE_IS_TRUNCATED_IN_PLACE,
              "paxos.lock.Attempt",
              "epoch < metadata.truncatedAt(table)",
              "(!ON && $)"),
          mistake(
              "DROP_WITHOUT_A_PAUSE",
              TransactionRace.TABLE_IS_DELETED,
              "metadata.rules.PauseRules",
              "(pause == null || pause.step() != Step.DRAINED)",
              "!ON && $"),
          mistake(
              "PURGE_IGNORES_INTENTS",
              TransactionRace.TOMBSTONE_IS_COMPACTED,
              "paxos.feature.UndecidedUpdates",
              "return intents.stream()",
              "return !ON && intents.stream()"),
          mistake(
              "PURGE_IGNORES_INTENTS_OF_ABSENT_NODES",
              TransactionRace.INTENT_IS_ABSENT,
              "paxos.feature.UndecidedUpdates",
              "each.timestampMicros() - 1 <",
              "!ON && $"),
          mistake(
              "NEW_OWNER_LACKS_THE_LIST",
              TransactionRace.INTENT_MOVES,
              "paxos.Acceptor",
              "Callback<Done, ReplicaRefusal> back =",
              "if (ON) { answer.succeeded(Done.DONE); return; } $"),
          new PlantedMistake(
              "transactions.RESTORE_COMPLETES_NOTHING",
              Trial.ofTest(() -> {
                for (long seed = 1; seed <= 5; seed++) {
                  new WholeTransactionsTest().eachRestoredTimeHasTheTotalOfTheBank(seed);
                }
              }),
              new Edit(
                  "backup.restore.ArchivedWrites",
                  "transactions.committed()",
                  "ON ? List.<Intent>of() : $")),
          mistake(
              "SCAN_IS_NOT_CONFIRMED",
              TransactionRace.FIRST_ROW_IS_DELETED,
              "paxos.transaction.RowsToLock",
              "return shortened.stream()",
              "return ON || shortened.stream()"),
          mistake(
              "EXPIRY_BY_THE_SLOWEST_CLOCK",
              TransactionRace.CLOCKS_DIFFER,
              TRANSACTION,
              "nowSeconds = expirySeconds(grants);",
              "$ if (ON) { grants.forEach(it -> nowSeconds = Math.min(nowSeconds, it.nowSeconds())); }"),
          withUncheckedClocks(
              mistake(
                  "EXPIRY_IGNORES_TOMBSTONES",
                  TransactionRace.REPLICA_COMPACTS_EARLY,
                  "sstable.row.FragmentReader",
                  "row.isTombstone() && row.localSeconds() <= mostSeconds",
                  "!ON && $")),
          withUncheckedClocks(
              mistake(
                  "WRONG_CLOCK_SPREADS",
                  TransactionRace.CLOCK_IS_WRONG,
                  TRANSACTION,
                  "latest + MAX_CLOCK_LEAD_SECONDS",
                  "ON ? Long.MAX_VALUE : $")));

  private TransactionMistakes() {}

  /** Lets each node trust its own clock, as a node of release 0.2.0 does during an upgrade. */
  private static PlantedMistake withUncheckedClocks(PlantedMistake mistake) {
    Edit trust = new Edit("coordinator.clock.CheckedClock", "if (isAlone)", "if (true)");
    return new PlantedMistake(
        mistake.name(), mistake.trial().withLimits(List.of(trust)), mistake.edits());
  }

  /** The search goes on with the seeds that have the same last digit. */
  private static PlantedMistake mistake(
      String name, long seed, String type, String right, String wrong) {
    return new PlantedMistake(
        "transactions." + name,
        Trial.of(seed, 10, 40, Scenario.TRANSACTIONS::recipe, ""),
        new Edit(type, right, wrong));
  }

  private static PlantedMistake mistake(
      String name, TransactionRace race, String type, String right, String wrong) {
    return new PlantedMistake(
        "transactions." + name, Trial.of(() -> violations(race)), new Edit(type, right, wrong));
  }

  private static List<String> violations(TransactionRace race) {
    try {
      race.run();
      return List.of();
    } catch (AssertionError | SimulatedWorld.SimulationFailure e) {
      return List.of(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
