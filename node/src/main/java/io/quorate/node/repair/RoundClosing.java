package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.data.HintedHandoff;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of a repair round on one node: the node closes the round. Afterwards, the writes
 * that it planned before the round have ended. The node does these things in order:
 *
 * <ol>
 *   <li>It plans all new requests with the new metadata.
 *   <li>It waits until earlier writes have ended, and replays their incomplete batches.
 *   <li>It waits until their hints and batches have been delivered. Hints for absent and joining
 *       nodes are kept. It reports if any are left, so that the purge waits for them.
 *   <li>It waits until the rows of damaged SSTables have been restored, and until the tables of its
 *       batches are marked.
 *   <li>It runs the {@link RoundCheck} of each feature. These may keep the horizon of its ranges.
 *   <li>It flushes all memtables, so that no crash can lose a tombstone that other nodes purge.
 * </ol>
 *
 * <p>Owned by the first shard.
 */
final class RoundClosing {
  private static final Logger log = LoggerFactory.getLogger(RoundClosing.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A report names more lacking nodes only if they are at most half of the cluster. */
  private static final int MAX_NAMED_NODES = 16;

  /** A report names at most this many tables, in 6 KB. The others lower its common timestamp. */
  private static final int MAX_NAMED_TABLES = 256;

  private final NodeCore node;
  private final DataParts data;
  private final RoundServices rounds;
  private final long round;
  private final long beginNanos;
  private final Consumer<CloseRound> closed;
  private final long startSeconds;
  private Map<UUID, Long> hintFiles = Map.of();
  private boolean hasBatches;
  private volatile String waitsFor = "earlier writes";

  /**
   * @param closed called on the shard with the report of this node
   */
  RoundClosing(RoundServices rounds, RepairRound round, Consumer<CloseRound> closed) {
    this.node = rounds.node();
    this.data = rounds.data();
    this.rounds = rounds;
    this.round = round.number();
    this.startSeconds = node.clock().wallSeconds();
    this.beginNanos = node.clock().nanos();
    this.closed = closed;
  }

  long round() {
    return round;
  }

  /** Describes what the node waits for. Safe for any thread. */
  String waitsFor() {
    return waitsFor;
  }

  Procedure close() {
    // A step that has to wait fails with the thing that it waits for. The attempt then begins at
    // its top, because hints or damage may have come since.
    Procedure attempt =
        steps()
            .then(this::awaitHintsAndRefills)
            .then(this::awaitBatches)
            .forEach(rounds.checks(), check -> check.beforeClosingRound(this::keepHorizon))
            .then(this::flushAndReport);
    return node.settle()
        .then(this::awaitEarlierWrites)
        .then(attempt.retry(() -> CHECK_INTERVAL_NANOS, why -> waitsFor = why))
        .onlyWhile(this::isAwaited);
  }

  /** Returns whether the cluster still waits for this node. */
  boolean isAwaited() {
    RepairRound newest = node.metadata().repairRounds().newest();
    return newest.number() == round
        && newest.step() == RepairRound.Step.CLOSING
        && newest.awaits(node.hostId());
  }

  /** Ends the writes that were planned before the round, and notes the hints that they leave. */
  private Procedure awaitEarlierWrites() {
    return steps()
        .sleep(node.settings().writeEndNanos())
        .await(this::replayBatches)
        .<Map<UUID, Long>>receive(
            marked -> data.hints().mark(node.shard(), marked),
            files -> steps().run(() -> hintFiles = files));
  }

  /** A batch cannot wait until it is due, because this round may let the purge pass it. */
  private void replayBatches(Runnable ended) {
    data.batches().replay().replayBefore(round, node.clock().nanos() + rounds.graceNanos(), ended);
  }

  private Procedure awaitHintsAndRefills() {
    ClusterMetadata metadata = node.metadata();
    boolean isInGracePeriod = isInGracePeriod();
    SortedSet<UUID> undelivered = undelivered(metadata);
    if (!undelivered.isEmpty() && isInGracePeriod) {
      return fail("the delivery of hints");
    }
    boolean hasDamage = rounds.hasDamage();
    if (hasDamage || !data.batches().hasAllMarks()) {
      if (!isInGracePeriod) {
        rounds.leaveRound();
      }
      return fail(hasDamage ? "rows of damaged SSTables" : "the marks of tables with batches");
    }
    // A node that is up, but did not accept its hints in time, is compared with other replicas.
    data.lacking().addAll(undelivered, metadata.epoch());
    return NOTHING;
  }

  /** Returns the nodes in the round that have not received all hints from before the round. */
  private SortedSet<UUID> undelivered(ClusterMetadata metadata) {
    SortedSet<UUID> undelivered = new TreeSet<>(data.hints().undelivered(hintFiles));
    undelivered.removeAll(metadata.repairRounds().newest().absent());
    undelivered.removeIf(target -> HintedHandoff.isOfJoin(metadata, target));
    return undelivered;
  }

  private boolean hasUndeliveredWrites() {
    ClusterMetadata metadata = node.metadata();
    return hasBatches
        || data.batches().replay().hasIncomplete()
        || Stream.of(data.hints().undelivered(hintFiles), data.hints().withPostponed())
            .flatMap(Set::stream)
            .anyMatch(target -> metadata.member(target) != null || metadata.isRemoved(target));
  }

  /** A batch may never end by itself: its replica is down, and the window for hints is over. */
  private Procedure awaitBatches() {
    return steps()
        .<Boolean>receive(
            answer -> data.batches().replay().hasBefore(round, answer),
            hasSome -> {
              hasBatches = hasSome;
              return hasSome && isInGracePeriod() ? fail("logged batches") : NOTHING;
            });
  }

  private boolean isInGracePeriod() {
    return node.clock().nanos() - beginNanos < rounds.graceNanos();
  }

  /** Reports this node as lacking writes, so that its ranges keep their horizon (rule A10). */
  private void keepHorizon(String why) {
    log.info("repair round {} frees no tombstones in the ranges of this node: {}", round, why);
    data.lacking().suspect(Set.of(node.hostId()), node.metadata().epoch());
  }

  private Procedure flushAndReport() {
    waitsFor = "the flush of its memtables";
    return steps()
        .io(node.engine()::flushAllInBackground)
        .ask(node.engine().repairState()::reportUnrepaired, FileFailure::describe, this::report)
        .orElse(why -> {
          log.warn(
              "cannot close repair round {} yet: {}. The node tries again by itself. If this repeats, check the disk",
              round,
              why);
          return fail("a flush that has failed");
        });
  }

  /**
   * @param unrepaired for each table, the lowest timestamp that has arrived since the last round
   */
  private Procedure report(Map<UUID, Long> unrepaired) {
    ClusterMetadata metadata = node.metadata();
    RepairRounds earlier = metadata.repairRounds();
    // Timestamps from clocks are not much older than the last round.
    long usualMicros =
        TimeUnit.SECONDS.toMicros(earlier.equalSeconds() - earlier.newest().marginSeconds());
    List<Map.Entry<UUID, Long>> oldestFirst =
        unrepaired.entrySet().stream()
            .filter(arrival -> metadata.table(arrival.getKey()) != null)
            .sorted(Map.Entry.comparingByValue())
            .toList();
    SortedMap<UUID, Long> backdated = new TreeMap<>();
    long least = Long.MAX_VALUE;
    for (Map.Entry<UUID, Long> arrival : oldestFirst) {
      if (arrival.getValue() < usualMicros && backdated.size() < MAX_NAMED_TABLES) {
        backdated.put(arrival.getKey(), arrival.getValue());
        least = usualMicros;
      } else {
        least = Math.min(least, arrival.getValue());
      }
    }
    rounds.noteUnreportedWrites();
    waitsFor = "the metadata ring";
    SortedSet<UUID> lacking = data.lacking().all();
    // After a power loss, each node would name all nodes, and each node would get all these lists.
    boolean mayAllLack = lacking.size() > Math.max(MAX_NAMED_NODES, metadata.nodes().size() / 2);
    if (mayAllLack) {
      lacking.retainAll(Set.of(node.hostId()));
    }
    closed.accept(
        new CloseRound(
            round,
            node.hostId(),
            startSeconds,
            least,
            lacking,
            mayAllLack,
            backdated,
            hasUndeliveredWrites()));
    return NOTHING;
  }
}
