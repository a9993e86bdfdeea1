package io.quorate.metadata.backup;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The backup in progress.
 *
 * @param number changes when the snapshots have to be taken again
 * @param attempts how many numbers it has had
 * @param epoch at which the nodes were chosen
 * @param awaited the nodes that have not uploaded their snapshots yet
 * @param exported the nodes that have
 * @param leftOut the nodes that do not take part, with the reasons
 * @param excused the nodes that went down or failed as {@linkplain #coordinator coordinator}
 * @param keyIds the master keys of the uploads so far
 */
public record RunningBackup(
    long number,
    BackupRequest request,
    long createdMillis,
    int attempts,
    Step step,
    long epoch,
    SortedSet<UUID> awaited,
    SortedSet<UUID> exported,
    SortedMap<UUID, String> leftOut,
    SortedSet<UUID> excused,
    SortedSet<String> keyIds) {

  /** The steps of a backup, in their order. */
  public enum Step {
    /** The coordinator checks that the folder in the store belongs to this cluster. */
    CLAIMING,
    /** Each node takes a snapshot, and uploads it. */
    UPLOADING,
    /** The coordinator checks the uploads, and writes the manifest of the backup. */
    SEALING
  }

  public RunningBackup {
    awaited = Collections.unmodifiableSortedSet(new TreeSet<>(awaited));
    exported = Collections.unmodifiableSortedSet(new TreeSet<>(exported));
    leftOut = Collections.unmodifiableSortedMap(new TreeMap<>(leftOut));
    excused = Collections.unmodifiableSortedSet(new TreeSet<>(excused));
    keyIds = Collections.unmodifiableSortedSet(new TreeSet<>(keyIds));
  }

  /** Returns the node that does the first or the last step; null if no node is left for it. */
  public @Nullable UUID coordinator() {
    return (step == Step.SEALING ? exported : awaited)
        .stream().filter(host -> !excused.contains(host)).findFirst().orElse(null);
  }

  /** Returns the nodes that the present step waits for. */
  public Set<UUID> workers() {
    if (step == Step.UPLOADING) {
      return awaited;
    }
    UUID coordinator = coordinator();
    return coordinator == null ? Set.of() : Set.of(coordinator);
  }
}
