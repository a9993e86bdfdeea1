package io.quorate.lab.drill;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.client.NodeListener;
import io.quorate.client.PreparedStatement;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.cluster.SteadyLoad.Write;
import io.quorate.lab.cluster.Tally;
import io.quorate.lab.drill.EventLog.Event;
import io.quorate.lab.drill.EventLog.EventType;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a drill: nodes under load, observers, and the steps that several drills share.
 */
final class Stage implements AutoCloseable {
  static final String TABLE = "drill.rows";

  static final Map<String, String> SETTINGS = Map.of("allow_anonymous", "true");

  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final int CONCURRENT_READS = 64;
  private static final int READ_ATTEMPTS = 10;
  private static final long READ_PAUSE_MILLIS = 1_000;

  /** Timeout of all steps. */
  static final long TIMEOUT_SECONDS = 60;

  private final LocalCluster cluster;
  private final Report report;
  private final int perSecond;
  private final long holdMillis;
  private final EventLog eventLog = new EventLog();
  private final List<NodeObserver> observers = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();
  private final List<SteadyLoad> loads = new ArrayList<>();
  private final Session driver;

  /**
   * Starts the nodes.
   *
   * @param drill has the settings of the nodes, and prepares them
   * @param perSecond request rate of each load
   * @param hold minimum duration of a fault
   */
  Stage(
      LocalCluster cluster,
      Drill drill,
      @Nullable String address,
      int perSecond,
      Duration hold,
      Report report) {
    this.cluster = cluster;
    this.perSecond = perSecond;
    this.holdMillis = hold.toMillis();
    this.report = report;
    List<Map<String, String>> settings = drill.nodes();
    long begin = System.nanoTime();
    cluster.createNew(settings.size(), address, SETTINGS);
    nodes().forEach(node -> node.reconfigure(settings.get(node.number() - 1)));
    drill.prepare(nodes());
    start(nodes());
    report.progress(
        "%d nodes are up, in %.1f s", settings.size(), (System.nanoTime() - begin) / 1e9);
    SessionBuilder builder = Session.builder();
    nodes().forEach(node -> builder.contactPoint(node.cqlAddress()));
    this.driver = open(builder);
    String factors =
        nodes().stream()
            .map(node -> "'" + node.config().datacenter() + "': 3")
            .distinct()
            .collect(Collectors.joining(", "));
    driver.execute(
        "CREATE KEYSPACE drill WITH replication = {'class': 'NetworkTopologyStrategy', "
            + factors
            + "}");
    driver.execute("CREATE TABLE " + TABLE + " " + SteadyLoad.COLUMNS);
    driver.addListener(
        new NodeListener() {
          @Override
          public void up(InetSocketAddress node) {
            addDriverEvent(node, EventType.UP);
          }

          @Override
          public void down(InetSocketAddress node) {
            addDriverEvent(node, EventType.DOWN);
          }
        });
    nodes().forEach(node -> observers.add(new NodeObserver(node, nodes(), eventLog)));
  }

  private void addDriverEvent(InetSocketAddress address, EventType type) {
    for (NodeDirectory node : nodes()) {
      if (node.cqlAddress().equals(address)) {
        eventLog.add(EventLog.DRIVER, node.name(), type, "");
      }
    }
  }

  private Session open(SessionBuilder builder) {
    Session session = builder.build();
    sessions.add(session);
    return session;
  }

  /** Opens a session that connects to this node only. */
  Session only(NodeDirectory node) {
    return open(node.session());
  }

  /** Opens a session that connects to this node only, and waits longer for its answers. */
  Session only(NodeDirectory node, Duration timeout) {
    return open(node.session().requestTimeout(timeout));
  }

  /** Returns a session that connects to all nodes, as an application's does. */
  Session driver() {
    return driver;
  }

  Report report() {
    return report;
  }

  EventLog eventLog() {
    return eventLog;
  }

  LocalCluster cluster() {
    return cluster;
  }

  List<NodeDirectory> nodes() {
    return cluster.nodes();
  }

  List<NodeDirectory> others(NodeDirectory one) {
    return nodes().stream().filter(node -> node.number() != one.number()).toList();
  }

  /** Returns a client with a long timeout, for busy machines. */
  static AdminClient admin(NodeDirectory node) {
    return node.admin(Duration.ofSeconds(TIMEOUT_SECONDS));
  }

