package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RegionsCluster.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.RegionsCluster.Result;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One replica gets no new metadata. If this breaks, requests wait for changes that do not concern
 * them, or the replica serves a table whose change it has missed.
 */
class LaggingMetadataTest {
  private static final String WRITE = "UPDATE ks.t SET v = 1 WHERE k = 0";

  private final LostMessages messages = new LostMessages();
  private final RegionsCluster regions =
      new RegionsCluster(3, 2, cluster -> cluster.filterMessaging(messages::filter));
  private final SimulatedHost coordinator = regions.host(0, 0);
  private final SimulatedHost lagging = regions.host(1, 2);

  @BeforeEach
  void cutOffFromTheMetadataRing() {
    regions.fill(2);
    execute(transfer(0, 1));
    regions.runSeconds(1);
    loseRaft();
  }

  private void loseRaft() {
    messages.lose(
        (from, to, message) -> to.equals(lagging.name()) && LostMessages.asks(message, Verb.RAFT));
  }

  private Result execute(String cql) {
    return regions.execute(coordinator, cql, ALL);
  }

  private void change(String cql) {
    regions.send(coordinator, cql, ALL, SERIAL, result -> {});
    regions.runSeconds(1);
    assertThat(regions.cluster.metadata(lagging).epoch())
        .isLessThan(regions.cluster.metadata(coordinator).epoch());
  }

  @Test
  void requestsDoNotWaitForChangesOfOtherTables() {
    change("CREATE TABLE ks.other (k int PRIMARY KEY, v int)");
    change("CREATE INDEX ON ks.other (v)");
    change("TRUNCATE ks.other");
    change("CREATE TABLE ks.third (k int PRIMARY KEY, v int)");
    change("DROP TABLE ks.third");

    for (String cql :
        List.of(
            WRITE,
            WRITE + " IF v = 1",
            transfer(0, 1),
            "SELECT v FROM ks.t WHERE k = 0",
            "SELECT v FROM ks.t")) {
      assertThat(execute(cql)).matches(result -> !result.isFailure() && result.millis() < 50);
    }
  }

  @Test
  void aReadRepairDoesNotWaitForChangesOfOtherTables() {
    change("CREATE TABLE ks.other (k int PRIMARY KEY, v int)");
    messages.lose((_, to, _) -> to.equals(lagging.name()));
    regions.execute(coordinator, "UPDATE ks.t SET v = 7 WHERE k = 0", QUORUM);
    regions.cluster.world().runFor(200_000_000);
    loseRaft();

    assertThat(execute("SELECT v FROM ks.t WHERE k = 0"))
        .matches(result -> !result.isFailure() && result.millis() < 50);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TRUNCATE ks.t",
        "ALTER TABLE ks.t WITH cdc = true",
        "CREATE INDEX ON ks.t (v)",
        "ALTER KEYSPACE ks WITH durable_writes = false"
      })
  @Tag("ci")
  void requestsWaitForChangesOfTheirTable(String cql) {
    change(cql);
    change("CREATE TABLE ks.other (k int PRIMARY KEY)");

    assertThat(execute(WRITE)).matches(result -> result.isFailure() && result.millis() > 1_000);
  }
}
