package io.quorate.admin.monitor;

import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.health.Peers.Link;
import io.quorate.coordinator.health.Peers.Trouble;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Finds the sick nodes and the bad links in the measurements of {@link Peers}. Requests avoid them
 * at once, but an operator hears only of those that last.
 *
 * <p>Owned by the thread of {@link ProblemWatch}.
 */
final class PeerProblems {
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeCore node;
  private final Peers peers;

  /** The nodes that reported a trouble at the last look. */
  private Set<UUID> wereSick = Set.of();

  PeerProblems(NodeCore node) {
    this.node = node;
    this.peers = node.internode().peers();
  }

  /** Returns the present problems. Called every ten seconds. */
  List<Problem> find() {
    List<Problem> problems = new ArrayList<>();
    Set<UUID> sick = new TreeSet<>();
    for (NodeInfo other : node.metadata().members()) {
      if (node.membership().isDeaf(other.hostId())) {
        String host = other.internode().brief();
        problems.add(
            Alert.LINK_BROKEN.because(
                "messages from %s do not reach %s, which runs and can send: open its incoming port %d"
                    .formatted(node.self().internode().brief(), host, other.internode().port())));
      }
      Trouble trouble = peers.reportOf(other.hostId());
      if (trouble != null && sick.add(other.hostId()) && wereSick.contains(other.hostId())) {
        // Without figures, so that the overview lists the reports of all nodes as one problem.
        problem(other, trouble, "").ifPresent(problems::add);
      }
    }
    wereSick = sick;
    for (Link link : peers.links()) {
      Trouble trouble = link.trouble();
      if (trouble != null
          && link.troubledNanos() >= LASTING_NANOS
          && !(trouble == Trouble.SLOW_LINK && sick.contains(link.node().hostId()))) {
        problem(link.node(), trouble, figure(link, trouble)).ifPresent(problems::add);
      }
    }
    return problems;
  }

  private Optional<Problem> problem(NodeInfo about, Trouble trouble, String figure) {
    String own = node.self().internode().brief();
    String host = about.internode().brief();
    return Optional.ofNullable(
        switch (trouble) {
          case SLOW_DISK ->
              Alert.NODE_SICK.because(
                  host + " has a much slower disk than the other nodes" + figure);
          case REFUSING_DISK ->
              Alert.NODE_SICK.because(host + " cannot store rows: its disk is full or fails");
          case STALLED_DISK ->
              Alert.NODE_SICK.because(
                  host + " cannot store anything: its disk hangs, is full or fails");
          case STOPPED_RAFT ->
              Alert.METADATA_MEMBER_FAILED.because(
                  host + " has dropped out of the metadata ring until its next start");
          case SLOW_NODE ->
              Alert.NODE_SICK.because(
                  host + " has a slow network or is short of CPU time" + figure);
          case SLOW_LINK ->
              Alert.LINK_SLOW.because(
                  "the link between " + own + " and " + host + " is slow" + figure);
          case DEAF -> broken(own, host);
          case SILENT -> broken(host, own);
          case WRONG_CLOCK -> null; // that node has an alert of its own
        });
  }

  private static Problem broken(String from, String to) {
    return Alert.LINK_BROKEN.because(
        "messages from " + from + " do not reach " + to + ", although both nodes are up");
  }

  private String figure(Link link, Trouble trouble) {
    return switch (trouble) {
      case SLOW_DISK ->
          ": a sync takes "
              + millis(link.syncNanos())
              + (node.engine().writePacer().isDiskBehind()
                  ? ", and the disk cannot keep up with the writes"
                  : "");
      case SLOW_NODE -> ": its shortest round trip takes " + millis(shortestRoundTripNanos());
      case SLOW_LINK -> ": a round trip takes " + millis(link.roundTripNanos());
      case REFUSING_DISK, STALLED_DISK, STOPPED_RAFT, WRONG_CLOCK, DEAF, SILENT -> "";
    };
  }

  private long shortestRoundTripNanos() {
    return peers.links().stream()
        .mapToLong(Link::roundTripNanos)
        .filter(nanos -> nanos > 0)
        .min()
        .orElse(0);
  }

  private static String millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
  }
}
