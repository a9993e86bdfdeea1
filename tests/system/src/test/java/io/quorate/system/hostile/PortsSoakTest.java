package io.quorate.system.hostile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.node.RawClient;
import io.quorate.node.RawClient.Answer;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.Compression;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, anybody who can reach the ports of a node can stop it or slow it down. The test
 * sends mutated messages to the ports for clients, peers and administration, while another client
 * reads at QUORUM and measures its latency. The node has a heap of 256 MiB. The test sends a fixed
 * number of messages. {@code -Dports.soak.seconds=600} makes it a benchmark for a quiet machine,
 * which also limits the latency.
 */
@Tag("soak")
class PortsSoakTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String HOST = SUBNET.address(1);
  private static final int CQL = 9042;
  private static final int ADMIN = 7080;
  private static final int UNAVAILABLE = 0x1000;
  private static final int OVERLOADED = 0x1001;
  private static final long SECONDS = Long.getLong("ports.soak.seconds", 0);
  private static final int MIN_MESSAGES = 10_000;
  private static final int MIN_ANSWERS = 50;
  private static final int MAX_REFUSALS = 3_000;

  /** The short test also runs on machines that are busy with other work. */
  private static final boolean IS_SOAK = SECONDS >= 60;

  private static final long SEED = 20_261_218;
  private static final long PAUSE_MILLIS = 10;
  private static final int PEER_MESSAGES = 100;

  /** The heap, the same size for direct buffers, and the memory of the JVM itself. */
  private static final long MAX_RESIDENT_KIB = 900 << 10;

  private static final String SELECT_KEPT = "SELECT v FROM app.kept WHERE k = ?";

  private static final List<String> STATEMENTS =
      List.of(
          "INSERT INTO app.t (k, c, v, m, d) VALUES (1, 2, 'text', {'a': 1, 'b': 2}, 1.5E10)",
          "INSERT INTO app.t (k, c, v) VALUES (1, 3, 'x') USING TTL 100 AND TIMESTAMP 5",
          "UPDATE app.t SET v = 'y', m['c'] = 3 WHERE k = 1 AND c IN (1, 2, 3)",
          "DELETE m['a'] FROM app.t WHERE k = 1 AND c = 2",
          "DELETE FROM app.t WHERE k = 1 AND c > 7 AND c <= 9",
          "SELECT k, c, v, toJson(m), cast(d AS text) FROM app.t WHERE k = 1 AND c > 1 LIMIT 5",
          "SELECT JSON * FROM app.t WHERE k IN (1, 2) AND c = 2",
          "SELECT count(*), avg(d), max(c) FROM app.t WHERE v = 'x' ALLOW FILTERING",
          "SELECT * FROM system_schema.tables WHERE keyspace_name = 'app'",
          "BEGIN BATCH INSERT INTO app.t (k, c) VALUES (5, 5); DELETE FROM app.t WHERE k = 6;"
              + " APPLY BATCH",
          "UPDATE app.t SET v = 'z' WHERE k = 1 AND c = 2 IF v IN ('y', 'z') AND m['a'] = 1",
          "INSERT INTO app.t (k, c, v) VALUES (7, 7, 'x') IF NOT EXISTS",
          "UPDATE app.counts SET n = n + 1 WHERE k = 1",
          "DESCRIBE KEYSPACE app");

  private static final List<String> HTTP =
      List.of(
          "GET /v1/info HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n",
          "GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n",
          "GET /v1/endpoints?keyspace=app&table=t&key=1 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n",
          "POST /v1/flush?keyspace=app HTTP/1.1\r\nContent-Length: 0\r\n\r\n");

  @TempDir Path directory;
  private final PeerMessages peerMessages = new PeerMessages();
  private final AtomicLong messages = new AtomicLong();
  private TestCluster cluster;
  private ForkedNode server;
  private volatile boolean stopped;

  @BeforeEach
  void start() throws Exception {
    cluster =
        new TestCluster(directory, SUBNET).withEnvironment(peerMessages::recorded).startNodes(3);
    try (RawClient client = new RawClient(HOST, CQL).startUp()) {
      for (String cql :
          List.of(
              "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
                  + " 'replication_factor': 3}",
              "CREATE TABLE app.t (k int, c int, v text, m map<text, int>, d decimal,"
                  + " PRIMARY KEY (k, c))",
              "CREATE TABLE app.kept (k int PRIMARY KEY, v int)",
              "CREATE TABLE app.counts (k int PRIMARY KEY, n counter)",
              "INSERT INTO app.kept (k, v) VALUES (1, 1)")) {
        assertThat(client.query(cql).opcode()).isEqualTo(RawClient.RESULT);
      }
      for (int i = 0; i < 20; i++) {
        STATEMENTS.forEach(cql -> ask(client, cql));
      }
    }
    // The first node continues as a process with little memory.
    cluster.stop(1);
    server =
        new ForkedNode(
                directory, HOST, TestCluster.settings(SUBNET, 3), TestLauncher.javaThatFindsLeaks())
            .awaitReady();
    // On a busy machine, the node may be ready before it has heard of the others.
    TestTimeout.await().untilAsserted(PortsSoakTest::assertReadsAtQuorum);
  }

  private static void assertReadsAtQuorum() throws IOException {
    try (RawClient client = new RawClient(HOST, CQL).startUp()) {
      Answer answer = readKept(client, client.prepare(SELECT_KEPT));
      assertThat(answer.opcode()).as(answer::errorMessage).isEqualTo(RawClient.RESULT);
    }
  }

  private static Answer readKept(RawClient client, byte[] select) throws IOException {
    return client.ask(RawClient.EXECUTE, RawClient.executeBody(select, new byte[] {0, 0, 0, 1}));
  }

  private static void ask(RawClient client, String cql) {
    try {
      client.query(cql);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    server.close();
    cluster.close();
  }

  @Test
  void mutatedMessagesDoNotStopTheNodeOrDelayOtherClients() throws Exception {
    List<Thread> attackers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Random random = new Random(SEED + i);
      attackers.add(Thread.ofPlatform().start(() -> attackClientPort(random)));
    }
    attackers.add(Thread.ofPlatform().start(() -> attackAdminPort(new Random(SEED))));
    attackers.add(Thread.ofPlatform().start(() -> attackPeerPort(new Random(SEED))));
    List<Long> latencyMicros = new ArrayList<>();
    int refused = 0;
    long maxResidentKib = 0;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    try (RawClient client = new RawClient(HOST, CQL).startUp()) {
      byte[] select = client.prepare(SELECT_KEPT);
      while (System.nanoTime() < end
          || messages.get() < MIN_MESSAGES
          || latencyMicros.size() - refused < MIN_ANSWERS) {
        assertThat(attackers).allMatch(Thread::isAlive);
        assertThat(refused).isLessThan(MAX_REFUSALS);
        long begin = System.nanoTime();
        Answer answer = readKept(client, select);
        latencyMicros.add((System.nanoTime() - begin) / 1_000);
        // Forged gossip may say that both other nodes are down, until they refute it.
        if (answer.errorCode() == OVERLOADED || answer.errorCode() == UNAVAILABLE) {
          refused++;
        } else {
          assertThat(answer.opcode()).as(answer::errorMessage).isEqualTo(RawClient.RESULT);
        }
        maxResidentKib = Math.max(maxResidentKib, residentKib());
        Thread.sleep(PAUSE_MILLIS);
      }
    } finally {
      stopped = true;
    }
    for (Thread attacker : attackers) {
      attacker.join();
    }
    TestTimeout.await().untilAsserted(PortsSoakTest::assertReadsAtQuorum);
    latencyMicros.sort(null);
    long p99Micros = latencyMicros.get(latencyMicros.size() * 99 / 100);
    System.out.printf(
        "%,d changed messages; %,d reads, %d refused, p99 %,d us; at most %,d MiB resident%n",
        messages.get(), latencyMicros.size(), refused, p99Micros, maxResidentKib >> 10);
    assertThat(server.errors()).isEmpty();
    assertThat(server.process().isAlive()).isTrue();
    assertThat(server.output()).doesNotContain("a task failed").doesNotContain("LEAK");
    assertThat(maxResidentKib).isBetween(1L, MAX_RESIDENT_KIB);
    if (IS_SOAK) {
      assertThat(p99Micros).isLessThan(1_000_000);
      assertThat(refused).isLessThan(latencyMicros.size() / 20 + 1);
    }
  }

  private long residentKib() throws IOException {
    String status = Files.readString(Path.of("/proc/" + server.process().pid() + "/status"));
    return status
        .lines()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElse(0);
  }

  /** Returns the bytes of a whole connection, in both versions, with and without compression. */
  private static List<byte[]> conversation(Random random) {
    ProtocolVersion version = random.nextBoolean() ? ProtocolVersion.V4 : ProtocolVersion.V5;
    boolean compressed = random.nextInt(3) == 0;
    FrameEncoder encoder = new FrameEncoder();
    List<byte[]> parts = new ArrayList<>();
    Map<String, String> options =
        compressed
            ? Map.of(Request.Startup.CQL_VERSION, "3.0.0", Request.Startup.COMPRESSION, "lz4")
            : Map.of(Request.Startup.CQL_VERSION, "3.0.0");
    encoder.add(version, 0, new Request.Startup(options), false);
    parts.add(flushed(encoder));
    if (version == ProtocolVersion.V5) {
      encoder.useSegments();
    }
    if (compressed) {
      encoder.useCompression(Compression.lz4());
    }
    for (int i = random.nextInt(1, 40); i > 0; i--) {
      String cql = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
      Request request =
          random.nextInt(4) == 0
              ? new Request.Prepare(cql, null)
              : new Request.Query(cql, QueryParameters.of(ConsistencyLevel.ONE));
      encoder.add(version, i, request, false);
      if (random.nextBoolean()) {
        parts.add(flushed(encoder));
      }
    }
    parts.add(flushed(encoder));
    return parts;
  }

  private static byte[] flushed(FrameEncoder encoder) {
    ByteBuf bytes = Unpooled.buffer(encoder.pendingBytes() + 64);
    encoder.flush(bytes);
    return Arrays.copyOf(bytes.array(), bytes.readableBytes());
  }

  private void attackClientPort(Random random) {
    Mutations mutations = new Mutations(random);
    while (!stopped) {
      try (RawClient client = new RawClient(HOST, CQL)) {
        List<byte[]> parts = conversation(random);
        client.send(parts.getFirst());
        for (byte[] part : parts.subList(1, parts.size())) {
          // Version 4 has no checksums, so its mutated messages get further than those of version
          // 5.
          client.send(random.nextInt(4) == 0 ? part : mutations.mutate(part));
          messages.incrementAndGet();
        }
        if (random.nextInt(4) > 0) {
          client.endOfInput().readToEnd();
        }
      } catch (IOException e) {
        // The node has closed the connection, as it should.
      }
    }
  }

  private void attackPeerPort(Random random) {
    List<byte[]> samples = new ArrayList<>(peerMessages.samples(false));
    samples.addAll(peerMessages.samples(true));
    while (!stopped) {
      try {
        peerMessages.sendChanged(HOST, cluster.address(2), random, samples, PEER_MESSAGES);
        messages.addAndGet(PEER_MESSAGES);
      } catch (IOException e) {
        // The node has closed the connection, as it should.
      }
    }
  }

  private void attackAdminPort(Random random) {
    Mutations mutations = new Mutations(random);
    while (!stopped) {
      try (RawClient client = new RawClient(HOST, ADMIN)) {
        for (int i = random.nextInt(1, 5); i > 0; i--) {
          client.send(mutations.mutate(HTTP.get(random.nextInt(HTTP.size())).getBytes(UTF_8)));
          messages.incrementAndGet();
        }
        client.endOfInput().readToEnd();
      } catch (IOException e) {
        // The node has closed the connection, as it should.
      }
    }
  }
}
