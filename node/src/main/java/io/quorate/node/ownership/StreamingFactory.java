package io.quorate.node.ownership;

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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates {@link Streaming} instances.
 *
 * @param tables returns whether a table still exists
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
    Predicate<UUID> tables,
    Predicate<UUID> durable,
    Executor notes,
    Consumer<StorageTask> tasks) {
  private static final Logger log = LoggerFactory.getLogger(StreamingFactory.class);

  /** New writes arrive while old rows are removed. */
  private static final long MARGIN_SECONDS = 600;

  /** Deletes the logs of transitions that are complete or cancelled. */
  void deleteObsoleteLogs(ClusterMetadata metadata) {
    StreamingLog.deleteObsolete(
        environment.files(),
        notes,
        dataDirectory,
        metadata.epoch(),
        metadata.transitions().stream().map(Transition::number).toList());
  }

  /** Deletes the log of a fetch that has finished, then runs {@code then} on the shard. */
  void deleteLog(String file, Runnable then) {
    StreamingLog.delete(
        environment.files(), notes, dataDirectory.resolve(file), () -> shard.execute(then));
  }

  /**
   * Removes the rows that this node still has from a time when it owned the tokens before. They may
   * have been deleted since, and the tombstones purged.
   *
   * @param metadata before this node owns the tokens
   * @param pieces to be fetched afterwards
   * @param then runs on the shard
   */
  void removeOutdated(
      UUID hostId, ClusterMetadata metadata, List<Streaming.Piece> pieces, Runnable then) {
    Map<UUID, SortedSet<TokenRange>> tokens = new TreeMap<>();
    for (Streaming.Piece piece : pieces) {
      boolean isOwner =
          metadata.replicas(piece.keyspace(), piece.firstToken()).stream()
              .anyMatch(replica -> replica.hostId().equals(hostId));
      if (!piece.ofRegisters() && !isOwner) {
        tokens
            .computeIfAbsent(
                piece.table(), id -> new TreeSet<>(Comparator.comparingLong(TokenRange::first)))
            .add(new TokenRange(piece.firstToken(), piece.lastToken()));
      }
    }
    removeNext(
        metadata,
        new ArrayDeque<>(tokens.entrySet()),
        Backoff.afterFailure(environment.random()),
        then);
  }

  private void removeNext(
      ClusterMetadata metadata,
      ArrayDeque<Map.Entry<UUID, SortedSet<TokenRange>>> waiting,
      Backoff backoff,
      Runnable then) {
    Map.Entry<UUID, SortedSet<TokenRange>> next = waiting.peek();
    if (next == null) {
      then.run();
      return;
    }
    TableMetadata table = Objects.requireNonNull(metadata.table(next.getKey()));
    long now = environment.clock().wallSeconds();
    long before =
        CompactionSettings.purgesByAge(table.options().compaction())
            ? now - MARGIN_SECONDS
            : PurgeHorizon.purgedBeforeSeconds(metadata, table, now);
    Runnable again = () -> removeNext(metadata, waiting, backoff, then);
    Answer<Done, IOException> removed =
        Answer.of(
            done ->
                shard.execute(() -> {
                  waiting.poll();
                  again.run();
                }),
            failure -> {
              log.warn("cannot remove outdated rows of {} yet: {}", table, failure.getMessage());
              shard.execute(() -> shard.schedule(backoff.nextNanos(), again));
            });
    List<TokenRange> tokens = List.copyOf(next.getValue());
    long beforeMicros = TimeUnit.SECONDS.toMicros(before);
    engine.flush(
        table.id(),
        Answer.of(
            flushed -> engine.maintenance().removeOld(table.id(), tokens, beforeMicros, removed),
            removed::failed));
  }

  private RangeFetch fetch(Streaming.Piece piece, RangeFetch.Listener listener) {
    return new RangeFetch(
            fetches,
            piece.source(),
            piece.table(),
            piece.ofRegisters(),
            piece.onlyMissing(),
            piece.lastToken(),
            listener)
        .withRegistersOf(piece.tables());
  }

  private record FromNode(RangeFetch fetch) implements Streaming.PieceFetch {
    @Override
    public void start(RangePosition from) {
      fetch.start(from);
    }

    @Override
    public void stop() {
      fetch.stop();
    }
  }

  private final class NodeTables implements Streaming.Tables {
    private final Backoff backoff = Backoff.afterFailure(environment.random());

    @Override
    public boolean exists(UUID table) {
      return tables.test(table);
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
        (piece, listener) -> new FromNode(fetch(piece, listener)),
        StreamingLog.open(environment.files(), notes, dataDirectory.resolve(file), number),
        finished,
        task);
  }
}
