package io.quorate.node;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.gossip.Membership;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.LoginStart;
import io.quorate.node.admin.Encryption;
import io.quorate.node.canary.Canaries;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.Queries;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.node.metadata.RingEvents;
import io.quorate.node.metadata.VotingRight;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.StreamingFactory;
import io.quorate.node.repair.DamagedRegisters;
import io.quorate.node.repair.DamagedRows;
import io.quorate.node.repair.LackingNodes;
import io.quorate.node.repair.RoundMember;
import io.quorate.node.repair.TableRepairs;
import io.quorate.raft.RaftNode;
import io.quorate.sstable.StorageEngine;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node, created by {@link Assembly}. Immutable.
 *
 * @param self this node as configured, without tokens
 * @param logins null if the node needs no login
 */
record NodeParts(
    NodeIdentity identity,
    IdentityFile identityFile,
    NodeInfo self,
    @Nullable Encryption encryption,
    StorageEngine engine,
    RaftMetadataRing ring,
    RaftNode raft,
    RingEvents ringEvents,
    VotingRight votingRight,
    MetadataRecovery recovery,
    Internode internode,
    Membership membership,
    ClusterClock clock,
    HintedHandoff hints,
    RingCoordinator coordinator,
    LoggedBatches batches,
    @Nullable LoginStart logins,
    AuditLog audit,
    Queries queries,
    Clients clients,
    StreamingFactory streamings,
    Rebuild rebuild,
    Canaries canaries,
    TableRepairs repairs,
    LackingNodes lackingNodes,
    RoundMember rounds,
    DamagedRows damagedRows,
    DamagedRegisters damagedRegisters) {}
