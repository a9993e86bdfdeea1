package io.quorate.node.clients;

import io.netty.buffer.ByteBuf;
import io.quorate.cql.request.RequestKind;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Histogram;
import io.quorate.environment.LogLimit;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Network;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Network.Handler;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.TlsMode;
import io.quorate.environment.WorkloadId;
import io.quorate.node.config.RequestLimits;
import io.quorate.protocol.Compression;
import io.quorate.protocol.ConditionalMark;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ServerShard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server for the native protocol. Each connection, and the set of connections of a shard, is
 * owned by the shard that accepted it.
 */
public final class CqlServer {
  /** The most running requests that a node lists. Their texts fit into one message. */
  public static final int MAX_LISTED_REQUESTS = 100;

  private static final Logger log = LoggerFactory.getLogger(CqlServer.class);

  /** Time without a request after which a draining connection is closed. */
  private static final long DRAIN_QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Time after which a draining connection is closed even if it is still sending requests. */
  private static final long DRAIN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long DRAIN_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** So many connections of a shard may wait for their STARTUP, however low the limit is. */
  private static final int LEAST_WAITING = 16;

  private final Environment environment;
  private final Processor processor;
  private final String clusterName;
  private final Supplier<@Nullable UUID> clusterId;
  private final String hostId;
  private final LongSupplier timestamps;
  private final BooleanSupplier isOnlyNode;
  private final MemoryBudget memory;
  private final List<ShardStats> stats;
  private final LoadShedder shedder;
  private volatile RequestLimits limits;
  private final RequestTracer tracer;
  private final SlowQueryLog slowQueries;
  private final LogLimit refusalLog;
  private final ClientBlocks blocks;
  private final List<Set<CqlConnection>> connectionsByShard = new ArrayList<>();

  /** The connections that are not admitted yet, oldest first. */
  private final List<Set<CqlConnection>> waitingByShard = new ArrayList<>();

  private final AtomicInteger connectionCount = new AtomicInteger();

  /** Empty while the ports are closed. Written on the first shard. */
  private volatile List<Network.Listener> listeners = List.of();

  /** Number of times that the port was closed and some of its connections have not ended. */
  private final AtomicInteger closings = new AtomicInteger();

  /** Admits the clients, and processes their requests. */
  interface Processor {
    /**
     * Returns the admission for a new connection.
     *
     * @param memory account of the connection, which includes the rows of its responses
     */
    Admission newAdmission(
        Connection connection, MemoryBudget.Account memory, ClientAddresses addresses);
  }

  /** The processor's state of one connection. Used on the connection's shard only. */
  public interface Session {
    /**
     * @param answer called on the calling shard, possibly before the call returns. Only the first
     *     answer counts; a request that causes an exception may give a second one
     */
    void process(Request request, ResponseReceiver answer);

    /** Notes that the driver accepts another id when it prepares a statement again. */
    default void acceptNewIds() {}

    /** Notes that the client calls its requests batch work. */
    default void declareBatch() {}

    default WorkloadId workload() {
      return WorkloadId.ANONYMOUS;
    }

    /** Ends all present and later reads as early as possible, because nobody gets their rows. */
    default void abandonReads() {}

    /** Ends the cancelled requests that wait in a queue. */
    default void dropCancelled() {}

    /** The addresses of the nodes that the client is told. */
    default ClientAddresses addresses() {
      return ClientAddresses.BROADCAST;
    }

    /** The keyspace of the last USE; null before it. */
    default @Nullable String keyspace() {
      return null;
    }
  }

