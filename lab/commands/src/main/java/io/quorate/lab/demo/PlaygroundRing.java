package io.quorate.lab.demo;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.DeletedHints;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.DescribedEntry;
import io.quorate.admin.api.RingAnswers.ElectionTimer;
import io.quorate.admin.api.RingAnswers.RecentLog;
import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.Endpoints;
import io.quorate.client.Statement;
import io.quorate.lab.demo.Playground.Layout;
import io.quorate.lab.demo.PlaygroundNode.Phase;
import io.quorate.lab.demo.PlaygroundNode.Version;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.AtOnce;
import io.quorate.tools.cli.CommandFailed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one start of the playground, with the names A to E, and their state for the page.
 * Nodes are asked only when the page asks. Safe for concurrent use.
 */
final class PlaygroundRing {
  /** A row of a table in the keyspace {@code shop}. */
  record RowKey(String table, String key) {
    Statement select() {
      return Statement.of(
          "SELECT value, writetime(value) AS at FROM shop." + table + " WHERE key = ?", key);
    }

    Statement update(long value) {
      return Statement.of("UPDATE shop." + table + " SET value = ? WHERE key = ?", value, key);
    }
  }

  /** Tokens are texts, because JavaScript has no numbers of 64 bits. */
  record Placement(RowKey row, String token, List<String> replicas) {}

  /**
   * @param placement null while the nodes start, and for a new key while no node runs
   * @param tab the browser tab that controls the cluster; empty if none does
   */
  record View(
      Layout layout,
      boolean isReady,
      List<NodeView> nodes,
      Set<String> cuts,
      @Nullable Placement placement,
      List<SentRequests.Write> writes,
      List<String> tables,
      String tab) {}

  /**
   * @param hints the number of stored hints, by the name of their target
   * @param copy the node's own copy of the row; null if the node is no replica, or does not answer
   */
  record NodeView(
      String name,
      String datacenter,
      String console,
      @Nullable String token,
      Phase phase,
      boolean isSlow,
      List<String> seesUp,
      Map<String, Long> hints,
      @Nullable Version copy,
      @Nullable RaftView raft) {}

  /**
   * @param role null if the node has not answered. Then the rest is from its last answer
   */
  record RaftView(
      @Nullable String role,
      long term,
      @Nullable String leader,
      long commitIndex,
      List<DescribedEntry> entries,
      @Nullable String vote,
      @Nullable ElectionTimer timer) {
    RaftView withoutTimer() {
      return new RaftView(role, term, leader, commitIndex, entries, vote, null);
    }
  }

  private final Layout layout;
  private final List<PlaygroundNode> nodes;
  private final Map<String, Long> tokens;
  private final SentRequests sent = new SentRequests();

  /** The last logs of one moment, by the name of their node. Guarded by this. */
  private final Map<String, RaftView> logs = new HashMap<>();

  private @Nullable Placement placement;

  /**
   * @param tokens by the address of the node; empty while the nodes start
   */
  PlaygroundRing(Layout layout, List<PlaygroundNode> nodes, Map<String, Long> tokens) {
    this.layout = layout;
    this.nodes = List.copyOf(nodes);
    this.tokens = Map.copyOf(tokens);
  }

  Layout layout() {
    return layout;
  }

  List<PlaygroundNode> nodes() {
    return nodes;
  }

  SentRequests sent() {
    return sent;
  }

  void requireReady() {
    if (tokens.isEmpty()) {
      throw new CommandFailed("the nodes are still starting");
    }
  }

  /** Returns the node with a name from A to E. */
  PlaygroundNode node(String name) {
    requireReady();
    return nodes.get(name.charAt(0) - 'A');
  }

  String nameOf(String address) {
    for (int index = 0; index < nodes.size(); index++) {
      if (nodes.get(index).address().equals(address)) {
        return Character.toString('A' + index);
      }
    }
    throw new CommandFailed(address + " is not a node of the playground");
  }

  PlaygroundNode running() {
    return nodes.stream()
        .filter(PlaygroundNode::isRunning)
        .findFirst()
        .orElseThrow(() -> new CommandFailed("no node is running; restart one"));
  }

