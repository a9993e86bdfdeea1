package io.quorate.coordinator.replica;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of features that take part in the work of this replica. Each feature sets its part
 * while the node is built. Safe for concurrent use.
 */
public final class ReplicaHooks {
  private volatile ReadBarrier barrier = new OpenBarrier();
  private volatile @Nullable RegisterStore registers;
  private volatile ChangeRecorder recorder = (_, _) -> null;

  public void use(ReadBarrier ofReads) {
    barrier = ofReads;
  }

  public void use(RegisterStore store) {
    registers = store;
  }

  public void use(ChangeRecorder ofWrites) {
    recorder = ofWrites;
  }

  public ReadBarrier barrier() {
    return barrier;
  }

  /** Returns null if this node keeps no registers. */
  public @Nullable RegisterStore registers() {
    return registers;
  }

  ChangeRecorder recorder() {
    return recorder;
  }

  /** A replica without conditional updates holds no read back. */
  private static final class OpenBarrier implements ReadBarrier {
    @Override
    public boolean isClear(long token) {
      return true;
    }

    @Override
    public List<Shard> unclearShards(long firstToken, long lastToken) {
      return List.of();
    }

    @Override
    public void await(AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
      read.run();
    }
  }
}
