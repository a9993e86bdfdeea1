package io.quorate.sstable;

import io.quorate.environment.Callback;
import io.quorate.environment.Invariant;
import io.quorate.environment.Shard;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.WorkloadId;
import io.quorate.sstable.table.ReadFailure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read of a range of tokens, whose rows are in the memtables of many shards. It reads the
 * SSTables once, in the last of three steps:
 *
 * <ol>
 *   <li>All shards copy a <em>part</em> from their memtables, at the same time. A part is about
 *       that shard's share of the answer.
 *   <li>The parts are complete only up to the end of the shortest one. If that is too little, its
 *       shard is asked again, for a larger share.
 *   <li>The calling shard, or a pool thread, merges the parts with the SSTables, once.
 * </ol>
 *
 * <p>The SSTables are listed after the parts were copied. A flush adds its SSTables before it
 * removes its memtables, so no row is missed.
 *
 * <p>Owned by the calling shard, except for {@link #copy}.
 *
 * @param <P> a part
 * @param <R> the result
 */
abstract class MultishardReader<P, R> {
  /** The result of {@link #tooShort} if the parts are long enough. */
  static final int NONE = -1;

  /** The factor by which a share grows when its part was too short. */
  private static final int GROWTH = 4;

  /** The shards share this number of turns. The share of each is rounded up. */
  private static final int MAX_COPYING = 32;

  private static final int MAX_WAITING = 4_096;

  /** After this wait for a turn, the coordinator has probably given up. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final ReadFailure TOO_MANY =
      new ReadFailure(ReadFailure.Reason.OVERLOADED, "too many reads wait for the shards");

  final EngineShards shards;

  /** The calling shard. */
  final EngineShard home;

  final Callback<R, ReadFailure> answer;
  final WorkloadId workload;
  private final UUID tableId;
  private final long firstToken;
  private final long lastToken;
  private final List<Shard> owners;
  private final double[] shares;
  private long queuedNanos;

  /**
   * The reads of one workload on one calling shard. Only a few copy parts at one time. Otherwise
   * the parts would fill the heap while one shard is slow. Owned by the shard.
   */
  static final class Turns {
    private final ArrayDeque<MultishardReader<?, ?>> waiting = new ArrayDeque<>();
    private int copying;
  }

  MultishardReader(
      EngineShards shards,
      UUID tableId,
      long firstToken,
      long lastToken,
      Callback<R, ReadFailure> answer) {
    this.shards = shards;
    this.home = shards.current();
    this.workload = shards.threads().workload();
    this.tableId = tableId;
    this.firstToken = firstToken;
    this.lastToken = lastToken;
    this.answer = answer;
    this.owners = shards.threads().owners(firstToken, lastToken);
    this.shares = new double[owners.size()];
  }

  /**
   * Copies a part, on the shard of the memtables.
   *
   * @param share of the answer, up to 1
   * @return null if the memtables lack the wanted index
   */
  abstract @Nullable P copy(TableShard memtables, double share) throws IOException;

  /** Returns whether {@link #copy} has used up its turn, and must be called again for the rest. */
  boolean hasPausedOn(Shard owner) {
    return false;
  }

  /** Returns the position of a part that ends too early for a full answer, or {@link #NONE}. */
  int tooShort(List<P> parts) {
    return NONE;
  }

  /**
   * Merges the parts with the SSTables, and answers.
   *
   * @param ofHome the table on the calling shard
   */
  abstract void merge(TableShard ofHome, List<P> parts);

  /** Returns a number of items that a random share of some items seldom exceeds. */
  static int ofShare(long items, double share) {
    double expected = items * share;
    // The largest of n normal samples is about sqrt(2 ln n) deviations above the mean.
    double deviations = Math.sqrt(2 * Math.log(1 / share)) + 0.5;
    return (int) Math.ceil(expected + deviations * Math.sqrt(expected * (1 - share)) + 1 - share);
  }

  /** Begins the read, or begins it again. */
  final void start() {
    Invariant.check(home.shard().isCurrent(), "a read begins on a shard");
    Turns turns = turns();
    if (turns.copying < Math.ceilDiv(MAX_COPYING, shards.threads().count())) {
      turns.copying++;
      askAll();
    } else if (turns.waiting.size() < home.shard().scaled(MAX_WAITING)) {
      queuedNanos = home.clock().nanos();
      turns.waiting.add(this);
    } else {
      answer.failed(TOO_MANY);
    }
  }

  private Turns turns() {
    return home.multishardTurns().computeIfAbsent(workload, _ -> new Turns());
  }

  final ShardTurns turnsOf(Shard shard) {
    return shards.threads().turns(shard);
  }

  private void askAll() {
    Arrays.fill(shares, 1.0 / owners.size());
    ask(owners, shares[0], parts -> extendOrMerge(new ArrayList<>(parts)));
  }

  private void ask(List<Shard> asked, double share, Consumer<List<P>> then) {
    shards
        .threads()
        .<P, ReadFailure>askEach(
            asked,
            (shard, part) ->
                turnsOf(shard)
                    .execute(workload, () -> copyOn(shards.get(shard.index()), share, part)),
            Callback.of(
                parts -> turnsOf(home.shard()).execute(workload, () -> then.accept(parts)),
                failure -> {
                  endTurn();
                  answer.failed(failure);
                }));
  }

  private void copyOn(EngineShard owner, double share, Callback<P, ReadFailure> reply) {
    TableShard memtables = owner.readable(tableId, firstToken, lastToken, reply);
    if (memtables == null) {
      return;
    }
    P part;
    try {
      part = copy(memtables, share);
    } catch (IOException e) {
      owner.readFailed(memtables.table, e, reply);
      return;
    } catch (RuntimeException bug) {
      owner.readFailed(memtables.table, null, firstToken, bug, reply);
      return;
    }
    if (hasPausedOn(owner.shard())) {
      turnsOf(owner.shard()).later(workload, () -> copyOn(owner, share, reply));
    } else if (part == null) {
      reply.failed(new ReadFailure(ReadFailure.Reason.UNKNOWN_INDEX, "the index was dropped"));
    } else {
      reply.succeeded(part);
    }
  }

  private void extendOrMerge(List<P> parts) {
    int shortest = tooShort(parts);
    if (shortest != NONE && shares[shortest] < 1) {
      shares[shortest] = Math.min(1, GROWTH * shares[shortest]);
      ask(
          List.of(owners.get(shortest)),
          shares[shortest],
          longer -> {
            parts.set(shortest, longer.getFirst());
            extendOrMerge(parts);
          });
      return;
    }
    endTurn();
    TableShard ofHome = home.table(tableId);
    if (ofHome == null) {
      answer.failed(EngineShard.unknown(tableId));
    } else {
      merge(ofHome, parts);
    }
  }

  private void endTurn() {
    Turns turns = turns();
    MultishardReader<?, ?> next = turns.waiting.poll();
    while (next != null && home.clock().nanos() - next.queuedNanos > MAX_WAIT_NANOS) {
      next.answer.on(home.shard()).failed(TOO_MANY);
      next = turns.waiting.poll();
    }
    if (next != null) {
      next.askAll();
    } else if (--turns.copying == 0) {
      home.multishardTurns().remove(workload);
    }
  }
}
