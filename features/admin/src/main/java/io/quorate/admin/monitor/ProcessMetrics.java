package io.quorate.admin.monitor;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * The metrics of the process and of its garbage collections. They have the names that Prometheus
 * recommends, so that dashboards for any process show them.
 */
final class ProcessMetrics {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private ProcessMetrics() {}

  /** Returns the CPU time of the process since its start. */
  static double cpuSeconds() {
    return SYSTEM.getProcessCpuTime() / 1e9;
  }

  /** Returns the number of cores that the process may use. */
  static int cores() {
    return SYSTEM.getAvailableProcessors();
  }

  static void addTo(Scrape scrape, MachineWatch watch) {
    scrape.gauge(
        "process_resident_memory_bytes",
        "Memory of the process, without the parts that are on disk",
        watch.residentBytes());
    scrape.counter("process_cpu_seconds", "CPU time of the process", cpuSeconds());
    MachineWaits waits = watch.waits();
    addWait(scrape, "cpu", waits.cpu());
    addWait(scrape, "steal", waits.steal());
    addWait(scrape, "throttled", waits.throttled());
    addWait(scrape, "disk", waits.disk());
    if (SYSTEM instanceof UnixOperatingSystemMXBean unix) {
      scrape.gauge("process_open_fds", "Open files and connections", openFiles(unix));
      scrape.gauge(
          "process_max_fds",
          "Limit of open files and connections",
          (double) unix.getMaxFileDescriptorCount());
    }
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      scrape.summary(
          "jvm_gc_collection_seconds",
          "Garbage collections, and the time that they took",
          collector.getCollectionCount(),
          collector.getCollectionTime() / 1e3,
          "gc",
          collector.getName());
    }
  }

  private static double openFiles(UnixOperatingSystemMXBean unix) {
    try {
      return (double) unix.getOpenFileDescriptorCount();
    } catch (InternalError e) { // the JDK needs a free descriptor to count them
      return Double.NaN;
    }
  }

  private static void addWait(Scrape scrape, String cause, double seconds) {
    String help =
        "Time lost waiting for a core or the disk, sampled every ten seconds; NaN if unknown";
    scrape.counter("quorate_machine_wait_seconds", help, seconds, "cause", cause);
  }
}
