package io.quorate.node.identity;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.DiskMark;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Hello;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Procedure;
import io.quorate.gossip.Member;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.Alert;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.NodeState;
import io.quorate.node.state.Problem;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.EngineStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that runs on a copy of a disk. It would lack writes that it has acknowledged, and
 * votes that it has given. The peers have two kinds of evidence:
 *
 * <ul>
 *   <li><em>The original runs.</em> A peer finds that by a probe, and says so in its answer.
 *   <li><em>The original has run further.</em> While a node writes, it stores a {@link DiskMark}
 *       each second and at its stop, and then gossips it. Its peers store the last one, and name it
 *       in each hello. Domain controllers of Active Directory find a "USN rollback" in the same
 *       way.
 * </ul>
 *
 * <p>Owned by the first shard. The methods for hellos and problems are safe for any thread.
 */
public final class DiskCopies implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DiskCopies.class);
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long STORE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long MARK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A large cluster makes marks more rarely, so that gossip carries at most 20 a second. */
  private static final long MARK_NANOS_PER_NODE = TimeUnit.MILLISECONDS.toNanos(50);

  /** A refused node tries again within a second. This allows for a round trip of 4 s more. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A node that serves gives a rival that is just starting this time to stop first, and a random
   * time more. So two rivals that serve rarely both stop.
   */
  private static final long PRECEDENCE_NANOS = 2 * REPORT_NANOS;

  private final NodeCore node;
  private final StoredRefusal refusal;
  private final Worker worker;
  private final Executor thread;
  private final LogLimit logLimit;
  private final long start;

  /** The history of each disk. That of this node is on disk, and the others will be soon. */
  private final Map<UUID, DiskHistory> histories;

  /** The nodes whose gossip contradicts their history. Never iterated. */
  private final Set<UUID> forked = ConcurrentHashMap.newKeySet();

  /** The process of each node that has lacked the mark in a hello of this node. Never iterated. */
  private final Map<UUID, Long> oldProcesses = new ConcurrentHashMap<>();

  /** The last text that gossip had for each node. Never iterated. */
  private final Map<UUID, String> heard = new HashMap<>();

  private boolean isStoring;
  private boolean hasHeardNews;
  private long markedWrites;
  private long storedNanos;
  private long yieldAtNanos;
  private long contestedNanos;

  DiskCopies(NodeCore node, MarkFile stored, StoredRefusal refusal) {
    this.node = node;
    this.refusal = refusal;
    this.worker = node.worker();
    this.thread = node.environment().background().serial("marks");
    this.logLimit = new LogLimit(node.clock());
    this.start = node.environment().random().nextLong() | 1;
    this.histories = new ConcurrentSkipListMap<>(stored.histories);
    this.contestedNanos = node.clock().nanos() - 2 * PRECEDENCE_NANOS;
  }

  // ---------------------------------------------------------------------------------------------
  // Marks

  @Override
  public void start() {
    markedWrites = writes();
    storedNanos = node.clock().nanos();
    publish(historyOf(node.hostId()));
    if (!node.config().isAlone()) {
      worker.every(TICK_NANOS, this::tick);
    }
  }

  private DiskHistory historyOf(UUID hostId) {
    return histories.getOrDefault(hostId, DiskHistory.EMPTY);
  }

  /** Returns a number that changes whenever this node stores rows, metadata or a vote. */
  private long writes() {
    EngineStatus engine = node.engine().status();
    RaftStatus raft = node.ring().raft().status();
    return engine.commitLogRounds() + engine.flushes() + raft.lastIndex() + raft.term();
  }

  private void tick() {
    node.membership().members().forEach(this::hear);
    int nodes = node.metadata().members().size();
    long pauseNanos = Math.max(MARK_NANOS, nodes * MARK_NANOS_PER_NODE);
    boolean isDue = nodes > 1 && node.clock().nanos() - storedNanos >= pauseNanos;
    if (isDue && !isStoring && !node.life().isDraining() && refusal.reason() == null) {
      worker.start(store());
    }
  }

  /**
   * Marks the last writes of a node that stops, and tells its peers. Otherwise they would not miss
   * the writes of its last second.
   */
  public Procedure markLastWrites() {
    if (node.metadata().members().size() < 2 || refusal.reason() != null) {
      return Procedure.NOTHING;
    }
    return steps()
        .until(() -> !isStoring, STORE_POLL_NANOS)
        .run(() -> node.membership().members().forEach(this::hear))
        .then(this::store)
        .run(node.membership()::repeatFarewell)
        .onlyWhile(() -> node.life().state() != NodeState.STOPPED);
  }

  private void hear(Member member) {
    UUID hostId = member.hostId();
    if (hostId.equals(node.hostId()) || node.metadata().member(hostId) == null) {
      return;
    }
    if (member.diskMarks().equals(heard.put(hostId, member.diskMarks()))) {
      return;
    }
    DiskHistory told = DiskHistory.parse(member.diskMarks());
    DiskHistory remembered = historyOf(hostId);
    if (told.follows(remembered)) {
      hasHeardNews |= !told.equals(remembered);
      histories.put(hostId, told);
      forked.remove(hostId);
    } else if (!remembered.follows(told)) {
      forked.add(hostId); // the node has written to two disks
    }
  }

  private Procedure store() {
    long writes = writes();
    if (writes == markedWrites && !hasHeardNews) {
      return Procedure.NOTHING;
    }
    isStoring = true;
    DiskHistory own = historyOf(node.hostId());
    DiskHistory next = writes == markedWrites ? own : own.next(start);
    histories.keySet().removeIf(id -> !id.equals(node.hostId()) && node.metadata().isRemoved(id));
    MarkFile file = new MarkFile(histories);
    file.histories.put(node.hostId(), next);
    hasHeardNews = false;
    storedNanos = node.clock().nanos();
    return steps()
        .on(thread, () -> file.store(node.environment().files(), node.config().dataDirectory()))
        .run(() -> {
          markedWrites = writes;
          publish(next);
        })
        .ifFailed(why -> {
          hasHeardNews = true;
          if (logLimit.permits()) {
            log.warn(
                "cannot store the marks of the disks: {}. The node tries again by itself. Check the disk",
                why);
          }
        })
        .run(() -> isStoring = false);
  }

  private void publish(DiskHistory own) {
    histories.put(node.hostId(), own);
    node.membership().updateSelf(self -> self.withDiskMarks(own.text()));
  }

  @Nullable DiskMark markOf(UUID hostId) {
    return historyOf(hostId).last();
  }

  boolean lacks(DiskMark mark) {
    return !historyOf(node.hostId()).includes(mark);
  }

  /**
   * Stops this node.
   *
   * @param peer the name of the peer that remembers a mark which this node lacks
   */
  public void wentBack(String peer) {
    refusal.refuse(
        "the data directory is an old copy: "
            + peer
            + " has seen this node store writes that it lacks. Attach the newest disk, or replace"
            + " this node: start it with an empty data directory and replace_node. If all nodes have"
            + " gone back on purpose, stop them, create the file "
            + refusal.pathOf(StoredRefusal.ALL_BACK_FILE)
            + " on each one, and start them again");
  }

  /** Notes whether a peer has the mark that this node remembers of it. */
  void answered(Hello peer, Hello.Outcome answer) {
    if (answer == Hello.Outcome.OLD_DISK && histories.containsKey(peer.sender())) {
      oldProcesses.put(peer.sender(), peer.process());
    } else if (answer == Hello.Outcome.ACCEPTED && !oldProcesses.isEmpty()) {
      oldProcesses.computeIfPresent(peer.sender(), (_, old) -> old == peer.process() ? old : null);
    }
  }

  /** Returns a problem for each member that has shown an old copy of its disk. */
  List<Problem> problems() {
    return node.metadata().members().stream()
        .filter(
            member -> forked.contains(member.hostId()) || oldProcesses.containsKey(member.hostId()))
        .map(NodeInfo::internode)
        .map(host ->
            Alert.OLD_DISK.because(
                host.brief() + " has started on an old copy of its disk, which lacks writes"))
        .toList();
  }

  // ---------------------------------------------------------------------------------------------
  // Rivals

  /**
   * A peer refuses this process, because it knows another one with its host ID.
   *
   * @param isRunning whether the other process has answered since; otherwise it may have ended
   */
  void hasRival(Endpoint peer, boolean isRunning) {
    node.shard()
        .execute(() -> {
          long nowNanos = node.clock().nanos();
          if (nowNanos - contestedNanos >= 2 * PRECEDENCE_NANOS) {
            yieldAtNanos =
                nowNanos
                    + PRECEDENCE_NANOS
                    + node.environment().random().nextLong(PRECEDENCE_NANOS);
          }
          contestedNanos = nowNanos;
          if (isRunning && (!node.life().isNormal() || nowNanos - yieldAtNanos >= 0)) {
            refusal.refuse(
                "another process runs with this node's identity (seen by "
                    + peer.brief()
                    + "); each node needs a data directory of its own. If that process is off for"
                    + " good, create the file "
                    + refusal.pathOf(StoredRefusal.CONSENT_FILE)
                    + " and start again");
          }
        });
  }

  /** Returns whether a peer has lately refused this process for another one. */
  public boolean isContested() {
    return node.clock().nanos() - contestedNanos < REPORT_NANOS;
  }
}
