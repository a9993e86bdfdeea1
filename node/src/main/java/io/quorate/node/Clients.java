package io.quorate.node;

import io.quorate.coordinator.metadata.ClusterMetadata;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.gossip.Member;
import io.quorate.node.admin.ConnectedClient;
import io.quorate.node.admin.ShardStats;
import io.quorate.protocol.Response;
import io.quorate.protocol.Response.StatusEvent.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * The server for CQL clients, and the events about nodes and schema changes that it sends them.
 * Metadata and membership events arrive on the first shard.
 */
final class Clients {
  private final NodeConfig config;
  private final Endpoint ownAddress;
  private final MemoryBudget requestMemory;
  private final CqlServer cql;
  private final AddressEvents events;
  private ClusterMetadata lastMetadata = ClusterMetadata.EMPTY;

  /**
   * @param ownAddress address under which clients reach this node
   * @param tracing keeps the traces of requests
   */
  Clients(
      Environment environment,
      NodeConfig config,
      Endpoint ownAddress,
      Queries queries,
      MemoryBudget requestMemory,
      Tracing tracing) {
    this.config = config;
    this.ownAddress = ownAddress;
    this.requestMemory = requestMemory;
    this.cql =
        new CqlServer(
            environment,
            queries::newAdmission,
            requestMemory,
            config.requestLimits(),
            new RequestTracer(tracing),
            new SlowQueryLog(environment.shards(), config.slowQueryMillis()));
    this.events = new AddressEvents(environment.shards().get(0), cql::broadcast);
  }

  /** Opens the port for clients, if it is closed. */
  void listen() throws IOException {
    cql.listen(
        new Endpoint(config.listenAddress(), config.nativeTransportPort()),
        config.security().tls().clients());
  }

  /** Returns the memory budget that all client requests share. */
  MemoryBudget requestMemory() {
    return requestMemory;
  }

  boolean isListening() {
    return cql.isListening();
  }

  /** Describes the connections of all clients. {@code answer} is called on a shard. */
  void describe(Consumer<List<ConnectedClient>> answer) {
    cql.describe(answer);
  }

  int connectionCount() {
    return cql.connectionCount();
  }

  /** Returns the statistics of each shard, by index. */
  List<ShardStats> shardStats() {
    return cql.stats();
  }

  void metadataChanged(ClusterMetadata metadata) {
    MetadataEvents.between(lastMetadata, metadata).forEach(events::send);
    if (metadata.roles().epoch() != lastMetadata.roles().epoch()) {
      cql.rolesChanged();
    }
    lastMetadata = metadata;
  }

  void nodeUp(Member member) {
    tell(Status.UP, member.cqlAddress());
  }

  void nodeDown(Member member) {
    tell(Status.DOWN, member.cqlAddress());
  }

  private void tell(Status status, Endpoint node) {
    InetSocketAddress address = MetadataEvents.address(node);
    if (address != null) {
      events.send(new Response.StatusEvent(status, address));
    }
  }

  /**
   * Sends clients the event that this node goes down, as the other nodes do; waits for requests in
   * progress, then closes all CQL connections.
   */
  void drain(Runnable done) {
    tell(Status.DOWN, ownAddress);
    cql.drain(done);
  }
}
