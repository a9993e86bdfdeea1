package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.OverviewAnswers;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.OwnershipAnswers.Begun;
import io.quorate.admin.api.OwnershipAnswers.Change;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.admin.api.OwnershipAnswers.Participant;
import io.quorate.environment.Endpoint;
import io.quorate.node.ownership.Streaming.Progress;
import io.quorate.node.state.Alert;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.io.PrintWriter;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Waits for changes of ownership to complete. Only the new owners know their progress, so each is
 * asked at its own admin port.
 */
final class TransitionWatch {
  private static final long PAUSE_MILLIS = 500;
  private static final String INTERRUPTED =
      "interrupted; the change continues, see 'nodetool cluster status'";
  private static final String CANCELLED = "the change was cancelled; ownership is as before";
  private static final int ANSWER_MILLIS = 2_000;

  private final AdminClient node;
  private final PrintWriter progress;

  /** Null until another node is asked. */
  private @Nullable Status status;

  private String lastLine = "";

  TransitionWatch(AdminClient node, PrintWriter progress) {
    this.node = node;
    this.progress = progress;
  }

  /** Returns the changes that are in progress, with the progress of each new owner. */
  Changes current() {
    Changes now = node.send(OwnershipAnswers.CHANGES);
    return new Changes(
        now.epoch(),
        now.state(),
        now.transitions().stream().map(this::withProgress).toList(),
        now.waiting(),
        now.behind(),
        now.fetching());
  }

  private Change withProgress(Change change) {
    List<Participant> receivers =
        change.receivers().stream()
            .map(it ->
                new Participant(
                    it.hostId(),
                    it.address(),
                    it.status(),
                    it.rack(),
                    it.tokens(),
                    fetching(it.address(), change.number())))
            .toList();
    return new Change(
        change.number(),
        change.kind(),
        change.step(),
        change.nodes(),
        change.keyspace(),
        change.replaced(),
        change.absent(),
        change.obstacle(),
        change.awaited(),
        receivers,
        change.fetching());
  }

  /** Returns the progress of a new owner; null when it does not answer. */
  private @Nullable Progress fetching(Endpoint address, long number) {
    try {
      status = status == null ? node.send(ClusterAnswers.STATUS) : status;
      Change theirs =
          of(node.at(address, status, ANSWER_MILLIS).send(OwnershipAnswers.CHANGES), number);
      return theirs == null ? null : theirs.fetching();
    } catch (CommandFailed unknown) {
      return null;
    }
  }

  /** Returns a change by its number; null when it is over. */
  static @Nullable Change of(Changes answer, long number) {
    return answer.transitions().stream()
        .filter(transition -> transition.number() == number)
        .findFirst()
        .orElse(null);
  }

  /**
   * Waits until a change is complete, and prints its progress.
   *
   * @param begun the response to the request that started the change
   * @throws CommandFailed when the change was cancelled
   */
  Changes awaitEnd(Begun begun) {
    Change transition = begun.begun();
    if (transition == null) {
      return current(); // the change was complete at once
    }
    long number = transition.number();
    Participant subject = transition.nodes().getFirst();
    while (true) {
      Changes now = current();
      Change current = of(now, number);
      String state = now.state();
      if (current == null) {
        boolean isDone =
            transition.kind().equals("MOVE")
                ? hasMoved(node.send(ClusterAnswers.STATUS), subject)
                : !isMember(subject.hostId());
        if (state.equals("NORMAL") && !isDone) {
          throw new CommandFailed(CANCELLED);
        }
        if (!state.equals("NORMAL") && !state.equals("DECOMMISSIONED")) {
          Pause.millis(PAUSE_MILLIS, INTERRUPTED);
          continue;
        }
        return now;
      }
      showAndPause(OwnershipReports.line(current));
    }
  }

  /** Starts a change of nodes, after the changes of the replication that are in its way. */
  Begun begin(AdminRoute<Begun> route) {
    while (true) {
      Begun answer = node.send(route.with("may_wait", true));
      if (answer.warnings() != null) {
        answer.warnings().forEach(warning -> progress.println("warning: " + warning));
      }
      if (answer.awaited() == null) {
        return answer;
      }
      showAndPause("waiting for " + OwnershipReports.line(answer.awaited()));
    }
  }

  private void showAndPause(String line) {
    if (!line.equals(lastLine)) {
      lastLine = line;
      progress.println(line);
    }
    Pause.millis(PAUSE_MILLIS, INTERRUPTED);
  }

  /** Returns whether the node has left the cluster. It may not have stopped serving yet. */
  boolean hasLeft() {
    InfoAnswer info = node.send(NodeAnswers.INFO);
    return switch (info.state()) {
      case "DECOMMISSIONED" -> true;
      // A node that has left is still NORMAL while it records that on its disk.
      case "NORMAL", "DRAINING" -> !isMember(info.hostId());
      default -> false;
    };
  }

  /**
   * Waits until a node that has left can be stopped.
   *
   * @throws CommandFailed when the node has not left, or must keep running
   */
  Changes awaitDrain() {
    Changes now = current();
    while (!now.state().equals("DECOMMISSIONED")) {
      if (!hasLeft()) {
        throw new CommandFailed(CANCELLED);
      }
      Pause.millis(PAUSE_MILLIS, INTERRUPTED);
      now = current();
    }
    checkArchive();
    return now;
  }

  /** A node that has left cannot start again, so it must not stop before its log is archived. */
  private void checkArchive() {
    for (SeenProblem each : node.send(OverviewAnswers.PROBLEMS)) {
      if (each.problem().equals(Alert.ARCHIVE_LATE.alert())) {
        throw new CommandFailed(
            "the node has left the cluster, but "
                + each.what()
                + "; keep it running, and repeat 'nodetool decommission' until it succeeds");
      }
    }
  }

  /** Returns whether a move is complete: the node has the new rack and weight. */
  static boolean hasMoved(Status status, Participant moved) {
    return status.nodes().stream()
        .anyMatch(member ->
            member.hostId().equals(moved.hostId())
                && member.rack().equals(moved.rack())
                && member.tokens() == moved.tokens());
  }

  private boolean isMember(UUID hostId) {
    return node.send(ClusterAnswers.STATUS).nodes().stream()
        .anyMatch(member -> member.hostId().equals(hostId));
  }
}
