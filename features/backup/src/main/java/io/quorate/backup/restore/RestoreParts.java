package io.quorate.backup.restore;

import io.quorate.backup.BackupParts;
import io.quorate.backup.undo.Arrival;
import io.quorate.backup.undo.Retention;
import io.quorate.backup.undo.RetiredRows;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import io.quorate.paxos.feature.PaxosFeature;
import java.util.List;

/** The parts with which a node takes part in restores. */
public record RestoreParts(
    LocalImports imports,
    RestoreControl control,
    Retention retention,
    List<NodeService> metadataServices,
    List<NodeService> dataServices)
    implements ServiceGroup {

  public static RestoreParts of(NodeParts core, BackupParts backup) {
    NodeCore node = core.core();
    LocalImports imports =
        new LocalImports(
            core,
            backup.store(),
            () -> {
              core.data().lacking().add(node.hostId(), node.metadata().epoch());
              core.clients().backdatedWrites().addImport();
            });
    Arrival arrival = new Arrival(node, core.data(), PaxosFeature.of(core).serial());
    Retention retention = new Retention(arrival);
    RestoreMember member =
        new RestoreMember(
            new RestoreTask.Services(
                node,
                imports,
                core.repair().tables(),
                backup.archiver(),
                new FolderLease(node, imports, backup.folder()),
                new RetiredRows(arrival, core.ownership().fetches()),
                retention));
    return new RestoreParts(
        imports,
        new RestoreControl(node, member),
        retention,
        List.of(new RestoreLeader(node, core.metadataRing().downtime()), retention),
        List.of(member));
  }
}
