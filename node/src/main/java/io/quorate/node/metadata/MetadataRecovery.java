package io.quorate.node.metadata;

import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.gossip.Member;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.RaftNames;
import io.quorate.node.identity.OtherClusters;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.RecoveryPlan;
import io.quorate.raft.Ring;
import io.quorate.raft.RingEvidence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the metadata ring after the permanent loss of its majority. Collects the state of the
 * ring from all reachable nodes, evaluates it ({@link RecoveryPlan}), and, on request of an
 * operator, lets the most up-to-date member start a new ring; the other reachable members follow.
 * Other members are told to follow when they are back.
 *
 * <p>Works on any node. Owned by the first shard; the public methods may be called from any shard,
 * and answer on that shard.
 */
public final class MetadataRecovery {
  private static final Logger log = LoggerFactory.getLogger(MetadataRecovery.class);
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A node needs about ten syncs to begin a ring, and its disk may be slow. */
  private static final long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Far more than the nodes that start a cluster together. */
  private static final int MAX_ASKERS = 1_024;

  private final Environment environment;
  private final Shard shard;
  private final RaftMetadataRing ring;
  private final RaftNode raft;
  private final Internode internode;
  private final List<Endpoint> seeds;
  private final Predicate<UUID> alive;
  private final Supplier<Collection<Member>> gossiped;
  private final RaftNames names;
  private final OtherClusters clusters;

  /** Open polls by question ID. */
  private final Map<Long, Poll> polls = new TreeMap<>();

  private final Set<PeerId> askers = new TreeSet<>();
  private boolean isSilent;

  /** One question that is sent to several nodes. */
  private final class Poll {
    final long question = environment.random().nextLong();
    final Set<PeerId> open;
    final Map<PeerId, RecoveryMessage.Body> answers = new TreeMap<>();
    final Consumer<Poll> done;
    private @Nullable Timer timer;

    /** The poll asks one address, so it accepts an answer under any name. */
    boolean takesAnyName;

    Poll(Set<PeerId> asked, Consumer<Poll> done) {
      this.open = new TreeSet<>(asked);
      this.done = done;
    }

    void start(RecoveryMessage.Body body, long timeoutNanos) {
      polls.put(question, this);
      timer = shard.schedule(timeoutNanos, this::end);
      byte[] message = new RecoveryMessage(question, body).encode();
      List.copyOf(open)
          .forEach(peer -> {
            if (peer.equals(names.own())) {
              handle(names.own(), new RecoveryMessage(question, body));
            } else {
              send(peer, message);
            }
          });
    }

    void answered(PeerId from, RecoveryMessage.Body answer) {
      if (open.remove(from) || takesAnyName) {
        answers.put(from, answer);
        if (open.isEmpty() || takesAnyName) {
          end();
        }
      }
    }

    private void end() {
      if (polls.remove(question) != null) {
        Objects.requireNonNull(timer).cancel();
        done.accept(this);
      }
    }
  }

  /**
   * The collected state of the ring.
   *
   * @param answers by member
   * @param silent nodes that did not answer
   */
  public record Findings(
      RecoveryPlan plan, Map<PeerId, RingEvidence> answers, Set<PeerId> silent) {}

  /** The result of a recovery. */
  public sealed interface Outcome {}

  /**
   * The new ring was started.
   *
   * @param followers members that have joined it; others are told to when they are back
   */
  public record Started(Findings findings, List<PeerId> followers) implements Outcome {}

  /**
   * Nothing was done.
   *
   * @param why one line
   */
  public record Refused(String why) implements Outcome {}

  /** The founder has stopped answering. It may have started the new ring. */
  public record Unknown(PeerId founder) implements Outcome {}

  /** Registers a message handler, so it must be created before the messaging starts. */
  MetadataRecovery(NodeCore node, OtherClusters clusters) {
    this.clusters = clusters;
    this.environment = node.environment();
    this.shard = node.shard();
    this.ring = node.ring();
    this.raft = ring.raft();
    this.internode = node.internode();
    this.names = node.raftNames();
    this.seeds = node.config().seeds();
    this.alive = node::isAlive;
    this.gossiped = () -> node.membership().members();
    internode.onOneWay(
        Verb.RECOVERY,
        payload -> RecoveryMessage.decode(ByteBufUtil.getBytes(payload)),
        (from, message) -> shard.execute(() -> handle(names.ofSender(from), message)));
  }

