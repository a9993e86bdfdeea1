package io.quorate.environment;

/**
 * The limits of the threads and buffers that grow with the cores or with the cluster. Each is a
 * share of the heap, so that many cores cannot fill a small heap. They have no settings.
 *
 * @param heapBytes the largest heap. The JVM allows as much again for network buffers
 */
public record ProcessLimits(long heapBytes, int cores, int shards) {
  /** With this much heap for each shard, its caches and queues have their full sizes. */
  private static final long FULL_SHARD_BYTES = 128L << 20;

  /** A thread of the pool may hold a few copies of an answer of 4 MB. */
  private static final long HEAP_BYTES_PER_THREAD = 32L << 20;

  /** Returns the factor of {@link Shard#scaled}: above 0, and at most 1. */
  public double shardScale() {
    return Math.min(1, (double) heapBytes / shards / FULL_SHARD_BYTES);
  }

  /** A few scans that wait for the disk must leave threads for the reads of single rows. */
  public int poolThreads() {
    return (int) Math.max(8, Math.min(2L * cores, heapBytes / HEAP_BYTES_PER_THREAD));
  }

  /** Returns the memory for the unsent messages of one class of traffic. */
  public long sendBytes() {
    return Math.max(4L * Messaging.MAX_QUEUED_BYTES, heapBytes / 16);
  }

  /** Returns the memory for messages that have arrived in part. Half holds the largest message. */
  public long receiveBytes() {
    return Math.max(2L * Messaging.MAX_MESSAGE_BYTES, heapBytes / 8);
  }
}
