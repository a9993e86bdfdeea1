package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.node.api.ClusterAnswers.Status;
import io.quorate.node.api.Json;
import io.quorate.node.api.OverviewAnswers.SeenProblem;
import io.quorate.node.api.OwnershipAnswers.Begun;
import io.quorate.node.api.OwnershipAnswers.Changes;
import io.quorate.node.state.Alert;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** If this breaks, a script wipes a node whose commit log is not archived yet. */
class TransitionWatchTest {
  @Test
  void aDecommissionAwaitsTheDrainAndFailsWhileTheArchiveIsLate() throws IOException {
    assertThat(decommissionWith(Alert.DISK_SPACE_LOW).state()).isEqualTo("DECOMMISSIONED");
    assertThatThrownBy(() -> decommissionWith(Alert.ARCHIVE_LATE))
        .hasMessageContainingAll("the cause", "keep it running");
  }

  private static Changes decommissionWith(Alert problem) throws IOException {
    Queue<Changes> states = new ArrayDeque<>();
    for (String state : List.of("NORMAL", "DRAINING", "DECOMMISSIONED")) {
      states.add(PartialAnswer.of(Changes.class, "{\"state\": \"" + state + "\"}"));
    }
    Map<String, Object> answers =
        Map.of(
            "/v1/status", PartialAnswer.of(Status.class, "{}"),
            "/v1/problems", List.of(SeenProblem.of(problem.because("the cause"), null, null)));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          Object answer = path.equals("/v1/transition") ? states.remove() : answers.get(path);
          byte[] body = Json.write(answer).getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      AdminClient node = new AdminClient("127.0.0.1", server.getAddress().getPort(), 10_000);
      return new TransitionWatch(node, new PrintWriter(Writer.nullWriter()))
          .awaitEnd(
              PartialAnswer.of(Begun.class, "{\"begun\": {\"kind\": \"LEAVE\", \"nodes\": [{}]}}"));
    } finally {
      server.stop(0);
    }
  }
}
