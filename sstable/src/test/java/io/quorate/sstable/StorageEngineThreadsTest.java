package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a read returns an older value than the acknowledged one, or reads a closed file.
 * The simulation has one thread, so this test uses real ones.
 */
class StorageEngineThreadsTest {
  private static final int KEYS = 64;
  private static final int WRITES_PER_KEY = 300;
  private static final int VALUE_BYTES = 200;

  private static final EngineOptions OPTIONS =
      new EngineOptions(
          SyncMode.GROUP,
          100,
          256 << 10,
          1 << 20,
          1 << 20,
          3_600_000,
          256 << 10,
          0,
          ReadEffort.DEFAULT,
          RowSizes.DEFAULT);

  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();

  private static void await(Consumer<Callback<Done, IOException>> action) throws Exception {
    CompletableFuture<Done> done = new CompletableFuture<>();
    action.accept(Callback.of(done::complete, done::completeExceptionally));
    done.get(30, TimeUnit.SECONDS);
  }

  private static long token(int key) {
    return EngineFixture.token("key" + key);
  }

  private static Mutation mutation(int key, long version) {
    byte[] value = new byte[VALUE_BYTES];
    value[0] = (byte) version;
    return Mutation.of(
        new FragmentWriter()
            .begin(TABLE, token(key), bytes("key" + key))
            .beginRow(RandomFragments.rowKey(key))
            .rowLiveness(version)
            .cell(1, null, version, value)
            .endRow()
            .finish());
  }

  /** Writes one key repeatedly, and reads it after each write. */
  private final class Client {
    private final Environment environment;
    private final StorageEngine engine;
    private final int key;
    private final CountDownLatch done;
    private long version;

    Client(Environment environment, StorageEngine engine, int key, CountDownLatch done) {
      this.environment = environment;
      this.engine = engine;
      this.key = key;
      this.done = done;
    }

    void write() {
      Shard owner = environment.shards().owner(token(key));
      owner.execute(() ->
          engine.apply(
              mutation(key, version + 1), Long.MAX_VALUE, SyncStart.AT_ONCE, owner, this::written));
    }

    private void written(ApplyOutcome outcome) {
      if (outcome instanceof ApplyOutcome.Applied) {
        version++;
        ReadCommand command =
            new ReadCommand(TABLE, token(key), bytes("key" + key), ReadLimits.all(1));
        engine.read(command, Callback.of(this::read, this::refused));
      } else if (outcome instanceof ApplyOutcome.Overloaded) {
        environment.shards().owner(token(key)).schedule(1_000_000, this::write);
      } else {
        wrong.add(outcome.toString());
        done.countDown();
      }
    }

    private void read(ReadResult result) {
      FragmentReader fragment = new FragmentReader().reset(result.fragment());
      boolean found = fragment.next() == FragmentReader.Entry.ROW;
      long seen = found ? fragment.row(new RowReader()).livenessTimestampMicros() : -1;
      if (seen != version) {
        wrong.add("key " + key + " is at " + seen + ", acknowledged was " + version);
      }
      next();
    }

    private void refused(ReadFailure failure) {
      wrong.add(failure.toString());
      next();
    }

    private void next() {
      if (version == WRITES_PER_KEY) {
        done.countDown();
      } else {
        write();
      }
    }
  }

  @Test
  @Tag("ci")
  void readsSeeTheLatestWriteDuringFlushesAndCompactions(@TempDir Path directory) throws Exception {
    CountedEvents events = new CountedEvents();
    try (RealEnvironment real =
        new RealEnvironment(2, failure -> wrong.add(String.valueOf(failure)))) {
      Environment environment = real.environment();
      StorageEngine engine =
          StorageEngine.open(
              environment,
              directory,
              EngineFixture.PARTITIONER,
              OPTIONS,
              PurgeRule.AFTER_GRACE,
              events);
      TableSettings settings =
          new TableSettings(
              0.01,
              BlockCompression.LZ4,
              true,
              512,
              864_000,
              true,
              SyncMode.DEFAULT,
              new CompactionSettings(
                  Map.of("class", "SizeTieredCompactionStrategy", "min_threshold", "2")));
      await(done -> engine.createTable(TABLE, settings, 0, done));
      CountDownLatch done = new CountDownLatch(KEYS);
      for (int key = 0; key < KEYS; key++) {
        new Client(environment, engine, key, done).write();
      }
      int rounds = 0;
      while (!done.await(20, TimeUnit.MILLISECONDS)) {
        await(flushed -> engine.flush(TABLE, flushed));
        await(compacted -> engine.maintenance().compact(TABLE, compacted));
        assertThat(countPartitions(environment, engine)).isLessThanOrEqualTo(KEYS);
        assertThat(++rounds).isLessThan(2_000);
      }
      assertThat(wrong).isEmpty();
      assertThat(countPartitions(environment, engine)).isEqualTo(KEYS);
      close(engine);
    }
    assertThat(events.failed).isEmpty();
    assertThat(events.quarantined).isEmpty();
    reopen(directory);
  }

