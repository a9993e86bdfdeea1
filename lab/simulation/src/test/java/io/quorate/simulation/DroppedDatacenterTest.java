package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A keyspace is taken out of a data centre whose clients run transactions at LOCAL_SERIAL. If this
 * breaks, the other data centre keeps half of a transaction.
 */
@Tag("soak")
class DroppedDatacenterTest {
  private static final int PAIRS = 20;
  private static final String REPLICATION =
      " KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', 'far': 1%s}";

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 4);
  private final SimulatedHost far = cluster.hosts().getLast();
  private final Accounts operator = new Accounts(cluster, "none", 0);
  private int lastValue;

  DroppedDatacenterTest() {
    cluster.setDatacenter(far, "far");
    cluster.startAll();
    execute("CREATE" + REPLICATION.formatted(", 'datacenter1': 2"));
    execute("CREATE TABLE ks.t (k int PRIMARY KEY, v int)");
    world.runFor(SECONDS.toNanos(1));
  }

  private List<String> execute(String cql) {
    return operator.execute(far, cql);
  }

  private String writeOfPair(int key) {
    return ("BEGIN TRANSACTION UPDATE ks.t SET v = %1$d WHERE k = %2$d;"
            + " UPDATE ks.t SET v = %1$d WHERE k = -%2$d; COMMIT TRANSACTION")
        .formatted(++lastValue, key);
  }

  @Test
  void transactionsEndBeforeTheirDatacenterIsDropped() {
    TransactionClients clients =
        new TransactionClients(cluster, ConsistencyLevel.LOCAL_SERIAL, host -> host != far);
    for (int pair = 1; pair <= PAIRS; pair++) {
      int key = pair;
      clients.start(
          1, then -> clients.send(writeOfPair(key), clients.quorum(), response -> then.run()));
    }
    world.runFor(MILLISECONDS.toNanos(300));

    execute("ALTER" + REPLICATION.formatted(""));
    assertThat(cluster.node(far).coordinator().metadata().transactions().pauses()).isEmpty();
    clients.end();
    world.runFor(SECONDS.toNanos(20));

    assertThat(cluster.node(far).coordinator().metadata().isChanging()).isFalse();
    for (int key = 1; key <= PAIRS; key++) {
      assertThat(execute("SELECT v FROM ks.t WHERE k = " + key))
          .isNotEmpty()
          .isEqualTo(execute("SELECT v FROM ks.t WHERE k = " + -key));
    }
  }
}
