package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Logged batches that each insert four new partitions into the table {@code batches}. A restored
 * copy of the table must have all four, or none.
 */
public final class LoggedBatches {
  public static final int ROWS = 4;

  private static final List<ConsistencyLevel> LEVELS =
      List.of(ConsistencyLevel.QUORUM, ConsistencyLevel.LOCAL_ONE, ConsistencyLevel.ONE);

  private final SimulatedCluster cluster;
  private final CqlClient client;
  private final String keyspace;

  /** The nodes whose batch logs a backup may lack, by its number. */
  private final Map<Long, Set<UUID>> unheard = new HashMap<>();

  /** The acknowledged batches of which a quorum has each part. */
  private final Set<Integer> complete = new HashSet<>();

  /** The nodes that have died for good, with their batch logs. */
  private final Set<UUID> dead = new HashSet<>();

  /** The last time at which each node has served, in elapsed nanoseconds. */
  private final Map<UUID, Long> servedAtNanos = new HashMap<>();

  /** The times of the first and the last step in the pause of each backup, by its number. */
  private final Map<Long, Cut> cuts = new HashMap<>();

  /** The cut of a restore lies between these times, in elapsed nanoseconds. */
  public record Cut(long firstNanos, long lastNanos) {
    public static final Cut UNKNOWN = new Cut(0, Long.MAX_VALUE);
  }

  private long lastStepEpoch;
  private int sent;

  public LoggedBatches(SimulatedCluster cluster, String keyspace) {
    this.cluster = cluster;
    this.client = new CqlClient(cluster);
    this.keyspace = keyspace;
  }

  public String creation() {
    return "CREATE TABLE IF NOT EXISTS " + keyspace + ".batches (k int PRIMARY KEY)";
  }

  /** Sends the next batch. {@code then} runs at the end, also after a failure. */
  public void send(SimulatedHost via, Runnable then) {
    int batch = sent / ROWS;
    ConsistencyLevel level = LEVELS.get(batch % LEVELS.size());
    StringJoiner cql = new StringJoiner("; ", "BEGIN BATCH ", "; APPLY BATCH");
    for (int row = 0; row < ROWS; row++) {
      cql.add("INSERT INTO " + keyspace + ".batches (k) VALUES (" + sent++ + ")");
    }
    client.send(
        via,
        cql.toString(),
        QueryParameters.of(level),
        response -> {
          if (!(response instanceof Response.Failure) && level == ConsistencyLevel.QUORUM) {
            complete.add(batch);
          }
          then.run();
        });
  }

  /** Sends the next batch to a random node. */
  public void send() {
    List<SimulatedHost> hosts = cluster.serving();
    if (!hosts.isEmpty()) {
      send(hosts.get(cluster.world().random().nextInt(hosts.size())), () -> {});
    }
  }

  /**
   * Sends some batches when the pause of a backup takes a step, so that they meet its cut. Called
   * after each step of a host.
   *
   * @return whether the pause has taken a step
   */
  public boolean followPause(SimulatedHost host) {
    long now = cluster.world().elapsedNanos();
    if (cluster.serves(host)) {
      servedAtNanos.put(cluster.node(host).core().hostId(), now);
    }
    ClusterMetadata metadata =
        cluster.serves(host) ? cluster.metadata(host) : ClusterMetadata.EMPTY;
    metadata.transitions().forEach(transition -> dead.addAll(transition.dead()));
    RunningBackup backup = metadata.backups().running();
    TransactionPause pause = backup == null ? null : metadata.transactions().pauseOf(backup);
    if (pause == null || pause.stepEpoch() <= lastStepEpoch) {
      return false;
    }
    lastStepEpoch = pause.stepEpoch();
    cuts.merge(pause.backup(), new Cut(now, now), (first, _) -> new Cut(first.firstNanos, now));
    Set<UUID> nodes = unheard.computeIfAbsent(pause.backup(), _ -> new HashSet<>());
    nodes.addAll(pause.absent());
    for (int i = 0; i < 8 && pause.isInForce(); i++) {
      cluster.world().after(cluster.world().random().nextLong(10_000_000), this::send);
    }
    return true;
  }

  public Cut cutOf(KeptBackup backup) {
    return cuts.getOrDefault(backup.number(), Cut.UNKNOWN);
  }

  /** Returns the {@link #halves} that a restore from a backup must not have. */
  public List<List<Integer>> wrongHalves(
      Exports folder, KeptBackup backup, Cut cut, BatchCopies copies, Stream<String> keys)
      throws IOException {
    List<SnapshotManifest> exports = folder.named(backup.name());
    Set<UUID> lacking = new HashSet<>(exports.getFirst().origin().hosts());
    exports.forEach(export -> lacking.remove(export.origin().hostId()));
    lacking.addAll(unheard.getOrDefault(backup.number(), Set.of()));
    if (!backup.request().acceptsGaps()) {
      lacking.clear(); // a complete backup has a log of each batch
    }
    return halves(keys).stream()
        .filter(half -> !mayBePartial(half.getFirst() / ROWS, lacking, cut, copies))
        .toList();
  }

  /**
   * Returns whether a backup lacks the logs of a batch. Two nodes have logged each batch that was
   * sent. If both die for good before the cut, and before a quorum has each part, no node has all
   * parts any more (promise K2c). The loss of other nodes excuses nothing, and neither does that of
   * two copies out of three.
   *
   * @param lacking the nodes whose batch logs the backup lacks
   */
  public boolean mayBePartial(int batch, Set<UUID> lacking, Cut cut, BatchCopies copies) {
    UUID table = Objects.requireNonNull(cluster.metadata().table(keyspace, "batches")).id();
    Map<UUID, Long> loggers = new HashMap<>();
    IntStream.range(batch * ROWS, (batch + 1) * ROWS)
        .forEach(key -> loggers.putAll(copies.loggersOf(table, key)));
    List<UUID> lost =
        loggers.keySet().stream()
            .filter(node ->
                lacking.contains(node) || (!complete.contains(batch) && hasDiedBefore(node, cut)))
            .toList();
    lost.forEach(loggers::remove);
    return lost.size() >= 2 && loggers.values().stream().allMatch(nanos -> nanos >= cut.firstNanos);
  }

  private boolean hasDiedBefore(UUID node, Cut cut) {
    return dead.contains(node) && servedAtNanos.getOrDefault(node, 0L) <= cut.lastNanos;
  }

  /** Returns the keys of each batch of which a table has only a part. */
  public static List<List<Integer>> halves(Stream<String> keys) {
    return keys
        .map(Integer::valueOf)
        .collect(Collectors.groupingBy(key -> key / ROWS, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(batch -> batch.size() < ROWS)
        .toList();
  }
}
