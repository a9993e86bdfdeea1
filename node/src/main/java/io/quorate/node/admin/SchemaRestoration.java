package io.quorate.node.admin;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ClusterSettings;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.restore.RoleRestore;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.metadata.restore.SchemaRestore.Step;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.SnapshotAnswers.SchemaProgress;
import io.quorate.node.core.NodeCore;
import io.quorate.node.restore.RestoreScope;
import io.quorate.node.restore.RestoreSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the changes of the metadata for a restore, one after the other, for one request. It replies
 * after some seconds with the number of changes that are left, so that the command can show its
 * progress and ask again. The role needs the same permissions as for the statements.
 *
 * <p>Owned by one shard.
 */
final class SchemaRestoration implements Answer<ChangeOutcome, RequestFailure> {
  private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Each request plans all changes again. So with many changes, it works for a longer time. */
  private static final long NANOS_PER_CHANGE = TimeUnit.MILLISECONDS.toNanos(20);

  private final Clock clock;
  private final NodeCore node;
  private final String role;
  private final RestoreSource source;
  private final Request request;
  private final ClusterMetadata cluster;
  private final Consumer<Reply> reply;
  private final long endNanos;
  private final Deque<Step> left = new ArrayDeque<>();
  private final List<String> conflicts = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  /** The stages of a restore, in their order. */
  enum Stage {
    /** Creates the missing keyspaces, types and tables. Then the nodes verify the files. */
    CREATE,
    /**
     * Brings back columns and indexes. With {@code replace=EPOCH}, it truncates the tables that
     * were not truncated since that epoch. Then the nodes import the rows.
     */
    ALTER,
    /** Brings back {@code roles=true} and {@code settings=true}, or names the differences. */
    FINISH
  }

  /**
   * Plans the changes.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  SchemaRestoration(
      Environment environment,
      NodeCore node,
      RestoreSource source,
      Request request,
      Consumer<Reply> reply) {
    this.clock = environment.clock();
    this.node = node;
    this.role = request.role();
    this.source = source;
    this.request = request;
    this.reply = reply;
    this.cluster = node.metadata();
    ClusterMetadata saved = source.metadata();
    if (saved == null && (request.isTrue("roles") || request.isTrue("settings"))) {
      throw new IllegalArgumentException("only a backup of all keyspaces has roles and settings");
    }
    Stage stage = Stage.valueOf(request.required("stage").toUpperCase(Locale.ROOT));
    if (stage != Stage.FINISH) {
      planSchema(stage, environment.random());
    } else if (saved != null && !source.scope().renames()) {
      planRoles(saved.roles());
      planSettings(saved.settings());
    }
    this.endNanos = clock.nanos() + Math.max(WORK_NANOS, NANOS_PER_CHANGE * left.size());
  }

  private void planSchema(Stage stage, Randomness random) {
    SchemaRestore plan =
        new SchemaRestore(
            source.keyspacesWithMasksOf(cluster), cluster, () -> source.newTableId(random));
    if (stage == Stage.CREATE && !role.isEmpty()) {
      notes.addAll(source.exposures(cluster));
    }
    left.addAll(plan.steps());
    left.removeIf(
        step -> stage == Stage.CREATE && step.change() instanceof MetadataChange.AlterTable);
    conflicts.addAll(plan.conflicts());
    differences.addAll(plan.differences());
    List<TableMetadata> existing =
        source.tables().stream()
            .map(table -> source.target(table, cluster))
            .filter(Objects::nonNull)
            .toList();
    String replace = request.parameter("replace");
    if (replace == null) {
      refuseToMix(existing);
    } else if (stage == Stage.ALTER) {
      for (TableMetadata table : existing) {
        if (cluster.truncatedAt(table) <= Long.parseLong(replace)) {
          left.add(new Step(new MetadataChange.TruncateTable(table.id()), List.of()));
        }
      }
    }
  }

  /** Merged with present rows, a table would have neither the state of a time nor be a copy. */
  private void refuseToMix(List<TableMetadata> existing) {
    boolean isExact = source.time() != null || source.scope().renames();
    List<String> names =
        existing.stream()
            .filter(table -> !source.hasCreated(table))
            .map(TableMetadata::toString)
            .toList();
    if (isExact && !request.isTrue("merge") && !names.isEmpty()) {
      conflicts.add(
          "%s%s exists: restore under a new name with --as, discard the present rows with --replace, or keep them with --merge"
              .formatted(
                  names.getFirst(),
                  names.size() == 1
                      ? ""
                      : ", like " + (names.size() - 1) + " more of the tables,"));
    }
  }

