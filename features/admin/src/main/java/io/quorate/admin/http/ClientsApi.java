package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.Affected;
import io.quorate.admin.api.NodeAnswers.ClientList;
import io.quorate.admin.api.NodeAnswers.RunningQuery;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.http.ClusterRoutes.Action;
import io.quorate.metadata.roles.Access;
import io.quorate.node.clients.ClientBlocks;
import io.quorate.node.clients.ClientBlocks.BlockedClients;
import io.quorate.node.clients.ClientFilter;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.clients.CqlServer;
import io.quorate.node.clients.RunningRequest;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CQL clients of this node, and the port that they connect to. */
record ClientsApi(NodeCore node, Clients clients) {
  private static final Logger log = LoggerFactory.getLogger(ClientsApi.class);

  void addTo(AdminServer server, ClusterRoutes cluster) {
    cluster.get(
        NodeAnswers.CLIENTS,
        this::list,
        TopRows.by(ClientList::connections, ConnectedClient::requests));
    CqlServer cql = clients.cql();
    cluster.get(
        NodeAnswers.QUERIES,
        (request, reply) ->
            cql.running(
                request.count(Integer.MAX_VALUE),
                running -> reply.json(describe(running, request))),
        TopRows.<RunningQuery[], RunningQuery>by(List::of, RunningQuery::runningMicros));
    cluster.get(
        NodeAnswers.BLOCKED_CLIENTS,
        AdminServer.json(_ -> cql.blocks().all()),
        TopRows.<BlockedClients[], BlockedClients>by(List::of, BlockedClients::remainingSeconds));
    cluster.post(NodeAnswers.CANCEL_QUERY, this::cancel);
    cluster.post(NodeAnswers.DISCONNECT, this::disconnect);
    cluster.post(NodeAnswers.UNBLOCK, this::unblock);
    // The node starts and drains on the first shard too, so its state cannot change meanwhile.
    server.add(
        NodeAnswers.REFUSE_CLIENTS, (request, reply) -> node.shard().execute(() -> refuse(reply)));
    server.add(
        NodeAnswers.ACCEPT_CLIENTS, (request, reply) -> node.shard().execute(() -> accept(reply)));
  }

  private List<RunningQuery> describe(List<RunningRequest> running, Request request) {
    Access viewer = request.viewer(node);
    return running.stream()
        .map(each ->
            new RunningQuery(
                each.id(),
                each.runningMicros(),
                each.client(),
                each.port(),
                each.kind(),
                each.statement(),
                each.partition() == null ? null : each.partition().text(node.metadata(), viewer),
                each.isCancellable()))
        .toList();
  }

  private Action<RunningQuery> cancel(Request request) {
    String id = request.required("id");
    return result -> clients.cql().cancel(id, found -> result.accept(describe(found, request)));
  }

  private Action<Affected> disconnect(Request request) {
    ClientFilter filter = filter(request);
    int port = request.count("port", 0);
    long blockSeconds = request.number("block_seconds", 0);
    ClientBlocks.checkDuration(blockSeconds);
    if (port != 0 && blockSeconds > 0) {
      throw new IllegalArgumentException(
          "a client reconnects from another port; to block it, omit the port");
    }
    return result -> {
      if (blockSeconds > 0) {
        clients.cql().blocks().add(filter, blockSeconds);
        log.info("clients with {} are blocked for {} s", filter, blockSeconds);
      }
      clients
          .cql()
          .disconnect(filter, port, closed -> result.accept(List.of(new Affected(closed))));
    };
  }

  private Action<Affected> unblock(Request request) {
    ClientFilter filter = filter(request);
    return result -> result.accept(List.of(new Affected(clients.cql().blocks().lift(filter))));
  }

  private static ClientFilter filter(Request request) {
    String host = request.parameter("host");
    return new ClientFilter(
        request.parameter("application"),
        request.parameter("role"),
        host == null ? null : InetAddress.ofLiteral(host).getHostAddress());
  }

  private void refuse(Responder reply) {
    if (node.life().isNormal()) {
      clients.drain(reply::done);
    } else { // it may be about to open the port
      reply.error(409, "this node is " + node.life().state() + "; try again when it is NORMAL");
    }
  }

  private void accept(Responder reply) {
    if (node.config().isWitness()) {
      reply.error(409, "this node is a witness, which serves no clients");
    } else if (!node.life().isNormal()) {
      reply.error(
          409, "this node is " + node.life().state() + "; it serves clients after a restart");
    } else {
      try {
        clients.listen();
        reply.done();
      } catch (IOException e) {
        reply.error(409, String.valueOf(e.getMessage()));
      }
    }
  }

  private void list(Request request, Responder reply) {
    int count = request.count(Integer.MAX_VALUE);
    CqlServer cql = clients.cql();
    cql.describe(open ->
        reply.json(new ClientList(cql.isListening(), busiest(open, count), cql.blocks().all())));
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
