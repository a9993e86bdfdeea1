package io.quorate.node.core;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.RetryTimeout;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.log.Answers;
import io.quorate.metadata.log.MetadataLog;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.raft.PeerId;
import io.quorate.raft.ProposalOutcome;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.ReadOutcome;
import io.quorate.raft.Refusal;
import io.quorate.raft.StateHash;
import io.quorate.raft.StateMachine;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the metadata ring. Applies changes in the order of the Raft log, prepares
 * this node for them by creating tables, and then publishes the new {@link ClusterMetadata} by a
 * volatile store. Reading is a volatile load; waiting for an epoch and proposing changes run on the
 * metadata ring's shard.
 *
 * <p>The leader runs the rules, and the {@link MetadataLog} has their results.
 */
public final class RaftMetadataRing implements MetadataRing, StateMachine {
  /** An operation on the metadata may take as long as this many writes. */
  private static final int TIMEOUT_WRITES = 20;

  /** The time limit of an attempt of {@link #awaitRecovery}. */
  private static final long RECOVERY_NANOS = 10_000_000_000L;

  /**
   * The pause between attempts; slow links only need more of them. The first attempt usually fails
   * at once, because the node has not heard the leader yet.
   */
  private static final long RECOVERY_PAUSE_NANOS = 500_000_000;

  private final Environment environment;
  private final Clock clock;
  private final Shard shard;
  private final List<Consumer<ClusterMetadata>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ClusterMetadata>> nodeListeners = new CopyOnWriteArrayList<>();
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private final Preparation preparation;

  /**
   * The metadata after all applied log entries. Ahead of the published ones while this node
   * prepares.
   */
  private volatile ClusterMetadata ordered = ClusterMetadata.EMPTY;

  /** The hash of {@code ordered}; computed on demand. */
  private @Nullable StateHash orderedHash;

  private boolean preparing;
  private boolean hasReplayed;

  /** The indexes of the last log entries in {@code ordered} and in the published metadata. */
  private long orderedIndex;

  private long publishedIndex;
  private long lastCommandIndex;
  private volatile ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private ChangeListener changeListener = (_, _) -> {};
  private @Nullable Cut cut;
  private @Nullable DueCut dueCut;
  private @Nullable RaftNode raft;
  private volatile Predicate<UUID> isAlive = hostId -> false;
  private volatile LongSupplier writeNanos = () -> 0;

  /** Receives each entry of the log that has taken effect, on the ring's shard. */
  public interface ChangeListener {
    void applied(long epoch, byte[] entry);
  }

  /** Work that must see the tables of this node as they are at a certain entry of the log. */
  public interface Cut {
    boolean isAt(ClusterMetadata before, ClusterMetadata after);

    /**
     * Called on the shard when the node is prepared for the entry, and for no later one.
     *
     * @param done publishes the entry. Requests wait for that. To be called once, on any thread
     */
    void take(ClusterMetadata at, Runnable done);
  }

  private record DueCut(Cut cut, ClusterMetadata at, long index) {}

  /** Prepares this node for requests with new metadata. */
  public interface Preparation {
    /** Called for each change, whereas one call of {@link #prepare} may cover several. */
    default void ordered(ClusterMetadata before, ClusterMetadata after) {}

    /**
     * @param ready to be called once, on any thread
     */
    void prepare(ClusterMetadata next, Runnable ready);

    /**
     * Called once on the shard, when this node has the newest metadata for the first time after its
     * start.
     */
    default void recovered() {}

    /** Runs a task on the shard when the work that follows the published metadata is complete. */
    default void whenComplete(Runnable then) {
      then.run();
    }
  }

  /**
   * @param shard shard of the metadata ring, on which the methods of the state machine are called
   */
  public RaftMetadataRing(
      Environment environment, Clock clock, Shard shard, Preparation preparation) {
    this.environment = environment;
    this.clock = clock;
    this.shard = shard;
    this.preparation = preparation;
  }

  /** Returns the name of a member of the cluster in the ring; see {@link RaftNames}. */
  public static PeerId peer(NodeInfo node) {
    return new PeerId(node.raftName());
  }

  /**
   * Sets the Raft node. Called before it starts.
   *
   * @param isAlive tells whether another node is up, for the error when there is no leader
   * @param writeNanos returns the measured time of a write at the slowest healthy node
   */
  public void setRaft(RaftNode node, Predicate<UUID> isAlive, LongSupplier writeNanos) {
    this.writeNanos = writeNanos;
    this.isAlive = isAlive;
    raft = node;
  }

  /**
   * Returns the time limit of an operation that waits for the ring and for the disks of the nodes.
   * It exceeds {@code leastNanos} if the disks or the links are slow.
   */
  public long timeoutNanos(long leastNanos) {
    // The commit logs of an idle cluster measure nothing. A write may wait for another one.
    long nanos = Math.max(writeNanos.getAsLong(), 2 * raft().writeNanos());
    return Math.max(leastNanos, Math.min(TIMEOUT_WRITES * nanos, RetryTimeout.MAX_NANOS));
  }

