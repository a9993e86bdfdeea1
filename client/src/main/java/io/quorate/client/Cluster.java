package io.quorate.client;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.client.TokenMap.Node;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a cluster, as a session sees them. The session finds them in the system tables of
 * one node, and reads these tables again when a node reports a change. Safe for concurrent use.
 */
final class Cluster {
  private static final long REFRESH_DELAY_MILLIS = 200;
  private static final int CLOSE_SECONDS = 5;

  private final SessionConfig config;
  private final EventLoopGroup loops;
  private final Map<InetSocketAddress, NodePool> pools = new ConcurrentHashMap<>();
  private final AtomicInteger rotation = new AtomicInteger();
  private final AtomicInteger anyNodeRotation = new AtomicInteger();
  private final RetryBudget retryBudget = new RetryBudget(rotation);
  private final AtomicBoolean refreshScheduled = new AtomicBoolean();
  private volatile Routes routes = new Routes(TokenMap.NONE, "", Map.of());
  private final NodePool.Observer observer = new PoolObserver();
  private final DownReports downReports = new DownReports();
  private final ContactLookup contactLookup;
  private final List<NodeListener> listeners = new CopyOnWriteArrayList<>();
  private volatile Runnable schemaListener = () -> {};
  private volatile @Nullable Connection control;
  private volatile boolean closed;
  private volatile boolean hasClock;

  /** Null until the first node has told it. */
  private final AtomicReference<@Nullable String> name = new AtomicReference<>();

  /** Null until a node has told it. */
  private final AtomicReference<@Nullable String> id = new AtomicReference<>();

  /** Null until the nodes are known. Guarded by this. */
  private @Nullable String datacenter;

  /** The contact point that has answered first; null before. */
  private volatile @Nullable InetSocketAddress entrance;

  /** The contact points, each followed by the further addresses of its name that were tried. */
  private final List<InetSocketAddress> contacts;

  /** Guarded by this. */
  private final KnownNodes known = new KnownNodes();

  /** The connections of {@link Scout}s. */
  private final Map<InetSocketAddress, NodePool> scouts = new ConcurrentHashMap<>();

  private Cluster(SessionConfig config) {
    this.contacts = new CopyOnWriteArrayList<>(config.contactPoints());
    this.config = config;
    this.contactLookup = new ContactLookup(config.contactPoints());
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    this.loops = NettyTransport.loops(threads, new DefaultThreadFactory("quorate-client", true));
  }

