package io.quorate.admin.monitor;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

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

  static void addTo(MeterRegistry registry, MachineWatch watch) {
    Gauge.builder("process.resident.memory.bytes", watch, MachineWatch::residentBytes)
        .description("Memory of the process, without the parts that are on disk")
        .register(registry);
    FunctionCounter.builder("process.cpu.seconds", SYSTEM, _ -> cpuSeconds())
        .description("CPU time of the process")
        .register(registry);
    addWait(registry, watch, "cpu", MachineWaits::cpu);
    addWait(registry, watch, "steal", MachineWaits::steal);
    addWait(registry, watch, "throttled", MachineWaits::throttled);
    addWait(registry, watch, "disk", MachineWaits::disk);
    if (SYSTEM instanceof UnixOperatingSystemMXBean unix) {
      Gauge.builder("process.open.fds", unix, UnixOperatingSystemMXBean::getOpenFileDescriptorCount)
          .description("Open files and connections")
          .register(registry);
      Gauge.builder("process.max.fds", unix, UnixOperatingSystemMXBean::getMaxFileDescriptorCount)
          .description("Limit of open files and connections")
          .register(registry);
    }
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      FunctionTimer.builder(
              "jvm.gc.collection",
              collector,
              GarbageCollectorMXBean::getCollectionCount,
              GarbageCollectorMXBean::getCollectionTime,
              TimeUnit.MILLISECONDS)
          .tag("gc", collector.getName())
          .description("Garbage collections, and the time that they took")
          .register(registry);
    }
  }

  private static void addWait(
      MeterRegistry registry,
      MachineWatch watch,
      String cause,
      ToDoubleFunction<MachineWaits> seconds) {
    FunctionCounter.builder(
            "quorate.machine.wait.seconds", watch, it -> seconds.applyAsDouble(it.waits()))
        .tag("cause", cause)
        .description(
            "Time lost waiting for a core or the disk, sampled every ten seconds; NaN if unknown")
        .register(registry);
  }
}
