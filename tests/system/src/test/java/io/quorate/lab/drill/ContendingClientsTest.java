package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.quorate.lab.cluster.FaultProxy;
import io.quorate.lab.cluster.FaultProxy.Link;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.NodeConfig;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, two clients have the same lock or name, or a sale is lost or counts twice. Three
 * node processes are killed, suspended and cut off, one after the other. The test makes one fault
 * of each kind. {@code -Dquorate.faults.seconds=600} makes it run for ten minutes, with random
 * faults. That run needs a quiet machine: each outcome must be known ten seconds after a fault.
 */
@Tag("soak")
class ContendingClientsTest {
  private static final long SECONDS = Long.getLong("quorate.faults.seconds", 0);
  private static final boolean IS_LONG = SECONDS > 0;
  private static final int LOCKS = 2;
  private static final int STOCK = 1_000_000;

  /** After this time, a client takes the outcome of a statement as unknown. */
  private static final Duration ATTEMPT = Duration.ofSeconds(3);

  private enum Fault {
    KILLED,
    SUSPENDED,
    CUT_OFF,
    ALL_KILLED
  }

  /** If the test fails, the logs of the nodes stay here. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final long seed = IS_LONG ? System.nanoTime() : 1;
  private final Random random = new Random(seed);
  private final List<FaultProxy> proxies = new ArrayList<>();
  private volatile String cutNode = "";
  private LocalCluster cluster;
  private CqlSession session;
  private volatile boolean isWorking = true;

  /** The conditional statements that have no answer yet. */
  private final Set<UUID> undecided = ConcurrentHashMap.newKeySet();

  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void start() throws Exception {
    TestLauncher.install(directory);
    cluster =
        new LocalCluster(directory.resolve("nodes"), "256m", new PrintWriter(Writer.nullWriter()));
    cluster.createNew(3, Subnet.reserve().address(1), Map.of("allow_anonymous", "true"));
    for (NodeDirectory node : cluster.nodes()) {
      node.leavePortToProxy();
      proxies.add(
          new FaultProxy(node.config(), name -> name.equals(cutNode) ? Link.CUT : Link.HEALTHY));
    }
    cluster.start(cluster.nodes(), TestTimeout.LIMIT);
    session =
        CqlSession.builder()
            .addContactPoints(cluster.nodes().stream().map(node -> cql(node)).toList())
            .withLocalDatacenter("datacenter1")
            .withConfigLoader(
                DriverConfigLoader.programmaticBuilder()
                    .withString(
                        DefaultDriverOption.REQUEST_CONSISTENCY, ConsistencyLevel.QUORUM.toString())
                    .build())
            .build();
  }

  private static InetSocketAddress cql(NodeDirectory node) {
    NodeConfig config = node.config();
    return new InetSocketAddress(
        config.addresses().listen(), config.addresses().nativeTransportPort());
  }

  @AfterEach
  void stop() {
    isWorking = false;
    if (session != null) {
      session.close();
    }
    cluster.kill(cluster.nodes());
    proxies.forEach(FaultProxy::close);
    TestLauncher.uninstall();
  }

