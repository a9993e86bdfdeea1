package io.quorate.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a node, and the tokens that each of them owns. The ring is cut into equal
 * <em>slices</em>, which go to the shards in turn, 65,536 times round. With three shards:
 *
 * <pre>
 *   owner of the slice    0 1 2 0 1 2 0 1 2 0 1 2 0 1 2 0 1 2 ...
 *   ranges of this node     [-----------]       [---------]
 * </pre>
 *
 * <p>A node of a large cluster owns only a few short ranges. Each of them still has slices of all
 * shards. This is the mapping of ScyllaDB, so its drivers know it.
 */
public final class Shards {
  /**
   * The number of high bits of a token that have no influence on its shard. With ScyllaDB's 12, 100
   * nodes with one replica had a shard with 1.28 times the mean.
   */
  public static final int IGNORED_BITS = 16;

  private final List<Shard> shards;
  private final Supplier<@Nullable Shard> running;
  private final ShardTurns.Contention contention = new ShardTurns.Contention();
  private final List<ShardTurns> turns;

  /** Creates shards that are asked one by one which of them runs. */
  public Shards(List<? extends Shard> shards, Clock clock) {
    this(shards, clock, () -> shards.stream().filter(Shard::isCurrent).findFirst().orElse(null));
  }

  /**
   * @param running returns the shard of the calling thread, which may belong to another node
   */
  public Shards(List<? extends Shard> shards, Clock clock, Supplier<@Nullable Shard> running) {
    if (shards.isEmpty()) {
      throw new IllegalArgumentException("a node has at least one shard");
    }
    this.shards = List.copyOf(shards);
    this.running = running;
    this.turns = shards.stream().map(shard -> new ShardTurns(shard, clock, contention)).toList();
  }

  public ShardTurns turns(Shard shard) {
    return turns.get(shard.index());
  }

  /** Returns the workload of the running task; that of the node if the thread is not a shard. */
  public WorkloadId workload() {
    Shard shard = currentOrFirst();
    return shard.isCurrent() ? turns(shard).current() : WorkloadId.NODE;
  }

  /** Returns whether this node has had requests of several workloads within about a second. */
  public boolean isContended() {
    return contention.exists();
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

  /** Returns the index of the shard that owns a token, if a node has {@code count} shards. */
  public static int ownerIndex(long token, int count) {
    return (int) Math.unsignedMultiplyHigh(token << IGNORED_BITS, count);
  }

  /**
   * Returns the shards that own some token of a range, both ends included. For an empty range, this
   * is the owner of {@code first}.
   */
  public List<Shard> owners(long first, long last) {
    long slices = Math.max(0, slice(last) - slice(first)) + 1;
    if (slices >= count()) {
      return shards;
    }
    List<Shard> owners = new ArrayList<>();
    for (int i = 0; i < slices; i++) {
      owners.add(shards.get((ownerIndex(first, count()) + i) % count()));
    }
    return owners;
  }

  private long slice(long token) {
    return (token >> (Long.SIZE - IGNORED_BITS)) * count() + ownerIndex(token, count());
  }

  /** Returns the shard of the calling thread, or the first shard if the thread is not a shard. */
  public Shard currentOrFirst() {
    Shard shard = running.get();
    return shard != null && shard.index() < count() && get(shard.index()).equals(shard)
        ? shard
        : shards.getFirst();
  }

  /**
   * Asks several shards at once, and waits for all of them.
   *
   * @param question runs in a task of each shard. It may answer later, on any thread
   * @param answer gets the values in the order of the shards, or one of the failures. Called on the
   *     calling shard; before this method returns only if no shard is asked
   */
  public <T, F> void askEach(
      List<Shard> asked, BiConsumer<Shard, Callback<T, F>> question, Callback<List<T>, F> answer) {
    if (asked.isEmpty()) {
      answer.succeeded(List.of());
      return;
    }
    Replies<T, F> replies = new Replies<>(asked.size(), answer.on(currentOrFirst()));
    for (int i = 0; i < asked.size(); i++) {
      Shard shard = asked.get(i);
      Callback<T, F> reply = replies.at(i);
      shard.execute(() -> question.accept(shard, reply));
    }
  }

  /** The replies to {@link #askEach}. Only the last one wakes the calling shard. */
  private static final class Replies<T, F> {
    private final AtomicReferenceArray<T> values;
    private final AtomicInteger open;
    private final Callback<List<T>, F> answer;
    private volatile @Nullable F failure;

    Replies(int count, Callback<List<T>, F> answer) {
      this.values = new AtomicReferenceArray<>(count);
      this.open = new AtomicInteger(count);
      this.answer = answer;
    }

    Callback<T, F> at(int position) {
      return Callback.of(
          value -> {
            values.set(position, value);
            arrived();
          },
          why -> {
            failure = why;
            arrived();
          });
    }

    private void arrived() {
      if (open.decrementAndGet() > 0) {
        return;
      }
      F why = failure;
      if (why == null) {
        answer.succeeded(IntStream.range(0, values.length()).mapToObj(values::get).toList());
      } else {
        answer.failed(why);
      }
    }
  }

  /** Runs an action on each shard, one after the other, and then a task on the last shard. */
  public void onEach(Consumer<Shard> action, Runnable then) {
    onEachFrom(0, action, then);
  }

  /**
   * Runs a task on the last shard, after all tasks that any shard is running or has in its queue
   * now.
   */
  public void afterAll(Runnable then) {
    onEach(shard -> {}, then);
  }

  /** As {@link #afterAll}, but also after the tasks that those tasks hand to another shard. */
  public void afterAllTwice(Runnable then) {
    afterSubmissionsFrom(0, () -> afterAll(then));
  }

  /** Leaves each shard by a task of its own, so that it overtakes no task of that {@link Shard}. */
  private void afterSubmissionsFrom(int index, Runnable then) {
    Shard shard = shards.get(index);
    Runnable next = index + 1 < count() ? () -> afterSubmissionsFrom(index + 1, then) : then;
    shard.execute(() -> shard.execute(next));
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
