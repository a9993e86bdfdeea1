package io.quorate.environment;

import java.util.List;
import java.util.function.Consumer;

/**
 * The shards of a node. The 64-bit token range is divided into {@code count()} equal slices. Shard
 * {@code i} owns the {@code i}-th slice from the bottom.
 */
public final class Shards {
  private final List<Shard> shards;

  public Shards(List<? extends Shard> shards) {
    if (shards.isEmpty()) {
      throw new IllegalArgumentException("a node has at least one shard");
    }
    this.shards = List.copyOf(shards);
  }

  public int count() {
    return shards.size();
  }

  public Shard get(int index) {
    return shards.get(index);
  }

  public List<Shard> all() {
    return shards;
  }

  /** Returns the shard that owns {@code token}. */
  public Shard owner(long token) {
    return shards.get(ownerIndex(token, shards.size()));
  }

  /**
   * Returns the index of the slice that contains the token, if the signed 64-bit range is divided
   * into {@code count} equal slices.
   */
  public static int ownerIndex(long token, int count) {
    long unsigned = token ^ Long.MIN_VALUE;
    return (int) Math.unsignedMultiplyHigh(unsigned, count);
  }

  /** Returns the shard of the calling thread, or the first shard if the thread is not a shard. */
  public Shard currentOrFirst() {
    for (int i = 0; i < shards.size(); i++) {
      if (shards.get(i).isCurrent()) {
        return shards.get(i);
      }
    }
    return shards.getFirst();
  }

  /** Runs an action on each shard, one after the other, and then a task on the last shard. */
  public void onEach(Consumer<Shard> action, Runnable then) {
    onEachFrom(0, action, then);
  }

  /** Runs a task on the last shard, after all tasks that any shard is running or has queued now. */
  public void afterAll(Runnable then) {
    onEach(shard -> {}, then);
  }

  /** As {@link #afterAll}, but also after the tasks that those tasks hand to another shard. */
  public void afterAllTwice(Runnable then) {
    afterAll(() -> afterAll(then));
  }

  private void onEachFrom(int index, Consumer<Shard> action, Runnable then) {
    Shard shard = shards.get(index);
    shard.execute(() -> {
      action.accept(shard);
      if (index + 1 < shards.size()) {
        onEachFrom(index + 1, action, then);
      } else {
        then.run();
      }
    });
  }
}
