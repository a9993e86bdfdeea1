package io.quorate.node.ownership;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.Receivers.Fetch;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.node.core.NodeCore;
import io.quorate.node.ownership.Streaming.Subrange;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fetches of this node for one change of ownership. If several nodes of a data centre need a
 * range from the same nodes of another one, only one of them fetches it from there. The others copy
 * it from that <em>neighbour</em>. Example: D, E and F become replicas beside the distant A, B and
 * C.
 *
 * <pre>
 *   1. D fetches all registers, and the rows of its share, from A and B. So do E and F
 *   2. If other ranges have registers, D fetches their rows from A and B too
 *   3. D asks E and F each second, until they have their shares on disk
 *   4. D copies the remaining rows from E and F
 * </pre>
 *
 * <p>The first step waits for no neighbour, so the nodes cannot wait in a cycle. The leader does
 * not know that this node depends on a neighbour, so it never leaves out one that has finished and
 * then died. This node therefore falls back to the sources by itself.
 *
 * <p>Rows must be at least as new as their registers (see {@link Streaming}), so both come from the
 * same nodes. The registers of a neighbour may have updates that the sources have not applied, and
 * the neighbour may die before its rows are copied. The registers of the sources may have updates
 * that the neighbour has missed. After a restart, this node does not know which ranges had
 * registers, so it copies nothing.
 *
 * <pre>
 *   FETCHED_RANGES  number of the transition i64
 *     answer        (first token i64 | last token i64)*           none while the node fetches
 * </pre>
 *
 * <p>Owned by the first shard.
 */
