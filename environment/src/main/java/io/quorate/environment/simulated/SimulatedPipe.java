package io.quorate.environment.simulated;

import io.quorate.environment.Messaging;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * One direction of the link between two sites, with a delay and a rate. The connections share the
 * rate evenly, as those of TCP do. Each connection has a queue, in which its messages wait for
 * their turn. A message that finds its queue full is lost.
 *
 * <p>Owned by its world; not thread-safe.
 */
public final class SimulatedPipe {
  /** A connection sends one packet before the next one has its turn. */
  private static final int TURN_BYTES = 1_500;

  private final SimulatedWorld world;

  /** The connections with waiting messages. The first one has the next turn. */
  private final SequencedMap<Object, Queue> queues = new LinkedHashMap<>();

  private long delayNanos;
  private long bytesPerSecond;
  private long sentBytes;
  private boolean isSending;

  private record Waiting(int bytes, Runnable sent) {}

  private static final class Queue {
    final ArrayDeque<Waiting> messages = new ArrayDeque<>();
    long bytes;

    /** The bytes of the first message that have left. */
    int bytesOfFirst;

    /** The bytes that have left in this turn. */
    int turnBytes;
  }

  SimulatedPipe(SimulatedWorld world) {
    this.world = world;
  }

  /** Sets the time that a message needs for the distance. */
  public void setDelay(long nanos) {
    delayNanos = nanos;
  }

  /** Sets the rate; 0 for no limit. */
  public void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** The size of all messages that have entered this pipe. */
  public long sentBytes() {
    return sentBytes;
  }

  boolean isCongested() {
    return bytesPerSecond > 0 || isSending;
  }

  long delayNanos() {
    return delayNanos;
  }

  /** Runs {@code sent} when the last byte of a message has left; never if the message is lost. */
  void send(Object connection, int bytes, Runnable sent) {
    if (bytesPerSecond == 0 && !isSending) {
      sentBytes += bytes;
      sent.run();
      return;
    }
    Queue queue = queues.computeIfAbsent(connection, absent -> new Queue());
    if (queue.bytes < Messaging.MAX_QUEUED_BYTES) {
      sentBytes += bytes;
      queue.bytes += bytes;
      queue.messages.add(new Waiting(bytes, sent));
    }
    if (!isSending) {
      takeTurn();
    }
  }

  private void takeTurn() {
    Map.Entry<Object, Queue> next = queues.firstEntry();
    isSending = next != null;
    if (next == null) {
      return;
    }
    Queue queue = next.getValue();
    Waiting first = queue.messages.getFirst();
    int bytes = Math.min(first.bytes() - queue.bytesOfFirst, TURN_BYTES);
    world.after(
        bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000L / bytesPerSecond,
        () -> {
          queue.bytes -= bytes;
          queue.bytesOfFirst += bytes;
          queue.turnBytes += bytes;
          if (queue.bytesOfFirst == first.bytes()) {
            queue.bytesOfFirst = 0;
            queue.messages.removeFirst().sent().run();
          }
          if (queue.messages.isEmpty()) {
            queues.remove(next.getKey());
          } else if (queue.turnBytes >= TURN_BYTES) {
            queue.turnBytes = 0;
            queues.putLast(next.getKey(), queue);
          }
          takeTurn();
        });
  }
}
