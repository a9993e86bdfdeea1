package io.quorate.node.repair;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The progress of this node's comparison in a repair round, in {@code data/COMPARISON}. After a
 * restart, the comparison continues from there. A file that is damaged, or belongs to another
 * comparison, is ignored: it does no harm to compare rows twice.
 *
 * <p>A crash can lose rows that the comparison has just repaired. The same is true after the end of
 * a comparison, so the next round compares these rows of a crashed node again.
 *
 * <pre>
 * body := epoch of the step i64 | start of the round in seconds i64
 *       | (table 16 bytes | last repaired token i64)*
 * </pre>
 *
 * <p>Owned by one shard after {@link #open}.
 */
final class ComparisonLog {
  private static final Logger log = LoggerFactory.getLogger(ComparisonLog.class);
  private static final String FILE_NAME = "COMPARISON";
  private static final CheckedFile FORMAT =
      new CheckedFile("the progress of a comparison", 0x5143_4D50, 1);

  /**
   * A write has all tables. With many of them, it records several steps: one for each 16 tables.
   * Otherwise the bytes that are written would grow quadratically.
   */
  private static final int TABLES_PER_STEP = 16;

  private final FileSystem files;
  private final Executor background;
  private final Path file;
  private final RepairRound round;
  private final SortedMap<UUID, Long> lastTokens = new TreeMap<>();
  private int unrecordedSteps;

  /** The newest content that is not written yet. So at most one write waits for a slow disk. */
  private final AtomicReference<@Nullable ByteBuffer> unwritten = new AtomicReference<>();

  private ComparisonLog(FileSystem files, Executor background, Path file, RepairRound round) {
    this.files = files;
    this.background = background;
    this.file = file;
    this.round = round;
  }

  /**
   * Reads the progress that the comparison of a round made before a restart. Blocks.
   *
   * @param background writes the file
   */
  static ComparisonLog open(
      FileSystem files, Executor background, Path directory, RepairRound round) {
    ComparisonLog opened =
        new ComparisonLog(files, background, directory.resolve(FILE_NAME), round);
    try {
      if (files.exists(opened.file)) {
        opened.read(FORMAT.read(files, opened.file));
      }
    } catch (IOException e) {
      log.warn(
          "the comparison of replicas is starting over: {}. It takes longer, but loses nothing",
          FileFailure.describe(e));
    }
    return opened;
  }

  private void read(ByteBuffer in) {
    if (in.getLong() == round.stepEpoch() && in.getLong() == round.startSeconds()) {
      while (in.hasRemaining()) {
        lastTokens.put(new UUID(in.getLong(), in.getLong()), in.getLong());
      }
      log.info("the comparison of repair round {} continues after the restart", round.number());
    }
  }

  /** Returns the tokens of a table that have not been repaired yet. */
  List<TokenRange> remaining(UUID table) {
    Long last = lastTokens.get(table);
    if (last == null) {
      return List.of(TokenRange.ALL);
    }
    return last == Long.MAX_VALUE ? List.of() : List.of(new TokenRange(last + 1, Long.MAX_VALUE));
  }

  /** Records that the rows of a table have been repaired, up to and including a token. */
  void repairedThrough(UUID table, long token) {
    lastTokens.put(table, token);
    if (++unrecordedSteps * TABLES_PER_STEP < lastTokens.size()) {
      return;
    }
    unrecordedSteps = 0;
    ByteBuffer out = ByteBuffer.allocate(16 + 24 * lastTokens.size());
    out.putLong(round.stepEpoch()).putLong(round.startSeconds());
    lastTokens.forEach((id, last) ->
        out.putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .putLong(last));
    if (unwritten.getAndSet(out.flip()) == null) {
      background.execute(this::write);
    }
  }

  private void write() {
    ByteBuffer content = unwritten.getAndSet(null);
    try {
      if (content != null) {
        FORMAT.write(files, file, content);
      }
    } catch (IOException e) {
      log.warn(
          "cannot record the progress of a comparison: {}. After a restart, the comparison repeats some work. Check the disk",
          FileFailure.describe(e));
    }
  }
}