final class SharedFetch {
  private static final Logger log = LoggerFactory.getLogger(SharedFetch.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The neighbours are given up when they have failed for so long. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Clock clock;
  private final Shard shard;
  private final Internode internode;
  private final long number;
  private final ClusterMetadata metadata;
  private final BiFunction<List<Subrange>, Runnable, Streaming> streamings;
  private final Runnable finished;

  /** The share of this node. */
  private final List<Fetch> own = new ArrayList<>();

  /** The shares of the neighbours, each with its neighbour. */
  private final Map<Fetch, NodeInfo> offered = new LinkedHashMap<>();

  /** The shares whose rows are copied, with their sources. */
  private final List<Fetch> shared = new ArrayList<>();

  /** The same ranges, with a neighbour as the source. */
  private final List<Fetch> copies = new ArrayList<>();

  /** The neighbours that may not have their shares yet. */
  private final Map<UUID, Neighbour> awaited = new TreeMap<>();

  private volatile Streaming current;
  private List<TokenRange> fetched = List.of();
  private boolean isStopped;

  private record Neighbour(NodeInfo node, List<TokenRange> share) {}

  /** The fetches of one data centre that have the same result. */
  private record Group(long firstToken, long lastToken, List<NodeInfo> sources) {
    Group(Fetch fetch) {
      this(fetch.firstToken(), fetch.lastToken(), fetch.sources());
    }
  }

  /**
   * @param isResumed whether this node may have fetched for the transition before a restart
   * @param streamings creates the streaming of some subranges, which runs an action at its end
   * @param finished called once, when this node has all its ranges
   */
  SharedFetch(
      NodeCore node,
      ClusterMetadata metadata,
      Transition transition,
      UUID hostId,
      boolean isResumed,
      BiFunction<List<Subrange>, Runnable, Streaming> streamings,
      Runnable finished) {
    this.clock = node.clock();
    this.shard = node.shard();
    this.internode = node.internode();
    this.number = transition.number();
    this.streamings = streamings;
    this.finished = finished;
    this.metadata = metadata;
    divide(transition, hostId, !isResumed && isPossible(transition));
    List<Subrange> first = Streaming.subranges(metadata, own);
    Streaming.subranges(metadata, List.copyOf(offered.keySet())).stream()
        .filter(Subrange::ofRegisters)
        .forEach(first::add);
    this.current = streamings.apply(first, this::fetchedOwn);
  }

  /**
   * Returns whether the receivers share their work. Only an altered replication gives a data centre
   * several new replicas of a range. After a node was left out, a finished share may lack rows.
   */
  static boolean isPossible(Transition transition) {
    return transition.kind() == Transition.Kind.REPLICATION && transition.absent().isEmpty();
  }

  private void divide(Transition transition, UUID hostId, boolean mayCopy) {
    List<Fetch> all = TransitionAdvice.fetches(metadata, transition);
    NodeInfo self = metadata.member(hostId);
    Map<Group, List<NodeInfo>> groups = new HashMap<>();
    for (Fetch fetch : mayCopy ? all : List.<Fetch>of()) {
      NodeInfo receiver = metadata.member(fetch.receiver());
      if (self != null
          && receiver != null
          && receiver.datacenter().equals(self.datacenter())
          && fetch.sources().stream()
              .anyMatch(far -> !far.datacenter().equals(self.datacenter()))) {
        groups.computeIfAbsent(new Group(fetch), group -> new ArrayList<>()).add(receiver);
      }
    }
    for (Fetch fetch : all.stream().filter(each -> each.receiver().equals(hostId)).toList()) {
      List<NodeInfo> group = groups.get(new Group(fetch));
      // The first replica differs from range to range, which spreads the work.
      if (group == null || group.getFirst().hostId().equals(hostId)) {
        own.add(fetch);
      } else {
        offered.put(fetch, group.getFirst());
      }
    }
  }

  void start() {
    current.start();
  }

  /** Returns the progress of the present step. Safe for concurrent use. */
  Streaming.Progress progress() {
    return current.progress();
  }

  /** Returns the share of this node once it is on disk; no ranges before that. */
  List<TokenRange> fetched() {
    return fetched;
  }

  void stop(String why) {
    isStopped = true;
    current.stop(why);
  }

  private void fetchedOwn() {
    fetched = TokenRange.union(own.stream().map(Fetch::tokens).toList());
    List<Fetch> withRegisters = new ArrayList<>();
    offered.forEach((fetch, neighbour) -> {
      if (current.hasReceivedRegisters(fetch)) {
        withRegisters.add(fetch);
      } else {
        planCopy(fetch, neighbour);
      }
    });
    Runnable then = shared.isEmpty() ? finished : this::awaitNeighbours;
    if (withRegisters.isEmpty()) {
      then.run();
    } else {
      fetchRows(withRegisters, then);
    }
  }

  private void planCopy(Fetch fetch, NodeInfo neighbour) {
    shared.add(fetch);
    copies.add(fetch.from(neighbour));
    awaited
        .computeIfAbsent(neighbour.hostId(), id -> new Neighbour(neighbour, new ArrayList<>()))
        .share()
        .add(fetch.tokens());
  }

  private void awaitNeighbours() {
    if (isStopped) {
      return;
    }
    Neighbour next = awaited.values().stream().findFirst().orElse(null);
    if (next == null) {
      fetchRows(copies, finished);
      watch(current.progress(), clock.nanos());
    } else {
      ask(next, clock.nanos());
    }
  }

  /**
   * @param heardNanos the time of its last answer
   */
  private void ask(Neighbour neighbour, long heardNanos) {
    if (isStopped) {
      return;
    }
    internode.ask(
        neighbour.node().address(),
        Verb.FETCHED_RANGES,
        request -> request.writeLong(number),
        internode.epoch(),
        clock.nanos() + TIMEOUT_NANOS / 10,
        SharedFetch::readRanges,
        Callback.of(
            ranges -> answered(neighbour, ranges),
            refusal -> {
              if (clock.nanos() - heardNanos < TIMEOUT_NANOS) {
                shard.schedule(CHECK_INTERVAL_NANOS, () -> ask(neighbour, heardNanos));
              } else {
                turnToSources(neighbour.node().internode() + ": " + refusal.why());
              }
            }));
  }

  private void answered(Neighbour neighbour, List<TokenRange> ranges) {
    List<TokenRange> share = TokenRange.union(neighbour.share());
    if (ranges.isEmpty()) {
      shard.schedule(CHECK_INTERVAL_NANOS, this::awaitNeighbours);
    } else if (TokenRange.intersection(share, TokenRange.complement(ranges)).isEmpty()) {
      awaited.remove(neighbour.node().hostId());
      awaitNeighbours();
    } else {
      turnToSources(neighbour.node().internode() + " has fetched other ranges");
    }
  }

  /**
   * Gives the neighbours up if the copies fail and make no progress.
   *
   * @param sinceNanos the time of the last progress
   */
  private void watch(Streaming.Progress before, long sinceNanos) {
    Streaming.Progress now = current.progress();
    if (isStopped || now.donePieces() == now.pieces()) {
      return;
    }
    String trouble = now.bytes() == before.bytes() ? now.trouble() : null;
    if (trouble != null && clock.nanos() - sinceNanos >= TIMEOUT_NANOS) {
      turnToSources(trouble);
    } else {
      long progressNanos = trouble == null ? clock.nanos() : sinceNanos;
      shard.schedule(CHECK_INTERVAL_NANOS, () -> watch(now, progressNanos));
    }
  }

  private void turnToSources(String why) {
    if (!isStopped) {
      log.warn("cannot copy rows within this data centre; fetching them from the others: {}", why);
      current.stop(why);
      fetchRows(shared, finished);
    }
  }

  private void fetchRows(List<Fetch> fetches, Runnable then) {
    List<Subrange> subranges = Streaming.subranges(metadata, fetches);
    subranges.removeIf(Subrange::ofRegisters);
    current = streamings.apply(subranges, then);
    current.start();
  }

  static ByteBuf writeRanges(ByteBuf out, List<TokenRange> ranges) {
    ranges.forEach(range -> Wire.writeRange(out, range));
    return out;
  }

  private static List<TokenRange> readRanges(ByteBuf in) {
    List<TokenRange> ranges = new ArrayList<>();
    while (in.isReadable()) {
      ranges.add(Wire.readRange(in));
    }
    return TokenRange.union(ranges);
  }
}
