package io.quorate.admin.http;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.ClusterAnswers.MissingNode;
import io.quorate.admin.api.ClusterAnswers.OnNode;
import io.quorate.admin.api.Json;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.http.AdminServer.Route;
import io.quorate.admin.monitor.CollectedAnswers;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers a request of the admin port for the whole cluster. For {@code GET /v1/cluster/NAME}, this
 * node sends {@code GET /v1/NAME} to each node as one of the {@link NodeQuestions}, and combines
 * the answers. The parameter {@code node} limits this to the node with that address. A result names
 * the nodes that it lacks.
 *
 * <p>The cost is limited in a large cluster. Nothing is sent while nobody looks. Only {@link
 * #WINDOW} nodes are asked at a time. Equal reads of one role share their result for a second, and
 * 10 ms longer for each node.
 *
 * <p>Each node has one second to answer. A node that did not answer last time is awaited for a
 * fifth of a second only, so that a node that hangs does not delay each request.
 *
 * <p>The rounds are owned by the thread for metrics. Messages are sent on the first shard.
 */
public record ClusterRoutes(
    NodeCore node, Executor thread, AdminServer server, NodeQuestions questions) {
  private static final int WINDOW = 64;
  private static final int MAX_ROUNDS_OF_A_ROUTE = 16;
  private static final int MAX_NAMED_MISSING = 20;

  private static final long TIMEOUT_NANOS = NodeQuestions.TIMEOUT_NANOS;

  /** The wait for a node that has been silent. The round trip is added to both waits. */
  private static final long SHORT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A single slow answer is no problem. */
  private static final int SILENT_ROUNDS = 3;

  /** After this time without a request, silent nodes are awaited again. */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** No node is asked later than this, so that the console gets an answer within its 5 s. */
  private static final long LAST_QUESTION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FRESH_NANOS_A_NODE = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * Combines the answers of nodes as they arrive.
   *
   * @param nextParameters returns the parameters for the next node
   * @param add throws an {@link IllegalArgumentException} if an answer is invalid
   */
  public record Merge<T>(
      Supplier<Map<String, String>> nextParameters,
      BiConsumer<NodeInfo, T> add,
      Supplier<Object> result) {}

  /**
   * Adds a route for this node, and {@linkplain AdminRoute#ofCluster that for the cluster}.
   *
   * @param handler answers for this node
   * @param merge begins the result for a request and a number of nodes
   */
  public <T> void get(
      AdminRoute<T> route, Route handler, BiFunction<Request, Integer, Merge<T>> merge) {
    questions.add(route.name(), handler);
    Topic<T> topic = new Topic<>(route.name(), route.answer());
    server.add(route, handler);
    server.add(
        route.ofCluster(),
        (request, reply) -> {
          List<NodeInfo> nodes = chosen(request.parameter("node"));
          Merge<T> merged = merge.apply(request, nodes.size());
          Round<T> round = new Round<>(topic, request, nodes, merged, Round::combined);
          String key = Json.write(new TreeMap<>(request.parameters())) + request.role();
          thread.execute(() -> topic.join(key, round, reply));
        });
  }

  /**
   * Adds {@code POST /v1/cluster/NAME}, a command that each node executes. The result has the rows
   * of all answers.
   *
   * @param command checks the parameters, and returns the action of one node
   */
  <R extends Record> void post(AdminRoute<R[]> route, Function<Request, Action<R>> command) {
    questions.add(route.name(), (request, reply) -> command.apply(request).run(reply::json));
    server.add(
        route.ofCluster(),
        (request, reply) -> {
          Action<R> _ = command.apply(request); // one error, instead of one from each node
          Round<R[]> round =
              new Round<>(
                  new Topic<>(route.name(), route.answer()),
                  request,
                  chosen(request.parameter("node")),
                  ClusterRoutes.<R>allRows(request),
                  Round::combined);
          thread.execute(() -> round.start(reply));
        });
  }

  /** The part of a command that one node executes. */
  interface Action<R> {
    void run(Consumer<List<R>> result);
  }

  private static <R extends Record> Merge<R[]> allRows(Request request) {
    Map<String, String> parameters = new TreeMap<>();
    request.parameters().keySet().forEach(name -> parameters.put(name, request.required(name)));
    List<OnNode> all = new ArrayList<>();
    return new Merge<>(
        () -> parameters,
        (from, rows) -> Stream.of(rows).forEach(row -> all.add(new OnNode(from.internode(), row))),
        () -> all);
  }

  /**
   * Adds a route without parameters whose result needs the answers of all nodes at once.
   *
   * @param name the name of the question between nodes
   * @param handler answers for this node
   * @param result gets the answers and the permissions of the viewer, on the thread for metrics
   */
  <T, A> void collect(
      AdminRoute<A> route,
      String name,
      Route handler,
      Class<T> type,
      BiFunction<CollectedAnswers<T>, Access, A> result) {
    questions.add(name, handler);
    Topic<T> topic = new Topic<>(name, type);
    server.add(
        route,
        (request, reply) ->
            thread.execute(() -> {
              Map<UUID, T> answers = new TreeMap<>();
              Merge<T> all =
                  new Merge<>(
                      Map::of, (from, one) -> answers.put(from.hostId(), one), () -> answers);
              Function<Round<T>, Object> ofRound =
                  round ->
                      result.apply(
                          new CollectedAnswers<>(answers, round.refusals, topic.silent()),
                          request.viewer(node));
              topic.join(
                  request.role(), new Round<>(topic, request, chosen(null), all, ofRound), reply);
            }));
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
        throw new IllegalArgumentException(
            "no node has the address " + address + "; see 'nodetool status'");
      }
    }
    return nodes;
  }

  /** The requests for one route. */
  private final class Topic<T> {
    private final String name;
    private final Class<T> type;

    /** The rounds that run or are fresh, by their parameters. */
    private final Map<String, Round<T>> rounds = new TreeMap<>();

    /** The number of rounds in a row that a node has not answered. */
    private final Map<UUID, Integer> silentRounds = new TreeMap<>();

    private long lastRequestNanos = node.clock().nanos();

    Topic(String name, Class<T> type) {
      this.name = name;
      this.type = type;
    }

    void join(String key, Round<T> unlessShared, Responder reply) {
      if (node.clock().nanos() - lastRequestNanos > FORGET_NANOS) {
        silentRounds.clear();
      }
      lastRequestNanos = node.clock().nanos();
      rounds.values().removeIf(Round::isOld);
      Round<T> round = rounds.get(key);
      if (round != null) {
        round.whenOver(reply);
      } else if (rounds.size() >= MAX_ROUNDS_OF_A_ROUTE) {
        reply.error(429, "too many different requests for the cluster; try again");
      } else {
        rounds.put(key, unlessShared);
        unlessShared.start(reply);
      }
    }

    Set<UUID> silent() {
      Set<UUID> silent = new TreeSet<>(silentRounds.keySet());
      silent.removeIf(hostId -> silentRounds.getOrDefault(hostId, 0) < SILENT_ROUNDS);
      return silent;
    }
  }

  /** One request to some nodes. */
  private final class Round<T> {
    private final Topic<T> topic;
    private final Requester requester;
    private final Merge<T> merge;
    private final Function<Round<T>, Object> describe;
    private final int nodes;
    private final Queue<NodeInfo> unasked;
    private final long beganNanos = node.clock().nanos();
    private final List<Consumer<Reply>> waiting = new ArrayList<>();
    private final Set<UUID> awaited = new TreeSet<>();
    private final List<MissingNode> missing = new ArrayList<>();
    private final Map<UUID, String> refusals = new TreeMap<>();
    private int answered;
    private @Nullable Reply result;

    /**
     * @param describe returns the body of the reply when the round is over
     */
    Round(
        Topic<T> topic,
        Request request,
        List<NodeInfo> nodes,
        Merge<T> merge,
        Function<Round<T>, Object> describe) {
      this.topic = topic;
      this.requester = request.requester();
      this.merge = merge;
      this.describe = describe;
      this.nodes = nodes.size();
      this.unasked = new ArrayDeque<>(nodes);
    }

    void start(Responder reply) {
      whenOver(reply);
      askMore();
    }

    Combined combined() {
      return new Combined(nodes, answered, missing, merge.result.get());
    }

    boolean isOld() {
      return awaited.isEmpty()
          && node.clock().nanos() - beganNanos >= FRESH_NANOS + nodes * FRESH_NANOS_A_NODE;
    }

    void whenOver(Responder reply) {
      if (result == null) {
        waiting.add(reply);
      } else {
        reply.accept(result);
      }
    }

    void askMore() {
      while (awaited.size() < WINDOW && !unasked.isEmpty()) {
        NodeInfo next = unasked.remove();
        if (!node.isAlive(next.hostId())) {
          lacks(next, "down");
        } else if (node.clock().nanos() - beganNanos > LAST_QUESTION_NANOS) {
          lacks(next, "there was no time left to ask it");
        } else {
          await(next);
        }
      }
      if (awaited.isEmpty()) {
        Reply reply = Reply.json(describe.apply(this));
        result = reply;
        waiting.forEach(each -> each.accept(reply));
        waiting.clear();
      }
    }

    private void await(NodeInfo next) {
      awaited.add(next.hostId());
      Map<String, String> parameters = merge.nextParameters.get();
      Callback<String, String> answer =
          Callback.of(
              body -> thread.execute(() -> heard(next, () -> add(next, body))),
              why -> thread.execute(() -> heard(next, () -> refused(next, why))));
      long timeoutNanos =
          (topic.silentRounds.containsKey(next.hostId()) ? SHORT_TIMEOUT_NANOS : TIMEOUT_NANOS)
              + Math.min(node.internode().peers().roundTripNanos(next), TIMEOUT_NANOS);
      node.shard()
          .execute(() -> {
            questions.ask(next, topic.name, parameters, requester, answer);
            node.shard().schedule(timeoutNanos, () -> thread.execute(() -> expired(next)));
          });
    }

    /** An answer that is too late for this round still shows that the node is not silent. */
    private void heard(NodeInfo from, Runnable use) {
      topic.silentRounds.remove(from.hostId());
      if (awaited.remove(from.hostId())) {
        use.run();
        askMore();
      }
    }

    private void expired(NodeInfo asked) {
      if (awaited.remove(asked.hostId())) {
        topic.silentRounds.merge(asked.hostId(), 1, Integer::sum);
        lacks(asked, ReplicaRefusal.NO_ANSWER.why());
        askMore();
      }
    }

    private void add(NodeInfo from, String body) {
      try {
        merge.add.accept(from, NodeQuestions.parse(body, topic.type));
        answered++;
      } catch (IllegalArgumentException e) {
        refused(from, "its answer is invalid: " + e.getMessage());
      }
    }

    private void refused(NodeInfo from, String why) {
      refusals.put(from.hostId(), why);
      lacks(from, why);
    }

    private void lacks(NodeInfo silent, String why) {
      if (missing.size() < MAX_NAMED_MISSING) {
        missing.add(new MissingNode(silent.internode(), why));
      }
    }
  }
}
