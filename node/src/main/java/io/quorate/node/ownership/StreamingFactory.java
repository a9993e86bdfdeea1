package io.quorate.node.ownership;

import io.quorate.coordinator.repair.FileFetch;
import io.quorate.coordinator.repair.RangeFetch;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.TableMetadata;
import io.quorate.metadata.Transition;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates {@link Streaming} instances.
 *
 * @param metadata returns the present metadata
 * @param takesFiles returns whether rows may bypass the commit log
 * @param durable returns whether a write to a table is durable when it is acknowledged
 * @param notes executes the writes of {@link StreamingLog} in order
 * @param tasks receives the task of each {@link Streaming}
 */
public record StreamingFactory(
    Environment environment,
    Shard shard,
    StorageEngine engine,
    RangeFetch.Services fetches,
    Path dataDirectory,
    UUID hostId,
    Supplier<ClusterMetadata> metadata,
    BooleanSupplier takesFiles,
    Predicate<UUID> durable,
    Executor notes,
    Consumer<StorageTask> tasks) {
  private static final Logger log = LoggerFactory.getLogger(StreamingFactory.class);

  /** New writes arrive while old rows are removed. */
  private static final long MARGIN_SECONDS = 600;

  /** Deletes the logs of transitions that are complete or cancelled. */
  void deleteObsoleteLogs(ClusterMetadata now) {
    StreamingLog.deleteObsolete(
        environment.files(),
        notes,
        dataDirectory,
        now.epoch(),
        now.transitions().stream().map(Transition::number).toList());
  }

  /** Deletes the log of a fetch that has finished, then runs {@code then} on the shard. */
  void deleteLog(String file, Runnable then) {
    StreamingLog.delete(
        environment.files(), notes, dataDirectory.resolve(file), () -> shard.execute(then));
  }

  private final class FromNodes implements Streaming.Fetches {
    @Override
    public Runnable rows(Streaming.Piece piece, RangePosition from, RangeFetch.Listener listener) {
      RangeFetch fetch =
          new RangeFetch(
                  fetches,
                  piece.source(),
                  piece.table(),
                  piece.ofRegisters(),
                  piece.onlyMissing(),
                  piece.lastToken(),
                  listener)
              .withRegistersOf(piece.tables());
      fetch.start(from);
      return fetch::stop;
    }

    @Override
    public Runnable files(List<Streaming.Piece> pieces, int failures, FileFetch.Listener listener) {
      Streaming.Piece first = pieces.getFirst();
      List<TokenRange> ranges = pieces.stream().map(Streaming.Piece::tokens).toList();
      FileFetch fetch = new FileFetch(fetches, first.source(), first.table(), ranges, listener);
      fetch.start(failures);
      return fetch::stop;
    }
  }

  private final class NodeTables implements Streaming.Tables {
    private final Backoff backoff = Backoff.afterFailure(environment.random());

    /**
     * Removes the rows that this node still has from a time when it owned the tokens before. They
     * may have been deleted since, and the tombstones purged.
     */
    @Override
    public void prepare(List<Streaming.Piece> untouched, BooleanSupplier isStopped, Runnable then) {
      ClusterMetadata now = metadata.get();
      Map<UUID, List<TokenRange>> tokens = new TreeMap<>();
      for (Streaming.Piece piece : untouched) {
        if (!piece.ofRegisters() && !now.hasRows(hostId, piece.keyspace(), piece.firstToken())) {
          tokens.computeIfAbsent(piece.table(), id -> new ArrayList<>()).add(piece.tokens());
        }
      }
      ArrayDeque<Map.Entry<UUID, List<TokenRange>>> waiting = new ArrayDeque<>(tokens.entrySet());
      engine
          .maintenance()
          .cancelCleanups(() -> shard.execute(() -> removeNext(waiting, isStopped, then)));
    }

    private void removeNext(
        ArrayDeque<Map.Entry<UUID, List<TokenRange>>> waiting,
        BooleanSupplier isStopped,
        Runnable then) {
      if (isStopped.getAsBoolean()) {
        return;
      }
      Map.Entry<UUID, List<TokenRange>> next = waiting.peek();
      if (next == null) {
        then.run();
        return;
      }
      UUID table = next.getKey();
      Runnable again = () -> removeNext(waiting, isStopped, then);
      Answer<Done, IOException> removed =
          Answer.of(
              done -> {
                waiting.poll();
                again.run();
              },
              failure -> {
                log.warn(
                    "cannot remove outdated rows of table {} yet: {}", table, failure.getMessage());
                shard.schedule(backoff.nextNanos(), again);
              });
      removeOutdated(table, TokenRange.union(next.getValue()), removed.on(shard));
    }

    private void removeOutdated(
        UUID id, List<TokenRange> tokens, Answer<Done, IOException> removed) {
      ClusterMetadata now = metadata.get();
      TableMetadata table = now.table(id);
      if (table == null) {
        removed.succeeded(Done.DONE);
        return;
      }
      long nowSeconds = environment.clock().wallSeconds();
      long beforeSeconds =
          CompactionSettings.purgesByAge(table.options().compaction())
              ? nowSeconds - MARGIN_SECONDS
              : PurgeHorizon.purgedBeforeSeconds(now, table, nowSeconds);
      long beforeMicros = TimeUnit.SECONDS.toMicros(beforeSeconds);
      engine.flush(
          id,
          Answer.of(
              flushed -> engine.maintenance().removeOld(id, tokens, beforeMicros, removed),
              removed::failed));
    }

    @Override
    public boolean takeFiles() {
      return takesFiles.getAsBoolean();
    }

    @Override
    public boolean exists(UUID table) {
      return metadata.get().table(table) != null;
    }

    @Override
    public boolean isDurable(UUID table) {
      return durable.test(table);
    }

    @Override
    public void flush(UUID table, Runnable flushed) {
      engine.flush(
          table,
          Answer.of(
              done -> shard.execute(flushed),
              failure ->
                  log.warn(
                      "cannot flush the fetched rows of table {} yet; they are fetched again if"
                          + " this node restarts: {}",
                      table,
                      failure.getMessage())));
    }

    @Override
    public void flushAll(Runnable then) {
      engine.flushAll(
          Answer.of(
              done -> shard.execute(then),
              failure -> {
                log.warn("cannot flush the fetched rows; retrying: {}", failure.getMessage());
                shard.execute(() -> shard.schedule(backoff.nextNanos(), () -> flushAll(then)));
              }));
    }
  }

  /**
   * @param file name of the log of fetched pieces, in the data directory
   * @param number identifies the purpose of the fetch in the log
   * @param finished called once, on the shard
   * @param what name of the task, for administrators
   */
  Streaming of(
      List<Streaming.Piece> pieces, String file, long number, Runnable finished, String what) {

    StorageTask task = new StorageTask(StorageTask.Kind.STREAM, what);
    tasks.accept(task);
    return new Streaming(
        shard,
        environment.random(),
        pieces,
        new NodeTables(),
        new FromNodes(),
        StreamingLog.open(environment.files(), notes, dataDirectory.resolve(file), number),
        finished,
        task);
  }
}
