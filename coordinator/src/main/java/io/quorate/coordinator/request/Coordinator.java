package io.quorate.coordinator.request;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests on the cluster; the interface between the query language and the coordinator.
 * Called on a shard. Every answer arrives on that shard, exactly once, soon after the deadline at
 * the latest, and possibly before the call returns.
 */
public interface Coordinator {

  /** Returns the current metadata of this node. */
  ClusterMetadata metadata();

  /** Returns the token of a partition key, as in Cassandra's Murmur3Partitioner. */
  default long token(byte[] key) {
    return Murmur3.token(key);
  }

  /**
   * Returns a write timestamp in microseconds that is greater than those of all writes that were
   * acknowledged before, on any node; or {@link QueryParameters#NO_TIMESTAMP} while this node's
   * clock is wrong.
   */
  long nextTimestampMicros();

  /** Returns the reason why there is no timestamp, for the error message to the client. */
  String clockRefusal();

  /**
   * Writes to one partition.
   *
   * @param mutation in the encoding of {@code sstable.Mutation}; belongs to {@code table}
   * @param deadlineNanos on the environment's monotonic clock
   */
  void write(
      TableMetadata table,
      byte[] mutation,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer);

  /**
   * Writes to several partitions.
   *
   * @param logged true if either all or none of the mutations must eventually be applied
   */
  void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer);

  /**
   * Decides a conditional update.
   *
   * @param id identifies the statement. If it is sent again with the same one, it is applied once,
   *     and gets the same answer
   * @param isRepeatable whether the client may send it again, also after this answer
   * @param serialLevel SERIAL or LOCAL_SERIAL: the replicas that decide
   * @param level the level at which the update is applied before the answer
   */
  void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<SerialStatement.Outcome, RequestFailure> answer);

  /**
   * Writes to tables with counters. Each mutation either deletes, or has {@link
   * TableMutation#isIncrement}. After a failure that may have had an effect, an increment must not
   * be repeated.
   */
  void writeCounters(
      List<TableMutation> mutations,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer);

  /**
   * Returns whether this node alone can answer a read of a partition at this level. If so, the read
   * is fastest on the shard that owns the partition.
   */
  boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level);

  /**
   * Reads from one partition.
   *
   * @param answer receives one canonical fragment, including tombstones; empty if nothing was
   *     found. The result may be truncated and have fewer rows than requested: continue after the
   *     row that it reached (before it, when reversed)
   */
  void read(
      PartitionRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<ReadResult, RequestFailure> answer);

  /** Reads partitions in token order. */
  void readRange(
      RangeRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<RangeRows, RequestFailure> answer);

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
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<RangeRows, RequestFailure> answer);

  /** Returns whether all SSTables of a table on this node have an index. */
  boolean isBuilt(TableMetadata table, ColumnIndex index);

  /** Removes all rows of a table on all nodes, all of which must be alive. */
  void truncate(TableMetadata table, long deadlineNanos, Answer<Done, RequestFailure> answer);

  /** Changes the metadata. The answer arrives when this node has applied the change. */
  void change(
      MetadataChange change, long deadlineNanos, Answer<ChangeOutcome, RequestFailure> answer);

  /**
   * Waits until all live nodes use the present metadata of this node, also after a restart.
   *
   * @param answer receives the nodes that are down. It fails if a live node does not confirm
   */
  void awaitAdoption(long deadlineNanos, Answer<List<NodeInfo>, RequestFailure> answer);

  /** Returns a coordinator for one request that is traced. It adds what it does to the trace. */
  Coordinator traced(Trace trace);

  /**
   * Returns a coordinator for one request of a client with a causal context. Its reads return
   * nothing older than the client has read or written before. It supports reads of one partition
   * and writes, but no conditional updates and no counters.
   *
   * @param changed receives the context for the client's next request after each read or write,
   *     before its answer
   */
  Coordinator causal(CausalContext context, Consumer<CausalContext> changed);

  /** Returns the latest traces of requests that this node has coordinated, the oldest first. */
  List<TraceRecord> latestTraces();

  /**
   * Finds the trace of a request that this node or another one has coordinated.
   *
   * @param answer empty if there is none, or no longer
   */
  void findTrace(UUID id, long deadlineNanos, Answer<Optional<TraceRecord>, RequestFailure> answer);

  /** Returns whether a node is considered alive. */
  boolean isAlive(UUID hostId);

  /** Returns the host ID of this node. */
  UUID localHostId();

  /**
   * Calls {@code onNewer} on some shard with each version of the metadata that this node applies.
   */
  void onMetadata(Consumer<ClusterMetadata> onNewer);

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
  }

  /**
   * Rows of several partitions in token order.
   *
   * @param next position to continue at; null at the end of the range. There may be fewer rows than
   *     requested although {@code next} is set, for example where many rows were deleted
   */
  record RangeRows(List<PartitionRows> partitions, @Nullable RangePosition next) {
    public long sizeBytes() {
      long bytes = 0;
      for (PartitionRows partition : partitions) {
        bytes += partition.key().length + partition.fragment().length;
      }
      return bytes;
    }
  }

  /** One partition's rows in a range. */
  record PartitionRows(long token, byte[] key, byte[] fragment) {}
}
