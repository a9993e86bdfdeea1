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
import java.util.Objects;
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

  /** Null until the nodes are known. Guarded by this. */
  private @Nullable String datacenter;

  private Cluster(SessionConfig config) {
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
    for (InetSocketAddress contact : config.contactPoints()) {
      try {
        cluster.joinThrough(contact);
        return cluster;
      } catch (ConnectionException e) {
        failures.add(String.valueOf(e.getMessage()));
      } catch (ServerException e) {
        if (!Execution.concernsNode(e.code())) {
          cluster.close();
          throw e;
        }
        failures.add(Connection.text(contact) + ": " + e.getMessage());
      } catch (RuntimeException e) {
        cluster.close();
        throw e;
      }
    }
    cluster.close();
    throw new ConnectionException(String.join("; ", failures));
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
    List<Node> contacts =
        config.contactPoints().stream()
            .flatMap(contact -> nodes.stream().filter(node -> node.address().equals(contact)))
            .toList();
    if (contacts.isEmpty()) {
      throw new ConnectionException("the contact point has no row in system.local");
    }
    Node first = contacts.get(0);
    if (contacts.stream().anyMatch(node -> !node.datacenter().equals(first.datacenter()))) {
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
    public String expectedCluster(String told) {
      return Objects.requireNonNullElse(name.compareAndExchange(null, told), told);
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

  private static void register(Connection connection, List<Response.Event.Type> types) {
    connection.send(new Request.Register(types), new Connection.IgnoringCallback());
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
    Set<InetSocketAddress> known = new LinkedHashSet<>();
    for (Node node : read.topology().nodes()) {
      known.add(node.address());
      if (!pools.containsKey(node.address())) {
        pool(node.address()).open(null);
      }
    }
    pools
        .entrySet()
        .removeIf(entry -> {
          boolean gone = !known.contains(entry.getKey());
          if (gone) {
            entry.getValue().retire();
            DriverLog.nodeChange(entry.getKey(), "is no longer in the cluster");
          }
          return gone;
        });
    routes = new Routes(read.topology(), read.datacenter(), pools);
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

  /** Prefers a local node, because another data centre may be cut off from the local changes. */
  private void moveControl() {
    Set<NodePool> candidates = new LinkedHashSet<>(routes.localNodes());
    candidates.addAll(pools.values());
    for (NodePool pool : candidates) {
      Connection connection = pool.connection();
      if (connection != null && connection != control) {
        controlThrough(connection)
            .whenComplete((nothing, error) -> {
              if (error != null) {
                scheduleRefresh();
              }
            });
        return;
      }
    }
    contactLookup.begin(this::tryContact);
    scheduleRefresh();
  }

  /**
   * Connects to an address of a contact point while no node is connected. All nodes may have got
   * new addresses, for example because the containers of the cluster were restarted. The next
   * refresh uses the connection, and removes the old addresses.
   */
  private synchronized void tryContact(InetSocketAddress address) {
    boolean isConnected = pools.values().stream().anyMatch(NodePool::isConnected);
    if (!closed && !isConnected && !pools.containsKey(address)) {
      pool(address).open(null);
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
    loops
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
