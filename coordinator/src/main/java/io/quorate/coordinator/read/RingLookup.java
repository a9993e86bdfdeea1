package io.quorate.coordinator.read;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.MalformedPayload;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One round trip to enough replicas of a range of tokens, for a scan or a search. The tokens are
 * split into <em>pieces</em> that have the same replicas, and each piece needs as many answers as
 * the level says. A node gets one request for all its pieces.
 *
 * <p>The rules are those of {@link ReadCoordination}. If a replica refuses, another one is asked at
 * once. If a replica is late, another one is asked too, and the first answers count. The new
 * replica may be late in its turn, and is then replaced as well.
 *
 * <p>A subclass writes the requests and merges the answers. Owned by the calling shard.
 *
 * @param <A> the answer of one node
 * @param <R> the result of the lookup
 */
abstract class RingLookup<A, R> extends TimeoutWheel.Entry {
  final Replicas replicas;
  final ClusterMetadata metadata;
  final RequestContext context;
  final CoordinationTrace trace;
  final Callback<R, RequestFailure> answer;

  /** The pieces in the order of their tokens. */
  final List<Piece> pieces = new ArrayList<>();

  private final long timeoutNanos;

  /** The number of first pieces that are known to have enough answers. */
  private int completePieces;

  private boolean hasLateReplicas;
  private int refusals;
  private boolean isDone;

  private final TimeoutWheel.Entry speculation =
      new TimeoutWheel.Entry() {
        @Override
        public void timedOut() {
          replaceLate();
        }
      };

  /**
   * Tokens with the same replicas.
   *
   * @param spare live replicas that were not asked for this piece, by preference
   * @param asked replicas that were asked and have not refused
   * @param awaited asked replicas that have not answered, and are not late
   * @param answered in the order of their answers
   */
  record Piece(
      TokenRange tokens,
      RequestQuorum quorum,
      List<NodeInfo> spare,
      List<NodeInfo> asked,
      List<NodeInfo> awaited,
      List<NodeInfo> answered) {}

  /** The request to one node, and the pieces for which its answer counts. */
  record NodeRequest(NodeInfo node, List<Piece> pieces) {
    List<TokenRange> tokens() {
      return pieces.stream().map(Piece::tokens).toList();
    }

    void countAnswer() {
      for (Piece piece : pieces) {
        piece.awaited.remove(node);
        piece.answered.add(node);
      }
    }
  }

  RingLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      RequestContext context,
      Callback<R, RequestFailure> answer) {
    this.replicas = replicas;
    this.metadata = metadata;
    this.context = context;
    this.trace = CoordinationTrace.of(context);
    this.timeoutNanos = Math.max(0, context.deadlineNanos() - replicas.nowNanos());
    this.answer = answer;
  }

  /** Writes a request, and passes it to {@link #deliver}. */
  abstract void send(NodeRequest request, AwaitedUpdates updates);

  /** Takes the answer of a node, which may arrive after the end. */
  abstract void addAnswer(NodeRequest request, A ofNode);

  /**
   * Splits tokens into at most {@code mostPieces} pieces. Stops before a piece with too few live
   * replicas, and returns the failure for it.
   */
  final Optional<RequestFailure> split(String keyspace, TokenRange tokens, int mostPieces) {
    for (TokenRange range :
        tokens.split(first -> metadata.lastWithSameReplicas(keyspace, first, tokens.last()))) {
      long first = range.first();
      RequestQuorum quorum =
          RequestQuorum.ofRead(
              metadata, keyspace, first, context.level(), replicas.localDatacenter());
      Optional<RequestFailure> unavailable = quorum.unavailable(replicas::isAlive);
      if (unavailable.isPresent() || pieces.size() == mostPieces) {
        return unavailable;
      }
      addPiece(range, quorum);
    }
    return Optional.empty();
  }

  /** Adds the next piece, which has enough live replicas. */
  final void addPiece(TokenRange tokens, RequestQuorum quorum) {
    List<NodeInfo> spare = ReplicaOrder.forRead(replicas, quorum);
    pieces.add(
        new Piece(tokens, quorum, spare, new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
  }

  /** Returns the last token of the pieces. */
  final long lastToken() {
    return pieces.getLast().tokens.last();
  }

  /** Sends the requests for the pieces, of which there is at least one. */
  final void begin() {
    replicas.internode().timeouts().enter(this, context.deadlineNanos());
    ask();
  }

  /** Asks further replicas until each piece can reach the level by those that should answer. */
  private void ask() {
    Map<UUID, NodeRequest> requests = new LinkedHashMap<>();
    for (Piece piece : pieces) {
      List<NodeInfo> counted = new ArrayList<>(piece.answered);
      counted.addAll(piece.awaited);
      for (NodeInfo next; (next = piece.quorum.next(counted, piece.spare)) != null; ) {
        NodeInfo node = next;
        counted.add(node);
        piece.asked.add(node);
        piece.awaited.add(node);
        requests
            .computeIfAbsent(node.hostId(), hostId -> new NodeRequest(node, new ArrayList<>()))
            .pieces
            .add(piece);
      }
    }
    if (!requests.isEmpty()) {
      awaitAnswers();
    }
    for (NodeRequest request : requests.values()) {
      AwaitedUpdates updates = AwaitedUpdates.NONE;
      for (Piece piece : request.pieces) {
        updates = updates.or(piece.quorum.awaitedUpdates(timeoutNanos));
      }
      if (!isDone) {
        send(request, updates);
      }
    }
  }

  /** Begins the wait again, so that every replica has the same time to answer. */
  private void awaitAnswers() {
    speculation.leaveWheel();
    if (pieces.stream().anyMatch(piece -> !piece.spare.isEmpty())) {
      long overdueNanos = replicas.nowNanos() + replicas.bulkOverdueAfterNanos(awaited());
      replicas.internode().timeouts().enter(speculation, overdueNanos);
    }
  }

  private List<NodeInfo> awaited() {
    return pieces.stream().flatMap(piece -> piece.awaited.stream()).toList();
  }

  private void replaceLate() {
    hasLateReplicas = true;
    awaited().stream().distinct().forEach(trace::isLate);
    pieces.forEach(piece -> piece.awaited.clear());
    ask();
  }

  /** Returns whether a replica has refused or was late. */
  final boolean isReplacing() {
    return hasLateReplicas || refusals > 0;
  }

  /**
   * Sends a request to its node.
   *
   * @param writer writes it for another node
   * @param locally executes it on this node
   */
  final void deliver(
      NodeRequest request,
      Verb verb,
      UUID table,
      Consumer<ByteBuf> writer,
      Internode.Decoder<A> decoder,
      Consumer<Callback<A, ReplicaRefusal>> locally) {
    NodeInfo node = request.node;
    if (!replicas.isLocal(node)) {
      Internode internode = replicas.internode();
      ByteBuf message =
          internode.request(
              node.internode(),
              verb,
              256,
              new Response(request, decoder).about(table),
              context.deadlineNanos(),
              metadata.epoch());
      writer.accept(message);
      internode.send(node.internode(), message);
    } else if (replicas.isStale(metadata.epoch())) {
      handleRefusal(request, Replicas.STALE.why());
    } else {
      locally.accept(
          Callback.of(
              ofNode -> addAnswer(request, ofNode),
              refusal -> handleRefusal(request, refusal.why())));
    }
  }

  /** Receives the response of another node. */
  private final class Response extends Internode.Pending {
    private final NodeRequest request;
    private final Internode.Decoder<A> decoder;

    Response(NodeRequest request, Internode.Decoder<A> decoder) {
      this.request = request;
      this.decoder = decoder;
    }

    @Override
    public void responded(Status status, ByteBuf payload) throws MalformedPayload {
      if (status == Status.OK) {
        addAnswer(request, Internode.decode(payload, decoder));
      } else {
        handleRefusal(request, Internode.text(payload));
      }
    }

    @Override
    public void expired() {
      // The round trip has the same deadline, and handles it.
      trace.isSilent(request.node);
    }
  }

  /** Returns the first piece that needs more answers; null if there is none. */
  final @Nullable Piece firstOpen() {
    for (; completePieces < pieces.size(); completePieces++) {
      Piece piece = pieces.get(completePieces);
      if (!piece.quorum.isReachedBy(piece.answered)) {
        return piece;
      }
    }
    return null;
  }

  /** Replaces a node that has refused. If it had answered before, that answer no longer counts. */
  final void handleRefusal(NodeRequest request, String why) {
    trace.refused(request.node, why);
    if (isDone) {
      return;
    }
    refusals++;
    for (Piece piece : request.pieces) {
      piece.asked.remove(request.node);
      piece.awaited.remove(request.node);
      piece.answered.remove(request.node);
    }
    completePieces = 0;
    ask();
    for (Piece piece : request.pieces) {
      if (!piece.quorum.isReachedBy(piece.asked)) {
        failAt(piece, why);
      }
    }
    if (!isDone) {
      replicas.whenStale(
          metadata.epoch(), context.deadlineNanos(), () -> failAt(request.pieces.getFirst(), why));
    }
  }

  private void failAt(Piece piece, String why) {
    if (!isDone) {
      int received = piece.answered.size();
      fail(
          RequestFailure.readFailure(
              context.level(), received, piece.quorum.required(), refusals, received > 0, why));
    }
  }

  @Override
  public final void timedOut() {
    Piece open = firstOpen();
    int required = (open == null ? pieces.getFirst() : open).quorum.required();
    // If enough replicas have answered, a repair is late. Cassandra reports one answer too few.
    int received = open == null ? required - 1 : open.answered.size();
    fail(
        RequestFailure.readTimeout(
            context.level(), received, required, open == null || received > 0));
  }

  final boolean isDone() {
    return isDone;
  }

  final void fail(RequestFailure failure) {
    finish();
    answer.failed(failure);
  }

  /** Ends the round trip. Called once, before the result is given. */
  void finish() {
    isDone = true;
    leaveWheel();
    speculation.leaveWheel();
  }
}
