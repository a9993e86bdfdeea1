package io.quorate.coordinator.read;

import io.quorate.coordinator.internode.EarlyAnswer;
import io.quorate.coordinator.quorum.CausalRequest;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.DigestRequest;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.replica.RowsRequest;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One read of one partition. {@link ReadProgress} decides when each of these steps is taken:
 *
 * <ol>
 *   <li>{@link #ask}: one replica returns its rows. The others that the level needs return only a
 *       {@link Digest}, which is a hash of their rows.
 *   <li>{@link #merge}: if the digests are equal, the rows are the result. Otherwise all are asked
 *       for their rows, and the newest version of each cell is the result.
 *   <li>{@link #repair}: each replica gets the part of the result that it lacks, unless the table
 *       has {@code read_repair = 'NONE'}.
 *   <li>{@link #succeed}: the client gets the result when a quorum has it.
 * </ol>
 *
 * <p>Owned by the calling shard.
 */
public final class ReadCoordination extends ReadRound<ReadResult> implements ReadProgress.Steps {
  private final PartitionRead read;
  private final RequestQuorum quorum;
  private final RowsRequest request;
  private final ReadProgress progress;
  private final List<Rows> rows = new ArrayList<>(1);
  private final List<Hash> digests = new ArrayList<>(0);

  /** The read that has already begun on this node; null if there is none. */
  private final @Nullable EarlyAnswer<ReadResult> own;

  private boolean hasMismatch;

  /** Null before the merge, and if all answers are equal. */
  private @Nullable Reconciliation merged;

  private record Rows(NodeInfo replica, ReadResult result) {}

  private record Hash(NodeInfo replica, Digest digest) {}

  private ReadCoordination(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      @Nullable EarlyAnswer<ReadResult> own,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    super(replicas, quorum.epoch(), false, context, answer);
    this.read = read;
    this.quorum = quorum;
    this.own = own;
    AwaitedUpdates updates = quorum.awaitedUpdates(context.deadlineNanos() - replicas.nowNanos());
    if (context.session() != null) {
      updates = updates.or(AwaitedUpdates.SYNC); // a causal context relies on what it has read
    }
    this.request = new RowsRequest(trace.command(read), updates);
    this.progress = progress(read.table(), quorum, this);
  }

  /**
   * Starts a read at a level that is not serial. If this node alone is enough, it answers at once.
   */
  public static void start(
      Replicas replicas,
      PartitionRead read,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    CausalSession session = context.session();
    TableMetadata table = read.table();
    long token = read.token();
    ConsistencyLevel level = context.level();
    // Usually the own answer comes at once, and is enough. Otherwise a coordination takes over.
    EarlyAnswer<ReadResult> own =
        session == null && RequestQuorum.isOfReader(replicas, table, token, level)
            ? new EarlyAnswer<>()
            : null;
    if (own != null) {
      CoordinationTrace trace = CoordinationTrace.of(context);
      trace.add("this node alone can answer: reading its rows");
      AwaitedUpdates updates =
          RequestQuorum.awaitedUpdates(replicas.ring().metadata(), table.keyspace(), token, level);
      replicas.local().read(trace.command(read), updates, own);
      ReadResult result = own.result();
      if (result != null) {
        answer.succeeded(result);
        return;
      }
    }
    Replanning.startRead(
        replicas,
        table,
        context.deadlineNanos(),
        answer,
        (metadata, planned) -> {
          if (session == null) {
            RequestQuorum quorum =
                RequestQuorum.ofRead(
                    metadata, table.keyspace(), token, level, replicas.localDatacenter());
            start(replicas, read, quorum, own, context, planned);
          } else {
            CausalRequest client = new CausalRequest(replicas, session);
            RequestQuorum quorum = client.ofRead(metadata, table, token, level);
            start(replicas, read, quorum, context, client.noting(table, token, quorum, planned));
          }
        });
  }

  /** Starts a read with a quorum that the caller has planned. */
  public static void start(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    start(replicas, read, quorum, null, context, answer);
  }

  private static void start(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      @Nullable EarlyAnswer<ReadResult> own,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    Optional<RequestFailure> unavailable = replicas.unavailable(quorum);
    if (unavailable.isPresent()) {
      answer.failed(unavailable.get());
    } else {
      new ReadCoordination(replicas, read, quorum, own, context, answer).begin();
    }
  }

  private void begin() {
    begin(List.of(progress));
    // A slow replica is avoided. So it needs a request now and then, to show that it has recovered.
    NodeInfo slow =
        replicas.internode().slowReplicas().nextToMeasure(progress.spare(), replicas.nowNanos());
    if (slow != null) {
      send(slow, new DigestRequest(request), List.of(), digest -> {});
    }
  }

  @Override
  public void ask(NodeInfo replica) {
    boolean isLocal = replicas.isLocal(replica); // its rows cost no more than their digest
    if (!needsRows() && !hasMismatch && !isLocal) {
      send(replica, new DigestRequest(request), digest -> addDigest(replica, digest));
    } else if (isLocal && own != null && !own.isTakenOver()) {
      own.takeOver(expect(replica, result -> addRows(replica, result)));
    } else {
      send(replica, request, result -> addRows(replica, result));
    }
  }

  private void addRows(NodeInfo replica, ReadResult result) {
    if (result.sizeBytes() < LocalReplica.LARGE_BYTES || hold(result.sizeBytes())) {
      rows.add(new Rows(replica, result));
    }
  }

  private void addDigest(NodeInfo replica, Digest digest) {
    if (!hasMismatch) {
      digests.add(new Hash(replica, digest));
    } else {
      progress.askAgain(replica);
    }
  }

  @Override
  public boolean hasRows() {
    return !rows.isEmpty();
  }

  @Override
  public boolean merge() {
    if (!hasMismatch && !areAnswersEqual()) {
      hasMismatch = true;
      replicas.countMismatch();
      trace.add("the replicas have different rows: comparing all their rows");
      digests.forEach(each -> progress.askAgain(each.replica));
      return false;
    }
    trace.reached(quorum);
    if (hasMismatch) {
      merged = Reconciliation.of(rows.stream().map(Rows::result).toList(), read.limits());
    }
    return true;
  }

  private boolean areAnswersEqual() {
    if (rows.isEmpty() || rows.size() + digests.size() == 1) {
      return hasRows();
    }
    Digest first = Digest.of(rows.getFirst().result);
    boolean areEqual = true;
    for (int i = 0; i < digests.size(); i++) {
      areEqual &= first.equals(digests.get(i).digest);
    }
    for (int i = 1; i < rows.size(); i++) {
      areEqual &= first.equals(Digest.of(rows.get(i).result));
    }
    return areEqual;
  }

  @Override
  public boolean repair(NodeInfo replica) {
    if (merged == null || (!read.table().options().repairsOnRead() && !quorum.isCausal())) {
      return false;
    }
    Repair repair = new Repair(replica, WriteClass.URGENT);
    for (Rows each : rows) {
      if (each.replica.equals(replica)) {
        repair.send(read, merged.missingIn(each.result.fragment()));
      }
    }
    return repair.isNeeded();
  }

  @Override
  public void succeed() {
    complete(merged == null ? rows.getFirst().result : merged.result());
  }
}
