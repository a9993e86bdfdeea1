package io.quorate.node;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.node.state.NodeService;
import java.util.concurrent.TimeUnit;

/** Replays logged batches that were interrupted by a crash of their coordinator. */
final class LoggedBatches implements NodeService {
  private final BatchLog batchLog;
  private final Shard shard;
  private final BatchLog.MutationWriter writer;

  /**
   * @param shard runs the replay
   */
  LoggedBatches(
      BatchLog batchLog,
      Shard shard,
      RingCoordinator coordinator,
      Clock clock,
      long writeTimeoutMillis) {
    this.batchLog = batchLog;
    this.shard = shard;
    this.writer =
        (byte[] mutation, long epoch, Answer<Done, RequestFailure> answer) ->
            coordinator.replay(
                mutation,
                epoch,
                clock.nanos() + TimeUnit.MILLISECONDS.toNanos(writeTimeoutMillis),
                answer);
  }

  /** Starts the periodic replay. */
  @Override
  public void start() {
    batchLog.startReplay(shard, writer);
  }

  /** Replays all batches regardless of their age, as far as possible before the deadline. */
  void finish(long deadlineNanos, Runnable done) {
    batchLog.finish(shard, writer, deadlineNanos, done);
  }
}
