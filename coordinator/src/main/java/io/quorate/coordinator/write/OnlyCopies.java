package io.quorate.coordinator.write;

import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.environment.Clock;
import io.quorate.environment.LogLimit;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.row.Mutation;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what becomes of the writes that only a hint or the batch log of this node has. {@link
 * WriteCopies} decides it. Safe for concurrent use.
 */
public final class OnlyCopies {
  private static final Logger log = LoggerFactory.getLogger(OnlyCopies.class);

  private final RepairState repairState;
  private final LogLimit logLimit;
  private final Map<String, Long> givenUp = new ConcurrentHashMap<>();
  private volatile Consumer<Mutation> watcher = _ -> {};

  public OnlyCopies(Clock clock, RepairState repairState) {
    this.repairState = repairState;
    this.logLimit = new LogLimit(clock);
  }

  /**
   * Notes a copy before it is sent. Its first replica may have closed the present round already, so
   * this node reports its timestamp. Otherwise the comparison could begin after the write.
   */
  void sends(Mutation mutation) {
    repairState.noteUnrepaired(mutation.tableId(), mutation.oldestMicros());
  }

  /**
   * @param table the names of the keyspace and the table
   */
  void giveUp(String table, Mutation mutation) {
    IrreversibleStep.ONLY_COPY.reached();
    watcher.accept(mutation);
    if (givenUp.merge(table, 1L, Long::sum) == 1 || logLimit.permits()) {
      log.error(
          "a write to {} from a hint or a logged batch is given up, and may be lost: it could bring"
              + " deleted rows back, or its row has no replica any more. Repeat the write",
          table);
    }
  }

  /** Shows each write that is given up from now on to a checker of the simulation. */
  public void watch(Consumer<Mutation> checker) {
    watcher = checker;
  }

  /** Returns the number of writes that were given up since the start, by keyspace and table. */
  public SortedMap<String, Long> givenUp() {
    return new TreeMap<>(givenUp);
  }
}
