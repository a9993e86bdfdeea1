package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.CausalScope;
import io.quorate.client.ConnectionError;
import io.quorate.client.PreparedStatement;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java driver with a cluster of three nodes. If this breaks, an application notices that a node
 * is restarted, added or lost.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DriverTest {
  private static final String SUBNET = "127.0.64.";
  private static final int ROWS = 1_000;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir static Path directory;

  private TestServer first;
  private TestServer second;
  private TestProcess third;
  private Session session;
  private PreparedStatement insert;
  private PreparedStatement select;

  @BeforeAll
  void start() throws Exception {
    third = new TestProcess(directory, SUBNET + 3, settings("b"));
    first = new TestServer(directory, SUBNET + 1, settings("a"));
    second = new TestServer(directory, SUBNET + 2, settings("a"));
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
    awaitUse(SUBNET + 3);
  }

  @AfterAll
  void stop() throws Exception {
    session.close();
    third.close();
    second.close();
    first.close();
  }

  private static String settings(String rack) {
    return "rack: " + rack + "\nseeds: [" + SUBNET + "1, " + SUBNET + "2, " + SUBNET + "3]\n";
  }

  private static SessionBuilder connect(int node) {
    return Session.builder().contactPoint(SUBNET + node);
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
    Awaitility.await()
        .atMost(LIMIT)
        .until(() ->
            IntStream.range(0, 4)
                .mapToObj(i -> session.execute("SELECT rpc_address FROM system.local").first())
                .anyMatch(row -> String.valueOf(row.value("rpc_address")).endsWith(address)));
  }

  private int rowRequests() {
    return first.rowRequests() + second.rowRequests();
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
      assertThatThrownBy(() -> own.execute("USE missing")).isInstanceOf(RequestError.class);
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
  }

  @Test
  void aContactPointCanHaveAPort() {
    try (Session own =
        Session.builder().contactPoint(SUBNET + "2:9042").onlyContactPoints().build()) {
      assertThat(own.nodes()).containsExactly(new InetSocketAddress(SUBNET + 2, 9042));
    }
  }

  /** Racks a, a and b: a row is on the third node, and on one of the other two. */
  @Test
  void aReadIsSentToAReplica() {
    PreparedStatement read = session.prepare("SELECT v FROM pairs.t WHERE k = ?");
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          int before = rowRequests();
          for (int k = 0; k < 200; k++) {
            session.execute(read.bind(k).withConsistency(ConsistencyLevel.ONE));
          }
          assertThat(rowRequests() - before).isZero();
        });
    int before = rowRequests();
    for (int k = 0; k < 200; k++) {
      session.execute(
          Statement.of("SELECT v FROM pairs.t WHERE k = " + k)
              .withConsistency(ConsistencyLevel.ONE));
    }
    assertThat(rowRequests() - before).as("without a token").isPositive();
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
                }
              },
              task -> Thread.ofPlatform().start(task));
    }

    /** Waits until some more requests have been answered. */
    void awaitProgress() {
      int goal = count.get() + 50;
      Awaitility.await().atMost(LIMIT).until(() -> count.get() > goal || requests.isDone());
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
      Awaitility.await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThatThrownBy(() -> only.execute("SELECT key FROM system.local"))
                  .isInstanceOf(ConnectionError.class)
                  .hasMessage(
                      "no node is connected: cannot connect to "
                          + SUBNET
                          + "3:9042: Connection refused"));
      third.start();
      third.awaitReady();
      awaitUse(SUBNET + 3);
      load.awaitProgress();
      Awaitility.await()
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(ConnectionError.class)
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
        long begin = System.nanoTime();
        assertThatThrownBy(() -> connect(3).connectTimeout(SHORT).build())
            .isInstanceOf(ConnectionError.class)
            .hasMessage("no answer from " + SUBNET + "3:9042 in time");
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
      } finally {
        third.suspend(false);
      }
      awaitUse(SUBNET + 3);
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
        second = new TestServer(directory, SUBNET + 2, settings("a"));
      }
    }
    second.awaitReady();
    assertThat(count).isEqualTo(ROWS);
    assertThat(seen).hasSize(ROWS);
    awaitUse(SUBNET + 2);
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
        TestServer fourth = new TestServer(directory, SUBNET + 4, settings("b"))) {
      fourth.awaitReady();
      awaitUse(SUBNET + 4);
      assertThat(session.nodes()).hasSize(4);
      load.awaitProgress();
      fourth.tool(0, "decommission");
      Awaitility.await().atMost(LIMIT).until(() -> session.nodes().size() == 3);
      load.awaitProgress();
    }
  }

  @Test
  void aSessionStartsWithTheFirstContactPointThatAnswers() {
    try (Session other = connect(9).contactPoint(SUBNET + 2).build()) {
      assertThat(other.execute("SELECT key FROM system.local").rows()).hasSize(1);
    }
  }

  @Test
  void aFailedStartSaysWhatToCorrect() {
    assertThatThrownBy(() -> connect(8).contactPoint(SUBNET + 9).build())
        .isInstanceOf(ConnectionError.class)
        .hasMessage(
            "cannot connect to 127.0.64.8:9042: Connection refused; "
                + "cannot connect to 127.0.64.9:9042: Connection refused");
    assertThatThrownBy(() -> connect(1).keyspace("nowhere").build())
        .isInstanceOf(RequestError.class)
        .hasMessageContaining("nowhere");
    for (int port : List.of(7000, 7080)) {
      assertThatThrownBy(() -> Session.builder().contactPoint(SUBNET + 1, port).build())
          .isInstanceOf(ConnectionError.class)
          .hasMessageContaining("is " + port + " its port for CQL?");
    }
  }

  @Test
  void aClosedSessionSaysSo() {
    Session other = connect(1).build();
    other.close();
    assertThatThrownBy(() -> other.execute("SELECT key FROM system.local"))
        .isInstanceOf(ConnectionError.class)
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
