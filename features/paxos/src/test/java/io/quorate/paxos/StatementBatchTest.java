package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.environment.Shard;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StatementBatchTest {
  private static final Partition PARTITION =
      new Partition(
          SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), SimulatedReplicas.key(1), "");
  private static final int MAX_BYTES = 1 << 20;

  private final Shard shard = new SimulatedWorld(1).addHost("n1", 1).boot().shards().get(0);

  private Submission submission(SerialStatement statement) {
    return new Submission(
        UUID.nameUUIDFromBytes(statement.encoded()),
        false,
        statement,
        ConsistencyLevel.SERIAL,
        ConsistencyLevel.QUORUM,
        "dc1",
        0,
        shard,
        new RecordingCallback<>());
  }

  /** {@code UPDATE t SET v = next WHERE k = 1 AND c IN (…) IF …}. */
  record ManyRows(int rows, int keyBytes) implements SerialStatement {
    /** A statement whose condition is false. */
    ManyRows(int rows) {
      this(rows, 0);
    }

    @Override
    public TableMetadata table() {
      return SimulatedReplicas.TABLE;
    }

    @Override
    public byte[] key() {
      return PARTITION.key();
    }

    @Override
    public byte[] encoded() {
      return new byte[0];
    }

    @Override
    public ReadLimits rows(long nowSeconds) {
      List<Slice> slices = new ArrayList<>();
      for (int i = 0; i < rows; i++) {
        slices.add(Slice.ofRow(ByteBuffer.allocate(5).put((byte) 0x40).putInt(i).array()));
      }
      return new ReadLimits(slices, true, false, Integer.MAX_VALUE, nowSeconds);
    }

    @Override
    public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
      if (keyBytes == 0) {
        return new NotApplied();
      }
      FragmentWriter update =
          new FragmentWriter().begin(PARTITION.table(), PARTITION.token(), new byte[keyBytes]);
      for (Slice row : rows(nowSeconds).slices()) {
        update.beginRow(row.start()).rowLiveness(timestampMicros).endRow();
      }
      return new Applied(update.finish());
    }
  }

  /** Each update takes 60 MB in a memtable, which repeats the key for each row. */
  @Test
  void updatesOfManyRowsUnderALongKeyAreNotMerged() {
    List<Submission> queue =
        List.of(submission(new ManyRows(1_000, 60_000)), submission(new ManyRows(999, 60_000)));
    StatementBatch batch = StatementBatch.next(PARTITION, queue, StatementBatch.MAX_STATEMENTS, 0);
    batch.evaluate(new ReadResult(new byte[1], 0, null), List.of(), () -> 1_000, 16 << 20, false);
    assertThat(batch.ids()).hasSize(2);
    assertThat(batch.decided).hasSize(1);
  }

  /** A message has room for 65,535 slices. With more, no replica could read it. */
  @Test
  void aBatchReadsALimitedNumberOfRows() {
    List<Submission> queue = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      queue.add(submission(new ManyRows(1_000)));
    }
    StatementBatch batch = StatementBatch.next(PARTITION, queue, StatementBatch.MAX_STATEMENTS, 0);
    assertThat(batch.ids()).hasSizeBetween(2, 20);
  }

  /** Otherwise rows after the end of the answer would count as missing. */
  @Test
  void updatesNeedAllTheirRows() {
    ManyRows three = new ManyRows(3);
    StatementBatch batch = StatementBatch.next(PARTITION, List.of(submission(three)), 1, 0);
    List<Slice> rows = three.rows(0).slices();
    byte[] none = {0};
    assertThat(batch.isComplete(new ReadResult(none, 3, null))).isTrue();
    assertThat(batch.isComplete(new ReadResult(none, 2, rows.get(1).start()))).isFalse();
    assertThat(batch.isComplete(new ReadResult(none, 3, rows.get(2).start()))).isTrue();
  }

  private static byte[] row(long value, long micros) {
    return row(value, micros, 0);
  }

  private static byte[] row(long value, long micros, int padding) {
    Mutation mutation =
        Mutation.of(
            new FragmentWriter()
                .begin(PARTITION.table(), PARTITION.token(), PARTITION.key())
                .beginRow(SimulatedReplicas.ROW_KEY)
                .cell(1, null, micros, ByteBuffer.allocate(8 + padding).putLong(value).array())
                .endRow()
                .finish());
    return Arrays.copyOfRange(mutation.bytes(), mutation.fragmentOffset(), mutation.sizeBytes());
  }

  private StatementBatch evaluate(byte[] rows, SwapStatement... statements) {
    List<Submission> queue = Arrays.stream(statements).map(this::submission).toList();
    StatementBatch batch = StatementBatch.next(PARTITION, queue, StatementBatch.MAX_STATEMENTS, 0);
    assertThat(
            batch.evaluate(new ReadResult(rows, 1, null), List.of(), () -> 1_000, MAX_BYTES, false))
        .isTrue();
    return batch;
  }

  private static List<Boolean> applied(StatementBatch batch) {
    return batch.decided.stream().map(each -> each.outcome).map(Outcome::applied).toList();
  }

  @Test
  void eachStatementSeesTheResultOfTheOneBefore() {
    StatementBatch batch =
        evaluate(
            row(1, 500),
            new SwapStatement(1, 1, 2),
            new SwapStatement(1, 1, 3),
            new SwapStatement(1, 2, 4));
    assertThat(applied(batch)).containsExactly(true, false, true);
    assertThat(SwapStatement.value(fragment(batch))).isEqualTo(4);
  }

  @Test
  void aRetiredTableRecordsARepeatedStatementOnce() {
    SwapStatement swap = new SwapStatement(1, 1, 2);
    List<Submission> queue = List.of(submission(swap), submission(swap));
    queue.forEach(each -> each.isRepetition = true);
    StatementBatch batch = StatementBatch.next(PARTITION, queue, StatementBatch.MAX_STATEMENTS, 0);

    batch.evaluate(new ReadResult(row(1, 500), 1, null), List.of(), () -> 1_000, MAX_BYTES, true);

    assertThat(batch.decided).hasSize(2);
    assertThat(batch.outcomes).hasSize(1);
  }

  private static byte[] fragment(StatementBatch batch) {
    Mutation mutation = Mutation.of(batch.mutation());
    return Arrays.copyOfRange(mutation.bytes(), mutation.fragmentOffset(), mutation.sizeBytes());
  }

  @Test
  void anUpdateIsNewerThanTheValueThatItReplaces() {
    StatementBatch batch = evaluate(row(1, 5_000), new SwapStatement(1, 1, 2));
    assertThat(Mutation.of(batch.mutation()).newestMicros()).isEqualTo(5_001);
  }

  /** A replica returns 4 MiB at most. An outcome behind them would count as unknown. */
  @Test
  void theOutcomesOfABatchFitIntoOneRead() {
    byte[] rows = row(1, 500, StatementOutcome.MAX_RECORDED_BYTES - 100);
    List<Submission> queue = new ArrayList<>();
    for (int i = 0; i < StatementBatch.MAX_STATEMENTS; i++) {
      Submission each = submission(new SwapStatement(1, 7, i));
      each.isRepetition = true;
      queue.add(each);
    }
    StatementBatch batch = StatementBatch.next(PARTITION, queue, StatementBatch.MAX_STATEMENTS, 0);
    batch.evaluate(new ReadResult(rows, 1, null), List.of(), () -> 1_000, 64 << 20, false);
    assertThat(batch.outcomes).hasSize(StatementBatch.MAX_STATEMENTS);
    assertThat(batch.outcomes.stream().mapToLong(each -> each.rows().length + 100).sum())
        .isBetween(2L << 20, (long) ReadEffort.DEFAULT.bytes());
  }

  /** The client would be told that it was applied, and nobody would ever see it. */
  @Test
  void anUpdateOfAValueWithTheGreatestTimestampIsRefused() {
    StatementBatch batch = evaluate(row(1, Long.MAX_VALUE), new SwapStatement(1, 1, 2));
    assertThat(batch.decided).isEmpty();
    assertThat(batch.refused.values()).singleElement().matches(RequestFailure::hasNoEffect);
    assertThat(batch.mutation()).isEmpty();
  }
}
