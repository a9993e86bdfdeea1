package io.quorate.tools.demo;

import io.quorate.client.ConnectionError;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.api.ClusterAnswers.NodeStatus;
import io.quorate.node.api.ClusterAnswers.Status;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import io.quorate.node.api.RingAnswers.RaftState;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.cluster.FaultProxy.Link;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A node of the playground: its process, its network, a session that connects only to it, and its
 * last report. Safe for concurrent use.
 */
final class PlaygroundNode {
  enum Phase {
    STARTING,
    RUNNING,
    PAUSED,
    KILLED
  }

  /** The things that a person can do to a node. */
  enum Action {
    KILL,
    PAUSE,
    SLOW,
    CUT,
    /** Starts or resumes the process, and repairs its network. */
    HEAL
  }

  /** The state of a node for the page. The report is the last one that the node has given. */
  record View(int number, String datacenter, Phase phase, Link link, @Nullable Figures report) {}

  record Figures(
      RaftState raft,
      long nodesSeenUp,
      long pendingHints,
      long readRepairs,
      long repairLagSeconds,
      long repairDifferences) {}

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(4);

  private final LocalCluster cluster;
  private final NodeDirectory directory;
  private final NodeConfig config;
  private final AdminClient admin;
  private volatile Phase phase = Phase.STARTING;
  private volatile Link link = Link.HEALTHY;
  private volatile @Nullable Session session;
  private volatile @Nullable Figures report;

  PlaygroundNode(LocalCluster cluster, NodeDirectory directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.config = directory.config();
    this.admin = directory.admin();
  }

  int number() {
    return directory.number();
  }

  NodeConfig config() {
    return config;
  }

  AdminClient admin() {
    return admin;
  }

  Link link() {
    return link;
  }

  boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  /** Returns whether the node serves requests and sees this many nodes as up. */
  boolean seesUp(int nodes) {
    Figures last = report;
    return isRunning() && last != null && last.nodesSeenUp() == nodes;
  }

  View view() {
    return new View(number(), config.datacenter(), phase, link, report);
  }

  /** Sends a statement to this node, which coordinates it. */
  ResultPage execute(Statement statement) {
    Session open = session;
    if (open == null || !isRunning()) {
      throw new CommandFailed("node " + number() + " is not running; send this to another node");
    }
    return open.execute(statement);
  }

  synchronized void apply(Action action) {
    switch (action) {
      case KILL -> {
        phase = Phase.KILLED;
        cluster.kill(directory);
      }
      case PAUSE -> {
        directory.pause(true);
        phase = Phase.PAUSED;
      }
      case SLOW -> link = Link.SLOW;
      case CUT -> link = Link.CUT;
      case HEAL -> heal();
    }
  }

  private void heal() {
    link = Link.HEALTHY;
    if (directory.process().isEmpty()) {
      cluster.launch(directory);
      phase = Phase.STARTING;
    } else if (phase == Phase.PAUSED) {
      directory.pause(false);
      phase = Phase.STARTING;
    }
  }

  /**
   * Asks the node for a new report, and connects to it if it has started. One thread calls this.
   */
  void poll() {
    if (phase == Phase.KILLED || phase == Phase.PAUSED) {
      return;
    }
    try {
      InfoAnswer info = admin.get("/v1/info", InfoAnswer.class);
      Status status = admin.get("/v1/status", Status.class);
      report =
          new Figures(
              admin.get("/v1/raft", RaftState.class),
              status.nodes().stream().filter(NodeStatus::isUp).count(),
              info.hints().pending(),
              info.readRepairs(),
              status.repair().lagSeconds(),
              status.repair().differences());
      if (phase == Phase.STARTING) {
        connect();
      }
    } catch (CommandFailed | ConnectionError | RequestError noAnswer) {
      noticeExit(); // otherwise the node is still starting, and the next poll asks again
    }
  }

  private synchronized void noticeExit() {
    if (directory.process().isEmpty()) {
      phase = Phase.KILLED;
    }
  }

  /** Opens a new session, because the old one waits ever longer between its attempts. */
  private void connect() {
    disconnect();
    session =
        Session.builder()
            .contactPoint(config.listenAddress(), config.nativeTransportPort())
            .onlyContactPoints()
            .localDatacenter(config.datacenter())
            .requestTimeout(REQUEST_LIMIT)
            .build();
    synchronized (this) {
      if (phase == Phase.STARTING) {
        phase = Phase.RUNNING;
      }
    }
  }

  void disconnect() {
    Session open = session;
    session = null;
    if (open != null) {
      open.close();
    }
  }
}
