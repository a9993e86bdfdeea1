package io.quorate.coordinator;

import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.util.List;

/**
 * One TRUNCATE. It is a change of the metadata, which retires the rows of the table, and gives the
 * table a new storage. Without an auto snapshot, the metadata record the epoch instead, and each
 * node removes the rows before it adopts that epoch. Either way, a node then refuses the requests
 * that were planned earlier. So the rows are gone when all nodes have adopted the epoch, and the
 * client gets its answer. A node that is late follows too, also when the request failed.
 *
 * <p>Belongs to the shard that asked.
 */
record Truncation(
    Shard shard, Replicas replicas, long deadlineNanos, Callback<Done, RequestFailure> answer) {

  void start(TableMetadata table, Requester by) {
    List<NodeInfo> nodes = holders();
    int alive = (int) nodes.stream().map(NodeInfo::hostId).filter(replicas::storesMetadata).count();
    if (alive < nodes.size()) {
      answer.failed(RequestFailure.unavailable(ConsistencyLevel.ALL, nodes.size(), alive));
    } else {
      MetadataChange change =
          MetadataChange.requested(by, new MetadataChange.TruncateTable(table.publicId()));
      replicas.ring().change(change, deadlineNanos, answer.onSuccess(this::changed));
    }
  }

  /** Returns all nodes that have rows, or are about to get some. */
  private List<NodeInfo> holders() {
    return replicas.ring().metadata().members().stream().filter(node -> !node.isWitness()).toList();
  }

  private void changed(ChangeOutcome outcome) {
    switch (outcome) {
      case ChangeOutcome.Applied applied ->
          new EpochBarrier(shard, replicas, this::adopted).start(holders(), deadlineNanos);
      case ChangeOutcome.Invalid invalid -> fail(invalid.message());
      case ChangeOutcome other -> fail("the table was dropped");
    }
  }

  private void adopted(EpochBarrier.Missing missing) {
    if (missing.addresses().isEmpty()) {
      answer.succeeded(Done.DONE);
    } else {
      fail(missing.addresses() + " did not answer in time; check these nodes, and truncate again");
    }
  }

  private void fail(String why) {
    answer.failed(RequestFailure.truncateFailed("Error during truncate: " + why));
  }
}
