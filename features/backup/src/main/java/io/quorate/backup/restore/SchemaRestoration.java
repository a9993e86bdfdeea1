package io.quorate.backup.restore;

import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.environment.Randomness;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RemovalChange;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.restore.RoleRestore;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.metadata.restore.SchemaRestore.Step;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the metadata for one stage of a restore. They are planned from the differences
 * between the backup and the cluster. So a new plan has only the changes that are still missing.
 * The role needs the same permissions as for the statements. A plan with {@link Exposures} is
 * refused before its first change.
 *
 * <p>Planned in the background, and then owned by the first shard.
 */
final class SchemaRestoration {
  private static final String NO_SCHEDULE =
      "no backup schedule was restored (%s): see 'nodetool backup schedule'";

  private final NodeCore node;
  private final String role;
  private final RestoreSource source;
  private final RestoreRequest request;
  private final Restore.Plan parts;
  private final Stage stage;
  private final @Nullable Removal removal;
  private final ClusterMetadata cluster;
  private final Deque<Step> left = new ArrayDeque<>();
  private final List<Step> made = new ArrayList<>();
  private final List<String> conflicts = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();
  private final List<String> exposures = new ArrayList<>();
  private boolean isUnanswered;

  /** The stages of a restore, in their order. */
  enum Stage {
    /** Creates the missing keyspaces, types and tables, and brings back masks. */
    CREATE,
    /** Brings back columns and indexes, and truncates the tables that are replaced. */
    ALTER,
    /** Brings back roles and settings, or names the differences. */
    FINISH
  }

  /**
   * Plans the changes. Blocks.
   *
   * @param removal the one whose tables get their names back if they are free; null for none
   * @throws IllegalArgumentException with a message for the operator
   */
  SchemaRestoration(
      NodeCore node,
      RestoreSource source,
      Stage stage,
      RestoreRequest request,
      Restore.Plan parts,
      @Nullable Removal removal) {
    this.node = node;
    this.role = request.role();
    this.source = source;
    this.stage = stage;
    this.request = request;
    this.parts = parts;
    this.removal = removal;
    this.cluster = node.metadata();
    ClusterMetadata saved = source.metadata();
    boolean lacksRoles = parts.restoresRoles() && source.schema().grants().isEmpty();
    if (saved == null && (lacksRoles || parts.restoresSettings())) {
      throw new IllegalArgumentException(
          "only a backup of all keyspaces has roles and settings: restore such a"
              + " backup, or leave out --roles and --settings");
    }
    if (planRevival()) {
      return;
    }
    ClusterMetadata outcome =
        stage == Stage.FINISH ? cluster : planSchema(node.environment().random());
    RoleRestore roles = rolesFor(outcome);
    if (conflicts.isEmpty()) {
      checkOutcome(outcome, roles);
    }
    if (stage == Stage.FINISH) {
      planRoles(roles);
    }
    if (stage == Stage.FINISH && saved != null && !source.scope().renames()) {
      planSettings(saved.settings());
      if (parts.restoresSettings()
          && source.scope().keyspace() == null
          && !cluster.backups().schedule().isOn()) {
        planSchedule();
      }
    }
  }

  /**
   * Plans the undo of a drop as one change, which also ends the restore. Returns false if it
   * cannot.
   */
  private boolean planRevival() {
    if (removal == null
        || stage != Stage.CREATE
        || source.scope().renames()
        || source.tables().size() < removal.tables().size()
        || !(MetadataRules.apply(cluster, revival(removal, List.of()))
            instanceof ChangeOutcome.Applied(ClusterMetadata outcome))) {
      return false;
    }
    RoleRestore roles = rolesFor(outcome);
    checkOutcome(outcome, roles);
    List<String> notes = new ArrayList<>(exposures);
    if (parts.restoresRoles()) {
      roles.steps().forEach(step -> notes.addAll(step.notes()));
    }
    left.add(
        new Step(revival(removal, parts.restoresRoles() ? roles.changed() : List.of()), notes));
    return true;
  }

  private MetadataChange revival(Removal removal, List<Role> roles) {
    return new RemovalChange.Revive(
        removal.epoch(), new MetadataChange.ChangeRoles(cluster.epoch(), roles, new TreeSet<>()));
  }

  private RoleRestore rolesFor(ClusterMetadata outcome) {
    ClusterMetadata saved = source.metadata();
    if (saved != null && source.scope().keyspace() == null) {
      return RoleRestore.ofAll(saved.roles(), outcome, role);
    }
    return RoleRestore.ofPermissions(
        saved == null ? source.grants(cluster) : saved.roles().all(),
        outcome,
        resource -> !source.scope().renames() && source.selects(resource));
  }

