package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.Attempts;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The state of the local data that anti-entropy repair needs: the tokens with damage, the age of
 * recent data, and a restore of which the cluster does not know yet. Safe for concurrent use.
 */
public final class RepairState {
  /** The file that exists from a restore until the cluster knows of it. */
  static final String RESTORED = "RESTORED";

  /** The file with the time at which this node last fetched rows for new ranges, as text. */
  static final String FETCHED = "FETCHED";

  private final FileSystem disk;
  private final Path directory;
  private final TableFiles files;
  private final EngineShards shards;

  RepairState(FileSystem disk, Path directory, TableFiles files, EngineShards shards) {
    this.disk = disk;
    this.directory = directory;
    this.files = files;
    this.shards = shards;
  }

  /** Returns the numbers of the quarantined SSTables of a table. */
  public Set<Long> quarantinedFiles(UUID tableId) {
    return files.quarantined().withoutWrites(files.version(tableId)).quarantinedNumbers();
  }

  /** Returns whether reads of a token are refused because of damage. Called on any shard. */
  public boolean isDamaged(UUID tableId, long token) {
    TableShard table = shards.current().table(tableId);
    return table != null && table.table.version().damagedBetween(token, token) != null;
  }

  /**
   * Returns the tokens of each table whose reads are refused because of damaged SSTables. Writes
   * that were set aside do not count: they are not lost, and other replicas may lack them.
   */
  public Map<UUID, List<TokenRange>> damagedTokens() {
    Map<UUID, List<TokenRange>> damaged = new TreeMap<>();
    for (Table table : files.tables().values()) {
      List<TokenRange> ranges = files.quarantined().withoutWrites(table.version()).damagedTokens();
      if (!ranges.isEmpty()) {
        damaged.put(table.id(), ranges);
      }
    }
    return damaged;
  }

  /**
   * Records why the damaged rows of a table cannot be restored now. Each refusal then has the
   * reason, so a node that waits for these rows can show it.
   */
  public void explainDamage(UUID tableId, String trouble) {
    Table table = files.tables().get(tableId);
    if (table != null) {
      table.explainDamage(trouble);
    }
  }

  /**
   * Answers reads again that were refused because of quarantined SSTables. Called when their data
   * was fetched from other replicas.
   *
   * @param numbers of these SSTables, as {@link #quarantinedFiles} has returned them
   */
  public void forgetQuarantined(UUID tableId, Set<Long> numbers, Answer<Done, IOException> answer) {
    files.withTable(
        tableId,
        answer,
        table -> {
          table.forgetQuarantined(numbers);
          answer.succeeded(Done.DONE);
        });
  }

  /**
   * Gives the least timestamp that each table has flushed or imported since the last acknowledged
   * report.
   */
  public void reportArrivals(Answer<Map<UUID, Long>, IOException> answer) {
    files.execute(() -> {
      try {
        answer.succeeded(files.arrivals().report());
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  /**
   * Records an {@linkplain Attempts attempt} to compare the replicas of a table.
   *
   * @param mayBegin gets false if the comparison is set aside; called on a background thread
   */
  public void beginComparison(UUID tableId, Consumer<Boolean> mayBegin) {
    String subject = Attempts.ofComparison(tableId);
    files.execute(() -> {
      boolean isSetAside = files.attempts().isSetAside(subject);
      if (!isSetAside) {
        files.attempts().begin(subject);
      }
      mayBegin.accept(!isSetAside);
    });
  }

  public void endComparison(UUID tableId) {
    files.execute(() -> files.attempts().end(Attempts.ofComparison(tableId)));
  }

  /** Acknowledges the last report of {@link #reportArrivals}. */
  public void acknowledgeArrivals(Answer<Done, IOException> answer) {
    files.execute(() -> {
      try {
        files.arrivals().acknowledge();
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  /** Records that this node has fetched rows. A {@link Restore} to an earlier time is refused. */
  public void recordFetch(long wallMicros, Answer<Done, IOException> answer) {
    String time = Instant.EPOCH.plus(wallMicros, ChronoUnit.MICROS).toString();
    files.execute(() -> {
      try {
        disk.replace(directory.resolve(FETCHED), time.getBytes(StandardCharsets.UTF_8));
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  /**
   * Returns whether the tables were restored to a point in time, and the cluster has not been told.
   */
  public boolean isRestored() {
    return disk.exists(directory.resolve(RESTORED));
  }

  /** Returns a rule that purges nothing while {@link #isRestored} is true. */
  PurgeRule unlessRestored(PurgeRule rule) {
    return (tableId, settings, nowSeconds) ->
        isRestored()
            ? PurgeRule.Horizon.of(Purge.NONE)
            : rule.horizon(tableId, settings, nowSeconds);
  }

  /** Records that the cluster knows of the restore. */
  public void forgetRestore(Answer<Done, IOException> answer) {
    files.execute(() -> {
      try {
        if (isRestored()) {
          disk.delete(directory.resolve(RESTORED));
          disk.syncDirectory(directory);
        }
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }
}
