package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.environment.Endpoint;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, a smaller StatefulSet loses the wrong nodes. */
class KubernetesCommandsTest {
  @Test
  void onlyAReadyPodIsAskedForTheNodes() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    AtomicInteger asked = new AtomicInteger();
    server.createContext(
        "/health/ready",
        exchange -> {
          exchange.sendResponseHeaders(asked.incrementAndGet() == 2 ? 200 : 503, -1);
          exchange.close();
        });
    server.start();
    try {
      List<AdminClient> pods =
          Stream.generate(() -> new AdminClient("127.0.0.1", server.getAddress().getPort(), 60_000))
              .limit(3)
              .toList();
      assertThat(KubernetesCommands.firstReady(pods)).isSameAs(pods.get(1));
      assertThatThrownBy(() -> KubernetesCommands.firstReady(pods))
          .hasMessageContaining("no seed is ready");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aPodWhoseNodeHasLeftIsCheckedAgainWhileItRuns() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    AtomicReference<String> state = new AtomicReference<>("JOINING");
    server.createContext(
        "/",
        exchange -> {
          Changes changes = new Changes(1, state.get(), List.of(), List.of(), List.of(), null);
          byte[] body = Json.write(changes).getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    AdminClient pod = new AdminClient("127.0.0.1", server.getAddress().getPort(), 60_000);
    try {
      assertThat(KubernetesCommands.hasLeftAndRuns(pod)).isFalse();
      state.set("DECOMMISSIONED");
      assertThat(KubernetesCommands.hasLeftAndRuns(pod)).isTrue();
    } finally {
      server.stop(0);
    }
    assertThat(KubernetesCommands.hasLeftAndRuns(pod)).isFalse();
  }

  @Test
  void onlyTheNodesOfRemovedPodsAreDecommissionedAndTheLastOneFirst() {
    List<Endpoint> members =
        Stream.of("db-2.db-nodes", "db-3.db-nodes", "db-10.db-nodes", "db-west-4.db-west-nodes")
            .map(host -> new Endpoint(host, 7000))
            .toList();
    assertThat(KubernetesCommands.surplus("db", 3, members))
        .containsExactly("db-10.db-nodes", "db-3.db-nodes");
  }
}
