package io.quorate.simulation.cluster;

import io.quorate.environment.Endpoint;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.hintedhandoff.HintConfig;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.AuditSettings;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.config.ConfigSource;
import io.quorate.node.config.Diagnostics;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.config.SecurityConfig;
import io.quorate.node.config.VoterPolicy;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.StrongCompression;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the nodes of a {@link SimulatedCluster} share. A node reads them when it
 * starts, so a change concerns only the nodes that start afterwards. Most are keys of {@code
 * quorate.yaml}.
 */
public final class SimulatedSettings {
  private static final long BYTES = 4 << 20;

  /** Small, because a start reads whole segments. */
  private static final int COMMIT_LOG_SEGMENT_BYTES = 256 << 10;

  public String clusterName = "simulated";
  public int tokensPerNode = 8;
  public VoterPolicy voterPolicy = VoterPolicy.DEFAULT;

  /** The time for which the cluster waits for nodes that are down. */
  public OwnershipPolicy ownershipPolicy = OwnershipPolicy.DEFAULT;

  /** The number of metadata changes between two snapshots. */
  public int metadataSnapshotEntries = 10_000;

  /** If this is set, nodes form a cluster only with a permit. */
  public @Nullable Path permitFile;

  /** If true, the first voters are the only seeds of all nodes. */
  public boolean areVotersTheSeeds;

  /** If true, a replacement gives up the rows that had a single replica. */
  public boolean replaceAcceptsDataLoss = true;

  /** Multiplies the time limits of requests, of clients and of checks. */
  public int timeFactor = 1;

  public long memtableBytes = BYTES;

  /** Short, so that flushes happen during the faults of a simulated minute. */
  public long memtableMaxAgeMillis = 10_000;

  public RowSizes rowSizes;
  public TransferSizes transferSizes;
  private final StrongCompression strongCompression;

  public long hintWindowMillis = TimeUnit.HOURS.toMillis(3);
  public long maxHintBytes = HintConfig.DEFAULT.maxBytes();
  public boolean purgeWaitsForHints = true;

  /** 0 means no limit. */
  public long hintBytesPerSecond;

  /** If true, tables keep their tombstones for ten days by default, as on real nodes. */
  public boolean hasDefaultGrace;

  public long repairIntervalMillis = TimeUnit.HOURS.toMillis(1);
  public long feedRetentionMillis = TimeUnit.HOURS.toMillis(24);
  public BackupConfig backups = new BackupConfig(Path.of("/backups"), null, 0);

  /** 0 if commit logs are not archived. */
  public long archiveIntervalMillis;

  /** 0 if the nodes do not test the cluster with rows of their own. */
  public long canaryIntervalMillis;

  public double staleReadProbability = Diagnostics.DEFAULT.staleReadProbability();
  public boolean requiresLogins;
  public AuditSettings audit = AuditSettings.OFF;

  /** Null for no encryption. */
  public @Nullable KeySource encryptionKeys;

  /** The settings in which the nodes differ. */
  public static final class OfHost {
    public String rack = "rack1";

    /** The port at which the other nodes reach this one. */
    public int internodePort = 7000;

    /** The cluster version that the node knows. A lower one stands for an earlier release. */
    public int clusterVersion = ClusterVersion.LATEST;

    /** A witness is a voter without rows. */
    public boolean isWitness;

    /** If true, the node is a cluster of its own. */
    public boolean isAlone;

    String datacenter = "datacenter1";
    String nodeName = "";
    @Nullable String replacedNode;

    /** Null for the first voters of the cluster. */
    @Nullable List<Endpoint> voters;

    /** Null if the cluster chooses the seeds. */
    @Nullable List<Endpoint> seeds;
  }

  SimulatedSettings(long seed) {
    // The last digit of a seed may choose the faults, so it must not fix these sizes too.
    long variant = seed + seed / 10;
    // With half of the seeds, a row of a few cells is stored in pieces and read in parts.
    rowSizes = variant % 2 == 0 ? RowSizes.DEFAULT : new RowSizes(48, 24, 64, 1 << 20);
    // With most seeds, even a few rows are streamed as files, in several parts and chunks.
    transferSizes =
        variant % 5 == 0 ? TransferSizes.DEFAULT : new TransferSizes(0, 64 << 10, 100, 2 << 10);
    // With a third of the seeds, even a few rows get strong compression and a dictionary.
    strongCompression = variant % 3 == 0 ? StrongCompression.EAGER : StrongCompression.DEFAULT;
  }

  /**
   * Returns the configuration of a node.
   *
   * @param isImpostor true for a node without a name, which replaces no other node
   */
  NodeConfig config(
      OfHost own,
      boolean isImpostor,
      int shards,
      NodeConfig.Addresses addresses,
      List<Endpoint> seeds,
      List<Endpoint> firstVoters) {
    AccessConfig open = SecurityConfig.OPEN.access();
    return new NodeConfig(
        clusterName,
        Path.of("/data"),
        own.datacenter,
        own.rack,
        own.isWitness,
        shards,
        own.isAlone ? List.of() : Objects.requireNonNullElse(own.seeds, seeds),
        addresses,
        new NodeConfig.MetadataRing(
            Objects.requireNonNullElse(own.voters, firstVoters),
            /* foundingDelayMillis= */ 2_000,
            permitFile,
            voterPolicy,
            metadataSnapshotEntries),
        new NodeConfig.Joining(
            tokensPerNode,
            isImpostor ? "" : own.nodeName,
            isImpostor ? null : own.replacedNode,
            replaceAcceptsDataLoss),
        ownershipPolicy,
        new NodeConfig.CommitLog(
            SyncMode.GROUP,
            /* syncPeriodMillis= */ 1_000,
            COMMIT_LOG_SEGMENT_BYTES,
            EngineOptions.DEFAULT.commitLogBytes(),
            archiveIntervalMillis),
        new NodeConfig.Storage(
            memtableBytes,
            memtableMaxAgeMillis,
            BYTES,
            rowSizes,
            feedRetentionMillis,
            TimeUnit.HOURS.toMillis(24)),
        CompactionOptions.DEFAULT.with(strongCompression).withThreads(Math.max(1, shards / 2)),
        new Machine(4 * BYTES, 8 * BYTES, shards).requestLimits(shards),
        new NodeConfig.RequestTimeouts(
            /* readMillis= */ 2_000L * timeFactor,
            /* rangeMillis= */ 4_000L * timeFactor,
            /* writeMillis= */ 1_000L * timeFactor,
            /* metadataMillis= */ 5_000L * timeFactor),
        new NodeConfig.Hints(
            hintWindowMillis, purgeWaitsForHints, hintBytesPerSecond, maxHintBytes),
        new NodeConfig.Repair(
            repairIntervalMillis, /* streamBytesPerSecond= */ 0, transferSizes, hasDefaultGrace),
        backups,
        new SecurityConfig(
            new AccessConfig(
                !requiresLogins, null, audit, open.queryEditor(), open.minPasswordLength()),
            SecurityConfig.OPEN.tls(),
            encryptionKeys),
        new NodeConfig.Monitoring(/* slowQueryMillis= */ 0, canaryIntervalMillis),
        new Diagnostics(0, staleReadProbability, Diagnostics.DEFAULT.logLevels()),
        ConfigSource.NONE);
  }
}
