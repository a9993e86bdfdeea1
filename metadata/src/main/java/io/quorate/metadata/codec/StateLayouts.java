package io.quorate.metadata.codec;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.repair.BackdatedTables;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.MarkedTables;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Cidr;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleLimits;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.sstable.row.TokenRange;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Declares the {@link Layouts} of the parts of the metadata, except for the schema. */
final class StateLayouts {
  private StateLayouts() {}

  static void declare(Layouts all) {
    declareRoles(all);
    declareRing(all);
    declareRounds(all);
    declareBackups(all);
    declareRestores(all);
    all.bare(ClusterSettings.Value.class, ClusterSettings.class, PastRings.class);
  }

  private static void declareRoles(Layouts all) {
    all.add(Cidr.class, all.of(String.class).standingFor(Cidr::toString, Cidr::parse));
    all.bare(StoredLimits.class, Credentials.class, Resource.class, Requester.Need.class);
    all.keyed(Role.class, Role::name);
    all.add(
        Role.class,
        all.record(StoredRole.class)
            .section(1, "isBatch", false)
            .closed()
            .standingFor(StoredRole::of, StoredRole::restored));
    all.add(
        Roles.class,
        all.record(StoredRoles.class)
            .bare()
            .standingFor(
                roles -> new StoredRoles(roles.epoch(), roles.byName()),
                stored -> new Roles(stored.epoch, stored.byName)));
  }

  private static void declareRing(Layouts all) {
    all.bare(Endpoint.class, TokenRange.class, MissedRanges.Missed.class);
    all.keyed(NodeInfo.class, NodeInfo::hostId);
    // The name in the metadata ring is left out if it is the address.
    all.record(NodeInfo.class)
        .with("clusterVersion", VersionCodec.of(all))
        .section(1, "name", "")
        .section(2, "raftName", "")
        .closed(
            node ->
                node.raftName().equals(node.internode().toString()) ? node.withRaftName("") : node,
            node ->
                node.raftName().isEmpty() ? node.withRaftName(node.internode().toString()) : node);
    all.keyed(JoiningNode.class, JoiningNode::hostId);
    all.record(JoiningNode.class).section(1, "replaced", null).closed();
    all.bare(Transition.Alteration.class);
    all.record(Transition.class)
        .first("number", "kind", "step", "awaited", "receivers", "absent", "dead")
        .section(1, "alteration", null)
        .closed();
  }

  private static void declareRounds(Layouts all) {
    all.bare(RepairRound.class, RepairRounds.Absence.class, HintWait.class);
    all.bare(BackdatedTables.Backdating.class, BackdatedTables.class);
    all.bare(HeldRanges.Hold.class, HeldRanges.Range.class, HeldRanges.class, SharedHold.class);
    all.bare(MarkedTables.Mark.class);
    all.record(MarkedTables.class).closed();
    all.record(RepairRounds.class)
        .with(
            "held",
            new ListCodec<>(all.of(SharedHold.class))
                .standingFor(SharedHold::of, SharedHold::byKeyspace))
        .section(1, "imports", Collections.emptySortedMap())
        .section(2, "backdated", BackdatedTables.NONE)
        .section(3, "hintWait", HintWait.NONE)
        .section(4, "marked", MarkedTables.NONE)
        .closed();
  }

  private static void declareBackups(Layouts all) {
    all.bare(WeeksAndMonths.class);
    all.add(
        BackupSchedule.class,
        all.record(StoredSchedule.class)
            .section(1, "longer", new WeeksAndMonths(0, 0))
            .closed()
            .standingFor(StoredSchedule::of, StoredSchedule::restored));
    all.record(BackupState.class)
        .section(1, "folderId", null)
        .section(2, "running", null)
        .section(3, "failure", null)
        .section(4, "oldestWithLogs", 0L)
        .closed();
  }

  private static void declareRestores(Layouts all) {
    all.record(RestoreScope.class).optional("keyspace", "table", "newKeyspace", "newTable").bare();
    all.record(RestoreRequest.class).section(1, "isConfirmed", false).closed();
    Codec<Restore.Finding> finding =
        all.union(Restore.Finding.class, "a finding of a restore")
            .kind(1, Restore.Source.class)
            .kind(2, Restore.Found.class)
            .kind(3, Restore.Plan.class)
            .kind(4, Restore.Losses.class);
    all.record(Restore.class)
        .with("source", finding)
        .with("found", finding)
        .with("plan", finding)
        .with("losses", finding)
        .closed();
  }

  private record StoredRoles(long epoch, SortedMap<String, Role> byName) {}

  private record StoredLimits(
      List<String> datacenters, List<Cidr> networks, int perSecond, int connections, int scans) {
    static StoredLimits of(RoleLimits it) {
      return new StoredLimits(
          it.datacenters(),
          it.networks(),
          it.requestsPerSecond(),
          it.connections(),
          it.concurrentScans());
    }

    RoleLimits restored(boolean isBatch) {
      return new RoleLimits(datacenters, networks, perSecond, connections, scans, isBatch);
    }
  }

  private record StoredRole(
      UUID id,
      String name,
      boolean canLogin,
      boolean isSuperuser,
      Credentials credentials,
      StoredLimits limits,
      SortedSet<String> memberOf,
      SortedMap<Resource, Set<Permission>> permissions,
      boolean isBatch) {
    static StoredRole of(Role role) {
      return new StoredRole(
          role.id(),
          role.name(),
          role.canLogin(),
          role.isSuperuser(),
          role.credentials(),
          StoredLimits.of(role.limits()),
          role.memberOf(),
          role.permissions(),
          role.limits().isBatch());
    }

    Role restored() {
      RoleLimits all = limits.restored(isBatch);
      return new Role(id, name, canLogin, isSuperuser, credentials, all, memberOf, permissions);
    }
  }

  /** Keyspaces with the same held ranges share one list of them. */
  private record SharedHold(HeldRanges ranges, SortedSet<String> keyspaces) {
    static List<SharedHold> of(SortedMap<String, HeldRanges> held) {
      Map<HeldRanges, SharedHold> shared = new LinkedHashMap<>();
      held.forEach((keyspace, ranges) ->
          shared
              .computeIfAbsent(ranges, _ -> new SharedHold(ranges, new TreeSet<>()))
              .keyspaces
              .add(keyspace));
      return List.copyOf(shared.values());
    }

    static SortedMap<String, HeldRanges> byKeyspace(List<SharedHold> shared) {
      SortedMap<String, HeldRanges> held = new TreeMap<>();
      shared.forEach(each -> each.keyspaces.forEach(keyspace -> held.put(keyspace, each.ranges)));
      return held;
    }
  }

  private record WeeksAndMonths(int weeks, int months) {}

  private record StoredSchedule(
      long everySeconds, long offsetSeconds, int keep, int days, WeeksAndMonths longer) {
    static StoredSchedule of(BackupSchedule it) {
      WeeksAndMonths longer = new WeeksAndMonths(it.keepWeeks(), it.keepMonths());
      return new StoredSchedule(
          it.everySeconds(), it.offsetSeconds(), it.keep(), it.keepDays(), longer);
    }

    BackupSchedule restored() {
      return new BackupSchedule(
          everySeconds, offsetSeconds, keep, days, longer.weeks, longer.months);
    }
  }
}
