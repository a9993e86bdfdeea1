package io.quorate.backup;

import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a backup with its number, written {@code monday@1798320000}. It is the name of the
 * backup's snapshots. A name can be used again after its backup was deleted, but a number cannot.
 */
public record BackupId(String name, long number) {
  private static final Pattern TEXT = Pattern.compile("([A-Za-z0-9_.-]+)@([0-9]{1,18})");

  static BackupId of(KeptBackup backup) {
    return new BackupId(backup.name(), backup.number());
  }

  static BackupId of(RunningBackup backup) {
    return new BackupId(backup.request().name(), backup.number());
  }

  /** Returns null if the text has another form. */
  public static @Nullable BackupId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches() ? new BackupId(parts.group(1), Long.parseLong(parts.group(2))) : null;
  }

  @Override
  public String toString() {
    return name + "@" + number;
  }
}