  /** Each plan is checked, because clients may change tables and roles during the restore. */
  private void checkOutcome(ClusterMetadata outcome, RoleRestore roles) {
    Roles finalRoles = parts.restoresRoles() ? roles.outcome() : outcome.roles();
    // Otherwise rows can arrive before all nodes have the changes of this stage.
    boolean awaitsAllNodes =
        (stage == Stage.CREATE && !request.isPartial() && !request.isLocal())
            || cluster.placement().readingNodes().size() <= 1;
    Exposures found =
        new Exposures(source, source.schema(), cluster, outcome, finalRoles, !awaitsAllNodes);
    String refusal = found.refusal();
    if (refusal != null && !request.isConfirmed()) {
      conflicts.add(refusal);
    }
    exposures.addAll(found.notes());
  }

  /** Returns the metadata after the changes of the schema in this stage and in the later ones. */
  private ClusterMetadata planSchema(Randomness random) {
    SchemaRestore plan =
        new SchemaRestore(
            source.keyspacesWithMasksOf(cluster), cluster, () -> source.newTableId(random));
    left.addAll(plan.steps());
    // Masks come first. All nodes have them after the next step, before any node imports a row.
    if (stage == Stage.CREATE
        && left.removeIf(
            step -> step.change() instanceof MetadataChange.AlterTable && !plan.onlyMasks(step))) {
      // A comment may belong to a column that only the next stage brings back.
      left.removeIf(step -> step.change() instanceof MetadataChange.Annotate);
    }
    conflicts.addAll(plan.conflicts());
    differences.addAll(plan.differences());
    List<TableMetadata> existing =
        source.tables().stream()
            .map(table -> source.target(table, cluster))
            .filter(Objects::nonNull)
            .toList();
    if (request.presentRows() != PresentRows.REPLACE) {
      refuseToMix(existing);
    } else if (stage == Stage.ALTER) {
      for (TableMetadata table : existing) {
        if (!Objects.requireNonNull(cluster.restore()).emptied().contains(table.id())) {
          IrreversibleStep.RESTORE_WITH_REPLACE.reached();
          left.add(new Step(new MetadataChange.TruncateTable(table.publicId()), List.of()));
        }
      }
    }
    ClusterMetadata outcome = cluster;
    for (Step step : plan.steps()) {
      if (MetadataRules.apply(outcome, MetadataChange.by(role, step.change()))
          instanceof ChangeOutcome.Applied applied) {
        outcome = applied.metadata();
      }
    }
    return outcome;
  }

  /** Merged with present rows, a table would have neither the state of a time nor be a copy. */
  private void refuseToMix(List<TableMetadata> existing) {
    boolean isExact = source.time() != null || source.scope().renames();
    List<String> names =
        existing.stream()
            .filter(table -> !source.hasCreated(table))
            .map(TableMetadata::toString)
            .toList();
    if (isExact && request.presentRows() == PresentRows.KEEP && !names.isEmpty()) {
      conflicts.add(
          "%s%s exists: restore under a new name with --as, discard the existing rows with --replace, or keep them with --merge"
              .formatted(
                  names.getFirst(),
                  names.size() == 1
                      ? ""
                      : ", like " + (names.size() - 1) + " more of the tables,"));
    }
  }

  private void planRoles(RoleRestore plan) {
    if (parts.restoresRoles()) {
      left.addAll(plan.steps());
      differences.addAll(plan.differences());
      planSuccessors();
    } else if (!plan.steps().isEmpty()) {
      differences.add(
          "some roles or permissions are missing or have changed: --roles brings them back");
    }
  }

  /** From now on, the restored tables tell who may see the rows of the dropped ones. */
  private void planSuccessors() {
    SortedMap<UUID, UUID> successors = new TreeMap<>();
    for (TableMetadata saved :
        source.scope().renames() ? List.<TableMetadata>of() : source.tables()) {
      TableMetadata target = source.target(saved, cluster);
      UUID last = cluster.retired().lastSuccessor(saved.publicId());
      if (target != null && cluster.namedTable(last) == null && cluster.retired().isInUse()) {
        successors.put(last, target.publicId());
      }
    }
    if (!successors.isEmpty()) {
      left.add(new Step(new RemovalChange.Succeed(successors), List.of()));
    }
  }

  private void planSettings(ClusterSettings saved) {
    saved
        .configured()
        .forEach((key, value) -> {
          ClusterSettings.Value present = cluster.settings().values().get(key);
          if (present != null && present.text().equals(value.text())) {
            return;
          }
          if (parts.restoresSettings()) {
            left.add(
                new Step(
                    new MetadataChange.ChangeSetting(key, value.text()),
                    List.of("set " + key + " to " + value.text())));
          } else if (source.scope().keyspace() == null) {
            differences.add(
                "the setting " + key + " was " + value.text() + ": --settings brings it back");
          }
        });
  }

