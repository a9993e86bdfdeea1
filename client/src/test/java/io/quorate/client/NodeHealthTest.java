package io.quorate.client;

import static io.quorate.client.ScriptedCluster.column;
import static io.quorate.client.ScriptedCluster.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** If this breaks, one bad node of three makes a third of all requests fail, or late. */
class NodeHealthTest {
  private static final List<ColumnSpec> COLUMNS = List.of(column("v", Scalar.INT));
  private static final Response PREPARED =
      new Response.Prepared(
          new Md5(1, 2), new ResultMetadata(COLUMNS), List.of(), ResultMetadata.EMPTY, false);
  private static final Response BROKEN =
      new Response.Failure(ErrorCode.SERVER_ERROR, "the disk is broken");

  private final ScriptedCluster cluster = new ScriptedCluster(3);
  private final Session session = cluster.connect();

  NodeHealthTest() {
    cluster.awaitConnections(session);
  }

  @AfterEach
  void close() {
    session.close();
    cluster.close();
  }

  private NodeMetrics metrics(int node) {
    NodeMetrics metrics = session.metrics().get(cluster.node(node).address());
    assertThat(metrics).isNotNull();
    return metrics;
  }

  private int failures(int requests) {
    int failures = 0;
    for (int i = 0; i < requests; i++) {
      try {
        session.execute("UPDATE t SET v = v + 1");
      } catch (ServerException e) {
        failures++;
      }
    }
    return failures;
  }

  @Test
  void aNodeThatFailsItsRequestsIsAvoidedUntilAProbeSucceeds() {
    cluster.node(1).answers(request -> BROKEN);
    int failures = failures(150);
    assertThat(failures).isBetween(CircuitBreaker.MIN_FAILURES, CircuitBreaker.MIN_FAILURES + 5);
    assertThat(metrics(1).errors()).containsEntry("SERVER_ERROR", (long) failures);
    cluster.node(1).answers(request -> Response.VoidResult.INSTANCE);
    cluster.awaitConnections(session); // forgets the requests until now
    cluster.awaitConnections(session);
    assertThat(metrics(1).isAvoided()).isFalse();
  }

  /** The node itself works: replicas did not answer it, or the application was in a hurry. */
  @Test
  void aNodeIsNotAvoidedForErrorsOfItsReplicasNorForShortTimeouts() {
    Response unknown =
        new Response.Failure(
            ErrorCode.CAS_WRITE_UNKNOWN,
            "a replica did not answer",
            new ErrorDetails.CasWriteUnknown(ConsistencyLevel.QUORUM, 1, 2));
    cluster.node(1).answers(request -> unknown);
    assertThat(failures(90)).isEqualTo(30);
    cluster.node(1).answers(request -> null);
    Statement hurried = Statement.of("UPDATE t SET v = v + 1").withTimeout(Duration.ofMillis(60));
    // On a busy machine, the time of some requests ends before they are sent.
    while (metrics(1).errors().getOrDefault("TIMEOUT", 0L) < 2 * CircuitBreaker.MIN_FAILURES) {
      Stream.generate(() -> session.executeAsync(hurried).exceptionally(error -> null))
          .limit(60)
          .toList()
          .forEach(CompletableFuture::join);
      assertThat(metrics(1).isAvoided()).isFalse();
    }
  }

  /** All nodes fail, so there is no better one. */
  @Test
  void anAvoidedNodeIsUsedWhenThereIsNoOther() {
    for (int i = 0; i < 3; i++) {
      cluster.node(i).answers(request -> BROKEN);
    }
    assertThat(failures(60)).isEqualTo(60);
    for (int i = 0; i < 3; i++) {
      cluster.node(i).answers(request -> Response.VoidResult.INSTANCE);
    }
    assertThat(failures(60)).isZero();
  }

  /** The node answers other requests, so it is not silent. */
  @Test
  void aPreparedReadThatTakesUnusuallyLongIsAnsweredByAnotherNode() {
    for (int i = 0; i < 3; i++) {
      boolean answers = i != 1;
      cluster
          .node(i)
          .answers(request ->
              request instanceof Request.Prepare
                  ? PREPARED
                  : answers ? rows(COLUMNS, List.of(List.of(7))) : null);
    }
    PreparedStatement read = session.prepare("SELECT v FROM t WHERE v = ?");
    for (int i = 0; i < 6; i++) {
      assertThat(session.execute(read.bind(1)).rows()).hasSize(1);
    }
    assertThat(metrics(0).speculativeRequests() + metrics(2).speculativeRequests())
        .as("more on a busy machine")
        .isGreaterThanOrEqualTo(2);
  }

  @Test
  void theMetricsCountTheRequestsOfEachNode() {
    long before = metrics(0).requests();
    cluster.node(1).breaksConnections();
    for (int i = 0; i < 30; i++) {
      session.execute("SELECT v FROM t");
    }
    assertThat(metrics(0).requests() - before).isBetween(10L, 20L);
    assertThat(metrics(0).latencies().count()).isEqualTo(metrics(0).requests());
    assertThat(metrics(0).latencies().percentile(99)).isPositive();
    assertThat(metrics(0).errors()).isEmpty();
    assertThat(metrics(0).openConnections()).isEqualTo(1);
    long broken = metrics(1).errors().getOrDefault("CONNECTION", 0L);
    assertThat(broken).isPositive();
    assertThat(metrics(0).retries() + metrics(2).retries()).isGreaterThanOrEqualTo(broken);
  }
}
