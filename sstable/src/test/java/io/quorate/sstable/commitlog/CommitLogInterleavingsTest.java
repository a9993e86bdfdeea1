package io.quorate.sstable.commitlog;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.quorate.environment.Background;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.Timer;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a write is never acknowledged, or is acknowledged without being in the log, when
 * a shard and the log's thread interleave in a rare way. Lincheck runs the real {@link CommitLog}
 * and its {@link LogAppender}s through interleavings of two shards and the log's thread.
 *
 * <p>Other values that threads of this module share are immutable and replaced as a whole. A
 * memtable belongs to one thread at a time and is frozen before others read it.
 */
@Tag("soak")
class CommitLogInterleavingsTest {
  private static final Set<String> ONE_THREAD =
      Set.of(
          ByteReader.class.getName(),
          ByteWriter.class.getName(),
          CommitLogFormat.class.getName(),
          CommitLogReplay.class.getName(),
          CommitLogSegments.class.getName());
  private static final int SHARD = 1_000;
  private static final Mutation MUTATION =
      Mutation.of(new FragmentWriter().begin(EngineFixture.TABLE, 0, new byte[1]).finish());
  private static final Path LOG = Path.of("/log");

  @Test
  void everyWriteIsAnsweredAndLoggedOnce() {
    scenarios().check(TwoShards.class);
  }

  /** Negative control: a wake-up is lost when it comes while the log's thread works. */
  @Test
  void theTestDetectsALostWakeUp() {
    assertThatThrownBy(() -> scenarios().check(Oversleeping.class))
        .hasMessageContaining("a shard's writes are in the log");
  }

  /** Negative control: two threads use one shard. */
  @Test
  void theTestDetectsTwoThreadsOnOneShard() {
    assertThatThrownBy(() -> scenarios().check(SharedShard.class))
        .hasMessageContaining("validate has failed");
  }

  private static ModelCheckingOptions scenarios() {
    return new ModelCheckingOptions()
        .iterations(3)
        .invocationsPerIteration(60)
        .threads(3)
        .actorsPerThread(3)
        .actorsBefore(1)
        .actorsAfter(0)
        .addGuarantee(forClasses(CommitLogInterleavingsTest::isOfOneThread).allMethods().ignore())
        .addGuarantee(forClasses(Bench.class.getName()).methods("check").ignore())
        .minimizeFailedScenario(false)
        .sequentialSpecification(NothingToSee.class);
  }

  /**
   * Byte arrays and the simulated disk belong to one thread at a time, so Lincheck need not switch
   * threads there.
   */
  private static boolean isOfOneThread(String className) {
    return className.startsWith("io.quorate.environment.simulated.")
        || ONE_THREAD.contains(className);
  }

  /** The operations return nothing. The test checks the state at the end. */
  public static class NothingToSee {
    public void write0() {}

    public void write1() {}

    public void writeSome() {}

    public void run0() {}

    public void run1() {}

    public void runLog() {}
  }

  /** Two shards that write, and the log's thread. Each runs its queued tasks at any time. */
  public static class TwoShards extends Bench {
    @Operation(nonParallelGroup = "shard 0")
    public void write0() {
      write(0, SyncMode.BATCH);
    }

    @Operation(nonParallelGroup = "shard 0")
    public void writeSome() {
      write(0, SyncMode.GROUP);
      write(0, SyncMode.GROUP);
    }

    @Operation(nonParallelGroup = "shard 0")
    public void run0() {
      shards.get(0).runQueued();
    }

    @Operation(nonParallelGroup = "shard 1")
    public void write1() {
      write(1, SyncMode.BATCH);
    }

    @Operation(nonParallelGroup = "shard 1")
    public void run1() {
      shards.get(1).runQueued();
    }

    @Operation(nonParallelGroup = "log")
    public void runLog() {
      logThread.runQueued();
    }

    @Validate
    public void validate() throws IOException {
      check();
    }
  }

  public static class Oversleeping extends TwoShards {
    public Oversleeping() {
      logThread.oversleeps = true;
    }
  }

  public static class SharedShard extends Bench {
    @Operation
    public void write0() {
      write(0, SyncMode.BATCH);
    }

    @Operation(nonParallelGroup = "log")
    public void runLog() {
      logThread.runQueued();
    }