  /**
   * @param timestamps gives new timestamps of the cluster clock
   * @param isOnlyNode tells whether no other node has rows of this data centre
   * @param memory budget for the requests of all clients
   */
  CqlServer(
      Environment environment,
      String clusterName,
      Supplier<@Nullable UUID> clusterId,
      UUID hostId,
      Processor processor,
      LongSupplier timestamps,
      BooleanSupplier isOnlyNode,
      MemoryBudget memory,
      RequestLimits limits,
      RequestTracer tracer,
      SlowQueryLog slowQueries) {
    this.environment = environment;
    this.processor = processor;
    this.clusterName = clusterName;
    this.clusterId = clusterId;
    this.hostId = hostId.toString();
    this.timestamps = timestamps;
    this.isOnlyNode = isOnlyNode;
    this.memory = memory;
    this.limits = limits;
    this.tracer = tracer;
    this.slowQueries = slowQueries;
    this.blocks = new ClientBlocks(environment.clock());
    this.refusalLog = new LogLimit(environment.clock());
    this.stats = environment.shards().all().stream().map(shard -> new ShardStats()).toList();

    this.shedder = new LoadShedder(environment.clock(), environment.shards().all(), stats);
    for (int i = 0; i < environment.shards().count(); i++) {
      connectionsByShard.add(new LinkedHashSet<>());
      waitingByShard.add(new LinkedHashSet<>());
    }
  }

  /** Changes the limits for new connections. */
  void limit(RequestLimits next) {
    limits = next;
  }

  /** A port for clients, and the addresses of the nodes that its clients are told. */
  record Port(Endpoint endpoint, ClientAddresses addresses) {}

  /** Opens all ports or none, if they are closed. */
  void listen(List<Port> ports, TlsMode tls) throws IOException {
    if (closings.get() > 0) {
      throw new IOException("the port for clients is being closed; try again in a few seconds");
    }
    if (isListening()) {
      return;
    }
    Network network = environment.network();
    List<Network.Listener> opened = new ArrayList<>();
    try {
      for (Port port : ports) {
        Function<Connection, Handler> protocol = client -> accept(client, tls, port.addresses());
        opened.add(
            tls == TlsMode.OFF
                ? network.listen(port.endpoint(), protocol)
                : network.listenWithTls(port.endpoint(), protocol));
      }
    } catch (IOException e) {
      opened.forEach(Network.Listener::close);
      throw e;
    }
    listeners = List.copyOf(opened);
  }

  public boolean isListening() {
    return !listeners.isEmpty();
  }

  /** Accepts a connection, on its shard. */
  Handler accept(Connection connection, TlsMode tls, ClientAddresses addresses) {
    Handler client = accept(connection, addresses);
    return tls == TlsMode.REQUIRED ? new TlsOnlyConnection(connection, client) : client;
  }

  private Handler accept(Connection connection, ClientAddresses addresses) {
    Set<CqlConnection> siblings = connectionsByShard.get(connection.shard().index());
    Set<CqlConnection> waiting = waitingByShard.get(connection.shard().index());
    // Half of the permitted connections may wait for their STARTUP.
    int maxWaitingOfShard = Math.max(LEAST_WAITING, limits.maxConnections() / 2 / stats.size());
    boolean isFull = connectionCount.incrementAndGet() > limits.maxConnections();
    if (isFull || waiting.size() >= maxWaitingOfShard) {
      isFull &= !endOldest(waiting);
    }
    if (isFull) {
      connectionCount.decrementAndGet();
      return refuse(connection);
    }
    MemoryBudget.Account account = memory.open();
    CqlConnection opened =
        new CqlConnection(
            connection,
            environment.clock(),
            environment.shards().turns(connection.shard()),
            shedder.of(connection.shard()),
            stats.get(connection.shard().index()),
            tracer,
            slowQueries,
            processor.newAdmission(connection, account, addresses),
            account,
            limits,
            () -> supported(connection.shard()),
            new ConnectionListener() {
              @Override
              public void admitted(CqlConnection admitted) {
                waiting.remove(admitted);
              }

              @Override
              public long blockedSeconds(ClientIdentity client) {
                return blocks.remainingSeconds(client);
              }

              @Override
              public void closed(CqlConnection ended) {
                waiting.remove(ended);
                siblings.remove(ended);
                connectionCount.decrementAndGet();
              }
            });
    siblings.add(opened);
    waiting.add(opened);
    return opened;
  }