  /**
   * The ID of the folder and its list of backups are never restored. So this cluster can neither
   * write nor delete in the folder of the original until the operator lets it take over.
   */
  private void planSchedule() {
    BackupSchedule schedule;
    try {
      schedule = source.lastSchedule();
    } catch (IOException e) {
      differences.add(NO_SCHEDULE.formatted(FileFailure.describe(e)));
      return;
    }
    if (!schedule.isOn()) {
      return;
    }
    if (cluster.backups().kept().stream().anyMatch(each -> each.request().isScheduled())) {
      differences.add(
          NO_SCHEDULE.formatted("it could delete backups before you have checked the rows"));
    } else {
      left.add(
          new Step(
              new MetadataChange.BackupChange.Schedule(
                  schedule, node.checkedClock().wallMillis() / 1_000, null),
              List.of(
                  "restored the backup schedule",
                  "backups need a folder of their own, or 'nodetool backup take-over'")));
    }
  }

  /**
   * Makes the changes, one after the other. Ends early if somebody else has changed the schema.
   *
   * @param proposal gives the proposal for a change and its notes
   */
  Procedure make(BiFunction<MetadataChange, List<String>, MetadataChange> proposal) {
    String lack = source.lackingPermission(role, cluster);
    if (lack == null && !role.isEmpty() && parts.restoresRoles() && !isSuperuser(cluster)) {
      lack = "only a superuser may restore roles and permissions: use --no-roles";
    }
    // No table is truncated unless all of them can be.
    for (Step step : left) {
      if (lack == null && step.change() instanceof MetadataChange.TruncateTable) {
        lack = lackingPermission(step.change(), cluster);
      }
    }
    if (lack != null) {
      return Procedure.fail(lack);
    }
    return conflicts.isEmpty() ? next(proposal) : Procedure.fail(String.join("; ", conflicts));
  }

  private boolean isSuperuser(ClusterMetadata metadata) {
    Role known = metadata.roles().named(role);
    return known != null && metadata.roles().isSuperuser(known);
  }

  private Procedure next(BiFunction<MetadataChange, List<String>, MetadataChange> proposal) {
    if (left.isEmpty()) {
      return Procedure.NOTHING;
    }
    Step step = left.getFirst();
    String lack = lackingPermission(step.change(), node.metadata());
    if (lack != null) {
      return Procedure.fail(lack);
    }
    isUnanswered = true;
    return node.propose(
        proposal.apply(MetadataChange.by(role, step.change()), step.notes()),
        outcome -> {
          isUnanswered = false;
          return switch (outcome) {
            case ChangeOutcome.Applied _ -> {
              made.add(left.removeFirst());
              yield next(proposal);
            }
            case ChangeOutcome.Invalid invalid -> Procedure.fail(invalid.message());
            case ChangeOutcome.Conflict _,
                ChangeOutcome.Unchanged _,
                ChangeOutcome.AlreadyExists _ ->
                Procedure.NOTHING;
          };
        });
  }

  private @Nullable String lackingPermission(MetadataChange change, ClusterMetadata metadata) {
    // Settings need the permission to order a restore. Roles end in a conflict if the roles have
    // changed since the plan.
    if (change instanceof MetadataChange.ChangeSetting
        || change instanceof MetadataChange.BackupChange.Schedule
        || change instanceof MetadataChange.ChangeRoles
        || change instanceof RemovalChange.Succeed) {
      return null;
    }
    Permission permission =
        switch (change) {
          case MetadataChange.AlterTable _, MetadataChange.AlterType _, MetadataChange.Annotate _ ->
              Permission.ALTER;
          case MetadataChange.TruncateTable _ -> Permission.MODIFY;
          default -> Permission.CREATE;
        };
    Resource resource =
        switch (change) {
          case MetadataChange.CreateKeyspace _ -> Resource.ALL_KEYSPACES;
          case RemovalChange.Revive _ -> {
            Removal revived = Objects.requireNonNull(removal);
            yield revived.isOfKeyspace()
                ? Resource.ALL_KEYSPACES
                : Resource.allTables(revived.schema().name());
          }
          case MetadataChange.AlterTable alter ->
              Resource.table(change.keyspaceName(), alter.after().name());
          case MetadataChange.TruncateTable truncate -> {
            TableMetadata table = Objects.requireNonNull(cluster.namedTable(truncate.table()));
            yield Resource.table(table.keyspace(), table.name());
          }
          default -> Resource.allTables(change.keyspaceName());
        };
    return metadata.roles().lack(role, permission, resource);
  }

  /** Returns the number of changes that were not made. */
  int left() {
    return left.size();
  }

  List<Step> made() {
    return made;
  }

  /** Returns sentences about restored rows that more clients can read than before. */
  List<String> exposures() {
    return exposures;
  }

  /** Returns sentences about the differences that remain after all changes. */
  List<String> differences() {
    return differences;
  }

  /** Returns whether the outcome of the last change is unknown. */
  boolean isUnanswered() {
    return isUnanswered;
  }
}
