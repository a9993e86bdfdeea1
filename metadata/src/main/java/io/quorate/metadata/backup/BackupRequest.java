package io.quorate.metadata.backup;

import io.quorate.metadata.schema.KeyspaceMetadata;

/**
 * The request for a backup.
 *
 * @param keyspace empty for all keyspaces
 * @param table empty for all tables of the keyspace
 * @param isScheduled true if the schedule has asked for it. Retention deletes only such backups
 * @param acceptsGaps true to go on although writes that a quorum has acknowledged may be missing
 */
public record BackupRequest(
    String name, String keyspace, String table, boolean isScheduled, boolean acceptsGaps) {

  public boolean hasAllKeyspaces() {
    return keyspace.isEmpty();
  }

  /** Returns whether the backup has a keyspace, or one of its tables. */
  public boolean covers(KeyspaceMetadata candidate) {
    return hasAllKeyspaces() || keyspace.equals(candidate.name());
  }

  public BackupRequest acceptingGaps(boolean accepts) {
    return new BackupRequest(name, keyspace, table, isScheduled, accepts);
  }

  /** Returns whether a schedule has asked for it, because no complete backup was possible. */
  public boolean isFallback() {
    return isScheduled && acceptsGaps;
  }
}
