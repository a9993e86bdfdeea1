package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The copies of an auto snapshot of one keyspace that are lost, as the disks show them.
 *
 * @param isIncomplete whether a node of the time of the statement has no intact snapshot
 * @param isDamaged whether one of the snapshots has a damaged file
 * @param hasLeft whether one of these nodes has left, with its late writes
 * @param intact the ranges of each node with an intact snapshot
 * @param replicas the number of replicas at the time of the statement
 * @param leastCopies the number of replicas that a client's quorum has had at least
 */
public record SnapshotGaps(
    boolean isIncomplete,
    boolean isDamaged,
    boolean hasLeft,
    List<List<TokenRange>> intact,
    int replicas,
    int leastCopies) {

  public static SnapshotGaps of(SimulatedCluster cluster, String name) throws IOException {
    List<List<TokenRange>> intact = new ArrayList<>();
    Set<UUID> lacking = new TreeSet<>();
    List<SnapshotManifest> found = new ArrayList<>();
    boolean isDamaged = false;
    for (SimulatedHost host : cluster.dataHosts()) {
      AutoSnapshots snapshots = cluster.node(host).engine().autoSnapshots();
      for (SnapshotManifest manifest : snapshots.asExports().named(name)) {
        found.add(manifest);
        lacking.addAll(manifest.origin().hosts());
        if (hasDamage(snapshots, manifest)) {
          isDamaged = true;
        } else {
          intact.add(manifest.tables().getFirst().owned());
        }
      }
    }
    found.forEach(manifest -> lacking.remove(manifest.origin().hostId()));
    SnapshotManifest.Origin origin = found.getFirst().origin();
    KeyspaceMetadata keyspace =
        SavedSchema.read(origin, null, null).keyspaces().firstEntry().getValue();
    int replicas = Math.min(keyspace.replication().totalFactor(), origin.hosts().size());
    int leastFactor =
        keyspace.replication() instanceof Replication.NetworkTopology topology
            ? Collections.min(topology.factors().values())
            : replicas;
    return new SnapshotGaps(
        isDamaged || !lacking.isEmpty(),
        isDamaged,
        lacking.stream().anyMatch(host -> cluster.metadata().member(host) == null),
        intact,
        replicas,
        leastFactor / 2 + 1);
  }

  private static boolean hasDamage(AutoSnapshots snapshots, SnapshotManifest manifest)
      throws IOException {
    for (SavedTable table : manifest.tables()) {
      for (DataFile file : table.files()) {
        if (snapshots.damageOf(file) != null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether all copies of an acknowledged write may be lost. */
  public boolean mayHaveLost(long token) {
    long copies = intact.stream().filter(owned -> TokenRange.anyContains(owned, token)).count();
    return (isDamaged || hasLeft) && replicas - copies >= leastCopies;
  }
}