  private void planRoles(Roles saved) {
    RestoreScope scope = source.scope();
    RoleRestore plan =
        scope.keyspace() == null
            ? RoleRestore.ofAll(saved, cluster, role)
            : RoleRestore.ofPermissions(
                saved,
                cluster,
                resource ->
                    resource.keyspace().equals(scope.keyspace())
                        && (scope.table() == null || resource.name().equals(scope.table())));
    if (request.isTrue("roles")) {
      left.addAll(plan.steps());
      differences.addAll(plan.differences());
    } else if (!plan.steps().isEmpty()) {
      differences.add(
          "some roles or permissions are missing or have changed: --roles brings them back");
    }
  }

  private void planSettings(ClusterSettings saved) {
    saved
        .values()
        .forEach((key, value) -> {
          ClusterSettings.Value present = cluster.settings().values().get(key);
          if (present != null && present.text().equals(value.text())) {
            return;
          }
          if (request.isTrue("settings")) {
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

  void start() {
    String lack = source.lackingPermission(role, cluster);
    if (lack == null && !role.isEmpty() && request.isTrue("roles") && !isSuperuser(cluster)) {
      lack = "only a superuser may restore roles";
    }
    // No table is truncated unless all of them can be.
    for (Step step : left) {
      if (lack == null && step.change() instanceof MetadataChange.TruncateTable) {
        lack = lackingPermission(step.change(), cluster);
      }
    }
    if (lack != null) {
      reply.accept(Reply.error(403, lack));
    } else if (conflicts.isEmpty()) {
      next();
    } else {
      reply.accept(Reply.error(409, String.join("; ", conflicts)));
    }
  }

  private boolean isSuperuser(ClusterMetadata metadata) {
    Role known = metadata.roles().named(role);
    return known != null && metadata.roles().isSuperuser(known);
  }

  private void next() {
    if (left.isEmpty() || clock.nanos() - endNanos > 0) {
      answer();
      return;
    }
    MetadataChange change = left.getFirst().change();
    String lack = lackingPermission(change, node.metadata());
    if (lack != null) {
      reply.accept(Reply.error(403, lack));
      return;
    }
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(node.config().metadataTimeoutMillis());
    node.ring().change(MetadataChange.by(role, change), clock.nanos() + timeoutNanos, this);
  }

  private @Nullable String lackingPermission(MetadataChange change, ClusterMetadata metadata) {
    // The admin port has checked the permission for settings. Roles end in a conflict if the roles
    // have changed since the plan.
    if (role.isEmpty()
        || change instanceof MetadataChange.ChangeSetting
        || change instanceof MetadataChange.ChangeRoles) {
      return null;
    }
    Role known = metadata.roles().named(role);
    if (known == null) {
      return "role " + role + " was dropped";
    }
    Access access = metadata.roles().access(known);
    Permission permission =
        switch (change) {
          case MetadataChange.AlterTable _, MetadataChange.AlterType _ -> Permission.ALTER;
          case MetadataChange.TruncateTable _ -> Permission.MODIFY;
          default -> Permission.CREATE;
        };
    Resource resource =
        switch (change) {
          case MetadataChange.CreateKeyspace _ -> Resource.ALL_KEYSPACES;
          case MetadataChange.AlterTable alter ->
              Resource.table(change.keyspaceName(), alter.after().name());
          case MetadataChange.TruncateTable truncate -> {
            TableMetadata table = Objects.requireNonNull(cluster.table(truncate.table()));
            yield Resource.table(table.keyspace(), table.name());
          }
          default -> Resource.allTables(change.keyspaceName());
        };
    return access.has(permission, resource) ? null : access.lacks(permission, resource);
  }

  @Override
  public void succeeded(ChangeOutcome outcome) {
    switch (outcome) {
      case ChangeOutcome.Applied _ -> {
        notes.addAll(left.removeFirst().notes());
        next();
      }
      case ChangeOutcome.Invalid invalid -> reply.accept(Reply.error(409, invalid.message()));
      // Somebody else has changed the schema. The next request makes a new plan.
      case ChangeOutcome.Conflict _, ChangeOutcome.Unchanged _, ChangeOutcome.AlreadyExists _ ->
          answer();
    }
  }

  @Override
  public void failed(RequestFailure failure) {
    reply.accept(Reply.error(503, failure.response().message()));
  }

  private void answer() {
    reply.accept(Reply.json(new SchemaProgress(left.size(), notes, differences)));
  }
}
