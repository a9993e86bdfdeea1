package io.quorate.paxos;

import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.ChangeTimestamp;
import io.quorate.paxos.lock.SerialRows;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The statements that a proposer decides together: some updates, or reads of the same rows. They
 * are evaluated in their order, each on the result of the one before. Does no I/O.
 *
 * <p>Example: the rows have {@code n = 1}. {@code SET n = 2 IF n = 1} is applied. So {@code SET n =
 * 3 IF n = 1} is not, although both are in the same batch.
 */
final class StatementBatch {
  private static final Logger log = LoggerFactory.getLogger(StatementBatch.class);

  static final RequestFailure NOT_EVALUATED =
      RequestFailure.notEvaluated(
          "The conditional update has failed because of an internal error. Report it with the"
              + " logs of the replicas");

  static final int MAX_STATEMENTS = 256;

  private static final int OUTCOME_BYTES = 128;

  /** This many bytes of {@link RowCopies} count as one byte of a batch. */
  private static final int COPIES_PER_BYTE = 8;

  private final Partition partition;
  private final List<Submission> statements;
  private final ReadLimits rows;

  /** The statements that have an outcome, in their order. */
  final List<Submission> decided = new ArrayList<>();

  /** The statements that cannot be evaluated. */
  final Map<Submission, RequestFailure> refused = new LinkedHashMap<>();

  /** The outcomes that the replicas have to record. */
  final List<StatementOutcome> outcomes = new ArrayList<>();

  private final List<byte[]> changes = new ArrayList<>();

  private StatementBatch(Partition partition, List<Submission> statements, ReadLimits rows) {
    this.partition = partition;
    this.statements = statements;
    this.rows = rows;
  }

  /**
   * Returns the next batch. Its first statement is the one that has waited longest.
   *
   * @param queue not empty
   */
  static StatementBatch next(
      Partition partition, Collection<Submission> queue, int maxStatements, long nowSeconds) {
    Submission first = queue.iterator().next();
    ReadLimits rows = first.statement.rows(nowSeconds);
    List<Submission> statements = new ArrayList<>();
    List<ReadLimits> reads = new ArrayList<>();
    int slices = 0;
    for (Submission each : queue) {
      if (each.isRead() != first.isRead()) {
        continue;
      }
      ReadLimits its = each.statement.rows(nowSeconds);
      if (first.isRead()) {
        if (its.equals(rows)) {
          statements.add(each);
        }
        continue;
      }
      slices += its.slices().size();
      boolean isFull = statements.size() == maxStatements || slices > SerialRows.MAX_SLICES;
      if (isFull && !statements.isEmpty()) {
        break;
      }
      statements.add(each);
      reads.add(its);
    }
    if (reads.size() > 1) {
      rows = SerialRows.union(reads, nowSeconds);
    }
    return new StatementBatch(partition, statements, rows);
  }

  /** Returns the rows that the statements need. */
  ReadLimits rows() {
    return rows;
  }

  boolean onlyReads() {
    return statements.getFirst().isRead();
  }

  List<UUID> ids() {
    return statements.stream().map(each -> each.id).toList();
  }

  /**
   * Returns whether a read has returned all rows that the updates need. A replica ends a large
   * answer early.
   */
  boolean isComplete(ReadResult read) {
    if (statements.getFirst().isRead()) {
      return true;
    }
    if (canBeSmaller() && FragmentReader.hasTooLargeRow(read.fragment())) {
      return false; // only the statement that wants too much of the row is refused
    }
    return SerialRows.isComplete(read, rows, statements.getFirst().statement.table());
  }

  /** Returns whether a refused statement may have its rows read again. Each may have that once. */
  boolean takesReread() {
    boolean isFirst = false;
    for (Submission statement : refused.keySet()) {
      isFirst |= !statement.wasReread;
      statement.wasReread = true;
    }
    return isFirst;
  }

  /** Returns whether replicas can be asked for the rows. If not, there is only one statement. */
  boolean fitsIntoMessage() {
    return rows.slices().size() <= SerialRows.MAX_SLICES_OF_MESSAGE;
  }

  /** Returns whether fewer statements would need fewer rows. */
  boolean canBeSmaller() {
    return statements.size() > 1;
  }

  /** Refuses the only statement, because it needs more rows than a replica can return. */
  void refuseAsTooLarge() {
    Submission first = statements.getFirst();
    refused.put(
        first,
        first.statement.isTransaction()
            ? SerialRows.TOO_LARGE_FOR_TRANSACTION
            : RequestFailure.invalid(
                "The rows of the conditional update are too large together. Name fewer"
                    + " rows, or store smaller values"));
  }

