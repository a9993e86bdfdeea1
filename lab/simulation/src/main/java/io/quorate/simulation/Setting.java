package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.config.VoterPolicy;
import io.quorate.simulation.cluster.Chores;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A choice of a run that is no fault: about the cluster, its tables or the clients. */
public enum Setting implements Ingredient {
  /** Without one of the first three settings, a row has three replicas. */
  ONE_REPLICA,
  TWO_REPLICAS,
  FIVE_REPLICAS,
  THREE_RACKS,
  /** Two more nodes in a second data centre have all rows. */
  TWO_DATACENTERS,
  /** The second data centre has three nodes, so a majority of all replicas needs both. */
  EQUAL_DATACENTERS,
  /** One more node in a third data centre has all rows. */
  THREE_DATACENTERS,
  /** Time limits are ten times as long. */
  LONG_TIME_LIMITS,
  /** Keyspaces have NetworkTopologyStrategy, and not SimpleStrategy. */
  NETWORK_TOPOLOGY,
  /** One token a node, so that many changes of ownership do not overlap. */
  SPARSE_RING,
  /** One more node votes, and has no rows. */
  WITNESS,
  /** Nodes have a {@code node_name}, by which new nodes can replace them. */
  NODE_NAMES,
  /** The metadata ring takes a snapshot every 10 to 50 changes. */
  METADATA_SNAPSHOTS,
  /** A silent voter is replaced after 2 to 62 s. */
  IMPATIENT_VOTERS,
  /** Changes of ownership and backups leave out a node that has been down for 1 to 4 s. */
  IMPATIENT_CHANGES,
  /** Files and backups are encrypted. */
  ENCRYPTION,
  /** Commit logs are archived, and the bank is also restored to points in time. */
  LOG_ARCHIVE,
  /** A repair round every 6 s. */
  ROUNDS,
  /** A repair round every second. */
  FAST_ROUNDS,
  /** A repair round every 2 s, and three tokens a node. So a life of many rounds is cheap. */
  CHEAP_ROUNDS,
  /** Hints are kept for a downtime of 4 s. */
  SHORT_HINTS,
  NO_HINTS,
  /** Memtables are flushed after 2 s. */
  YOUNG_MEMTABLES,
  /** Memtables are not flushed because of their age. */
  OLD_MEMTABLES,
  /** Compaction sees a small disk that is 80 % full. It merges early, and in stages. */
  FULL_DISKS,
  /** The tables of queries, views, searches and change feeds have no read repair. */
  NO_READ_REPAIR,
  /** The keyspace of the deleted rows has {@code durable_writes = false}. */
  NO_COMMIT_LOG,
  /** Most values in the table of the deleted rows expire. */
  EXPIRY,
  /**
   * The first node never compacts the deleted rows. Rows and tombstones stay in different files.
   */
  LAZY_NODE,
  /** Two nodes may have damaged files at the same time. */
  DOUBLE_DAMAGE,
  /** Few registers and short pauses, and all their requests at QUORUM. */
  HOT_REGISTERS,
  /** Many clients on few lists. No request may fail. */
  CONTENTION,
  /** One table of the lists is truncated and dropped. */
  ERASURES,
  /** Transactions use only the first data centre. */
  LOCAL_SERIAL,
  /** The tables with change feeds are truncated, and their feeds are switched off and on. */
  INTERRUPTED_FEEDS,

  /** Change feeds keep their entries for 150 s. In a longer run, some consumers sleep as long. */
  SHORT_RETENTION,

  /** A node has two to four shards, and another number after each restart. */
  CHANGING_SHARDS,

  /** Clients go on until the cluster has settled. Otherwise no request helps it to recover. */
  BUSY_HEALING,

  /** A node has 1 to 64 shards, and another number after each restart. */
  MANY_SHARDS,

  /** Clients write to 30 further tables. */
  MANY_TABLES,

  /** The cluster has four more nodes, so that a node has a small share of the rows. */
  MANY_NODES,

  /** Each disk has a bandwidth of its own, from 2 to 3 MB/s. Memtables have 2 MiB. */
  NARROW_DISKS;

  /** The ingredients that the swarm draws apart from the rest of its recipe. */
  static final List<Ingredient> SIZES =
      List.of(
          MANY_SHARDS,
          MANY_TABLES,
          MANY_NODES,
          NARROW_DISKS,
          Workload.BULK,
          Workload.WRITERS,
          Workload.UNDO,
          Fault.HALF_ALIVE);

  static final String REMOTE = "remote";
  static final String THIRD = "third";

