package io.quorate.paxos.lock;

import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.lock.LockTable.Entry;
import io.quorate.paxos.lock.StepReply.State;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that a proposer decides together. They are evaluated in their order, each on the result
 * of the one before. The result is a new list of intents, and the changes of committed ones.
 *
 * <p>Example: the list has an intent of T1 with {@code n = 2}. The batch resolves T1, and locks the
 * row for T2. Its proposal applies {@code n = 2} and has a commit record. T2 reads {@code n = 2}.
 */
public final class StepBatch {
  private final LockTable table;
  private final Participant partition;
  private final List<Intent> intents;
  private final List<Entry> steps = new ArrayList<>();

  /** The locks whose rows the batch reads, to grant them or to prove their rows. */
  private final List<Step.Lock> reading = new ArrayList<>();

  private final Map<Entry, StepReply> lockReplies = new LinkedHashMap<>();
  private final Map<Entry, StepReply> replies = new LinkedHashMap<>();
  private final List<byte[]> changes = new ArrayList<>();
  private final List<StatementOutcome> outcomes = new ArrayList<>();
  private final Map<UUID, StatementOutcome> known = new HashMap<>();
  private final ReadLimits rows;
  private byte[] found = {0};
  private long nowSeconds;
  private boolean readsMajority;
  private boolean provesRows;
  private boolean changesList;

  /** The {@link RowCopies} of the changes. The size of the list bounds only their own bytes. */
  private long copiedBytes;

  /**
   * @param intents the list of the latest chosen proposal
   * @param maxReading the number of steps that may read rows. The others are left for later
   */
  public StepBatch(
      LockTable table,
      Participant partition,
      List<Intent> intents,
      LockTable.Steps admitted,
      int maxReading,
      long nowSeconds) {
    this.table = table;
    this.partition = partition;
    this.intents = new ArrayList<>(intents);
    this.nowSeconds = nowSeconds;
    int slices = 0;
    for (Entry each : admitted.entries) {
      Step.Lock lock = lockToRead(each.step);
      if (lock != null) {
        slices += lock.rows().slices().size();
        if (!reading.isEmpty()
            && (reading.size() >= maxReading || slices > SerialRows.MAX_SLICES)) {
          continue;
        }
        reading.add(lock);
        readsMajority |= lock.readsMajority();
        provesRows |= each.step instanceof Step.Redemption;
      }
      steps.add(each);
    }
    this.rows = SerialRows.union(reading.stream().map(Step.Lock::rows).toList(), nowSeconds);
  }

  /**
   * Returns a batch of locks that see the result of this batch, before replicas have applied it.
   */
  public StepBatch followedBy(LockTable.Steps locks, int maxReading, long nowSeconds) {
    StepBatch next = new StepBatch(table, partition, intents, locks, maxReading, nowSeconds);
    next.changes.addAll(changes);
    next.known.putAll(known);
    return next;
  }

  private Step.@Nullable Lock lockToRead(Step step) {
    if (step instanceof Step.Lock lock) {
      return lock;
    }
    Entry held = step instanceof Step.Redemption ? table.lockOf(step.attemptId()) : null;
    return held != null && held.isUnproven ? held.lock() : null;
  }

  public boolean readsRows() {
    return !reading.isEmpty();
  }

  public boolean readsMajority() {
    return readsMajority;
  }

  public ReadLimits rows() {
    return rows;
  }

  /** Returns the transactions whose outcomes are read with the rows. */
  public List<UUID> requests() {
    return reading.stream().map(Step.Lock::request).toList();
  }

  /** Returns whether the rows have to be read again, for one step at a time. */
  public boolean needsSmallerBatch(ReadResult read, TableMetadata schema) {
    return reading.size() > 1
        && (!SerialRows.isComplete(read, rows, schema)
            || FragmentReader.hasPartialRows(read.fragment()));
  }

  /** Returns whether a majority has to confirm the rows, if only the proposer has read them. */
  public boolean provesRows() {
    return provesRows;
  }

  /**
   * Returns whether a majority has to confirm the ballot before the answers. A lock does not need
   * that, because the step that ends it does.
   */
  public boolean needsConfirmation() {
    return steps.stream().anyMatch(each -> !(each.step instanceof Step.Lock));
  }

  /**
   * The state on which the steps are evaluated.
   *
   * @param rows the result of reading {@link #rows}
   * @param outcomes the known outcomes of {@link #requests}
   * @param isOwnRead whether only the proposer has read the rows
   */
  public record Input(
      ClusterMetadata metadata,
      ReadResult rows,
      List<StatementOutcome> outcomes,
      boolean isOwnRead,
      int maxListBytes,
      LongSupplier tickets) {}

