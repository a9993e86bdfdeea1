package io.quorate.coordinator.read;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.ReplicaResponse;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.IndexRequest;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the candidates for one condition in the indexes of the replicas. The range is split into
 * pieces that have the same replicas, and each piece needs as many answers as the level says. A
 * node gets one request for all pieces, so a search of a small ring takes one round trip.
 *
 * <p>In a large ring, the first round trip covers 256 pieces: a common value needs no more, and
 * most nodes are not asked. The number of candidates shows how many pieces the next round trip has
 * to cover. So the search for a rare value takes two round trips with 256 nodes of 16 tokens, and
 * five with 1,000.
 *
 * <p>The result is the union of the answers. A replica may have missed the write that made a row
 * match. With R + W > N, another replica that was asked has it.
 *
 * <p>Owned by the calling shard.
 */
final class IndexLookup extends TimeoutWheel.Entry {
  private static final int FIRST_PIECES = 256;

  /** Limits the memory of a round trip, and the time for which its planning takes the shard. */
  private static final int MAX_PIECES = 4_096;

  /** The candidates that are kept, as a multiple of those that one node may send. */
  private static final int KEPT_ANSWERS = 4;

  private final Replicas replicas;
  private final CoordinationTrace trace;
  private final ClusterMetadata metadata;
  private final Search search;
  private final ConsistencyLevel level;
  private final long deadlineNanos;
  private final long timeoutNanos;
  private final Answer<Candidates, RequestFailure> answer;
  private final List<Piece> pieces = new ArrayList<>();
  private final NavigableSet<RangePosition> found = new TreeSet<>();

  /** The search of this round trip. */
  private IndexCommand command;

  /** The position at which a further round trip can begin; null if there can be none. */
  private @Nullable RangePosition rest;

  /** The number of pieces of the earlier round trips. */
  private int earlierPieces;

  /** The number of first pieces that are known to have enough answers. */
  private int completePieces;

  /** The position up to which all answers are complete; null for the end of the range. */
  private @Nullable RangePosition reached;

  private final TimeoutWheel.Entry speculation =
      new TimeoutWheel.Entry() {
        @Override
        public void timedOut() {
          areSlow = true;
          ask();
        }
      };
  private boolean areSlow;
  private int refusals;
  private boolean done;

  /**
   * The search of all round trips.
   *
   * @param wanted the number of candidates after which no further round trip begins
   */
  record Search(String keyspace, IndexCommand command, int wanted, RequestContext context) {}

  /**
   * Tokens with the same replicas.
   *
   * @param spare live replicas that were not asked for this piece, by preference
   * @param asked replicas that were asked and have not refused
   */
  private record Piece(
      TokenRange tokens,
      RequestQuorum quorum,
      List<NodeInfo> spare,
      List<NodeInfo> asked,
      List<NodeInfo> answered) {}

  /** The request to one node, and the pieces for which its answer counts. */
  private record Request(NodeInfo node, List<Piece> pieces) {}

