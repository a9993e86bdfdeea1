package io.quorate.paxos;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.replica.AwaitedRange;
import io.quorate.environment.Clock;
import io.quorate.paxos.PaxosRequest.Partition;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The partitions of one shard where this replica has skipped a proposal. It had accepted the
 * proposal, then missed some messages, and has now applied a later one. The skipped proposal may
 * have been chosen, and the rows of this replica may lack it.
 *
 * <p>A majority has applied it by now, so a read that begins now finds it. A read that began
 * earlier may rely on this replica. Example: A and B accept {@code x = 1}, and the client is told
 * "applied". A read at QUORUM gets the old {@code x} from C, and waits at B. Meanwhile A and C
 * apply {@code x = 1}, and C becomes the proposer. B hears only of its second proposal.
 *
 * <p>So this replica refuses each read that can have begun before the skip, and the coordinator
 * asks another replica. A read says how long ago it can have begun: its timeout.
 *
 * <p>Owned by the shard.
 */
final class SkippedProposals {
  /** No replica works on a request for longer. The record on the disk expires then, too. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(RegisterRows.OUTCOME_SECONDS);

  /** A coordinator notices its timeout a little late. */
  private static final long MARGIN_NANOS = 4 * TimeoutWheel.TICK_NANOS;

  private static final int MAX_PARTITIONS = 1_000;
  private static final int MAX_KEY_BYTES = 1 << 20;

  private final Clock clock;

  /** The time of the last skip of each partition. The oldest is first. */
  private final LinkedHashMap<Partition, Long> skipped = new LinkedHashMap<>();

  /** The time of the last skip that had no room in the map. It counts for all partitions. */
  private long overflowNanos;

  private long keyBytes;

  SkippedProposals(Clock clock) {
    this.clock = clock;
    this.overflowNanos = clock.nanos() - KEPT_NANOS;
  }

  void add(Partition partition) {
    if (skipped.putLast(partition, clock.nanos()) == null) {
      keyBytes += partition.key().length;
    }
    while (skipped.size() > MAX_PARTITIONS || keyBytes > MAX_KEY_BYTES) {
      Map.Entry<Partition, Long> oldest = skipped.pollFirstEntry();
      keyBytes -= oldest.getKey().key().length;
      overflowNanos = oldest.getValue();
    }
  }

  /** Returns whether no read is refused. Called for each read. */
  boolean isEmpty() {
    if (!skipped.isEmpty() && clock.nanos() - skipped.lastEntry().getValue() >= KEPT_NANOS) {
      skipped.clear();
      keyBytes = 0;
    }
    return skipped.isEmpty();
  }

  /** Returns whether a read can have begun before a skip in its range. */
  boolean concern(AwaitedRange range) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(range.updates().timeoutMillis());
    if (timeoutNanos == 0 || skipped.isEmpty()) {
      return false;
    }
    long beganNanos = clock.nanos() - Math.min(timeoutNanos + MARGIN_NANOS, KEPT_NANOS);
    for (Map.Entry<Partition, Long> each : skipped.reversed().entrySet()) {
      if (each.getValue() - beganNanos < 0) {
        return false;
      }
      if (each.getKey().isIn(range)) {
        return true;
      }
    }
    return overflowNanos - beganNanos > 0;
  }
}