  /**
   * Evaluates the statements. Stops when the update becomes large; the next batch decides the
   * others.
   *
   * @param known the outcomes of statements that were decided before
   * @param nextMicros the clock for timestamps; {@link HybridClock#NONE} if it gives none
   * @param maxBytes size limit of the update with its outcomes
   * @param isRetired true if the table takes no new statements. Those decided before still count
   * @return false if the clock gives no timestamps
   */
  boolean evaluate(
      ReadResult read,
      List<StatementOutcome> known,
      LongSupplier nextMicros,
      long maxBytes,
      boolean isRetired) {
    Map<UUID, Outcome> before = new HashMap<>();
    known.forEach(each -> before.put(each.statement(), outcome(each.applied(), each.rows())));
    byte[] found = read.fragment();
    long bytes = 0;
    for (Submission each : statements) {
      // A change may delete the cells that show whether a partial row exists.
      if (bytes > maxBytes / 8 || (!changes.isEmpty() && FragmentReader.hasPartialRows(found))) {
        break;
      }
      Outcome first = before.get(each.id);
      if (isRetired) {
        decide(each, false, new byte[0], each.isRepetition && first == null, before);
        each.outcome = first != null && first.applied() ? first : Submission.RETIRED;
        continue;
      }
      if (first != null) {
        each.outcome =
            first.rows().fragment().length == 0 && !each.statement.isTransaction()
                ? outcome(
                    false, Reconciliation.limit(found, each.statement.rows(rows.nowSeconds())))
                : first;
        decided.add(each);
        continue;
      }
      if (each.isRead()) {
        each.outcome = new Outcome(false, read);
        decided.add(each);
        continue;
      }
      long next = nextMicros.getAsLong();
      if (next == HybridClock.NONE) {
        return false;
      }
      SerialStatement.Evaluation evaluation = evaluate(each.statement, found, next);
      byte[] mutation = evaluation.mutation();
      if (mutation.length > maxBytes / 8 * 7) {
        refused.put(
            each,
            RequestFailure.invalid(
                "The update has "
                    + mutation.length
                    + " bytes; the limit for conditional updates is "
                    + maxBytes / 8 * 7));
        continue;
      }
      if (mutation.length > 0) {
        byte[] change = Mutation.of(mutation).fragment();
        changes.add(change);
        bytes += RowCopies.bytes(each.statement.table(), Mutation.of(mutation)) / COPIES_PER_BYTE;
        found = new FragmentMerger().begin().add(found).add(change).merge();
      }
      switch (evaluation) {
        case SerialStatement.Applied applied -> {
          bytes += mutation.length + OUTCOME_BYTES;
          decide(each, true, new byte[] {0}, true, before);
        }
        case SerialStatement.Answered answered -> {
          boolean isRecorded = mutation.length > 0 || each.isRepetition;
          bytes += mutation.length + keptBytes(answered.result()) + OUTCOME_BYTES;
          decide(each, mutation.length > 0, answered.result(), isRecorded, before);
        }
        case SerialStatement.NotApplied notApplied -> {
          byte[] seen = Reconciliation.limit(found, each.statement.rows(rows.nowSeconds()));
          if (each.isRepetition || seen.length > StatementOutcome.MAX_RECORDED_BYTES) {
            bytes += keptBytes(seen) + OUTCOME_BYTES;
          }
          decide(each, false, seen, each.isRepetition, before);
        }
        case SerialStatement.Refused refusal -> refused.put(each, refusal.failure());
      }
    }
    return true;
  }

  /**
   * Evaluates a statement with the time of the clock. If its update has to replace data that is not
   * older, evaluates it again with a timestamp above that data.
   */
  private SerialStatement.Evaluation evaluate(
      SerialStatement statement, byte[] found, long clockMicros) {
    SerialStatement.Evaluation first = evaluateAt(statement, found, clockMicros);
    var change = new ChangeTimestamp.Change(statement.table(), found, first.mutation());
    ChangeTimestamp needed = ChangeTimestamp.of(List.of(change), clockMicros);
    if (needed.refusal() != null) {
      return new SerialStatement.Refused(needed.refusal());
    }
    return needed.micros() == clockMicros ? first : evaluateAt(statement, found, needed.micros());
  }

  /** An exception refuses only its statement. If it left the batch, all waiting ones would fail. */
  private SerialStatement.Evaluation evaluateAt(
      SerialStatement statement, byte[] found, long micros) {
    try {
      return statement.evaluate(found, micros, rows.nowSeconds());
    } catch (RuntimeException e) {
      log.error(
          "cannot evaluate a conditional update of table {}, so it is refused; report this"
              + " exception as a bug",
          statement.table().name(),
          e);
      return new SerialStatement.Refused(NOT_EVALUATED);
    }
  }

  private void decide(
      Submission statement,
      boolean applied,
      byte[] seen,
      boolean isRecorded,
      Map<UUID, Outcome> before) {
    Outcome outcome = outcome(applied, seen);
    statement.outcome = outcome;
    decided.add(statement);
    before.put(statement.id, outcome); // the statement may be in the queue twice
    if (isRecorded) {
      outcomes.add(StatementOutcome.recorded(statement.id, applied, seen));
    }
  }

  /**
   * The rows of an outcome are stored twice: in the proposal, and as a row. Large rows are not
   * stored, but stay in memory until the batch is answered.
   */
  private static long keptBytes(byte[] seen) {
    return seen.length > StatementOutcome.MAX_RECORDED_BYTES ? seen.length : 2L * seen.length;
  }

  private static Outcome outcome(boolean applied, byte[] rows) {
    return new Outcome(applied, new ReadResult(rows, 0, null));
  }

  /** Returns whether the replicas have nothing to store. */
  boolean changesNothing() {
    return changes.isEmpty() && outcomes.isEmpty();
  }

  /** Returns the update that results, as an encoded mutation; empty if no row changes. */
  byte[] mutation() {
    return SerialRows.mutation(partition.table(), partition.token(), partition.key(), changes);
  }
}
