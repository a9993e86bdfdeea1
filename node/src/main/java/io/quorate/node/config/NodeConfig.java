package io.quorate.node.config;

import io.quorate.environment.Endpoint;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node. Durations are in milliseconds, sizes in bytes.
 *
 * @param dataDirectory contains all data of this node
 * @param isWitness true if it votes in the metadata ring and stores no rows
 * @param shards number of event loops; each owns a share of the tokens
 * @param seeds nodes that are contacted at start to find the cluster; empty for a node that is a
 *     cluster of its own ({@link #isAlone})
 * @param backups the only place for exports and imports of snapshots
 * @param source the file that these values come from, for {@link NodeSettings}
 */
public record NodeConfig(
    String clusterName,
    Path dataDirectory,
    String datacenter,
    String rack,
    boolean isWitness,
    int shards,
    List<Endpoint> seeds,
    Addresses addresses,
    MetadataRing metadataRing,
    Joining joining,
    OwnershipPolicy ownershipPolicy,
    CommitLog commitLog,
    Storage storage,
    CompactionOptions compaction,
    RequestLimits requestLimits,
    RequestTimeouts timeouts,
    Hints hints,
    Repair repair,
    BackupConfig backups,
    SecurityConfig security,
    Monitoring monitoring,
    Diagnostics diagnostics,
    ConfigSource source) {
  public static final String DEFAULT_CLUSTER_NAME = "quorate";

  /**
   * The addresses at which this node listens, and those under which others reach it.
   *
   * @param listen address to listen on, for nodes, clients and administration
   * @param externalTransportPort the port to which {@code broadcastRpc} is forwarded, if the
   *     clients of the other port are in the network of the nodes; 0 for none
   * @param broadcast address under which other nodes reach this node
   * @param broadcastRpc address under which clients reach this node; may be a host name, which the
   *     node looks up when it starts
   * @param adminHostNames accepted host names of the admin server; addresses are always accepted
   */
  public record Addresses(
      String listen,
      int internodePort,
      int nativeTransportPort,
      int externalTransportPort,
      int adminPort,
      String broadcast,
      int broadcastPort,
      String broadcastRpc,
      int broadcastRpcPort,
      Set<String> adminHostNames) {}

  /**
   * The settings of the metadata ring.
   *
   * @param voters internode endpoints of the nodes that form the metadata ring; the same on all
   *     nodes of the cluster
   * @param foundingDelayMillis time for which they listen for an existing cluster first
   * @param permitFile they form a cluster only if this file exists; null if they need none
   * @param snapshotEntries number of metadata changes between two snapshots; a tenth of them is
   *     kept after a snapshot, for members that are slightly behind
   */
  public record MetadataRing(
      List<Endpoint> voters,
      long foundingDelayMillis,
      @Nullable Path permitFile,
      VoterPolicy voterPolicy,
      int snapshotEntries) {}

  /**
   * The place that this node asks for when it joins.
   *
   * @param nodeName a name that outlives the disk and the address of this node; empty for none
   * @param replaceNode host ID or address of a dead node that this node replaces; null for none
   * @param replaceAcceptsDataLoss whether rows may be lost whose only replica was that node
   */
  public record Joining(
      int numTokens,
      String nodeName,
      @Nullable String replaceNode,
      boolean replaceAcceptsDataLoss) {}

  /**
   * The settings of the commit log.
   *
   * @param sync when writes are acknowledged
   * @param segmentBytes size of a file of the commit log; limits mutations to half of it
   * @param totalBytes size of the commit log above which memtables are flushed
   * @param archiveMillis time between two uploads of the commit log; 0 if it is not archived
   */
  public record CommitLog(
      SyncMode sync,
      long syncPeriodMillis,
      int segmentBytes,
      long totalBytes,
      long archiveMillis) {}

  /**
   * The memory of the storage engine, and the times for which it keeps old data.
   *
   * @param memtableMaxAgeMillis age at which memtables are flushed, so that old segments can be
   *     deleted
   * @param rowSizes the sizes at which rows are split; not a setting, but small in simulations
   * @param feedRetentionMillis the least time for which the change feed keeps its entries
   * @param autoSnapshotMillis the time for which truncated and dropped rows are kept; 0 for none
   */
  public record Storage(
      long memtableBytes,
      long memtableMaxAgeMillis,
      long blockCacheBytes,
      RowSizes rowSizes,
      long feedRetentionMillis,
      long autoSnapshotMillis) {}

  /** The times for which a coordinator waits, by the kind of request. */
  public record RequestTimeouts(
      long readMillis, long rangeMillis, long writeMillis, long metadataMillis) {}

  /**
   * The settings of hinted handoff.
   *
   * @param holdsPurge whether all ranges keep their tombstones for undelivered hints and batches
   * @param bytesPerSecond rate limit for the delivery of hints to each node; 0 for none
   * @param maxBytes disk space for the hints of all nodes
   */
  public record Hints(long windowMillis, boolean holdsPurge, long bytesPerSecond, long maxBytes) {}

  /**
   * The settings of repair and of streaming.
   *
   * @param intervalMillis pause between two repair rounds, which make the replicas equal
   * @param streamBytesPerSecond rate limit of the node for streaming and repair together; 0 for
   *     none
   * @param transferSizes the sizes by which streaming divides its work; not a setting, but small in
   *     simulations
   * @param hasDefaultGrace not a setting, but false in most simulations, which cannot last ten
   *     days. Only the tables that name {@code gc_grace_seconds} then keep their tombstones for it
   */
  public record Repair(
      long intervalMillis,
      long streamBytesPerSecond,
      TransferSizes transferSizes,
      boolean hasDefaultGrace) {}

  /**
   * The checks that a node makes of itself.
   *
   * @param slowQueryMillis duration from which requests are logged as slow; 0 for none
   * @param canaryIntervalMillis pause between two rows that test the cluster; 0 for none
   */
  public record Monitoring(long slowQueryMillis, long canaryIntervalMillis) {}

  /** Returns whether this node is a cluster of its own, and opens no port for other nodes. */
  public boolean isAlone() {
    return seeds.isEmpty();
  }

  public Endpoint internode() {
    return new Endpoint(addresses.broadcast, addresses.broadcastPort);
  }

  public Endpoint nativeTransport() {
    return new Endpoint(addresses.broadcastRpc, addresses.broadcastRpcPort);
  }
}