  /** Returns this node's member of the ring. */
  public RaftNode raft() {
    RaftNode node = raft;
    Invariant.check(node != null, "the metadata ring is used before it was wired");
    return java.util.Objects.requireNonNull(node);
  }

  public boolean isLeader() {
    return raft().status().role() == RaftRole.LEADER;
  }

  public boolean hasLeader() {
    return raft().status().leader() != null;
  }

  @Override
  public ClusterMetadata metadata() {
    return metadata;
  }

  @Override
  public void onMetadata(Consumer<ClusterMetadata> onNewer) {
    listeners.add(onNewer);
  }

  /** Sets the listener for changes. Called before the ring starts. */
  public void onChange(ChangeListener listener) {
    changeListener = listener;
  }

  /** Sets the cut that waits for its entry; null for none. Called on the shard. */
  public void awaitCut(@Nullable Cut next) {
    cut = next;
  }

  /** As {@link #onMetadata}, but skips most metadata in which no node has changed. */
  public void onNodes(Consumer<ClusterMetadata> onNewer) {
    nodeListeners.add(onNewer);
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer) {
    Shard caller = environment.shards().currentOrFirst();
    byte[] command;
    try {
      command = MetadataCodec.encode(change);
    } catch (UncheckedIOException tooLong) {
      answer.failed(RequestFailure.invalid("A name or text can have at most 65535 bytes"));
      return;
    }
    shard.execute(() ->
        raft()
            .propose(
                command,
                deadlineNanos,
                outcome -> {
                  ProposalOutcome explained = explained(outcome, change);
                  caller.execute(() -> answer(explained, answer));
                }));
  }

  private ProposalOutcome explained(ProposalOutcome outcome, MetadataChange change) {
    return outcome instanceof ProposalOutcome.Committed(long index, byte[] result)
        ? new ProposalOutcome.Committed(index, MetadataLog.explained(result, ordered, change))
        : outcome;
  }

  private void answer(ProposalOutcome outcome, Callback<ChangeOutcome, RequestFailure> answer) {
    switch (outcome) {
      // Committed is not enough: the client's next request must see the change on this node.
      case ProposalOutcome.Committed committed ->
          whenApplied(
              decidingEpoch(committed.result()),
              Long.MAX_VALUE,
              () -> answer.succeeded(Answers.decode(committed.result(), metadata)));
      case ProposalOutcome.Rejected rejected -> answer.failed(refusal(rejected.reason()));
      case ProposalOutcome.Unknown unknown ->
          answer.failed(
              RequestFailure.metadataTimeout(
                  "the outcome of the change is unknown: " + unknown.reason().explanation(),
                  ConsistencyLevel.QUORUM,
                  0,
                  majority(raft().status())));
    }
  }

  private RequestFailure refusal(Refusal reason) {
    String message = "nothing was changed: " + reason.explanation();
    return switch (reason) {
      case NO_LEADER, TIMED_OUT, NOT_RUNNING -> unavailable(message);
      case OVERLOADED -> RequestFailure.overloaded(message);
      case TOO_LARGE, FORGOTTEN -> RequestFailure.metadataRefused(message);
    };
  }

  private static int majority(RaftStatus status) {
    return status.voters().size() / 2 + 1;
  }

  @Override
  public RequestFailure unavailable(String message) {
    RaftStatus status = raft().status();
    long alive =
        metadata.members().stream()
            .filter(node -> status.voters().contains(peer(node)))
            .filter(node -> peer(node).equals(status.self()) || isAlive.test(node.hostId()))
            .count();
    return RequestFailure.metadataUnavailable(message, majority(status), (int) alive);
  }

  /** Completes once all changes that were committed before this call are published on this node. */
  @Override
  public void catchUp(long deadlineNanos, Runnable done, Consumer<String> failed) {
    shard.execute(() ->
        raft()
            .readIndex(
                deadlineNanos,
                outcome -> {
                  switch (outcome) {
                    case ReadOutcome.Confirmed confirmed -> whenPublished(done);
                    case ReadOutcome.Refused refused ->
                        failed.accept(refused.reason().explanation());
                  }
                }));
  }

  @Override
  public void whenApplied(long epoch, long deadlineNanos, Runnable then) {
    if (metadata.epoch() >= epoch) {
      then.run();
      return;
    }
    Shard caller = environment.shards().currentOrFirst();
    shard.execute(() -> {
      if (metadata.epoch() >= epoch) {
        caller.execute(then);
        return;
      }
      Waiter waiter = new Waiter(epoch, caller, then);
      waiters.add(waiter);
      if (deadlineNanos != Long.MAX_VALUE) {
        long leftNanos = Math.max(0, deadlineNanos - environment.clock().nanos());
        waiter.timeout = shard.schedule(leftNanos, () -> waiters.remove(waiter));
      }
    });
  }

  private static final class Waiter {
    final long epoch;
    final Shard caller;
    final Runnable then;
    @Nullable Timer timeout;

    Waiter(long epoch, Shard caller, Runnable then) {
      this.epoch = epoch;
      this.caller = caller;
      this.then = then;
    }
  }