  /** Configures a cluster whose nodes have not started. */
  void applyTo(SimulatedCluster cluster, Recipe recipe, Randomness random) {
    List<SimulatedHost> hosts = cluster.hosts();
    switch (this) {
      case THREE_RACKS ->
          hosts.forEach(
              host -> cluster.settings(host).rack = "rack" + (hosts.indexOf(host) % 3 + 1));
      case TWO_DATACENTERS ->
          Stream.generate(cluster::addHost)
              .limit(2)
              .forEach(host -> cluster.setDatacenter(host, REMOTE));
      case EQUAL_DATACENTERS -> cluster.setDatacenter(cluster.addHost(), REMOTE);
      case THREE_DATACENTERS -> cluster.setDatacenter(cluster.addHost(), THIRD);
      case LONG_TIME_LIMITS -> cluster.settings().timeFactor = 10;
      case SPARSE_RING -> cluster.settings().tokensPerNode = 1;
      case NODE_NAMES -> hosts.forEach(cluster::giveName);
      case METADATA_SNAPSHOTS ->
          cluster.settings().metadataSnapshotEntries = 10 + random.nextInt(40);
      case IMPATIENT_VOTERS ->
          cluster.settings().voterPolicy = new VoterPolicy(0, 2_000L + random.nextInt(60_000));
      case IMPATIENT_CHANGES ->
          cluster.settings().ownershipPolicy = new OwnershipPolicy(1_000L << random.nextInt(3), 0);
      case ENCRYPTION -> encrypt(cluster, Base64.getEncoder().encode(random.secretBytes(32)));
      case LOG_ARCHIVE -> cluster.settings().archiveIntervalMillis = 1_000;
      case ROUNDS -> cluster.settings().repairIntervalMillis = 6_000;
      case FAST_ROUNDS -> cluster.settings().repairIntervalMillis = 1_000;
      case CHEAP_ROUNDS -> {
        cluster.settings().repairIntervalMillis = 2_000;
        cluster.settings().tokensPerNode = 3;
      }
      case SHORT_HINTS, NO_HINTS -> {
        cluster.settings().hintWindowMillis = this == SHORT_HINTS ? 4_000 : 1;
        cluster.settings().purgeWaitsForHints = false;
      }
      case YOUNG_MEMTABLES -> cluster.settings().memtableMaxAgeMillis = 2_000;
      case OLD_MEMTABLES -> cluster.settings().memtableMaxAgeMillis = 1_000_000;
      case SHORT_RETENTION ->
          cluster.settings().feedRetentionMillis = FeedConsumer.SHORT_RETENTION_MILLIS;
      case CHANGING_SHARDS ->
          cluster.beforeStart(host -> host.setShardCount(2 + random.nextInt(3)));
      case MANY_SHARDS ->
          cluster.beforeStart(
              host -> host.setShardCount(1 + random.nextInt(4 << (2 * random.nextInt(3)))));
      case NARROW_DISKS -> {
        cluster.settings().memtableBytes = 2 << 20;
        // With pieces of 48 bytes, a scan takes three pages for each row, and each page reads all
        // SSTables. No repair could end in time on these disks.
        cluster.settings().rowSizes = RowSizes.DEFAULT;
        // Streams have the sizes of a real node, too. Each chunk waits 6 ms for the busy disk, and
        // then yields for twelve times as long. Tiny parts and chunks would bring only 30 kB/s.
        cluster.settings().transferSizes = TransferSizes.DEFAULT;
        cluster.beforeStart(host -> host.limitBandwidth(2_000_000L + random.nextInt(1_000_000)));
      }
      // No server could merge large rows on the small disks: their free fifth holds about one
      // memtable, and a backup keeps all that a merge replaces.
      case FULL_DISKS ->
          shrinkDisks(cluster, (recipe.has(Workload.BULK) ? 64L : 4L) << (20 + random.nextInt(3)));
      default -> {} // the run, its workloads and its faults ask for the other settings
    }
  }

  private static void shrinkDisks(SimulatedCluster cluster, long bytes) {
    long usableBytes = EngineOptions.DEFAULT.reservedDiskBytes() + bytes / 5;
    cluster.beforeStart(host -> host.disk().pretendSpace("/tables/", bytes, () -> usableBytes));
  }

  private static void encrypt(SimulatedCluster cluster, byte[] key) {
    cluster.settings().encryptionKeys = new KeySource.InFile(Chores.KEYS);
    cluster.beforeStart(host -> {
      try {
        if (!host.disk().exists(Chores.KEYS)) {
          host.disk().createDirectories(Path.of("/"));
          host.disk().replace(Chores.KEYS, key);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }
}
