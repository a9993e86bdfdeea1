package io.quorate.client;

import io.quorate.client.TokenMap.Node;
import io.quorate.client.TokenMap.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the topology from the system tables of one node. */
final class TopologyReader {
  private static final String LOCAL = "SELECT data_center, rack, tokens, host_id FROM system.local";
  private static final String PEERS =
      "SELECT native_address, native_port, data_center, rack, tokens, host_id FROM system.peers_v2";

  /** For Cassandra 3 and ScyllaDB, whose nodes all have the same port. */
  private static final String OLD_PEERS =
      "SELECT rpc_address AS native_address, data_center, rack, tokens, host_id FROM system.peers";

  private static final String KEYSPACES =
      "SELECT keyspace_name, replication FROM system_schema.keyspaces";

  private TopologyReader() {}

  /**
   * Reads the topology.
   *
   * @param localDatacenter chooses the local data centre. The first node is that of the connection
   */
  static CompletableFuture<Read> read(
      Connection connection, Function<List<Node>, String> localDatacenter) {
    return query(connection, LOCAL)
        .thenCompose(local ->
            peers(connection)
                .thenCompose(peers ->
                    query(connection, KEYSPACES)
                        .thenApply(keyspaces ->
                            combine(
                                connection.address(), localDatacenter, local, peers, keyspaces))));
  }

  static CompletableFuture<String> clusterName(Connection connection) {
    return query(connection, "SELECT cluster_name FROM system.local")
        .thenApply(local -> String.valueOf(local.rows().get(0).getString("cluster_name")));
  }

  private static CompletableFuture<ResultPage> peers(Connection connection) {
    return query(connection, PEERS)
        .exceptionallyCompose(failure ->
            failure instanceof ServerException refused && refused.code() == ErrorCode.INVALID
                ? query(connection, OLD_PEERS)
                : CompletableFuture.failedFuture(failure));
  }

  /** The topology and the local data centre. */
  record Read(TokenMap topology, String datacenter) {}

  private static Read combine(
      InetSocketAddress address,
      Function<List<Node>, String> localDatacenter,
      ResultPage local,
      ResultPage peers,
      ResultPage keyspaces) {
    List<Node> nodes = new ArrayList<>();
    local.forEach(row -> nodes.add(node(row, address)));
    boolean hasPorts =
        peers.columns().stream().anyMatch(column -> column.name().equals("native_port"));
    for (Row row : peers) {
      if (row.value("native_address") instanceof InetAddress peer
          && row.getString("data_center") != null) {
        int port = hasPorts ? row.getInt("native_port") : address.getPort();
        nodes.add(node(row, new InetSocketAddress(peer, port)));
      }
    }
    String counted = localDatacenter.apply(nodes);
    Map<String, Replication> replications = new HashMap<>();
    for (Row row : keyspaces) {
      Replication replication = replication(row.value("replication"), counted);
      if (replication != null) {
        replications.put(String.valueOf(row.getString("keyspace_name")), replication);
      }
    }
    return new Read(new TokenMap(nodes, replications), counted);
  }

  private static Node node(Row row, InetSocketAddress address) {
    return new Node(
        String.valueOf(row.value("host_id")),
        address,
        String.valueOf(row.getString("data_center")),
        String.valueOf(row.getString("rack")),
        tokens(row));
  }

  private static @Nullable Replication replication(
      @Nullable Object replication, String datacenter) {
    if (!(replication instanceof Map<?, ?> options)) {
      return null;
    }
    boolean simple = String.valueOf(options.get("class")).endsWith("SimpleStrategy");
    Object factor = options.get(simple ? "replication_factor" : datacenter);
    try {
      return factor == null
          ? null
          : new Replication(Integer.parseInt(String.valueOf(factor)), simple);
    } catch (NumberFormatException e) {
      return null; // an unknown strategy; routing ignores it
    }
  }

  private static List<Long> tokens(Row row) {
    try {
      return row.value("tokens") instanceof Collection<?> texts
          ? texts.stream().map(text -> Long.valueOf(String.valueOf(text))).toList()
          : List.of();
    } catch (NumberFormatException e) {
      return List.of(); // another partitioner than Murmur3; requests go to any node
    }
  }

  static CompletableFuture<ResultPage> query(Connection connection, String text) {
    CompletableFuture<ResultPage> future = new CompletableFuture<>();
    connection.send(
        new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE)),
        Connection.Callback.of(
            response -> {
              if (response instanceof Response.Result result) {
                future.complete(
                    ResultPage.of(
                        connection.address(), result, List.of(), null, null, Statement.of(text)));
              } else if (response instanceof Response.Failure failure) {
                future.completeExceptionally(new ServerException(failure));
              } else {
                future.completeExceptionally(new ConnectionException("unexpected " + response));
              }
            },
            future::completeExceptionally));
    return future;
  }
}
