package io.quorate.lab.bench;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * CPU time and memory of processes. The memory is from {@code /proc}.
 *
 * @param cpuMicros CPU time since the processes started, in steps of 10 ms
 * @param residentBytes current resident memory
 */
record ProcessUsage(long cpuMicros, long residentBytes) {

  static ProcessUsage of(List<Long> pids) {
    long cpuMicros = 0;
    long residentBytes = 0;
    for (long pid : pids) {
      try {
        cpuMicros += cpuMicros(ProcessHandle.of(pid).orElseThrow(IOException::new));
        residentBytes += residentBytes(Files.readString(Path.of("/proc/" + pid + "/status")));
      } catch (IOException e) {
        throw new CommandFailed(
            "cannot read the CPU time and memory of process " + pid + ": is it running?", e);
      }
    }
    return new ProcessUsage(cpuMicros, residentBytes);
  }

  /**
   * Waits until the processes have used at most a share of a core each, for {@code quietNanos}.
   * Returns false if that has not happened within the limit.
   */
  static boolean awaitIdle(List<Long> pids, double share, long quietNanos, long limitNanos) {
    long deadline = System.nanoTime() + limitNanos;
    while (!pids.isEmpty() && deadline - System.nanoTime() >= quietNanos) {
      ProcessUsage before = of(pids);
      Pause.untilNanos(System.nanoTime() + quietNanos);
      if (of(pids).since(before).cpuMicros() * 1e3 <= share * quietNanos * pids.size()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the CPU time since an earlier reading, and the current memory. */
  ProcessUsage since(ProcessUsage before) {
    return new ProcessUsage(cpuMicros - before.cpuMicros, residentBytes);
  }

  /** Returns the same for some processes now; null if none was named. */
  static @Nullable ProcessUsage since(ProcessUsage before, List<Long> pids) {
    return pids.isEmpty() ? null : of(pids).since(before);
  }

  static long cpuMicros(ProcessHandle process) {
    return process.info().totalCpuDuration().map(time -> time.toNanos() / 1_000).orElse(0L);
  }

  static long residentBytes(String status) {
    return status
        .lines()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024)
        .findFirst()
        .orElse(0);
  }
}
