package io.quorate.simulation.cluster;

import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;

/** Writes values whose TTL outlasts the run, and checks that none of them is lost. */
public final class LivingValues {
  public static final int TTL_SECONDS = 7_200;
  public static final String KEYSPACE = "living";
  public static final String CREATE =
      "CREATE TABLE IF NOT EXISTS living.t (k int PRIMARY KEY, v int)";
  public static final String SCAN = "SELECT v FROM living.t";

  private final SimulatedCluster cluster;
  private final CqlClient client;
  private final List<Integer> acknowledged = new ArrayList<>();
  private int keys;

  public LivingValues(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.client = new CqlClient(cluster);
  }

  /** Writes a new row, whose value is its key. */
  public void write() {
    int key = keys++;
    send(
        "UPDATE living.t USING TTL %d SET v = %d WHERE k = %d".formatted(TTL_SECONDS, key, key),
        () -> {
          acknowledged.add(key);
          cluster.story().count("living_values");
        });
  }

  /**
   * Provokes a read repair. The answer is not checked: a node that has heard no other clock yet may
   * take the value for expired.
   */
  public void read() {
    send(SCAN + " WHERE k = " + cluster.world().random().nextInt(keys + 1), () -> {});
  }

  private void send(String cql, Runnable succeeded) {
    client.attempt(client.anyWith(KEYSPACE, "t"), cql, ConsistencyLevel.QUORUM, succeeded);
  }

  /** Checks the rows of {@link #SCAN} after the faults. */
  public void check(List<List<String>> rows) {
    List<Integer> lost =
        acknowledged.stream().filter(key -> !rows.contains(List.of(key.toString()))).toList();
    if (!lost.isEmpty()) {
      cluster.story().violate("values are lost before their expiry: " + lost);
    }
  }
}