  private void send(PeerId to, byte[] message) {
    NodeAddress address = names.addressOf(to);
    if (address != null) { // otherwise it counts as silent
      internode.sendOneWay(address, Verb.RECOVERY, message);
    }
  }

  /**
   * Stops or resumes the answers. A node that has decided to form the ring alone gives none until
   * it may vote, because a rival would take it for undecided. Called on the shard.
   */
  void setSilent(boolean isSilent) {
    this.isSilent = isSilent;
  }

  /** Returns the nodes that have asked this one before it knew any member. Called on the shard. */
  Set<PeerId> askers() {
    return Set.copyOf(askers);
  }

  private void handle(PeerId from, RecoveryMessage message) {
    switch (message.body()) {
      case RecoveryMessage.Ask ask -> {
        if (!isSilent && admit(from)) {
          raft.evidence(evidence ->
              answer(from, message.question(), new RecoveryMessage.Answer(evidence, living())));
        }
      }
      case RecoveryMessage.Begin begin ->
          raft.beginRing(
              begin.ring(),
              refusal ->
                  answer(
                      from,
                      message.question(),
                      refusal == null
                          ? new RecoveryMessage.Begun()
                          : new RecoveryMessage.Refused(refusal)));
      case RecoveryMessage.Answer answer -> answered(from, message);
      case RecoveryMessage.Begun begun -> answered(from, message);
      case RecoveryMessage.Refused refused -> answered(from, message);
    }
  }

  /**
   * Records an asker while this node knows no member. Returns false if there is no room, or if this
   * node has met a cluster: the asker must not take it for a node of a new one. It then gets no
   * answer, which only makes it wait.
   */
  private boolean admit(PeerId asker) {
    if (!ring.metadata().members().isEmpty() || asker.equals(names.own())) {
      return true;
    }
    return clusters.member() == null
        && (askers.contains(asker) || (askers.size() < MAX_ASKERS && askers.add(asker)));
  }

  private void answer(PeerId to, long question, RecoveryMessage.Body body) {
    RecoveryMessage message = new RecoveryMessage(question, body);
    if (to.equals(names.own())) {
      answered(names.own(), message);
    } else {
      send(to, message.encode());
    }
  }

  private void answered(PeerId from, RecoveryMessage message) {
    Poll poll = polls.get(message.question());
    if (poll != null) {
      poll.answered(from, message.body());
    }
  }

  private List<PeerId> living() {
    return ring.metadata().members().stream()
        .filter(node -> alive.test(node.hostId()))
        .map(RaftMetadataRing::peer)
        .toList();
  }

  /**
   * Asks members for their state. Called on the shard.
   *
   * @param then receives the answers that arrived in time
   */
  void ask(Set<PeerId> peers, long timeoutNanos, Consumer<Map<PeerId, RingEvidence>> then) {
    if (peers.isEmpty()) {
      then.accept(Map.of());
      return;
    }
    new Poll(peers, poll -> then.accept(evidence(poll)))
        .start(new RecoveryMessage.Ask(), timeoutNanos);
  }

  /**
   * Asks the node at an address, which may go by another name. Called on the shard.
   *
   * @param then receives its name and its answer, if that arrives in time
   */
  void askAt(PeerId address, long timeoutNanos, BiConsumer<PeerId, RingEvidence> then) {
    Poll poll = new Poll(Set.of(address), ended -> evidence(ended).forEach(then));
    poll.takesAnyName = true;
    poll.start(new RecoveryMessage.Ask(), timeoutNanos);
  }

  private static Map<PeerId, RingEvidence> evidence(Poll poll) {
    Map<PeerId, RingEvidence> answers = new TreeMap<>();
    poll.answers.forEach((peer, body) -> {
      if (body instanceof RecoveryMessage.Answer answer) {
        answers.put(peer, answer.evidence());
      }
    });
    return answers;
  }

  /** Asks all known nodes for their state. */
  public void collect(Consumer<Findings> callback) {
    Shard caller = environment.shards().currentOrFirst();
    shard.execute(() -> ask(findings -> caller.execute(() -> callback.accept(findings))));
  }

