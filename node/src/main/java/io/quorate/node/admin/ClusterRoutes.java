package io.quorate.node.admin;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.admin.AdminServer.Route;
import io.quorate.node.api.ClusterAnswers.Combined;
import io.quorate.node.api.ClusterAnswers.MissingNode;
import io.quorate.node.api.Json;
import io.quorate.node.monitor.AdministeredNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request of the admin port for the whole cluster. For {@code GET /v1/cluster/NAME}, this
 * node sends {@code GET /v1/NAME} to each node through the connections between nodes, and combines
 * the answers. The parameter {@code node} limits this to the node with that address.
 *
 * <p>The cost is limited in a large cluster. Only {@link #WINDOW} nodes are asked at a time. Each
 * answer is combined with the earlier ones and then dropped. Equal requests share their result for
 * a second, and 10 ms longer for each node.
 *
 * <p>Other nodes can call only the routes that were added here, all of which only read. The role of
 * the request has its permission for all nodes.
 *
 * <p>The rounds are owned by the thread for metrics. Messages are sent on the first shard.
 */
final class ClusterRoutes {
  private static final int WINDOW = 64;
  private static final int MAX_ROUNDS = 32;
  private static final int MAX_NAMED_MISSING = 20;
  private static final int MAX_MESSAGE_BYTES = 1 << 20;

  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** No node is asked later than this, so that the console gets an answer within its 5 s. */
  private static final long LAST_QUESTION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FRESH_NANOS_A_NODE = TimeUnit.MILLISECONDS.toNanos(10);

  private final Clock clock;
  private final Shard shard;
  private final Executor thread;
  private final AdministeredNode node;
  private final AdminServer server;

  /** The routes of this node, by name. Complete before the messaging starts. */
  private final Map<String, Route> routes = new TreeMap<>();

  /** The rounds that run or are fresh, by their request. */
  private final Map<String, Round<?>> rounds = new TreeMap<>();

  /** Combines the answers of nodes, in space that does not grow with their number. */
  interface Merge<T> {
    /** Returns the parameters for the next node. */
    Map<String, String> nextParameters();

    /**
     * @throws IllegalArgumentException if the answer is invalid
     */
    void add(Endpoint from, T answer);

    Object result();
  }

  /** The message to a node, as JSON. The response is the body of the route's reply. */
  private record Question(String route, Map<String, String> parameters) {}

  /** Registers a message handler, so it must be created before the messaging starts. */
  ClusterRoutes(
      Environment environment, AdministeredNode node, Executor thread, AdminServer server) {
    this.clock = environment.clock();
    this.shard = environment.shards().get(0);
    this.thread = thread;
    this.node = node;
    this.server = server;
    node.internode()
        .onRequest(
            Verb.ADMIN_QUESTION,
            payload -> parse(text(payload), Question.class),
            (from, epoch, deadline, question, reply) ->
                answer(
                    question,
                    Answer.<String, String>of(body -> send(reply, body), reply::failed).on(shard)));
  }

  /**
   * Adds {@code GET /v1/NAME} and {@code GET /v1/cluster/NAME}.
   *
   * @param route answers for this node
   * @param type the type of the route's answer
   * @param merge begins the result for a request and a number of nodes
   */
  <T> void get(
      String name, Route route, Class<T> type, BiFunction<Request, Integer, Merge<T>> merge) {
    routes.put(name, route);
    server.get("/v1/" + name, route);
    server.get(
        "/v1/cluster/" + name,
        (request, reply) -> {
          List<NodeInfo> nodes = chosen(request.parameter("node"));
          Round<T> round = new Round<>(name, type, nodes, merge.apply(request, nodes.size()));
          String key = name + Json.write(new TreeMap<>(request.parameters()));
          thread.execute(() -> join(key, round, reply));
        });
  }

  /** Returns all nodes with this one first, or the node with an address. */
  private List<NodeInfo> chosen(@Nullable String address) {
    List<NodeInfo> nodes = new ArrayList<>(List.of(node.self()));
    node.metadata().members().stream()
        .filter(member -> !member.hostId().equals(node.hostId()))
        .sorted(Comparator.comparing(member -> member.internode().toString()))
        .forEach(nodes::add);
    if (address != null) {
      nodes.removeIf(each ->
          !address.equals(each.internode().toString()) && !address.equals(each.internode().host()));
      if (nodes.isEmpty()) {
        throw new IllegalArgumentException("no node has the address " + address);
      }
    }
    return nodes;
  }

  private void join(String key, Round<?> unlessShared, Consumer<Reply> reply) {
    rounds.values().removeIf(Round::isOld);
    Round<?> round = rounds.get(key);
    if (round != null) {
      round.whenOver(reply);
    } else if (rounds.size() >= MAX_ROUNDS) {
      reply.accept(Reply.error(429, "too many different requests for the cluster; try again"));
    } else {
      rounds.put(key, unlessShared);
      unlessShared.whenOver(reply);
      unlessShared.askMore();
    }
  }

  /** Runs a route of this node. Called on a shard. The answer may come on any thread. */
  private void answer(Question question, Answer<String, String> answer) {
    Route route = routes.get(question.route());
    if (route == null) {
      answer.failed("its version does not know the request");
      return;
    }
    Map<String, List<String>> parameters = new TreeMap<>();
    question.parameters().forEach((name, value) -> parameters.put(name, List.of(value)));
    try {
      route.handle(
          new Request(parameters, ""),
          reply -> {
            if (reply.status() == 200) {
              answer.succeeded(reply.body());
            } else {
              answer.failed(reply.body().strip());
            }
          });
    } catch (IllegalArgumentException e) {
      answer.failed(String.valueOf(e.getMessage()));
    }
  }

  private static void send(Internode.Reply reply, String body) {
    ByteBuf response = reply.begin(Internode.Status.OK, body.length());
    response.writeCharSequence(body, StandardCharsets.UTF_8);
    reply.send(response);
  }

  /** Asks a node. Called on the first shard. The answer may come on any thread. */
  private void ask(NodeInfo to, Question question, Answer<String, String> answer) {
    if (to.hostId().equals(node.hostId())) {
      answer(question, answer);
      return;
    }
    node.internode()
        .ask(
            to.internode(),
            Verb.ADMIN_QUESTION,
            out -> out.writeCharSequence(Json.write(question), StandardCharsets.UTF_8),
            node.internode().epoch(),
            clock.nanos() + PATIENCE_NANOS,
            ClusterRoutes::text,
            Answer.of(answer::succeeded, refusal -> answer.failed(refusal.why())));
  }

  private static String text(ByteBuf payload) {
    if (payload.readableBytes() > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(payload.readableBytes() + " bytes are too many");
    }
    return Internode.text(payload);
  }

  private static <T> T parse(String json, Class<T> type) {
    try {
      return Json.read(json, type);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** One request to some nodes. */
  private final class Round<T> {
    private final String route;
    private final Class<T> type;
    private final Merge<T> merge;
    private final int nodes;
    private final Queue<NodeInfo> unasked;
    private final long beganNanos = clock.nanos();
    private final List<Consumer<Reply>> waiting = new ArrayList<>();
    private final List<MissingNode> missing = new ArrayList<>();
    private int awaited;
    private int answered;
    private @Nullable Reply result;

    Round(String route, Class<T> type, List<NodeInfo> nodes, Merge<T> merge) {
      this.route = route;
      this.type = type;
      this.merge = merge;
      this.nodes = nodes.size();
      this.unasked = new ArrayDeque<>(nodes);
    }

    boolean isOld() {
      return result != null
          && clock.nanos() - beganNanos >= FRESH_NANOS + nodes * FRESH_NANOS_A_NODE;
    }

    void whenOver(Consumer<Reply> reply) {
      if (result == null) {
        waiting.add(reply);
      } else {
        reply.accept(result);
      }
    }

    void askMore() {
      while (awaited < WINDOW && !unasked.isEmpty()) {
        NodeInfo next = unasked.remove();
        if (!next.hostId().equals(node.hostId()) && !node.isAlive(next.hostId())) {
          lacks(next, "down");
        } else if (clock.nanos() - beganNanos > LAST_QUESTION_NANOS) {
          lacks(next, "there was no time left to ask it");
        } else {
          awaited++;
          Question question = new Question(route, merge.nextParameters());
          Answer<String, String> answer =
              Answer.of(body -> then(() -> add(next, body)), why -> then(() -> lacks(next, why)));
          shard.execute(() -> ask(next, question, answer));
        }
      }
      if (awaited == 0) {
        Reply reply = Reply.json(new Combined(nodes, answered, missing, merge.result()));
        result = reply;
        waiting.forEach(each -> each.accept(reply));
        waiting.clear();
      }
    }

    /** Handles the end of a question on the thread, and asks the next node. */
    private void then(Runnable task) {
      thread.execute(() -> {
        task.run();
        awaited--;
        askMore();
      });
    }

    private void add(NodeInfo from, String body) {
      try {
        merge.add(from.internode(), parse(body, type));
        answered++;
      } catch (IllegalArgumentException e) {
        lacks(from, "its answer is invalid: " + e.getMessage());
      }
    }

    private void lacks(NodeInfo silent, String why) {
      if (missing.size() < MAX_NAMED_MISSING) {
        missing.add(new MissingNode(silent.internode(), why));
      }
    }
  }
}
