package io.quorate.node;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.environment.Environment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.access.AccessParts;
import io.quorate.node.clients.ClientParts;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.disk.StorageWatch;
import io.quorate.node.identity.IdentityParts;
import io.quorate.node.identity.MarkFile;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.metadata.MetadataParts;
import io.quorate.node.metadata.RingEvents;
import io.quorate.node.ownership.Joining;
import io.quorate.node.ownership.OutdatedRows;
import io.quorate.node.ownership.OwnershipParts;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.repair.ClosedRound;
import io.quorate.node.repair.RepairParts;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.StorageEngine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the parts of a node, each after those that it uses, and then lets the features build
 * theirs. Starts nothing: {@link RunningNode} starts and stops the parts.
 */
final class Assembly {
  private static final long RESERVED_DISK_BYTES = 64L << 20;

  /**
   * The results of the first phase of a start, in which the node reads its disk.
   *
   * @param self this node without its tokens
   * @param superuserPassword the configured password for the first superuser; null for none
   * @param encryption null if it is off
   * @param lastRound the last repair round that this node has closed
   * @param isNew whether the node had no storage before this start
   */
  record Opened(
      NodeInfo self,
      long generation,
      IdentityFile identityFile,
      MarkFile marks,
      @Nullable String superuserPassword,
      KeyReloader tlsKeys,
      @Nullable Encryption encryption,
      StorageEngine engine,
      CheckedClock clock,
      PurgeHorizon purgeHorizon,
      StorageWatch watch,
      Tasks tasks,
      ClosedRound lastRound,
      boolean isNew) {}

  /** The events of the parts that change the state of the whole node. Called on the first shard. */
  interface Events extends Transitions.Owner, Joining.Listener {
    void metadataLogRead();

    /** This node's member of the metadata ring has stopped until the next start. */
    void ringFailed(Throwable cause);

    /** An operator asks for a drain. Unlike the other methods, this is called on any thread. */
    void drain(Runnable done);
  }

  private Assembly() {}

  /** Returns the options of the storage engine. */
  static EngineOptions engineOptions(NodeConfig config) {
    return new EngineOptions(
        config.commitLog().sync(),
        config.commitLog().syncPeriodMillis(),
        config.commitLog().segmentBytes(),
        config.commitLog().totalBytes(),
        config.storage().memtableBytes(),
        config.storage().memtableMaxAgeMillis(),
        config.storage().blockCacheBytes(),
        RESERVED_DISK_BYTES,
        ReadEffort.DEFAULT,
        config
            .storage()
            .rowSizes()
            .within(
                config.commitLog().segmentBytes() / 2, config.requestLimits().memoryBytes() / 4));
  }

  static NodeParts make(
      Environment environment,
      NodeConfig config,
      Lifecycle life,
      Opened opened,
      List<NodeFeature> features,
      Events events) {
    NodeCore core =
        NodeCore.of(
            environment,
            opened.clock(),
            config,
            life,
            opened.self(),
            opened.generation(),
            opened.engine(),
            opened.tasks());
    core.ring().onMetadata(newer -> follow(opened.purgeHorizon(), core, newer));
    Environment files = Encryption.forData(environment, opened.encryption());

    // The two rings
    RingEvents ringEvents = new RingEvents(events::metadataLogRead, events::ringFailed);
    IdentityParts identity =
        IdentityParts.of(core, opened.marks(), opened.isNew(), events::refused);
    MetadataParts metadata =
        MetadataParts.of(core, files, opened.identityFile(), identity.clusters(), ringEvents);
    OutdatedRows outdatedRows = new OutdatedRows(core, opened.isNew());
    DataParts data = DataParts.of(core, files, outdatedRows);

    // Clients
    AccessParts access = AccessParts.of(core, opened.superuserPassword());
    LocalActivity activity = new LocalActivity(core, data.hints());
    ClientParts clients = ClientParts.of(core, data, access, activity);
    activity.show(clients.cql());
    core.membership().addListener(new PeerEvents(core, data, clients.server()));

    // Background work
    Downtime downtime = metadata.downtime();
    core.engine()
        .pacer()
        .watch(() -> data.coordinator().requests() + core.internode().awaitedRequests());
    OwnershipParts ownership = OwnershipParts.of(core, data, downtime, outdatedRows, events);
    RepairParts repair =
        RepairParts.of(
            core,
            data,
            downtime,
            ownership.fetches(),
            opened.lastRound(),
            opened.purgeHorizon().future(),
            features);
    NodeParts parts =
        new NodeParts(
            core,
            identity,
            metadata,
            data,
            access,
            clients,
            ownership,
            repair,
            features,
            opened.tlsKeys(),
            opened.encryption(),
            opened.watch(),
            events::drain);
    features.forEach(feature -> feature.build(parts));
    return parts;
  }

  private static void follow(PurgeHorizon horizon, NodeCore core, ClusterMetadata newer) {
    horizon.metadataChanged(newer);
    long fence = newer.repairRounds().fence();
    if (horizon.awaitsStorageOf(fence)) {
      core.ring().whenDurable(() -> core.afterEarlierWrites(() -> horizon.fenceStored(fence)));
    }
  }
}
