package io.quorate.node.clients;

import io.quorate.coordinator.tracing.Tracing;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Network;
import io.quorate.gossip.Member;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.Response;
import io.quorate.protocol.Response.StatusEvent.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The server for CQL clients, and the events about nodes and schema changes that it sends them.
 * Clients hear of another node only when it is a member and its port is open, because they connect
 * at once. Metadata and membership events arrive on the first shard.
 */
public final class Clients {
  private final NodeConfig config;
  private final NodeCore node;
  private final CqlServer cql;
  private final List<CqlServer.Port> ports;
  private final Map<ClientAddresses, AddressEvents> events = new LinkedHashMap<>();
  private ClusterMetadata lastMetadata = ClusterMetadata.EMPTY;

  /** The other nodes that gossip shows as up, with an open port. */
  private final Set<UUID> serving = new TreeSet<>();

  /** The nodes whose {@code NEW_NODE} event waits for their port. */
  private final Set<UUID> unannounced = new TreeSet<>();

  /**
   * @param tracing keeps the traces of requests
   */
  public Clients(
      NodeCore node,
      Queries queries,
      LongSupplier timestamps,
      MemoryBudget requestMemory,
      Tracing tracing) {
    Environment environment = node.environment();
    NodeSettings settings = node.settings();
    this.node = node;
    this.config = settings.current();
    SlowQueryLog slowQueries =
        new SlowQueryLog(environment.shards(), config.monitoring().slowQueryMillis());
    this.cql =
        new CqlServer(
            environment,
            config.clusterName(),
            () -> node.metadata().clusterId(),
            node.hostId(),
            queries::newAdmission,
            timestamps,
            () -> isOnlyNode(node.metadata(), node.hostId()),
            requestMemory,
            config.requestLimits(),
            new RequestTracer(tracing),
            slowQueries);
    settings.follow(changed -> changed.monitoring().slowQueryMillis(), slowQueries::setThreshold);
    settings.follow(NodeConfig::requestLimits, cql::limit);
    this.ports = ports(config.addresses());
    for (CqlServer.Port port : ports) {
      Consumer<Response.Event> clients = event -> cql.broadcast(event, port.addresses());
      events.put(port.addresses(), new AddressEvents(environment.shards().get(0), clients));
    }
  }

  /**
   * Returns whether each later quorum of the data centre finds a write that only this node has. No
   * other node may own ranges there. One may be joining, because a quorum of two includes this
   * node. Two that join could both miss the write, and then form a quorum.
   */
  private static boolean isOnlyNode(ClusterMetadata metadata, UUID hostId) {
    NodeInfo self = metadata.node(hostId);
    if (self == null) {
      return false;
    }
    List<NodeInfo> others =
        metadata.members().stream()
            .filter(other -> other.datacenter().equals(self.datacenter()))
            .filter(other -> !other.tokens().isEmpty() && !other.hostId().equals(hostId))
            .limit(2)
            .toList();
    return others.isEmpty()
        || (others.size() == 1 && metadata.node(others.getFirst().hostId()) == null);
  }

  private static List<CqlServer.Port> ports(NodeConfig.Addresses own) {
    Endpoint usual = new Endpoint(own.listen(), own.nativeTransportPort());
    Endpoint external = new Endpoint(own.listen(), own.externalTransportPort());
    return external.port() == 0
        ? List.of(new CqlServer.Port(usual, ClientAddresses.BROADCAST))
        : List.of(
            new CqlServer.Port(usual, ClientAddresses.internal(usual.port())),
            new CqlServer.Port(external, ClientAddresses.BROADCAST));
  }

  /** Opens the ports for clients, if they are closed. */
  public void listen() throws IOException {
    cql.listen(ports, config.security().tls().clients());
    gossip(Member.Status.NO_CLIENTS, Member.Status.RUNNING);
  }

  private void gossip(Member.Status from, Member.Status to) {
    node.membership().updateSelf(self -> self.status() == from ? self.withStatus(to) : self);
  }

  /**
   * Accepts a client inside this node, under the same rules as a client of the port. Call it on the
   * shard of the connection, and only while {@link CqlServer#isListening}.
   */
  public Network.Handler accept(Network.Connection connection) {
    return cql.accept(connection, config.security().tls().clients(), ports.getFirst().addresses());
  }

  /** Returns the server, which has the connections and their requests. */
  public CqlServer cql() {
    return cql;
  }

  public void metadataChanged(ClusterMetadata metadata) {
    events.forEach((addresses, clients) ->
        MetadataEvents.between(lastMetadata, metadata, addresses, this::isAnnouncedNow)
            .forEach(clients::send));
    if (metadata.roles().epoch() != lastMetadata.roles().epoch()) {
      cql.rolesChanged();
    }
    lastMetadata = metadata;
  }

  private boolean isAnnouncedNow(NodeInfo added) {
    boolean serves = serving.contains(added.hostId()) || added.hostId().equals(node.hostId());
    if (!serves) {
      unannounced.add(added.hostId());
    }
    return serves;
  }

  /** Follows the state of another node in gossip. */
  public void nodeChanged(Member member) {
    UUID hostId = member.hostId();
    boolean serves = node.isAlive(hostId) && member.status() == Member.Status.RUNNING;
    boolean isNews = serves ? serving.add(hostId) : serving.remove(hostId);
    // Drivers keep the last event of a second, which must not be about a removed node.
    NodeInfo info = lastMetadata.node(hostId);
    if (!isNews || info == null || info.isWitness()) {
      return;
    } else if (!serves) {
      tellDown(member);
      return;
    }
    boolean isNew = unannounced.remove(hostId);
    events.forEach((addresses, clients) -> {
      if (isNew) {
        MetadataEvents.ofNewNode(addresses.of(info)).forEach(clients::send);
      } else {
        tell(Status.UP, addresses, address(member, addresses));
      }
    });
  }

  /** If a live node has the address of the node now, clients would take that one for down. */
  private void tellDown(Member member) {
    List<Member> alive =
        node.membership().members().stream()
            .filter(
                other -> !other.hostId().equals(member.hostId()) && node.isAlive(other.hostId()))
            .toList();
    for (ClientAddresses addresses : events.keySet()) {
      Endpoint down = address(member, addresses);
      if (alive.stream().noneMatch(other -> address(other, addresses).equals(down))) {
        tell(Status.DOWN, addresses, down);
      }
    }
  }

  private static Endpoint address(Member member, ClientAddresses addresses) {
    return addresses.of(member.endpoint(), member.cqlAddress());
  }

  private void tell(Status status, ClientAddresses addresses, Endpoint endpoint) {
    InetSocketAddress address = MetadataEvents.address(endpoint);
    if (address != null) {
      Objects.requireNonNull(events.get(addresses)).send(new Response.StatusEvent(status, address));
    }
  }

  /**
   * Sends clients the event that this node goes down, as the other nodes do; waits for requests in
   * progress, then closes all CQL connections.
   */
  public void drain(Runnable done) {
    for (ClientAddresses addresses : events.keySet()) {
      tell(Status.DOWN, addresses, addresses.of(config.internode(), node.self().nativeTransport()));
    }
    gossip(Member.Status.RUNNING, Member.Status.NO_CLIENTS);
    cql.drain(done);
  }
}
