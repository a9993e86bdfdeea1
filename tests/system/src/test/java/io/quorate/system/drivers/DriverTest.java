package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.quorate.client.CausalScope;
import io.quorate.client.ConnectionException;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.InProcessNode;
import io.quorate.system.JsonValue;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java driver with a cluster of three nodes. If this breaks, an application notices that a node
 * is restarted, added or lost.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class DriverTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final int ROWS = 1_000;

  @TempDir static Path directory;

  /** The requests to read or write rows that the first two nodes have sent to other nodes. */
  private final AtomicInteger rowRequests = new AtomicInteger();

  private InProcessNode first;
  private InProcessNode second;
  private ForkedNode third;
  private Session session;
  private PreparedStatement insert;
  private PreparedStatement select;

  @BeforeAll
  void start() throws Exception {
    third = new ForkedNode(directory, SUBNET.address(3), settings("b"));
    first = countingNode(1);
    second = countingNode(2);
    first.awaitReady();
    second.awaitReady();
    third.awaitReady();
    session = connect(1).consistency(ConsistencyLevel.QUORUM).build();
    createKeyspace("safe", 3);
    createKeyspace("pairs", 2);
    insert = session.prepare("INSERT INTO safe.t (k, c, v) VALUES (0, ?, ?)");
    select = session.prepare("SELECT v FROM safe.t WHERE k = 0 AND c = ?");
    for (int c = 0; c < ROWS; c++) {
      session.execute(insert.bind(c, c));
    }
    awaitUse(SUBNET.address(3));
  }

  @AfterAll
  void stop() throws Exception {
    session.close();
    third.close();
    second.close();
    first.close();
  }

  private static String settings(String rack) {
    return TestCluster.settings(SUBNET, 3) + "rack: " + rack;
  }

  private static SessionBuilder connect(int node) {
    return Clients.builder().contactPoint(SUBNET.address(node));
  }

  private void createKeyspace(String name, int replicas) {
    session.execute(
        "CREATE KEYSPACE "
            + name
            + " WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': "
            + replicas
            + "}");
    session.execute("CREATE TABLE " + name + ".t (k int, c int, v int, PRIMARY KEY (k, c))");
  }

  /** Waits until the session sends requests to a node. */
  private void awaitUse(String address) {
    TestTimeout.await()
        .until(() ->
            IntStream.range(0, 4)
                .mapToObj(i -> session.execute("SELECT rpc_address FROM system.local").first())
                .anyMatch(row -> String.valueOf(row.value("rpc_address")).endsWith(address)));
  }

  private InProcessNode countingNode(int number) {
    return new InProcessNode(
        directory,
        SUBNET.address(number),
        settings("a"),
        world -> world.withMessaging(new CountingMessaging(world.messaging(), rowRequests)));
  }

  /** Counts the messages of {@code Internode} that are a request with one of the first verbs. */
  private record CountingMessaging(Messaging messaging, AtomicInteger rowRequests)
      implements Messaging {
    private static final int REQUEST = 1;
    private static final int READ_RANGE = 4;

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      messaging.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      int start = message.readerIndex();
      if (message.getByte(start) == REQUEST && message.getByte(start + 1) <= READ_RANGE) {
        rowRequests.incrementAndGet();
      }
      messaging.send(to, traffic, message);
    }

    @Override
    public long dropped() {
      return messaging.dropped();
    }

    @Override
    public void stop() {
      messaging.stop();
    }
  }

  /** Returns the value that each node reads in the session's keyspace. */
  private static Set<Integer> values(Session reader, String cql, Object... values) {
    return IntStream.range(0, 12)
        .mapToObj(i -> reader.execute(cql, values).rows().getFirst().getInt("v"))
        .collect(Collectors.toSet());
  }

  @Test
  void useChangesTheKeyspaceOfTheWholeSession() {
    session.execute("INSERT INTO safe.t (k, c, v) VALUES (77, 0, 1)");
    session.execute("INSERT INTO safe.t (k, c, v) VALUES (77, 1, 1)");
    session.execute("INSERT INTO pairs.t (k, c, v) VALUES (77, 0, 2)");
    String text = "SELECT v FROM t WHERE k = 77";
    String marked = "SELECT v FROM t WHERE k = ?";
    try (Session own = connect(1).keyspace("safe").consistency(ConsistencyLevel.QUORUM).build()) {
      assertThat(values(own, marked, 77)).containsExactly(1);
      PreparedStatement before = own.prepare("SELECT v FROM t WHERE k = 77 AND c = 0");
      ResultPage begun = own.execute(Statement.of(text).withPageSize(1));

      own.execute("USE PAIRS");
      assertThatThrownBy(() -> own.execute("USE missing")).isInstanceOf(ServerException.class);
      assertThat(values(own, text)).containsExactly(2);
      assertThat(values(own, marked, 77)).containsExactly(2);
      assertThat(own.keyspace()).isEqualTo("pairs");
      assertThat(begun)
          .as("a result keeps its keyspace")
          .hasSize(2)
          .allMatch(row -> row.getInt("v") == 1);
      for (int i = 0; i < 12; i++) { // other nodes prepare it only now
        assertThat(own.execute(before.bind()).rows().getFirst().getInt("v")).isEqualTo(1);
      }
    }
    session.execute("DELETE FROM safe.t WHERE k = 77"); // another test counts all rows
  }

  @Test
  void aContactPointCanHaveAPort() {
    try (Session own =
        Clients.builder().contactPoint(SUBNET.address(2) + ":9042").onlyContactPoints().build()) {
      assertThat(own.nodes()).containsExactly(new InetSocketAddress(SUBNET.address(2), 9042));
    }
  }

  /** Racks a, a and b: a row is on the third node, and on one of the other two. */
  @Test
  void aReadIsSentToAReplica() {
    PreparedStatement read = session.prepare("SELECT v FROM pairs.t WHERE k = ?");
    TestTimeout.await()
        .untilAsserted(() -> {
          int before = rowRequests.get();
          for (int k = 0; k < 200; k++) {
            session.execute(read.bind(k).withConsistency(ConsistencyLevel.ONE));
          }
          assertThat(rowRequests.get() - before).isZero();
        });
    int before = rowRequests.get();
    for (int k = 0; k < 200; k++) {
      session.execute(
          Statement.of("SELECT v FROM pairs.t WHERE k = " + k)
              .withConsistency(ConsistencyLevel.ONE));
    }
    assertThat(rowRequests.get() - before).as("without a token").isPositive();
  }

  /** Reads and writes all the time, on a thread of its own. */
  private final class Load implements AutoCloseable {
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicInteger count = new AtomicInteger();
    private final CompletableFuture<Void> requests;

    /**
     * @param isIdempotent whether writes may be repeated; a write to a killed node fails otherwise
     */
    Load(boolean isIdempotent) {
      requests =
          CompletableFuture.runAsync(
              () -> {
                while (!ended.get()) {
                  int c = count.getAndIncrement() % ROWS;
                  Statement write = insert.bind(c, c);
                  session.execute(isIdempotent ? write.idempotent() : write);
                  assertThat(session.execute(select.bind(c)).rows()).hasSize(1);
                  LockSupport.parkNanos(2_000_000); // leaves CPU time to the nodes that start
                }
              },
              task -> Thread.ofPlatform().start(task));
    }

    /** Waits until some more requests have been answered. */
    void awaitProgress() {
      int goal = count.get() + 50;
      TestTimeout.await().until(() -> count.get() > goal || requests.isDone());
    }

    /** Fails if a request has failed. */
    @Override
    public void close() {
      ended.set(true);
      requests.join();
    }
  }

  @Test
  void requestsGoOnWhenANodeIsKilled() throws Exception {
    try (Load load = new Load(true);
        Session only = connect(3).onlyContactPoints().build()) {
      load.awaitProgress();
      third.kill();
      load.awaitProgress();
      TestTimeout.await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> only.execute("SELECT key FROM system.local"))
                  .isInstanceOf(ConnectionException.class)
                  .hasMessage(
                      "no node is connected: cannot connect to "
                          + SUBNET.address(3)
                          + ":9042: Connection refused"));
      third.restart().awaitReady();
      awaitUse(SUBNET.address(3));
      load.awaitProgress();
      TestTimeout.await()
          .ignoreExceptionsInstanceOf(ConnectionException.class)
          .until(() -> only.execute("SELECT key FROM system.local").rows().size() == 1);
    }
  }

  /** The connections of a suspended process stay open. */
  @Test
  void requestsGoOnWhenANodeHangs() throws Exception {
    try (Load load = new Load(true)) {
      load.awaitProgress();
      third.suspend(true);
      try {
        load.awaitProgress();
        // Only the timeout for connections can end this attempt.
        SessionBuilder hasty = connect(3).connectTimeout(SHORT).requestTimeout(Duration.ofDays(1));
        assertThatThrownBy(hasty::build)
            .isInstanceOf(ConnectionException.class)
            .hasMessage("no answer from " + SUBNET.address(3) + ":9042 in time");
      } finally {
        third.suspend(false);
      }
      awaitUse(SUBNET.address(3));
    }
  }

  private static final Duration SHORT = Duration.ofMillis(500);

  @Test
  void allPagesAreReadWhileANodeRestarts() throws Exception {
    Set<Integer> seen = new HashSet<>();
    int count = 0;
    for (Row row : session.execute(Statement.of("SELECT c FROM safe.t").withPageSize(5))) {
      seen.add(row.getInt("c"));
      if (++count == ROWS / 4) {
        second.close();
      } else if (count == ROWS / 2) {
        second = countingNode(2);
      }
    }
    second.awaitReady();
    assertThat(count).isEqualTo(ROWS);
    assertThat(seen).hasSize(ROWS);
    awaitUse(SUBNET.address(2));
  }

  @Test
  void aNodeThatDoesNotKnowAStatementPreparesIt() {
    try (Session other = connect(3).onlyContactPoints().build()) {
      PreparedStatement prepared = session.prepare("SELECT c FROM safe.t WHERE k = ? LIMIT 3");
      assertThat(other.execute(prepared.bind(0)).rows()).hasSize(3);
    }
  }

  /** The replicas of a row take turns as coordinators, and at ONE only the first has the write. */
  @Test
  void aScopeFindsItsWritesAtOne() {
    CausalScope scope = new CausalScope();
    for (int c = ROWS; c < ROWS + 500; c++) {
      session.execute(insert.bind(c, c).withConsistency(ConsistencyLevel.ONE).withScope(scope));
      CausalScope other = CausalScope.of(scope.text());
      assertThat(
              session
                  .execute(select.bind(c).withConsistency(ConsistencyLevel.ONE).withScope(other))
                  .rows())
          .hasSize(1);
    }
    session.execute("DELETE FROM safe.t WHERE k = 0 AND c >= " + ROWS);
  }

  /** The writes are not idempotent: each of them must reach a node that answers it. */
  @Test
  void aNodeIsUsedFromItsJoinUntilItLeaves() throws Exception {
    try (Load load = new Load(false);
        InProcessNode fourth = new InProcessNode(directory, SUBNET.address(4), settings("b"))) {
      fourth.awaitReady();
      awaitUse(SUBNET.address(4));
      assertThat(session.nodes()).hasSize(4);
      load.awaitProgress();
      fourth.tool(0, "decommission");
      TestTimeout.await().until(() -> session.nodes().size() == 3);
      load.awaitProgress();
    }
  }

  @Test
  void aSessionStartsWithTheFirstContactPointThatAnswers() {
    try (Session other = connect(9).contactPoint(SUBNET.address(2)).build()) {
      assertThat(other.execute("SELECT key FROM system.local").rows()).hasSize(1);
    }
  }

  @Test
  void aFailedStartSaysWhatToCorrect() {
    assertThatThrownBy(() -> connect(8).contactPoint(SUBNET.address(9)).build())
        .isInstanceOf(ConnectionException.class)
        .hasMessage(
            "cannot connect to %s:9042: Connection refused; cannot connect to %s:9042: Connection refused",
            SUBNET.address(8), SUBNET.address(9));
    assertThatThrownBy(() -> connect(1).keyspace("nowhere").build())
        .isInstanceOf(ServerException.class)
        .hasMessageContaining("nowhere");
    for (int port : List.of(7000, 7080)) {
      assertThatThrownBy(() -> Session.builder().contactPoint(SUBNET.address(1), port).build())
          .isInstanceOf(ConnectionException.class)
          .hasMessageContaining("is " + port + " its CQL port?");
    }
  }

  @Test
  void aClosedSessionSaysSo() {
    Session other = connect(1).build();
    other.close();
    assertThatThrownBy(() -> other.execute("SELECT key FROM system.local"))
        .isInstanceOf(ConnectionException.class)
        .hasMessage("the session is closed");
  }

  @Test
  void theStatusOfAKeyspaceCountsItsReplicas() throws Exception {
    double sum = 0;
    for (JsonValue node :
        JsonValue.parse(first.tool(0, "-o", "json", "status", "pairs")).at("nodes").elements()) {
      sum += node.real("owns");
    }
    assertThat(Math.round(100 * sum)).isEqualTo(200);
    assertThat(first.tool(1, "status", "none")).contains("keyspace 'none' does not exist");
  }
}
