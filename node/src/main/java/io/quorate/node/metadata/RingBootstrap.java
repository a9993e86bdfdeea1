package io.quorate.node.metadata;

import io.quorate.environment.Backoff;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shard;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftNames;
import io.quorate.raft.PeerId;
import io.quorate.raft.Ring;
import io.quorate.raft.RingEvidence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a configured voter with an empty data directory may take part in forming the
 * metadata ring. Its log may be empty because the cluster is new, or because its disk was lost. In
 * the second case it must not vote for a node that lacks entries which it once acknowledged. The
 * configuration is the same in both cases, so this node asks the other voters: a new ring is formed
 * only when all of them are reachable and empty. If one of them is not empty, this node waits until
 * the metadata include it, and votes only then.
 *
 * <p>A node that is the only configured voter has no other voter to ask. This is the case for the
 * first node of a cluster that has grown from one node. Such a node first listens to gossip, and
 * then asks the members that it has heard. If one of them is its own only voter too, the node that
 * has already decided forms the ring, or else the one with the lower address.
 *
 * <p>All voters are needed before the first one has started the ring; afterwards a majority is
 * enough. The decision is recorded on disk ({@link MembershipRecord}) before the first vote.
 *
 * <p>Owned by the first shard.
 */
final class RingBootstrap {
  private static final Logger log = LoggerFactory.getLogger(RingBootstrap.class);

  /**
   * The time for which the only configured voter listens to gossip. Members of an existing cluster
   * send a message to an address that was a member about once in a gossip round of 500 ms. After a
   * failed connection they try again within a second.
   */
  private static final long LISTEN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The time for which the only voter listens if it has other seeds. One of these may have formed
   * the ring already, and a first connection can take seconds. The wait has a limit, because the
   * other seeds may start only after this node. A seed that stays silent for longer is missed.
   */
  private static final long LISTEN_TO_SEEDS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A node that seems silent may be far away, so some questions stay open for this long. */
  private static final long LONG_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int ROUNDS_PER_LONG_QUESTION = 5;

  private static final int ROUNDS_PER_LOG_LINE = 25;

  private final Shard shard;
  private final MetadataRecovery recovery;
  private final RaftNames names;
  private final PeerId self;
  private final Set<PeerId> others;
  private final Supplier<Set<PeerId>> liveMembers;
  private final Runnable founded;
  private final Backoff backoff;
  private final long listenNanos;
  private int rounds;
  private boolean isDecided;

  /** Nodes that have not answered while this node waits to form the ring. Read by any thread. */
  private volatile Set<PeerId> missing = Set.of();

  /**
   * @param self the name of this node among the configured voters
   * @param others the other configured voters
   * @param liveMembers returns the other nodes that are alive according to gossip
   * @param founded called when this node may take part in forming the ring
   */
  RingBootstrap(
      NodeCore core,
      MetadataRecovery recovery,
      PeerId self,
      Set<PeerId> others,
      Supplier<Set<PeerId>> liveMembers,
      Runnable founded) {
    this.shard = core.shard();
    this.names = core.raftNames();
    this.self = self;
    this.recovery = recovery;
    this.others = Set.copyOf(others);
    this.liveMembers = liveMembers;
    this.founded = founded;
    this.backoff = Backoff.afterRefusal(core.environment().random());
    boolean isOnlySeed =
        core.config().seeds().stream().map(RaftNames::ofAddress).allMatch(self::equals);
    this.listenNanos = isOnlySeed ? LISTEN_NANOS : LISTEN_TO_SEEDS_NANOS;
  }

  /**
   * Returns the nodes whose answers are needed to form the ring and are missing; empty if this node
   * is not waiting. Safe for any thread.
   */
  Set<PeerId> missing() {
    return missing;
  }

  /** Asks the other nodes until there is a decision. */
  void start() {
    if (others.isEmpty()) {
      shard.schedule(listenNanos, this::ask);
    } else {
      ask();
    }
  }

  private void ask() {
    Set<PeerId> asked = others.isEmpty() ? liveMembers.get() : others;
    recovery.ask(
        asked,
        TIMEOUT_NANOS,
        answers -> {
          decide(asked, answers);
          if (!isDecided) {
            askAgain(asked);
          }
        });
  }

  private void askAgain(Set<PeerId> asked) {
    if (rounds % ROUNDS_PER_LONG_QUESTION == 0) {
      recovery.ask(asked, LONG_TIMEOUT_NANOS, answers -> decide(asked, answers));
    }
    if (++rounds % ROUNDS_PER_LOG_LINE == 0) {
      log.info("waiting for all configured voters to form the metadata ring; missing: {}", missing);
    }
    shard.schedule(backoff.nextNanos(), this::ask);
  }

  private void decide(Set<PeerId> asked, Map<PeerId, RingEvidence> answers) {
    if (isDecided) {
      return;
    }
    if (answers.values().stream().anyMatch(evidence -> !hasNothing(evidence))) {
      ringExists();
      return;
    }
    Set<PeerId> silent = new TreeSet<>(asked);
    answers.forEach((peer, evidence) -> {
      if (evidence.failure() == null && !goesFirst(peer, evidence)) {
        silent.remove(peer);
      }
    });
    missing = silent;
    if (silent.isEmpty()) {
      isDecided = true;
      recovery.setSilent(others.isEmpty());
      founded.run();
    }
  }

  /** Returns whether a node is about to form the ring alone, so that this one has to wait. */
  private boolean goesFirst(PeerId peer, RingEvidence evidence) {
    NodeAddress address = names.addressOf(peer);
    PeerId name = address == null ? peer : RaftNames.ofAddress(address.endpoint());
    return evidence.voters().equals(List.of(name))
        && (!others.isEmpty() || !evidence.withholdsVote() || name.compareTo(self) < 0);
  }

  /** Ends the questions, because the ring has been formed. */
  void ringExists() {
    if (!isDecided) {
      log.info("the metadata ring exists already: this node votes once it has joined");
      isDecided = true;
      missing = Set.of();
    }
  }

  /** Returns whether a node has no entries of any ring. */
  private static boolean hasNothing(RingEvidence evidence) {
    return evidence.ring().equals(Ring.FIRST) && evidence.term() == 0 && evidence.lastIndex() == 0;
  }
}
