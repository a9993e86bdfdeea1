package io.quorate.tools.nodetool;

import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks all nodes of the cluster for the state of the others. Each is asked at its own address and
 * the admin port of the contacted node.
 */
final class ClusterStatus {
  /** Time limit for the answer of the contacted node. */
  static final int ANSWER_MILLIS = 5_000;

  /** Time limit for the answers of all other nodes together. */
  private static final int OTHERS_MILLIS = 2_000;

  private ClusterStatus() {}

  /** The answer of a node, or the reason why there is none. */
  private record Answer(String hostId, String address, Json status, @Nullable String failure) {
    boolean isNormal() {
      return status.text("node_state").equals("NORMAL");
    }
  }

  /**
   * Returns the status that the contacted node gives, with the answers of all nodes in the field
   * {@code answers}. If the contacted node was drained, it no longer follows the state of the
   * others, so another node describes them.
   */
  static Json ask(AdminClient contacted) {
    Json own = contacted.json("/v1/status");
    String self = own.text("host_id");
    List<Answer> answers = new ArrayList<>();
    String address = "";
    List<Json> others = new ArrayList<>();
    for (Json node : own.at("nodes").elements()) {
      if (node.text("host_id").equals(self)) {
        address = node.text("address");
      } else {
        others.add(node);
      }
    }
    answers.add(new Answer(self, address, own, null));
    answers.addAll(askAll(others, contacted));
    Json seen =
        answers.stream().filter(Answer::isNormal).map(Answer::status).findFirst().orElse(own);
    Map<String, @Nullable Object> whole = new LinkedHashMap<>();
    seen.fields().forEach((name, field) -> whole.put(name, field.value()));
    for (String field : List.of("host_id", "node_state", "problems")) {
      whole.put(field, own.at(field).value());
    }
    whole.put("answers", answers.stream().map(ClusterStatus::describe).toList());
    return new Json(whole);
  }

  private static List<Answer> askAll(List<Json> nodes, AdminClient contacted) {
    List<Callable<Answer>> questions = new ArrayList<>();
    nodes.forEach(node -> questions.add(() -> ask(node, contacted)));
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

  private static Answer ask(Json node, AdminClient contacted) {
    String address = node.text("address");
    try {
      Json status = contacted.at(Reports.host(address), OTHERS_MILLIS).json("/v1/status");
      return status.text("host_id").equals(node.text("host_id"))
          ? new Answer(node.text("host_id"), address, status, null)
          : none(node, "another node answers at this address");
    } catch (CommandFailed failure) {
      return none(node, String.valueOf(failure.getMessage()));
    }
  }

  private static Answer none(Json node, String why) {
    return new Answer(node.text("host_id"), node.text("address"), new Json(null), why);
  }

  private static Map<String, @Nullable Object> describe(Answer answer) {
    Map<String, @Nullable Object> entry = new LinkedHashMap<>();
    entry.put("host_id", answer.hostId());
    entry.put("address", answer.address());
    entry.put("failure", answer.failure());
    entry.put("node_state", answer.status().at("node_state").value());
    entry.put("problems", answer.status().at("problems").value());
    entry.put("repair", answer.status().at("repair").value());
    Map<String, String> sees = new LinkedHashMap<>();
    for (Json node : answer.status().at("nodes").elements()) {
      sees.put(node.text("host_id"), node.text("status"));
    }
    entry.put("sees", sees);
    return entry;
  }
}
