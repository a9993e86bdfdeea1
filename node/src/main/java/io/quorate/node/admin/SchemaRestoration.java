package io.quorate.node.admin;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.SchemaRestore;
import io.quorate.metadata.SchemaRestore.Step;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.api.SnapshotAnswers.SchemaProgress;
import io.quorate.node.monitor.AdministeredNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the changes of a {@link SchemaRestore}, one after the other, for one request. It replies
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
  private final AdministeredNode node;
  private final String role;
  private final SchemaRestore plan;
  private final Consumer<Reply> reply;
  private final long endNanos;
  private final Deque<Step> left;
  private final List<String> notes = new ArrayList<>();

  /**
   * @param role empty if the node needs no login
   * @param altersTables false to leave the tables that exist as they are
   */
  SchemaRestoration(
      Clock clock,
      AdministeredNode node,
      String role,
      SchemaRestore plan,
      boolean altersTables,
      Consumer<Reply> reply) {
    this.clock = clock;
    this.node = node;
    this.role = role;
    this.plan = plan;
    this.reply = reply;
    this.endNanos = clock.nanos() + Math.max(WORK_NANOS, NANOS_PER_CHANGE * plan.steps().size());
    this.left = new ArrayDeque<>(plan.steps());
    left.removeIf(step -> !altersTables && step.change() instanceof MetadataChange.AlterTable);
  }

  void start() {
    if (plan.conflicts().isEmpty()) {
      next();
    } else {
      reply.accept(Reply.error(409, String.join("; ", plan.conflicts())));
    }
  }

  private void next() {
    if (left.isEmpty() || clock.nanos() - endNanos > 0) {
      answer();
      return;
    }
    MetadataChange change = left.getFirst().change();
    String lack = role.isEmpty() ? null : lackingPermission(change, node.metadata());
    if (lack != null) {
      reply.accept(Reply.error(403, lack));
      return;
    }
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(node.config().metadataTimeoutMillis());
    node.ring().change(MetadataChange.by(role, change), clock.nanos() + timeoutNanos, this);
  }

  private @Nullable String lackingPermission(MetadataChange change, ClusterMetadata metadata) {
    Role known = metadata.roles().named(role);
    if (known == null) {
      return "role " + role + " was dropped";
    }
    Access access = metadata.roles().access(known);
    Permission permission =
        change instanceof MetadataChange.AlterTable ? Permission.ALTER : Permission.CREATE;
    Resource resource =
        switch (change) {
          case MetadataChange.CreateKeyspace _ -> Resource.ALL_KEYSPACES;
          case MetadataChange.AlterTable alter ->
              Resource.table(change.keyspaceName(), alter.after().name());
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
    reply.accept(Reply.json(new SchemaProgress(left.size(), notes, plan.differences())));
  }
}
