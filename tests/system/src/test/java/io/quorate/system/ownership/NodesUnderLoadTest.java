package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.quorate.node.TestTimeout;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, requests of an application fail while a node joins or leaves. */
@Tag("soak")
class NodesUnderLoadTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;
  private final AtomicBoolean working = new AtomicBoolean(true);
  private final AtomicInteger served = new AtomicInteger();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  private static String ask(String method, String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + SUBNET.address(4) + ":7080" + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private Thread work(CqlSession session, PreparedStatement insert, PreparedStatement select) {
    return Thread.ofPlatform()
        .start(() -> {
          int key = 0;
          while (working.get()) {
            key++;
            LockSupport.parkNanos(2_000_000); // leaves CPU time to the node that starts
            try {
              session.execute(insert.bind(key, key));
              Row row = session.execute(select.bind(key)).one();
              assertThat(row).as("row %d", key).isNotNull();
              served.incrementAndGet();
            } catch (RuntimeException | AssertionError e) {
              failures.add(e);
            }
          }
        });
  }

  @Test
  void noRequestFailsWhenANodeJoinsAndLeaves() throws Exception {
    TestCluster cluster = new TestCluster(directory, SUBNET).forked().startNodes(3);
    DriverConfigLoader options =
        DriverConfigLoader.programmaticBuilder()
            .withString(DefaultDriverOption.REQUEST_CONSISTENCY, ConsistencyLevel.QUORUM.toString())
            .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, true)
            .build();
    try (CqlSession session = cluster.driver().withConfigLoader(options).build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 3}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
      Thread load =
          work(
              session,
              session.prepare("INSERT INTO app.t (k, v) VALUES (?, ?)"),
              session.prepare("SELECT v FROM app.t WHERE k = ?"));
      cluster.start(4);
      TestTimeout.await().until(() -> session.getMetadata().getNodes().size() == 4);
      int before = served.get();
      TestTimeout.await().until(() -> served.get() > before + 50);

      assertThat(ask("POST", "/v1/decommission")).contains("LEAVE");
      TestTimeout.await().until(() -> ask("GET", "/v1/info").contains("DECOMMISSIONED"));
      TestTimeout.await().until(() -> session.getMetadata().getNodes().size() == 3);
      working.set(false);
      load.join(60_000);
      assertThat(failures).isEmpty();
      assertThat(served.get()).isGreaterThan(100);

      ForkedNode again = cluster.forkedNode(4);
      again.kill();
      again.restart();
      assertThat(again.awaitExit()).isEqualTo(1);
      assertThat(again.errors()).contains("was removed from the cluster").hasLineCount(1);
    } finally {
      working.set(false);
      cluster.close();
    }
  }
}
