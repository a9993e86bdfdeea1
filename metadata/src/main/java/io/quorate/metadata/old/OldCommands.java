package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.SchemaSize;
import io.quorate.metadata.settings.ClusterSettings;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Applies one command as the releases up to 0.5.0 did. */
public final class OldCommands {
  private static final long MAX_SCHEMA_BYTES = 64 << 20;
  private static final long MAX_ROLES_BYTES = 32 << 20;

  private final ClusterMetadata metadata;
  private final long epoch;

  OldCommands(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.epoch = metadata.epoch() + 1;
  }

  /**
   * Returns the metadata of the next epoch; null if the command has no effect.
   *
   * @throws IllegalArgumentException if the bytes are no command
   */
  public static @Nullable ClusterMetadata apply(ClusterMetadata metadata, byte[] command) {
    return OldLifetimes.isRaise(command)
        ? OldLifetimes.raise(metadata, command)
        : apply(metadata, MetadataCodec.decodeChange(command));
  }

  static @Nullable ClusterMetadata apply(ClusterMetadata metadata, MetadataChange change) {
    boolean hasChecks = Release.V0_3.isIn(metadata);
    boolean hasLimits = hasChecks && !(change instanceof MetadataChange.OwnershipChange);
    if ((hasChecks && OldLosses.losesLastReplica(metadata, change))
        || OldPauses.needsPause(metadata, change)
        || (hasLimits && wouldFillSchema(metadata, change))) {
      return null;
    }
    ClusterMetadata next = new OldCommands(metadata).next(change);
    return next == null || (hasLimits && exceedsLimit(metadata, next))
        ? null
        : OldFeeds.follow(metadata, next);
  }

  private static boolean wouldFillSchema(ClusterMetadata before, MetadataChange change) {
    KeyspaceMetadata keyspace = before.keyspace(change.keyspaceName());
    long growthBytes =
        keyspace != null && change instanceof MetadataChange.AlterType alter
            ? SchemaSize.growth(keyspace, alter.before(), alter.after())
            : 0;
    return growthBytes > 0 && schemaBytes(before) + growthBytes > MAX_SCHEMA_BYTES;
  }

  private static boolean exceedsLimit(ClusterMetadata before, ClusterMetadata after) {
    long bytes = after.schemaEpoch() == before.schemaEpoch() ? 0 : schemaBytes(after);
    return (bytes > MAX_SCHEMA_BYTES && bytes > schemaBytes(before))
        || after.roles().sizeBytes() > Math.max(MAX_ROLES_BYTES, before.roles().sizeBytes());
  }

  private static long schemaBytes(ClusterMetadata metadata) {
    return metadata.keyspaces().stream().mapToLong(SchemaSize::of).sum();
  }

  private @Nullable ClusterMetadata next(MetadataChange change) {
    OldSchema schema = new OldSchema(metadata);
    return switch (change) {
      case MetadataChange.CreateKeyspace create -> schema.createKeyspace(create.keyspace());
      case MetadataChange.AlterKeyspace alter ->
          OldPauses.altered(metadata, alter, schema.alterKeyspace(alter));
      case MetadataChange.DropKeyspace drop -> schema.dropKeyspace(drop.name());
      case MetadataChange.Annotate annotate -> schema.annotate(annotate);
      case MetadataChange.CreateTable create -> schema.createTable(create);
      case MetadataChange.AlterTable alter -> schema.alterTable(alter);
      case MetadataChange.DropTable drop -> schema.dropTable(drop);
      case MetadataChange.TruncateTable truncate -> schema.truncate(truncate.table());
      case MetadataChange.CreateType create -> schema.createType(create.type());
      case MetadataChange.AlterType alter -> schema.alterType(alter);
      case MetadataChange.DropType drop -> schema.dropType(drop);
      case MetadataChange.OwnershipChange ofOwners -> changeOwners(ofOwners);
      case MetadataChange.RaiseVersion raise -> raiseVersion(raise.version());
      case MetadataChange.RemovalChange _ -> null; // no old release has it
      case MetadataChange.ExpectImport expected -> expectImport(expected.tables());
      case MetadataChange.RoundChange round -> withRounds(OldRounds.after(metadata, round));
      case MetadataChange.ChangeSetting setting -> changeSetting(setting.key(), setting.text());
      case MetadataChange.BackupChange ofBackups -> OldBackups.apply(metadata, ofBackups);
      case MetadataChange.RestoreChange ofRestore -> OldRestores.apply(metadata, ofRestore);
      case MetadataChange.TransactionChange ofPauses -> OldPauses.apply(metadata, ofPauses);
      case MetadataChange.CreateAs create -> createAs(create);
      case MetadataChange.ChangeRoles ofRoles -> changeRoles(ofRoles);
      case MetadataChange.Requested it ->
          it.requester().refusal(metadata.roles()) == null ? apply(metadata, it.content()) : null;
    };
  }

