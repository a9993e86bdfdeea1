package io.quorate.client;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the asynchronous statements of a session that have not ended. A loop of calls is thus
 * slowed down to the pace of the cluster, instead of filling the heap. An event loop must not wait,
 * so its call is refused, but only at twice the memory that a loop fills. Safe for concurrent use.
 */
final class PendingCalls {
  /** Half of the requests that one connection can have in flight. */
  private static final int MAX_CALLS = 8_192;

  /** The estimated memory of a call without its values. */
  private static final int CALL_BYTES = 2_048;

  private final long maxBytes;
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger waiting = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  PendingCalls(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Counts a call, perhaps after a wait.
   *
   * @param valueBytes the size of its values
   * @throws ConnectionException if there is no room within the time
   */
  void begin(long valueBytes, long timeoutNanos) {
    boolean mayWait = !(Thread.currentThread() instanceof FastThreadLocalThread);
    if (mayWait ? isFull() && !awaitRoom(timeoutNanos) : bytes.get() > 2 * maxBytes) {
      throw new ConnectionException(
          "the statement was not sent, because "
              + calls.get()
              + " others have no answer yet: wait for earlier results before you send more");
    }
    calls.incrementAndGet();
    bytes.addAndGet(CALL_BYTES + valueBytes);
  }

  void end(long valueBytes) {
    calls.decrementAndGet();
    bytes.addAndGet(-CALL_BYTES - valueBytes);
    if (waiting.get() > 0) {
      lock.lock();
      try {
        ended.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private boolean isFull() {
    return calls.get() >= MAX_CALLS || bytes.get() > maxBytes;
  }

  private boolean awaitRoom(long timeoutNanos) {
    waiting.incrementAndGet();
    lock.lock();
    try {
      long leftNanos = timeoutNanos;
      while (isFull() && leftNanos > 0) {
        leftNanos = ended.awaitNanos(leftNanos);
      }
      return !isFull();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
      waiting.decrementAndGet();
    }
  }
}
