package io.quorate.tools.shell;

import io.quorate.client.ConnectionException;
import io.quorate.client.QuorateException;
import io.quorate.client.ResultPage;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.tools.cli.CommandFailed;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The shell's connection to one node. With failover enabled, it moves to another node when that one
 * is gone, and keeps the keyspace and the login. It never sends a write twice. Used by one thread.
 */
final class ShellSession implements AutoCloseable {
  private static final Set<String> READS = Set.of("SELECT", "DESC", "DESCRIBE", "EXPLAIN", "LIST");
  private static final long NODES_MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final String UNKNOWN =
      "; the outcome of the statement is unknown: it may have been executed";

  private final Consumer<String> notes;
  private SessionBuilder builder;
  private Session session;

  /** The settings of {@link #builder} without a contact point; null without failover. */
  private @Nullable SessionBuilder anyNode;

  /** The last known nodes, the connected one first. */
  private List<NodeInfo> nodes = List.of();

  private long nodesReadNanos;

  /**
   * Connects to a node.
   *
   * @param notes receives messages for the user
   */
  ShellSession(SessionBuilder builder, Consumer<String> notes) {
    this.builder = builder;
    this.session = builder.build();
    this.notes = notes;
  }

  void enableFailover(SessionBuilder withoutContactPoint) {
    anyNode = withoutContactPoint;
    readNodes();
  }

  private void readNodes() {
    nodesReadNanos = System.nanoTime();
    try {
      nodes = PeerTables.nodes(session);
    } catch (QuorateException | NumberFormatException e) { // another partitioner has other tokens
      notes.accept("cannot list the nodes for failover: " + e.getMessage());
    }
  }

  /** Returns the session as it is, without any I/O. */
  Session current() {
    return session;
  }

  /** Returns the session. If its connection closed while the shell was idle, reconnects first. */
  Session connected() {
    if (anyNode != null
        && session.metrics().values().stream().allMatch(node -> node.openConnections() == 0)) {
      try {
        open(builder);
      } catch (ConnectionException e) {
        if (!failOver()) {
          throw e;
        }
      }
    }
    return session;
  }

  /** Reconnects with other settings. If that fails, the old session stays open. */
  void change(UnaryOperator<SessionBuilder> setting) {
    try {
      open(setting.apply(builder.copy()));
    } catch (ConnectionException e) {
      if (!failOver()) {
        throw e;
      }
      open(setting.apply(builder.copy()));
    }
    anyNode = anyNode == null ? null : setting.apply(anyNode.copy());
  }

  private void open(SessionBuilder settings) {
    Session opened = settings.build();
    session.close();
    session = opened;
    builder = settings;
  }

  /** Opens a second session, whose requests yield to other clients. */
  Session openBatchSession() {
    return builder.copy().batchWorkload().build();
  }

  /** Runs a statement. After a failover, only a read is retried. */
  ResultPage execute(Statement statement) {
    Session used = connected();
    try {
      ResultPage page = used.execute(statement);
      if (anyNode != null && System.nanoTime() - nodesReadNanos > NODES_MAX_AGE_NANOS) {
        readNodes();
      }
      return page;
    } catch (ConnectionException e) {
      if (!e.isConnectionLost() && !e.isTimeout()) {
        throw e;
      }
      String why = e.isTimeout() && anyNode == null ? "" : diagnose(e);
      if (!used.equals(session) && READS.contains(StatementSplitter.firstWord(statement.text()))) {
        notes.accept("retrying the read");
        return session.execute(statement);
      }
      throw new CommandFailed(e.getMessage() + why + UNKNOWN, e);
    }
  }

  /** Probes the node with a new connection, and fails over if it is gone. Returns the finding. */
  private String diagnose(ConnectionException failure) {
    try (Session _ = builder.copy().build()) {
      return failure.isTimeout()
          ? ""
          : "; the node accepts new connections, so it restarted or dropped this one,"
              + " or the network failed";
    } catch (ServerException e) {
      return "; the node now refuses this session (" + e.getMessage() + ")";
    } catch (ConnectionException e) {
      return failOver()
          ? ""
          : "; the node has stopped, or cannot be reached (" + e.getMessage() + ")";
    }
  }

  /** Moves to the first node that answers, preferring this data centre. Ctrl-C ends the search. */
  private boolean failOver() {
    SessionBuilder template = anyNode;
    if (template == null || nodes.isEmpty()) {
      return false;
    }
    NodeInfo lost = nodes.getFirst();
    Predicate<NodeInfo> isRemote = node -> !node.datacenter().equals(lost.datacenter());
    for (NodeInfo node :
        nodes.stream().skip(1).sorted(Comparator.comparing(isRemote::test)).toList()) {
      if (!Thread.currentThread().isInterrupted() && moveTo(node, template)) {
        notes.accept(
            lost.nativeTransport()
                + " is unreachable; now connected to "
                + node.nativeTransport()
                + (isRemote.test(node) ? ", so LOCAL_ levels now mean " + node.datacenter() : ""));
        return true;
      }
    }
    return false;
  }

  private boolean moveTo(NodeInfo node, SessionBuilder template) {
    Endpoint address = node.nativeTransport();
    SessionBuilder settings = template.copy().contactPoint(address.host(), address.port());
    // Behind a tunnel, the address of a peer may lead to another cluster.
    try (Session probe = settings.build()) {
      List<NodeInfo> seen = PeerTables.nodes(probe);
      if (!seen.isEmpty() && seen.getFirst().hostId().equals(node.hostId())) {
        open(settings);
        nodes = seen;
        return true;
      }
      notes.accept("skipping " + address + ": another node answers there");
    } catch (QuorateException e) {
      notes.accept("skipping " + address + ": " + e.getMessage());
    }
    return false;
  }

  @Override
  public void close() {
    session.close();
  }
}
