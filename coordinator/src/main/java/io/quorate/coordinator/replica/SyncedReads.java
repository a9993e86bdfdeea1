package io.quorate.coordinator.replica;

import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.table.ReadFailure;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Holds back the rows of a read until the commit log is synced. A read sees a write before its
 * sync, and a power loss of all its replicas then takes the write back. A client reads again, but
 * the consumer of a change feed would keep the lost value: its entries are gone with it. And a
 * client with a causal context was promised never to read an older value.
 *
 * <p>Safe for concurrent use.
 */
final class SyncedReads {
  /**
   * The memory of the reads that wait for a disk that hangs. Small ones may take twice as much, so
   * that large ones leave room for them.
   */
  private static final long MAX_WAITING_BYTES = 16 << 20;

  private static final int READ_BYTES = 1 << 10;
  private static final ReadFailure TOO_MANY =
      new ReadFailure(ReadFailure.Reason.OVERLOADED, "too many reads wait for the commit log");
  private static final ReadFailure NOT_SYNCED =
      new ReadFailure(ReadFailure.Reason.DISK, "the commit log cannot be synced");

  private final Shards shards;
  private final StorageEngine engine;
  private final AtomicLong waitingBytes = new AtomicLong();

  SyncedReads(Shards shards, StorageEngine engine) {
    this.shards = shards;
    this.engine = engine;
  }

  /** Returns a receiver for rows of a range of tokens. It passes them on at its calling shard. */
  <T> Callback<T, ReadFailure> afterSync(
      long firstToken,
      long lastToken,
      ToLongFunction<T> sizeBytes,
      Callback<T, ReadFailure> answer) {
    List<Shard> owners = shards.owners(firstToken, lastToken);
    return answer.onSuccess(
        rows -> hold(owners, rows, READ_BYTES + sizeBytes.applyAsLong(rows), answer));
  }

  private <T> void hold(List<Shard> owners, T rows, long bytes, Callback<T, ReadFailure> answer) {
    if (waitingBytes.get() > (bytes < LocalReplica.LARGE_BYTES ? 2 : 1) * MAX_WAITING_BYTES) {
      answer.failed(TOO_MANY);
      return;
    }
    waitingBytes.addAndGet(bytes);
    shards.<ApplyOutcome, ReadFailure>askEach(
        owners,
        (_, synced) -> engine.whenSynced(SyncStart.AT_ONCE, synced::succeeded),
        answer.onSuccess(outcomes -> {
          waitingBytes.addAndGet(-bytes);
          if (outcomes.stream().allMatch(ApplyOutcome.Applied.class::isInstance)) {
            answer.succeeded(rows);
          } else {
            answer.failed(NOT_SYNCED);
          }
        }));
  }
}
