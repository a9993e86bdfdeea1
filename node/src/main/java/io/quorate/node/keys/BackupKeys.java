package io.quorate.node.keys;

import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.keys.DataFiles.Area;
import io.quorate.node.keys.Encryption.Amount;
import io.quorate.node.keys.Encryption.Group;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the master keys that backups need. Its methods block. Safe for concurrent use. */
public record BackupKeys(
    Encryption encryption,
    UUID hostId,
    Supplier<BackupConfig> configs,
    Supplier<BackupState> states) {
  /**
   * Counts the files under each key. A backup in S3 counts with all its files for each key that it
   * needs.
   */
  public Map<Group, Amount> count() throws IOException {
    BackupConfig config = configs.get();
    Map<Group, Amount> counted = new HashMap<>(encryption.count(config.directory(), hostId));
    if (config.bucket() != null) {
      BackupState state = states.get();
      for (KeptBackup backup : state.needed()) {
        Amount amount = new Amount(backup.files(), backup.bytes());
        if (backup.keyIds().isEmpty()) {
          counted.merge(new Group(null, Area.BACKUPS), amount, Amount::plus);
        }
        backup
            .keyIds()
            .forEach(id -> counted.merge(new Group(id, Area.BACKUPS), amount, Amount::plus));
        if (backup.request().hasAllKeyspaces()) {
          keysSince(backup)
              .forEach(id -> counted.putIfAbsent(new Group(id, Area.BACKUPS), new Amount(0, 0)));
        }
      }
      // The nodes that have not reported yet may have uploaded files under any of their keys.
      if (state.running() != null) {
        encryption
            .knownIds()
            .forEach(id -> counted.putIfAbsent(new Group(id, Area.BACKUPS), new Amount(0, 0)));
      }
    }
    return counted;
  }

  /**
   * Returns the keys that may have been current since a backup, by the order of their lines. The
   * archived log after the backup may be under any of them.
   */
  private List<String> keysSince(KeptBackup backup) {
    List<String> all = encryption.knownIds();
    List<String> later = all.stream().dropWhile(id -> !backup.keyIds().contains(id)).toList();
    return later.isEmpty() ? all : later;
  }

  /** Returns the ids of the keys that backups, exports and archived logs need. */
  public Set<String> ids() throws IOException {
    Set<Area> areas = EnumSet.of(Area.EXPORTS, Area.EXPORTS_OF_OTHER_NODES, Area.BACKUPS);
    return count().keySet().stream()
        .filter(group -> areas.contains(group.area()))
        .map(Group::keyId)
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  /** Fails if a key that is still needed was removed before this start. */
  public void checkRemoved() throws IOException {
    encryption.confirmRemoval(ids());
  }
}