  /**
   * Sends a conditional statement until its outcome is known. The id makes the node apply it only
   * once.
   */
  private ResultSet decide(String cql, Object... values) {
    UUID id = Uuids.timeBased();
    ByteBuffer bytes =
        ByteBuffer.allocate(16)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .flip();
    SimpleStatement statement =
        SimpleStatement.newInstance(cql, values)
            .setCustomPayload(Map.of("quorate-request-id", bytes))
            .setIdempotent(true)
            .setTimeout(ATTEMPT);
    undecided.add(id);
    while (true) {
      try {
        ResultSet result = session.execute(statement);
        undecided.remove(id);
        return result;
      } catch (QueryValidationException e) {
        throw e;
      } catch (DriverException unknown) {
        pause(50);
      }
    }
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Thread client(Runnable operation) {
    return Thread.ofPlatform()
        .start(() -> {
          try {
            while (isWorking) {
              operation.run();
            }
          } catch (RuntimeException e) {
            wrong.add(e.toString());
          }
        });
  }

  private final AtomicReferenceArray<@Nullable String> holders = new AtomicReferenceArray<>(LOCKS);
  private final AtomicInteger locksTaken = new AtomicInteger();

  private void takeALock() {
    int lock = (int) (Thread.currentThread().threadId() + locksTaken.get()) % LOCKS;
    String me = UUID.randomUUID().toString();
    if (!decide("INSERT INTO shop.locks (id, owner) VALUES (?, ?) IF NOT EXISTS", lock, me)
        .wasApplied()) {
      return;
    }
    String other = holders.compareAndExchange(lock, null, me);
    if (other != null) {
      wrong.add("lock " + lock + " was given to " + me + " while " + other + " had it");
    }
    locksTaken.incrementAndGet();
    holders.set(lock, null);
    if (!decide("DELETE FROM shop.locks WHERE id = ? IF owner = ?", lock, me).wasApplied()) {
      wrong.add(me + " has lost lock " + lock);
    }
  }

  private final Map<Integer, String> names = new ConcurrentHashMap<>();

  /** Each client of this kind wants all names, so each name is taken when the first one has it. */
  private Runnable takingNames(String client) {
    AtomicInteger next = new AtomicInteger();
    return () -> {
      int name = next.getAndIncrement();
      if (decide("INSERT INTO shop.names (id, owner) VALUES (?, ?) IF NOT EXISTS", name, client)
          .wasApplied()) {
        String other = names.putIfAbsent(name, client);
        if (other != null) {
          wrong.add("name " + name + " was given to " + other + " and to " + client);
        }
      }
    };
  }

  private final AtomicInteger sold = new AtomicInteger();

  private Runnable selling() {
    AtomicInteger seen = new AtomicInteger(STOCK);
    return () -> {
      int pieces = seen.get();
      ResultSet result =
          decide("UPDATE shop.stock SET n = ? WHERE id = 1 IF n = ?", pieces - 1, pieces);
      if (result.wasApplied()) {
        sold.incrementAndGet();
        seen.set(pieces - 1);
      } else {
        seen.set(Objects.requireNonNull(result.one()).getInt("n"));
      }
    };
  }

  private final AtomicInteger counted = new AtomicInteger();
  private final AtomicInteger perhapsCounted = new AtomicInteger();

  private void count() {
    try {
      session.execute(
          SimpleStatement.newInstance("UPDATE shop.visits SET n = n + 1 WHERE id = 1")
              .setTimeout(ATTEMPT));
      counted.incrementAndGet();
    } catch (UnavailableException refused) {
      pause(50);
    } catch (DriverException unknown) {
      perhapsCounted.incrementAndGet();
      pause(50);
    }
  }

  @Test
  void nothingIsLostAndNothingHappensTwice() throws Exception {
    session.execute(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 3}");
    session.execute("CREATE TABLE shop.locks (id int PRIMARY KEY, owner text)");
    session.execute("CREATE TABLE shop.names (id int PRIMARY KEY, owner text)");
    session.execute("CREATE TABLE shop.stock (id int PRIMARY KEY, n int)");
    session.execute("CREATE TABLE shop.visits (id int PRIMARY KEY, n counter)");
    decide("INSERT INTO shop.stock (id, n) VALUES (1, ?) IF NOT EXISTS", STOCK);
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      clients.add(client(this::takeALock));
      clients.add(client(takingNames("client " + i)));
      clients.add(client(selling()));
      clients.add(client(this::count));
    }
    clients.add(client(this::takeALock));

    if (IS_LONG) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
      while (System.nanoTime() - end < 0 && wrong.isEmpty()) {
        make(Fault.values()[random.nextInt(Fault.values().length)]);
        pause(random.nextInt(3_000));
      }
    } else {
      make(Fault.KILLED);
      make(Fault.SUSPENDED);
      make(Fault.CUT_OFF);
    }
    isWorking = false;
    for (Thread client : clients) {
      assertThat(client.join(TestTimeout.LIMIT)).as("a client has ended").isTrue();
    }
    System.out.printf(
        "%d locks, %d names, %d sales, %d visits and %d unknown ones%n",
        locksTaken.get(), names.size(), sold.get(), counted.get(), perhapsCounted.get());
    cluster.start(List.of(), TestTimeout.LIMIT); // until all nodes have noticed the end of the cut
    checkRows();
  }

  /** Makes a fault at one node, ends it, and waits for the outcomes of all earlier statements. */
  private void make(Fault fault) {
    NodeDirectory node = cluster.nodes().get(random.nextInt(3));
    int before = sold.get();
    switch (fault) {
      case KILLED -> {
        cluster.kill(node);
        pause(2_000);
        cluster.start(List.of(node), TestTimeout.LIMIT);
      }
      case SUSPENDED -> {
        node.pause(true);
        pause(3_000);
        node.pause(false);
      }
      case CUT_OFF -> {
        cutNode = node.config().internode().brief();
        pause(3_000);
        cutNode = "";
      }
      case ALL_KILLED -> {
        cluster.kill(cluster.nodes());
        cluster.start(cluster.nodes(), TestTimeout.LIMIT);
      }
    }
    Set<UUID> waiting = Set.copyOf(undecided);
    TestTimeout.await()
        .alias(fault + " " + node.name() + ", seed " + seed)
        .atMost(IS_LONG ? Duration.ofSeconds(10) : TestTimeout.LIMIT)
        .until(() -> Collections.disjoint(waiting, undecided) && sold.get() > before);
  }

  private void checkRows() {
    assertThat(wrong).as("seed %d", seed).isEmpty();
    assertThat(locksTaken.get()).isPositive();
    assertThat(counted.get()).isPositive();
    assertThat(row("SELECT n FROM shop.stock WHERE id = 1", ConsistencyLevel.SERIAL).getInt("n"))
        .as("seed %d", seed)
        .isEqualTo(STOCK - sold.get());
    Map<Integer, String> owners = new HashMap<>();
    session
        .execute("SELECT id, owner FROM shop.names")
        .forEach(row -> owners.put(row.getInt("id"), row.getString("owner")));
    assertThat(owners).as("seed %d", seed).isNotEmpty().isEqualTo(names);
    assertThat(row("SELECT n FROM shop.visits WHERE id = 1", ConsistencyLevel.QUORUM).getLong("n"))
        .as("seed %d", seed)
        .isBetween((long) counted.get(), (long) counted.get() + perhapsCounted.get());
  }

  private Row row(String select, ConsistencyLevel level) {
    Row row = session.execute(SimpleStatement.newInstance(select).setConsistencyLevel(level)).one();
    assertThat(row).as(select).isNotNull();
    return row;
  }
}
