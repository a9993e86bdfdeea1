package io.quorate.node.config;

import io.quorate.environment.Endpoint;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.maintenance.CompactionOptions;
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
 * @param listenAddress address to listen on, for nodes, clients and administration
 * @param broadcastAddress address under which other nodes reach this node
 * @param broadcastRpcAddress address under which clients reach this node; may be a host name, which
 *     the node looks up when it starts
 * @param seeds nodes that are contacted at start to find the cluster; empty for a node that is a
 *     cluster of its own ({@link #isAlone})
 * @param metadataVoters internode endpoints of the nodes that form the metadata ring; the same on
 *     all nodes of the cluster
 * @param metadataSnapshotEntries number of metadata changes between two snapshots; a tenth of them
 *     is kept after a snapshot, for members that are slightly behind
 * @param isWitness true if it votes in the metadata ring and stores no rows
 * @param shards number of event loops; each owns a share of the tokens
 * @param commitLogSync when writes are acknowledged
 * @param commitLogArchiveMillis time between two uploads of the commit log; 0 if it is not archived
 * @param commitLogSegmentBytes size of a file of the commit log; limits mutations to half of it
 * @param commitLogBytes size of the commit log above which memtables are flushed
 * @param memtableMaxAgeMillis age at which memtables are flushed, so that old segments can be
 *     deleted
 * @param rowSizes the sizes at which rows are split; not a setting, but small in simulations
 * @param transferSizes the sizes by which streaming divides its work; no setting either
 * @param slowQueryMillis duration from which requests are logged as slow; 0 for none
 * @param canaryIntervalMillis pause between two rows that test the cluster; 0 for none
 * @param repairIntervalMillis pause between two repair rounds, which make the replicas equal
 * @param feedRetentionMillis the least time for which the change feed keeps its entries
 * @param autoSnapshotMillis the time for which truncated and dropped rows are kept; 0 for none
 * @param streamBytesPerSecond rate limit of the node for streaming and repair together; 0 for none
 * @param backups the only place for exports and imports of snapshots
 * @param adminHostNames accepted host names of the admin server; addresses are always accepted
 * @param replaceNode host ID or address of a dead node that this node replaces; null for none
 * @param replaceAcceptsDataLoss whether rows may be lost whose only replica was that node
 * @param nodeName a name that outlives the disk and the address of this node; empty for none
 * @param hintBytesPerSecond rate limit for the delivery of hints to each node; 0 for none
 * @param hintBytes disk space for the hints of all nodes
 * @param source the file that these values come from, for {@link NodeSettings}
 */
public record NodeConfig(
    String clusterName,
    Path dataDirectory,
    String listenAddress,
    String broadcastAddress,
    int broadcastPort,
    String broadcastRpcAddress,
    int broadcastRpcPort,
    int internodePort,
    int nativeTransportPort,
    int adminPort,
    String datacenter,
    String rack,
    List<Endpoint> seeds,
    List<Endpoint> metadataVoters,
    VoterPolicy voterPolicy,
    int metadataSnapshotEntries,
    boolean isWitness,
    int numTokens,
    int shards,
    SyncMode commitLogSync,
    long commitLogSyncPeriodMillis,
    int commitLogSegmentBytes,
    long commitLogBytes,
    long commitLogArchiveMillis,
    long memtableBytes,
    long memtableMaxAgeMillis,
    long blockCacheBytes,
    RowSizes rowSizes,
    TransferSizes transferSizes,
    CompactionOptions compaction,
    RequestLimits requestLimits,
    long readTimeoutMillis,
    long rangeTimeoutMillis,
    long writeTimeoutMillis,
    long metadataTimeoutMillis,
    long slowQueryMillis,
    long canaryIntervalMillis,
    long hintWindowMillis,
    long hintGraceMillis,
    long repairIntervalMillis,
    long feedRetentionMillis,
    long autoSnapshotMillis,
    long streamBytesPerSecond,
    BackupConfig backups,
    Set<String> adminHostNames,
    @Nullable String replaceNode,
    boolean replaceAcceptsDataLoss,
    String nodeName,
    OwnershipPolicy ownershipPolicy,
    SecurityConfig security,
    long hintBytesPerSecond,
    long hintBytes,
    Diagnostics diagnostics,
    ConfigSource source) {

  /** Returns whether this node is a cluster of its own, and opens no port for other nodes. */
  public boolean isAlone() {
    return seeds.isEmpty();
  }

  public Endpoint internode() {
    return new Endpoint(broadcastAddress, broadcastPort);
  }

  public Endpoint nativeTransport() {
    return new Endpoint(broadcastRpcAddress, broadcastRpcPort);
  }
}
