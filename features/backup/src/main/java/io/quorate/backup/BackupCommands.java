package io.quorate.backup;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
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
import java.util.function.Consumer;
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
  private void withState(Callback<?, String> answer, Consumer<BackupState> command) {
    control.start(
        node.catchUp()
            .run(() -> command.accept(node.metadata().backups()))
            .ifFailed(why -> answer.failed("the metadata ring does not answer: " + why)));
  }

  private void propose(BackupChange change, Callback<Done, String> answer) {
    control.propose(MetadataChange.requested(requester, change), answer);
  }

  /** Begins a backup, unless it is running already. */
  public void begin(BackupRequest request, Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          if (state.running() != null && state.running().request().equals(request)) {
            answer.succeeded(Done.DONE);
          } else {
            propose(BackupLeader.begin(node, request), answer);
          }
        });
  }

  public void cancel(Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          if (state.running() == null) {
            answer.failed("no backup is running");
          } else {
            propose(new BackupChange.Cancel(state.running().number()), answer);
          }
        });
  }

  /**
   * @param isForced true to delete even the last complete backup, or one that a command reads
   */
  public void delete(String name, boolean isForced, Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          KeptBackup backup = state.named(name);
          if (backup == null) {
            answer.failed("this cluster has no backup " + name + "; see 'nodetool backup list'");
          } else {
            propose(
                new BackupChange.Delete(
                    backup.number(), isForced, node.checkedClock().wallMillis()),
                answer);
          }
        });
  }

  /**
   * Takes or renews a {@linkplain BackupState.Lease lease} of a backup. Does nothing for the export
   * of a snapshot, or in the folder of another cluster: this cluster deletes neither.
   */
  public void takeLease(Exports place, String name, UUID reader, Callback<Done, String> answer) {
    BackupFolder folder = new BackupFolder(place.store(), place.folder());
    control.inBackground(
        answer::failed,
        () -> {
          BackupId id = folder.find(name);
          if (id == null || !folder.isOwnAndReadable(node.metadata().backups())) {
            answer.succeeded(Done.DONE);
          } else {
            propose(
                new BackupChange.TakeLease(reader, id.number(), node.checkedClock().wallMillis()),
                answer);
          }
        });
  }

  public void endLease(UUID reader, Callback<Done, String> answer) {
    propose(new BackupChange.EndLease(reader), answer);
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
          if (refusal == null) {
            propose(new BackupChange.Schedule(schedule, millis / 1_000, before), answer);
          } else {
            answer.failed(refusal);
          }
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
    propose(new BackupChange.Drilled(node.checkedClock().wallMillis()), answer);
  }

  /**
   * Makes this cluster the owner of its folder, and of the backups in it. Unless that is confirmed,
   * refuses if the schedule would delete some of them.
   */
  public void takeOver(boolean isConfirmed, Callback<Done, String> answer) {
    withState(
        answer,
        state -> {
          if (state.running() != null) {
            answer.failed("a backup is running: wait for it, or run 'nodetool backup cancel'");
          } else {
            control.inBackground(answer::failed, () -> takeOver(state, isConfirmed, answer));
          }
        });
  }

  private void takeOver(BackupState state, boolean isConfirmed, Callback<Done, String> answer)
      throws IOException {
    boolean isOwn = ownFolder.isOwnAndReadable(state) && !ownFolder.isUsedByOriginal(state);
    if (!isConfirmed && state.schedule().isOn()) {
      List<KeptBackup> expired = state.schedule().expired(found(state, isOwn));
      String loss = lossOf(expired.stream().filter(each -> !state.kept().contains(each)).toList());
      if (loss != null) {
        answer.failed(loss);
        return;
      }
    }
    UUID folderId =
        isOwn ? Objects.requireNonNull(state.folderId()) : node.environment().random().nextUuid();
    if (!isOwn) {
      ownFolder.seize(folderId, node.config().clusterName());
    }
    // The previous owner may have added a backup until now, so the folder is read again.
    long seconds = node.checkedClock().wallMillis() / 1_000;
    propose(
        new BackupChange.TakeOver(state.lastNumber(), folderId, seconds, found(state, isOwn)),
        answer);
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
