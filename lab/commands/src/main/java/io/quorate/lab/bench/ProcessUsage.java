package io.quorate.lab.bench;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * CPU time and memory of processes, from {@code /proc}.
 *
 * @param cpuMicros CPU time since the processes started, in steps of 10 ms
 * @param residentBytes current resident memory
 */
record ProcessUsage(long cpuMicros, long residentBytes) {
  /** {@code USER_HZ} is 100 on all Linux systems that have a JVM. */
  private static final long MICROS_PER_TICK = 10_000;

  static ProcessUsage of(List<Long> pids) {
    long cpuMicros = 0;
    long residentBytes = 0;
    for (long pid : pids) {
      try {
        Path proc = Path.of("/proc", Long.toString(pid));
        cpuMicros += cpuMicros(Files.readString(proc.resolve("stat")));
        residentBytes += residentBytes(Files.readString(proc.resolve("status")));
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

  /**
   * Parses {@code utime} and {@code stime}, fields 14 and 15 of {@code stat} (proc(5)). Field 2,
   * the command, may contain spaces and parentheses.
   */
  static long cpuMicros(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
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
