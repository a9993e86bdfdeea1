package io.quorate.metadata.backup;

import io.quorate.metadata.retired.Removal;
import org.jspecify.annotations.Nullable;

/**
 * The choices of the operator for a restore. Immutable.
 *
 * @param backup empty for the last backup before the time
 * @param time an instant in UTC, or {@link #LATEST}; empty for the state of the backup
 * @param directory relative to each node's place of backups; empty for that place; or {@link
 *     #AUTO_SNAPSHOTS}
 * @param isLocal true to restore only the node that was asked
 * @param isPartial true to go on without nodes that are down, and without missing or damaged files
 * @param role the role whose permissions apply; empty if the node needs no login
 * @param isConfirmed true to go on although a role will see more than before, or another cluster
 *     could delete the backup
 */
public record RestoreRequest(
    String backup,
    String time,
    String directory,
    RestoreScope scope,
    PresentRows presentRows,
    boolean isLocal,
    boolean isPartial,
    Wish roles,
    Wish settings,
    String role,
    boolean isConfirmed) {

  /** The last time for which enough nodes have archived their logs. */
  public static final String LATEST = "latest";

  /** Stands for the auto snapshots of each node. No directory has this name. */
  public static final String AUTO_SNAPSHOTS = "\0auto";

  private static final int MAX_NAMES_LENGTH = 2_000;

  /** The treatment of the rows that the restored tables have now. */
  public enum PresentRows {
    /** They stay. The restore is refused if deleted rows could come back. */
    KEEP,
    /** They stay, although deleted rows can come back. */
    MERGE,
    /** The tables are truncated. */
    REPLACE
  }

  /** The wish to restore a part of the metadata. */
  public enum Wish {
    YES,
    NO,
    IF_CLUSTER_IS_NEW;

    /**
     * @param option null if the operator has not chosen
     */
    public static Wish of(@Nullable Boolean option) {
      return option == null ? IF_CLUSTER_IS_NEW : option ? YES : NO;
    }

    public boolean holds(boolean isClusterNew) {
      return this == YES || (this == IF_CLUSTER_IS_NEW && isClusterNew);
    }
  }

  /**
   * @throws IllegalArgumentException with a message for the operator
   */
  public RestoreRequest {
    if (backup.isEmpty() && time.isEmpty()) {
      throw new IllegalArgumentException("name either a backup, or a time");
    }
    if (isLocal && presentRows == PresentRows.REPLACE) {
      throw new IllegalArgumentException(
          "the rows of a single node cannot be replaced: leave out --replace or --this-node");
    }
    if (isOfColumns(backup, directory) && (scope.renames() || presentRows == PresentRows.REPLACE)) {
      throw new IllegalArgumentException(
          backup
              + " brings dropped columns back into their own table: leave out --as and --replace");
    }
    if ((backup + time + directory + scope).length() > MAX_NAMES_LENGTH) {
      throw new IllegalArgumentException("the names of the directory or of the table are too long");
    }
  }

  /** Creates a request without a confirmation. */
  public RestoreRequest(
      String backup,
      String time,
      String directory,
      RestoreScope scope,
      PresentRows presentRows,
      boolean isLocal,
      boolean isPartial,
      Wish roles,
      Wish settings,
      String role) {
    this(
        backup,
        time,
        directory,
        scope,
        presentRows,
        isLocal,
        isPartial,
        roles,
        settings,
        role,
        false);
  }

  public boolean isOfAutoSnapshot() {
    return directory.equals(AUTO_SNAPSHOTS);
  }

  /** Returns whether only the schema is restored. A table keeps the values of a dropped column. */
  public boolean isOfColumns() {
    return isOfColumns(backup, directory);
  }

  private static boolean isOfColumns(String backup, String directory) {
    return directory.equals(AUTO_SNAPSHOTS) && Removal.Kind.COLUMNS.isKindOf(backup);
  }

  /** Returns whether the restore has the step {@link Restore.Step#REPAIRING}. */
  public boolean repairs() {
    return isOfAutoSnapshot() && !isOfColumns() && !isLocal;
  }

  /** Returns the name of the backup, or the time. */
  public String name() {
    return time.isEmpty() ? backup : time;
  }
}
