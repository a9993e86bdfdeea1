package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code helm upgrade} stops a healthy pod while another one is down. */
class PodRestartsTest {
  private static final String SET =
      """
      {"metadata": {"generation": 2}, "spec": {"replicas": 3},
       "status": {"observedGeneration": %d, "updateRevision": "new", "availableReplicas": %d}}
      """;
  private static final String POD =
      """
      {"metadata": {"name": "db-%d", "labels": {"controller-revision-hash": "%s"}%s},
       "status": {"conditions": [{"type": "Ready", "status": "%s"}]}}
      """;

  private final PodRestarts restarts = new PodRestarts("shop", "db");
  private int observedGeneration = 2;
  private int evictionStatus = 201;

  /** Runs a step. Each pod is its revision, followed by "down" or "stopping" unless it is ready. */
  private @Nullable String step(int available, String... pods) throws IOException {
    List<String> items = new ArrayList<>();
    for (String pod : pods) {
      String deletion = pod.endsWith("stopping") ? ", \"deletionTimestamp\": \"now\"" : "";
      String ready = pod.endsWith("down") ? "False" : "True";
      items.add(POD.formatted(items.size(), pod.substring(0, 3), deletion, ready));
    }
    String set = SET.formatted(observedGeneration, available);
    int status = evictionStatus;
    HttpServer api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    api.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          String body = path.endsWith("/pods") ? "{\"items\": " + items + "}" : set;
          exchange.sendResponseHeaders(path.endsWith("/eviction") ? status : 200, 0);
          exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    api.start();
    try {
      return restarts.step(new AdminClient("127.0.0.1", api.getAddress().getPort(), 60_000));
    } finally {
      api.stop(0);
    }
  }

  @Test
  void eachPodWaitsUntilTheOneBeforeIsAvailable() throws IOException {
    assertThat(step(3, "old", "old", "old")).isEqualTo("restarting db-2");
    assertThat(step(3, "old", "old", "old stopping")).startsWith("waiting");
    assertThat(step(3, "old", "old")).startsWith("waiting");
    assertThat(step(2, "old", "old", "new")).startsWith("waiting");
    assertThat(step(3, "old", "old", "new")).isEqualTo("restarting db-1");
    assertThat(step(2, "new down", "new", "new")).startsWith("waiting");
    assertThat(step(3, "new", "new", "new")).isNull();
  }

  @Test
  void noHealthyPodStopsWhileALowerOneIsDown() throws IOException {
    assertThat(step(2, "old down", "old", "old")).isEqualTo("restarting db-0");
    assertThat(step(2, "new down", "old", "old")).endsWith("not ready: [db-0]");
  }

  @Test
  void anUpgradeThatChangesNoPodWaitsForNone() throws IOException {
    observedGeneration = 1;
    assertThat(step(3, "new", "new", "new")).startsWith("waiting");
    observedGeneration = 2;
    assertThat(step(2, "new down", "new", "new")).isNull();
  }

  @Test
  void theBudgetDelaysAnEvictionAndOtherRefusalsFail() throws IOException {
    evictionStatus = 429;
    assertThat(step(3, "old", "old", "old")).startsWith("waiting");
    evictionStatus = 403;
    assertThatThrownBy(() -> step(3, "old", "old", "old")).hasMessageContaining("127.0.0.1");
  }
}
