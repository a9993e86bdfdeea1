package io.quorate.tools.nodetool;

import io.quorate.admin.api.RingAnswers.MemberState;
import io.quorate.admin.api.RingAnswers.RaftMember;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.admin.api.RingAnswers.Recovered;
import io.quorate.admin.api.RingAnswers.Survey;
import io.quorate.raft.PeerId;
import io.quorate.tools.cli.TextTable;
import io.quorate.tools.nodetool.Reports.Lines;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Formats the state of the metadata ring. */
final class MetadataReports {
  private MetadataReports() {}

  static String raft(RaftState raft) {
    Lines lines = new Lines();
    PeerId leader = raft.leader();
    lines.add("This node", raft.self() + ", " + raft.role());
    lines.add("Leader", leader == null ? "none" : leader);
    if (!raft.ring().equals("ring 0")) {
      lines.add("Ring", raft.ring().replace("ring ", "") + ", started by 'metadata recover'");
    }
    lines.add("Term", raft.term() + ", " + raft.leaderChanges() + " leader changes");
    lines.add(
        "Log",
        String.format(
            Locale.ROOT,
            "last %d, committed %d, applied %d, snapshot %d",
            raft.lastIndex(),
            raft.commitIndex(),
            raft.appliedIndex(),
            raft.snapshotIndex()));
    lines.add("Voters", peers(raft.voters()));
    if (!raft.outgoingVoters().isEmpty()) {
      lines.add("Outgoing voters", peers(raft.outgoingVoters()));
    }
    raft.warnings().forEach(warning -> lines.add("Warning", warning));
    if (raft.failure() != null) {
      lines.add("Failure", raft.failure());
    }
    boolean leads = raft.self().equals(leader);
    TextTable members =
        leads
            ? new TextTable("Member", "Kind", "Datacenter", "Rack", "Status", "Match", "Lag")
            : new TextTable("Member", "Kind", "Datacenter", "Rack", "Status");
    for (RaftMember member : raft.members()) {
      String kind = member.kind() + (member.witness() ? " (witness)" : "");
      List<Object> cells =
          new ArrayList<>(
              List.of(
                  member.peer(),
                  kind,
                  Objects.toString(member.datacenter(), ""),
                  Objects.toString(member.rack(), ""),
                  member.status()));
      if (leads) {
        cells.add(Objects.toString(member.matchIndex(), "-"));
        cells.add(Objects.toString(member.lag(), "-"));
      }
      members.row(cells.toArray());
    }
    String hint =
        leads || leader == null
            ? ""
            : "ask the leader, " + leader + ", for the lag of each member\n";
    return lines + (members.isEmpty() ? "" : "\n" + members) + hint;
  }

  /** Formats the state of all nodes that answered, and whether the majority is lost. */
  static String status(Survey status) {
    TextTable members =
        new TextTable("Member", "Ring", "Term", "Leader", "Committed", "Last", "Leaderless");
    for (MemberState member : status.members()) {
      PeerId leader = member.leader();
      members.row(
          member.peer(),
          member.ring().replace("ring ", ""),
          member.term(),
          leader == null ? "none" : leader,
          member.commitIndex(),
          member.lastIndex(),
          leader == null ? member.leaderlessMs() / 1_000 + " s" : "");
    }
    Lines lines = new Lines();
    lines.add("Ring", status.ring().replace("ring ", ""));
    if (!status.silent().isEmpty()) {
      lines.add("No answer from", peers(status.silent()));
    }
    status.members().stream()
        .filter(member -> member.failure() != null)
        .forEach(member -> lines.add("Out of the ring", member.peer() + ": " + member.failure()));
    status.members().stream()
        .filter(member -> member.withholdsVote())
        .forEach(member -> lines.add("Without a vote", member.peer()));
    lines.add(
        "Majority",
        status.majorityLost()
            ? "LOST; see 'nodetool metadata recover'"
            : "not lost: " + status.because());
    return lines + "\n" + members;
  }

  /** Formats the consequences of a recovery. */
  static String wouldRecover(Survey status) {
    StringBuilder out = new StringBuilder(status(status));
    out.append("\nThe majority of the voters does not answer: ")
        .append(peers(status.lostVoters()))
        .append(
            ".\n"
                + "If they can come back, wait for them: nothing is lost. If not, a recovery has"
                + " these effects:\n");
    out.append("- the new ring starts at ")
        .append(status.founder())
        .append(", with all entries known to be committed (up to ")
        .append(status.certainIndex())
        .append(");\n");
    long uncertain = status.uncertainEntries();
    if (uncertain > 0) {
      out.append("- ")
          .append(uncertain)
          .append(" later changes, which may not have been committed, are kept;\n");
    }
    status
        .droppedEntries()
        .forEach((peer, entries) ->
            out.append("- ")
                .append(entries)
                .append(" that only ")
                .append(peer)
                .append(" has are lost;\n"));
    return out.append("- changes that only the lost voters have are lost; it is unknown which;\n")
        .append("- the lost voters can never rejoin, and rows that only they have are lost:\n")
        .append("  remove or replace them afterwards.\n")
        .append("To do it: nodetool metadata recover --yes\n")
        .toString();
  }

  static String recovered(Recovered answer) {
    List<PeerId> followers = answer.followers();
    return "the new ring has started at "
        + answer.survey().founder()
        + (followers.isEmpty() ? "" : ", followed by " + peers(answer.followers()))
        + "\nremove or replace the lost nodes: "
        + peers(answer.survey().lostVoters())
        + "\n";
  }

  private static String peers(List<PeerId> peers) {
    return peers.stream().map(PeerId::name).collect(Collectors.joining(" "));
  }
}
