package io.quorate.node.config;

import com.sun.management.OperatingSystemMXBean;
import io.quorate.cql.request.Guardrails;
import io.quorate.environment.ProcessLimits;
import io.quorate.hintedhandoff.HintConfig;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * The resources that a node may use, and the defaults of all settings that follow from them. {@link
 * ProcessLimits} has the sizes without a setting. {@code MachineCheck} adds both up.
 *
 * @param heapBytes the largest heap of the process
 * @param memoryBytes the memory of the machine, or of the container
 * @param cores the cores that the process may use
 * @param diskBytes the size of the file system with the data directory; 0 if it is unknown
 * @param variables the environment variables of the process, which may contain secrets
 * @param isServer whether the node forms a new cluster only with a permit of its operator
 */
public record Machine(
    long heapBytes,
    long memoryBytes,
    int cores,
    long diskBytes,
    Map<String, String> variables,
    boolean isServer) {
  /** The system property with which {@code quorate up} and its like start a node as no server. */
  public static final String FOUNDS_AUTOMATICALLY = "quorate.founds.automatically";

  /** The most compactions, and the most shards: the driver accepts no more. */
  static final int MAX_THREADS = 256;

  private static final long LEAST_LOG_BYTES = 512L << 20;

  /** A start after a crash replays this in about 40 s. */
  private static final long MOST_LOG_BYTES = 16L << 30;

  /** Creates a machine with an unknown disk, which is no server. */
  public Machine(long heapBytes, long memoryBytes, int cores, Map<String, String> variables) {
    this(heapBytes, memoryBytes, cores, 0, variables, false);
  }

  /** Creates a machine with an unknown disk, and without environment variables. */
  public Machine(long heapBytes, long memoryBytes, int cores) {
    this(heapBytes, memoryBytes, cores, Map.of());
  }

  /** Returns the machine on which this process runs, with an unknown disk. */
  public static Machine current() {
    Runtime runtime = Runtime.getRuntime();
    long memoryBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    boolean isServer = !Boolean.getBoolean(FOUNDS_AUTOMATICALLY);
    return new Machine(
        runtime.maxMemory(),
        memoryBytes,
        runtime.availableProcessors(),
        0,
        System.getenv(),
        isServer);
  }

  public Machine withDisk(long bytes) {
    return new Machine(heapBytes, memoryBytes, cores, bytes, variables, isServer);
  }

  /** Returns the least advised heap. Each shard has statistics and buffers of a fixed size. */
  public static long leastHeapBytes(int shards) {
    return (128 + 20L * shards) << 20;
  }

  int shards() {
    return Math.min(cores, MAX_THREADS);
  }

  int compactors() {
    return Math.clamp(cores / 2, 2, MAX_THREADS);
  }

  long memtableBytes() {
    return heapBytes / 4;
  }

  /**
   * The block cache is outside the heap, and leaves memory to the operating system, which caches
   * files. A node with a small heap may share its machine, so its cache is no larger than the heap.
   * Four times the heap is the limit, because each block also takes 80 bytes of the heap.
   */
  long blockCacheBytes() {
    long heaps = Math.clamp(heapBytes / (4L << 30), 1, 4);
    return Math.clamp((memoryBytes - heapBytes) / 4, 1 << 20, heaps * heapBytes);
  }

  /**
   * A shorter log would force flushes before the memtables are full. But the log must never fill a
   * small disk, and one rarely written table makes it grow to this size.
   */
  long commitLogBytes(long memtableBytes) {
    long wantedBytes = 2 * Math.min(memtableBytes, MOST_LOG_BYTES / 2);
    long leastBytes = diskBytes == 0 ? LEAST_LOG_BYTES : Math.min(LEAST_LOG_BYTES, diskBytes / 8);
    return Math.max(leastBytes, Math.min(wantedBytes, diskBytes / 50));
  }

  long hintBytes() {
    return Math.max(HintConfig.DEFAULT.maxBytes(), diskBytes / 20);
  }

  /** Returns the default limits of client requests. */
  public RequestLimits requestLimits(int shards) {
    // One long statement is parsed at a time. Its copies and values take about six times more.
    long statementLength = Math.min(16 << 20, heapBytes / 32);
    // A shard-aware client connects to each shard. No budget counts the first bytes of a
    // connection, so these get a sixteenth of the heap.
    long connections =
        Math.min(Math.max(10_000, 1_000 * shards), heapBytes / 16 / RequestLimits.SMALL_BYTES);
    return new RequestLimits(
        heapBytes / 6,
        16 << 20,
        (int) statementLength,
        (int) connections,
        60_000,
        15_000,
        Guardrails.DEFAULT);
  }
}
