package io.quorate.coordinator.quorum;

import io.quorate.coordinator.replica.DigestRequest;
import io.quorate.coordinator.replica.GuardedWrite;
import io.quorate.coordinator.replica.IndexRequest;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.ReplicaRequest;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.replica.RowsRequest;
import io.quorate.coordinator.replica.ScanAnswer;
import io.quorate.coordinator.replica.ScanRequest;
import io.quorate.coordinator.replica.VectorRequest;
import io.quorate.coordinator.replica.ViewAnswer;
import io.quorate.coordinator.replica.ViewRequest;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.ReadObserver;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds the steps of a request to its {@link Trace}: the replicas that it asks, and their answers.
 * Almost all requests have no trace. For these, each method is one comparison, so callers must pass
 * only what they have at hand.
 *
 * <p>Safe for concurrent use.
 */
public final class CoordinationTrace implements ReadObserver {
  public static final CoordinationTrace NONE = new CoordinationTrace(null);

  private final @Nullable Trace trace;

  private CoordinationTrace(@Nullable Trace trace) {
    this.trace = trace;
  }

  public static CoordinationTrace of(RequestContext request) {
    return request.trace() == null ? NONE : new CoordinationTrace(request.trace());
  }

  /** Returns the command for a read. Its work on this node is added to the trace. */
  public ReadCommand command(PartitionRead read) {
    return new ReadCommand(
        read.table().id(), read.token(), read.key(), read.limits(), trace == null ? null : this);
  }

  public void add(String step) {
    if (trace != null) {
      trace.add(step);
    }
  }

  /** Adds a step in which {@code %s} stands for a node. */
  public void add(String step, NodeInfo node) {
    if (trace != null) {
      trace.add(step.formatted(node.internode()));
    }
  }

  // ---- reads

  public void asks(NodeInfo replica, ReplicaRequest<?> request) {
    if (trace != null) {
      trace.add("asking " + replica.internode() + " " + purpose(request, trace.showsAmounts()));
    }
  }

  private static String purpose(ReplicaRequest<?> request, boolean showsAmounts) {
    return switch (request) {
      case WriteRequest it ->
          "to store " + (showsAmounts ? it.mutation().sizeBytes() + " bytes" : "a change");
      case GuardedWrite it -> purpose(it.request(), showsAmounts);
      case RowsRequest _ -> "for its rows";
      case ScanRequest it when it.reduction() != null -> purpose(it.range(), showsAmounts);
      case DigestRequest _, ScanRequest _ -> "for a digest of its rows";
      case RangeRequest it -> "for the rows in " + tokens(it.targets());
      case IndexRequest it -> "to search its index in " + tokens(it.targets());
      case VectorRequest it -> "for its " + count(it.command().count(), "nearest row");
      case ViewRequest it ->
          "for its rows of the view in " + count(it.owned().size(), "token range");
    };
  }

  /** The first token of a later page is that of a row, whose key may be masked. */
  private static String tokens(List<ReplicaService.Target> ranges) {
    return count(ranges.size(), "token range");
  }

  /** Adds the answer to a {@link ReplicaRequest} that reads. */
  public void answered(NodeInfo replica, Object answer) {
    if (trace != null) {
      trace.add(
          replica.internode()
              + " "
              + (trace.showsAmounts() ? summary(answer) : "has sent its answer"));
    }
  }

  private static String summary(Object answer) {
    return switch (answer) {
      case ReadResult it ->
          "has sent " + count(it.liveRows(), "row") + ", " + it.sizeBytes() + " bytes";
      case Coordinator.RangeRows it ->
          "has sent the rows of %s, %s bytes"
              .formatted(count(it.partitions().size(), "partition"), it.sizeBytes());
      case ScanAnswer it when it.hasRows() -> summary(it.rows());
      case Candidates it -> "has found " + count(it.positions().size(), "candidate");
      case Neighbours it when it.isAbandoned() ->
          "cannot answer from its vector index: all matching rows are read";
      case Neighbours it -> "has found " + count(it.rows().size(), "near row");
      case ViewAnswer it -> "has sent " + count(it.rows().size(), "row") + " of the view";
      default -> "has sent its digest";
    };
  }

  public void readsDisputed(int rows) {
    if (trace != null) {
      String amount = trace.showsAmounts() ? count(rows, "row") : "rows";
      trace.add("the replicas differ: reading " + amount + " from the table");
    }
  }

  public void repairs(NodeInfo replica, byte[] missing) {
    if (trace != null) {
      String amount = trace.showsAmounts() ? Integer.toString(missing.length) : "its";
      trace.add("read repair: sending " + replica.internode() + " " + amount + " missing bytes");
    }
  }

  @Override
  public void read(int sstables, int deletedRows) {
    if (trace != null && trace.showsAmounts()) {
      trace.add(
          "this node searched "
              + count(sstables, "SSTable")
              + ", found "
              + count(deletedRows, "deleted row"));
    }
  }

  // ---- writes

  public void loggedBatch(int mutations) {
    if (trace != null) {
      trace.add("the batch is logged: writing " + count(mutations, "partition"));
    }
  }

  public void locksPartitions(int partitions, int attempt) {
    if (trace != null) {
      trace.add("locking and reading " + count(partitions, "partition") + ", attempt " + attempt);
    }
  }

  // ---- both

  public void refused(NodeInfo replica, String why) {
    if (trace != null) {
      trace.add(replica.internode() + " has refused: " + why);
    }
  }

  public void reached(RequestQuorum quorum) {
    if (trace != null) {
      trace.add("enough replicas for " + quorum.level() + " have answered");
    }
  }

  private static String count(int count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }
}
