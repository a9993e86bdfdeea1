package io.quorate.backup;

import io.quorate.environment.ObjectStore;
import io.quorate.environment.Throttle;
import io.quorate.node.NodeParts;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.keys.Encryption;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import io.quorate.paxos.feature.PaxosFeature;
import java.util.List;

/**
 * The parts with which a node takes part in backups.
 *
 * @param store encrypts its objects if the node encrypts its files
 */
public record BackupParts(
    ObjectStore store,
    BackupFolder folder,
    BackupControl control,
    LogArchiver archiver,
    List<NodeService> metadataServices)
    implements ServiceGroup {

  public static BackupParts of(NodeParts core) {
    NodeCore node = core.core();
    DataParts data = core.data();
    Encryption encryption = core.encryption();
    Downtime downtime = core.metadataRing().downtime();
    BackupConfig config = node.config().backups();
    ObjectStore store = config.open(Encryption.forData(node.environment(), encryption));
    FolderHeartbeat heartbeat = new FolderHeartbeat(node, store);
    BackupFolder folder = new BackupFolder(store, "", heartbeat);
    Throttle throttle = new Throttle(node.clock(), config.bytesPerSecond());
    node.settings().follow(now -> now.backups().bytesPerSecond(), throttle::limitTo);
    KeptBatches batches = new KeptBatches(data.batches());
    data.batches().use(batches);
    BackupMember member =
        new BackupMember(
            node,
            folder,
            PaxosFeature.of(core).pauses(),
            batches,
            encryption == null ? null : encryption::keys,
            throttle);
    LogArchiver archiver = new LogArchiver(node, folder, data.clock()::offsetMicros);
    node.ring().onChange(node.engine().archive()::noteChange);
    BackupSweeper sweeper = new BackupSweeper(node, folder);
    return new BackupParts(
        store,
        folder,
        new BackupControl(node, folder, member, sweeper, throttle),
        archiver,
        List.of(heartbeat, archiver, member, sweeper, new BackupLeader(node, downtime)));
  }
}
