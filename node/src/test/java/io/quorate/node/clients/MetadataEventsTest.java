package io.quorate.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.protocol.Response;
import io.quorate.protocol.Response.StatusEvent.Status;
import io.quorate.protocol.Response.TopologyEvent.Membership;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, clients connect to wrong addresses, or an event waits for a DNS server. */
class MetadataEventsTest {
  private static ClusterMetadata with(ClusterMetadata metadata, int host, String address) {
    return with(metadata, host, address, address);
  }

  /** Changes the address for clients. Other nodes reach the node by its name. */
  private static ClusterMetadata withClients(ClusterMetadata metadata, int host, String address) {
    return with(metadata, host, "node" + host, address);
  }

  private static ClusterMetadata with(
      ClusterMetadata metadata, int host, String internodeHost, String address) {
    Endpoint clients = new Endpoint(address, 9042);
    Endpoint internode = new Endpoint(internodeHost, 7000);
    NodeInfo node =
        new NodeInfo(
            new UUID(0, host), internode, clients, "dc1", "r1", "version", List.of((long) host));
    return ((ChangeOutcome.Applied)
            MetadataRules.apply(metadata, new MetadataChange.RegisterNode(node)))
        .metadata();
  }

  private static Response.Event event(Membership change, String address) {
    return new Response.TopologyEvent(change, new InetSocketAddress(address, 9042));
  }

  private static List<Response.Event> between(ClusterMetadata old, ClusterMetadata now) {
    return MetadataEvents.between(old, now, ClientAddresses.BROADCAST, _ -> true);
  }

  private static Response.Event up(String address) {
    return new Response.StatusEvent(Status.UP, new InetSocketAddress(address, 9042));
  }

  /** Otherwise drivers keep the old address, and never connect to the new one. */
  @Test
  void aNodeWithANewAddressIsReportedAsRemovedAndNew() {
    ClusterMetadata old = with(with(ClusterMetadata.EMPTY, 1, "10.0.0.1"), 2, "10.0.0.2");
    assertThat(between(old, with(old, 2, "10.0.0.3")))
        .containsExactly(
            event(Membership.REMOVED_NODE, "10.0.0.2"),
            event(Membership.NEW_NODE, "10.0.0.3"),
            up("10.0.0.3"));
  }

  /** Drivers may keep only the last event of an address, and it has to be about the new owner. */
  @Test
  void anAddressThatAnotherNodeTakesOverIsNotRemovedLast() {
    ClusterMetadata old = with(with(ClusterMetadata.EMPTY, 1, "10.0.0.1"), 2, "10.0.0.2");
    ClusterMetadata now = with(with(old, 2, "10.0.0.3"), 1, "10.0.0.2");
    assertThat(between(old, now))
        .containsExactly(
            event(Membership.REMOVED_NODE, "10.0.0.1"),
            event(Membership.REMOVED_NODE, "10.0.0.2"),
            event(Membership.NEW_NODE, "10.0.0.2"),
            up("10.0.0.2"),
            event(Membership.NEW_NODE, "10.0.0.3"),
            up("10.0.0.3"));
  }

  /** Node 2 is down when node 1 gets its address, and returns with a new one. */
  @Test
  void aNodeThatHasLostItsAddressDoesNotRemoveTheNextOwner() {
    ClusterMetadata old = with(with(ClusterMetadata.EMPTY, 1, "10.0.0.1"), 2, "10.0.0.2");
    ClusterMetadata taken = withClients(old, 1, "10.0.0.2");
    assertThat(between(old, taken))
        .containsExactly(
            event(Membership.REMOVED_NODE, "10.0.0.1"),
            event(Membership.REMOVED_NODE, "10.0.0.2"),
            event(Membership.NEW_NODE, "10.0.0.2"),
            up("10.0.0.2"));
    assertThat(between(taken, withClients(taken, 2, "10.0.0.3")))
        .containsExactly(event(Membership.NEW_NODE, "10.0.0.3"), up("10.0.0.3"));
  }

  /** A container gets another address, and keeps its port on the host. */
  @Test
  void onlyTheClientsWhoseAddressHasChangedGetEvents() {
    ClusterMetadata old = with(ClusterMetadata.EMPTY, 1, "10.0.0.1", "127.0.0.1");
    ClusterMetadata now = with(old, 1, "10.0.0.3", "127.0.0.1");
    assertThat(between(old, now)).isEmpty();
    assertThat(MetadataEvents.between(old, now, ClientAddresses.internal(9042), _ -> true))
        .containsExactly(
            event(Membership.REMOVED_NODE, "10.0.0.1"),
            event(Membership.NEW_NODE, "10.0.0.3"),
            up("10.0.0.3"));
  }

  @Test
  void onlyLiteralAddressesAreSentToClients() {
    assertThat(MetadataEvents.address(new Endpoint("node7.example", 9042))).isNull();
    assertThat(MetadataEvents.address(new Endpoint("10.0.0.7", 9042)))
        .isEqualTo(new InetSocketAddress("10.0.0.7", 9042));
    assertThat(MetadataEvents.address(new Endpoint("localhost", 9042)))
        .isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9042));
  }
}
