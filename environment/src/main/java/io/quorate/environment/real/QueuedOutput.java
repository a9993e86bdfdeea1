package io.quorate.environment.real;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * An output whose writers never wait, for the standard output and error of a server. A full pipe or
 * a hanging file blocks only the thread of this class. When the queue is full, the oldest lines are
 * dropped, because the last ones tell why a process has ended. A line in their place has their
 * number. Safe for concurrent use.
 */
public final class QueuedOutput extends OutputStream {
  /** About 20,000 lines. */
  private static final int MAX_BYTES = 4 << 20;

  /** The memory of a queued write in addition to its bytes. */
  private static final int ENTRY_BYTES = 32;

  private final OutputStream target;
  private final Queue<byte[]> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long lostLines;
  private boolean isWriting;
  private long writeBeganNanos;

  /** The part of {@link #lostLines} that the output has mentioned. Owned by the thread. */
  private long reportedLines;

  private QueuedOutput(OutputStream target) {
    this.target = target;
  }

  /** Starts a thread with the given name, which runs until the process ends. */
  public static QueuedOutput to(OutputStream target, String name) {
    QueuedOutput output = new QueuedOutput(target);
    Thread.ofPlatform().name(name).daemon().start(output::run);
    return output;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    while (!queue.isEmpty() && queuedBytes + length > MAX_BYTES) {
      lose(takeOldest());
    }
    queue.add(Arrays.copyOfRange(bytes, offset, offset + length));
    queuedBytes += ENTRY_BYTES + length;
    notifyAll();
  }

  private byte[] takeOldest() {
    byte[] oldest = queue.remove();
    queuedBytes -= ENTRY_BYTES + oldest.length;
    return oldest;
  }

  private synchronized void lose(byte[] bytes) {
    for (byte each : bytes) {
      lostLines += each == '\n' ? 1 : 0;
    }
  }

  /** Returns the number of lines that were dropped, or that the target has refused. */
  public synchronized long lostLines() {
    return lostLines;
  }

  private void run() {
    try {
      while (true) {
        pass(next());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized byte[] next() throws InterruptedException {
    isWriting = false;
    while (queue.isEmpty()) {
      notifyAll();
      wait();
    }
    isWriting = true;
    writeBeganNanos = System.nanoTime();
    return takeOldest();
  }

  private void pass(byte[] bytes) {
    try {
      long lost = lostLines();
      if (lost > reportedLines) {
        String gap =
            "WARN "
                + (lost - reportedLines)
                + " lines of the log are lost here: the output was blocked or has failed\n";
        target.write(gap.getBytes(StandardCharsets.US_ASCII));
        reportedLines = lost;
      }
      target.write(bytes);
    } catch (IOException e) {
      lose(bytes); // a full disk, or a pipe without a reader
    }
  }

  /** Returns the time for which the target has been blocking the present write. */
  public synchronized Duration blocked() {
    return isWriting ? Duration.ofNanos(System.nanoTime() - writeBeganNanos) : Duration.ZERO;
  }

  /** Waits until the target has all lines, or the limit is over. */
  public synchronized void awaitWritten(Duration limit) {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    try {
      while ((isWriting || !queue.isEmpty()) && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
