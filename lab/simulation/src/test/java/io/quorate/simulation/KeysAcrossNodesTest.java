package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, a long key or the form of a decimal is lost on its way to another replica. */
class KeysAcrossNodesTest {
  /** Its row key has twice as many bytes: more than two bytes can count. */
  private static final String ZEROS = "0x" + "00".repeat(33_000);

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final CqlClient client = new CqlClient(cluster);

  @Test
  void eachNodeReturnsTheKeysAsTheyWereWritten() {
    cluster.startAll();
    ask(
        0,
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
        null);
    ask(0, "CREATE TABLE k.t (k int, b blob, d decimal, v int, PRIMARY KEY (k, b, d))", null);
    ask(0, "CREATE INDEX ON k.t (v)", null);
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    ask(0, "UPDATE k.t SET v = 1 WHERE k = 1 AND b = " + ZEROS + " AND d = 1.0", null);
    ask(2, "UPDATE k.t SET v = 1 WHERE k = 1 AND b = " + ZEROS + " AND d = 2.50", null);
    ask(1, "INSERT INTO k.t (k, b, d, v) VALUES (1, " + ZEROS + ", 3E+1, 1) IF NOT EXISTS", null);

    for (int node = 0; node < 3; node++) {
      for (String where : List.of("", "WHERE v = 1", "WHERE k = 1 AND b < " + ZEROS + "00")) {
        assertThat(inPages(node, "SELECT d FROM k.t " + where))
            .containsExactly("1.0", "2.50", "3E+1");
      }
    }
  }

  private List<String> inPages(int node, String cql) {
    List<String> values = new ArrayList<>();
    byte[] state = null;
    do {
      Response.Rows page = (Response.Rows) ask(node, cql, state);
      if (page.rowCount() > 0) {
        values.add(
            ValueFormat.toCql(
                CqlType.Scalar.DECIMAL, Arrays.copyOfRange(page.rows(), 4, page.rowsLength())));
      }
      state = page.pagingState();
    } while (state != null);
    return values;
  }

  private Response ask(int node, String cql, byte @Nullable [] pagingState) {
    List<Response> answers = new ArrayList<>();
    QueryParameters page = QueryParameters.of(ConsistencyLevel.ALL).withPage(1, pagingState);
    client.send(cluster.hosts().get(node), cql, page, answers::add);
    world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    assertThat(answers.getFirst()).isNotInstanceOf(Response.Failure.class);
    return answers.getFirst();
  }
}
