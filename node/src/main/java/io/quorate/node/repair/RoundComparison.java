package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.repair.TableRepair.Kind;
import io.quorate.coordinator.repair.TableRepair.Report;
import io.quorate.coordinator.repair.TableRepair.Scope;
import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The second step of a repair round on one node: compares the rows whose first replica is this
 * node. There are two parts:
 *
 * <ul>
 *   <li>The data that a replica may lack. Normally there is none, and nothing is read.
 *   <li>1/512 of these rows, to find unexpected differences. They are read only after the first
 *       part is complete: until then, differences are expected.
 * </ul>
 *
 * <p>Both parts skip the ranges that move, also if the move begins during the comparison.
 *
 * <p>Ranges that could not be compared are tried again. If a replica stays down, it is left out of
 * the round after a while. Then the comparison begins again without it. After a restart of this
 * node, the first part continues where it had stopped ({@link ComparisonLog}). If the process has
 * ended during several comparisons of a table, the next one waits ({@code CrashLoopGuard}).
 *
 * <p>Owned by one shard.
 */
final class RoundComparison {

  private final RepairState storage;
  private final TableRepairs repairs;
  private final RepairCounters counters;
  private final ComparisonLog progress;
  private final BooleanSupplier isObsolete;
  private final ArrayDeque<Scope> lacking = new ArrayDeque<>();
  private final ArrayDeque<Scope> checks = new ArrayDeque<>();
  private final Backoff backoff;

  /**
   * @param isObsolete returns whether the comparison is no longer needed
   */
  RoundComparison(
      NodeCore node,
      ClusterMetadata metadata,
      TableRepairs repairs,
      RepairCounters counters,
      ComparisonLog progress,
      BooleanSupplier isObsolete) {
    this.storage = node.engine().repairState();
    this.repairs = repairs;
    this.counters = counters;
    this.progress = progress;
    this.isObsolete = isObsolete;
    this.backoff = Backoff.ofBackgroundWork(node.environment().random());
    RepairRounds rounds = metadata.repairRounds();
    Set<UUID> absent = new TreeSet<>(rounds.newest().absent());
    for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
      List<TokenRange> own =
          metadata.placement().tokensOfFirstReplica(node.hostId(), keyspace.name(), absent);
      List<TokenRange> checked = rounds.completelyCompared(own);
      boolean mayLack = !rounds.compareSince().isEmpty() || rounds.held(keyspace.name()).hasDue();
      for (TableMetadata table : keyspace.tables().values()) {
        UUID id = table.id();
        if (mayLack) {
          List<TokenRange> remaining = TokenRange.intersection(own, progress.remaining(id));
          lacking.addFirst(new Scope(id, remaining, true, Kind.LACKING, absent));
        }
        checks.addLast(new Scope(id, checked, true, Kind.CHECK, absent));
      }
    }
  }

  /** Compares until all rows are equal, or until the comparison is obsolete. */
  Procedure compareAll() {
    Scope scope = lacking.isEmpty() ? checks.poll() : lacking.poll();
    if (scope == null || isObsolete.getAsBoolean()) {
      return NOTHING;
    }
    return steps()
        .<Boolean>receive(
            answer -> storage.beginComparison(scope.table(), answer),
            mayBegin -> mayBegin ? compare(scope) : retryLater(scope, scope.tokens()))
        .then(this::compareAll);
  }

  private Procedure compare(Scope scope) {
    return steps()
        .<Report>receive(
            ended ->
                repairs.add(
                    scope, scope.onlyLacking(), isObsolete, token -> reached(scope, token), ended),
            report -> ended(scope, report));
  }

  private void reached(Scope scope, long token) {
    if (scope.onlyLacking()) {
      progress.repairedThrough(scope.table(), token);
    }
  }

  private Procedure ended(Scope scope, Report report) {
    storage.endComparison(scope.table());
    counters.compared(report);
    if (!report.skipped().isEmpty()) {
      return retryLater(scope, report.skipped());
    }
    backoff.reset();
    return NOTHING;
  }

  private Procedure retryLater(Scope scope, List<TokenRange> tokens) {
    ArrayDeque<Scope> waiting = scope.onlyLacking() ? lacking : checks;
    waiting.addLast(scope.of(tokens));
    return steps().sleep(backoff.nextNanos());
  }
}