  static List<String> names(List<NodeDirectory> nodes) {
    return nodes.stream().map(NodeDirectory::name).toList();
  }

  static String text(List<NodeDirectory> nodes) {
    return String.join(" and ", names(nodes));
  }

  /** Waits until all nodes name the same leader of the metadata ring, and returns it. */
  NodeDirectory leader() {
    // The leader may have hung while we waited for its answer, and may not know yet that the others
    // have elected a new one. So each node is asked twice.
    List<NodeDirectory> twice = new ArrayList<>(nodes());
    twice.addAll(nodes());
    List<RaftState> answers = awaitLeader(twice);
    return commonLeader(twice, answers).orElseThrow(() -> new CommandFailed(disagreement(answers)));
  }

  /** Returns the newest term of the metadata ring that a node knows. */
  long term() {
    return raftStatus(nodes()).stream().mapToLong(RaftState::term).max().orElseThrow();
  }

  private static List<RaftState> raftStatus(List<NodeDirectory> asked) {
    return asked.stream().map(node -> admin(node).send(RingAnswers.RAFT)).toList();
  }

  /**
   * Asks nodes until they have a {@link #commonLeader}, or time is up. Returns the last answers.
   */
  private static List<RaftState> awaitLeader(List<NodeDirectory> asked) {
    List<RaftState> answers = new ArrayList<>();
    await(() -> {
      answers.clear();
      try {
        answers.addAll(raftStatus(asked));
      } catch (CommandFailed stalled) {
        return false; // the last question below reports a failure that lasts
      }
      return commonLeader(asked, answers).isPresent();
    });
    return answers.isEmpty() ? raftStatus(asked) : answers;
  }

  /** Returns the one of the asked nodes that all of them name as their leader. */
  private static Optional<NodeDirectory> commonLeader(
      List<NodeDirectory> asked, List<RaftState> answers) {
    return IntStream.range(0, asked.size())
        .filter(i -> answers.stream().allMatch(raft -> answers.get(i).self().equals(raft.leader())))
        .mapToObj(asked::get)
        .findFirst();
  }

  private static String disagreement(List<RaftState> answers) {
    return answers.stream()
        .map(raft -> raft.self() + " is " + raft.role() + " in term " + raft.term())
        .distinct()
        .collect(Collectors.joining(", ", "the metadata ring has no agreed leader: ", ""));
  }

  /**
   * Transfers the leadership of the metadata ring to a node, if another one has it. A drill that
   * chose the leader earlier calls this before the node fails: on a busy machine, another leader
   * may have been elected in the meantime.
   */
  void makeLeader(NodeDirectory node) {
    boolean leads =
        await(() -> {
          try {
            NodeDirectory leader = leader();
            if (leader.number() == node.number()) {
              return true;
            }
            String to = node.config().internode().toString();
            admin(leader).send(RingAnswers.TRANSFER, Map.of("to", to));
          } catch (CommandFailed electing) {
            // The next attempt asks the new leader.
          }
          return false;
        });
    if (!leads) {
      throw new CommandFailed(
          node.name() + " did not become the leader within " + TIMEOUT_SECONDS + " s");
    }
  }

  /** Starts a load on the session that connects to all nodes. */
  SteadyLoad load() {
    return load("driver", List.of(driver));
  }

  /** Starts a load on the given sessions, which are used in turn. */
  SteadyLoad load(String name, List<Session> by) {
    return load(name, by, Write.PLAIN, ConsistencyLevel.QUORUM, perSecond);
  }

  /** Starts a load with its own kind of write, consistency level and requests a second. */
  SteadyLoad load(String name, List<Session> by, Write write, ConsistencyLevel level, int rate) {
    long firstKey = (loads.size() + 1) * 1_000_000_000L;
    Consumer<String> onTrouble = text -> eventLog.add(name, "", EventType.TROUBLE, text);
    loads.add(new SteadyLoad(name, TABLE, by, write, level, rate, firstKey, onTrouble));
    return loads.getLast();
  }

  /** Stops all loads at once, and waits for their requests. */
  void endLoads() {
    loads.forEach(SteadyLoad::stop);
    loads.forEach(SteadyLoad::close);
  }

  /** Returns the requests of all loads so far that have failed, or whose outcome is unknown. */
  long failures() {
    return loads.stream().mapToLong(load -> load.totals().unsuccessful()).sum();
  }

  int perSecond() {
    return perSecond;
  }

  long holdNanos() {
    return holdMillis * 1_000_000;
  }

