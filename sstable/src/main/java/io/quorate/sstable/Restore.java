package io.quorate.sstable;

import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.commitlog.Timelines;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.TableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;

/**
 * Restores the writes of an archived commit log up to a point in time. The node must be stopped,
 * and its directory mostly has the tables of a snapshot.
 *
 * <p>As in Cassandra's {@code restore_point_in_time}, the timestamps of the writes decide: a
 * mutation is skipped when anything in it is newer than the given time. Writes that an earlier
 * restore has given up stay given up ({@link Timelines}). The commit log in the directory counts as
 * the newest part of the archive. It is moved there, because the next start would replay all of it.
 * Repeating a restore does no harm.
 *
 * @param applied number of restored mutations
 * @param tooNew number of mutations that are newer than the given time or were given up earlier
 * @param withoutTable number of mutations whose tables do not exist or were truncated
 * @param setAside number of damaged parts and unreadable records in the quarantine
 * @param withNewerRows tables whose SSTables have later writes, which the restore cannot remove
 * @param truncated tables that were truncated before the given time, and have their older rows
 *     again
 */
public record Restore(
    long applied,
    long tooNew,
    long withoutTable,
    long setAside,
    List<UUID> withNewerRows,
    List<UUID> truncated) {

  /**
   * Restores, and returns when all writes are in SSTables.
   *
   * @param directory directory of the storage engine
   * @param archive directory with segments, see {@link EngineOptions#archiveDirectory}
   * @param toMicros microseconds since the epoch; writes with this timestamp are included
   * @throws IOException when the directory is in use, a disk fails, or the node has fetched rows
   *     after that time; the restore can be repeated
   */
  @SuppressWarnings("try") // the lock is only held
  public static Restore to(
      Environment environment,
      Path directory,
      Path archive,
      long toMicros,
      Partitioner partitioner,
      EngineOptions options,
      StorageEvents events)
      throws IOException {
    if (!environment.files().exists(archive)) {
      throw new IOException("there is no archive " + archive);
    }
    EngineOptions archived = options.withArchiveDirectory(archive);
    try (Closeable lock = environment.files().lock(directory.resolve("lock"))) {
      requireNoLaterFetch(environment.files(), directory.resolve(RepairState.FETCHED), toMicros);
      TableFiles tables =
          new TableFiles(environment, directory, partitioner, options.tableLimits(), events);
      environment.files().replace(directory.resolve(RepairState.RESTORED), new byte[0]);
      return new Recovery(environment, directory, archived, events, tables).restore(toMicros);
    }
  }

  /** The earlier versions of fetched rows are only on their old owners, which do not keep them. */
  private static void requireNoLaterFetch(FileSystem files, Path file, long toMicros)
      throws IOException {
    if (!files.exists(file)) {
      return;
    }
    String remedy = "To restore even if rows are missing, delete " + file;
    Instant fetched;
    try {
      fetched = Instant.parse(new String(files.readAll(file), StandardCharsets.UTF_8));
    } catch (DateTimeParseException e) {
      throw new IOException(
          "the time at which this node last fetched rows is damaged. " + remedy, e);
    }
    if (fetched.isAfter(Instant.EPOCH.plus(toMicros, ChronoUnit.MICROS))) {
      throw new IOException(
          "this node has fetched rows for a change of ownership or a rebuild at "
              + fetched
              + ", and would lack them at an earlier time. Choose a later time on all nodes, or restore a backup. "
              + remedy);
    }
  }
}