  private @Nullable ClusterMetadata changeOwners(MetadataChange.OwnershipChange change) {
    OldNodes nodes = new OldNodes(metadata.topology(), epoch);
    OldTransitions steps =
        new OldTransitions(metadata.topology(), metadata.keyspaces(), epoch, metadata.version());
    return switch (change) {
      case MetadataChange.RegisterNode it ->
          admit(List.of(it.node()), nodes.register(it.node(), metadata.hasTables()));
      case MetadataChange.AddJoiningNode it ->
          admit(List.of(it.joiningNode().node()), nodes.add(it));
      case MetadataChange.DropJoiningNode it -> withTopology(nodes.drop(it.hostId()));
      case MetadataChange.BeginTransition it ->
          admit(
              it.nodes().stream().filter(node -> metadata.node(node.hostId()) == null).toList(),
              steps.begin(it));
      case MetadataChange.AcknowledgeStep it -> withTopology(steps.acknowledge(it));
      case MetadataChange.FinishStreaming it -> withTopology(steps.finish(it));
      case MetadataChange.LeaveOutOfTransition it -> withTopology(steps.leaveOut(it));
      case MetadataChange.CancelTransition it ->
          withTopology(nodes.cancel(it.transition(), it.keepsJoiningNodes()));
    };
  }

  private @Nullable ClusterMetadata admit(List<NodeInfo> nodes, @Nullable Topology changed) {
    if (nodes.stream().anyMatch(node -> node.clusterVersion() < metadata.version())) {
      return null;
    }
    ClusterMetadata next = withTopology(changed);
    return next != null && metadata.members().isEmpty() && !nodes.isEmpty()
        ? atVersion(next, nodes.getFirst().clusterVersion(), epoch)
        : next;
  }

  private static ClusterMetadata atVersion(ClusterMetadata next, int version, long newEpoch) {
    byte[] members =
        next.placement().members().keySet().toString().getBytes(StandardCharsets.UTF_8);
    return next.at(
        newEpoch,
        draft -> {
          draft.version = version;
          if (draft.clusterId == null && Release.V0_4.isIn(version)) {
            draft.clusterId = UUID.nameUUIDFromBytes(members);
          }
          if (Release.V0_6.isIn(version)) {
            draft.lifetimeLimits = Collections.emptySortedMap();
          }
        });
  }

  /**
   * A raise to 0.6.0 is the last command of a log. Nodes from before 0.5.0 do not hold it up if the
   * cluster is that old too, because they cannot run beside 0.6.0 anyway.
   */
  private @Nullable ClusterMetadata raiseVersion(int wanted) {
    boolean skipsReleases = Release.V0_6.isIn(wanted) && !Release.V0_5.isIn(metadata);
    if (wanted <= metadata.version()
        || metadata.members().stream()
            .map(NodeInfo::clusterVersion)
            .anyMatch(own -> own < wanted && (!skipsReleases || Release.V0_5.isIn(own)))) {
      return null;
    }
    // A backup of an early release may have no pause, so its snapshots are taken again.
    RunningBackup backup = skipsReleases ? metadata.backups().running() : null;
    ClusterMetadata restarted =
        backup == null
            ? null
            : OldBackups.apply(
                atVersion(metadata, wanted, metadata.epoch()),
                new MetadataChange.BackupChange.Restart(backup.number()));
    return restarted == null ? atVersion(metadata, wanted, epoch) : restarted;
  }

  private @Nullable ClusterMetadata withTopology(@Nullable Topology changed) {
    if (changed == null) {
      return null;
    }
    List<Transition.Alteration> cancelled =
        metadata.transitions().stream()
            .filter(each -> each.step() == Transition.Step.WRITE_BOTH)
            .filter(each -> changed.transition(each.number()) == null)
            .map(Transition::alteration)
            .filter(Objects::nonNull)
            .toList();
    if (cancelled.isEmpty()) {
      return OldRounds.follow(metadata, metadata.next(draft -> draft.topology = changed));
    }
    SortedMap<String, KeyspaceMetadata> undone = new TreeMap<>(metadata.keyspacesByName());
    cancelled.forEach(each -> undone.replaceAll((_, keyspace) -> each.undoneIn(keyspace)));
    return new OldSchema(metadata).withSchema(undone, changed);
  }

  private @Nullable ClusterMetadata createAs(MetadataChange.CreateAs create) {
    ClusterMetadata next = apply(metadata, create.creation());
    Roles granted = metadata.roles().withCreator(create.creator(), create.created(), epoch);
    return next == null ? null : next.at(epoch, draft -> draft.roles = granted);
  }

  private @Nullable ClusterMetadata changeRoles(MetadataChange.ChangeRoles change) {
    if (change.plannedEpoch() < Math.max(metadata.roles().epoch(), metadata.schemaEpoch())
        || (change.stored().isEmpty() && change.dropped().isEmpty())) {
      return null;
    }
    return metadata.next(draft -> {
      change.stored().forEach(role -> draft.roles = draft.roles.with(role, epoch));
      change.dropped().forEach(name -> draft.roles = draft.roles.without(name, epoch));
    });
  }

  private @Nullable ClusterMetadata changeSetting(String key, @Nullable String text) {
    SortedMap<String, ClusterSettings.Value> values = metadata.settings().values();
    ClusterSettings.Value present = values.get(key);
    boolean isRefused =
        text == null
            ? present == null
            : Math.max(key.length(), text.length()) > 2_000
                || (present == null && values.size() >= 500)
                || (key.equals("init_scripts")
                    && !text.startsWith((present == null ? 0 : present.epoch()) + " "));
    return isRefused
        ? null
        : metadata.next(draft -> draft.settings = draft.settings.with(key, text, epoch));
  }

  private @Nullable ClusterMetadata expectImport(Set<UUID> tables) {
    RepairRounds next = OldRounds.beforeImport(metadata, tables);
    return next.equals(metadata.repairRounds()) ? null : withRounds(next);
  }

  private @Nullable ClusterMetadata withRounds(@Nullable RepairRounds next) {
    return next == null ? null : metadata.next(draft -> draft.repairRounds = next);
  }
}
