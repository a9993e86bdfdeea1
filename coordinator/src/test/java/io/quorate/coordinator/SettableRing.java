package io.quorate.coordinator;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.rules.MetadataRules;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/** The metadata ring as one node sees it. The test decides when the node learns of changes. */
public final class SettableRing implements MetadataRing {
  private record Waiter(long epoch, long deadlineNanos, Shard shard, Runnable then) {}

  private final Environment environment;
  private final List<Waiter> waiters = new ArrayList<>();
  private final List<Consumer<ClusterMetadata>> listeners = new ArrayList<>();
  private ClusterMetadata metadata;
  public boolean hasMajority = true;

  public SettableRing(Environment environment, ClusterMetadata metadata) {
    this.environment = environment;
    this.metadata = withMarks(metadata);
  }

  /** Marks all tables in the same epoch, because this ring takes no proposals. */
  private static ClusterMetadata withMarks(ClusterMetadata plain) {
    SortedSet<UUID> tables = new TreeSet<>();
    plain.keyspaces().forEach(it -> it.tables().values().forEach(table -> tables.add(table.id())));
    ClusterMetadata before = plain.at(plain.epoch() - 1, _ -> {});
    return !tables.isEmpty()
            && MetadataRules.apply(before, new MetadataChange.MarkTables(tables))
                instanceof ChangeOutcome.Applied(ClusterMetadata marked)
        ? plain.at(plain.epoch(), draft -> draft.repairRounds = marked.repairRounds())
        : plain;
  }

  public void adopt(ClusterMetadata newer) {
    metadata = withMarks(newer);
    listeners.forEach(listener -> listener.accept(newer));
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.epoch <= newer.epoch()) {
        waiters.remove(waiter);
        if (environment.clock().nanos() < waiter.deadlineNanos) {
          waiter.shard.execute(waiter.then);
        }
      }
    }
  }

  @Override
  public ClusterMetadata metadata() {
    return metadata;
  }

  @Override
  public void whenApplied(long epoch, long deadlineNanos, Runnable then) {
    if (metadata.epoch() >= epoch) {
      then.run();
    } else {
      waiters.add(new Waiter(epoch, deadlineNanos, environment.shards().currentOrFirst(), then));
    }
  }

  @Override
  public void whenDurable(Runnable then) {
    then.run();
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer) {
    throw new UnsupportedOperationException("a test changes the metadata by itself");
  }

  @Override
  public RequestFailure unavailable(String message) {
    return RequestFailure.metadataUnavailable(message, 1, 0);
  }

  @Override
  public void catchUp(long deadlineNanos, Runnable done, Consumer<String> failed) {
    if (hasMajority) {
      done.run();
    } else {
      failed.accept("the metadata ring has no majority");
    }
  }

  @Override
  public void onMetadata(Consumer<ClusterMetadata> onNewer) {
    listeners.add(onNewer);
  }
}
