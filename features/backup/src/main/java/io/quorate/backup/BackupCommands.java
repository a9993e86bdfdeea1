package io.quorate.backup;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The commands with which one role changes the backups in the metadata. A command fails with a line
 * that says why.
 *
 * <p>Safe for concurrent use. Answers may come on any thread.
 */
public record BackupCommands(
    NodeCore node, BackupControl control, BackupFolder ownFolder, Requester requester) {
  private static final String WOULD_DELETE =
      "nothing was changed: the schedule would delete %s. Let it keep more, or repeat the command with --yes";

  /** Runs a command with the latest state. */
  private void withState(Callback<Done, String> answer, Function<BackupState, Procedure> command) {
    run(
        node.catchUp()
            .orElse(why -> fail("the metadata ring does not answer: " + why))
            .then(() -> command.apply(node.metadata().backups())),
        answer);
  }

  private void run(Procedure command, Callback<Done, String> answer) {
    control.start(command.run(() -> answer.succeeded(Done.DONE)).ifFailed(answer::failed));
  }

  private Procedure propose(BackupChange change) {
    return control.propose(MetadataChange.requested(requester, change));
  }

  /** Begins a backup, unless it is running already. */
  public void begin(BackupRequest request, Callback<Done, String> answer) {
    withState(
        answer,
        state ->
            state.running() != null && state.running().request().equals(request)
                ? NOTHING
                : propose(BackupLeader.begin(node, request)));
  }

  public void cancel(Callback<Done, String> answer) {
    withState(
        answer,
        state ->
            state.running() == null
                ? fail("no backup is running")
                : propose(new BackupChange.Cancel(state.running().number())));
  }

  /**
   * @param isForced true to delete even the last complete backup, or one that a command reads
   */
  public void delete(String name, boolean isForced, Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          KeptBackup backup = state.named(name);
          return backup == null
              ? fail("this cluster has no backup " + name + "; see 'nodetool backup list'")
              : propose(
                  new BackupChange.Delete(
                      backup.number(), isForced, node.checkedClock().wallMillis()));
        });
  }

  /**
   * Takes or renews a {@linkplain BackupState.Lease lease} of a backup. Does nothing for the export
   * of a snapshot, or in the folder of another cluster: this cluster deletes neither.
   */
  public void takeLease(Exports place, String name, UUID reader, Callback<Done, String> answer) {
    BackupFolder folder = new BackupFolder(place.store(), place.folder());
    run(
        control.inBackground(() -> {
          BackupId id = folder.find(name);
          long millis = node.checkedClock().wallMillis();
          return id == null || !folder.isOwnAndReadable(node.metadata().backups())
              ? NOTHING
              : propose(new BackupChange.TakeLease(reader, id.number(), millis));
        }),
        answer);
  }

  public void endLease(UUID reader, Callback<Done, String> answer) {
    run(propose(new BackupChange.EndLease(reader)), answer);
  }

  /**
   * Sets the schedule. Unless that is confirmed, refuses one that gives up existing backups.
   *
   * @param before the schedule from which the new one has its other options; null if there is none
   */
  public void schedule(
      @Nullable BackupSchedule before,
      BackupSchedule schedule,
      boolean isConfirmed,
      Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          long millis = node.checkedClock().wallMillis();
          String refusal = schedule.refusal();
          if (refusal == null && !isConfirmed) {
            refusal = lossOf(schedule.givenUp(state.schedule(), state.kept(), millis));
            if (refusal == null
                && node.config().commitLog().archiveMillis() > 0
                && schedule.givesUpLogs(state, millis)) {
              refusal = WOULD_DELETE.formatted("archived logs, with their points in time");
            }
          }
          return refusal == null
              ? propose(new BackupChange.Schedule(schedule, millis / 1_000, before))
              : fail(refusal);
        });
  }

  /** Returns the request to confirm that backups are deleted; null if there are none. */
  private static @Nullable String lossOf(List<KeptBackup> lost) {
    if (lost.isEmpty()) {
      return null;
    }
    String names =
        lost.size() == 1
            ? "1 backup, " + lost.getFirst().name()
            : "%d backups, from %s to %s"
                .formatted(lost.size(), lost.getFirst().name(), lost.getLast().name());
    return WOULD_DELETE.formatted(names);
  }

  /** Records that a drill has restored a backup. */
  public void drilled(Callback<Done, String> answer) {
    run(propose(new BackupChange.Drilled(node.checkedClock().wallMillis())), answer);
  }

  /**
   * Makes this cluster the owner of its folder, and of the backups in it. Unless that is confirmed,
   * refuses if the schedule would delete some of them.
   */
  public void takeOver(boolean isConfirmed, Callback<Done, String> answer) {
    withState(
        answer,
        state ->
            state.running() != null
                ? fail("a backup is running: wait for it, or run 'nodetool backup cancel'")
                : control.inBackground(() -> takeOver(state, isConfirmed)));
  }

  private Procedure takeOver(BackupState state, boolean isConfirmed) throws IOException {
    boolean isOwn = ownFolder.isOwnAndReadable(state) && !ownFolder.isUsedByOriginal(state);
    if (!isConfirmed && state.schedule().isOn()) {
      List<KeptBackup> expired = state.schedule().expired(found(state, isOwn));
      String loss = lossOf(expired.stream().filter(each -> !state.kept().contains(each)).toList());
      if (loss != null) {
        return fail(loss);
      }
    }
    UUID folderId =
        isOwn ? Objects.requireNonNull(state.folderId()) : node.environment().random().nextUuid();
    if (!isOwn) {
      ownFolder.seize(folderId, node.config().clusterName());
    }
    // The previous owner may have added a backup until now, so the folder is read again.
    long seconds = node.checkedClock().wallMillis() / 1_000;
    return propose(
        new BackupChange.TakeOver(state.lastNumber(), folderId, seconds, found(state, isOwn)));
  }

  /** Returns the backups in the folder, oldest first. */
  private List<KeptBackup> found(BackupState state, boolean isOwn) throws IOException {
    Map<String, KeptBackup> found = new HashMap<>();
    for (BackupId id : ownFolder.backups()) {
      KeptBackup known = state.named(id.name());
      if (known != null && known.number() == id.number()) {
        found.put(id.name(), known);
      } else if (!isOwn || !state.isGone(id.number())) { // else a sweep may be deleting it
        // A manifest that cannot be read fails the command: a sweep would delete its backup.
        BackupManifest manifest = ownFolder.manifest(id);
        if (ownFolder.hasExports(manifest)) {
          found.put(id.name(), BackupControl.kept(manifest));
        }
      }
    }
    return found.values().stream().sorted(Comparator.comparingLong(KeptBackup::number)).toList();
  }
}