  /**
   * Evaluates the steps. Locks are taken, answered and removed at once: if the batch fails, they
   * end with the ballot. The other answers wait.
   */
  public void evaluate(Input input) {
    found = input.rows().fragment();
    addToRows(changes);
    input.outcomes().forEach(each -> known.put(each.statement(), each));
    for (Entry each : steps) {
      if (copiedBytes >= RowCopies.FULL_BATCH_BYTES) {
        break; // the later locks wait too, because they may need a resolution that is left out
      }
      if (each.receiver == null) {
        continue; // it was released or has expired while the rows were read
      }
      State before = stateOf(each.step.attemptId());
      Entry held = table.lockOf(each.step.attemptId());
      switch (each.step) {
        case Step.Lock lock -> lock(each, input);
        case Step.Stage stage -> replies.put(each, stage(stage, input).vote());
        case Step.Validate validate ->
            replies.put(each, (redeem(validate, input) ? State.VALID : State.ABSENT).vote());
        case Step.Query query -> replies.put(each, query(query.attemptId()).vote());
        case Step.Resolve resolve -> replies.put(each, resolve(resolve, input.metadata()).vote());
        case Step.Clear clear -> replies.put(each, clear(clear.attemptId()).vote());
        case Step.Renew renew -> throw new IllegalStateException("a renewal never waits");
        case Step.Release release -> throw new IllegalStateException("a release never waits");
      }
      checkEffect(each, before, held == null ? null : held.grant);
    }
    table.answer(lockReplies);
  }

  /**
   * Asserts that an attempt moves only from its lock to an intent, and from there to a commit
   * record.
   *
   * @param before the state of the attempt before the step
   * @param held its lock before the step; null if it had none
   */
  private void checkEffect(Entry entry, State before, StepReply.@Nullable Locked held) {
    Step step = entry.step;
    State after = stateOf(step.attemptId());
    StepReply reply = replies.get(entry);
    if ((before == State.ABSENT && after != before) || (reply != null && reply.is(State.VALID))) {
      Invariant.check(
          step instanceof Step.Redemption it && held != null && held.ticket() == it.ticket(),
          "an attempt stages or validates only with the lock of its ticket");
    } else if (before == State.STAGED && after != before) {
      Invariant.check(
          step instanceof Step.Resolve it && it.commits() == (after == State.COMMITTED),
          "an intent ends only as its attempt was decided");
    } else if (after != before) {
      Invariant.check(
          step instanceof Step.Clear && after == State.ABSENT,
          "a commit record stays until it is cleared");
    }
    Invariant.check(after == before || changesList, "each change of the list is proposed");
    if (step instanceof Step.Query || step instanceof Step.Resolve) {
      Invariant.check(
          table.lockOf(step.attemptId()) == null,
          "a query or a resolution releases the lock, so that no late intent is staged");
    }
  }

  private void lock(Entry entry, Input input) {
    StatementOutcome outcome = known.get(entry.lock().request());
    if (outcome != null) {
      lockReplies.put(entry, new StepReply.Known(outcome));
    } else if (!SerialRows.isComplete(
        input.rows(), rows, input.metadata().table(partition.table()))) {
      // The rows of the proposer alone may lack a deletion. Then the next attempt reads a majority.
      lockReplies.put(entry, (input.isOwnRead() ? State.ABSENT : State.TOO_LARGE).vote());
    } else if (changes.isEmpty() || !FragmentReader.hasPartialRows(found)) {
      // After a change, a partial row may lack the cells that show whether it exists.
      StepReply.Locked grant =
          new StepReply.Locked(input.tickets().getAsLong(), rows.nowSeconds(), rowsOf(entry));
      entry.isUnproven = input.isOwnRead();
      table.checkMayRun(entry, intents);
      lockReplies.put(entry, table.lock(entry, grant) ? grant : State.NO_MEMORY.vote());
    }
  }

  private byte[] rowsOf(Entry lock) {
    return Reconciliation.limit(found, lock.lock().rows().at(rows.nowSeconds()));
  }

  /** Ends the lock of a ticket. Returns whether it was held, and its rows are still valid. */
  private boolean redeem(Step.Redemption step, Input input) {
    Entry lock = table.lockOf(step.attemptId());
    StepReply.Locked grant = lock == null ? null : lock.grant;
    if (lock == null || grant == null || grant.ticket() != step.ticket()) {
      return false;
    }
    table.unlock(step.attemptId());
    nowSeconds = Math.max(nowSeconds, step.nowSeconds());
    boolean hasSameRows =
        !lock.isUnproven
            || (Arrays.equals(grant.fragment(), rowsOf(lock))
                && SerialRows.isComplete(
                    input.rows(), rows, input.metadata().table(partition.table()))
                && !known.containsKey(lock.lock().request()));
    return hasSameRows && !step.attempt().isOutdated(input.metadata());
  }

