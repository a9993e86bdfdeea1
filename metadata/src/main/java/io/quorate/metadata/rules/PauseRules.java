package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.metadata.transactions.TransactionPause.Step;
import io.quorate.metadata.transactions.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies one change to the {@link TransactionState}. Deterministic. */
public final class PauseRules {
  private static final int MAX_PAUSES = 100;

  private final ClusterMetadata metadata;

  /** The epoch of the change. */
  private final long epoch;

  // The components of the next state.
  private final SortedSet<UUID> tables;
  private final List<TransactionPause> pauses;
  private long fence;

  private PauseRules(ClusterMetadata metadata, long epoch) {
    this.metadata = metadata;
    this.epoch = epoch;
    this.tables = new TreeSet<>(metadata.transactions().tables());
    this.pauses = new ArrayList<>(metadata.transactions().pauses());
    this.fence = metadata.transactions().fence();
  }

  static ChangeOutcome apply(ClusterMetadata metadata, TransactionChange change) {
    PauseRules rules = new PauseRules(metadata, metadata.epoch() + 1);
    return switch (change) {
      case TransactionChange.Admit admit -> rules.admit(admit.tables());
      case TransactionChange.PauseForDrop drop -> rules.pauseForDrop(drop);
      case TransactionChange.Report report -> rules.report(report);
      case TransactionChange.LeaveOut leave -> rules.leaveOut(leave);
      case TransactionChange.Expire expire -> rules.expire(expire.pause());
    };
  }

  /** Lets the pauses follow a change of the tables or of the running backup. */
  static ClusterMetadata follow(ClusterMetadata changed) {
    PauseRules rules = new PauseRules(changed, changed.epoch());
    rules.tables.removeIf(id -> changed.table(id) == null);
    rules.pauses.removeIf(pause -> pause.backup() == 0 && rules.keyspacesOf(pause).isEmpty());
    rules.followBackup();
    return rules.state().equals(changed.transactions()) ? changed : rules.at(changed.epoch());
  }

  /** Returns whether a change ends in a conflict now, because it needs a drained pause. */
  public static boolean needsPause(ClusterMetadata metadata, MetadataChange change) {
    Predicate<TableMetadata> isLost =
        switch (change) {
          case MetadataChange.DropTable _, MetadataChange.DropKeyspace _ ->
              table -> !metadata.retired().retires(table) && metadata.isNamed(table.id());
          case MetadataChange.RemovalChange.Expire expire -> {
            Removal removal = metadata.retired().removals().get(expire.removal());
            yield table ->
                removal != null
                    && removal.keepsRows()
                    && removal.tables().stream().anyMatch(it -> it.id().equals(table.id()));
          }
          case MetadataChange.AlterKeyspace alter when dropsDatacenter(metadata, alter) ->
              _ -> true;
          default -> null;
        };
    if (isLost == null) {
      return false;
    }
    // It could delete the only commit record of a transaction, whose other partitions would abort.
    Scope scope = scopeOf(metadata, change);
    TransactionPause wanted = new PauseRules(metadata, 0).created(0, scope.keyspace, scope.table);
    TransactionPause pause = metadata.transactions().pauseOfDrop(scope.keyspace, scope.table);
    return (pause == null || pause.step() != Step.DRAINED)
        && metadata.transactions().tables().stream()
            .map(metadata::table)
            .anyMatch(table -> table != null && wanted.covers(table) && isLost.test(table));
  }

  /** The tables of a pause. An empty name stands for all. */
  public record Scope(String keyspace, String table) {}

  /** Returns the tables that are paused if a change {@link #needsPause}. */
  public static Scope scopeOf(ClusterMetadata metadata, MetadataChange change) {
    Removal removal =
        change instanceof MetadataChange.RemovalChange.Expire expire
            ? metadata.retired().removals().get(expire.removal())
            : null;
    if (removal != null && removal.keepsRows()) {
      String table = removal.schema().tables().firstKey();
      return new Scope(
          removal.home(), removal.isOfKeyspace() ? "" : Removal.hidden(table, removal.epoch()));
    }
    return change instanceof MetadataChange.AlterKeyspace
        ? new Scope("", "")
        : new Scope(
            change.keyspaceName(), change instanceof MetadataChange.DropTable it ? it.name() : "");
  }