  /** Ends the oldest of some connections. Returns false if there is none. */
  private static boolean endOldest(Set<CqlConnection> connections) {
    if (connections.isEmpty()) {
      return false;
    }
    CqlConnection oldest = connections.iterator().next();
    connections.remove(oldest);
    oldest.end();
    return true;
  }

  private Handler refuse(Connection connection) {
    if (refusalLog.permits()) {
      log.warn(
          "refusing the connection of client {}: native_transport_max_concurrent_connections is {}. Raise this limit, or let your clients open fewer connections",
          connection.remote(),
          limits.maxConnections());
    }
    connection.close();
    return new Handler() {
      @Override
      public void received(ByteBuf bytes) {}

      @Override
      public void closed() {}
    };
  }

  private Response.Supported supported(Shard shard) {
    Map<String, List<String>> options = new LinkedHashMap<>();
    options.put("PROTOCOL_VERSIONS", List.of("3/v3", "4/v4", "5/v5"));
    options.put("COMPRESSION", List.of(Compression.NAME));
    options.put("CQL_VERSION", List.of("3.4.7"));
    options.put(ConditionalMark.OPTION, List.of(ConditionalMark.DESCRIPTION));
    options.putAll(
        new ServerShard(shard.index(), environment.shards().count(), Shards.IGNORED_BITS)
            .options());
    options.put(QueryParameters.CLOCK_OPTION, List.of(Long.toString(timestamps.getAsLong())));
    options.put(QueryParameters.CLUSTER_OPTION, List.of(clusterName));
    UUID cluster = clusterId.get();
    if (cluster != null) {
      options.put(QueryParameters.CLUSTER_ID_OPTION, List.of(cluster.toString()));
    }
    options.put(QueryParameters.HOST_OPTION, List.of(hostId));
    if (isOnlyNode.getAsBoolean()) {
      options.put(QueryParameters.ONLY_NODE_OPTION, List.of("true"));
    }
    return new Response.Supported(options);
  }

  public int connectionCount() {
    return connectionCount.get();
  }

  /** Returns the statistics of each shard, by index. */
  public List<ShardStats> stats() {
    return stats;
  }

  /** Returns the memory budget that all client requests share. */
  public MemoryBudget requestMemory() {
    return memory;
  }

  /** Shows each request to a feature. Called while the node is built. */
  public void observe(RequestObserver feature) {
    stats.forEach(shard -> shard.observe(feature));
  }

  /** Returns the durations of the requests of some kinds and levels, in microseconds. */
  public Histogram requestMicros(BiPredicate<RequestKind, ConsistencyLevel> wanted) {
    return stats.stream()
        .flatMap(shard -> shard.requests(wanted))
        .map(RequestStats::micros)
        .reduce(Histogram.EMPTY, Histogram::plus);
  }

  /** Describes all connections. {@code answer} is called on a shard. */
  public void describe(Consumer<List<ConnectedClient>> answer) {
    collect(connections -> connections.stream().map(CqlConnection::describe).toList(), answer);
  }

  public ClientBlocks blocks() {
    return blocks;
  }

  /** Lists the requests that have been running longest. {@code answer} is called on a shard. */
  public void running(int count, Consumer<List<RunningRequest>> answer) {
    int most = Math.min(count, MAX_LISTED_REQUESTS);
    collect(
        connections ->
            runningOn(connections)
                .sorted(Comparator.comparingLong(UnderWay::beganNanos))
                .limit(most)
                .map(UnderWay::describe)
                .toList(),
        all ->
            answer.accept(
                all.stream()
                    .sorted(Comparator.comparingLong(RunningRequest::runningMicros).reversed())
                    .limit(most)
                    .toList()));
  }

  private static Stream<UnderWay> runningOn(Set<CqlConnection> connections) {
    return connections.stream().flatMap(each -> each.running().stream());
  }

