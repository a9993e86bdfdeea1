package io.quorate.paxos.lock;

import static io.quorate.coordinator.SimulatedReplicas.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.MemoryBudget;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.paxos.lock.StepReply.State;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Several transactions write many small rows under a long key. If this breaks, they are one small
 * proposal that fills the heap of each replica.
 */
class StepBatchTest {
  private static final int ROWS = 250;
  private static final ReadResult NO_ROWS = new ReadResult(new byte[] {0}, 0, null);
  private static final Participant PARTITION = Participant.of(TABLE.id(), new byte[60_000]);

  private final ClusterMetadata metadata = schema();
  private final LockTable table =
      new LockTable(new TransactionMetrics(), new MemoryBudget(1 << 20).open());
  private final List<StepReply> replies = new ArrayList<>();

  private static ClusterMetadata schema() {
    KeyspaceMetadata keyspace =
        new KeyspaceMetadata("ks", new Replication.Simple(1), true, SyncMode.BATCH).with(TABLE);
    ChangeOutcome created =
        MetadataRules.apply(
            ClusterMetadata.EMPTY, new MetadataChange.CreateKeyspace(keyspace, false));
    return ((ChangeOutcome.Applied) created).metadata();
  }

  private static Intent intent(int number) {
    FragmentWriter rows =
        new FragmentWriter().begin(TABLE.id(), PARTITION.token(), PARTITION.key());
    List<Slice> claimed = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      byte[] key = {0x40, (byte) number, (byte) row};
      rows.beginRow(key).rowLiveness(1).endRow();
      claimed.add(Slice.ofRow(key));
    }
    Attempt attempt = new Attempt(new UUID(0, number), 1, List.of(PARTITION));
    return new Intent(attempt, 1, false, new Claim(claimed, claimed), rows.finish(), null);
  }

  private void add(Step step) {
    table.add(step, new LockTable.Sender(Hop.LAST, LockTable.LEASE_NANOS), 0, 0, replies::add);
  }

  private StepBatch decide(List<Intent> intents) {
    LockTable.Steps admitted = table.admit(intents, List.of(), 0, 0).steps();
    StepBatch batch = new StepBatch(table, PARTITION, intents, admitted, 1, 0);
    batch.evaluate(new StepBatch.Input(metadata, NO_ROWS, List.of(), false, 2 << 20, () -> 1));
    batch.answer(List.of(new UUID(1, 1)));
    return batch;
  }

  /** Otherwise the lock would have old rows, and its attempt would be aborted. */
  @Test
  void aLockDuringAProposalSeesItsChangesAndWaitsForLaterResolutions() {
    List<Intent> intents = List.of(intent(0), intent(1));
    add(new Step.Resolve(intents.getFirst().attempt().id(), true));
    StepBatch proposed = decide(intents);
    replies.clear();
    add(new Step.Resolve(intents.getLast().attempt().id(), true));
    for (int i = 0; i < intents.size(); i++) {
      UUID id = new UUID(1, i);
      add(new Step.Lock(id, 1, id, ReadLimits.all(0), intents.get(i).claim(), true, false));
    }

    proposed
        .followedBy(table.admitLocks(proposed.intents(), List.of(), 0), 2, 0)
        .evaluate(new StepBatch.Input(metadata, NO_ROWS, List.of(), true, 2 << 20, () -> 1));

    assertThat(replies).hasSize(1);
    assertThat(((StepReply.Locked) replies.getFirst()).fragment())
        .isEqualTo(Mutation.of(proposed.mutation()).fragment());
  }

  @Test
  void theTransactionsOfOneProposalAreBoundedTogether() {
    List<Intent> intents = IntStream.range(0, 10).mapToObj(StepBatchTest::intent).toList();
    intents.forEach(each -> add(new Step.Resolve(each.attempt().id(), true)));
    // This lock is admitted because the last intent is resolved. So it has to wait with that step.
    UUID next = new UUID(1, 0);
    add(new Step.Lock(next, 1, next, ReadLimits.all(0), intents.getLast().claim(), true, true));

    List<Long> copies = new ArrayList<>();
    while (table.hasSteps()) {
      StepBatch batch = decide(intents);
      intents = batch.intents();
      if (batch.changesList()) {
        copies.add(RowCopies.bytes(TABLE, Mutation.of(batch.mutation())));
      }
    }

    assertThat(copies).allMatch(bytes -> bytes <= RowCopies.MAX_BYTES);
    assertThat(copies.stream().mapToLong(bytes -> bytes).sum())
        .isEqualTo(10L * ROWS * PARTITION.key().length);
    assertThat(replies).filteredOn(reply -> reply.is(State.COMMITTED)).hasSize(10);
    assertThat(table.hasLocks()).isTrue();
  }
}