  /**
   * Returns whether a change takes a keyspace out of a data centre. Afterwards, no node could end
   * the transactions of this data centre at LOCAL_SERIAL. They may span keyspaces, so the change
   * needs a pause of all tables. A data centre that is still being added has had no transactions.
   */
  private static boolean dropsDatacenter(
      ClusterMetadata metadata, MetadataChange.AlterKeyspace alter) {
    KeyspaceMetadata old = metadata.keyspace(alter.name());
    Transition running = metadata.alterationOf(alter.name());
    Transition.Alteration replaced = running == null ? null : running.alteration();
    if (old == null) {
      return false;
    }
    Replication before = replaced == null ? old.replication() : replaced.before();
    List<String> datacenters =
        metadata.members().stream()
            .filter(node -> !node.isWitness())
            .map(NodeInfo::datacenter)
            .distinct()
            .toList();
    if (alter.replication() instanceof Replication.Simple) {
      // Any partition may then lack replicas in one of the data centres.
      return old.replication() instanceof Replication.NetworkTopology
          && before instanceof Replication.NetworkTopology
          && datacenters.size() > 1;
    }
    return datacenters.stream()
        .filter(each -> before.includes(each) && old.replication().includes(each))
        .anyMatch(each -> !alter.replication().includes(each));
  }

  /** Returns the outcome of an ALTER KEYSPACE, without the pause that it has waited for. */
  static ChangeOutcome altered(
      ClusterMetadata before, MetadataChange.AlterKeyspace alter, ChangeOutcome outcome) {
    TransactionPause pause = before.transactions().pauseOfDrop("", "");
    if (pause == null
        || !dropsDatacenter(before, alter)
        || !(outcome instanceof ChangeOutcome.Applied applied)) {
      return outcome;
    }
    PauseRules rules = new PauseRules(applied.metadata(), applied.metadata().epoch());
    rules.pauses.remove(pause);
    return rules.applied();
  }

  private TransactionState state() {
    return new TransactionState(tables, pauses, fence);
  }

  private ClusterMetadata at(long newEpoch) {
    return metadata.at(newEpoch, draft -> draft.transactions = state());
  }

  private ChangeOutcome applied() {
    return new ChangeOutcome.Applied(at(epoch));
  }

  /** Gives a backup a new number. It then gets a new pause, and takes all snapshots again. */
  private ChangeOutcome restarted(RunningBackup backup) {
    return BackupRules.apply(
        at(metadata.epoch()), new MetadataChange.BackupChange.Restart(backup.number()));
  }

  private @Nullable RunningBackup uploading() {
    RunningBackup backup = metadata.backups().running();
    return backup != null && backup.step() == RunningBackup.Step.UPLOADING ? backup : null;
  }

  /** Returns the keyspaces in which a pause covers a table that may have intents. */
  private List<KeyspaceMetadata> keyspacesOf(TransactionPause pause) {
    return tables.stream()
        .map(metadata::table)
        .filter(table -> table != null && pause.covers(table))
        .map(table -> Objects.requireNonNull(table).keyspace())
        .distinct()
        .map(name -> Objects.requireNonNull(metadata.storedKeyspace(name)))
        .toList();
  }

  private TransactionPause created(long backup, String keyspace, String table) {
    return new TransactionPause(
        epoch, backup, keyspace, table, Step.PREPARING, epoch, new TreeSet<>(), new TreeSet<>());
  }

  private TransactionPause created(RunningBackup backup) {
    return created(backup.number(), backup.request().keyspace(), backup.request().table());
  }

  private @Nullable TransactionPause find(Predicate<TransactionPause> isWanted) {
    return pauses.stream().filter(isWanted).findAny().orElse(null);
  }

  private void replace(TransactionPause next) {
    pauses.replaceAll(each -> each.number() == next.number() ? next : each);
  }

  private ChangeOutcome admit(SortedSet<UUID> ids) {
    if (!tables.addAll(ids.stream().filter(id -> metadata.table(id) != null).toList())) {
      return new ChangeOutcome.Unchanged();
    }
    return applied();
  }

  private void followBackup() {
    RunningBackup backup = uploading();
    pauses.removeIf(
        pause -> pause.backup() != 0 && (backup == null || pause.backup() != backup.number()));
    if (backup == null) {
      return;
    }
    TransactionPause pause = state().pauseOf(backup);
    if (pause == null) {
      pauses.add(created(backup).at(Step.PREPARING, epoch, backup.awaited()));
    } else if (pause.step() == Step.PREPARING || pause.step() == Step.DRAINED) {
      stopAwaiting(pause, host -> !backup.awaited().contains(host));
    }
  }

  private ChangeOutcome pauseForDrop(TransactionChange.PauseForDrop drop) {
    TransactionPause pause = created(0, drop.keyspace(), drop.table()).withAbsent(drop.down());
    if (keyspacesOf(pause).isEmpty()
        || state().pauseOfDrop(drop.keyspace(), drop.table()) != null) {
      return new ChangeOutcome.Unchanged();
    }
    if (pauses.size() >= MAX_PAUSES) {
      return new ChangeOutcome.Invalid(MAX_PAUSES + " tables are being dropped; try again later");
    }
    String gaps = gaps(pause);
    if (!gaps.isEmpty()) {
      return new ChangeOutcome.Invalid(
          "Nothing was dropped: transactions may be in progress on nodes that are down ("
              + gaps
              + "). Start or remove these nodes first");
    }
    pauses.add(pause);
    drain(pause);
    return applied();
  }

