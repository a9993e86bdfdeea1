package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RegionsCluster.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.RegionsCluster.Client;
import io.quorate.simulation.RegionsCluster.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests through the healthy nodes do not wait for a node that is sick, but still up. */
@Tag("soak")
class SickReplicaTest {
  private final RegionsCluster regions = new RegionsCluster(5, 1);

  enum Sickness {
    SLOW_DISK,
    HUNG_DISK,
    SLOW_NETWORK,
    SLOW_PROCESSOR,
    DEAF_TO_ONE_NODE
  }

  @ParameterizedTest
  @EnumSource
  void hardlyAnyRequestIsSlowAfterTenSeconds(Sickness sickness) {
    regions.change("CREATE INDEX ON ks.t (v)");
    regions.change("CREATE TABLE ks.c (k int PRIMARY KEY, n counter)");
    regions.fill(60);
    regions.runSeconds(4);
    SimulatedHost sick = regions.host(0, 2);
    Map<String, IntFunction<String>> kinds = new LinkedHashMap<>();
    kinds.put("write", sent -> "UPDATE ks.t SET b = 'x' WHERE k = " + sent % 10);
    kinds.put("read", sent -> "SELECT v FROM ks.t WHERE k = " + sent % 10);
    kinds.put("scan", sent -> "SELECT v FROM ks.t LIMIT 20");
    kinds.put("index", sent -> "SELECT k FROM ks.t WHERE v = 1 LIMIT 2");
    kinds.put("counter", sent -> "UPDATE ks.c SET n = n + 1 WHERE k = " + sent % 10);
    kinds.put(
        "batch",
        sent ->
            "BEGIN BATCH UPDATE ks.t SET b = 'y' WHERE k = 1; UPDATE ks.t SET b = 'y' WHERE k = 2; APPLY BATCH");
    kinds.put(
        "condition", sent -> "UPDATE ks.t SET v = 1 WHERE k = " + (10 + sent % 20) + " IF v != -1");
    kinds.put("serial", sent -> "SELECT v FROM ks.t WHERE k = " + (10 + sent % 20));
    kinds.put("transaction", sent -> transfer(30 + sent % 15, 45 + sent % 15));
    Map<String, Client> clients = new LinkedHashMap<>();
    kinds.forEach((kind, statement) ->
        clients.put(
            kind,
            regions
            .new Client(
                regions.host(
                    0,
                    kind.equals("batch") || kind.equals("condition") || kind.equals("transaction")
                        ? 0
                        : 1),
                kind.equals("serial") ? SERIAL : QUORUM,
                SERIAL,
                100,
                statement)));
    regions.runSeconds(1);
    switch (sickness) {
      case SLOW_DISK -> sick.slowSyncs(TimeUnit.MILLISECONDS.toNanos(600));
      case HUNG_DISK -> sick.hangDisk(TimeUnit.MINUTES.toNanos(1));
      case SLOW_NETWORK ->
          regions.world.links().delay(sick.name(), TimeUnit.MILLISECONDS.toNanos(250));
      case SLOW_PROCESSOR -> sick.slowProcessor(TimeUnit.MILLISECONDS.toNanos(5));
      case DEAF_TO_ONE_NODE ->
          regions.world.links().cutOneWay(regions.host(0, 0).name(), sick.name());
    }
    // The leader of the metadata ring gives way ten seconds after it has noticed a dead link.
    regions.runSeconds(sickness == Sickness.DEAF_TO_ONE_NODE ? 15 : 10);
    clients.values().forEach(client -> client.results.clear());
    regions.runSeconds(8);

    clients.forEach((kind, client) -> {
      List<Result> slow =
          client.results.stream().filter(each -> each.isFailure() || each.millis() > 400).toList();
      assertThat(slow).as(kind).hasSizeLessThanOrEqualTo(client.results.size() / 50);
      assertThat(client.results).as(kind).hasSizeGreaterThan(40);
    });
  }
}
