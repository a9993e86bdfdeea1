package io.quorate.migrate.rows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One walk through all tables, with several token ranges at the same time. Used by one thread. */
public final class Pass {
  /** The ranges of each table. This number is part of the meaning of a {@link Checkpoint}. */
  private static final int RANGES = 16;

  private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final List<Range> ranges = new ArrayList<>();
  private final Checkpoint checkpoint;

  private final RowTasks tasks = new RowTasks();

  /**
   * A table of the pass.
   *
   * @param weight its size in any unit, from which the remaining time is estimated
   * @param copy prepares the statements. It is called when the table's turn comes
   */
  public record Table(String name, long weight, Function<Findings, TableWork> copy) {}

  /** Continues the pass of a checkpoint. */
  public Pass(List<Table> tables, Findings findings, Checkpoint checkpoint) {
    this.checkpoint = checkpoint;

    for (Table table : tables) {
      SharedCopy copy = new SharedCopy(() -> table.copy().apply(findings));
      for (int number = 0; number < RANGES; number++) {
        ranges.add(new Range(table, copy, number));
      }
    }
  }

  /**
   * Runs the pass to its end.
   *
   * @param parallelism the number of ranges that are read at the same time
   * @param progress is told each second which share is done, from 0 to 1. It returns false to stop
   * @throws CqlCluster.Unreachable if a cluster stays unavailable. The checkpoint is saved
   */
  public void run(int parallelism, DoublePredicate progress)
      throws IOException, InterruptedException {
    Queue<Range> waiting = new ConcurrentLinkedQueue<>(ranges);
    CountDownLatch ended = new CountDownLatch(parallelism);
    for (int i = 0; i < parallelism; i++) {
      Thread.ofVirtual().start(() -> work(waiting, ended));
    }
    CancellationException stop = new CancellationException();
    try {
      while (!ended.await(1, TimeUnit.SECONDS)) {
        checkpoint.save();
        if (!progress.test(share())) {
          tasks.fail(stop);
        }
      }
    } catch (IOException | InterruptedException e) {
      tasks.fail(stop);
      throw e;
    }
    checkpoint.save();
    try {
      tasks.throwIfFailed();
    } catch (CancellationException e) {
      if (!e.equals(stop)) {
        throw e;
      }
    }
  }

  private void work(Queue<Range> waiting, CountDownLatch ended) {
    try {
      // The last rows of a range may wait for seconds. The next range begins meanwhile.
      RowTasks.Group endings = tasks.new Group();
      for (Range range = waiting.poll(); range != null; range = waiting.poll()) {
        range.walk();
        endings.start(0, range::end);
      }
      endings.await();
    } catch (RuntimeException e) {
      tasks.fail(e);
    } catch (Error e) {
      tasks.fail(new IllegalStateException(e));
    } finally {
      ended.countDown();
    }
  }

  /** Returns the share of the pass that is done, from 0 to 1. */
  public double share() {
    double done = 0;
    double all = 0;
    for (Range range : ranges) {
      double weight = Math.max(1, range.table.weight());
      done +=
          weight * ((double) range.position - range.start) / ((double) range.last - range.start);
      all += weight;
    }
    return all == 0 ? 0 : done / all;
  }

  /** The copy of a table. It is kept only while the ranges of the table need its statements. */
  private static final class SharedCopy {
    private final Supplier<TableWork> maker;
    private @Nullable TableWork copy;
    private int rangesLeft = RANGES;

    SharedCopy(Supplier<TableWork> maker) {
      this.maker = maker;
    }

    synchronized TableWork get() {
      if (copy == null) {
        copy = maker.get();
      }
      return copy;
    }

    synchronized void endRange() {
      if (--rangesLeft == 0) {
        copy = null;
      }
    }
  }

  /** The tokens above {@code start}, up to {@code last}. No key has the lowest token. */
  private final class Range {
    final Table table;
    final SharedCopy copy;
    final int number;
    final long start;
    final long last;
    final RowTasks.Group rows = tasks.new Group();
    volatile long position;
    long savedNanos;

    Range(Table table, SharedCopy copy, int number) {
      long width = Long.divideUnsigned(-1, RANGES);
      this.table = table;
      this.copy = copy;
      this.number = number;
      this.start = Long.MIN_VALUE + number * width;
      this.last = number == RANGES - 1 ? Long.MAX_VALUE : start + width;
      this.position = checkpoint.position(table.name(), number, start);
    }

    void walk() {
      if (position != last) {
        tasks.throwIfFailed();
        savedNanos = System.nanoTime();
        copy.get().run(position, last, rows, this::begins);
      }
      copy.endRange();
    }

    void end() {
      finishUpTo(last);
    }

    private void begins(long token) {
      tasks.throwIfFailed();
      position = token - 1;
      if (System.nanoTime() - savedNanos > CHECKPOINT_NANOS) {
        finishUpTo(token - 1);
      }
    }

    private void finishUpTo(long token) {
      rows.await();
      position = token;
      checkpoint.advance(table.name(), number, token);
      savedNanos = System.nanoTime();
    }
  }
}