  /** Describes the ranges whose intents the nodes that are not absent may not know. */
  private String gaps(TransactionPause pause) {
    return DataLossCheck.ranges(metadata, pause.absent(), keyspacesOf(pause));
  }

  /**
   * Returns whether a backup that leaves out some nodes may have a part of a transaction. The
   * snapshot of a node that was absent from the pause does not count, because it has not drained.
   */
  static boolean splitsTransactions(
      ClusterMetadata metadata, RunningBackup backup, Set<UUID> leftOut) {
    TransactionPause pause = metadata.transactions().pauseOf(backup);
    return pause != null
        && new PauseRules(metadata, metadata.epoch()).hasGaps(pause, backup, leftOut);
  }

  private boolean hasGaps(TransactionPause pause, RunningBackup backup, Set<UUID> leftOut) {
    SortedSet<UUID> missing = new TreeSet<>(pause.absent());
    missing.addAll(leftOut);
    boolean splitsBatches = DataLossCheck.ofBatches(metadata, missing) != null;
    return !backup.request().acceptsGaps()
        && (splitsBatches || !gaps(pause.withAbsent(missing)).isEmpty());
  }

  /** Begins to drain. Earlier reports do not count, because they have an older fence. */
  private void drain(TransactionPause pause) {
    SortedSet<UUID> awaited = new TreeSet<>();
    metadata.members().stream()
        .filter(node -> !node.isWitness() && !pause.absent().contains(node.hostId()))
        .forEach(node -> awaited.add(node.hostId()));
    fence = epoch;
    replace(pause.at(Step.DRAINING, epoch, awaited));
  }

  private ChangeOutcome report(TransactionChange.Report report) {
    TransactionPause pause = find(each -> each.number() == report.pause());
    if (pause == null
        || pause.stepEpoch() != report.stepEpoch()
        || !pause.awaited().contains(report.hostId())) {
      return new ChangeOutcome.Conflict();
    }
    stopAwaiting(pause, report.hostId()::equals);
    return applied();
  }

  private void stopAwaiting(TransactionPause pause, Predicate<UUID> isDone) {
    SortedSet<UUID> awaited = new TreeSet<>(pause.awaited());
    awaited.removeIf(isDone);
    RunningBackup backup = pause.backup() == 0 ? null : uploading();
    if (!awaited.isEmpty()) {
      replace(pause.at(pause.step(), pause.stepEpoch(), awaited));
    } else if (pause.step() == Step.DRAINED) {
      replace(pause.at(Step.ENDED, epoch, awaited));
    } else if (pause.step() == Step.PREPARING || metadata.ownershipEpoch() > pause.stepEpoch()) {
      drain(pause); // intents may have moved to a node that has reported already
    } else {
      // A node that has not cut yet must not read later rows, and repair itself with them.
      fence = backup != null ? epoch : fence;
      replace(pause.at(Step.DRAINED, epoch, backup == null ? awaited : backup.awaited()));
    }
  }

  private ChangeOutcome leaveOut(TransactionChange.LeaveOut leave) {
    TransactionPause before = find(each -> each.number() == leave.pause());
    if (before == null
        || before.step() != Step.DRAINING
        || !before.awaited().containsAll(leave.down())) {
      return new ChangeOutcome.Conflict();
    }
    SortedSet<UUID> absent = new TreeSet<>(before.absent());
    absent.addAll(leave.down());
    TransactionPause pause = before.withAbsent(absent);
    RunningBackup backup = pause.backup() == 0 ? null : uploading();
    if (gaps(pause).isEmpty()
        && (backup == null || !hasGaps(pause, backup, backup.leftOut().keySet()))) {
      drain(pause);
    } else if (backup != null && backup.request().acceptsGaps()) {
      replace(pause.at(Step.WAIVED, epoch, new TreeSet<>()));
    } else {
      return expire(pause.number());
    }
    return applied();
  }

  private ChangeOutcome expire(long number) {
    TransactionPause pause = find(each -> each.number() == number && each.isInForce());
    if (pause == null) {
      return new ChangeOutcome.Conflict();
    }
    pauses.remove(pause);
    RunningBackup backup = pause.backup() == 0 ? null : uploading();
    return backup == null ? applied() : restarted(backup);
  }
}