  @Override
  public UnaryOperator<byte[]> decider() {
    return new UnaryOperator<>() {
      private ClusterMetadata ahead = ordered;

      // The last entry. Most changes come alone, so it is applied only if another one follows.
      private byte @Nullable [] last;

      @Override
      public byte[] apply(byte[] command) {
        ahead = last == null ? ahead : MetadataLog.apply(ahead, last).metadata();
        last = null;
        byte[] entry =
            MetadataLog.decide(
                ahead, command, environment.random()::secretBytes, clock.wallSeconds());
        last = entry;
        return entry;
      }
    };
  }

  @Override
  public byte[] apply(long index, byte[] entry) {
    MetadataLog.Step step = MetadataLog.apply(ordered, entry);
    orderedIndex = index;
    lastCommandIndex = MetadataLog.isCommand(entry) ? index : lastCommandIndex;
    if (step.metadata().epoch() > ordered.epoch()) {
      changeListener.applied(step.metadata().epoch(), entry);
      adopt(step.metadata());
    }
    return step.answer();
  }

  /** Once the log has results, no later start needs to run the old rules again. */
  @Override
  public long snapshotWantedAt() {
    return ordered.has(ClusterVersion.STORED_RESULTS) ? lastCommandIndex : 0;
  }

  /** A change is settled when this node has prepared for it. */
  @Override
  public long settledIndex() {
    return preparing ? publishedIndex : orderedIndex;
  }

  /** A start finds a drop, and the schema for an auto snapshot, only in the log. */
  @Override
  public void whenReplayIsNeedless(Runnable then) {
    whenPublished(() -> preparation.whenComplete(then));
  }

  @Override
  public StateHash stateHash() {
    StateHash hash = orderedHash;
    if (hash == null) {
      byte[] state = MetadataCodec.encode(ordered);
      hash = StateHash.of(state[0], state);
      orderedHash = hash;
    }
    return hash;
  }

  @Override
  public byte[] snapshot() {
    return MetadataCodec.encode(ordered);
  }

  @Override
  public void restore(long index, byte[] snapshot) {
    orderedIndex = index;
    if (snapshot.length > 0) {
      adopt(MetadataCodec.decode(snapshot));
    }
  }

  private void adopt(ClusterMetadata newer) {
    Invariant.check(
        newer.epoch() >= ordered.epoch(), "the epoch goes back", ordered.epoch(), newer.epoch());
    preparation.ordered(ordered, newer);
    if (cut != null && cut.isAt(ordered, newer)) {
      dueCut = new DueCut(cut, newer, orderedIndex);
    }
    ordered = newer;

    orderedHash = null;
    if (!preparing) {
      prepare();
    }
  }

  /**
   * Prepares for the newest metadata, or for those of a cut. Changes that arrive meanwhile are
   * handled together afterwards.
   */
  private void prepare() {
    preparing = true;
    DueCut due = dueCut;
    dueCut = null;
    ClusterMetadata next = due == null ? ordered : due.at();
    long nextIndex = due == null ? orderedIndex : due.index();
    Runnable ready =
        () ->
            shard.execute(() -> {
              publish(next);
              publishedIndex = nextIndex;
              preparing = false;
              if (ordered.epoch() > next.epoch()) {
                prepare();
              } else if (!hasReplayed) {
                hasReplayed = true;
                awaitRecovery();
              }
            });
    preparation.prepare(
        next, due == null ? ready : () -> shard.execute(() -> due.cut().take(next, ready)));
  }

  /** The local log may end before changes that this node has applied, so the leader is asked. */
  private void awaitRecovery() {
    catchUp(
        environment.clock().nanos() + RECOVERY_NANOS,
        preparation::recovered,
        _ -> shard.schedule(RECOVERY_PAUSE_NANOS, this::awaitRecovery));
  }

  /** Returns the metadata after all applied log entries, whether published or not. */
  public ClusterMetadata ordered() {
    return ordered;
  }

  @Override
  public void whenDurable(Runnable then) {
    Shard caller = environment.shards().currentOrFirst();
    shard.execute(() -> raft().whenDurable(() -> caller.execute(then)));
  }

  /** Runs {@code then} once everything that has been applied until now is published. */
  public void whenPublished(Runnable then) {
    whenApplied(ordered.epoch(), Long.MAX_VALUE, then);
  }

  private void publish(ClusterMetadata newer) {
    boolean hasSameNodes = newer.hasSameNodes(metadata);
    metadata = newer;
    if (!hasSameNodes) {
      nodeListeners.forEach(listener -> listener.accept(newer));
    }
    listeners.forEach(listener -> listener.accept(newer));
    List<Waiter> reached =
        waiters.stream().filter(waiter -> waiter.epoch <= newer.epoch()).toList();
    reached.forEach(waiters::remove);
    for (Waiter waiter : reached) {
      if (waiter.timeout != null) {
        waiter.timeout.cancel();
      }
      waiter.caller.execute(waiter.then);
    }
  }

  /**
   * Returns an epoch whose metadata explain a result. A change without effect has met another one,
   * which this node has applied, but may not have published yet.
   */
  private long decidingEpoch(byte[] result) {
    return Answers.epoch(result).orElse(ordered.epoch());
  }
}
