package io.quorate.node.ownership;

import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.stream.FileFetch;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Parallelism;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates {@link Streaming} instances.
 *
 * @param notes executes the writes of {@link StreamingLog} in order
 */
record StreamingFactory(NodeCore node, RangeFetch.Services fetches, Executor notes) {
  private static final Logger log = LoggerFactory.getLogger(StreamingFactory.class);

  /** Deletes the logs of transitions that are complete or cancelled. */
  void deleteObsoleteLogs(ClusterMetadata now) {
    StreamingLog.deleteObsolete(
        node.environment().files(),
        notes,
        node.config().dataDirectory(),
        now.epoch(),
        now.transitions().stream().map(Transition::number).toList());
  }

  /**
   * Reads the log of a fetch.
   *
   * @param file name of the log, in the data directory
   * @param number identifies the purpose of the fetch in the log
   */
  StreamingLog openLog(String file, long number) {
    return StreamingLog.open(
        node.environment().files(), notes, node.config().dataDirectory().resolve(file), number);
  }

  /** Deletes the log of a fetch that has finished, then runs {@code then} on the shard. */
  void deleteLog(String file, Runnable then) {
    StreamingLog.delete(
        node.environment().files(),
        notes,
        node.config().dataDirectory().resolve(file),
        () -> node.shard().execute(then));
  }

  /**
   * Returns whether a subrange may have changes that the change feed of this data centre has never
   * seen. Only rows that are applied as writes get entries; files do not.
   */
  private boolean needsEntries(Streaming.Subrange subrange) {
    KeyspaceMetadata keyspace = node.metadata().keyspace(subrange.keyspace());
    return !subrange.ofRegisters()
        && node.metadata().feeds().has(subrange.table())
        && keyspace != null
        && keyspace.replication() instanceof Replication.NetworkTopology
        && !subrange.source().datacenter().equals(node.self().datacenter());
  }

  private final class FromNodes implements Streaming.Fetches {
    /** A {@link Streaming} asks for files after all its registers, so one flush is enough (R14). */
    private final long stream = node.environment().random().nextLong() | 1;

    private final Parallelism parallelism = node.environment().parallelism();
    private int delegated;

    @Override
    public int threads() {
      return parallelism.rangesAt(fetches.throttle().bytesPerSecond(), node.engine().pacer());
    }

    @Override
    public Runnable rows(
        Streaming.Subrange subrange, RangePosition from, RangeFetch.Listener listener) {
      RangeFetch fetch =
          new RangeFetch(
                  fetches,
                  subrange.source(),
                  subrange.table(),
                  subrange.ofRegisters(),
                  subrange.onlyMissing(),
                  subrange.lastToken(),
                  listener)
              .withRegistersOf(subrange.tables());
      fetch.start(from);
      return fetch::stop;
    }

    @Override
    public Runnable files(
        List<Streaming.Subrange> subranges, int failures, FileFetch.Listener listener) {
      Streaming.Subrange first = subranges.getFirst();
      List<TokenRange> ranges = subranges.stream().map(Streaming.Subrange::tokens).toList();
      // The table may get its feed during the fetch.
      BooleanSupplier refuses = () -> needsEntries(first);
      if (parallelism.threads() > 1 && !fetches.isDistant(first.source())) {
        DelegatedFetch fetch =
            new DelegatedFetch(
                fetches,
                parallelism.shard(delegated++),
                first.source(),
                first.table(),
                ranges,
                stream,
                refuses,
                listener);
        fetch.start(failures);
        return fetch::stop;
      }
      FileFetch fetch =
          new FileFetch(fetches, first.source(), first.table(), ranges, stream, refuses, listener);
      fetch.start(failures);
      return fetch::stop;
    }

    @Override
    public long distantNanos(NodeInfo source) {
      Peers peers = fetches.internode().peers();
      Peers.Link own = peers.own();
      long writeNanos = own == null ? 0 : peers.writeNanos(own.node());
      return fetches.isDistant(source) ? peers.roundTripNanos(source) + writeNanos : 0;
    }
  }

  private final class NodeTables implements Streaming.Tables {

    @Override
    public boolean exists(UUID table) {
      return node.metadata().table(table) != null;
    }

    @Override
    public boolean isDurable(UUID table) {
      TableMetadata found = node.metadata().table(table);
      KeyspaceMetadata keyspace =
          found == null ? null : node.metadata().storedKeyspace(found.keyspace());
      return keyspace != null
          && keyspace.durableWrites()
          && keyspace.commitLogSync().or(node.config().commitLog().sync()) != SyncMode.PERIODIC;
    }

    @Override
    public void flush(UUID table, Runnable flushed) {
      node.engine()
          .flush(
              table,
              Callback.of(
                  done -> node.shard().execute(flushed),
                  failure ->
                      log.warn(
                          "cannot flush the fetched rows of table {} yet; they are fetched again if"
                              + " this node restarts: {}",
                          table,
                          failure.getMessage())));
    }

    @Override
    public void finish(Callback<Done, IOException> answer) {
      node.engine().flushAll(answer.on(node.shard()));
    }
  }

  /**
   * @param mayHaveFiles true for a subrange of which an earlier attempt may have installed files
   *     just when its table got a feed. Their rows have no entries, although they are not missing
   * @param finished called once, on the shard
   * @param task see {@link #newTask}
   */
  Streaming of(
      List<Streaming.Subrange> subranges,
      Predicate<Streaming.Subrange> mayHaveFiles,
      StreamingLog doneLog,
      Runnable finished,
      StorageTask task) {
    return new Streaming(
        node.clock(),
        node.shard(),
        node.environment().random(),
        subranges.stream()
            .map(subrange ->
                needsEntries(subrange)
                    ? subrange.withOnlyMissing(!mayHaveFiles.test(subrange))
                    : subrange)
            .toList(),
        new NodeTables(),
        new FromNodes(),
        doneLog,
        finished,
        task);
  }

  /** Returns a task that operators see under a name. */
  StorageTask newTask(String name) {
    StorageTask task = new StorageTask(StorageTask.Kind.STREAM, name);
    node.tasks().add(task);
    return task;
  }
}