  /** Waits for the minimum duration of a fault. */
  void hold() {
    Pause.millis(holdMillis);
  }

  /** Warms the load up, then starts measuring. */
  void warmUp() {
    report.progress("load at QUORUM, RF 3: %d requests a second, half of them writes", perSecond);
    Pause.millis(Math.min(3_000, holdMillis));
    loads.forEach(SteadyLoad::measure);
  }

  static boolean await(BooleanSupplier condition) {
    return Pause.until(TIMEOUT_SECONDS * 1_000_000_000L, condition);
  }

  /** Starts nodes, and waits until all nodes see each other as up. */
  void start(List<NodeDirectory> nodes) {
    cluster.start(nodes, START_LIMIT);
  }

  /** Aborts the drill if a node has crashed. To be called while the drill has stopped none. */
  void requireRunning() {
    for (NodeDirectory node : nodes()) {
      if (node.process().isEmpty()) {
        throw new CommandFailed(node.name() + " stopped unexpectedly");
      }
    }
  }

  /** Gives a node that was killed an empty disk and another address. */
  void renew(NodeDirectory node) {
    cluster.deleteData(node);
    cluster.move(node);
  }

  /** Adds the guarantee that the cluster consists of the running nodes, and of no others. */
  void promiseNoOtherMember() {
    List<NodeStatus> members = admin(nodes().getFirst()).send(ClusterAnswers.STATUS).nodes();
    report.promise(
        members.size() == nodes().size() && members.stream().allMatch(NodeStatus::isUp),
        "the cluster has " + members.size() + " nodes, as before, and all are up");
  }

  // ---------------------------------------------------------------------------------------------
  // The timeline (F10)

  /** Records the steps "detect", "validate" and "driver told" of a node that fails. */
  void stepDetect(NodeDirectory failedNode, long sinceNanos) {
    List<String> others = names(others(failedNode));
    Optional<Event> detected =
        eventLog.await(
            sinceNanos,
            event ->
                event.subject().equals(failedNode.name())
                    && others.contains(event.by())
                    && (event.type() == EventType.SUSPECT || event.type() == EventType.DOWN),
            TIMEOUT_SECONDS);
    report.step(
        "detect",
        sinceNanos,
        detected,
        detected.map(Event::by).orElse("nobody") + " suspects " + failedNode.name());
    report.step(
        "validate",
        sinceNanos,
        eventLog.awaitAll(sinceNanos, others, failedNode.name(), EventType.DOWN, TIMEOUT_SECONDS),
        text(others(failedNode)) + " agree that it is DOWN");
    report.step(
        "driver told",
        sinceNanos,
        eventLog.awaitAll(
            sinceNanos, List.of(EventLog.DRIVER), failedNode.name(), EventType.DOWN, 5),
        "the driver marks it DOWN");
  }

  /**
   * Records the step "elect": all other nodes know a leader that is not the failed node.
   *
   * @return its seconds; 0 if that leader was seen before the fault, null if there is none
   */
  @Nullable Double stepElect(NodeDirectory failedNode, long sinceNanos) {
    List<NodeDirectory> others = others(failedNode);
    List<RaftState> answers = awaitLeader(others);
    Optional<NodeDirectory> leader = commonLeader(others, answers);
    if (leader.isEmpty()) {
      report.step("elect", null, disagreement(answers));
      return null;
    }
    String term = "term " + answers.getLast().term();
    boolean isEarly =
        eventLog.hasBefore(
            sinceNanos, event -> event.type() == EventType.LEADS && event.text().equals(term));
    double seconds = isEarly ? 0 : (System.nanoTime() - sinceNanos) / 1e9;
    String how = isEarly ? "elected before the fault" : "known to all other nodes";
    report.step("elect", seconds, leader.get().name() + " leads in " + term + ", " + how);
    return seconds;
  }

  /** Records the step "route": the last request of a load that failed or was slow. */
  void stepRoute(SteadyLoad load, long sinceNanos) {
    List<Event> trouble =
        eventLog.all(
            sinceNanos,
            System.nanoTime(),
            event -> event.type() == EventType.TROUBLE && event.by().equals(load.name()));
    report.step(
        "route",
        trouble.isEmpty() ? 0.0 : (trouble.getLast().nanos() - sinceNanos) / 1e9,
        trouble.isEmpty()
            ? "no request failed or took over 500 ms"
            : "the last of " + trouble.size() + " requests that failed or took over 500 ms");
  }

