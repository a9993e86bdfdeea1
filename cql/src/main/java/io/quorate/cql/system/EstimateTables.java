package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.environment.Done;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.SizeEstimate;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * The tables system.size_estimates and system.table_estimates. They have the size of each table in
 * the token ranges of this node. Spark and similar tools extrapolate from these ranges to the whole
 * ring, and so choose the number of subranges in which they read a table.
 */
record EstimateTables(ClusterView cluster, SystemTables.Sizes sizes) {
  private static final String NAMES = "keyspace_name text PK, table_name text CK, ";
  private static final String ESTIMATES =
      "range_start text CK, range_end text CK, mean_partition_size bigint, partitions_count bigint";

  /**
   * A range of tokens as Cassandra shows it.
   *
   * @param start exclusive
   * @param end inclusive; the least token stands for the end of the ring
   */
  private record Range(long start, long end) {
    /** The order of the rows. Their tokens are text. */
    static final Comparator<Range> ORDER = Comparator.comparing(range -> "" + range.start);

    TokenRange tokens() {
      return start == Long.MAX_VALUE
          ? new TokenRange(Long.MIN_VALUE, Long.MIN_VALUE) // no key has this token
          : new TokenRange(start + 1, end == Long.MIN_VALUE ? Long.MAX_VALUE : end);
    }
  }

  List<VirtualTable> all() {
    return List.of(
        table("size_estimates", NAMES + ESTIMATES, this::sizeEstimates),
        table("table_estimates", NAMES + "range_type text CK, " + ESTIMATES, this::tableEstimates));
  }

  /** Creates a table. A query that names a keyspace computes only the rows of that keyspace. */
  private VirtualTable table(
      String name, String columns, BiConsumer<KeyspaceMetadata, VirtualTable.Rows> fill) {
    return VirtualTable.spread(
        "system",
        name,
        columns,
        rows -> cluster.metadata().keyspaces().forEach(keyspace -> fill.accept(keyspace, rows)),
        (key, deadlineNanos, rows, answer) -> {
          KeyspaceMetadata keyspace =
              cluster.metadata().keyspace(new String(key, StandardCharsets.UTF_8));
          if (keyspace != null) {
            fill.accept(keyspace, rows);
          }
          answer.succeeded(Done.DONE);
        });
  }

  private void sizeEstimates(KeyspaceMetadata keyspace, VirtualTable.Rows rows) {
    List<Range> primary = primaryRanges(keyspace);
    for (TableMetadata table : keyspace.tables().values()) {
      add(table, primary, rows::begin);
    }
  }

  private void tableEstimates(KeyspaceMetadata keyspace, VirtualTable.Rows rows) {
    List<Range> local = localPrimaryRanges();
    List<Range> primary = primaryRanges(keyspace);
    for (TableMetadata table : keyspace.tables().values()) {
      add(table, local, () -> rows.begin().set("range_type", "local_primary"));
      add(table, primary, () -> rows.begin().set("range_type", "primary"));
    }
  }

  private void add(TableMetadata table, List<Range> ranges, Supplier<VirtualTable.Row> newRow) {
    for (Range range : ranges) {
      SizeEstimate size = sizes.estimate(table.id(), range.tokens());
      newRow
          .get()
          .about(table)
          .set("range_start", Long.toString(range.start()))
          .set("range_end", Long.toString(range.end()))
          .set("mean_partition_size", size.meanPartitionBytes())
          .set("partitions_count", size.partitions());
    }
  }

  /** Returns the ranges of which this node is the first replica. */
  private List<Range> primaryRanges(KeyspaceMetadata keyspace) {
    ClusterMetadata metadata = cluster.metadata();
    TokenRing ring = metadata.ring();
    return ranges(
        ring,
        range -> {
          List<NodeInfo> replicas = metadata.replicas(keyspace.name(), ring.token(range));
          return !replicas.isEmpty() && isSelf(replicas.getFirst());
        });
  }

  /** Returns the ranges that this node owns in a ring of the nodes of its data centre. */
  private List<Range> localPrimaryRanges() {
    ClusterMetadata metadata = cluster.metadata();
    NodeInfo self = metadata.node(cluster.localHostId());
    TokenRing ring =
        new TokenRing(
            metadata.nodes().stream()
                .filter(node -> self != null && node.datacenter().equals(self.datacenter()))
                .toList());
    return ranges(ring, range -> isSelf(ring.owner(range)));
  }

  private boolean isSelf(NodeInfo node) {
    return node.hostId().equals(cluster.localHostId());
  }

  /** Returns the chosen ranges of a ring. The range around the end of the ring has two parts. */
  private static List<Range> ranges(TokenRing ring, IntPredicate isChosen) {
    List<Range> ranges = new ArrayList<>();
    for (int range = 0; range < ring.rangeCount(); range++) {
      if (isChosen.test(range)) {
        long start = range == 0 ? Long.MIN_VALUE : ring.token(range - 1);
        if (start < ring.token(range)) {
          ranges.add(new Range(start, ring.token(range)));
        }
        if (range == 0) {
          ranges.add(new Range(ring.token(ring.rangeCount() - 1), Long.MIN_VALUE));
        }
      }
    }
    ranges.sort(Range.ORDER);
    return ranges;
  }
}
