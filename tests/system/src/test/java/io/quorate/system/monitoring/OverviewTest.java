package io.quorate.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.jr.ob.JSON;
import io.netty.buffer.ByteBuf;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the console and {@code nodetool top} show a wrong picture of the cluster, or wait
 * for a node that hangs.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class OverviewTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final byte REQUEST = 1;
  private static final byte ADMIN_QUESTION = 40;
  private static final String ROUTE = "own-metrics";

  private final HttpClient http = HttpClient.newHttpClient();
  private TestCluster cluster;

  /** Host of the node that gets no questions for its metrics; empty if there is none. */
  private volatile String hanging = "";

  private final AtomicInteger questions = new AtomicInteger();

  /** Host of the node that knows this question as little as an older version; or empty. */
  private volatile String old = "";

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, SUBNET).withEnvironment(this::tapped).startNodes(3);
    try (CqlSession session = cluster.driver().build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 3}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY)");
    }
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
    http.close();
  }

  @AfterEach
  void heal() {
    hanging = "";
    old = "";
  }

  private Environment tapped(Environment world) {
    return world.withMessaging(new Tap(world.messaging()));
  }

  /** Loses or changes the questions for metrics. */
  private final class Tap implements Messaging {
    private final Messaging real;

    Tap(Messaging real) {
      this.real = real;
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      real.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      int at = message.readerIndex();
      if (message.getByte(at) == REQUEST && message.getByte(at + 1) == ADMIN_QUESTION) {
        questions.incrementAndGet();
        if (to.host().equals(hanging)) {
          message.release();
          return;
        }
        if (to.host().equals(old)) {
          message.setByte(at + message.toString(StandardCharsets.ISO_8859_1).indexOf(ROUTE), 'x');
        }
      }
      real.send(to, traffic, message);
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }

  private Map<?, ?> overview(int node) throws Exception {
    URI uri = URI.create("http://" + cluster.address(node) + ":7080/v1/overview");
    return JSON.std.mapFrom(
        http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
            .body());
  }

  /** Returns the entries of the nodes, by their hosts. */
  private static Map<String, Map<?, ?>> nodes(Map<?, ?> overview) {
    Map<String, Map<?, ?>> nodes = new TreeMap<>();
    for (Object each : (List<?>) Objects.requireNonNull(overview.get("nodes"))) {
      Map<?, ?> node = (Map<?, ?>) each;
      nodes.put(String.valueOf(node.get("address")).replace(":7000", ""), node);
    }
    return nodes;
  }

  private static Map<?, ?> node(Map<?, ?> overview, String host) {
    return Objects.requireNonNull(nodes(overview).get(host), host);
  }

  @Test
  void oneNodeShowsTheMetricsOfAll() throws Exception {
    try (CqlSession session = Clients.apache(cluster.address(2)).build()) {
      TestTimeout.await()
          .untilAsserted(() -> {
            for (int k = 0; k < 300; k++) {
              session.execute("INSERT INTO app.t (k) VALUES (" + k + ")");
            }
            Map<?, ?> overview = overview(1);
            assertThat(nodes(overview)).hasSize(3);
            nodes(overview)
                .forEach((host, node) -> {
                  assertThat(node.get("state")).as(host).isEqualTo("UP");
                  assertThat((Double) node.get("requests_per_second")).as(host).isPositive();
                  Map<?, ?> writes = (Map<?, ?>) Objects.requireNonNull(node.get("writes"));
                  assertThat(
                          ((Number) Objects.requireNonNull(writes.get("p99_micros"))).longValue())
                      .as(host)
                      .isPositive();
                });
            Map<?, ?> table =
                (Map<?, ?>) ((List<?>) Objects.requireNonNull(overview.get("tables"))).getFirst();
            assertThat(table.get("table")).isEqualTo("t");
            assertThat((Double) table.get("writes_per_second")).isPositive();
            Map<?, ?> ring = (Map<?, ?>) Objects.requireNonNull(overview.get("metadata"));
            assertThat(ring.get("leader")).asString().startsWith(SUBNET.prefix());
          });
    }
  }

  @Test
  void manyRequestsAskTheNodesOnceASecond() throws Exception {
    overview(1);
    long began = System.nanoTime();
    int before = questions.get();
    for (int i = 0; i < 200; i++) {
      assertThat(nodes(overview(1))).hasSize(3);
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    assertThat(questions.get() - before).isLessThanOrEqualTo((int) (2 * (seconds + 1)));
  }

  /** Returns the first overview in which a node has a state. */
  private Map<?, ?> awaitState(String host, String state) {
    return TestTimeout.await()
        .until(() -> overview(1), overview -> state.equals(node(overview, host).get("state")));
  }

  @Test
  void aNodeThatHangsIsSilentAndDoesNotDelayTheOthers() throws Exception {
    hanging = cluster.address(3);
    Map<?, ?> first = awaitState(hanging, "SILENT");
    awaitState(cluster.address(2), "UP");
    String problem = "no answer within a second from " + hanging;
    assertThat(first.get("problems")).asString().as("one slow answer").doesNotContain(problem);
    TestTimeout.await()
        .untilAsserted(() -> assertThat(overview(1).get("problems")).asString().contains(problem));
    // A request that waited for the node would outlast its round, and the next one would ask again.
    TestTimeout.await()
        .untilAsserted(() -> {
          int before = questions.get();
          for (int i = 0; i < 5; i++) {
            assertThat(node(overview(1), hanging).get("state")).isEqualTo("SILENT");
          }
          assertThat(questions).as("questions for five requests").hasValue(before);
        });
    String was = hanging;
    hanging = "";
    awaitState(was, "UP");
  }

  @Test
  void aNodeOfAnOlderVersionIsShownWithoutMetrics() throws Exception {
    old = cluster.address(3);
    TestTimeout.await()
        .untilAsserted(() -> {
          Map<?, ?> node = node(overview(1), old);
          assertThat(node.get("state")).isEqualTo("UP");
          assertThat(node.get("note"))
              .asString()
              .contains("route xwn-metrics is unknown to this version");
          assertThat(node.get("reads")).isNull();
        });
  }
}
