package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Decides what a change does to the metadata. It passes the change to the rules of its subject, and
 * then lets the other subjects follow. Deterministic.
 */
public final class MetadataRules {
  private final ClusterMetadata metadata;

  /** The epoch of the change. */
  private final long epoch;

  MetadataRules(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.epoch = metadata.epoch() + 1;
  }

  public static ChangeOutcome apply(ClusterMetadata metadata, MetadataChange change) {
    String loss = DataLossCheck.ofLastReplica(metadata, change);
    if (loss != null) {
      return new ChangeOutcome.Invalid(new MetadataRules(metadata).withAdvice(loss));
    }
    ChangeOutcome outcome =
        PauseRules.needsPause(metadata, change)
            ? new ChangeOutcome.Conflict()
            : MetadataLimits.apply(
                metadata, change, () -> new MetadataRules(metadata).applyAtOnce(change));
    return outcome instanceof ChangeOutcome.Applied(ClusterMetadata next)
        ? new ChangeOutcome.Applied(FeedRules.follow(metadata, next))
        : outcome;
  }

  /** Applies a change without the checks and the consequences that all changes share. */
  ChangeOutcome applyAtOnce(MetadataChange change) {
    SchemaRules schema = new SchemaRules(metadata);
    return switch (change) {
      case MetadataChange.CreateKeyspace create -> schema.createKeyspace(create);
      case MetadataChange.AlterKeyspace alter ->
          PauseRules.altered(metadata, alter, schema.alterKeyspace(alter));
      case MetadataChange.DropKeyspace drop -> new RetirementRules(metadata).dropKeyspace(drop);
      case MetadataChange.Annotate annotate -> schema.annotate(annotate);
      case MetadataChange.CreateTable create -> schema.createTable(create);
      case MetadataChange.AlterTable alter -> new RetirementRules(metadata).alterTable(alter);
      case MetadataChange.DropTable drop -> new RetirementRules(metadata).dropTable(drop);
      case MetadataChange.TruncateTable truncate -> truncate(truncate.table());
      case MetadataChange.RemovalChange ofRemoval -> new RetirementRules(metadata).apply(ofRemoval);
      case MetadataChange.ExpectImport expected -> expect(expected);
      case MetadataChange.CreateType create -> schema.createType(create);
      case MetadataChange.AlterType alter -> schema.alterType(alter);
      case MetadataChange.DropType drop -> schema.dropType(drop);
      case MetadataChange.OwnershipChange ofOwners -> changeOwners(ofOwners);
      case MetadataChange.RaiseVersion raise -> raiseVersion(raise.version());
      case MetadataChange.RoundChange round -> changeRounds(round);
      case MetadataChange.ChangeSetting setting -> changeSetting(setting);
      case MetadataChange.BackupChange ofBackups -> BackupRules.apply(metadata, ofBackups);
      case MetadataChange.RestoreChange ofRestore -> RestoreRules.apply(metadata, ofRestore);
      case MetadataChange.TransactionChange ofPauses -> PauseRules.apply(metadata, ofPauses);
      case MetadataChange.CreateAs create -> createAs(create);
      case MetadataChange.ChangeRoles ofRoles -> changeRoles(ofRoles);
      case MetadataChange.Requested requested -> {
        String refusal = requested.requester().refusal(metadata.roles());
        yield refusal == null
            ? apply(metadata, requested.content())
            : new ChangeOutcome.Invalid(refusal);
      }
    };
  }

  private ChangeOutcome applied(Consumer<ClusterMetadata.Draft> change) {
    return new ChangeOutcome.Applied(metadata.next(change));
  }

  // ---- nodes ----

  private ChangeOutcome changeOwners(MetadataChange.OwnershipChange change) {
    TransitionRules steps = TransitionRules.of(metadata);
    NodeRules nodes = new NodeRules(metadata.topology(), epoch);
    return switch (change) {
      case MetadataChange.RegisterNode register ->
          admit(List.of(register.node()), nodes.register(register.node(), metadata.hasTables()));
      case MetadataChange.AddJoiningNode add ->
          admit(List.of(add.joiningNode().node()), nodes.add(add));
      case MetadataChange.DropJoiningNode drop -> withTopology(nodes.drop(drop.hostId()));
      case MetadataChange.BeginTransition begin ->
          admit(
              begin.nodes().stream().filter(node -> metadata.node(node.hostId()) == null).toList(),
              steps.begin(begin));
      case MetadataChange.AcknowledgeStep known -> withTopology(steps.acknowledge(known));
      case MetadataChange.FinishStreaming done -> withTopology(steps.finish(done));
      case MetadataChange.LeaveOutOfTransition leave -> withTopology(steps.leaveOut(leave));
      case MetadataChange.CancelTransition cancel ->
          withTopology(nodes.cancel(cancel.transition(), cancel.keepsJoiningNodes()));
    };
  }