    @Validate
    public void validate() throws IOException {
      check();
    }
  }

  /** A log whose threads run on command. */
  public abstract static class Bench {
    final QueueThread logThread = new QueueThread();
    final List<QueueShard> shards = List.of(new QueueShard(0), new QueueShard(1));
    private final QueueThread segments = new QueueThread();
    private final Environment environment;
    private final CommitLog log;
    private final int[] writtenBy = new int[2];
    private final Queue<Integer> answered = new ConcurrentLinkedQueue<>();

    Bench() {
      Background background =
          new Background() {
            @Override
            public Executor serial(String name) {
              return name.equals("commitlog") ? logThread : segments;
            }

            @Override
            public Executor pool() {
              return segments;
            }
          };
      Environment simulated = new SimulatedWorld(1).addHost("node", 1).boot();
      environment =
          new Environment(
              simulated.clock(),
              new Shards(shards, simulated.clock()),
              background,
              simulated.messaging(),
              simulated.network(),
              simulated.files(),
              simulated.random());
      CommitLogOptions options =
          new CommitLogOptions(1_000, 16 << 10, 3_600_000, 64 << 10, 0, 32 << 20);
      CommitLogEvents events = new CommitLogEvents() {};
      CommitLogArchive archive;
      try {
        environment.files().createDirectories(LOG);
        archive = new CommitLogArchive(environment.files(), LOG, options, events);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      log =
          new CommitLog(
              environment,
              new CommitLog.Beginning(LOG, archive, 1, EarlierSegments.NONE),
              options,
              events,
              before -> {});
    }

    /**
     * Appends a numbered write. The numbers of a shard begin at a multiple of a thousand. Every
     * other write is answered on the other shard.
     */
    final void write(int shard, SyncMode mode) {
      int number = shard * SHARD + writtenBy[shard]++;
      LogAppender appender = log.appender(shard);
      require(
          appender.append(number, MUTATION) instanceof ApplyOutcome.Applied, "a write is taken");
      appender.whenDurable(
          mode,
          SyncStart.AT_ONCE,
          shards.get(number % 2),
          outcome -> {
            require(outcome instanceof ApplyOutcome.Applied, "a write is applied");
            answered.add(number);
          });
    }

    final void check() throws IOException {
      while (logThread.runQueued() || shards.get(0).runQueued() || shards.get(1).runQueued()) {
        // Tasks may queue further tasks.
      }
      List<List<Integer>> stored = List.of(new ArrayList<>(), new ArrayList<>());
      CommitLogReplay replay = new CommitLogReplay(environment, LOG, LOG, new CommitLogEvents() {});
      replay.begin();
      while (replay.next()) {
        replay.deliver((segmentId, number, mutation) -> stored.get(number / SHARD).add(number));
      }
      List<Integer> answers = new ArrayList<>(answered);
      answers.sort(null);
      List<Integer> written = new ArrayList<>();
      for (int shard = 0; shard < 2; shard++) {
        List<Integer> its = new ArrayList<>();
        for (int i = 0; i < writtenBy[shard]; i++) {
          its.add(shard * SHARD + i);
        }
        require(stored.get(shard).equals(its), "a shard's writes are in the log once, in order");
        written.addAll(its);
      }
      require(answers.equals(written), "every write is answered");
    }

    private static void require(boolean holds, String what) {
      if (!holds) {
        throw new AssertionError(what);
      }
    }
  }

  static class QueueThread implements Executor {
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private volatile boolean running;
    boolean oversleeps;

    @Override
    public void execute(Runnable task) {
      if (!oversleeps || !running) {
        queue.add(task);
      }
    }

    /** Runs the queued tasks; returns whether there were any. */
    final boolean runQueued() {
      Runnable task = queue.poll();
      if (task == null) {
        return false;
      }
      while (task != null) {
        running = true;
        task.run();
        running = false;
        task = queue.poll();
      }
      return true;
    }
  }

  static final class QueueShard extends QueueThread implements Shard {
    private final int index;

    QueueShard(int index) {
      this.index = index;
    }

    @Override
    public int index() {
      return index;
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void afterCurrentBatch(Runnable task) {
      execute(task);
    }
  }
}
