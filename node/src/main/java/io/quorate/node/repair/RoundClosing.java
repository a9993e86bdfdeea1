package io.quorate.node.repair;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.lock.HeldIntent;
import io.quorate.environment.Answer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.RepairRound;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of a repair round on one node: the node closes the round. Afterwards, it neither
 * sends nor applies any write that it planned before the round. The node does these things in
 * order:
 *
 * <ol>
 *   <li>It plans all new requests with the new metadata.
 *   <li>It waits until earlier writes have ended, and their hints and batches have been delivered.
 *       Hints for absent and joining nodes are kept.
 *   <li>It waits until the rows of damaged SSTables have been restored.
 *   <li>It notes its oldest intent. The transaction may still be applied with that timestamp, so
 *       the round counts as begun no later, and no newer tombstone is purged.
 *   <li>It flushes all memtables, so that no crash can lose a tombstone that other nodes purge.
 * </ol>
 *
 * <p>Owned by the metadata ring's shard.
 */
final class RoundClosing {
  private static final Logger log = LoggerFactory.getLogger(RoundClosing.class);
  private static final long LOOK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A report names more lacking nodes only if they are at most half of the cluster. */
  private static final int MAX_NAMED_NODES = 16;

  private final RoundServices node;
  private final long round;
  private final long beginNanos;
  private final Consumer<CloseRound> closed;
  private long startSeconds;
  private Map<UUID, Long> hintFiles = Map.of();
  private volatile String waitsFor = "earlier writes";

  /**
   * @param closed called on the shard with the report of this node
   */
  RoundClosing(RoundServices node, RepairRound round, Consumer<CloseRound> closed) {
    this.node = node;
    this.round = round.number();
    this.startSeconds = node.environment().clock().wallSeconds();
    this.beginNanos = node.environment().clock().nanos();
    this.closed = closed;
  }

  long round() {
    return round;
  }

  /** Describes what the node waits for. Safe for any thread. */
  String waitsFor() {
    return waitsFor;
  }

  void start() {
    node.passShards(() ->
        node.ring()
            .whenDurable(() ->
                node.shard()
                    .schedule(
                        node.writeEndNanos().getAsLong(),
                        () ->
                            node.hints()
                                .mark(
                                    node.shard(),
                                    files -> {
                                      hintFiles = files;
                                      look();
                                    }))));
  }

  /** Returns whether the cluster still waits for this node. */
  boolean isAwaited() {
    RepairRound newest = node.ring().metadata().repairRounds().newest();
    return newest.number() == round
        && newest.step() == RepairRound.Step.CLOSING
        && newest.awaits(node.hostId());
  }

  private void look() {
    if (!isAwaited()) {
      return;
    }
    ClusterMetadata metadata = node.ring().metadata();
    boolean isPatient = node.environment().clock().nanos() - beginNanos < node.patienceNanos();
    SortedSet<UUID> undelivered = undelivered(metadata);
    if (!undelivered.isEmpty() && isPatient) {
      waitAndLook("the delivery of hints");
    } else if (node.hasDamage()) {
      if (!isPatient) {
        node.leaveRound();
      }
      waitAndLook("rows of damaged SSTables");
    } else {
      // A node that is up, but did not accept its hints in time, is compared with other replicas.
      node.lacking().addAll(undelivered, metadata.epoch());
      node.batches()
          .hasBefore(
              round,
              hasSome -> {
                if (hasSome) {
                  waitAndLook("logged batches");
                } else {
                  noteIntents();
                }
              });
    }
  }

  /** Returns the nodes in the round that have not received all hints from before the round. */
  private SortedSet<UUID> undelivered(ClusterMetadata metadata) {
    SortedSet<UUID> undelivered = new TreeSet<>(node.hints().undelivered(hintFiles));
    undelivered.removeAll(metadata.repairRounds().newest().absent());
    // A joining node has only ranges that move. They are compared when it has joined.
    undelivered.removeIf(target -> metadata.node(target) == null && !metadata.isRemoved(target));
    return undelivered;
  }

  private void waitAndLook(String why) {
    waitsFor = why;
    node.shard().schedule(LOOK_EVERY_NANOS, this::look);
  }

  private void noteIntents() {
    if (node.ring().metadata().transactions().tables().isEmpty()) {
      flush();
      return;
    }
    Answer<List<HeldIntent>, ReplicaRefusal> answer =
        Answer.of(
            intents -> {
              for (HeldIntent intent : intents) {
                // A deletion in the transaction may have the timestamp before that of the intent.
                long seconds = TimeUnit.MICROSECONDS.toSeconds(intent.timestampMicros() - 1);
                startSeconds = Math.min(startSeconds, seconds);
              }
              flush();
            },
            refusal -> waitAndLook("its Paxos registers"));
    node.serial().intents(answer.on(node.shard()));
  }

  private void flush() {
    waitsFor = "the flush of its memtables";
    node.engine()
        .flushAll(
            Answer.of(
                done ->
                    node.engine()
                        .repairState()
                        .reportArrivals(
                            Answer.of(
                                arrivals -> node.shard().execute(() -> close(arrivals)),
                                failure -> tryAgain(String.valueOf(failure.getMessage())))),
                failure -> tryAgain(String.valueOf(failure.getMessage()))));
  }

  private void tryAgain(String why) {
    log.warn("cannot close repair round {} yet: {}", round, why);
    node.shard().execute(() -> waitAndLook("a flush that has failed"));
  }

  private void close(Map<UUID, Long> arrivals) {
    ClusterMetadata metadata = node.ring().metadata();
    long least = Long.MAX_VALUE;
    for (Map.Entry<UUID, Long> arrival : arrivals.entrySet()) {
      if (metadata.table(arrival.getKey()) != null) {
        least = Math.min(least, arrival.getValue());
      }
    }
    node.noteUnreportedWrites();
    waitsFor = "the metadata ring";
    SortedSet<UUID> lacking = node.lacking().all();
    // After a power loss, each node would name all nodes, and each node would get all these lists.
    boolean mayAllLack = lacking.size() > Math.max(MAX_NAMED_NODES, metadata.nodes().size() / 2);
    if (mayAllLack) {
      lacking.retainAll(Set.of(node.hostId()));
    }
    closed.accept(new CloseRound(round, node.hostId(), startSeconds, least, lacking, mayAllLack));
  }
}