  /** Applies a change that adds or updates nodes, unless one of them is too old. */
  private ChangeOutcome admit(List<NodeInfo> nodes, RingOutcome outcome) {
    for (NodeInfo node : nodes) {
      if (node.clusterVersion() < metadata.version()) {
        return new ChangeOutcome.Invalid(metadata.tooOld(node.internode().toString(), node));
      }
    }
    ChangeOutcome changed = withTopology(outcome);
    return metadata.members().isEmpty()
            && !nodes.isEmpty()
            && changed instanceof ChangeOutcome.Applied(ClusterMetadata next)
        ? new ChangeOutcome.Applied(founded(next, nodes.getFirst()))
        : changed;
  }

  /** A new cluster has no old version to go back to, so it begins with that of its first node. */
  private ClusterMetadata founded(ClusterMetadata next, NodeInfo first) {
    byte[] founders =
        next.placement().members().keySet().toString().getBytes(StandardCharsets.UTF_8);
    return next.at(
        epoch,
        draft -> {
          draft.version = first.clusterVersion();
          draft.clusterId =
              Objects.requireNonNullElse(next.clusterId(), UUID.nameUUIDFromBytes(founders));
        });
  }

  private ChangeOutcome raiseVersion(int wanted) {
    if (wanted <= metadata.version()) {
      return new ChangeOutcome.Unchanged();
    }
    for (NodeInfo node : metadata.members()) {
      if (node.clusterVersion() < wanted) {
        return new ChangeOutcome.Invalid(
            node.internode() + " runs version " + node.releaseVersion() + ": upgrade it first");
      }
    }
    return applied(draft -> draft.version = wanted);
  }

  ChangeOutcome withTopology(RingOutcome outcome) {
    return switch (outcome) {
      case RingOutcome.Changed(Topology changed) when !cancelledIn(changed).isEmpty() -> {
        SortedMap<String, KeyspaceMetadata> undone = new TreeMap<>(metadata.keyspacesByName());
        for (Transition.Alteration alteration : cancelledIn(changed)) {
          undone.replaceAll((_, keyspace) -> alteration.undoneIn(keyspace));
        }
        yield withSchema(undone, changed);
      }
      case RingOutcome.Changed(Topology changed) ->
          followedByRounds(metadata.next(draft -> draft.topology = changed));
      case RingOutcome.Unchanged _ -> new ChangeOutcome.Unchanged();
      case RingOutcome.Conflict _ -> new ChangeOutcome.Conflict();
      case RingOutcome.Refused(String why) -> new ChangeOutcome.Invalid(withAdvice(why));
    };
  }

  /** A refusal may name a keyspace that the operator has dropped. */
  String withAdvice(String refusal) {
    return metadata.retired().keyspaces().keySet().stream()
        .filter(refusal::contains)
        .findFirst()
        .map(name ->
            "%s. Keyspace %s was dropped, and is kept for its undo: 'nodetool autosnapshot clear %s' deletes it"
                .formatted(refusal, name, name.substring(0, name.indexOf('@'))))
        .orElse(refusal);
  }

  /** Returns the alterations that were cancelled. Their keyspaces get their old replication. */
  private List<Transition.Alteration> cancelledIn(Topology changed) {
    return metadata.transitions().stream()
        .filter(each -> each.step() == Transition.Step.WRITE_BOTH)
        .filter(each -> changed.transition(each.number()) == null)
        .map(Transition::alteration)
        .filter(Objects::nonNull)
        .toList();
  }

  // ---- roles and settings ----

  private ChangeOutcome createAs(MetadataChange.CreateAs create) {
    ChangeOutcome outcome = apply(metadata, create.creation());
    Roles granted = metadata.roles().withCreator(create.creator(), create.created(), epoch);
    return outcome instanceof ChangeOutcome.Applied(ClusterMetadata next)
        ? new ChangeOutcome.Applied(next.at(epoch, draft -> draft.roles = granted))
        : outcome;
  }

