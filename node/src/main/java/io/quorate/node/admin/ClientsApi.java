package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.NodeAnswers.ClientList;
import io.quorate.node.clients.Clients;
import io.quorate.node.monitor.AdministeredNode;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The CQL clients of this node, and the port that they connect to.
 *
 * <pre>
 *   GET  /v1/clients            the open connections, and whether the port is open
 *   POST /v1/clients/refuse     closes the port and all connections, until the node restarts
 *   POST /v1/clients/accept     opens the port again
 * </pre>
 */
final class ClientsApi {
  private final Shard firstShard;
  private final AdministeredNode node;

  ClientsApi(Environment environment, AdministeredNode node) {
    this.firstShard = environment.shards().get(0);
    this.node = node;
  }

  void addTo(AdminServer server) {
    server.get("/v1/clients", this::list);
    // The node starts and drains on the first shard too, so its state cannot change meanwhile.
    server.post("/v1/clients/refuse", (request, reply) -> firstShard.execute(() -> refuse(reply)));
    server.post(
        "/v1/clients/accept", (request, reply) -> firstShard.execute(() -> reply.accept(accept())));
  }

  private void refuse(Consumer<Reply> reply) {
    if (node.life().isNormal()) {
      node.clients().drain(() -> reply.accept(Reply.EMPTY));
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
      node.clients().listen();
      return Reply.EMPTY;
    } catch (IOException e) {
      return Reply.error(409, String.valueOf(e.getMessage()));
    }
  }

  private void list(Request request, Consumer<Reply> reply) {
    Clients clients = node.clients();
    clients.describe(open -> reply.accept(Reply.json(new ClientList(clients.isListening(), open))));
  }
}