  /** A shard may get no processor for a while. The results that wait for it are in no budget. */
  @Test
  void thePoolDoesNotRunAheadOfAStalledShard(@TempDir Path directory) throws Exception {
    int reads = 200;
    try (RealEnvironment real =
        new RealEnvironment(1, failure -> wrong.add(String.valueOf(failure)))) {
      Environment environment = real.environment();
      Shard shard = environment.shards().get(0);
      StorageEngine engine =
          StorageEngine.open(
              environment,
              directory,
              EngineFixture.PARTITIONER,
              OPTIONS,
              PurgeRule.AFTER_GRACE,
              new CountedEvents());
      await(done -> engine.createTable(TABLE, TableSettings.DEFAULT, 0, done));
      for (int key = 0; key < 2_000; key++) {
        Mutation mutation = mutation(key, 1);
        shard.execute(
            () -> engine.apply(mutation, Long.MAX_VALUE, SyncStart.AT_ONCE, shard, outcome -> {}));
      }
      await(flushed -> engine.flush(TABLE, flushed));

      LongAdder readBytes = new LongAdder();
      CompletableFuture<Done> stalled = new CompletableFuture<>();
      RangeCommand all =
          new RangeCommand(
                  TABLE,
                  RangePosition.startOf(Long.MIN_VALUE),
                  Long.MAX_VALUE,
                  ReadLimits.all(1),
                  Integer.MAX_VALUE,
                  1 << 20,
                  Purge.NONE)
              .mappedBy((token, key, rows) -> {
                stalled.join();
                readBytes.add(rows.sizeBytes());
                return rows.fragment();
              });
      CountDownLatch answered = new CountDownLatch(reads);
      CompletableFuture<Long> bytesDuringStall = new CompletableFuture<>();
      shard.execute(() -> {
        for (int i = 0; i < reads; i++) {
          engine.readRange(
              all, Callback.of(page -> answered.countDown(), failure -> wrong.add("" + failure)));
        }
      });
      while (readsOnPool(environment) < reads && wrong.isEmpty()) {
        LockSupport.parkNanos(1_000_000);
      }
      shard.execute(() -> {
        stalled.complete(Done.DONE);
        while (readsOnPool(environment) > 0) {
          LockSupport.parkNanos(1_000_000);
        }
        bytesDuringStall.complete(readBytes.sum());
      });

      assertThat(answered.await(60, TimeUnit.SECONDS)).as("all reads are answered").isTrue();
      assertThat(readBytes.sum()).isGreaterThan(50 << 20);
      assertThat(bytesDuringStall.get()).isLessThan(readBytes.sum() / 2);
      close(engine);
    }
    assertThat(wrong).isEmpty();
  }

  private static void close(StorageEngine engine) throws Exception {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    engine.close(() -> closed.complete(true));
    assertThat(closed.get(30, TimeUnit.SECONDS)).isTrue();
  }

  private void reopen(Path directory) throws Exception {
    CountedEvents events = new CountedEvents();
    try (RealEnvironment real =
        new RealEnvironment(3, failure -> wrong.add(String.valueOf(failure)))) {
      StorageEngine engine =
          StorageEngine.open(
              real.environment(),
              directory,
              EngineFixture.PARTITIONER,
              OPTIONS,
              PurgeRule.AFTER_GRACE,
              events);
      assertThat(countPartitions(real.environment(), engine)).isEqualTo(KEYS);
      // Waits for the compaction that began at start. Its files would otherwise be deleted below.
      await(compacted -> engine.maintenance().compact(TABLE, compacted));
      close(engine);
    }
    assertThat(events.damaged).isEmpty();
    assertThat(wrong).isEmpty();
  }

  private int countPartitions(Environment environment, StorageEngine engine) throws Exception {
    int partitions = 0;
    RangePosition from = RangePosition.startOf(Long.MIN_VALUE);
    while (from != null) {
      CompletableFuture<RangePage> answer = new CompletableFuture<>();
      RangeCommand command =
          new RangeCommand(
              TABLE,
              from,
              Long.MAX_VALUE,
              ReadLimits.all(1),
              Integer.MAX_VALUE,
              4 << 10,
              Purge.NONE);
      environment
          .shards()
          .get(0)
          .execute(() ->
              engine.readRange(
                  command,
                  Callback.of(
                      answer::complete,
                      failure ->
                          answer.completeExceptionally(new AssertionError(failure.message())))));
      RangePage page = answer.get(30, TimeUnit.SECONDS);
      partitions += page.liveRows();
      from = page.resume();
    }
    return partitions;
  }

  private static long readsOnPool(Environment environment) {
    return environment.background().load().stream()
        .filter(load -> load.name().equals("disk"))
        .mapToLong(load -> load.running() + load.waiting())
        .sum();
  }
}
