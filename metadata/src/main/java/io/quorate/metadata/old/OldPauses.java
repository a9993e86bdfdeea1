package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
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

/** The old rules for the pauses of transactions. */
final class OldPauses {
  private static final int MAX_PAUSES = 100;
  private final ClusterMetadata metadata;
  private final long epoch;
  private final SortedSet<UUID> tables;
  private final List<TransactionPause> pauses;
  private long fence;

  private OldPauses(ClusterMetadata metadata, long epoch) {
    this.metadata = metadata;
    this.epoch = epoch;
    this.tables = new TreeSet<>(metadata.transactions().tables());
    this.pauses = new ArrayList<>(metadata.transactions().pauses());
    this.fence = metadata.transactions().fence();
  }

  static @Nullable ClusterMetadata apply(ClusterMetadata metadata, TransactionChange change) {
    OldPauses rules = new OldPauses(metadata, metadata.epoch() + 1);
    return switch (change) {
      case TransactionChange.Admit admit -> rules.admit(admit.tables());
      case TransactionChange.PauseForDrop drop -> rules.pauseForDrop(drop);
      case TransactionChange.Report report -> rules.report(report);
      case TransactionChange.LeaveOut leave -> rules.leaveOut(leave);
      case TransactionChange.Expire expire -> rules.expire(expire.pause());
    };
  }

  static ClusterMetadata follow(ClusterMetadata changed) {
    OldPauses rules = new OldPauses(changed, changed.epoch());
    rules.tables.removeIf(id -> changed.table(id) == null);
    rules.pauses.removeIf(pause -> pause.backup() == 0 && rules.keyspacesOf(pause).isEmpty());
    rules.followBackup();
    return rules.state().equals(changed.transactions()) ? changed : rules.at(changed.epoch());
  }

  static boolean needsPause(ClusterMetadata metadata, MetadataChange change) {
    return switch (change) {
      case MetadataChange.DropTable drop -> holdsUpDrop(metadata, drop.keyspace(), drop.name());
      case MetadataChange.DropKeyspace drop -> holdsUpDrop(metadata, drop.name(), "");
      case MetadataChange.AlterKeyspace alter ->
          dropsDatacenter(metadata, alter) && holdsUpDrop(metadata, "", "");
      default -> false;
    };
  }

  private static boolean holdsUpDrop(ClusterMetadata metadata, String keyspace, String table) {
    OldPauses rules = new OldPauses(metadata, metadata.epoch() + 1);
    TransactionPause pause = metadata.transactions().pauseOfDrop(keyspace, table);
    return !rules.keyspacesOf(rules.created(0, keyspace, table)).isEmpty()
        && (pause == null || pause.step() != Step.DRAINED);
  }

  private static boolean dropsDatacenter(
      ClusterMetadata metadata, MetadataChange.AlterKeyspace alter) {
    KeyspaceMetadata old = metadata.keyspace(alter.name());
    Transition running = metadata.alterationOf(alter.name());
    Transition.Alteration replaced =
        running != null && Release.V0_5.isIn(metadata) ? running.alteration() : null;
    if (old == null || (replaced == null && metadata.isMoving(alter.name()))) {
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
      return old.replication() instanceof Replication.NetworkTopology
          && before instanceof Replication.NetworkTopology
          && datacenters.size() > 1;
    }
    return datacenters.stream()
        .filter(each -> before.includes(each) && old.replication().includes(each))
        .anyMatch(each -> !alter.replication().includes(each));
  }

  static @Nullable ClusterMetadata altered(
      ClusterMetadata before, MetadataChange.AlterKeyspace alter, @Nullable ClusterMetadata next) {
    TransactionPause pause = before.transactions().pauseOfDrop("", "");
    if (pause == null || !dropsDatacenter(before, alter) || next == null) {
      return next;
    }
    OldPauses rules = new OldPauses(next, next.epoch());
    rules.pauses.remove(pause);
    return rules.applied();
  }

  private TransactionState state() {
    return new TransactionState(tables, pauses, fence);
  }

  private ClusterMetadata at(long newEpoch) {
    return metadata.at(newEpoch, draft -> draft.transactions = state());
  }

  private ClusterMetadata applied() {
    return at(epoch);
  }

  private @Nullable ClusterMetadata restarted(RunningBackup backup) {
    return OldBackups.apply(
        at(metadata.epoch()), new MetadataChange.BackupChange.Restart(backup.number()));
  }

