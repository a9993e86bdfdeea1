package io.quorate.node.admin;

import io.quorate.environment.Shard;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.NodeAnswers.ClientList;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The CQL clients of this node, and the port that they connect to.
 *
 * <pre>
 *   GET  /v1/clients?count=     the busiest open connections, and whether the port is open
 *   GET  /v1/cluster/clients    the busiest connections of all nodes
 *   POST /v1/clients/refuse     closes the port and all connections, until the node restarts
 *   POST /v1/clients/accept     opens the port again
 * </pre>
 */
final class ClientsApi {
  private final Shard firstShard;
  private final NodeCore node;
  private final Clients clients;

  ClientsApi(NodeCore node, Clients clients) {
    this.firstShard = node.shard();
    this.node = node;
    this.clients = clients;
  }

  void addTo(AdminServer server, ClusterRoutes cluster) {
    cluster.get(
        "clients",
        this::list,
        ClientList.class,
        (request, nodes) ->
            new TopRows<>(request, nodes, ClientList::connections, ConnectedClient::requests));
    // The node starts and drains on the first shard too, so its state cannot change meanwhile.
    server.post("/v1/clients/refuse", (request, reply) -> firstShard.execute(() -> refuse(reply)));
    server.post(
        "/v1/clients/accept", (request, reply) -> firstShard.execute(() -> reply.accept(accept())));
  }

  private void refuse(Consumer<Reply> reply) {
    if (node.life().isNormal()) {
      clients.drain(() -> reply.accept(Reply.EMPTY));
    } else { // it may be about to open the port
      reply.accept(Reply.error(409, "this node is " + node.life().state()));
    }
  }

  private Reply accept() {
    if (node.config().isWitness()) {
      return Reply.error(409, "this node is a witness, which serves no clients");
    }
    if (!node.life().isNormal()) {
      return Reply.error(
          409, "this node is " + node.life().state() + "; it serves clients after a restart");
    }
    try {
      clients.listen();
      return Reply.EMPTY;
    } catch (IOException e) {
      return Reply.error(409, String.valueOf(e.getMessage()));
    }
  }

  private void list(Request request, Consumer<Reply> reply) {
    int count = request.count(Integer.MAX_VALUE);
    clients.describe(open ->
        reply.accept(Reply.json(new ClientList(clients.isListening(), busiest(open, count)))));
  }

  private static List<ConnectedClient> busiest(List<ConnectedClient> all, int count) {
    return all.size() <= count
        ? all
        : all.stream()
            .sorted(Comparator.comparingLong(ConnectedClient::requests).reversed())
            .limit(count)
            .toList();
  }
}