  /** Records the step "back": all other nodes see the node UP again. Returns its seconds. */
  @Nullable Double stepBack(NodeDirectory back, long sinceNanos, String since) {
    return report.step(
        "back",
        sinceNanos,
        eventLog.awaitAll(
            sinceNanos, names(others(back)), back.name(), EventType.UP, TIMEOUT_SECONDS),
        "after " + since + ": " + text(others(back)) + " see it UP");
  }

  /** Records the step "hints": all hints are delivered. */
  void stepHints(long sinceNanos, String since) {
    boolean delivered = await(() -> pendingHints() == 0);
    report.stepUntilNow(
        "hints", sinceNanos, delivered, "after " + since + ": all hints are delivered");
  }

  private long pendingHints() {
    long pending = 0;
    for (NodeDirectory node : nodes()) {
      try {
        pending += node.admin().send(NodeAnswers.INFO).hints().pending();
      } catch (CommandFailed notYet) {
        return Long.MAX_VALUE;
      }
    }
    return pending;
  }

  // ---------------------------------------------------------------------------------------------
  // Checks at the end

  /**
   * Ends the loads, and reads every acknowledged write at QUORUM and from each replica.
   *
   * @param sinceNanos end of the last fault
   */
  void verifyWrites(long sinceNanos) {
    endLoads();
    List<Long> keys = new ArrayList<>();
    for (SteadyLoad load : loads) {
      report.load(load.totals());
      keys.addAll(load.acknowledged());
    }
    report.progress("reading %,d acknowledged writes, from each replica", keys.size());
    Set<Long> lostKeys = Set.copyOf(missing(driver, ConsistencyLevel.QUORUM, keys));
    long lost = lostKeys.size();
    List<Long> found = keys.stream().filter(key -> !lostKeys.contains(key)).toList();
    List<String> behind = new ArrayList<>();
    for (NodeDirectory node : nodes()) {
      List<Long> lacking = awaitRows(only(node), ConsistencyLevel.ONE, found);
      if (!lacking.isEmpty()) {
        behind.add(lacking.size() + " at " + node.name());
      }
    }
    report.stepUntilNow(
        "caught up",
        sinceNanos,
        behind.isEmpty(),
        behind.isEmpty()
            ? "each node returns all of them at ONE"
            : "rows missing on replicas: "
                + String.join(", ", behind)
                + " (their hints were lost with the coordinator)");
    report.fact("replicas_behind", behind);
    report.fact("acknowledged_writes", keys.size());
    report.fact("lost_writes", lost);
    report.promise(
        lost == 0 && !keys.isEmpty(), "%,d acknowledged writes, %,d lost", keys.size(), lost);
    long staleReads = report.total(Tally.Totals::staleReads);
    report.promise(staleReads == 0, "%,d reads did not return an acknowledged write", staleReads);
  }

  /** Reads rows until all are found, for some seconds. Returns the keys of the missing rows. */
  static List<Long> awaitRows(Session session, ConsistencyLevel level, List<Long> keys) {
    List<Long> lacking = missing(session, level, keys);
    for (int attempt = 0; attempt < READ_ATTEMPTS && !lacking.isEmpty(); attempt++) {
      Pause.millis(READ_PAUSE_MILLIS);
      lacking = missing(session, level, lacking);
    }
    return lacking;
  }

  private static List<Long> missing(Session session, ConsistencyLevel level, List<Long> keys) {
    PreparedStatement read = session.prepare("SELECT v FROM " + TABLE + " WHERE id = ?");
    Function<Long, Optional<Long>> unlessFound =
        key ->
            session
                .executeAsync(read.bind(key).withConsistency(level))
                .handle((page, _) ->
                    SteadyLoad.hasRow(page, key) ? Optional.<Long>empty() : Optional.of(key))
                .join();
    return keys.stream()
        .gather(Gatherers.mapConcurrent(CONCURRENT_READS, unlessFound))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Adds the guarantee that no request failed. */
  void promiseNoFailure() {
    long failed = report.total(Tally.Totals::unsuccessful);
    report.promise(
        failed == 0,
        "%,d of %,d requests at QUORUM failed",
        failed,
        report.total(Tally.Totals::requests));
  }

  @Override
  public void close() {
    endLoads();
    observers.forEach(NodeObserver::close);
    sessions.forEach(Session::close);
  }
}
