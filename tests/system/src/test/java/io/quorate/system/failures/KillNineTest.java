package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a kill of all servers loses acknowledged writes. */
@Tag("ci")
class KillNineTest {
  private static final int NODES = 3;
  private static final int IN_FLIGHT = 64;

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(directory).forked().startNodes(NODES);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void acknowledgedWritesSurviveAKillOfAllNodes() throws Exception {
    WriteLoad load;
    try (CqlSession session = connect()) {
      createTable(session);
      load = new WriteLoad(session, false);
      load.awaitAcknowledged(3_000);
      cluster.running().forEach(node -> cluster.forkedNode(node).process().destroyForcibly());
      cluster.running().forEach(cluster::kill);
      load.stop();
    }
    assertThat(load.acknowledged).hasSizeGreaterThanOrEqualTo(3_000);
    assertThat(load.failed).as("the load went on until the kill").isNotEmpty();

    cluster.startNodes(NODES);
    try (CqlSession session = connect()) {
      awaitAllAlive(session);
      assertThat(missing(session, load.acknowledged, ConsistencyLevel.QUORUM, null)).isEmpty();
      insert(session, -1, ConsistencyLevel.ALL);
    }
  }

  /**
   * The driver's own retry policy sends an idempotent statement to the next node when the
   * connection that carried it breaks; statements are idempotent only when the application says so.
   * Speculative executions are off, as by default.
   */
  @Test
  @Tag("soak")
  void requestsAtQuorumSucceedWhenOneNodeIsKilled() throws Exception {
    try (CqlSession session = connect()) {
      createTable(session);
      WriteLoad load = new WriteLoad(session, true);
      load.awaitAcknowledged(1_000);
      cluster.kill(3);
      InetSocketAddress address = cluster.contact(3);
      load.awaitAcknowledged(load.acknowledged.size() + 3_000);
      // Now the driver has read the last answers of the killed node.
      Set<Integer> byVictim = load.coordinatedBy(node(session, address).getHostId());
      load.slowDown();
      cluster.start(3);
      load.awaitAcknowledged(load.acknowledged.size() + 1_000);
      load.stop();
      assertThat(load.failed).isEmpty();

      awaitAllAlive(session);
      insert(session, -1, ConsistencyLevel.ALL);
      Node back = node(session, address);
      // Writes that the survivors coordinated have arrived directly or as hints. At LOCAL_ONE, the
      // contacted node returns its own copy.
      List<Integer> hinted =
          load.acknowledged.stream().filter(key -> !byVictim.contains(key)).toList();
      assertThat(hinted).hasSizeGreaterThan(4_000);
      TestTimeout.await()
          .untilAsserted(() ->
              assertThat(missing(session, hinted, ConsistencyLevel.LOCAL_ONE, back)).isEmpty());
      // For writes that the killed node coordinated, the two other replicas may have answered
      // before its own copy was on disk. Then no node has a hint, and a QUORUM read repairs the
      // row.
      assertThat(missing(session, load.acknowledged, ConsistencyLevel.QUORUM, back)).isEmpty();
      assertThat(missing(session, load.acknowledged, ConsistencyLevel.LOCAL_ONE, back)).isEmpty();
    }
  }

  private CqlSession connect() {
    return cluster.driver().addContactPoint(cluster.contact(2)).build();
  }

