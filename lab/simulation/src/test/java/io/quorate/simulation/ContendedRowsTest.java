package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RegionsCluster.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.RegionsCluster.Client;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a client that retries can starve in a queue that is longer than its timeout. */
@Tag("soak")
class ContendedRowsTest {
  @Test
  void eachClientOfTwoDataCentresGetsItsTurn() {
    RegionsCluster regions = prepared(new RegionsCluster(3, 2)).apart();
    regions.retryMillis = 10_000;

    assertAllGetTurns(regions, 60);
  }

  @Test
  void eachClientGetsItsTurnWithSlowSyncs() {
    RegionsCluster regions =
        prepared(new RegionsCluster(3, 1, cluster -> cluster.settings().timeFactor = 8));
    regions.cluster.hosts().forEach(host -> host.slowSyncs(TimeUnit.MILLISECONDS.toNanos(600)));
    // Until all nodes have measured their disks, some seem sick. A new proposer has a new queue.
    regions.fill(4);
    regions.runSeconds(20);
    regions.retryMillis = 40_000;

    assertAllGetTurns(regions, 200);
  }

  private static RegionsCluster prepared(RegionsCluster regions) {
    regions.fill(4);
    regions.execute(regions.host(0, 0), transfer(2, 3), QUORUM);
    return regions;
  }

  /** Eight clients send transactions, and one sends conditional updates. */
  private static void assertAllGetTurns(RegionsCluster regions, int seconds) {
    var hosts = regions.cluster.hosts();
    String update = "UPDATE ks.t SET b = 'x' WHERE k = 1 IF v != -1";
    List<Client> clients =
        IntStream.range(0, 9)
            .mapToObj(i ->
                regions
                .new Client(
                    hosts.get(i % hosts.size()),
                    QUORUM,
                    SERIAL,
                    0,
                    sent -> i < 8 ? transfer(0, 1) : update))
            .toList();
    regions.runSeconds(seconds);

    assertThat(clients)
        .allSatisfy(client -> {
          assertThat(client.failures()).isEmpty();
          assertThat(client.results).hasSizeGreaterThan(5);
        });
  }
}
