package io.quorate.coordinator.request;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowSizes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes rows on the cluster; the interface between the query language and the
 * coordinator. Called on a shard. Every answer arrives on that shard, exactly once, soon after the
 * deadline at the latest, and possibly before the call returns.
 */
public interface Coordinator extends ClusterView, SerialCoordinator, FeedCoordinator {

  /** Returns the token of a partition key, as in Cassandra's Murmur3Partitioner. */
  default long token(byte[] key) {
    return Murmur3.token(key);
  }

  /**
   * Writes to one partition.
   *
   * @param mutation in the encoding of {@code sstable.Mutation}; belongs to {@code table}
   */
  void write(
      TableMetadata table,
      byte[] mutation,
      RequestContext context,
      Callback<Done, RequestFailure> answer);

  /**
   * Writes to several partitions.
   *
   * @param logged true if either all or none of the mutations must eventually be applied
   */
  void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      RequestContext context,
      Callback<Done, RequestFailure> answer);

  /**
   * Writes to tables with counters. Each mutation either deletes, or has {@link
   * TableMutation#isIncrement}. After a failure that may have had an effect, an increment must not
   * be repeated.
   */
  void writeCounters(
      List<TableMutation> mutations, RequestContext context, Callback<Done, RequestFailure> answer);

  /**
   * Returns whether this node alone can answer a read of a partition at this level. If so, the read
   * is fastest on the shard that owns the partition.
   */
  boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level);

  /**
   * Reads from one partition of a table or a view. A view supports neither the serial levels nor a
   * causal context.
   *
   * @param answer receives one canonical fragment, including tombstones; empty if nothing was
   *     found. The result may be truncated and have fewer rows than requested: continue after the
   *     row that it reached (before it, when reversed)
   */
  @Override
  void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer);

  /** Returns the most bytes of one row that an answer holds. */
  default int mostRowBytes() {
    return RowSizes.DEFAULT.mostBytes();
  }

  /** Reads partitions of a table or a view in token order. */
  void readRange(
      RangeRead read, RequestContext context, Callback<RangeRows, RequestFailure> answer);

  /**
   * Reads the rows of a range that may meet some conditions, in token order. The result has all
   * rows that meet them, and possibly others: the caller checks each row.
   *
   * @param read has no limit per partition
   * @param conditions at least one; those that probably match few rows come first
   */
  void readIndexed(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer);

  /** Finds the first rows and partitions that {@link #readIndexed} would read, and reads none. */
  void findCandidates(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<Candidates, RequestFailure> answer);

  /** Finds the rows whose vectors are probably the nearest, and reads none. */
  void findNearest(
      NearestRead read, RequestContext context, Callback<Neighbours, RequestFailure> answer);

  /** Removes all rows of a table on all nodes, all of which must be alive. */
  void truncate(
      TableMetadata table, Requester by, long deadlineNanos, Callback<Done, RequestFailure> answer);

  /**
   * A mutation with its table.
   *
   * @param isIncrement whether the mutation adds to counters. Then it has one cell for each
   *     counter, without a path, and the value is the amount as an i64
   */
  record TableMutation(TableMetadata table, byte[] mutation, boolean isIncrement) {
    public TableMutation(TableMetadata table, byte[] mutation) {
      this(table, mutation, false);
    }

    /**
     * Returns this mutation for the storage that its table has now: another one after a {@code
     * TRUNCATE}. Returns null if the table was dropped.
     */
    public @Nullable TableMutation following(ClusterMetadata metadata) {
      if (!metadata.hasLost(table)) {
        return this;
      }
      TableMetadata now = metadata.namedTable(table.publicId());
      return now == null
          ? null
          : new TableMutation(now, Mutation.of(mutation).into(now.id(), null).bytes(), isIncrement);
    }
  }

  /**
   * Rows of several partitions in token order.
   *
   * @param next position to continue at; null at the end of the range. There may be fewer rows than
   *     requested although {@code next} is set, for example where many rows were deleted
   * @param countedRows the rows that a scan has passed, as {@link RangeRead#rowLimit} counts them
   * @param summaries one {@link ScanReducer#summary} for each part that a replica has reduced
   */
  record RangeRows(
      List<PartitionRows> partitions,
      @Nullable RangePosition next,
      int countedRows,
      List<byte[]> summaries) {
    /** Rows that are neither counted nor reduced. */
    public RangeRows(List<PartitionRows> partitions, @Nullable RangePosition next) {
      this(partitions, next, 0, List.of());
    }

    public RangeRows withPartitions(List<PartitionRows> other) {
      return new RangeRows(other, next, countedRows, summaries);
    }

    public RangeRows withNext(RangePosition other) {
      return new RangeRows(partitions, other, countedRows, summaries);
    }

    public long sizeBytes() {
      long bytes = 0;
      for (PartitionRows partition : partitions) {
        bytes += partition.key().length + partition.fragment().length;
      }
      for (byte[] summary : summaries) {
        bytes += summary.length;
      }
      return bytes;
    }
  }
}
