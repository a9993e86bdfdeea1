package io.quorate.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.ExecutionInfo;
import com.datastax.oss.driver.api.core.cql.QueryTrace;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.cql.TraceEvent;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, nobody can see with the official driver why a request was slow. */
@Tag("ci")
class TracingClusterTest {
  @TempDir static Path directory;
  private static TestCluster cluster;
  private static CqlSession session;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(directory).startNodes(3);
    session =
        cluster
            .driver()
            .withConfigLoader(
                DriverConfigLoader.programmaticBuilder()
                    .withString(
                        DefaultDriverOption.REQUEST_CONSISTENCY, ConsistencyLevel.QUORUM.toString())
                    .build())
            .build();
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor':"
            + " 3}");
    session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v text)");
  }

  @AfterAll
  static void stop() throws Exception {
    session.close();
    cluster.close();
  }

  private static Node node(int number) {
    return session.getMetadata().getNodes().values().stream()
        .filter(node -> node.getEndPoint().resolve().equals(cluster.contact(number)))
        .findFirst()
        .orElseThrow();
  }

  /** Executes a statement at a node, with a trace. */
  private static ExecutionInfo traced(int number, String cql, Object... values) {
    Statement<?> statement =
        SimpleStatement.newInstance(cql, values).setTracing(true).setNode(node(number));
    return session.execute(statement).getExecutionInfo();
  }

  private static List<String> activities(QueryTrace trace) {
    return trace.getEvents().stream().map(TraceEvent::getActivity).toList();
  }

  @Test
  void theTraceOfAWriteNamesTheReplicas() {
    QueryTrace trace =
        traced(1, "INSERT INTO app.t (k, v) VALUES (?, ?)", 1, "secret").getQueryTrace();
    assertThat(trace.getRequestType()).isEqualTo("Execute CQL3 query");
    assertThat(trace.getParameters())
        .containsEntry("query", "INSERT INTO app.t (k, v) VALUES (?, ?)")
        .containsEntry("consistency_level", "QUORUM");
    assertThat(trace.getCoordinatorAddress())
        .isEqualTo(new InetSocketAddress(cluster.address(1), 7000));
    assertThat(trace.getDurationMicros()).isPositive();
    assertThat(activities(trace))
        .contains("planned: writing to app.t")
        .anyMatch(
            activity -> activity.startsWith("asking " + cluster.address(3) + ":7000 to store "))
        .contains("enough replicas for QUORUM have answered", "the request is complete");
    assertThat(trace.toString() + activities(trace)).doesNotContain("secret");
    assertThat(trace.getEvents())
        .allMatch(event -> event.getSourceElapsedMicros() >= 0)
        .isSortedAccordingTo((a, b) -> a.getSourceElapsedMicros() - b.getSourceElapsedMicros());
  }

  @Test
  void everyNodeFindsTheTrace() {
    traced(1, "INSERT INTO app.t (k, v) VALUES (2, 'x')");
    ExecutionInfo info = traced(2, "SELECT * FROM app.t WHERE k = 2");
    UUID id = Objects.requireNonNull(info.getTracingId());
    for (int number = 1; number <= 3; number++) {
      Row found = sessionAt(number, id);
      assertThat(found.getInetAddress("coordinator")).isEqualTo(cluster.contact(2).getAddress());
      assertThat(found.getInt("duration")).isPositive();
      ResultSet events =
          session.execute(
              SimpleStatement.newInstance(
                      "SELECT activity FROM system_traces.events WHERE session_id = ?", id)
                  .setNode(node(number)));
      assertThat(events.all().stream().map(row -> row.getString(0)))
          .contains("the response has 1 row")
          .anyMatch(activity -> activity.endsWith(" for a digest of its rows"))
          .anyMatch(activity -> activity.startsWith("this node searched "));
    }
    UUID unknown = new UUID(id.getMostSignificantBits() + (1L << 32), id.getLeastSignificantBits());
    assertThat(
            session
                .execute("SELECT * FROM system_traces.sessions WHERE session_id = " + unknown)
                .all())
        .isEmpty();
  }

  private static Row sessionAt(int number, UUID id) {
    Row row =
        session
            .execute(
                SimpleStatement.newInstance(
                        "SELECT * FROM system_traces.sessions WHERE session_id = ?", id)
                    .setNode(node(number)))
            .one();
    assertThat(row).as("at node %s", number).isNotNull();
    return row;
  }

  @Test
  void otherRequestsHaveTracesToo() {
    session.execute("CREATE TABLE app.counts (k int PRIMARY KEY, n counter)");
    assertThat(activities(traced(1, "SELECT * FROM app.t").getQueryTrace()))
        .contains("planned: scanning the whole table app.t")
        .anyMatch(activity -> activity.matches(".* for the rows in \\d+ token ranges?"));
    assertThat(activities(traced(1, "UPDATE app.counts SET n = n + 1 WHERE k = 1").getQueryTrace()))
        .anyMatch(activity -> activity.endsWith(" to add to the counters"));
    assertThat(
            activities(
                traced(1, "INSERT INTO app.t (k, v) VALUES (7, 'x') IF NOT EXISTS")
                    .getQueryTrace()))
        .anyMatch(activity -> activity.endsWith(" to propose the statement (Paxos)"));
    assertThat(
            activities(
                traced(
                        1,
                        "BEGIN BATCH INSERT INTO app.t (k, v) VALUES (8, 'x'); DELETE FROM app.t"
                            + " WHERE k = 9; APPLY BATCH")
                    .getQueryTrace()))
        .contains("the batch is logged: writing 2 partitions");
  }

  /** A request that nobody asked to trace must not surprise a driver with an id. */
  @Test
  void aSampledRequestHasATraceAndItsResponseNoId() {
    cluster.node(3).running().parts().clients().tracing().setProbability(1);
    try {
      Statement<?> statement =
          SimpleStatement.newInstance("SELECT v FROM app.t WHERE k = 4711").setNode(node(3));
      assertThat(session.execute(statement).getExecutionInfo().getTracingId()).isNull();
    } finally {
      cluster.node(3).running().parts().clients().tracing().setProbability(0);
    }
    ResultSet sessions =
        session.execute(
            SimpleStatement.newInstance("SELECT parameters FROM system_traces.sessions")
                .setNode(node(3)));
    assertThat(
            sessions.all().stream()
                .map(row ->
                    Objects.requireNonNull(row.getMap(0, String.class, String.class)).get("query"))
                .collect(Collectors.toSet()))
        .contains("SELECT v FROM app.t WHERE k = 4711");
  }

  @Test
  void aNodeThatIsDownIsNamedAndItsTracesAreUnavailable() throws Exception {
    UUID id = Objects.requireNonNull(traced(3, "SELECT * FROM app.t WHERE k = 1").getTracingId());
    UUID host = cluster.node(3).running().coordinator().localHostId();
    cluster.stop(3);
    try {
      await(() -> !cluster.node(1).running().coordinator().isAlive(host));
      assertThat(activities(traced(1, "INSERT INTO app.t (k, v) VALUES (3, 'x')").getQueryTrace()))
          .contains("keeping a hint for " + cluster.address(3) + ":7000");
      assertThatThrownBy(() -> sessionAt(1, id)).hasMessageContaining("0 alive");
    } finally {
      cluster.start(3);
      cluster.awaitSettled();
      await(() -> node(3).getOpenConnections() > 0); // other tests use it
    }
  }

  private static void await(Callable<Boolean> condition) {
    TestTimeout.await().until(condition);
  }
}