  /**
   * Connects to the first contact point that answers, and to all other nodes of its cluster.
   *
   * @throws ConnectionException when no contact point answers; the message has the reason of each
   * @throws ServerException when the session's keyspace does not exist, or its login is refused
   */
  static Cluster connect(SessionConfig config) {
    Cluster cluster = new Cluster(config);
    List<String> failures = new ArrayList<>();
    try {
      for (InetSocketAddress contact : config.contactPoints()) {
        String failure = cluster.tryToJoin(contact);
        if (failure == null || cluster.joinsAtOtherAddress(contact)) {
          return cluster;
        }
        failures.add(failure);
      }
      throw new ConnectionException(String.join("; ", failures));
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** One name may lead to all nodes, also to those that are down. */
  private boolean joinsAtOtherAddress(InetSocketAddress contact) {
    for (InetSocketAddress other : ContactLookup.lookUp(contact)) {
      if (!contacts.contains(other)) {
        contacts.add(contacts.indexOf(contact) + 1, other);
        if (tryToJoin(other) == null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the reason why another node has to be tried; null after a success. */
  private @Nullable String tryToJoin(InetSocketAddress contact) {
    try {
      joinThrough(contact);
      return null;
    } catch (ConnectionException e) {
      return String.valueOf(e.getMessage());
    } catch (ServerException e) {
      if (!Execution.concernsNode(e.code())) {
        throw e;
      }
      return Connection.text(contact) + ": " + e.getMessage();
    }
  }

  private void joinThrough(InetSocketAddress contact) {
    NodePool pool = pool(contact);
    routes = new Routes(TokenMap.NONE, "", pools);
    CompletableFuture<Boolean> opened = new CompletableFuture<>();
    pool.open(error -> {
      if (error == null) {
        opened.complete(true);
      } else {
        opened.completeExceptionally(error);
      }
    });
    // Each step has its own time limit.
    BlockingCall.await(
        opened, 4 * config.connectTimeout().toMillis() + config.requestTimeout().toMillis());
    entrance = contact;
    if (config.onlyContactPoints()) {
      return;
    }
    Connection connection = pool.connection();
    if (connection == null) {
      throw new ConnectionException(
          "the connection to " + Connection.text(contact) + " was closed");
    }
    BlockingCall.await(controlThrough(connection), config.requestTimeout().toMillis());
    awaitLocalNode();
  }

  /** The contact point may be in another data centre, where the first statement cannot go. */
  private void awaitLocalNode() {
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    List<NodePool> local = routes.localNodes();
    AtomicInteger left = new AtomicInteger(local.size());
    for (NodePool pool : local) {
      pool.firstAttempt()
          .thenAccept(isOpen -> {
            if (isOpen || left.decrementAndGet() == 0) {
              ready.complete(isOpen);
            }
          });
    }
    long limitMillis = config.connectTimeout().toMillis();
    BlockingCall.await(
        ready.completeOnTimeout(false, limitMillis, TimeUnit.MILLISECONDS), limitMillis);
  }

  /** Returns the local data centre, which the first reading of the nodes fixes. */
  private synchronized String localDatacenter(List<Node> nodes) {
    if (datacenter == null) {
      datacenter = chooseDatacenter(nodes);
    }
    return datacenter;
  }

  private String chooseDatacenter(List<Node> nodes) {
    String named = config.localDatacenter();
    if (named != null) {
      List<String> all = nodes.stream().map(Node::datacenter).distinct().sorted().toList();
      if (!all.contains(named)) {
        throw new IllegalArgumentException(
            "no node is in the local data centre '" + named + "': choose one of " + all);
      }
      return named;
    }
    List<Node> contacted =
        contacts.stream()
            .flatMap(contact -> nodes.stream().filter(node -> node.address().equals(contact)))
            .toList();
    if (contacted.isEmpty()) {
      throw new ConnectionException("the contact point has no row in system.local");
    }
    Node first = contacted.get(0);
    if (contacted.stream().anyMatch(node -> !node.datacenter().equals(first.datacenter()))) {
      DriverLog.nodeProblem(
          first.address(),
          "makes "
              + first.datacenter()
              + " the local data centre, but other contact points are elsewhere: set"
              + " localDatacenter");
    }
    return first.datacenter();
  }

  private NodePool pool(InetSocketAddress address) {
    return pools.computeIfAbsent(
        address,
        node -> {
          NodePool pool = new NodePool(loops, node, config, observer);
          if (routes.knowsRing()) {
            pool.startSlowly();
          }
          return pool;
        });
  }

  /**
   * Registers for status events on every node, and for all other events on one node. A session that
   * uses only its contact points has no such node, so it registers for schema events on each.
   */
  private final class PoolObserver implements NodePool.Observer {
    @Override
    public @Nullable String sharedName() {
      InetSocketAddress first = entrance;
      return first == null ? null : SessionTls.nameOf(first);
    }

    @Override
    public @Nullable String refusal(InetSocketAddress address, AnsweringNode told) {
      String refusal = checkCluster(told);
      return refusal != null || config.onlyContactPoints()
          ? refusal
          : checkNode(address, told.hostId());
    }

    /** If no contact point answers, the exception has the reasons. */
    @Override
    public boolean wantsWarnings() {
      return entrance != null;
    }

    @Override
    public void opened(Connection connection) {
      if (connection.hasClock()) {
        hasClock = true;
      }
      if (config.onlyContactPoints()) {
        register(connection, List.of(Response.Event.Type.SCHEMA_CHANGE));
        schemaListener.run(); // the connection did not report the changes before
      } else {
        downReports.reset(connection.address());
        register(connection, List.of(Response.Event.Type.STATUS_CHANGE));
        updateNodeStates();
      }
    }

    @Override
    public void closed(Connection connection) {
      downReports.removeReporter(connection.address());
      updateNodeStates();
      if (connection == control && !closed) {
        moveControl();
      } else if (config.onlyContactPoints()) {
        scheduleRefresh();
      }
    }

    @Override
    public void retired(Connection connection) {
      if (connection == control) {
        moveControl();
      }
    }

    @Override
    public void event(InetSocketAddress from, Response.Event event) {
      if (event instanceof Response.StatusEvent status) {
        boolean isUp = status.change() == Response.StatusEvent.Status.UP;
        downReports.record(from, status.node(), isUp);
        updateNodeStates();
        NodePool pool = pools.get(status.node());
        if (pool != null && isUp && !pool.isDown()) {
          pool.up();
        }
      } else if (event instanceof Response.SchemaEvent) {
        schemaListener.run();
      }
      scheduleRefresh();
    }
  }

  private @Nullable String checkCluster(AnsweringNode told) {
    String knownName = name.compareAndExchange(null, told.clusterName());
    if (knownName != null && !knownName.equals(told.clusterName())) {
      return "belongs to the cluster '" + told.clusterName() + "', not to '" + knownName + "'";
    }
    String knownId =
        told.clusterId() == null ? null : id.compareAndExchange(null, told.clusterId());
    return knownId == null || knownId.equals(told.clusterId())
        ? null
        : "belongs to another cluster with the name '"
            + told.clusterName()
            + "'. If that one replaces the cluster of this session, create a new session";
  }

  private synchronized @Nullable String checkNode(
      InetSocketAddress address, @Nullable String hostId) {
    if (known.noteAnswer(address, hostId)) {
      scheduleRefresh();
      if (hostId != null && known.contains(hostId)) {
        scout(address);
      }
    }
    return known.refusal(address);
  }

  private static void register(Connection connection, List<Response.Event.Type> types) {
    connection.send(new Request.Register(types), Connection.Callback.ignoring());
  }

  /** Marks nodes as up or down according to the reports. */
  private synchronized void updateNodeStates() {
    if (closed) {
      return;
    }
    Set<InetSocketAddress> connected = new HashSet<>();
    pools.values().stream()
        .filter(NodePool::isConnected)
        .forEach(pool -> connected.add(pool.address()));
    for (NodePool pool : pools.values()) {
      boolean isDown = downReports.isDown(pool.address(), connected);
      if (isDown && !pool.isDown()) {
        pool.down();
        DriverLog.nodeProblem(pool.address(), "is reported as down");
        listeners.forEach(listener -> listener.down(pool.address()));
        Connection used = control;
        if (used != null && used.address().equals(pool.address())) {
          moveControl(); // a node that is cut off does not learn of new addresses
        }
      } else if (!isDown && pool.isDown()) {
        pool.up();
        DriverLog.nodeChange(pool.address(), "is no longer reported as down");
        listeners.forEach(listener -> listener.up(pool.address()));
      }
    }
  }

  /**
   * Registers this connection for all events, and reads the topology. In the other order, a change
   * between the two steps would go unnoticed.
   */
  private CompletableFuture<Boolean> controlThrough(Connection connection) {
    control = connection;
    register(connection, List.of(Response.Event.Type.values()));
    return TopologyReader.read(connection, this::localDatacenter)
        .thenApply(read -> {
          adopt(read);
          schemaListener.run(); // no connection may have reported the changes before
          return true;
        });
  }

  private synchronized void adopt(TopologyReader.Read read) {
    if (closed) {
      return;
    }
    Map<InetSocketAddress, @Nullable String> before = new HashMap<>();
    pools.keySet().forEach(address -> before.put(address, known.datacenterAt(address)));
    List<Node> nodes = known.replace(read.topology().nodes());
    for (NodePool pool : List.copyOf(pools.values())) {
      InetSocketAddress address = pool.address();
      String was = before.get(address);
      String is = known.datacenterAt(address);
      // A pool keeps its data centre, because running statements have it in their routes.
      if (is == null
          || (was != null && !was.equals(is))
          || (pool.isConnected() && known.refusal(address) != null)) {
        pools.remove(address);
        pool.retire();
        downReports.reset(address);
        DriverLog.nodeChange(
            address, is == null ? "is no longer in the cluster" : "is another node now");
      }
    }
    for (Node node : nodes) {
      if (!pools.containsKey(node.address())) {
        pool(node.address()).open(null);
      }
    }
    routes =
        new Routes(new TokenMap(nodes, read.topology().replications()), read.datacenter(), pools);
  }

  void addListener(NodeListener listener) {
    listeners.add(listener);
  }

  /** Sets the task that runs when the schema may have changed. It must not block. */
  void onSchemaChange(Runnable task) {
    schemaListener = task;
  }

  private void scheduleRefresh() {
    if (!closed && refreshScheduled.compareAndSet(false, true)) {
      loops.next().schedule(this::refresh, REFRESH_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void refresh() {
    refreshScheduled.set(false);
    if (config.onlyContactPoints() && !closed && !isConnected()) {
      searchContacts();
    }
    Connection connection = control;
    if (closed || connection == null) {
      return;
    }
    TopologyReader.read(connection, this::localDatacenter)
        .whenComplete((read, error) -> {
          if (error == null) {
            adopt(read);
          } else {
            moveControl();
          }
        });
  }

  /** A node that keeps refusing statements may have outdated metadata, and report no changes. */
  void refusedBy(NodePool node) {
    Connection used = control;
    if (used != null
        && used.address().equals(node.address())
        && node.isAvoided()
        && pools.values().stream().anyMatch(each -> each.isConnected() && !each.isAvoided())) {
      moveControl();
    }
  }

  /** Prefers a local node, because another data centre may be cut off from the local changes. */
  private void moveControl() {
    Set<NodePool> candidates = new LinkedHashSet<>(routes.localNodes());
    candidates.addAll(pools.values());
    candidates.removeIf(NodePool::isAvoided);
    candidates.addAll(pools.values()); // the avoided nodes come last
    for (NodePool pool : candidates) {
      Connection connection = pool.connection();
      if (connection != null && connection != control && !pool.isDown()) {
        controlThrough(connection)
            .whenComplete((nothing, error) -> {
              if (error != null) {
                scheduleRefresh();
              }
            });
        return;
      }
    }
    searchContacts();
  }

  private void searchContacts() {
    contactLookup.begin(this::scout);
    scheduleRefresh();
  }

  private boolean isConnected() {
    return pools.values().stream().anyMatch(NodePool::isConnected);
  }

  /** Sends a {@link Scout} to an address, if no node is connected. */
  private synchronized void scout(InetSocketAddress address) {
    if (closed
        || isConnected()
        || scouts.containsKey(address)
        || (config.onlyContactPoints() && pools.containsKey(address))) {
      return;
    }
    NodePool pool = new NodePool(loops, address, config, new Scout());
    scouts.put(address, pool);
    pool.open(error -> {
      if (error != null) {
        pool.close();
        // The node slows down a client whose logins fail.
        long pauseMillis = error instanceof ServerException ? NodePool.LAST_PAUSE_MILLIS : 0;
        later(TimeUnit.MILLISECONDS.toNanos(pauseMillis), () -> endScout(address), () -> {});
      }
    });
  }

  private synchronized void endScout(InetSocketAddress address) {
    NodePool pool = scouts.remove(address);
    if (pool != null) {
      pool.close();
    }
  }

  /**
   * A connection that only asks for the nodes. All of them may have new addresses, for example
   * because their containers were restarted. It gets no statements, so its node may be any one.
   */
  private final class Scout implements NodePool.Observer {
    private volatile @Nullable String hostId;

    @Override
    public @Nullable String sharedName() {
      return observer.sharedName();
    }

    @Override
    public @Nullable String refusal(InetSocketAddress address, AnsweringNode told) {
      hostId = told.hostId();
      return checkCluster(told);
    }

    @Override
    public boolean wantsWarnings() {
      return false;
    }

    @Override
    public void opened(Connection connection) {
      InetSocketAddress address = connection.address();
      if (config.onlyContactPoints()) {
        moveTo(address);
        endScout(address);
        return;
      }
      TopologyReader.read(connection, Cluster.this::localDatacenter)
          .whenComplete((read, error) -> {
            endScout(address);
            if (error == null) {
              found(address, hostId, read);
            } else {
              DriverLog.nodeProblem(
                  address,
                  "did not report the nodes: " + BlockingCall.unwrapped(error).getMessage());
            }
          });
    }

    @Override
    public void closed(Connection connection) {}

    @Override
    public void retired(Connection connection) {}

    @Override
    public void event(InetSocketAddress from, Response.Event event) {}
  }

  private synchronized void found(
      InetSocketAddress address, @Nullable String hostId, TopologyReader.Read read) {
    if (closed || isConnected()) {
      return;
    }
    if (read.topology().nodes().stream().noneMatch(node -> known.contains(node.hostId()))) {
      DriverLog.nodeProblem(
          address, "has none of the earlier nodes; using its cluster from now on");
    }
    known.noteAnswer(address, hostId);
    adopt(read);
    pool(address).up();
  }

  /** Follows a contact point to its new address, in a session that uses no other nodes. */
  private synchronized void moveTo(InetSocketAddress address) {
    if (!closed && !isConnected()) {
      pools.values().forEach(NodePool::retire);
      pools.clear();
      pool(address).open(null);
      routes = new Routes(TokenMap.NONE, "", pools);
    }
  }

  /** Returns the nodes to try for a statement, in order. */
  Routes.Route route(Statement statement) {
    return routes.of(
        statement, config.staysLocal(statement), rotation.getAndIncrement() & Integer.MAX_VALUE);
  }

  /** Has a rotation of its own. Otherwise the statements could skip every other node. */
  Routes.Route routeToAnyNode() {
    return routes.toAnyNode(anyNodeRotation.getAndIncrement() & Integer.MAX_VALUE);
  }

  /** Returns whether any node has told the time of the cluster clock. Cassandra has none. */
  boolean hasClock() {
    return hasClock;
  }

  /**
   * Lets a statement try all nodes again after a backoff.
   *
   * @param rounds the number of earlier backoffs
   * @param giveUp runs instead if its time limit or the {@link RetryBudget} do not allow it, or if
   *     the session is closed before
   */
  void retryAfterBackoff(int rounds, long deadlineNanos, Runnable task, Runnable giveUp) {
    long delayNanos = RetryBackoff.delayNanos(rounds);
    if (RetryBackoff.isAllowed(rounds, delayNanos, deadlineNanos - System.nanoTime())
        && retryBudget.take()) {
      later(delayNanos, task, giveUp);
    } else {
      giveUp.run();
    }
  }

  /** The budget that all statements share. */
  RetryBudget retryBudget() {
    return retryBudget;
  }

  /**
   * Runs a task on an event loop after a backoff.
   *
   * @param cancelled runs instead if the session is closed before
   */
  void later(long delayNanos, Runnable task, Runnable cancelled) {
    if (closed) {
      cancelled.run(); // an event loop that is ending may accept a timer, and never cancel it
      return;
    }
    try {
      loops
          .next()
          .schedule(task, delayNanos, TimeUnit.NANOSECONDS)
          .addListener(timer -> {
            if (timer.isCancelled()) {
              cancelled.run();
            }
          });
    } catch (RejectedExecutionException e) {
      cancelled.run();
    }
  }

  /** Returns whether the current thread is one that receives responses. */
  boolean isOwnThread() {
    for (EventExecutor loop : loops) {
      if (loop.inEventLoop()) {
        return true;
      }
    }
    return false;
  }

  Set<InetSocketAddress> nodes() {
    return Set.copyOf(pools.keySet());
  }

  Map<InetSocketAddress, NodeMetrics> metrics() {
    Map<InetSocketAddress, NodeMetrics> metrics = new HashMap<>();
    pools.forEach((address, pool) -> metrics.put(address, pool.metrics()));
    return metrics;
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
    pools.values().forEach(NodePool::close);
    scouts.values().forEach(NodePool::close);
    loops
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
