package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.simulation.cluster.Accounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, one node with damaged registers holds up all transactions during a backup or a
 * DROP, until it has restored them.
 */
class PauseWithDamageTest {
  private final RoundsCluster nodes = new RoundsCluster(3, 4, 6);

  private List<String> execute(String cql) {
    return new Accounts(nodes.cluster, "none", 0).execute(nodes.first, cql);
  }

  @Test
  void aPauseDrainsWithoutTheNode() throws IOException {
    SimulatedHost last = nodes.cluster.hosts().getLast();
    execute("CREATE TABLE ks.other (k int PRIMARY KEY, v bigint)");
    execute(
        "BEGIN TRANSACTION UPDATE ks.t SET v = 7 WHERE k = 1;"
            + " UPDATE ks.other SET v = 7 WHERE k = 2; COMMIT TRANSACTION");
    nodes.compact();
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    nodes.damage(last, InternalTable.REGISTERS.id());
    last.kill(); // a running node has its intents in memory
    nodes.restart(last);
    nodes.world.runFor(SECONDS.toNanos(3));

    execute("DROP TABLE ks.other");

    assertThat(nodes.isDamaged(last)).isTrue();
    assertThat(nodes.metadata().transactions().pauses()).isEmpty();
    assertThat(execute("SELECT v FROM ks.t WHERE k = 1")).containsExactly("7");
  }
}
