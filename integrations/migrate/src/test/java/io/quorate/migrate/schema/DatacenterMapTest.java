package io.quorate.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.migrate.schema.Remark.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** If this breaks, a moved keyspace has no replicas, or more replicas than the target has nodes. */
class DatacenterMapTest {
  private static final String TOPOLOGY = "NetworkTopologyStrategy";
  private static final ClusterFacts TWO = cluster(Map.of("east", 5, "west", 5));
  private static final ClusterFacts ONE = cluster(Map.of("main", 3));

  private final List<Remark> remarks = new ArrayList<>();

  private static ClusterFacts cluster(Map<String, Integer> nodes) {
    return new ClusterFacts(
        ClusterFacts.Product.CASSANDRA, "5.0", ClusterFacts.MURMUR3, true, new TreeMap<>(nodes));
  }

  private Map<String, Object> moved(
      DatacenterMap map, String strategy, Map<String, String> factors) {
    Map<String, String> replication = new HashMap<>(factors);
    replication.put("class", "org.apache.cassandra.locator." + strategy);
    return map.replication(
        new Catalog.Entry(Map.of("keyspace_name", "shop", "replication", replication)),
        remarks::add);
  }

  @Test
  void theOnlyDataCentreIsRenamedWithoutAnOption() {
    DatacenterMap map = new DatacenterMap(cluster(Map.of("east", 3)), ONE, Map.of());
    assertThat(moved(map, TOPOLOGY, Map.of("east", "2")))
        .isEqualTo(Map.of("class", TOPOLOGY, "main", 2));
    assertThat(remarks)
        .containsExactly(Remark.converted("shop", "the data centre east becomes main"));
  }

  @Test
  void aDataCentreIsLeftOutOnlyOnRequest() {
    Map<String, String> factors = Map.of("east", "3", "west", "3");
    assertThat(
            moved(
                new DatacenterMap(TWO, ONE, Map.of("east", "main", "west", "")), TOPOLOGY, factors))
        .isEqualTo(Map.of("class", TOPOLOGY, "main", 3));
    assertThat(remarks).extracting(Remark::kind).containsOnly(Kind.CONVERTED);

    moved(new DatacenterMap(TWO, ONE, Map.of("east", "main")), TOPOLOGY, factors);
    assertThat(remarks.getLast().kind()).isEqualTo(Kind.CONFLICT);
    assertThat(remarks.getLast().text()).contains("--datacenter west=main");
  }

  @Test
  void mergedDataCentresKeepTheGreaterFactor() {
    DatacenterMap map = new DatacenterMap(TWO, ONE, Map.of("east", "main", "west", "main"));
    assertThat(moved(map, TOPOLOGY, Map.of("east", "2/1", "west", "1"))).containsEntry("main", 2);
  }

  @Test
  void aKeyspaceWithoutReplicasIsAConflict() {
    moved(new DatacenterMap(TWO, ONE, Map.of("east", "main")), TOPOLOGY, Map.of("east", "0"));
    assertThat(remarks).extracting(Remark::kind).containsExactly(Kind.CONFLICT);
  }

  @Test
  void aFactorIsLimitedToTheKnownNodes() {
    DatacenterMap map = new DatacenterMap(TWO, ONE, Map.of("east", "main"));
    assertThat(moved(map, "SimpleStrategy", Map.of("replication_factor", "5")))
        .containsEntry("replication_factor", 3);
    assertThat(remarks.getFirst().text()).contains("factor 5 becomes 3");
    assertThat(moved(map, TOPOLOGY, Map.of("east", "5"))).containsEntry("main", 3);
    assertThat(
            moved(
                new DatacenterMap(TWO, ClusterFacts.FUTURE_TARGET, Map.of()),
                TOPOLOGY,
                Map.of("east", "5")))
        .containsEntry("east", 5);
  }

  @Test
  void anUnknownStrategyGetsReplicasEverywhere() {
    assertThat(moved(new DatacenterMap(ONE, TWO, Map.of()), "EverywhereStrategy", Map.of()))
        .isEqualTo(Map.of("class", TOPOLOGY, "east", 3, "west", 3));
    assertThat(remarks).extracting(Remark::kind).containsExactly(Kind.CONVERTED);
  }

  @Test
  void aMisspelledNameIsRefused() {
    assertThatThrownBy(() -> new DatacenterMap(TWO, ONE, Map.of("est", "main")))
        .hasMessageContaining("the source has no data centre est, only east, west");
    assertThatThrownBy(() -> new DatacenterMap(TWO, ONE, Map.of("east", "man")))
        .hasMessageContaining("the target has no data centre man");
  }
}
