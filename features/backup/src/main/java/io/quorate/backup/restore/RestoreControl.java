package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static java.util.stream.Collectors.joining;

import io.quorate.admin.api.RestoreAnswers.RestoreStatus;
import io.quorate.admin.api.RestoreAnswers.Restored;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands of an operator for restores. Any node answers them from the metadata. Safe for
 * concurrent use. Answers come on the first shard.
 */
public record RestoreControl(NodeCore node, RestoreMember member) {
  static final String CANCELLED = "it was cancelled";

  private static final String UNKNOWN =
      "; 'nodetool restore --status' shows whether the command took effect";
  private static final int MAX_LISTED_NODES = 5;

  /** Begins a restore, unless it is running already. */
  public void begin(RestoreRequest request, Requester by, Callback<RestoreStatus, String> answer) {
    command(
        answer,
        () -> {
          Restore last = node.metadata().restore();
          if (last != null
              && last.isRunning()
              && last.request().equals(request)
              && (!request.isLocal() || last.nodes().contains(node.hostId()))) {
            return NOTHING;
          }
          SortedSet<UUID> down = node.metadata().placement().readingNodes();
          // A restore that needs all nodes tries a full disk too, and reports its error.
          down.removeIf(request.isPartial() ? node::storesRows : node::storesMetadata);
          long lastNumber = last == null ? 0 : last.number();
          return propose(by, new RestoreChange.Begin(lastNumber, request, node.hostId(), down));
        });
  }

  public void cancel(Requester by, Callback<RestoreStatus, String> answer) {
    command(
        answer,
        () -> {
          Restore last = node.metadata().restore();
          return last == null || !last.isRunning()
              ? fail("no restore is running")
              : propose(by, new RestoreChange.Cancel(last.number(), CANCELLED));
        });
  }

  /** Runs a command with the latest metadata, and answers with the status after it. */
  private void command(Callback<RestoreStatus, String> answer, Supplier<Procedure> command) {
    Procedure steps =
        node.catchUp()
            .orElse(why -> fail("the metadata ring does not answer: " + why))
            .then(command)
            .run(() -> answer.succeeded(Objects.requireNonNull(status(true))))
            .ifFailed(answer::failed);
    node.shard().execute(() -> steps.start(node.shard()));
  }

  private Procedure propose(Requester by, RestoreChange content) {
    MetadataChange change = MetadataChange.requested(by, content);
    return Procedure.steps()
        .<ChangeOutcome, RequestFailure>ask(
            answer -> node.ring().change(change, node.ringDeadlineNanos(), answer),
            failure -> failure.message() + UNKNOWN,
            outcome ->
                switch (outcome) {
                  case ChangeOutcome.Invalid invalid -> fail(invalid.message());
                  case ChangeOutcome.Conflict _ ->
                      fail("a restore has begun or ended meanwhile; try again");
                  default -> node.catchUp().orElse(why -> fail(why + UNKNOWN));
                });
  }

  /**
   * Describes the running or the last restore by this node's metadata; null if there was none. The
   * notes and some failures name roles and their permissions. So only a role that may restore gets
   * them.
   *
   * @param role empty if the node needs no login
   */
  public @Nullable RestoreStatus status(String role) {
    return status(
        node.metadata().roles().lack(role, Permission.MODIFY, Resource.ALL_NODES) == null);
  }

  private @Nullable RestoreStatus status(boolean withNotes) {
    ClusterMetadata metadata = node.metadata();
    Restore restore = metadata.restore();
    if (restore == null) {
      return null;
    }
    String failure = restore.isRunning() ? null : failure(restore, withNotes);
    StorageTask work = member.work();
    return new RestoreStatus(
        restore.number(),
        restore.request().name(),
        restore.step().name(),
        restore.awaited().stream().map(metadata::addressOf).toList(),
        progress(metadata, restore),
        work == null ? 0 : work.doneBytes(),
        work == null ? 0 : work.totalBytes(),
        failure,
        restore.isRunning() || failure != null ? null : result(metadata, restore, withNotes));
  }

  private List<String> progress(ClusterMetadata metadata, Restore restore) {
    List<String> lines = new ArrayList<>();
    Restore.Source source = restore.source();
    if (!source.time().isEmpty()) {
      lines.add(
          "restoring %s from backup %s and the archived logs"
              .formatted(source.time(), source.backup()));
    }
    int count = restore.nodes().size();
    String nodes = count + (count == 1 ? " node" : " nodes");
    if (!restore.plan().tables().isEmpty()
        && !restore.request().isOfColumns()
        && restore.step() != Step.CREATING) {
      lines.add("verifying the files at " + nodes);
      if (restore.step().compareTo(Step.IMPORTING) >= 0) {
        lines.add("importing the rows at " + nodes);
      }
      if (restore.step().compareTo(Step.REPAIRING) >= 0 && restore.request().repairs()) {
        lines.add("comparing the replicas");
      }
    }
    restore.awaited().stream()
        .filter(host -> !node.storesMetadata(host))
        .limit(MAX_LISTED_NODES)
        .forEach(host ->
            lines.add(
                "waiting for "
                    + metadata.addressOf(host)
                    + (node.isAlive(host) ? ", whose disk is stalled" : ", which is down")));
    return lines;
  }

  /**
   * Returns what a restore has achieved, and why not more; null if it has not failed.
   *
   * @param withRoles false to leave out the roles that would have seen more
   */
  static @Nullable String failure(Restore restore, boolean withRoles) {
    if (restore.failures().isEmpty()) {
      return null;
    }
    String why =
        restore.failures().stream()
            .map(each -> withRoles ? each : Exposures.withoutFindings(each))
            .collect(joining("; "));
    boolean hasTruncated =
        restore.request().presentRows() == RestoreRequest.PresentRows.REPLACE
            && !restore.emptied().isEmpty();
    return switch (restore.step()) {
      case ARCHIVING, RESOLVING, SEARCHING -> "nothing was restored: " + why;
      case CREATING, VERIFYING -> "no rows were restored: " + why;
      case ALTERING ->
          "no rows were restored: " + why + (hasTruncated ? "; tables may be truncated" : "");
      case IMPORTING ->
          "the restore is not complete: "
              + why
              + "; run the command again to resume it, with --merge if it asks for that";
      case REPAIRING ->
          "the rows were restored, but not the permissions, and replicas may differ: " + why;
      case FINISHING -> "the rows were restored, but not all roles and settings: " + why;
    };
  }

  private static Restored result(ClusterMetadata metadata, Restore restore, boolean withNotes) {
    Restore.Source source = restore.source();
    return new Restored(
        source.backup(),
        restore.found().created(),
        source.time().isEmpty() ? null : source.time(),
        restore.nodes().size(),
        List.copyOf(restore.plan().tables()),
        restore.losses().damagedFiles(),
        restore.losses().missingFiles(),
        withNotes ? restore.notes() : List.of(),
        restore.leftOut().stream().map(metadata::addressOf).toList());
  }
}
