package io.quorate.metadata.schema;

/** The cost of a view with another partition key than its table. Cassandra reads it by key. */
public final class ViewCost {
  /** From about this many nodes in a data centre on, a second table is the better choice. */
  public static final int MANY_NODES = 10;

  public static final String WARNING =
      "the view lacks the partition key of its table, so each read asks replicas of all token ranges, unlike in Cassandra. More nodes add no throughput, and a read fails if any range has too few live replicas";

  public static final String REMEDY =
      "Write to a second table instead if the query is frequent or critical (guide: views.md).";

  private ViewCost() {}
}
