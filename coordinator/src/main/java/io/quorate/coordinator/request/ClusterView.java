package io.quorate.coordinator.request;

import io.quorate.environment.Callback;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.index.SecondaryIndex;
import java.util.List;
import java.util.UUID;

/**
 * The cluster as this node sees it: the metadata, the live nodes and the clock. Called on a shard.
 * Each answer arrives on that shard, exactly once.
 */
public interface ClusterView {
  /** The error of a node that {@link #isLeftBehind}. Drivers then choose another node. */
  String LEFT_BEHIND =
      "This node has outdated metadata, because its disk is full, hangs or fails. Use another node";

  /** Returns the current metadata of this node. */
  ClusterMetadata metadata();

  /** Returns the host ID of this node. */
  UUID localHostId();

  /** Returns whether a node is considered alive. */
  boolean isAlive(UUID hostId);

  /**
   * Returns whether this node needs newer metadata, which it cannot store. Replicas demand them, or
   * they may protect rows better.
   */
  boolean isLeftBehind();

  /** Returns whether all SSTables of a table on this node have an index. */
  boolean isBuilt(TableMetadata table, SecondaryIndex index);

  /**
   * Returns a write timestamp in microseconds that is greater than those of all writes that were
   * acknowledged before, on any node; or {@link QueryParameters#NO_TIMESTAMP} while this node's
   * clock is wrong.
   */
  long nextTimestampMicros();

  /**
   * Returns the time of the same clock, for identifiers and for the functions of CQL. While this
   * node's clock is wrong, it is the time that the other nodes' clocks show.
   */
  long nowMicros();

  /** Returns the reason why there is no timestamp, for the error message to the client. */
  String clockRefusal();

  /** Returns whether the only other clock that this node hears contradicts its own. */
  boolean isTimeDisputed();

  /** Changes the metadata. The answer arrives when this node has applied the change. */
  void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer);

  /**
   * Waits until this node has all changes of the metadata that were committed before the call.
   *
   * @param answer receives the metadata. It fails if the ring has no majority that this node
   *     reaches
   */
  void catchUp(long deadlineNanos, Callback<ClusterMetadata, RequestFailure> answer);

  /**
   * Waits until all live nodes use the present metadata of this node, also after a restart.
   *
   * @param answer receives the nodes that are down. It fails if a live node does not confirm
   */
  void awaitAdoption(long deadlineNanos, Callback<List<NodeInfo>, RequestFailure> answer);
}
