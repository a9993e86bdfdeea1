package io.quorate.backup.restore;

import io.quorate.backup.BackupParts;
import io.quorate.feed.FeedUpkeep;
import io.quorate.node.clients.ClientParts;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.repair.TableRepairs;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import java.util.List;

/** The parts with which a node takes part in restores. */
public record RestoreParts(
    LocalImports imports,
    RestoreControl control,
    List<NodeService> metadataServices,
    List<NodeService> dataServices)
    implements ServiceGroup {

  public static RestoreParts of(
      NodeCore node,
      DataParts data,
      FeedUpkeep feed,
      TableRepairs repairs,
      ClientParts clients,
      BackupParts backup,
      Downtime downtime) {
    LocalImports imports =
        new LocalImports(
            node,
            backup.store(),
            data,
            feed,
            () -> {
              data.lacking().add(node.hostId(), node.metadata().epoch());
              clients.backdatedWrites().addImport();
            });
    RestoreMember member = new RestoreMember(node, imports, repairs, backup.archiver());
    return new RestoreParts(
        imports,
        new RestoreControl(node, member),
        List.of(new RestoreLeader(node, downtime)),
        List.of(member));
  }
}
