package io.quorate.node.metadata;

import io.quorate.coordinator.lock.HeldIntent;
import io.quorate.coordinator.paxos.SerialService;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.TransactionPause;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeService;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in each {@link TransactionPause}. It reports when it has no intent or commit
 * record of the paused tables. On the leader of the metadata ring, it also leaves out the nodes
 * that are down, and ends a pause that lasts too long. So a pause does not depend on the node that
 * began it.
 *
 * <p>Owned by the first shard. Does nothing while there is no pause.
 */
public final class PauseMember implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(PauseMember.class);

  /** The limit with fast disks and links; see {@link RaftMetadataRing#patienceNanos}. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The limit while a snapshot of a node that is down is awaited. It may just have started. */
  private static final long MAX_PAUSE_FOR_DOWN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The limit for snapshots doubles this often. Transactions wait meanwhile. */
  private static final int MAX_DOUBLINGS = 3;

  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** An intent of this age would probably outlast a pause. */
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Environment environment;
  private final Shard shard;
  private final UUID hostId;
  private final Lifecycle life;
  private final RaftMetadataRing ring;
  private final SerialService serial;
  private final Predicate<UUID> isAlive;
  private final BooleanSupplier isLeader;

  /** The pauses in force, by number, with the last step for which this node has begun to drain. */
  private final Map<Long, Long> drainedSteps = new TreeMap<>();

  /** The pauses in a row in which the snapshots of live nodes took over half of the limit. */
  private int slowSnapshots;

  /** The number of the last such pause. */
  private long slowPause = -1;

  /**
   * @param isAlive true for this node too
   */
  public PauseMember(
      Environment environment,
      UUID hostId,
      Lifecycle life,
      RaftMetadataRing ring,
      SerialService serial,
      Predicate<UUID> isAlive,
      BooleanSupplier isLeader) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.hostId = hostId;
    this.life = life;
    this.ring = ring;
    this.serial = serial;
    this.isAlive = isAlive;
    this.isLeader = isLeader;
  }

  @Override
  public void start() {
    ring.onMetadata(newer -> {
      if (!newer.transactions().pauses().isEmpty()) {
        shard.execute(this::look);
      }
    });
    look();
  }

  private void look() {
    for (TransactionPause pause : ring.metadata().transactions().pauses()) {
      if (!pause.isInForce()) {
        continue;
      }
      Long drained = drainedSteps.put(pause.number(), pause.stepEpoch());
      if (drained == null) {
        watch(pause.number(), environment.clock().nanos());
      }
      boolean isNewStep = drained == null || drained != pause.stepEpoch();
      if (isNewStep && pause.step() == TransactionPause.Step.DRAINING) {
        drain(pause);
      }
    }
  }

  /**
   * Reports when the lists are empty. Before that, this node must refuse the proposals from before
   * the pause, also those that wait on a shard, and also after a restart.
   */
  private void drain(TransactionPause pause) {
    Runnable poll = () -> whenEmpty(pause, () -> report(pause));
    ring.whenDurable(() -> environment.shards().afterAllTwice(() -> shard.execute(poll)));
  }

  /** Returns whether a pause is still at its step, and waits for this node. */
  public boolean isAwaited(TransactionPause pause) {
    return !life.isDraining()
        && ring.metadata().transactions().pauses().stream()
            .filter(now -> now.number() == pause.number() && now.stepEpoch() == pause.stepEpoch())
            .anyMatch(now -> now.awaited().contains(hostId));
  }

  /** Reports that this node has completed the step of a pause, if the pause waits for that. */
  public void report(TransactionPause pause) {
    ring.proposeWhile(
        () -> isAwaited(pause),
        new TransactionChange.Report(pause.number(), pause.stepEpoch(), hostId),
        shard);
  }

  /**
   * Runs a task once this node has no intent or commit record in the tables of a pause; never if
   * the pause stops waiting for this node before.
   */
  public void whenEmpty(TransactionPause pause, Runnable then) {
    if (!isAwaited(pause)) {
      return;
    }
    Runnable again = () -> shard.schedule(POLL_NANOS, () -> whenEmpty(pause, then));
    intents(
        pause,
        Answer.of(
            held -> (held.isEmpty() ? then : again).run(),
            why -> again.run())); // the pause expires if the registers stay unreadable
  }

  /** Fails with the reason if a pause would not drain, and would hold up clients in vain. */
  public void checkUnblocked(TransactionPause pause, Answer<Done, String> answer) {
    long blockedNanos = Math.max(BLOCKED_NANOS, ring.patienceNanos(0) / 3);
    intents(
        pause,
        Answer.of(
            held -> {
              if (held.stream().anyMatch(each -> each.ageNanos() > blockedNanos)) {
                answer.failed("a transaction is blocked; see 'nodetool transactions'");
              } else {
                answer.succeeded(Done.DONE);
              }
            },
            answer::failed));
  }

  private void intents(TransactionPause pause, Answer<List<HeldIntent>, String> answer) {
    Answer<List<HeldIntent>, String> back = answer.on(shard);
    serial.intents(
        Answer.of(
            all -> back.succeeded(all.stream().filter(each -> isPaused(pause, each)).toList()),
            refusal -> back.failed(refusal.why())));
  }

  private boolean isPaused(TransactionPause pause, HeldIntent intent) {
    TableMetadata table = ring.metadata().table(intent.partition().table());
    return table != null && pause.covers(table);
  }

  /** Follows a pause until it ends. Each node does so, because it may become the leader. */
  private void watch(long number, long seenNanos) {
    ClusterMetadata metadata = ring.metadata();
    TransactionPause pause =
        metadata.transactions().pauses().stream()
            .filter(each -> each.number() == number && each.isInForce())
            .findAny()
            .orElse(null);
    if (pause == null || life.isDraining()) {
      drainedSteps.remove(number);
      slowSnapshots = number == slowPause ? slowSnapshots + 1 : 0;
      return;
    }
    Runnable again = () -> shard.schedule(WATCH_NANOS, () -> watch(number, seenNanos));
    long nowNanos = environment.clock().nanos();
    SortedSet<UUID> down = new TreeSet<>(pause.awaited());
    down.removeIf(isAlive);
    boolean leavesOut = pause.step() == TransactionPause.Step.DRAINING && !down.isEmpty();
    long limitNanos =
        down.isEmpty() || leavesOut
            ? ring.patienceNanos(MAX_PAUSE_NANOS)
            : MAX_PAUSE_FOR_DOWN_NANOS;
    boolean awaitsSnapshots = pause.step() == TransactionPause.Step.DRAINED && down.isEmpty();
    limitNanos <<= awaitsSnapshots ? Math.min(slowSnapshots, MAX_DOUBLINGS) : 0;
    boolean isOverdue = nowNanos - seenNanos >= limitNanos;
    // The next leader must know this too, although it may have seen the pause later.
    slowPause = awaitsSnapshots && nowNanos - seenNanos >= limitNanos / 2 ? number : slowPause;
    if (!isLeader.getAsBoolean() || !(isOverdue || leavesOut)) {
      again.run();
      return;
    }
    if (isOverdue) {
      log.warn("a pause of transactions expires; it has waited for {}", pause.awaited());
    }
    ring.change(
        isOverdue
            ? new TransactionChange.Expire(number)
            : new TransactionChange.LeaveOut(number, down),
        nowNanos + MAX_PAUSE_NANOS,
        Answer.ended(again));
  }
}
