package io.quorate.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** If this breaks, a migration hides that reads of a view will ask the whole cluster. */
class CostlyViewsTest {
  private static final Catalog SOURCE =
      cql ->
          switch (cql.substring(cql.lastIndexOf('.') + 1)) {
            case "local" ->
                List.of(new Catalog.Entry(Map.of("data_center", "dc", "tokens", List.of("1"))));
            case "keyspaces" -> List.of(new Catalog.Entry(Map.of("keyspace_name", "k")));
            case "views" -> List.of(view("wide"), view("near"));
            case "columns" ->
                List.of(key("t", "a"), key("wide", "b"), key("near", "a"), key("near", "b"));
            default -> List.of();
          };

  private static Catalog.Entry view(String name) {
    return new Catalog.Entry(
        Map.of("keyspace_name", "k", "view_name", name, "base_table_name", "t"));
  }

  private static Catalog.Entry key(String table, String column) {
    return new Catalog.Entry(
        Map.of(
            "keyspace_name",
            "k",
            "table_name",
            table,
            "column_name",
            column,
            "kind",
            "partition_key"));
  }

  private static List<Remark> remarks(String view, ClusterFacts.Product target, int nodes) {
    return CostlyViews.remarks(
        ClusterSchema.read(SOURCE),
        view,
        new ClusterFacts(
            target, "5.0", ClusterFacts.MURMUR3, true, new TreeMap<>(Map.of("dc", nodes))));
  }

  @Test
  void onlyAViewWithAnotherPartitionKeyInALargeQuorateNeedsAcceptance() {
    assertThat(remarks("k.wide", ClusterFacts.Product.QUORATE, 10))
        .singleElement()
        .matches(each -> each.kind().needsAcceptance() && each.acceptedAs().equals("view-reads"));
    assertThat(remarks("k.near", ClusterFacts.Product.QUORATE, 10)).isEmpty();
    assertThat(remarks("k.wide", ClusterFacts.Product.QUORATE, 9)).isEmpty();
    assertThat(remarks("k.wide", ClusterFacts.Product.CASSANDRA, 10)).isEmpty();
  }
}
