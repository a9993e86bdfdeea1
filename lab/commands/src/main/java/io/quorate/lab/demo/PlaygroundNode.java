package io.quorate.lab.demo;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.PendingHints;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.RecentLog;
import io.quorate.client.ConnectionException;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.config.NodeConfig;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node of the playground: its process, a session that connects only to it, and its last report.
 * Safe for concurrent use.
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
    /** Starts or resumes the process, and ends its delay. */
    HEAL
  }

  /**
   * @param seenUp the internode addresses of the nodes that this node sees as up, with its own
   * @param hints the number of stored hints, by the internode address of their target
   */
  record Figures(List<String> seenUp, Map<String, Long> hints) {}

  /** A value with the timestamp of its write. Both are 0 if there is no row. */
  record Version(long value, long timestampMicros) {
    static Version of(@Nullable Row row) {
      return row == null ? new Version(0, 0) : new Version(row.getLong("value"), row.getLong("at"));
    }
  }

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  private final LocalCluster cluster;
  private final NodeDirectory directory;
  private final NodeConfig config;
  private final AdminClient admin;
  private volatile Phase phase = Phase.STARTING;
  private volatile boolean isSlow;
  private volatile @Nullable Session session;
  private volatile Figures figures = new Figures(List.of(), Map.of());

  PlaygroundNode(LocalCluster cluster, NodeDirectory directory) {
    this.cluster = cluster;
    this.directory = directory;
    this.config = directory.config();
    this.admin = directory.admin();
  }

  NodeConfig config() {
    return config;
  }

  /** Returns the internode address, by which traces, gossip and Raft name this node. */
  String address() {
    return config.internode().toString();
  }

  /** Returns a client for commands that take longer. */
  AdminClient patientAdmin() {
    return directory.admin(REQUEST_LIMIT);
  }

  Phase phase() {
    return phase;
  }

  boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  boolean isSlow() {
    return isSlow;
  }

  /** Returns the last figures that the node has reported. */
  Figures figures() {
    return figures;
  }

  /** Sends a statement to this node, which coordinates it. */
  ResultPage execute(Statement statement) {
    Session open = session;
    if (open == null || !isRunning()) {
      throw new CommandFailed("this node is not running; choose another one");
    }
    return open.execute(statement);
  }

  /**
   * Asks a replica for its own value. At ONE, a replica asks no other node, and repairs none.
   *
   * @return null if the replica does not answer
   */
  @Nullable Version copy(Statement select) {
    try {
      return Version.of(execute(select.withConsistency(ConsistencyLevel.ONE)).first());
    } catch (CommandFailed | ServerException | ConnectionException noAnswer) {
      return null;
    }
  }

  /** Asks the node for the end of its Raft log; empty if it does not answer. */
  Optional<RecentLog> log() {
    try {
      return isStopped() ? Optional.empty() : Optional.of(admin.send(RingAnswers.RAFT_LOG));
    } catch (CommandFailed noAnswer) {
      return Optional.empty();
    }
  }

  private boolean isStopped() {
    return phase == Phase.KILLED || phase == Phase.PAUSED;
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
      case SLOW -> isSlow = true;
      case HEAL -> heal();
    }
  }

  private void heal() {
    isSlow = false;
    if (directory.process().isEmpty()) {
      cluster.launch(directory);
      phase = Phase.STARTING;
    } else if (phase == Phase.PAUSED) {
      directory.pause(false);
      phase = Phase.STARTING;
    }
  }

  /** Asks the node for new figures, and connects to it if it has started. One thread at a time. */
  void poll() {
    if (isStopped()) {
      return;
    }
    try {
      figures =
          new Figures(
              admin.send(ClusterAnswers.STATUS).nodes().stream()
                  .filter(NodeStatus::isUp)
                  .map(node -> node.address().toString())
                  .toList(),
              Stream.of(admin.send(NodeAnswers.HINTS))
                  .collect(Collectors.toMap(each -> "" + each.address(), PendingHints::hints)));
      if (phase == Phase.STARTING) {
        connect();
      }
    } catch (CommandFailed | ConnectionException | ServerException noAnswer) {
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
        directory
            .session()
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
