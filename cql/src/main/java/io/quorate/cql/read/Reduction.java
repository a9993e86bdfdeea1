package io.quorate.cql.read;

import io.quorate.cql.expression.Aggregate;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.functions.Aggregates;
import io.quorate.cql.where.RowFilter;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The work that a scan leaves to the replicas. {@link ReplicaReducer} does it.
 *
 * <pre>
 *   reduction := count uvarint | column ID uvarint*          the columns that the statement reads
 *              | filter                                      see {@link RowFilter#writeTo}
 *              | count uvarint | aggregate*                  none if the rows are returned
 *   aggregate := name | column ID + 1 uvarint                0 for count(*)
 *   summary   := rejected rows u32 | aggregated rows u32  | state of aggregate*
 *   name, state := length uvarint | bytes
 * </pre>
 *
 * <p>A replica may return any row as it is. The coordinator applies the whole statement to the rows
 * that it gets, so the result does not depend on how much was reduced.
 */
final class Reduction {
  /** Limits the work for each row, because a replica does not pause within an answer. */
  static final int MAX_AGGREGATES = 16;

  private Reduction() {}

  /**
   * The counts and aggregates of the rows that a replica did not return.
   *
   * @param states of the aggregates in their order; empty if the replica has aggregated nothing
   */
  record Summary(int rejectedRows, int aggregatedRows, List<byte[]> states) {
    byte[] encode() {
      ByteWriter out = new ByteWriter(32);
      out.putInt(rejectedRows);
      out.putInt(aggregatedRows);

      states.forEach(state -> out.putLengthPrefixed(state, 0, state.length));
      return out.toBytes();
    }

    /**
     * @throws MalformedException if the bytes are not a summary
     */
    static Summary decode(byte[] bytes) {
      ByteReader in = ByteReader.of(ByteBuffer.wrap(bytes));
      Summary summary = new Summary(in.readInt(), in.readInt(), new ArrayList<>());
      if (summary.rejectedRows < 0 || summary.aggregatedRows < 0) {
        throw new MalformedException("a negative number of rows");
      }
      while (in.hasRemaining()) {
        summary.states.add(in.readBytes(in.readLength()));
      }
      return summary;
    }
  }

  /** Encodes the reduction for one execution of a statement. */
  static byte[] encode(SelectPlan plan, RowFilter filter) {
    ByteWriter out = new ByteWriter(64);
    out.putUvarint(plan.columns().size());
    plan.columns().forEach(column -> out.putUvarint(column.id()));
    boolean hasWholeFilter = filter.writeTo(out);
    List<Aggregate> aggregates =
        hasWholeFilter && replicasAggregate(plan) ? plan.selection().aggregates() : List.of();
    out.putUvarint(aggregates.size());
    for (Aggregate aggregate : aggregates) {
      byte[] name = aggregate.name().getBytes(StandardCharsets.US_ASCII);
      out.putLengthPrefixed(name, 0, name.length);
      ColumnMetadata column = argument(aggregate, plan);
      out.putUvarint(column == null ? 0 : column.id() + 1);
    }
    return out.toBytes();
  }

  /**
   * Returns whether each row counts on its own. A static row counts only if its partition has no
   * other row, and one answer may have just a part of the partition.
   */
  private static boolean replicasAggregate(SelectPlan plan) {
    List<Aggregate> aggregates = plan.selection().aggregates();
    return plan.aggregatesAll()
        && !plan.distinct()
        && plan.perPartitionLimit() == null
        && !plan.table().hasStatics()
        && aggregates.size() <= MAX_AGGREGATES
        && aggregates.stream().allMatch(aggregate -> isMergeable(aggregate, plan));
  }

  private static boolean isMergeable(Aggregate aggregate, SelectPlan plan) {
    ColumnMetadata column = argument(aggregate, plan);
    return (column != null || aggregate.argument() == null)
        && Aggregates.mergeable(aggregate.name(), column == null ? null : column.type()) != null;
  }

  /** Returns the argument of an aggregate; null if it is not a column without a mask. */
  private static @Nullable ColumnMetadata argument(Aggregate aggregate, SelectPlan plan) {
    return aggregate.argument() instanceof ColumnValue.Plain plain
        ? plan.columns().get(plain.slot())
        : null;
  }
}
