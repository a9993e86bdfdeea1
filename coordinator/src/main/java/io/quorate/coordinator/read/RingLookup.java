package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.ReplicaRequest;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * One round trip of a search in a range of tokens. The tokens are split into <em>subranges</em>
 * that have the same replicas, and each subrange has its own {@link ReadProgress}. A node gets one
 * request for all its subranges.
 *
 * <p>A lookup repairs nothing. Its caller reads each doubtful row by its key, which repairs it.
 *
 * <p>A subclass creates the requests and merges the answers. Owned by the calling shard.
 *
 * @param <A> the answer of one node
 * @param <R> the result of the lookup
 */
abstract class RingLookup<A, R> extends ReadRound<R> {
  final ClusterMetadata metadata;

  /** The subranges in the order of their tokens. */
  final List<Subrange> subranges = new ArrayList<>();

  private final long timeoutNanos;

  /** The requests that the subranges want, by node. */
  private final LinkedHashMap<UUID, NodeRequest> unsent = new LinkedHashMap<>();

  /** The number of first subranges that have enough answers. */
  private int completeSubranges;

  /** Tokens with the same replicas. */
  final class Subrange implements ReadProgress.Steps {
    final TokenRange tokens;
    private final RequestQuorum quorum;
    private final ReadProgress progress;
    int answers;

    Subrange(TableMetadata table, TokenRange tokens, RequestQuorum quorum) {
      this.tokens = tokens;
      this.quorum = quorum;
      this.progress = progress(table, quorum, this);
    }

    @Override
    public void ask(NodeInfo replica) {
      unsent.computeIfAbsent(replica.hostId(), _ -> new NodeRequest(replica)).asked.add(this);
    }

    @Override
    public boolean hasRows() {
      return answers > 0;
    }

    @Override
    public boolean merge() {
      return true; // each answer was added when it arrived
    }

    @Override
    public boolean repair(NodeInfo replica) {
      return false;
    }

    @Override
    public void succeed() {
      while (completeSubranges < subranges.size()
          && subranges.get(completeSubranges).progress.isEnded()) {
        completeSubranges++;
      }
    }

    @Override
    public void fail(RequestFailure failure) {
      RingLookup.this.fail(failure);
    }
  }

  /** The request to one node, and the subranges for which its answer counts. */
  private final class NodeRequest {
    private final NodeInfo node;
    private final List<Subrange> asked = new ArrayList<>();

    NodeRequest(NodeInfo node) {
      this.node = node;
    }

    void start() {
      AwaitedUpdates updates = AwaitedUpdates.NONE;
      for (Subrange subrange : asked) {
        updates = updates.or(subrange.quorum.awaitedUpdates(timeoutNanos));
      }
      asked.sort(Comparator.comparingLong(subrange -> subrange.tokens.first()));
      List<TokenRange> tokens = asked.stream().map(subrange -> subrange.tokens).toList();
      send(node, request(tokens, updates), progressOf(asked), this::take);
    }

    private void take(A ofNode) {
      asked.forEach(subrange -> subrange.answers++);
      addAnswer(ofNode);
    }
  }

  RingLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      RequestContext context,
      Callback<R, RequestFailure> answer) {
    super(replicas, metadata.epoch(), true, context, answer);
    this.metadata = metadata;
    this.timeoutNanos = Math.max(0, context.deadlineNanos() - replicas.nowNanos());
  }

  abstract ReplicaRequest<A> request(List<TokenRange> tokens, AwaitedUpdates updates);

  /** Takes the answer of a node. */
  abstract void addAnswer(A ofNode);

  /** Returns whether the result depends on the tokens from one on. */
  boolean needs(long firstToken) {
    return true;
  }

  /** Ends the lookup, when all needed subranges have enough answers. */
  abstract void conclude();

  /**
   * Splits tokens into at most {@code mostSubranges} subranges. Stops before a subrange with too
   * few live replicas, and returns the failure for it.
   */
  final Optional<RequestFailure> split(TableMetadata table, TokenRange tokens, int mostSubranges) {
    String keyspace = table.keyspace();
    for (TokenRange range :
        tokens.split(
            first -> metadata.placement().lastWithSameReplicas(keyspace, first, tokens.last()))) {
      long first = range.first();
      RequestQuorum quorum =
          RequestQuorum.ofRead(
              metadata, keyspace, first, context.level(), replicas.localDatacenter());
      Optional<RequestFailure> unavailable = replicas.unavailable(quorum);
      if (unavailable.isPresent() || subranges.size() == mostSubranges) {
        return unavailable;
      }
      subranges.add(new Subrange(table, range, quorum));
    }
    return Optional.empty();
  }

  /** Returns the last token of the subranges. */
  final long lastToken() {
    return subranges.getLast().tokens.last();
  }

  /** Sends the requests for the subranges, of which there is at least one. */
  final void begin() {
    begin(progressOf(subranges));
  }

  private List<ReadProgress> progressOf(List<Subrange> some) {
    return some.stream().map(subrange -> subrange.progress).toList();
  }

  @Override
  final void afterSteps() {
    if (completeSubranges == subranges.size()
        || !needs(subranges.get(completeSubranges).tokens.first())) {
      conclude();
    }
    while (!unsent.isEmpty()) {
      unsent.pollFirstEntry().getValue().start();
    }
  }
}
