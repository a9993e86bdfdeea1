package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.TableUse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, reads wait for a node that has just started, and is many times slower. */
class SlowStartTest {
  private final RegionsCluster regions = new RegionsCluster(1, 1);
  private final SimulatedHost restarted = regions.host(0, 2);

  @Test
  @Tag("soak")
  void aNodeThatReturnsUnderLoadGetsItsReadsGradually() {
    regions
    .new Client(
        regions.host(0, 0),
        ConsistencyLevel.QUORUM,
        ConsistencyLevel.SERIAL,
        5,
        sent -> "SELECT v FROM ks.t WHERE k = " + sent);
    long usual = readsInFiveSeconds();
    restarted.crash();
    regions.runSeconds(20);
    regions.cluster.start(restarted);
    regions.runSeconds(3);
    assertThat(readsInFiveSeconds()).isBetween(10L, usual / 3);
    regions.runSeconds(25);
    assertThat(readsInFiveSeconds()).isGreaterThan(usual * 3 / 4);
  }

  private long readsInFiveSeconds() {
    long before = reads();
    regions.runSeconds(5);
    return reads() - before;
  }

  private long reads() {
    return regions.cluster.node(restarted).engine().status().tableUse().stream()
        .mapToLong(TableUse::reads)
        .sum();
  }
}