  private State stage(Step.Stage stage, Input input) {
    State state = stateOf(stage.attemptId());
    if (state != State.ABSENT) {
      return state;
    }
    Entry held = table.lockOf(stage.attemptId());
    if (held != null && !held.claim().equals(stage.intent().claim())) {
      // The step is malformed: its intent claims other rows than its lock does.
      table.unlock(stage.attemptId());
      return State.ABSENT;
    }
    if (!redeem(stage, input)
        || stage.attempt().isPaused(input.metadata())
        // A restore takes each attempt from before a pause for a part of the backup.
        || stage.attempt().epoch() < input.metadata().transactions().fence()
        || Intent.sizeBytes(intents) + stage.intent().sizeBytes() > input.maxListBytes()) {
      return State.ABSENT;
    }
    intents.add(stage.intent());
    changesList = true;
    return State.STAGED;
  }

  private State query(UUID attempt) {
    table.unlock(attempt); // so the attempt cannot stage here after an answer ABSENT
    return stateOf(attempt);
  }

  private State resolve(Step.Resolve step, ClusterMetadata metadata) {
    table.unlock(step.attemptId());
    if (stateOf(step.attemptId()) == State.STAGED) {
      Intent intent = remove(step.attemptId());
      if (step.commits()) {
        apply(intent, metadata);
        intents.add(intent.asCommitRecord());
      }
    }
    return stateOf(step.attemptId());
  }

  private void apply(Intent intent, ClusterMetadata metadata) {
    // After a truncation the changes are left out: the transaction came first.
    if (intent.writes() && !intent.attempt().hasLostRows(metadata, partition.table())) {
      byte[] change = Mutation.of(intent.mutation()).fragment();
      changes.add(change);
      TableMetadata schema = Objects.requireNonNull(metadata.table(partition.table()));
      copiedBytes += RowCopies.bytes(schema, Mutation.of(intent.mutation()));
      addToRows(List.of(change));
    }
    StatementOutcome outcome = intent.outcome();
    if (outcome != null && known.put(outcome.statement(), outcome) == null) {
      outcomes.add(outcome);
    }
  }

  private void addToRows(List<byte[]> added) {
    if (readsRows() && !added.isEmpty()) {
      FragmentMerger merger = new FragmentMerger().begin().add(found);
      added.forEach(merger::add);
      found = merger.merge();
    }
  }

  private State clear(UUID attempt) {
    if (stateOf(attempt) == State.COMMITTED) {
      remove(attempt);
    }
    return stateOf(attempt);
  }

  private State stateOf(UUID attempt) {
    int index = indexOf(attempt);
    if (index < 0) {
      return State.ABSENT;
    }
    return intents.get(index).isCommitted() ? State.COMMITTED : State.STAGED;
  }

  private Intent remove(UUID attempt) {
    changesList = true;
    return intents.remove(indexOf(attempt));
  }

  private int indexOf(UUID attempt) {
    int index = intents.size() - 1;
    while (index >= 0 && !intents.get(index).attempt().id().equals(attempt)) {
      index--;
    }
    return index;
  }

  /** Returns whether {@link #answer} tells the state of an attempt. */
  public boolean hasVotes() {
    return !replies.isEmpty();
  }

  /** Returns whether the replicas have something to store. */
  public boolean changesList() {
    return changesList;
  }

  public List<Intent> intents() {
    return List.copyOf(intents);
  }

  public List<StatementOutcome> outcomes() {
    return outcomes;
  }

  /** Returns the changes of the committed intents, as an encoded mutation; empty if none. */
  public byte[] mutation() {
    return SerialRows.mutation(partition.table(), partition.token(), partition.key(), changes);
  }

  /** Returns the latest time at which a step has seen values expire. */
  public long nowSeconds() {
    return nowSeconds;
  }

  /**
   * Answers the steps. To be called once the batch is decided.
   *
   * @param confirmedBy the replicas that have the resulting list
   */
  public void answer(List<UUID> confirmedBy) {
    Invariant.check(!hasVotes() || !confirmedBy.isEmpty(), "replicas confirm each vote");
    replies.replaceAll((entry, reply) ->
        reply.is(State.STAGED) ? new StepReply.Vote(State.STAGED, confirmedBy) : reply);
    table.answer(replies);
  }
}