  private ChangeOutcome changeRoles(MetadataChange.ChangeRoles change) {
    if (change.plannedEpoch() < Math.max(metadata.roles().epoch(), metadata.schemaEpoch())) {
      return new ChangeOutcome.Conflict();
    }
    if (change.stored().isEmpty() && change.dropped().isEmpty()) {
      return new ChangeOutcome.Unchanged();
    }
    return applied(draft -> {
      change.stored().forEach(role -> draft.roles = draft.roles.with(role, epoch));
      change.dropped().forEach(name -> draft.roles = draft.roles.without(name, epoch));
    });
  }

  private ChangeOutcome changeSetting(MetadataChange.ChangeSetting change) {
    ClusterSettings settings = metadata.settings();
    String refusal = settings.refusal(change.key(), change.text());
    if (refusal != null) {
      return new ChangeOutcome.Invalid(refusal);
    }
    ClusterSettings changed = settings.with(change.key(), change.text(), epoch);
    return changed.equals(settings)
        ? new ChangeOutcome.Unchanged()
        : applied(draft -> draft.settings = changed);
  }

  // ---- repair rounds ----

  private ChangeOutcome changeRounds(MetadataChange.RoundChange change) {
    RepairRounds next = RoundRules.after(metadata, change);
    return next == null
        ? new ChangeOutcome.Conflict()
        : applied(draft -> draft.repairRounds = next);
  }

  private ChangeOutcome expect(MetadataChange.ExpectImport expected) {
    RepairRounds next = RoundRules.beforeImport(metadata, expected.tables());
    // The grant needs no time, because a feed begins anew after an import.
    Grants grants = metadata.grants().toAll(expected.tables(), 0, id -> metadata.table(id) != null);
    return next.equals(metadata.repairRounds()) && grants.equals(metadata.grants())
        ? new ChangeOutcome.Unchanged()
        : applied(draft -> {
          draft.repairRounds = next;
          draft.grants = grants;
        });
  }

  /** Lets the repair rounds follow a change of the topology or of the keyspaces. */
  ChangeOutcome followedByRounds(ClusterMetadata next) {
    RepairRounds rounds = RoundRules.follow(metadata, next);
    return new ChangeOutcome.Applied(
        rounds.equals(next.repairRounds())
            ? next
            : next.at(epoch, draft -> draft.repairRounds = rounds));
  }

  // ---- tables ----

  private ChangeOutcome truncate(UUID publicId) {
    TableMetadata table = metadata.namedTable(publicId);
    if (table == null) {
      return new ChangeOutcome.Conflict();
    } else if (metadata.retired().retires(table)) {
      return new RetirementRules(metadata).truncate(table);
    }
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(metadata.keyspacesByName());
    changed.computeIfPresent(
        table.keyspace(), (_, keyspace) -> keyspace.truncated(table.id(), epoch));
    return applied(draft -> draft.keyspaces = changed);
  }

  /** Applies a change of the schema. Permissions on the objects that it drops go with them. */
  ChangeOutcome withSchema(SortedMap<String, KeyspaceMetadata> changed, Topology owned) {
    ClusterMetadata next =
        metadata.next(draft -> {
          if (dropsSome(changed)) {
            draft.roles =
                draft.roles.withoutPermissionsOn(
                    resource ->
                        contains(metadata.keyspacesByName(), resource)
                            && !contains(changed, resource),
                    epoch);
          }
          draft.schemaEpoch = epoch;
          draft.keyspaces = changed;
          draft.topology = owned;
        });
    return followedByRounds(PauseRules.follow(next));
  }

  private static boolean contains(Map<String, KeyspaceMetadata> schema, Resource resource) {
    KeyspaceMetadata keyspace = schema.get(resource.keyspace());
    return keyspace != null
        && (resource.kind() != Resource.Kind.TABLE || keyspace.hasTableOrView(resource.name()));
  }

  /** Returns whether a change drops a keyspace or a table. No change also creates one. */
  @SuppressWarnings("ReferenceEquality") // an unchanged keyspace keeps its identity
  private boolean dropsSome(SortedMap<String, KeyspaceMetadata> changed) {
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      KeyspaceMetadata next = changed.get(keyspace.name());
      if (next == null
          || next.tables().size() < keyspace.tables().size()
          || (next != keyspace && next.views().size() < keyspace.views().size())) {
        return true;
      }
    }
    return false;
  }
}
