package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RegionsCluster.audit;
import static io.quorate.simulation.RegionsCluster.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.RegionsCluster.Client;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When all disks or processors are slow, conditional updates and transactions are only slower. */
@Tag("soak")
class SlowSyncsTest {
  private final RegionsCluster regions =
      new RegionsCluster(
          4,
          1,
          cluster -> {
            cluster.settings().timeFactor = 60;
            cluster.settings().memtableMaxAgeMillis = 1_000_000;
          });

  private void prepare() {
    regions.fill(8);
    regions.execute(regions.host(0, 0), transfer(6, 7), QUORUM);
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 2_000})
  void withSlowSyncs(int syncMillis) {
    prepare();
    regions
        .cluster
        .hosts()
        .forEach(host -> host.slowSyncs(TimeUnit.MILLISECONDS.toNanos(syncMillis)));
    allSucceed(90);
  }

  @Test
  void withoutProcessorTime() {
    prepare();
    regions.cluster.hosts().forEach(host -> host.slowProcessor(TimeUnit.MILLISECONDS.toNanos(4)));
    allSucceed(40);
  }

  private void allSucceed(int seconds) {
    List<Client> clients =
        List.of(
            regions.new Client(regions.host(0, 0), QUORUM, SERIAL, 0, sent -> transfer(0, 1)),
            regions.new Client(regions.host(0, 1), QUORUM, SERIAL, 0, sent -> transfer(1, 2)),
            regions.new Client(regions.host(0, 2), QUORUM, SERIAL, 0, sent -> audit(0, 2)),
            regions
            .new Client(
                regions.host(0, 2), QUORUM, SERIAL, 500, sent -> "SELECT v FROM ks.t WHERE k = 1"),
            regions
            .new Client(
                regions.host(0, 0),
                QUORUM,
                SERIAL,
                0,
                sent -> "UPDATE ks.t SET v = 1 WHERE k = 3 IF v != -1"));
    regions.runSeconds(seconds);
    clients.forEach(Client::stop);
    regions.runSeconds(seconds / 2);

    assertThat(clients)
        .allSatisfy(client -> {
          assertThat(client.results).hasSizeGreaterThan(2);
          assertThat(client.failures()).isEmpty();
        });
    assertThat(regions.intents()).isZero();
  }

  @Test
  void aRecoveryFinishesWhenTheCoordinatorHasDied() {
    prepare();
    regions.cluster.hosts().forEach(host -> host.slowSyncs(TimeUnit.SECONDS.toNanos(2)));
    regions.send(regions.host(0, 0), transfer(0, 1), QUORUM, SERIAL, result -> {});
    while (regions.intents() == 0) {
      regions.runSeconds(1);
    }
    regions.host(0, 0).crash();
    regions.runSeconds(90);

    assertThat(regions.intents()).isZero();
  }
}
