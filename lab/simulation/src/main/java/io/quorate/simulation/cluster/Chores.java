package io.quorate.simulation.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.RunningNode;
import io.quorate.node.core.SnapshotContents;
import io.quorate.node.keys.Encryption;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Commands of an operator that delete something at one node. Each method runs the simulation until
 * its commands have ended. None of them may harm a row.
 */
public final class Chores {
  /** The file with the master keys of an encrypted node. */
  public static final Path KEYS = Path.of("/keys");

  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final SimulatedCluster cluster;
  private final SimulatedHost host;
  private final RunningNode node;

  /** The host must serve. */
  public Chores(SimulatedCluster cluster, SimulatedHost host) {
    this.cluster = cluster;
    this.host = host;
    this.node = cluster.node(host);
  }

  /** Takes snapshots that end in all three ways: by age, in a series, and by command. */
  public void takeAndDeleteSnapshots(String keyspace) {
    cluster.story().tell(host.name() + " takes and deletes snapshots");
    Snapshots snapshots = node.engine().snapshots();
    SnapshotContents contents =
        SnapshotContents.of(
            cluster.metadata(host), node.core().hostId(), "simulated", keyspace, null);
    for (String name : List.of("first", "second", "expiring")) {
      boolean expires = name.equals("expiring");
      Snapshots.Request request =
          new Snapshots.Request(
              name,
              expires ? "" : "series",
              expires ? 0 : 1,
              expires ? 1_000 : 0,
              contents.origin(),
              contents.tables());
      complete(answer -> snapshots.create(request, answer.from(_ -> true)));
    }
    complete(answer -> snapshots.clear("second", answer.from(_ -> true)));
    // A node that is paused deletes the expired snapshot only afterwards.
    long deadlineNanos = cluster.world().nowNanos() + LIMIT_NANOS;
    List<Snapshots.Listed> left;
    do {
      cluster.world().runFor(TimeUnit.SECONDS.toNanos(3));
      left = this.<List<Snapshots.Listed>>complete(snapshots::list);
    } while (!left.isEmpty() && cluster.world().nowNanos() < deadlineNanos);
    if (!left.isEmpty()) {
      cluster.story().violate("a snapshot is not deleted: " + left.getFirst().name());
    }
  }

  /** Gives an encrypted node a new master key, and removes the old one. */
  public void replaceMasterKey(Randomness random) {
    Encryption encryption = node.parts().encryption();
    if (encryption == null) {
      return;
    }
    cluster.story().tell(host.name() + " replaces its master key");
    String key = Base64.getEncoder().encodeToString(random.secretBytes(32));
    try {
      rotate(encryption, new String(host.disk().readAll(KEYS), ISO_8859_1) + "\n" + key);
      rotate(encryption, key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void rotate(Encryption encryption, String keys) throws IOException {
    host.disk().replace(KEYS, keys.getBytes(ISO_8859_1));
    StorageTask task = new StorageTask(StorageTask.Kind.KEY_ROTATION, "keys");
    this.<Integer>complete(answer ->
        cluster
            .environment(host)
            .background()
            .pool()
            .execute(() -> {
              try {
                answer.succeeded(
                    encryption.rotate(Path.of("/backups"), node.core().hostId(), Set.of(), task));
              } catch (IOException e) {
                answer.failed(e);
              }
            }));
  }

  /** Deletes all hints, as {@code nodetool truncatehints} does. */
  public void truncateHints() {
    cluster.story().tell(host.name() + " deletes its hints");
    this.<Long>complete(answer ->
        cluster.execute(host, () -> node.parts().data().hints().truncate(null, answer::succeeded)));
  }

  private <T> T complete(Consumer<Callback<T, IOException>> command) {
    T result =
        cluster.result(
            LIMIT_NANOS, then -> command.accept(Callback.of(then, cluster.story()::violate)));
    return Objects.requireNonNull(result, () -> "a command does not succeed at " + host.name());
  }
}
