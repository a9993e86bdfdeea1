package io.quorate.metadata.backup;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A backup whose objects are all in the store.
 *
 * @param number greater than the numbers of all earlier backups
 * @param createdMillis wall time of the request. The backup has the writes from before this time
 * @param nodes the number of nodes whose files it has
 * @param leftOut the number of nodes whose files it lacks
 * @param keyIds the master keys that a restore needs
 * @param isDamaged whether a verification has found a damaged or missing object
 */
public record KeptBackup(
    long number,
    BackupRequest request,
    long createdMillis,
    int nodes,
    int leftOut,
    long files,
    long bytes,
    SortedSet<String> keyIds,
    boolean isDamaged) {

  public KeptBackup {
    keyIds = Collections.unmodifiableSortedSet(new TreeSet<>(keyIds));
  }

  public String name() {
    return request.name();
  }

  /** Returns whether it can restore the whole cluster, as far as is known. */
  public boolean isWhole() {
    return request.hasAllKeyspaces() && !request.acceptsGaps() && !isDamaged;
  }

  public KeptBackup damaged() {
    return new KeptBackup(
        number, request, createdMillis, nodes, leftOut, files, bytes, keyIds, true);
  }
}
