package io.quorate.admin.http;

import io.netty.buffer.ByteBuf;
import io.quorate.admin.api.Json;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.http.AdminServer.Route;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Calls routes of the admin port on other nodes, through the connections between nodes.
 *
 * <pre>
 *   request  := {"route": NAME, "parameters": {"count": "20"}, "role": "monitoring",
 *                "requester": {@link Requester}}
 *   response := the JSON that the route replies
 * </pre>
 *
 * <p>Nodes of different versions work together. A node ignores unknown fields and parameters, and
 * refuses an unknown route. Other nodes can call only the routes that were added here, none of
 * which changes stored data.
 *
 * <p>The asking node has checked the permission of the role. The asked node checks it again, unless
 * its own metadata are older.
 *
 * <p>Safe for concurrent use after the start of the messaging.
 */
final class NodeQuestions {
  /** The time in which a node has to answer, besides the round trip. */
  static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int MAX_MESSAGE_BYTES = 1 << 20;

  private final NodeCore node;

  /** The routes of this node, by name. Complete before the messaging starts. */
  private final Map<String, Route> routes = new TreeMap<>();

  /** The message to a node. */
  private record Question(String route, Map<String, String> parameters, Requester requester) {}

  /** Registers a message handler, so it must be created before the messaging starts. */
  NodeQuestions(NodeCore node) {
    this.node = node;
    node.internode()
        .onRequest(
            Verb.ADMIN_QUESTION,
            payload -> parse(text(payload), Question.class),
            (from, epoch, deadline, question, reply) ->
                answer(
                    question,
                    epoch,
                    Callback.<String, String>of(body -> send(reply, body), reply::failed)
                        .on(node.shard())));
  }

  /** Adds a route that other nodes may call. */
  void add(String name, Route route) {
    routes.put(name, route);
  }

  /** Calls a route of a node, on the first shard. The answer may come on any thread, or never. */
  void ask(
      NodeInfo to,
      String route,
      Map<String, String> parameters,
      Requester requester,
      Callback<String, String> answer) {
    Question question = new Question(route, parameters, requester);
    long epoch = node.internode().epoch();
    if (to.hostId().equals(node.hostId())) {
      answer(question, epoch, answer);
      return;
    }
    node.internode()
        .ask(
            to.address(),
            Verb.ADMIN_QUESTION,
            out -> out.writeCharSequence(Json.write(question), StandardCharsets.UTF_8),
            epoch,
            node.clock().nanos() + TIMEOUT_NANOS + node.internode().peers().roundTripNanos(to),
            NodeQuestions::text,
            Callback.of(
                answer::succeeded,
                refusal -> {
                  if (!refusal.isTimeout()) {
                    answer.failed(refusal.why());
                  }
                }));
  }

  /**
   * Runs a route of this node. Called on a shard. The answer may come on any thread.
   *
   * @param epoch the epoch of the asking node
   */
  private void answer(Question question, long epoch, Callback<String, String> answer) {
    Route route = routes.get(question.route());
    if (route == null) {
      answer.failed("route " + question.route() + " is unknown to this version");
      return;
    }
    ClusterMetadata metadata = node.metadata();
    Requester requester = question.requester();
    String refusal = metadata.epoch() < epoch ? null : requester.refusal(metadata.roles());
    if (refusal != null) {
      answer.failed(refusal);
      return;
    }
    Map<String, List<String>> parameters = new TreeMap<>();
    question.parameters().forEach((name, value) -> parameters.put(name, List.of(value)));
    Responder toAnswer =
        reply -> {
          if (reply.status() == 200) {
            answer.succeeded(reply.body());
          } else {
            answer.failed(reply.body().strip());
          }
        };
    LaterSteps.attempt(toAnswer, () -> route.handle(new Request(parameters, requester), toAnswer));
  }

  private static void send(Internode.Reply reply, String body) {
    ByteBuf response = reply.begin(body.length());
    response.writeCharSequence(body, StandardCharsets.UTF_8);
    reply.send(response);
  }

  private static String text(ByteBuf payload) {
    if (payload.readableBytes() > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(payload.readableBytes() + " bytes are too many");
    }
    return Internode.text(payload);
  }

  /** Reads the JSON of a node. Throws an {@link IllegalArgumentException} if it is invalid. */
  static <T> T parse(String json, Class<T> type) {
    try {
      return Json.read(json, type);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
