package io.quorate.coordinator.quorum;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.metadata.NodeInfo;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.ReadObserver;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.ReadResult;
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

  // ---- reads

  public void readsAlone() {
    if (trace != null) {
      trace.add("this node alone can answer: reading its rows");
    }
  }

  public void asksForRows(NodeInfo replica) {
    if (trace != null) {
      trace.add("asking " + replica.internode() + " for its rows");
    }
  }

  public void asksForDigest(NodeInfo replica) {
    if (trace != null) {
      trace.add("asking " + replica.internode() + " for a digest of its rows");
    }
  }

  public void sentRows(NodeInfo replica, ReadResult rows) {
    if (trace != null) {
      trace.add(
          replica.internode()
              + " has sent "
              + count(rows.liveRows(), "row")
              + ", "
              + rows.sizeBytes()
              + " bytes");
    }
  }

  public void sentDigest(NodeInfo replica) {
    if (trace != null) {
      trace.add(replica.internode() + " has sent its digest");
    }
  }

  public void asksForRange(NodeInfo replica, RangeRead range) {
    if (trace != null) {
      trace.add(
          "asking "
              + replica.internode()
              + " for the rows with tokens from "
              + range.from().token()
              + " to "
              + range.lastToken());
    }
  }

  public void sentRange(NodeInfo replica, Coordinator.RangeRows rows) {
    if (trace != null) {
      trace.add(
          replica.internode()
              + " has sent the rows of "
              + count(rows.partitions().size(), "partition")
              + ", "
              + rows.sizeBytes()
              + " bytes");
    }
  }

  public void asksIndex(NodeInfo replica, IndexCommand search) {
    if (trace != null) {
      trace.add(
          "asking "
              + replica.internode()
              + " to search its index for tokens from "
              + search.from().token()
              + " to "
              + search.lastToken());
    }
  }

  public void sentCandidates(NodeInfo replica, Candidates candidates) {
    if (trace != null) {
      trace.add(
          replica.internode() + " has found " + count(candidates.positions().size(), "candidate"));
    }
  }

  public void asksVectors(NodeInfo replica, int rows) {
    if (trace != null) {
      trace.add("asking " + replica.internode() + " for its " + count(rows, "nearest row"));
    }
  }

  public void sentNeighbours(NodeInfo replica, Neighbours found) {
    if (trace != null) {
      trace.add(
          replica.internode()
              + (found.isAbandoned()
                  ? " cannot answer from its vector index: all matching rows are read"
                  : " has found " + count(found.rows().size(), "near row")));
    }
  }

  public void asksForView(NodeInfo replica, int ranges) {
    if (trace != null) {
      trace.add(
          "asking "
              + replica.internode()
              + " for its rows of the view in "
              + count(ranges, "token range"));
    }
  }

  public void sentOfView(NodeInfo replica, int rows) {
    if (trace != null) {
      trace.add(replica.internode() + " has sent " + count(rows, "row") + " of the view");
    }
  }

  public void readsDisputed(int rows) {
    if (trace != null) {
      trace.add("the replicas differ: reading " + count(rows, "row") + " from the table");
    }
  }

  public void isLate(NodeInfo replica) {
    if (trace != null) {
      trace.add(replica.internode() + " is late: another replica may answer instead");
    }
  }

  public void foundMismatch() {
    if (trace != null) {
      trace.add("the replicas have different rows: comparing all their rows");
    }
  }

  public void repairs(NodeInfo replica, byte[] missing) {
    if (trace != null) {
      trace.add(
          "read repair: sending " + replica.internode() + " " + missing.length + " missing bytes");
    }
  }

  public void repaired() {
    if (trace != null) {
      trace.add("read repair has ended");
    }
  }

  @Override
  public void read(int sstables, int deletedRows) {
    if (trace != null) {
      trace.add(
          "this node searched "
              + count(sstables, "SSTable")
              + ", found "
              + count(deletedRows, "deleted row"));
    }
  }

  // ---- writes

  public void asksToStore(NodeInfo replica, int bytes) {
    if (trace != null) {
      trace.add("asking " + replica.internode() + " to store " + bytes + " bytes");
    }
  }

  public void stored(NodeInfo replica) {
    if (trace != null) {
      trace.add(replica.internode() + " has stored the write");
    }
  }

  public void keepsHint(NodeInfo replica) {
    if (trace != null) {
      trace.add("keeping a hint for " + replica.internode());
    }
  }

  public void logsBatch() {
    if (trace != null) {
      trace.add("storing the batch in the batch logs of two nodes");
    }
  }

  public void loggedBatch(int mutations) {
    if (trace != null) {
      trace.add("the batch is logged: writing " + count(mutations, "partition"));
    }
  }

  public void asksLeader(NodeInfo leader) {
    if (trace != null) {
      trace.add("asking " + leader.internode() + " to add to the counters");
    }
  }

  public void asksProposer(NodeInfo proposer) {
    if (trace != null) {
      trace.add("asking " + proposer.internode() + " to propose the statement (Paxos)");
    }
  }

  public void locksPartitions(int partitions, int attempt) {
    if (trace != null) {
      trace.add("locking and reading " + count(partitions, "partition") + ", attempt " + attempt);
    }
  }

  public void validates() {
    if (trace != null) {
      trace.add("nothing changes: validating the locks and the rows");
    }
  }

  public void stages() {
    if (trace != null) {
      trace.add("storing the changes as intents (Paxos)");
    }
  }

  public void committed() {
    if (trace != null) {
      trace.add("each partition has its intent: the transaction is committed");
    }
  }

  // ---- both

  public void refused(NodeInfo replica, String why) {
    if (trace != null) {
      trace.add(replica.internode() + " has refused: " + why);
    }
  }

  public void isSilent(NodeInfo replica) {
    if (trace != null) {
      trace.add("no answer from " + replica.internode() + " in time");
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
