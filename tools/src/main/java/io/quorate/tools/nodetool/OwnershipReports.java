package io.quorate.tools.nodetool;

import io.quorate.admin.api.OwnershipAnswers.Change;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.admin.api.OwnershipAnswers.Participant;
import io.quorate.admin.api.OwnershipAnswers.Plan;
import io.quorate.admin.api.OwnershipAnswers.Waiting;
import io.quorate.admin.api.OwnershipPlan;
import io.quorate.node.ownership.Streaming.Progress;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats changes of ownership. */
public final class OwnershipReports {
  private OwnershipReports() {}

  static String status(Changes answer) {
    List<String> parts = new ArrayList<>();
    answer.transitions().forEach(transition -> parts.add(change(transition)));
    if (parts.isEmpty()) {
      parts.add("no change of ownership is in progress (metadata epoch " + answer.epoch() + ")\n");
    }
    Reports.Lines lines = new Reports.Lines();
    for (Waiting waiting : answer.waiting()) {
      lines.add(
          "New node",
          addresses(List.of(waiting.node()))
              + " "
              + Objects.toString(waiting.reason(), "is about to join"));
    }
    for (Participant behind : answer.behind()) {
      lines.add(
          "Behind",
          addresses(List.of(behind))
              + " has missed a change. It catches up automatically when it is back");
    }
    if (!answer.waiting().isEmpty() || !answer.behind().isEmpty()) {
      parts.add(lines.toString());
    }
    return String.join("\n", parts);
  }

  private static String change(Change transition) {
    Reports.Lines lines = new Reports.Lines();
    lines.add("Change " + transition.number(), transition.kind() + " of " + subjects(transition));
    if (transition.nodes().size() == 1) {
      lines.add("Host ID", transition.nodes().getFirst().hostId());
    }
    if (!transition.replaced().isEmpty()) {
      lines.add("Replaces", addresses(transition.replaced()));
    }
    lines.add("Step", transition.step() + ": " + meaning(transition));
    List<Participant> awaited = transition.awaited();
    lines.add("Awaited", awaited.isEmpty() ? "nobody" : addresses(awaited));
    if (!transition.absent().isEmpty()) {
      lines.add("Left out", addresses(transition.absent()));
    }
    String advice = advice(transition);
    if (advice != null) {
      lines.add("Held up", advice);
    }
    TextTable table = new TextTable("Receiver", "Status", "Subranges", "Of", "Bytes", "Trouble");
    for (Participant receiver : transition.receivers()) {
      Progress fetching = receiver.fetching();

      table.row(
          receiver.address(),
          receiver.status(),
          fetching != null ? fetching.donePieces() : "?",
          fetching != null ? fetching.pieces() : "?",
          fetching != null ? Amounts.bytes(fetching.bytes()) : "?",
          fetching == null ? "" : Objects.toString(fetching.trouble(), ""));
    }
    return lines + (table.isEmpty() ? "" : "\n" + table);
  }

  private static String subjects(Change transition) {
    if (transition.nodes().isEmpty()) {
      return "keyspace " + transition.keyspace();
    }
    return transition.nodes().stream()
        .map(node -> node.address().toString())
        .collect(Collectors.joining(", "));
  }

  private static String meaning(Change transition) {
    return switch (transition.step()) {
      case "WRITE_BOTH" -> "writes go to all owners; the new ones fetch rows";
      default -> "reads go to the new owners; it can no longer be cancelled";
    };
  }

  private static String addresses(List<Participant> nodes) {
    return nodes.stream()
        .map(node -> node.address() + (node.isDown() ? " (DOWN)" : ""))
        .collect(Collectors.joining(", "));
  }

  private static @Nullable String advice(Change transition) {
    if (transition.obstacle() != null) {
      return "the change " + transition.obstacle();
    }
    boolean waits =
        transition.awaited().stream().anyMatch(Participant::isDown)
            || transition.receivers().stream().anyMatch(Participant::isDown);
    return waits
        ? "nodes that stay down are left out after leave_out_nodes_after, or at once by 'nodetool"
            + " cluster skip ADDRESS'"
        : null;
  }

  static String netStats(Changes answer) {
    Reports.Lines lines = new Reports.Lines();
    Progress fetching = answer.fetching();
    lines.add("Mode", answer.state());
    lines.add("Fetching", fetching == null ? "nothing" : subranges(fetching));
    return lines.toString();
  }

  /** Formats the progress of a change in one line. */
  static String line(Change transition) {
    String what = transition.kind() + " of " + subjects(transition) + ", " + transition.step();
    if (transition.obstacle() != null) {
      return what + ": " + transition.obstacle();
    }
    List<Participant> awaited = transition.awaited();
    if (!awaited.isEmpty()) {
      return what + ": waiting for " + addresses(awaited);
    }
    List<Participant> receivers = transition.receivers();
    return switch (receivers.size()) {
      case 0 -> what;
      case 1 ->
          what
              + ": "
              + receivers.getFirst().address().brief()
              + " "
              + subranges(receivers.getFirst().fetching());
      default -> what + ": " + subrangesOfAll(receivers);
    };
  }

  /**
   * {@code 3 nodes, 24 of 96 subranges, 6.40 MiB}. The status command shows each node on its own
   * line.
   */
  private static String subrangesOfAll(List<Participant> receivers) {
    List<Progress> known =
        receivers.stream().map(Participant::fetching).filter(Objects::nonNull).toList();
    if (known.isEmpty()) {
      return receivers.size() + " nodes fetch";
    }
    String who =
        (known.size() < receivers.size() ? known.size() + " of " : "")
            + receivers.size()
            + " nodes, ";
    Progress sum = known.stream().reduce(Progress::and).orElseThrow();
    StringBuilder out = new StringBuilder(who + Amounts.subranges(sum));
    for (Participant node : receivers) {
      if (node.fetching() != null && node.fetching().trouble() != null) {
        out.append("; " + node.address().brief() + ": " + node.fetching().trouble());
      }
    }
    return out.toString();
  }

  private static String subranges(@Nullable Progress fetching) {
    return fetching == null ? "fetches" : Amounts.subrangesAndTrouble(fetching);
  }

  static String plan(Plan answer) {
    OwnershipPlan.Preview plan = answer.preview();
    TextTable moves = new TextTable("Keyspace", "From", "To", "Ranges", "Of the ring", "Bytes");
    for (OwnershipPlan.Move move : plan.moves()) {
      moves.row(
          move.keyspace(),
          Reports.host(move.from()),
          Reports.host(move.to()),
          move.ranges().size(),
          Amounts.percent(move.share()),
          "~" + Amounts.bytes(move.bytes()));
    }
    TextTable nodes = new TextTable("Node", "Owns", "After");
    for (OwnershipPlan.Share node : plan.nodes()) {
      nodes.row(
          Reports.host(node.address()),
          Amounts.percent(node.owns()),
          Amounts.percent(node.ownsAfter()));
    }
    String time =
        moves.isEmpty() || plan.seconds() == null
            ? ""
            : "at stream_throughput it takes about "
                + Amounts.duration(Math.max(1, plan.seconds()))
                + "\n";
    String waits = plan.waitsFor() == null ? "" : "it waits for " + plan.waitsFor() + "\n";
    String alive =
        answer.alive().stream()
            .map(node -> node.brief() + " is alive: stop it first\n")
            .collect(Collectors.joining());
    return alive + waits + (moves.isEmpty() ? "no rows move\n" : moves + time) + "\n" + nodes;
  }
}
