package io.quorate.paxos.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.environment.MemoryBudget;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.paxos.lock.StepReply.State;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a malformed message about a transaction breaks an invariant, and stops a node.
 */
class MalformedStepsTest {
  private static final long TICKET = 7;
  private static final Attempt ATTEMPT = new Attempt(new UUID(0, 1), 0, List.of());
  private static final Participant PARTITION =
      Participant.of(SimulatedReplicas.TABLE_ID, new byte[] {1});

  private final LockTable table =
      new LockTable(new TransactionMetrics(), new MemoryBudget(1 << 20).open());

  private static Claim row(int number) {
    List<Slice> rows = List.of(Slice.ofRow(new byte[] {0x40, (byte) number}));
    return new Claim(rows, rows);
  }

  private static Step lock(UUID attempt, Claim claim) {
    return new Step.Lock(attempt, 1, attempt, ReadLimits.all(0), claim, false, true);
  }

  private static Step stage(Claim claim) {
    return new Step.Stage(new Intent(ATTEMPT, 1, false, claim, new byte[0], null), TICKET, 0);
  }

  /** Decides steps in one batch, and returns the resulting intents. */
  private List<Intent> decide(Step... steps) {
    List<StepReply> replies = new ArrayList<>();
    Stream.of(steps)
        .forEach(step ->
            table.add(
                step, new LockTable.Sender(Hop.LAST, LockTable.LEASE_NANOS), 0, 0, replies::add));
    LockTable.Steps admitted = table.admit(List.of(), List.of(), 0, 0).steps();
    StepBatch batch = new StepBatch(table, PARTITION, List.of(), admitted, steps.length, 0);
    ReadResult noRows = new ReadResult(new byte[] {0}, 0, null);
    batch.evaluate(
        new StepBatch.Input(
            ClusterMetadata.EMPTY, noRows, List.of(), false, 1 << 20, () -> TICKET));
    batch.answer(List.of(new UUID(1, 1)));
    assertThat(replies).hasSameSizeAs(steps);
    return batch.intents();
  }

  @Test
  void anIntentHasOnlyTheRowsOfItsLock() {
    decide(lock(ATTEMPT.id(), row(1)));
    assertThat(decide(stage(row(2)), lock(new UUID(0, 2), row(2)))).isEmpty();

    decide(lock(ATTEMPT.id(), row(1)));
    assertThat(decide(stage(row(1)))).hasSize(1);
  }

  @Test
  void aCommitRecordIsNotStaged() {
    Attempt attempt = new Attempt(ATTEMPT.id(), 0, List.of(PARTITION));
    ByteBuf message = Unpooled.buffer();
    StepCodec.write(
        message,
        new Step.Stage(new Intent(attempt, 1, true, row(1), new byte[0], null), TICKET, 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StepCodec.readStep(message))
        .withMessageContaining("commit record");
  }

  @Test
  void onlyTheStateOfAnAttemptCountsAsItsVote() {
    Step stage = stage(row(1));
    assertThat(Stream.of(State.values()).filter(state -> stage.isAnsweredBy(state.vote())))
        .containsExactly(State.STAGED, State.COMMITTED, State.ABSENT);
    assertThat(stage.isAnsweredBy(new StepReply.Locked(TICKET, 0, new byte[] {0}))).isFalse();
  }
}
