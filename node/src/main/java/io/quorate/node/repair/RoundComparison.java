package io.quorate.node.repair;

import io.quorate.coordinator.repair.TableRepair.Kind;
import io.quorate.coordinator.repair.TableRepair.Report;
import io.quorate.coordinator.repair.TableRepair.Scope;
import io.quorate.environment.Backoff;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.RepairRounds;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The second step of a repair round on one node: compares the rows whose first replica is this
 * node. There are two parts:
 *
 * <ul>
 *   <li>The data that a replica may lack. Normally there is none, and nothing is read.
 *   <li>1/512 of these rows, to find unexpected differences. They are read slowly, and only after
 *       the first part is complete: until then, differences are expected.
 * </ul>
 *
 * <p>Both parts skip the ranges that move, also if the move begins during the comparison.
 *
 * <p>Ranges that could not be compared are tried again. If a replica stays down, it is left out of
 * the round after a while. Then the comparison begins again without it. After a restart of this
 * node, the first part continues where it had stopped ({@link ComparisonLog}). If the process has
 * ended during several comparisons of a table, the next one waits ({@code Attempts}).
 *
 * <p>Owned by one shard.
 */
final class RoundComparison {

  /** The rate at which each replica reads the rows of the second part. */
  private static final long CHECK_BYTES_PER_SECOND = 4 << 20;

  private final Shard shard;
  private final RepairState storage;
  private final TableRepairs repairs;
  private final RepairCounters counters;
  private final ComparisonLog progress;
  private final BooleanSupplier isObsolete;
  private final Runnable done;
  private final ArrayDeque<Scope> lacking = new ArrayDeque<>();
  private final ArrayDeque<Scope> checks = new ArrayDeque<>();
  private final Backoff backoff;

  /**
   * @param bytesPerSecond returns the rate at which each replica reads the data of the first part;
   *     0 for no limit
   * @param isObsolete returns whether the comparison is no longer needed
   * @param done called on the shard when all rows have been compared
   */
  RoundComparison(
      Shard shard,
      Randomness random,
      UUID hostId,
      ClusterMetadata metadata,
      RepairState storage,
      TableRepairs repairs,
      RepairCounters counters,
      ComparisonLog progress,
      LongSupplier bytesPerSecond,
      BooleanSupplier isObsolete,
      Runnable done) {
    this.shard = shard;
    this.storage = storage;
    this.repairs = repairs;
    this.counters = counters;
    this.progress = progress;
    this.isObsolete = isObsolete;
    this.done = done;
    this.backoff = Backoff.ofBackgroundWork(random);
    RepairRounds rounds = metadata.repairRounds();
    Set<UUID> absent = new TreeSet<>(rounds.newest().absent());
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      List<TokenRange> own = metadata.tokensOfFirstReplica(hostId, keyspace.name(), absent);
      List<TokenRange> checked = rounds.completelyCompared(own);
      boolean mayLack = !rounds.compareSince().isEmpty() || rounds.held(keyspace.name()).hasDue();
      for (TableMetadata table : keyspace.tables().values()) {
        UUID id = table.id();
        if (mayLack) {
          List<TokenRange> remaining = TokenRange.intersection(own, progress.remaining(id));
          lacking.addFirst(new Scope(id, remaining, true, Kind.LACKING, absent, bytesPerSecond));
        }
        checks.addLast(
            new Scope(id, checked, true, Kind.CHECK, absent, () -> CHECK_BYTES_PER_SECOND));
      }
    }
  }

  void start() {
    next();
  }

  private void next() {
    if (isObsolete.getAsBoolean()) {
      return;
    }
    Scope scope = lacking.isEmpty() ? checks.poll() : lacking.poll();
    if (scope == null) {
      done.run();
    } else {
      storage.beginComparison(
          scope.table(), mayBegin -> shard.execute(() -> begin(scope, mayBegin)));
    }
  }

  private void begin(Scope scope, boolean mayBegin) {
    if (mayBegin) {
      repairs.add(
          scope,
          scope.onlyLacking(),
          isObsolete,
          token -> reached(scope, token),
          report -> ended(scope, report));
    } else {
      retryLater(scope, scope.tokens());
    }
  }

  private void reached(Scope scope, long token) {
    if (scope.onlyLacking()) {
      progress.repairedThrough(scope.table(), token);
    }
  }

  private void ended(Scope scope, Report report) {
    storage.endComparison(scope.table());
    counters.compared(report);
    if (report.skipped().isEmpty()) {
      backoff.reset();
      next();
    } else {
      retryLater(scope, report.skipped());
    }
  }

  private void retryLater(Scope scope, List<TokenRange> tokens) {
    ArrayDeque<Scope> waiting = scope.onlyLacking() ? lacking : checks;
    waiting.addLast(scope.of(tokens));
    shard.schedule(backoff.nextNanos(), this::next);
  }
}
