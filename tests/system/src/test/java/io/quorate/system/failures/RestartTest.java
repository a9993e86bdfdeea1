package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.RawClient;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, requests fail during a rolling restart. */
@Tag("ci")
class RestartTest {
  private static final int REGISTER = 0x0B;
  private static final int EVENT = 0x0C;
  private static final byte[] SELECT =
      "SELECT v FROM app.t WHERE k = 1".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;

  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(directory).startNodes(3);
    try (RawClient client = connect(1)) {
      ok(
          client.query(
              "CREATE KEYSPACE app WITH replication = {'class': 'NetworkTopologyStrategy',"
                  + " 'datacenter1': 3}"));
      ok(client.query("CREATE TABLE app.t (k int PRIMARY KEY, v int)"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private RawClient connect(int node) throws IOException {
    return new RawClient(cluster.address(node), 9042).startUp();
  }

  private static void ok(RawClient.Answer answer) {
    assertThat(answer.opcode())
        .as(answer.opcode() == RawClient.ERROR ? answer.errorMessage() : "answer")
        .isEqualTo(RawClient.RESULT);
  }

  /** If this breaks, each restarted node refuses requests at QUORUM for a moment. */
  @Test
  void aRestartedNodeServesQuorumAtOnce() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.stop(node);
      cluster.start(node);
      try (RawClient client = connect(node)) {
        ok(client.ask(RawClient.QUERY, RawClient.queryBody(SELECT)));
      }
      cluster.awaitSettled();
    }
  }

  /** If this breaks, a request in transit to a stopping node gets no answer. */
  @Test
  void noRequestIsLostWhenTheClientIsToldInTime() throws Exception {
    try (RawClient client = connect(3)) {
      RawClient.Answer ready =
          client.ask(
              REGISTER,
              RawClient.bytes(out -> {
                out.writeShort(1);
                out.writeUTF("STATUS_CHANGE");
              }));
      assertThat(ready.opcode()).isEqualTo(RawClient.READY);
      CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(3));
      boolean told = false;
      while (!told) {
        client.send(RawClient.frame(4, 1, RawClient.QUERY, RawClient.queryBody(SELECT)));
        RawClient.Answer answer = client.read();
        while (answer.opcode() == EVENT) {
          told = true;
          answer = client.read();
        }
        ok(answer);
      }
      assertThat(client.readToEnd()).isEmpty();
      stopped.join();
    }
  }
}
