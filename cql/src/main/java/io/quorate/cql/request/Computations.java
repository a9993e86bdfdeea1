package io.quorate.cql.request;

import io.quorate.environment.Clock;
import io.quorate.environment.FairThreads;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.Shards;
import io.quorate.protocol.ErrorCode;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the steps of requests that would hold a shard, on other threads. While a node has several
 * workloads, each may use half of the cores for this. Safe for concurrent use.
 */
public final class Computations {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Shards shards;
  private final Clock clock;
  private final FairThreads threads;
  private final Runnable shareCore;

  /**
   * @param shareCore lets the threads run that wait for the core of the calling thread
   */
  public Computations(Shards shards, Clock clock, Executor pool, Runnable shareCore) {
    this.shards = shards;
    this.clock = clock;
    this.shareCore = shareCore;
    this.threads =
        new FairThreads(
            pool,
            each ->
                each.shareOf(
                    shards.isContended() ? shards.count() / 2 : Math.max(2, shards.count())));
  }

  /** Returns the turns of the calling shard. */
  ShardTurns turns() {
    return shards.turns(shards.currentOrFirst());
  }

  void offerCore() {
    if (shards.isContended()) {
      shareCore.run();
    }
  }

  /** See {@link ExecutionContext#offShard}. */
  void run(
      ClientState client, Work work, Supplier<Runnable> step, Consumer<RuntimeException> failed) {
    ShardTurns home = turns();
    long queuedNanos = clock.nanos();
    threads.execute(
        client.workload(),
        () -> {
          Runnable rest;
          work.leaveShard();
          try {
            work.requireWanted();
            if (clock.nanos() - queuedNanos > MAX_WAIT_NANOS) {
              throw new RequestException(
                  ErrorCode.OVERLOADED,
                  "This role has more long computations than this node can do in time. Send"
                      + " fewer statements with functions or filters on large values at once");
            }
            rest = step.get();
          } catch (RuntimeException e) {
            rest = () -> failed.accept(e);
          }
          work.returnToShard();
          home.submit(client.workload(), rest);
        });
  }
}
