package io.quorate.node.admin;

import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.ConnectedClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private final AdministeredNode.Server server;

  ClientsApi(AdministeredNode node) {
    this.server = node.server();
  }

  void addTo(AdminServer routes) {
    routes.get("/v1/clients", this::list);
    routes.post(
        "/v1/clients/refuse",
        (request, reply) ->
            server.refuseClients(
                () -> reply.accept(Reply.json(Map.of())),
                why -> reply.accept(Reply.error(409, why))));
    routes.post(
        "/v1/clients/accept",
        (request, reply) ->
            server.acceptClients(
                () -> reply.accept(Reply.json(Map.of())),
                why -> reply.accept(Reply.error(409, why))));
  }

  private void list(Request request, Consumer<Reply> reply) {
    server.clients(clients -> {
      List<Map<String, Object>> connections = clients.stream().map(ClientsApi::describe).toList();
      reply.accept(
          Reply.json(
              Map.of("accepts_clients", server.acceptsClients(), "connections", connections)));
    });
  }

  private static Map<String, Object> describe(ConnectedClient client) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("address", client.address().toString());
    entry.put("role", client.role());
    entry.put("shard", client.shard());
    entry.put("driver_name", client.driver());
    entry.put("driver_version", client.driverVersion());
    entry.put("protocol_version", client.protocolVersion());
    entry.put("requests", client.requests());
    entry.put("running_requests", client.running());
    entry.put("waiting_requests", client.waiting());
    return entry;
  }
}
