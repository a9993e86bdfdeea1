package io.quorate.tools.nodetool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.api.OwnershipAnswers.Begun;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.node.state.Alert;
import io.quorate.tools.Quorate;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a script wipes a node whose commit log is not archived yet. */
class TransitionWatchTest {
  private static final String LEAVES = "{\"begun\": {\"kind\": \"LEAVE\", \"nodes\": [{}]}}";
  private static final String HAS_LEFT_AT_ONCE = "{}";

  @ParameterizedTest
  @ValueSource(strings = {LEAVES, HAS_LEFT_AT_ONCE})
  @Tag("ci")
  void aDecommissionAwaitsTheDrainAndFailsWhileTheArchiveIsLate(String begun) throws IOException {
    String[] states = {"NORMAL", "NORMAL", "DRAINING", "DECOMMISSIONED"};
    assertThat(decommission(begun, Alert.DISK_SPACE_LOW, states)).contains("it can be stopped");
    assertThat(decommission(begun, Alert.ARCHIVE_LATE, states))
        .contains("the cause", "keep it running")
        .doesNotContain("it can be stopped");
  }

  @Test
  void aRepeatedDecommissionOnlyChecksTheArchive() throws IOException {
    assertThat(decommission("", Alert.ARCHIVE_LATE, "DECOMMISSIONED")).contains("keep it running");
    assertThat(decommission("", Alert.DISK_SPACE_LOW, "DECOMMISSIONED"))
        .contains("it can be stopped");
  }

  /**
   * Returns the output of the command.
   *
   * @param begun the answer to the request to leave; empty if the node refuses it
   * @param states each look at the changes of ownership moves the node to its next state
   */
  private static String decommission(String begun, Alert problem, String... states)
      throws IOException {
    Queue<String> coming = new ArrayDeque<>(List.of(states));
    AtomicBoolean isMember = new AtomicBoolean(!begun.isEmpty());
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext(
        "/",
        exchange -> {
          String state = "{\"state\": \"" + coming.element() + "\"}";
          Object answer =
              switch (exchange.getRequestURI().getPath()) {
                case "/v1/decommission" ->
                    isMember.getAndSet(false) ? PartialAnswer.of(Begun.class, begun) : null;
                case "/v1/info" -> PartialAnswer.of(InfoAnswer.class, state);
                case "/v1/status" ->
                    PartialAnswer.of(Status.class, isMember.get() ? "{\"nodes\": [{}]}" : "{}");
                case "/v1/problems" ->
                    List.of(SeenProblem.of(problem.because("the cause"), null, null));
                default -> {
                  if (coming.size() > 1) {
                    coming.remove();
                  }
                  yield PartialAnswer.of(Changes.class, state);
                }
              };
          byte[] body = Json.write(answer == null ? Map.of() : answer).getBytes(UTF_8);
          exchange.sendResponseHeaders(answer == null ? 409 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      StringWriter output = new StringWriter();
      PrintWriter writer = new PrintWriter(output, true);
      String port = String.valueOf(server.getAddress().getPort());
      Quorate.commandLine()
          .setOut(writer)
          .setErr(writer)
          .execute("nodetool", "-h", "127.0.0.1", "-p", port, "decommission");
      return output.toString();
    } finally {
      server.stop(0);
    }
  }
}
