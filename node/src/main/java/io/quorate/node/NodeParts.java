package io.quorate.node;

import io.quorate.node.access.AccessParts;
import io.quorate.node.clients.ClientParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.disk.StorageWatch;
import io.quorate.node.identity.IdentityParts;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.metadata.MetadataParts;
import io.quorate.node.ownership.OwnershipParts;
import io.quorate.node.repair.RepairParts;
import io.quorate.node.state.ServiceGroup;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node. Only the classes that observe or run the whole node see all of them.
 *
 * @param features those outside the core, each after those that it uses
 * @param encryption null if it is off
 * @param drain drains the node, and then runs its argument. Called on any thread
 */
public record NodeParts(
    NodeCore core,
    IdentityParts identity,
    MetadataParts metadataRing,
    DataParts data,
    AccessParts access,
    ClientParts clients,
    OwnershipParts ownership,
    RepairParts repair,
    List<NodeFeature> features,
    KeyReloader tlsKeys,
    @Nullable Encryption encryption,
    StorageWatch watch,
    Consumer<Runnable> drain) {

  /** Returns all that has background services, in the order of their start. */
  public List<ServiceGroup> serviceGroups() {
    return Stream.concat(
            Stream.of(identity, metadataRing, data, access, ownership, repair), features.stream())
        .toList();
  }

  /** Returns the features that implement an interface, in their order. */
  public <T> List<T> features(Class<T> kind) {
    return features.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns whether the node has joined the cluster, and serves clients unless it is a witness. */
  public boolean isServing() {
    return core.life().isNormal() && (core.config().isWitness() || clients.cql().isListening());
  }
}
