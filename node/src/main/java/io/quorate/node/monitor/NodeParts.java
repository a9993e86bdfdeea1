package io.quorate.node.monitor;

import io.quorate.node.access.AccessParts;
import io.quorate.node.backup.BackupParts;
import io.quorate.node.canary.Canaries;
import io.quorate.node.clients.ClientParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.metadata.MetadataParts;
import io.quorate.node.ownership.OwnershipParts;
import io.quorate.node.repair.RepairParts;
import io.quorate.node.restore.RestoreParts;
import io.quorate.node.state.NodeFeature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The features of a node. Only the classes that observe or run the whole node see all of them.
 *
 * @param encryption null if it is off
 */
public record NodeParts(
    NodeCore core,
    MetadataParts metadataRing,
    DataParts data,
    AccessParts access,
    ClientParts clients,
    OwnershipParts ownership,
    RepairParts repair,
    Canaries canaries,
    BackupParts backup,
    RestoreParts restore,
    KeyReloader tlsKeys,
    @Nullable Encryption encryption,
    StorageWatch watch) {

  /** Returns the features with background services, in the order of their start. */
  public List<NodeFeature> features() {
    return List.of(metadataRing, data, access, ownership, repair, canaries, backup, restore);
  }

  /** Returns whether the node has joined the cluster, and serves clients unless it is a witness. */
  public boolean isServing() {
    return core.life().isNormal() && (core.config().isWitness() || clients.server().isListening());
  }
}
