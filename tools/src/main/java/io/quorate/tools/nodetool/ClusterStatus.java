package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
   * @param keyspace the keyspace whose shares are wanted; null for the shares of the tokens
   */
  static ClusterStatus ask(AdminClient contacted, @Nullable String keyspace) {
    AdminRoute<Status> request = ClusterAnswers.STATUS.with("keyspace", keyspace);
    Status own = contacted.send(request);
    List<CompletableFuture<Answer>> asked =
        own.nodes().stream()
            .filter(node -> !node.hostId().equals(own.hostId()))
            .map(node -> askLater(node, contacted.at(node, own, OTHERS_MILLIS), request))
            .toList();
    String address = own.self().map(self -> self.address().toString()).orElse("");
    List<Answer> answers = new ArrayList<>(List.of(new Answer(own.hostId(), address, own, null)));
    asked.forEach(answer -> answers.add(answer.join()));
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

  private static CompletableFuture<Answer> askLater(
      NodeStatus node, AdminClient client, AdminRoute<Status> request) {
    Answer late = none(node, "no answer within " + OTHERS_MILLIS / 1_000 + " s");
    return CompletableFuture.supplyAsync(
            () -> ask(node, client, request), Thread::startVirtualThread)
        .completeOnTimeout(late, OTHERS_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static Answer ask(NodeStatus node, AdminClient client, AdminRoute<Status> request) {
    try {
      Status status = client.send(request);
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