  private IndexLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      Search search,
      Answer<Candidates, RequestFailure> answer) {
    RequestContext context = search.context;
    this.replicas = replicas;
    this.metadata = metadata;
    this.search = search;
    this.command = search.command;
    this.level = context.level();
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    this.timeoutNanos = deadlineNanos - replicas.nowNanos();
    this.answer = answer;
  }

  static void start(Replicas replicas, Search search, Answer<Candidates, RequestFailure> answer) {
    Replanning.start(
        replicas,
        search.context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new IndexLookup(replicas, metadata, search, planned).start(FIRST_PIECES));
  }

  private void start(int mostPieces) {
    Optional<RequestFailure> unavailable = split(search.keyspace, mostPieces);
    if (pieces.isEmpty()) {
      answer.failed(unavailable.orElseThrow());
    } else {
      begin();
    }
  }

  /**
   * Splits the range into pieces. Stops at a piece with too few live replicas, since the client may
   * want no rows from there on.
   *
   * @return the failure for that piece
   */
  private Optional<RequestFailure> split(String keyspace, int mostPieces) {
    long first = command.from().token();
    while (true) {
      RequestQuorum quorum =
          RequestQuorum.ofRead(metadata, keyspace, first, level, replicas.localDatacenter());
      Optional<RequestFailure> unavailable = quorum.unavailable(replicas::isAlive);
      if (unavailable.isPresent() || pieces.size() == mostPieces) {
        reached = RangePosition.startOf(first);
        rest = unavailable.isPresent() ? null : reached;
        command = command.within(command.from(), first - 1, command.limit());
        return unavailable;
      }
      long last =
          RangeCoordination.lastWithSameReplicas(metadata, keyspace, first, command.lastToken());
      List<NodeInfo> spare = ReplicaOrder.forRead(replicas, quorum);
      pieces.add(
          new Piece(
              new TokenRange(first, last), quorum, spare, new ArrayList<>(), new ArrayList<>()));
      if (last == command.lastToken()) {
        return unavailable;
      }
      first = last + 1;
    }
  }

  private void begin() {
    TimeoutWheel timeouts = replicas.internode().timeouts();
    timeouts.enter(this, deadlineNanos);
    ask();
    if (!done && pieces.stream().anyMatch(piece -> !piece.spare.isEmpty())) {
      long overdueNanos = 4 * replicas.overdueAfterNanos(Replicas.MIN_OVERDUE_NANOS);
      timeouts.enter(speculation, replicas.nowNanos() + overdueNanos);
    }
  }

  /** Asks further replicas until each piece can reach the level by those that should answer. */
  private void ask() {
    Map<UUID, Request> requests = new LinkedHashMap<>();
    for (Piece piece : pieces) {
      List<NodeInfo> counted = new ArrayList<>(areSlow ? piece.answered : piece.asked);
      for (NodeInfo next = piece.quorum.next(counted, piece.spare);
          next != null;
          next = piece.quorum.next(counted, piece.spare)) {
        counted.add(next);
        piece.asked.add(next);
        requestTo(next, requests).pieces.add(piece);
      }
    }
    for (Request request : requests.values()) {
      if (!done) {
        send(request);
      }
    }
  }

  private static Request requestTo(NodeInfo node, Map<UUID, Request> requests) {
    return requests.computeIfAbsent(node.hostId(), hostId -> new Request(node, new ArrayList<>()));
  }

  private void send(Request request) {
    NodeInfo node = request.node;
    List<TokenRange> tokens = request.pieces.stream().map(Piece::tokens).toList();
    // The node also searches the tokens between its pieces. Further candidates do no harm.
    long first = tokens.getFirst().first();
    RangePosition from =
        first == command.from().token() ? command.from() : RangePosition.startOf(first);
    IndexRequest ofNode =
        new IndexRequest(
            command.within(from, tokens.getLast().last(), command.limit()),
            tokens,
            request.pieces.stream()
                .map(piece -> piece.quorum.awaitedUpdates(timeoutNanos))
                .reduce(AwaitedUpdates.NONE, AwaitedUpdates::or));
    Answer<Candidates, ReplicaRefusal> taker =
        Answer.of(
            candidates -> addAnswer(request, candidates),
            refusal -> handleRefusal(request, refusal.why()));
    trace.asksIndex(node, ofNode.command());
    if (!replicas.isLocal(node)) {
      Internode internode = replicas.internode();
      ByteBuf message =
          internode.request(
              node.internode(),
              Verb.SEARCH_INDEX,
              256,
              new ReplicaResponse<>(node, trace, IndexRequest::readCandidates, taker),
              deadlineNanos,
              metadata.epoch());
      ofNode.write(message);
      internode.send(node.internode(), message);
    } else if (replicas.isStale(metadata.epoch())) {
      taker.failed(Replicas.STALE);
    } else {
      replicas.local().search(ofNode, taker);
    }
  }

  private void addAnswer(Request request, Candidates candidates) {
    trace.sentCandidates(request.node, candidates);
    if (done) {
      return;
    }
    found.addAll(candidates.positions());
    endAt(candidates.reached());
    while (found.size() > KEPT_ANSWERS * command.limit()) {
      found.pollLast();
      endAt(found.last());
    }
    request.pieces.forEach(piece -> piece.answered.add(request.node));
    if (firstOpen() == null) {
      finish();
      Candidates all = new Candidates(List.of(), reached);
      found.removeIf(position -> !all.covers(position));
      if (rest != null && found.size() < search.wanted) {
        searchOn(rest);
      } else {
        answer.succeeded(new Candidates(List.copyOf(found), reached));
      }
    }
  }

  /** Records that candidates after a position may be missing. */
  private void endAt(@Nullable RangePosition end) {
    if (end != null && (reached == null || end.compareTo(reached) < 0)) {
      reached = end;
      rest = null;
    }
  }

  /** Begins a round trip that probably finds twice the number of missing candidates. */
  private void searchOn(RangePosition from) {
    IndexLookup next = new IndexLookup(replicas, metadata, search, answer);
    next.command = command.within(from, search.command.lastToken(), command.limit());
    next.found.addAll(found);
    next.earlierPieces = earlierPieces + pieces.size();
    long needed =
        found.isEmpty()
            ? MAX_PIECES
            : 2L * (search.wanted - found.size()) * next.earlierPieces / found.size();
    next.start(Math.clamp(needed, FIRST_PIECES, MAX_PIECES));
  }

  /** Returns the first piece that needs more answers; null if there is none. */
  private @Nullable Piece firstOpen() {
    for (; completePieces < pieces.size(); completePieces++) {
      Piece piece = pieces.get(completePieces);
      if (!piece.quorum.isReachedBy(piece.answered)) {
        return reached == null || piece.tokens.first() <= reached.token() ? piece : null;
      }
    }
    return null;
  }

  private void handleRefusal(Request request, String why) {
    trace.refused(request.node, why);
    refusals++;
    request.pieces.forEach(piece -> piece.asked.remove(request.node));
    ask();
    for (Piece piece : request.pieces) {
      if (!done && !piece.quorum.isReachedBy(piece.asked)) {
        finish();
        int received = piece.answered.size();
        answer.failed(
            RequestFailure.readFailure(
                level, received, piece.quorum.required(), refusals, received > 0, why));
      }
    }
  }

  @Override
  public void timedOut() {
    Piece open = firstOpen();
    Piece late = open == null ? pieces.getFirst() : open;
    finish();
    answer.failed(
        RequestFailure.readTimeout(level, late.answered.size(), late.quorum.required(), false));
  }

  private void finish() {
    done = true;
    leaveWheel();
    speculation.leaveWheel();
  }
}
