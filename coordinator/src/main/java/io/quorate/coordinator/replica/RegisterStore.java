package io.quorate.coordinator.replica;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.Slice;
import java.util.List;
import java.util.UUID;

/**
 * The state that moves with the rows: the Paxos registers of their partitions, which are stored in
 * {@link InternalTable#REGISTERS}. A node that gains a range removes its own old registers there,
 * and fetches those of the other replicas before it fetches the rows. Safe for concurrent use.
 */
public interface RegisterStore {
  /** Returns the rows of a partition that have the registers of some tables, in order. */
  List<Slice> slicesOf(List<UUID> tables);

  /** Returns the token of the <em>floor</em>: a node's promise for all its deleted registers. */
  long floorToken();

  /** Returns the rows of that token that have the floor. */
  List<Slice> floorSlices();

  /**
   * Stores registers, or the floor, that another owner has sent. Answers on the calling shard when
   * they are in use.
   */
  void applyFetched(
      PartitionRows fetched, ClusterMetadata metadata, Callback<Done, ReplicaRefusal> answer);

  /**
   * Removes the registers from memory, because some were removed from the disk.
   *
   * @param done called on any shard
   */
  void forgetRegisters(Runnable done);
}
