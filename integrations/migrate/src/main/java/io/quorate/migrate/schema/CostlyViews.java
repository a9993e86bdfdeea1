package io.quorate.migrate.schema;

import java.util.List;

/** Finds the views that Cassandra reads by key, but for which a large Quorate asks most nodes. */
public final class CostlyViews {
  /** The size of a data centre from which the server warns too. */
  private static final int MANY_NODES = 10;

  private CostlyViews() {}

  /**
   * Returns the remark for a view of a schema, if it needs one. A target that does not run yet is
   * assumed to get as many nodes as that schema's cluster.
   */
  public static List<Remark> remarks(ClusterSchema schema, String view, ClusterFacts target) {
    ClusterFacts sized = target.nodes().isEmpty() ? schema.facts() : target;
    if (!target.isQuorate()
        || sized.nodes().values().stream().allMatch(count -> count < MANY_NODES)) {
      return List.of();
    }
    return schema.rows("views").stream()
        .filter(row -> row.qualified("view_name").equals(view))
        .filter(row ->
            !partitionKey(schema, view)
                .containsAll(partitionKey(schema, row.qualified("base_table_name"))))
        .map(_ ->
            new Remark(
                Remark.Kind.COSTLY,
                view,
                "each read of the view asks replicas of all token ranges. More nodes add no throughput, and a read fails if any range has too few live replicas. A second table avoids that (guide: views.md)",
                "view-reads"))
        .toList();
  }

  private static List<String> partitionKey(ClusterSchema schema, String table) {
    return schema.rows("columns").stream()
        .filter(row ->
            row.qualified("table_name").equals(table) && row.text("kind").equals("partition_key"))
        .map(row -> row.text("column_name"))
        .toList();
  }
}
