package io.quorate.system.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.node.TestTimeout;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a slightly wrong message between nodes can stop a node. The test records the
 * messages of a working cluster, changes a number, a length or a part of them, and sends them in
 * the name of one of the nodes.
 *
 * <p>All tests use the same cluster. The messages of the metadata ring come last, since a node can
 * believe that it was removed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("soak")
class PeerMessagesTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final long SEED = 20_261_218;
  private static final int MESSAGES = 30_000;

  @TempDir static Path directory;

  private final PeerMessages messages = new PeerMessages();

  private TestCluster cluster;
  private CqlSession session;

  @BeforeAll
  void recordACluster() throws Exception {
    cluster = new TestCluster(directory, SUBNET).withEnvironment(messages::recorded).startNodes(3);
    session = cluster.driver().build();
    run(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor':"
            + " 3}");
    run(
        "CREATE TABLE app.t (k int, c int, s int static, v text, m map<text, int>, PRIMARY KEY"
            + " (k, c))");
    run("CREATE TABLE app.kept (k int PRIMARY KEY, v int)");
    run("CREATE TABLE app.untouched (k int PRIMARY KEY, v int)");
    for (int i = 0; i < 200; i++) {
      int k = i % 20;
      run(
          "INSERT INTO app.t (k, c, v, m) VALUES ("
              + k
              + ", "
              + i
              + ", 'v', {'a': 1}) USING TTL"
              + " 100000");
      run("UPDATE app.t SET s = 1, m['b'] = 2 WHERE k = " + k + " AND c = " + i);
      run("DELETE FROM app.t WHERE k = " + k + " AND c > 5 AND c < 9");
      run("SELECT * FROM app.t WHERE k = " + k + " AND c > 3 ORDER BY c DESC LIMIT 2");
      run("INSERT INTO app.kept (k, v) VALUES (" + i + ", " + i + ")");
    }
    run(
        "CREATE KEYSPACE single WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1}");
    run("CREATE TABLE single.t (k int PRIMARY KEY, v int)");
    for (int i = 0; i < 30; i++) {
      run("SELECT * FROM single.t WHERE k = " + i); // from any replica
    }
    run("SELECT * FROM app.t LIMIT 50");
    run("SELECT count(*) FROM app.t");
    run("SELECT c, v FROM app.t WHERE m['a'] = 1 AND c IN (3, 4) ALLOW FILTERING");
    run("SELECT count(*), avg(v), max(k) FROM app.kept WHERE v > 5 ALLOW FILTERING");
    readWholeRows();
    BatchStatement batch =
        BatchStatement.newInstance(
            BatchType.LOGGED,
            SimpleStatement.newInstance("INSERT INTO app.kept (k, v) VALUES (1, 1)"),
            SimpleStatement.newInstance("INSERT INTO app.kept (k, v) VALUES (2, 2)"));
    session.execute(batch);
  }

  /** A SELECT reads a range in this way only if the replicas differ. */
  private void readWholeRows() throws InterruptedException {
    RingCoordinator coordinator = cluster.node(1).running().coordinator();
    Environment environment = cluster.node(1).environment();
    RangeRead read =
        new RangeRead(
            coordinator.metadata().table("app", "t"),
            RangePosition.startOf(Long.MIN_VALUE),
            Long.MAX_VALUE,
            ReadLimits.all(environment.clock().wallSeconds()),
            50);
    RequestContext request =
        new RequestContext(
            io.quorate.protocol.ConsistencyLevel.ALL,
            environment.clock().nanos() + TestTimeout.LIMIT.toNanos());
    CountDownLatch ended = new CountDownLatch(1);
    environment
        .shards()
        .get(0)
        .execute(() -> coordinator.readRange(read, request, Callback.ended(ended::countDown)));
    ended.await();
  }

  @AfterAll
  void stop() throws InterruptedException {
    if (session != null) {
      session.close();
    }
    cluster.close();
  }

  private void run(String cql) {
    session.execute(
        SimpleStatement.newInstance(cql)
            .setConsistencyLevel(ConsistencyLevel.QUORUM)
            .setTimeout(Duration.ofSeconds(20)));
  }

  @Test
  @Order(2)
  void mutatedMessagesDoNotStopANode() throws Exception {
    // Mutations, reads, digests, ranges, scans, their answers, gossip, Raft and clocks.
    assertThat(messages.kinds())
        .contains(0x101, 0x102, 0x103, 0x104, 0x11A, 0x200, 0x310, 0x311, 0x315);
    Random random = new Random(SEED);
    attack(random, false, MESSAGES);
    theClusterServes();
    // The rows of accepted messages are flushed, and reads merge them.
    CountDownLatch flushed = new CountDownLatch(1);
    cluster.node(1).running().engine().flushAll(Callback.ended(flushed::countDown));
    assertThat(flushed.await(TestTimeout.MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    theClusterServes();
  }

  @Test
  @Order(3)
  void mutatedRaftMessagesDoNotStopANode() throws Exception {
    attack(new Random(SEED), true, 5_000);
    theClusterServes();
  }

  private void attack(Random random, boolean ofTheMetadataRing, int count) throws IOException {
    messages.sendChanged(
        cluster.address(1), cluster.address(2), random, messages.samples(ofTheMetadataRing), count);
  }

  private void theClusterServes() throws Exception {
    // By then, requests that received a wrong answer have ended.
    Thread.sleep(500);
    // Forged gossip may say that a node is down, until it refutes that.
    TestTimeout.await()
        .until(() -> cluster.tool(0, "status"), status -> status.contains("\n3 of "));
    for (int node = 1; node <= 3; node++) {
      try (CqlSession direct = Clients.apache(cluster.address(node)).build()) {
        for (int k = 0; k < 20; k++) {
          direct.execute(
              SimpleStatement.newInstance("INSERT INTO app.untouched (k, v) VALUES (" + k + ", 7)")
                  .setConsistencyLevel(ConsistencyLevel.QUORUM));
          ResultSet found =
              direct.execute(
                  SimpleStatement.newInstance("SELECT v FROM app.untouched WHERE k = " + k)
                      .setConsistencyLevel(ConsistencyLevel.QUORUM));
          assertThat(found.all()).extracting(row -> row.getInt(0)).containsExactly(7);
        }
      }
    }
  }

  /** Otherwise anybody could make the node send rows to any address. */
  @Test
  @Order(1)
  void anUnknownAddressIsNotAnsweredBeforeItGossips() throws Exception {
    String stranger = SUBNET.address(99);
    byte[] read = messages.sample(PeerMessages.REQUEST, PeerMessages.READ_RANGE);
    byte[] gossip = messages.sample(PeerMessages.ONE_WAY, PeerMessages.GOSSIP);
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    try (ServerSocket listening = new ServerSocket()) {
      listening.bind(new InetSocketAddress(InetAddress.getByName(stranger), 7000));
      Thread.ofVirtual().start(() -> awaitResponse(listening, answered));
      say(stranger, read);
      Thread.sleep(1_000);
      assertThat(answered).isNotDone();
      say(stranger, gossip, read);
      assertThat(answered).succeedsWithin(TestTimeout.LIMIT);
    }
  }

  private void say(String from, byte[]... messages) throws IOException {
    try (Socket socket = new Socket(cluster.address(1), 7000)) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.write(this.messages.hello(from));
      for (byte[] message : messages) {
        PeerMessages.frame(out, message);
      }
      out.flush();
      socket.shutdownOutput();
      while (socket.getInputStream().read() >= 0) {
        // The end of the stream means that the node has read everything.
      }
    }
  }

  /** Each shard of the node answers on its own connection. */
  private void awaitResponse(ServerSocket listening, CompletableFuture<Boolean> answered) {
    while (!listening.isClosed()) {
      try {
        Socket answer = listening.accept();
        Thread.ofVirtual().start(() -> readMessages(answer, answered));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void readMessages(Socket answer, CompletableFuture<Boolean> answered) {
    try (DataInputStream in = new DataInputStream(answer.getInputStream())) {
      PeerMessages.skipPreamble(in);
      while (true) {
        int length = in.readInt();
        in.readInt();
        boolean isHeartbeat = length < 0;
        if (!isHeartbeat && in.readNBytes(length)[0] == PeerMessages.RESPONSE) {
          answered.complete(true);
        }
      }
    } catch (IOException ended) {
      // The node has closed the connection, or the test has ended.
    }
  }
}
