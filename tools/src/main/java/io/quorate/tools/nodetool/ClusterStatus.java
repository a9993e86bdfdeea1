package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Repair;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.Json.Inline;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster as all nodes see it. Each node is asked at its own address and the admin
 * port of the contacted node.
 *
 * @param status the answer of the contacted node. If that node was drained, it no longer follows
 *     the state of the others, so another node describes them
 */
record ClusterStatus(@Inline Status status, List<View> answers) {
  /** Time limit for the answer of the contacted node. */
  static final int ANSWER_MILLIS = 5_000;

  /** Time limit for the answers of all other nodes together. */
  private static final int OTHERS_MILLIS = 2_000;

  /**
   * The answer of a node, or the failure to get one.
   *
   * @param address empty if the contacted node is not a member of the cluster
   * @param sees the status of each node by host ID
   */
  record View(
      UUID hostId,
      String address,
      @Nullable String failure,
      @Nullable String nodeState,
      @Nullable List<String> problems,
      @Nullable Repair repair,
      Map<UUID, String> sees) {}

  private record Answer(
      UUID hostId, String address, @Nullable Status status, @Nullable String failure) {
    View view() {
      Map<UUID, String> sees = new LinkedHashMap<>();
      if (status == null) {
        return new View(hostId, address, failure, null, null, null, sees);
      }
      status.nodes().forEach(node -> sees.put(node.hostId(), node.status()));
      return new View(
          hostId, address, null, status.nodeState(), status.problems(), status.repair(), sees);
    }
  }

  /**
   * @param parameters of each request: empty, or the keyspace whose shares are wanted
   */
  static ClusterStatus ask(AdminClient contacted, Map<String, String> parameters) {
    Status own = contacted.send(ClusterAnswers.STATUS, parameters);
    List<Answer> answers = new ArrayList<>();
    String address = "";
    List<NodeStatus> others = new ArrayList<>();
    for (NodeStatus node : own.nodes()) {
      if (node.hostId().equals(own.hostId())) {
        address = node.address().toString();
      } else {
        others.add(node);
      }
    }
    answers.add(new Answer(own.hostId(), address, own, null));
    answers.addAll(
        askAll(others, node -> contacted.at(node.address(), own, OTHERS_MILLIS), parameters));
    Status seen =
        answers.stream()
            .map(Answer::status)
            .filter(status -> status != null && status.nodeState().equals("NORMAL"))
            .findFirst()
            .orElse(own);
    return new ClusterStatus(
        new Status(
            seen.cluster(),
            own.hostId(),
            own.nodeState(),
            seen.epoch(),
            seen.metadataLeader(),
            seen.nodes(),
            seen.repair(),
            own.problems()),
        answers.stream().map(Answer::view).toList());
  }

  private static List<Answer> askAll(
      List<NodeStatus> nodes,
      Function<NodeStatus, AdminClient> clients,
      Map<String, String> parameters) {
    List<Callable<Answer>> questions = new ArrayList<>();
    nodes.forEach(node -> questions.add(() -> ask(node, clients.apply(node), parameters)));
    List<Answer> answers = new ArrayList<>();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<Future<Answer>> given =
          threads.invokeAll(questions, OTHERS_MILLIS, TimeUnit.MILLISECONDS);
      for (int i = 0; i < nodes.size(); i++) {
        answers.add(
            given.get(i).state() == Future.State.SUCCESS
                ? given.get(i).resultNow()
                : none(nodes.get(i), "no answer within " + OTHERS_MILLIS / 1_000 + " s"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted", e);
    } finally {
      threads.shutdownNow();
    }
    return answers;
  }

  private static Answer ask(NodeStatus node, AdminClient client, Map<String, String> parameters) {
    try {
      Status status = client.send(ClusterAnswers.STATUS, parameters);
      return status.hostId().equals(node.hostId())
          ? new Answer(node.hostId(), node.address().toString(), status, null)
          : none(node, "another node answers at this address");
    } catch (CommandFailed failure) {
      return none(node, String.valueOf(failure.getMessage()));
    }
  }

  private static Answer none(NodeStatus node, String why) {
    return new Answer(node.hostId(), node.address().toString(), null, why);
  }
}