  private void ask(Consumer<Findings> then) {
    Set<PeerId> all = new TreeSet<>();
    all.add(names.own());
    ring.metadata().members().forEach(node -> all.add(RaftMetadataRing.peer(node)));
    RaftStatus status = raft.status();
    all.addAll(status.voters());
    all.addAll(status.outgoingVoters());
    seeds.forEach(seed -> all.add(nameAt(seed)));
    new Poll(all, poll -> then.accept(findings(poll))).start(new RecoveryMessage.Ask(), ASK_NANOS);
  }

  private PeerId nameAt(Endpoint seed) {
    return Stream.concat(
            gossiped.get().stream()
                .filter(member -> alive.test(member.hostId()))
                .map(Member::address),
            ring.metadata().members().stream().map(NodeInfo::address))
        .filter(node -> node.endpoint().equals(seed))
        .findFirst()
        .map(names::of)
        .orElse(RaftNames.ofAddress(seed));
  }

  private static Findings findings(Poll poll) {
    Map<PeerId, RingEvidence> answers = evidence(poll);
    Set<PeerId> living = new TreeSet<>();
    for (RecoveryMessage.Body body : poll.answers.values()) {
      if (body instanceof RecoveryMessage.Answer answer) {
        living.addAll(answer.alive());
      }
    }
    RecoveryPlan plan = RecoveryPlan.of(List.copyOf(answers.values()), living);
    return new Findings(plan, answers, Set.copyOf(poll.open));
  }

  /** Starts a new ring if the majority of this one is lost. */
  public void recover(Consumer<Outcome> callback) {
    Shard caller = environment.shards().currentOrFirst();
    shard.execute(() -> begin(outcome -> caller.execute(() -> callback.accept(outcome))));
  }

  private void begin(Consumer<Outcome> callback) {
    ask(findings -> {
      RecoveryPlan plan = findings.plan();
      String refusal = plan.refusal();
      if (refusal != null) {
        callback.accept(new Refused(refusal));
        return;
      }
      PeerId founder = Objects.requireNonNull(plan.founder(), "a plan that is possible has one");
      Ring next = plan.next(environment.random().nextLong());
      log.warn(
          "replacing the metadata ring: {} starts at {}, without {}", next, founder, plan.lost());
      new Poll(Set.of(founder), poll -> founded(findings, next, poll, callback))
          .start(new RecoveryMessage.Begin(next), BEGIN_NANOS);
    });
  }

  private void founded(Findings findings, Ring next, Poll poll, Consumer<Outcome> callback) {
    PeerId founder = next.voters().getFirst();
    switch (poll.answers.get(founder)) {
      case RecoveryMessage.Begun _ -> moveOthers(findings, next, callback);
      case RecoveryMessage.Refused refused ->
          callback.accept(new Refused(founder + " cannot start the new ring: " + refused.why()));
      case null, default -> awaitFounder(findings, next, callback);
    }
  }

  /** Waits for as long as the founder says that it is starting the ring. */
  private void awaitFounder(Findings findings, Ring next, Consumer<Outcome> callback) {
    PeerId founder = next.voters().getFirst();
    ask(
        Set.of(founder),
        ASK_NANOS,
        answers -> {
          RingEvidence state = answers.get(founder);
          if (state != null && state.ring().equals(next)) {
            moveOthers(findings, next, callback);
          } else if (state != null && RingEvidence.MOVING.equals(state.failure())) {
            shard.schedule(ASK_NANOS, () -> awaitFounder(findings, next, callback));
          } else {
            callback.accept(new Unknown(founder));
          }
        });
  }

  private void moveOthers(Findings findings, Ring next, Consumer<Outcome> callback) {
    Set<PeerId> others = new TreeSet<>(findings.answers().keySet());
    others.removeAll(next.voters());
    Consumer<Poll> followed =
        answers -> {
          List<PeerId> followers = new ArrayList<>();
          answers.answers.forEach((peer, body) -> {
            if (body instanceof RecoveryMessage.Begun) {
              followers.add(peer);
            }
          });
          callback.accept(new Started(findings, followers));
        };
    if (others.isEmpty()) {
      callback.accept(new Started(findings, List.of()));
    } else {
      new Poll(others, followed).start(new RecoveryMessage.Begin(next), BEGIN_NANOS);
    }
  }
}