  private @Nullable RunningBackup uploading() {
    RunningBackup backup = metadata.backups().running();
    return backup != null && backup.step() == RunningBackup.Step.UPLOADING ? backup : null;
  }

  private List<KeyspaceMetadata> keyspacesOf(TransactionPause pause) {
    return tables.stream()
        .map(metadata::table)
        .filter(table -> table != null && pause.covers(table))
        .map(table -> Objects.requireNonNull(table).keyspace())
        .distinct()
        .map(name -> Objects.requireNonNull(metadata.keyspace(name)))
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

  private @Nullable ClusterMetadata admit(SortedSet<UUID> ids) {
    if (!tables.addAll(ids.stream().filter(id -> metadata.table(id) != null).toList())) {
      return null;
    }
    RunningBackup backup = uploading();
    return backup != null
            && state().pauseOf(backup) == null
            && !keyspacesOf(created(backup)).isEmpty()
        ? restarted(backup)
        : applied();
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
      // Before 0.3.0, only tables with transactions gave a backup a pause.
      pause = created(backup).at(Step.PREPARING, epoch, backup.awaited());
      if (!keyspacesOf(pause).isEmpty()
          || (Release.V0_3.isIn(metadata) && backup.epoch() == epoch)) {
        pauses.add(pause);
      }
    } else if (pause.step() == Step.PREPARING || pause.step() == Step.DRAINED) {
      stopAwaiting(pause, host -> !backup.awaited().contains(host));
    }
  }

  private @Nullable ClusterMetadata pauseForDrop(TransactionChange.PauseForDrop drop) {
    TransactionPause pause = created(0, drop.keyspace(), drop.table()).withAbsent(drop.down());
    if (keyspacesOf(pause).isEmpty()
        || state().pauseOfDrop(drop.keyspace(), drop.table()) != null
        || pauses.size() >= MAX_PAUSES
        || !gaps(pause).isEmpty()) {
      return null;
    }
    pauses.add(pause);
    drain(pause);
    return applied();
  }

  private String gaps(TransactionPause pause) {
    return OldLosses.ranges(metadata, pause.absent(), keyspacesOf(pause));
  }

  static boolean splitsTransactions(
      ClusterMetadata metadata, RunningBackup backup, Set<UUID> leftOut) {
    TransactionPause pause = metadata.transactions().pauseOf(backup);
    return pause != null
        && new OldPauses(metadata, metadata.epoch()).hasGaps(pause, backup, leftOut);
  }

  private boolean hasGaps(TransactionPause pause, RunningBackup backup, Set<UUID> leftOut) {
    SortedSet<UUID> missing = new TreeSet<>(pause.absent());
    missing.addAll(leftOut);
    return Release.V0_2.hasRunOn(metadata.members())
        && !backup.request().acceptsGaps()
        && !gaps(pause.withAbsent(missing)).isEmpty();
  }

  private void drain(TransactionPause pause) {
    SortedSet<UUID> awaited = new TreeSet<>();
    metadata.members().stream()
        .filter(node -> !node.isWitness() && !pause.absent().contains(node.hostId()))
        .forEach(node -> awaited.add(node.hostId()));
    fence = epoch;
    replace(pause.at(Step.DRAINING, epoch, awaited));
  }

  private @Nullable ClusterMetadata report(TransactionChange.Report report) {
    TransactionPause pause = find(each -> each.number() == report.pause());
    if (pause == null
        || pause.stepEpoch() != report.stepEpoch()
        || !pause.awaited().contains(report.hostId())) {
      return null;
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
      drain(pause);
    } else {
      fence = backup != null && Release.V0_3.isIn(metadata) ? epoch : fence;
      replace(pause.at(Step.DRAINED, epoch, backup == null ? awaited : backup.awaited()));
    }
  }

  private @Nullable ClusterMetadata leaveOut(TransactionChange.LeaveOut leave) {
    TransactionPause before = find(each -> each.number() == leave.pause());
    if (before == null
        || before.step() != Step.DRAINING
        || !before.awaited().containsAll(leave.down())) {
      return null;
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

  private @Nullable ClusterMetadata expire(long number) {
    TransactionPause pause = find(each -> each.number() == number && each.isInForce());
    if (pause == null) {
      return null;
    }
    pauses.remove(pause);
    RunningBackup backup = pause.backup() == 0 ? null : uploading();
    return backup == null ? applied() : restarted(backup);
  }
}
