package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, migrations fail that send their changes of the schema at the same time. */
class ConcurrentSchemaChangesTest {
  private static final QueryParameters ONE = QueryParameters.of(ConsistencyLevel.ONE);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("soak")
  void allChangesOfOneTableSucceed(long seed) {
    Clients clients = new Clients(seed);
    clients.atOnce(1, i -> List.of("CREATE TABLE shop.t (k int PRIMARY KEY)"));
    clients.atOnce(24, i -> List.of("ALTER TABLE shop.t ADD c" + i + " int"));
    clients.atOnce(24, i -> List.of("CREATE INDEX i" + i + " ON shop.t (c" + i + ")"));
    clients.atOnce(24, i -> List.of("DROP INDEX shop.i" + i, "ALTER TABLE shop.t DROP c" + i));
  }

  /** Several instances of an application start together, and each creates the tables. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aTableThatAnotherClientHasJustCreatedCanBeUsed(long seed) {
    Clients clients = new Clients(seed);
    for (String table : List.of("shop.a", "shop.b", "shop.c")) {
      String creation = "CREATE TABLE IF NOT EXISTS " + table + " (k int PRIMARY KEY)";
      clients.atOnce(9, i -> List.of(creation, "INSERT INTO " + table + " (k) VALUES (1)"));
    }
  }

  private static final class Clients {
    private final SimulatedCluster cluster;
    private final CqlClient client;
    private final List<String> failures = new ArrayList<>();
    private int running;

    Clients(long seed) {
      cluster = new SimulatedCluster(new SimulatedWorld(seed), 3);
      client = new CqlClient(cluster);
      cluster.startAll();
      String replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}";
      atOnce(1, i -> List.of("CREATE KEYSPACE shop WITH replication = " + replication));
    }

    /** Each client sends its statements to one node, one after the other. None may fail. */
    void atOnce(int count, IntFunction<List<String>> statements) {
      running = count;
      for (int i = 0; i < count; i++) {
        send(cluster.hosts().get(i % 3), statements.apply(i));
      }
      assertThat(cluster.world().runUntil(() -> running == 0, TimeUnit.MINUTES.toNanos(1)))
          .isTrue();
      assertThat(failures).isEmpty();
      cluster.world().runFor(TimeUnit.SECONDS.toNanos(1));
    }

    private void send(SimulatedHost host, List<String> statements) {
      if (statements.isEmpty()) {
        running--;
        return;
      }
      client.send(
          host,
          statements.getFirst(),
          ONE,
          response -> {
            if (response instanceof Response.Failure failure) {
              failures.add(statements.getFirst() + ": " + failure.message());
            }
            send(host, statements.subList(1, statements.size()));
          });
    }
  }
}