  /** Asks a node for the replicas of a row. */
  Placement place(RowKey row) {
    requireReady();
    Map<String, String> query = Map.of("keyspace", "shop", "table", row.table(), "key", row.key());
    Endpoints found = running().patientAdmin().send(TableAnswers.ENDPOINTS, query);
    return new Placement(
        row,
        found.token(),
        nodes.stream()
            .filter(node -> found.replicas().contains(node.config().nativeTransport()))
            .map(node -> nameOf(node.address()))
            .toList());
  }

  /** Deletes the hints of the running nodes, and returns their number. */
  long deleteHints() {
    return nodes.stream()
        .filter(PlaygroundNode::isRunning)
        .map(node -> node.patientAdmin().send(NodeAnswers.TRUNCATE_HINTS))
        .mapToLong(DeletedHints::deleted)
        .sum();
  }

  /** Asks the leader to hand its role to a node. Does nothing while there is no other leader. */
  void transferLeadership(PlaygroundNode to) {
    for (PlaygroundNode node : nodes) {
      if (node != to && node.log().filter(log -> log.role().equals("LEADER")).isPresent()) {
        node.patientAdmin().send(RingAnswers.TRANSFER, Map.of("to", to.address()));
      }
    }
  }

  synchronized void poll() {
    AtOnce.map(
        nodes,
        node -> {
          node.poll();
          return node;
        });
  }

  /** Asks all nodes for their state, and the replicas of a row for their copies. */
  synchronized View view(RowKey row, Set<String> cuts, String tab) {
    boolean isReady = !tokens.isEmpty();
    if (isReady) { // until then, the thread that starts the nodes polls them
      poll();
      StableSample.of(
              this::raftViews,
              views -> views.values().stream().map(RaftView::withoutTimer).toList())
          .ifPresent(this::adopt);
      if (placement == null || !placement.row().equals(row)) {
        placement = nodes.stream().anyMatch(PlaygroundNode::isRunning) ? place(row) : null;
      }
    }
    Placement placed = placement;
    List<NodeView> views = AtOnce.map(nodes, node -> view(node, placed));
    return new View(layout, isReady, views, cuts, placed, sent.writes(row), sent.tables(), tab);
  }

  private void adopt(Map<String, RaftView> answers) {
    logs.replaceAll((_, old) ->
        new RaftView(null, old.term(), null, old.commitIndex(), old.entries(), null, null));
    logs.putAll(answers);
  }

  /** Asks each running node once for its role, its vote and its log. */
  Map<String, RaftView> raftViews() {
    Map<String, RaftView> views = new TreeMap<>();
    for (Optional<RecentLog> answer : AtOnce.map(nodes, PlaygroundNode::log)) {
      answer.ifPresent(log -> views.put(nameOf(log.self().toString()), raftView(log)));
    }
    return views;
  }

  private RaftView raftView(RecentLog log) {
    String leader = log.leader() == null ? null : nameOf(log.leader().toString());
    String vote = log.vote() == null ? null : nameOf(log.vote().toString());
    return new RaftView(
        log.role(), log.term(), leader, log.commitIndex(), log.entries(), vote, log.timer());
  }

  private NodeView view(PlaygroundNode node, @Nullable Placement placed) {
    String name = nameOf(node.address());
    NodeConfig.Addresses addresses = node.config().addresses();
    Long token = tokens.get(node.address());
    Map<String, Long> hints = new TreeMap<>();
    node.figures().hints().forEach((target, count) -> hints.put(nameOf(target), count));
    return new NodeView(
        name,
        node.config().datacenter(),
        "http://" + addresses.listen() + ":" + addresses.adminPort() + "/",
        token == null ? null : token.toString(),
        node.phase(),
        node.isSlow(),
        node.figures().seenUp().stream().map(this::nameOf).sorted().toList(),
        hints,
        placed != null && placed.replicas().contains(name)
            ? node.copy(placed.row().select())
            : null,
        logs.get(name));
  }
}
