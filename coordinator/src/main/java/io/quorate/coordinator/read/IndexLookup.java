package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.IndexRequest;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the candidates for one condition in the indexes of the replicas. A search of a small ring
 * takes one round trip.
 *
 * <p>In a large ring, the first round trip covers 256 subranges: a common value needs no more, and
 * most nodes are not asked. The number of candidates shows how many subranges the next round trip
 * has to cover. So the search for a rare value takes two round trips with 256 nodes of 16 tokens,
 * and five with 1,000.
 *
 * <p>The result is the union of the answers. A replica may have missed the write that made a row
 * match. With R + W > N, another replica that was asked has it.
 *
 * <p>Owned by the calling shard.
 */
final class IndexLookup extends RingLookup<Candidates, Candidates> {
  private static final int FIRST_SUBRANGES = 256;

  /** Limits the memory of a round trip, and the time for which its planning takes the shard. */
  private static final int MAX_SUBRANGES = 4_096;

  /** The candidates that are kept, as a multiple of those that one node may send. */
  private static final int KEPT_ANSWERS = 4;

  private final Search search;
  private final NavigableSet<RangePosition> found = new TreeSet<>();

  /** The search of this round trip. */
  private IndexCommand command;

  /** The position at which a further round trip can begin; null if there can be none. */
  private @Nullable RangePosition rest;

  /** The number of subranges of the earlier round trips. */
  private int earlierSubranges;

  /** The position up to which all answers are complete; null for the end of the range. */
  private @Nullable RangePosition reached;

  /**
   * The search of all round trips.
   *
   * @param wanted the number of candidates after which no further round trip begins
   */
  record Search(TableMetadata table, IndexCommand command, int wanted, RequestContext context) {}

  private IndexLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      Search search,
      Callback<Candidates, RequestFailure> answer) {
    super(replicas, metadata, search.context, answer);
    this.search = search;
    this.command = search.command;
  }

  static void start(Replicas replicas, Search search, Callback<Candidates, RequestFailure> answer) {
    Replanning.startRead(
        replicas,
        search.table,
        search.context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new IndexLookup(replicas, metadata, search, planned).start(FIRST_SUBRANGES));
  }

  /**
   * Ends before a subrange with too few live replicas. The client may want no rows from there on.
   */
  private void start(int mostSubranges) {
    TokenRange tokens = new TokenRange(command.from().token(), command.lastToken());
    Optional<RequestFailure> unavailable = split(search.table, tokens, mostSubranges);
    if (subranges.isEmpty()) {
      answer.failed(unavailable.orElseThrow());
      return;
    }
    if (lastToken() < tokens.last()) {
      reached = RangePosition.startOf(lastToken() + 1);
      rest = unavailable.isPresent() ? null : reached;
      command = command.within(command.from(), lastToken(), command.limit());
    }
    begin();
  }

  @Override
  IndexRequest request(List<TokenRange> tokens, AwaitedUpdates updates) {
    // The node also searches the tokens between its subranges. Further candidates do no harm.
    long first = tokens.getFirst().first();
    RangePosition from =
        first == command.from().token() ? command.from() : RangePosition.startOf(first);
    IndexCommand ofNode = command.within(from, tokens.getLast().last(), command.limit());
    return new IndexRequest(ofNode, tokens, updates);
  }

  @Override
  void addAnswer(Candidates candidates) {
    found.addAll(candidates.positions());
    endAt(candidates.reached());
    while (found.size() > KEPT_ANSWERS * command.limit()) {
      found.pollLast();
      endAt(found.last());
    }
  }

  @Override
  boolean needs(long firstToken) {
    return reached == null || firstToken <= reached.token();
  }

  @Override
  void conclude() {
    Candidates all = new Candidates(List.of(), reached);
    found.removeIf(position -> !all.covers(position));
    if (rest != null && found.size() < search.wanted) {
      finish();
      searchOn(rest);
    } else {
      complete(new Candidates(List.copyOf(found), reached));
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
    next.earlierSubranges = earlierSubranges + subranges.size();
    long needed =
        found.isEmpty()
            ? MAX_SUBRANGES
            : 2L * (search.wanted - found.size()) * next.earlierSubranges / found.size();
    next.start(Math.clamp(needed, FIRST_SUBRANGES, MAX_SUBRANGES));
  }
}
