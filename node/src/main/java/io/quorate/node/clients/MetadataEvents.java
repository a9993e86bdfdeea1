package io.quorate.node.clients;

import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.SchemaDiff;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.Response;
import io.quorate.protocol.Response.StatusEvent.Status;
import io.quorate.protocol.Response.TopologyEvent.Membership;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Computes the events for clients from two versions of the metadata. Pure. */
public final class MetadataEvents {
  private MetadataEvents() {}

  /**
   * @param isAnnounced returns false for a new node whose events the caller sends later
   */
  static List<Response.Event> between(
      ClusterMetadata old,
      ClusterMetadata now,
      ClientAddresses addresses,
      Predicate<NodeInfo> isAnnounced) {
    List<Response.Event> events = new ArrayList<>();
    if (!now.hasSameNodes(old)) {
      nodes(old, now, addresses, isAnnounced, events);
    }
    SchemaDiff.between(old, now).forEach(change -> events.add(new Response.SchemaEvent(change)));
    return events;
  }

  private static void nodes(
      ClusterMetadata old,
      ClusterMetadata now,
      ClientAddresses addresses,
      Predicate<NodeInfo> isAnnounced,
      List<Response.Event> events) {
    Set<Endpoint> unchanged = new HashSet<>(); // only for lookups, never iterated
    for (NodeInfo node : now.nodes()) {
      if (hasAtSameAddress(old, node, addresses)) {
        unchanged.add(addresses.of(node));
      }
    }
    // Drivers may keep only the last event of an address. So removals come first, because the
    // address of a removed node may now belong to another one.
    for (NodeInfo node : old.nodes()) {
      if (!hasAtSameAddress(now, node, addresses) && !unchanged.contains(addresses.of(node))) {
        addRemoval(events, addresses.of(node));
      }
    }
    for (NodeInfo node : now.nodes()) {
      if (!hasAtSameAddress(old, node, addresses)) {
        if (unchanged.contains(addresses.of(node))) {
          // The node that had this address is down, and has not told its new address yet.
          addRemoval(events, addresses.of(node));
        }
        if (isAnnounced.test(node)) {
          events.addAll(ofNewNode(addresses.of(node)));
        }
      }
    }
  }

  /** Returns whether the metadata contain the node with the same address for clients. */
  private static boolean hasAtSameAddress(
      ClusterMetadata metadata, NodeInfo node, ClientAddresses addresses) {
    NodeInfo known = metadata.node(node.hostId());
    return known != null && addresses.of(known).equals(addresses.of(node));
  }

  private static void addRemoval(List<Response.Event> events, Endpoint node) {
    InetSocketAddress address = address(node);
    if (address != null) {
      events.add(new Response.TopologyEvent(Membership.REMOVED_NODE, address));
    }
  }

  /** Returns the events for a node that serves clients at a new address, in Cassandra's order. */
  static List<Response.Event> ofNewNode(Endpoint node) {
    InetSocketAddress address = address(node);
    return address == null
        ? List.of()
        : List.of(
            new Response.TopologyEvent(Membership.NEW_NODE, address),
            new Response.StatusEvent(Status.UP, address));
  }

  /**
   * Returns the address of a node for clients, or null for a host name, which would need a DNS
   * lookup. The system tables have no address for such a node either.
   */
  public static @Nullable InetSocketAddress address(Endpoint endpoint) {
    String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
    try {
      return new InetSocketAddress(InetAddress.ofLiteral(host), endpoint.port());
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
