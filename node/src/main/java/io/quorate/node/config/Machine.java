package io.quorate.node.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * The resources that a node may use. Several defaults of its configuration are shares of it.
 *
 * @param heapBytes the largest heap of the process
 * @param memoryBytes the memory of the machine, or of the container
 * @param cores the cores that the process may use
 * @param variables the environment variables of the process, which may contain secrets
 */
public record Machine(long heapBytes, long memoryBytes, int cores, Map<String, String> variables) {

  /** Creates a machine without environment variables. */
  public Machine(long heapBytes, long memoryBytes, int cores) {
    this(heapBytes, memoryBytes, cores, Map.of());
  }

  /** Returns the machine on which this process runs. */
  public static Machine current() {
    Runtime runtime = Runtime.getRuntime();
    long memoryBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return new Machine(
        runtime.maxMemory(), memoryBytes, runtime.availableProcessors(), System.getenv());
  }

  /**
   * Returns the default size of the block cache. It is outside the heap, and leaves memory to the
   * operating system, which caches files.
   */
  long blockCacheBytes() {
    return Math.clamp((memoryBytes - heapBytes) / 4, 1 << 20, heapBytes);
  }
}
