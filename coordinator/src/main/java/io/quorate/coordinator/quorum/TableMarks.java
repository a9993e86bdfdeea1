package io.quorate.coordinator.quorum;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.MarkTables;
import io.quorate.metadata.repair.MarkedTables;
import io.quorate.metadata.settings.ClusterVersion;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Adds tables to the {@link MarkedTables}, with one proposal at a time. Safe for use from every
 * shard.
 */
public final class TableMarks {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MetadataRing ring;
  private final Clock clock;
  private final Set<UUID> wanted = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isProposing = new AtomicBoolean();

  TableMarks(MetadataRing ring, Clock clock) {
    this.ring = ring;
    this.clock = clock;
  }

  /**
   * Asks for the mark of a table, if a write needs it.
   *
   * @return true if the table has its mark, or needs none
   */
  public boolean request(UUID table, long plannedEpoch) {
    ClusterMetadata now = ring.metadata();
    if (!now.has(ClusterVersion.MARKED_TABLES)
        || now.repairRounds().marked().had(table, now.epoch())
        || (now.table(table) == null && plannedEpoch <= now.epoch())) {
      return true;
    }
    wanted.add(table);
    proposeWanted();
    return false;
  }

  /** Proposes the requested marks that are not set yet, and returns whether there are any. */
  public boolean proposeWanted() {
    if (!wanted.isEmpty() && isProposing.compareAndSet(false, true)) {
      SortedSet<UUID> tables = new TreeSet<>(wanted);
      ring.change(
          new MarkTables(tables),
          clock.nanos() + TIMEOUT_NANOS,
          Callback.of(
              outcome -> {
                isProposing.set(false);
                if (!(outcome instanceof ChangeOutcome.Conflict)) {
                  wanted.removeAll(tables);
                  proposeWanted();
                }
              },
              _ -> isProposing.set(false)));
    }
    return !wanted.isEmpty();
  }
}
