package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, an administrator can remove a node that is needed, or cannot remove another one.
 */
@Tag("ci")
class OwnershipApiTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> ask(String method, int node, String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + SUBNET.address(node) + ":7080" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void refused(int node, String path, String why) throws Exception {
    HttpResponse<String> answer = ask("POST", node, path);
    assertThat(answer.statusCode()).as(path + ": " + answer.body()).isBetween(400, 409);
    assertThat(answer.body()).contains(why);
    assertThat(answer.body().lines()).hasSize(1);
  }

  private Map<String, Object> transition(int node) throws Exception {
    return JSON.std.mapFrom(ask("GET", node, "/v1/transition").body());
  }

  private boolean isChanging(int node) throws Exception {
    return !List.of().equals(transition(node).get("transitions"));
  }

  private String voters(int node) throws Exception {
    return String.valueOf(JSON.std.mapFrom(ask("GET", node, "/v1/raft").body()).get("voters"));
  }

  @Test
  void nodesAreRemovedAndAddedByCommand() throws Exception {
    TestCluster cluster = new TestCluster(directory, SUBNET).startNodes(3);
    try (CqlSession session = cluster.driver().build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 3}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v text)");
      refused(1, "/v1/decommission", "too few nodes would be left");
      refused(1, "/v1/removenode?node=" + SUBNET.address(2), "is alive");
      refused(1, "/v1/removenode?node=1.2.3.4", "there is no node '1.2.3.4'");
      refused(
          1, "/v1/removenode?node=" + SUBNET.address(1) + ",1.2.3.4", "there is no node '1.2.3.4'");
      String both =
          "/v1/transition/plan?kind=removenode&force=true&node="
              + SUBNET.address(2)
              + ","
              + SUBNET.address(3);
      TestTimeout.await().until(() -> ask("GET", 1, both).body().contains("may be lost"));
      assertThat(ask("GET", 1, both + "&accept_data_loss=true").statusCode()).isEqualTo(200);
      refused(1, "/v1/transition/cancel", "no change of ownership is in progress");
      assertThat(ask("GET", 1, "/v1/transition/plan?kind=replace&node=" + SUBNET.address(2)).body())
          .as("who is to be replaced has to be stopped")
          .contains("\"alive\":[\"" + SUBNET.address(2) + ":7000\"]");

      HttpResponse<String> plan = ask("GET", 1, "/v1/transition/plan?kind=join");
      List<Object> nodes =
          JSON.std.listFrom(JSON.std.asString(JSON.std.mapFrom(plan.body()).get("nodes")));
      assertThat(nodes).hasSize(4);
      assertThat(isChanging(1)).isFalse();
      // Without a name, the command concerns the contacted node.
      String leaving = "/v1/transition/plan?kind=decommission&force=true";
      HttpResponse<String> unnamed = ask("GET", 1, leaving);
      assertThat(unnamed.statusCode()).isEqualTo(200);
      String named = leaving + "&node=" + SUBNET.address(1);
      assertThat(unnamed.body()).isEqualTo(ask("GET", 1, named).body());

      cluster.start(4);
      assertThat(isChanging(4)).isFalse();
      assertThat(transition(4)).containsEntry("state", "NORMAL");
      // A change waits for some time while a participant is down, and can be cancelled.
      cluster.stop(3);
      TestTimeout.await()
          .until(() -> ask("GET", 4, "/v1/status").body().contains("\"status\":\"DOWN\""));
      // The stopped node may have been the leader of the metadata ring.
      TestTimeout.await()
          .until(() -> {
            ask("POST", 4, "/v1/decommission");
            return isChanging(1);
          });
      refused(4, "/v1/decommission", "another change of ownership is under way");

      assertThat(ask("GET", 1, "/v1/transition").body()).contains("\"status\":\"DOWN\"");
      assertThat(ask("GET", 1, "/v1/status").body()).contains("\"state\":\"LEAVING\"");
      refused(1, "/v1/transition/skip?node=" + SUBNET.address(9), "there is no node");
      // A waiting change names the other one.
      assertThat(ask("GET", 1, "/v1/transition/plan?kind=join").body())
          .contains("\"waits_for\":\"change ", "they share ", " of keyspace app");
      refused(1, "/v1/transition/cancel?change=7777", "there is no node '7777'");
      refused(1, "/v1/transition/cancel?change=" + SUBNET.address(1), "no change of ownership of");
      assertThat(ask("POST", 1, "/v1/transition/cancel?change=" + SUBNET.address(4)).statusCode())
          .isEqualTo(200);
      TestTimeout.await().until(() -> !isChanging(4));

      cluster.start(3);
      cluster.stop(4);
      TestTimeout.await()
          .until(
              () -> ask("POST", 1, "/v1/removenode?node=" + SUBNET.address(4)).statusCode() == 200);
      TestTimeout.await()
          .until(() -> !ask("GET", 1, "/v1/status").body().contains(SUBNET.address(4)));
      // A node that was removed while it was down learns this when it returns.
      cluster.begin(4, "");
      TestTimeout.await()
          .ignoreExceptionsInstanceOf(ConnectException.class) // until it listens
          .until(() ->
              cluster.node(4).hasFailedToStart()
                  || "DECOMMISSIONED".equals(transition(4).get("state")));

      // A leaving voter is replaced by a node that stays.
      cluster.start(5);
      TestTimeout.await().until(() -> ask("POST", 2, "/v1/decommission").statusCode() == 200);
      TestTimeout.await().until(() -> "DECOMMISSIONED".equals(transition(2).get("state")));
      TestTimeout.await()
          .until(() ->
              voters(1).contains(SUBNET.address(5))
                  && !voters(1).contains(SUBNET.address(2) + ":"));
    } finally {
      cluster.close();
    }
  }
}