  private static void createTable(CqlSession session) {
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'NetworkTopologyStrategy',"
            + " 'datacenter1': 3}");
    session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
  }

  private static void insert(CqlSession session, int key, ConsistencyLevel level) {
    session.execute(
        SimpleStatement.newInstance("INSERT INTO app.t (k, v) VALUES (?, ?)", key, value(key))
            .setConsistencyLevel(level));
  }

  private static int value(int key) {
    return key * 31 + 7;
  }

  private static Node node(CqlSession session, InetSocketAddress address) {
    return session.getMetadata().getNodes().values().stream()
        .filter(node -> address.equals(node.getEndPoint().resolve()))
        .findFirst()
        .orElseThrow();
  }

  /** While ALL is refused, some node still reports another one as down. */
  private static void awaitAllAlive(CqlSession session) {
    TestTimeout.await()
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions()
        .until(() -> {
          for (Node node : session.getMetadata().getNodes().values()) {
            session.execute(
                SimpleStatement.newInstance("SELECT v FROM app.t WHERE k = 0")
                    .setConsistencyLevel(ConsistencyLevel.ALL)
                    .setNode(node));
          }
          return session.getMetadata().getNodes().size() == NODES;
        });
  }

  /**
   * Returns the keys whose row is missing or has another value.
   *
   * @param at the node to ask, or null for any
   */
  private static List<Integer> missing(
      CqlSession session, Iterable<Integer> keys, ConsistencyLevel level, @Nullable Node at) {
    PreparedStatement select = session.prepare("SELECT v FROM app.t WHERE k = ?");
    List<Integer> missing = new ArrayList<>();
    ArrayDeque<CompletableFuture<Boolean>> reads = new ArrayDeque<>();
    ArrayDeque<Integer> asked = new ArrayDeque<>();
    for (int key : keys) {
      reads.add(
          session
              .executeAsync(select.bind(key).setConsistencyLevel(level).setNode(at))
              .thenApply(rows -> {
                var row = rows.one();
                return row != null && row.getInt(0) == value(key);
              })
              .toCompletableFuture());
      asked.add(key);
      if (reads.size() == IN_FLIGHT) {
        collect(reads, asked, missing);
      }
    }
    while (!reads.isEmpty()) {
      collect(reads, asked, missing);
    }
    return missing;
  }

  private static void collect(
      Queue<CompletableFuture<Boolean>> reads, Queue<Integer> asked, List<Integer> missing) {
    int key = asked.remove();
    if (!reads.remove().join()) {
      missing.add(key);
    }
  }

  /** Inserts one key after the other, with several requests in flight, until it is stopped. */
  private static final class WriteLoad {
    final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();
    private final Map<Integer, UUID> coordinators = new ConcurrentHashMap<>();
    final Queue<Throwable> failed = new ConcurrentLinkedQueue<>();
    private final Semaphore slots = new Semaphore(IN_FLIGHT);
    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile boolean slow;
    private final Thread thread;

    WriteLoad(CqlSession session, boolean idempotent) {
      PreparedStatement insert = session.prepare("INSERT INTO app.t (k, v) VALUES (?, ?)");
      thread = Thread.ofPlatform().name("write load").start(() -> run(session, insert, idempotent));
    }

    private void run(CqlSession session, PreparedStatement insert, boolean idempotent) {
      for (int key = 0; !stopped.get(); key++) {
        slots.acquireUninterruptibly();
        if (slow) {
          LockSupport.parkNanos(1_000_000);
        }
        int written = key;
        session
            .executeAsync(
                insert
                    .bind(key, value(key))
                    .setConsistencyLevel(ConsistencyLevel.QUORUM)
                    .setIdempotent(idempotent))
            .whenComplete((rows, failure) -> {
              if (failure == null) {
                Node coordinator = rows.getExecutionInfo().getCoordinator();
                if (coordinator != null && coordinator.getHostId() != null) {
                  coordinators.put(written, coordinator.getHostId());
                }
                acknowledged.add(written);
              } else {
                failed.add(failure);
                if (failed.size() > 10_000) {
                  stopped.set(true);
                }
              }
              slots.release();
            });
      }
    }

    /** Sends at most a thousand writes a second from now on. */
    void slowDown() {
      slow = true;
    }

    /** The acknowledged keys that the given node coordinated. */
    Set<Integer> coordinatedBy(@Nullable UUID hostId) {
      Set<Integer> keys = new TreeSet<>();
      coordinators.forEach((key, coordinator) -> {
        if (coordinator.equals(hostId)) {
          keys.add(key);
        }
      });
      return keys;
    }

    void awaitAcknowledged(int count) {
      TestTimeout.await()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> acknowledged.size() >= count);
    }

    /** Stops the writer, and waits for its requests in flight. */
    void stop() throws InterruptedException {
      stopped.set(true);
      thread.join();
      slots.acquire(IN_FLIGHT);
    }
  }
}
