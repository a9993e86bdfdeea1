package io.quorate.node;

import io.quorate.coordinator.write.BatchLog;
import io.quorate.node.access.LoginStart;
import io.quorate.node.clients.Queries;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.state.NodeService;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node, created by {@link Assembly}. Immutable.
 *
 * @param node the parts that administrators see too
 * @param logins null if the node needs no login
 * @param metadataServices start in this order when the node has read its metadata log
 * @param dataServices start in this order when the node serves clients; never on a witness
 */
record NodeParts(
    AdministeredNode node,
    IdentityFile identityFile,
    Queries queries,
    BatchLog batchLog,
    @Nullable LoginStart logins,
    List<NodeService> metadataServices,
    List<NodeService> dataServices) {}
