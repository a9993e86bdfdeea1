package io.quorate.lab.drill;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.GossipState;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.lab.drill.EventLog.EventType;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks one node again and again which other nodes are up, and which node leads the metadata ring.
 * Logs each change. A change is logged up to {@link #INTERVAL_NANOS} after it happened, or later if
 * the node answers slowly.
 *
 * <p>Each observer has its own thread, because a node that hangs blocks the thread until the
 * request times out.
 */
final class NodeObserver implements AutoCloseable {
  static final long INTERVAL_NANOS = 25_000_000;
  private static final int ANSWER_MILLIS = 1_000;

  private final NodeDirectory node;
  private final AdminClient admin;
  private final EventLog eventLog;

  /** The names of all nodes, by the address that they use among each other. */
  private final Map<String, String> names;

  private final Map<String, EventType> seen = new HashMap<>();
  private final Thread thread;
  private String leader = "";
  private volatile boolean stopped;

  NodeObserver(NodeDirectory node, List<NodeDirectory> all, EventLog eventLog) {
    this.node = node;
    NodeConfig config = node.config();
    this.admin =
        new AdminClient(config.addresses().listen(), config.addresses().adminPort(), ANSWER_MILLIS);
    this.eventLog = eventLog;
    this.names = new HashMap<>();
    all.forEach(one -> names.put(one.config().internode().toString(), one.name()));
    this.thread = Thread.ofVirtual().name("observer " + node.name()).start(this::run);
  }

  private void run() {
    while (!stopped) {
      try {
        poll();
      } catch (CommandFailed gone) {
        // The node was killed, or hangs. When it answers again, log all that it reports.
        seen.clear();
        leader = "";
      }
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
  }

  private void poll() {
    for (GossipState peer : admin.send(ClusterAnswers.GOSSIP)) {
      String name = names.get(peer.address());
      if (name != null && !name.equals(node.name())) {
        EventType type =
            peer.suspect() ? EventType.SUSPECT : peer.alive() ? EventType.UP : EventType.DOWN;
        if (seen.put(name, type) != type) {
          eventLog.add(node.name(), name, type, "");
        }
      }
    }
    RaftState raft = admin.send(RingAnswers.RAFT);
    String leads = Objects.toString(raft.leader(), "");
    String leaderAndTerm = leads + " in term " + raft.term();
    if (!leads.isEmpty() && !leaderAndTerm.equals(leader)) {
      leader = leaderAndTerm;
      eventLog.add(
          node.name(), names.getOrDefault(leads, leads), EventType.LEADS, "term " + raft.term());
    }
  }

  @Override
  public void close() {
    stopped = true;
    Pause.untilEnded(thread);
  }
}
