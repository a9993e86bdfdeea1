package io.quorate.sstable;

import io.quorate.environment.Background;
import io.quorate.environment.Environment;
import io.quorate.environment.FairThreads;
import io.quorate.environment.Shards;
import io.quorate.environment.WorkloadId;
import java.util.concurrent.Executor;

/**
 * The threads for reads that may wait for the disk. While a node has several workloads, each gets a
 * share of them. Safe for concurrent use.
 */
final class ReadPool {
  private final Shards shards;
  private final Background background;
  private final Executor pool;
  private final FairThreads forShortReads;
  private final FairThreads forLongReads;

  ReadPool(Environment environment) {
    this.shards = environment.shards();
    this.background = environment.background();
    this.pool = background.pool();
    // Short reads may use all threads. Long ones compute most of the time, and leave half the
    // cores.
    int cores = shards.count();
    this.forShortReads = new FairThreads(pool, each -> each.shareOf(Math.max(8, 2 * cores)));
    this.forLongReads = new FairThreads(pool, each -> each.shareOf(cores / 2));
  }

  /** Returns the threads for a read of the running task. */
  Executor threads(boolean isLong) {
    WorkloadId workload = shards.isContended() ? shards.workload() : WorkloadId.NODE;
    FairThreads fair = isLong ? forLongReads : forShortReads;
    return workload.isNode() ? pool : task -> fair.execute(workload, task);
  }

  /** Called often by a long read, so that a shard does not wait for its core. */
  void offerCore() {
    if (shards.isContended()) {
      background.shareCore();
    }
  }
}
