package io.quorate.admin.http;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.InitProgress;
import io.quorate.admin.api.ClusterAnswers.InitState;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.Callback;
import io.quorate.environment.Printable;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.ChangeSetting;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.node.core.NodeCore;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the scripts that run once for the cluster. {@code quorate init-scripts} runs
 * them, and records each step here before it takes the step.
 *
 * <pre>
 *   {@link ClusterSettings#INIT_SCRIPTS} := previous epoch | state | host ID | run | place
 * </pre>
 *
 * <p>A cluster that has keyspaces skips scripts that have not begun. But a caller that has seen the
 * cluster without keyspaces says {@code due=true}, so that a client cannot cancel the scripts.
 *
 * <p>The run is a random ID of the command. So a command can repeat a request whose outcome is
 * unknown, and two commands never send the same text. Safe for concurrent use.
 */
record InitScriptsApi(NodeCore node) {
  void addTo(AdminServer server) {
    server.add(ClusterAnswers.INITIALIZED, (request, reply) -> reply.accept(health(request)));
    server.add(ClusterAnswers.INIT_PROGRESS, this::show);
    server.add(ClusterAnswers.RECORD_INIT_STEP, this::record);
  }

  /** A node that is joining may not have the metadata yet. */
  private @Nullable Reply notReady() {
    return node.life().isNormal() ? null : Reply.error(503, "not ready: " + node.life().state());
  }

  private Reply health(Request request) {
    Reply notReady = notReady();
    if (notReady != null) {
      return notReady;
    }
    InitProgress progress = progress(request.isTrue("due"));
    int unfinished = progress.state() == InitState.STOPPED ? 500 : 503;
    return Reply.text(progress.state().isFinal() ? 200 : unfinished, progress.description() + "\n");
  }

  private void show(Request request, Responder reply) {
    Reply notReady = notReady();
    reply.accept(notReady == null ? Reply.json(progress(request.isTrue("due"))) : notReady);
  }

  private InitProgress progress(boolean isDue) {
    ClusterMetadata metadata = node.metadata();
    ClusterSettings.Value value = metadata.settings().values().get(ClusterSettings.INIT_SCRIPTS);
    if (value == null) {
      if (!isDue && !metadata.keyspaces().isEmpty()) {
        return notBegun(InitState.SKIPPED, "do not run, because the cluster has keyspaces already");
      }
      return notBegun(InitState.DUE, "have not begun");
    }
    String[] words = value.text().split(" ", 5);
    InitState state = InitState.valueOf(words[1]);
    UUID hostId = UUID.fromString(words[2]);
    String place = words[4];
    NodeInfo member = metadata.member(hostId);
    String runner = member == null ? hostId.toString() : member.internode().brief();
    String description =
        switch (state) {
          case RUNNING ->
              "the init script %s was begun on %s%s, and has not ended"
                  .formatted(place, runner, node.isAlive(hostId) ? "" : ", which is down");
          case STOPPED -> "the init scripts have stopped at " + place + ", on " + runner;
          case DONE, DUE, SKIPPED -> "the init scripts have run";
        };
    return new InitProgress(state, value.epoch(), hostId.equals(node.hostId()), place, description);
  }

  private static InitProgress notBegun(InitState state, String predicate) {
    return new InitProgress(state, 0, false, "", "the init scripts " + predicate);
  }

  private void record(Request request, Responder reply) {
    String state = request.required("state");
    if (!state.matches("RUNNING|STOPPED|DONE")) {
      throw new IllegalArgumentException("'state' must be RUNNING, STOPPED or DONE");
    }
    String text =
        "%d %s %s %s %s"
            .formatted(
                request.number("epoch", 0),
                state,
                node.hostId(),
                UUID.fromString(request.required("run")),
                Printable.line(request.parameterOr("place", "")));
    ChangeSetting change = new ChangeSetting(ClusterSettings.INIT_SCRIPTS, text);
    node.ring()
        .change(
            MetadataChange.requested(request.requester(), change),
            node.ringDeadlineNanos(),
            Callback.of(
                _ -> reply.accept(outcome(text)), failure -> reply.error(503, failure.message())));
  }

  /** The ring refuses a repeated change, so only the present text tells whether it has worked. */
  private Reply outcome(String text) {
    InitProgress progress = progress(true);
    ClusterSettings.Value value =
        node.metadata().settings().values().get(ClusterSettings.INIT_SCRIPTS);
    return value != null && value.text().equals(text) && value.epoch() == progress.epoch()
        ? Reply.json(progress)
        : Reply.error(409, progress.description());
  }
}
