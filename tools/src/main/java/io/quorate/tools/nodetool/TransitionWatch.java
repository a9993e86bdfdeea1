package io.quorate.tools.nodetool;

import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Waits for changes of ownership to complete. Only the new owners know their progress, so each is
 * asked at its own address and the admin port of the contacted node.
 */
final class TransitionWatch {
  private static final long PAUSE_MILLIS = 500;
  private static final int ANSWER_MILLIS = 2_000;

  private final AdminClient node;
  private final PrintWriter progress;

  TransitionWatch(AdminClient node, PrintWriter progress) {
    this.node = node;
    this.progress = progress;
  }

  /** Returns the changes that are in progress, with the progress of each new owner. */
  Json current() {
    Map<String, @Nullable Object> answer = fields(node.json("/v1/transition"));
    List<Object> transitions = new ArrayList<>();
    for (Json transition : new Json(answer.get("transitions")).elements()) {
      List<Object> receivers = new ArrayList<>();
      for (Json receiver : transition.at("receivers").elements()) {
        Map<String, @Nullable Object> entry = fields(receiver);
        entry.put(
            "fetching",
            fetching(Reports.host(receiver.text("address")), transition.number("number")));
        receivers.add(entry);
      }
      Map<String, @Nullable Object> whole = fields(transition);
      whole.put("receivers", receivers);
      transitions.add(whole);
    }
    answer.put("transitions", transitions);
    return new Json(answer);
  }

  private static Map<String, @Nullable Object> fields(Json object) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    object.fields().forEach((name, field) -> fields.put(name, field.value()));
    return fields;
  }

  /** Returns the progress of a new owner; null when it does not answer. */
  private @Nullable Object fetching(String host, long number) {
    try {
      Json theirs = of(node.at(host, ANSWER_MILLIS).json("/v1/transition"), number);
      return theirs == null ? null : theirs.at("fetching").value();
    } catch (CommandFailed unknown) {
      return null;
    }
  }

  /** Returns a change by its number; null when it is over. */
  static @Nullable Json of(Json answer, long number) {
    for (Json transition : answer.at("transitions").elements()) {
      if (transition.number("number") == number) {
        return transition;
      }
    }
    return null;
  }

  /**
   * Waits until a change is complete, and prints its progress.
   *
   * @param begun the response to the request that started the change
   * @throws CommandFailed when the change was cancelled
   */
  Json awaitEnd(Json begun) {
    Json transition = begun.at("begun");
    if (transition.isNull()) {
      return current(); // the change was complete at once
    }
    long number = transition.number("number");
    String hostId = transition.at("node").text("host_id");
    String lastLine = "";
    while (true) {
      Json now = current();
      Json current = of(now, number);
      String state = now.text("state");
      if (current == null) {
        boolean isDone =
            transition.text("kind").equals("MOVE")
                ? hasMoved(node.json("/v1/status"), transition.at("node"))
                : !isMember(hostId);
        if (state.equals("NORMAL") && !isDone) {
          throw new CommandFailed("the change was cancelled; ownership is as before");
        }
        if (!state.equals("NORMAL") && !state.equals("DECOMMISSIONED")) {
          pause(); // the node is still draining
          continue;
        }
        return now;
      }
      String line = OwnershipReports.line(current);
      if (!line.equals(lastLine)) {
        lastLine = line;
        progress.println(line);
        progress.flush();
      }
      pause();
    }
  }

  /** Returns whether a move is complete: the node has the new rack and weight. */
  static boolean hasMoved(Json status, Json moved) {
    return status.at("nodes").elements().stream()
        .anyMatch(member ->
            member.text("host_id").equals(moved.text("host_id"))
                && member.text("rack").equals(moved.text("rack"))
                && member.number("tokens") == moved.number("tokens"));
  }

  private boolean isMember(String hostId) {
    return node.json("/v1/status").at("nodes").elements().stream()
        .anyMatch(member -> member.text("host_id").equals(hostId));
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted; the change continues, see 'nodetool cluster status'");
    }
  }
}