  /**
   * Cancels a request if it {@linkplain RunningRequest#isCancellable can be cancelled}.
   *
   * @param answer gets the request, or nothing if it is not running here. Called on a shard
   */
  public void cancel(String id, Consumer<List<RunningRequest>> answer) {
    collect(
        connections -> {
          Optional<UnderWay> found =
              runningOn(connections).filter(each -> each.id().equals(id)).findAny();
          found.ifPresent(UnderWay::cancel);
          return found.map(UnderWay::describe).stream().toList();
        },
        answer);
  }

  /**
   * Closes connections, which ends their reads.
   *
   * @param port the client's port of one connection; 0 for all connections
   * @param answer gets their number, on a shard
   */
  public void disconnect(ClientFilter clients, int port, Consumer<Integer> answer) {
    collect(
        connections -> {
          List<CqlConnection> found =
              connections.stream()
                  .filter(each ->
                      clients.matches(each.identity())
                          && (port == 0 || port == each.remote().getPort()))
                  .toList();
          found.forEach(CqlConnection::end);
          return found;
        },
        closed -> answer.accept(closed.size()));
  }

  /** Runs a function on the connections of one shard after the other. */
  private <T> void collect(
      Function<Set<CqlConnection>, List<T>> ofShard, Consumer<List<T>> answer) {
    List<T> found = new ArrayList<>();
    environment
        .shards()
        .onEach(
            shard -> found.addAll(ofShard.apply(connectionsByShard.get(shard.index()))),
            () -> answer.accept(found));
  }

  /** Sends an event to the clients that are told these addresses, and have registered for it. */
  void broadcast(Response.Event event, ClientAddresses addresses) {
    forEachConnection(connection -> {
      Session session = connection.session();
      if (session != null && session.addresses().equals(addresses)) {
        connection.tell(event);
      }
    });
  }

  /** Closes the connections whose roles may no longer log in. */
  void rolesChanged() {
    forEachConnection(CqlConnection::rolesChanged);
  }

  private void forEachConnection(Consumer<CqlConnection> action) {
    for (Shard shard : environment.shards().all()) {
      shard.execute(() -> List.copyOf(connectionsByShard.get(shard.index())).forEach(action));
    }
  }

  /**
   * Stops accepting connections. Closes each connection when its requests have been answered and no
   * other has arrived for a while. If a connection were closed at once, requests in transit would
   * have an unknown outcome, while the other nodes are just informing the drivers that this node is
   * going down.
   */
  void drain(Runnable done) {
    listeners.forEach(Network.Listener::close);
    listeners = List.of();
    closings.incrementAndGet();
    long begin = environment.clock().nanos();
    AtomicInteger shards = new AtomicInteger(environment.shards().count());
    for (Shard shard : environment.shards().all()) {
      shard.execute(() -> {
        connectionsByShard.get(shard.index()).forEach(CqlConnection::wasQuiet);
        shard.schedule(DRAIN_QUIET_NANOS, () -> drain(shard, begin, shards, done));
      });
    }
  }

  private void drain(Shard shard, long beginNanos, AtomicInteger open, Runnable done) {
    long tookNanos = environment.clock().nanos() - beginNanos;
    boolean isInGracePeriod = tookNanos < DRAIN_GRACE_NANOS;
    boolean isLate = tookNanos >= DRAIN_LIMIT_NANOS;
    for (CqlConnection connection : List.copyOf(connectionsByShard.get(shard.index()))) {
      boolean quiet = connection.wasQuiet();
      if (isLate || (isInGracePeriod ? quiet : connection.isIdle())) {
        connection.end();
      }
    }
    if (connectionsByShard.get(shard.index()).isEmpty() || isLate) {
      if (open.decrementAndGet() == 0) {
        closings.decrementAndGet();
        done.run();
      }
    } else {
      shard.schedule(
          isInGracePeriod ? DRAIN_QUIET_NANOS : DRAIN_POLL_NANOS,
          () -> drain(shard, beginNanos, open, done));
    }
  }
}
