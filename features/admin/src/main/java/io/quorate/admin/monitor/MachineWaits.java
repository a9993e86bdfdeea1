package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.Pressure;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The time that this node has lost to its machine, as Linux counts it. CPU usage does not show it:
 * a process that gets no core uses little CPU. Each value is a counter in seconds, or NaN if the
 * system does not report it.
 *
 * @param cpu the time in which some task waited for a core. This is pressure stall information
 *     (PSI) of the node's control group, or else of the machine
 * @param steal the time that the hypervisor took from an average core
 * @param throttled the time for which the CPU limit of the control group stopped it
 * @param disk the time in which some task waited for I/O; without PSI, an average core's iowait
 */
record MachineWaits(double cpu, double steal, double throttled, double disk) {
  static final MachineWaits UNKNOWN =
      new MachineWaits(Double.NaN, Double.NaN, Double.NaN, Double.NaN);

  private static final String GROUPS = "/sys/fs/cgroup";
  private static final String STALLED_MICROS = "^some .* total=(\\d+)";
  private static final double TICKS_PER_SECOND = 100;

  /**
   * A node that waits for a core for this share of the time is starved, unless it is busy itself.
   */
  private static final double LONG_CPU_WAIT = 0.5;

  private static final double WAIT_PER_USE = 4;
  private static final double MUCH_TAKEN = 0.25;

  /**
   * Reads the counters. Blocks.
   *
   * @param files returns the text of a file; empty if it cannot be read
   */
  static MachineWaits read(Function<String, String> files) {
    String stat = files.apply("/proc/stat");
    if (stat.isEmpty()) {
      return UNKNOWN;
    }
    double ticks = TICKS_PER_SECOND * stat.lines().filter(line -> line.matches("cpu\\d.*")).count();
    String groups = files.apply("/proc/self/cgroup");
    String v2 = GROUPS + find(groups, "^0::(.*)").orElse("");
    String v1 = GROUPS + "/cpu" + find(groups, "[:,]cpu(?:,\\w+)*:(.*)").orElse("");
    // The first match counts. A container may see its own group as the root.
    String cpu = files.apply(v2 + "/cpu.pressure") + files.apply("/proc/pressure/cpu");
    String io = files.apply(v2 + "/io.pressure") + files.apply("/proc/pressure/io");
    String limit =
        files.apply(v2 + "/cpu.stat")
            + files.apply(v1 + "/cpu.stat")
            + files.apply(GROUPS + "/cpu/cpu.stat");
    return new MachineWaits(
        number(cpu, STALLED_MICROS) / 1e6,
        number(stat, "^cpu +(?:\\d+ ){7}(\\d+)") / ticks,
        limit.contains("throttled_usec")
            ? number(limit, "^throttled_usec (\\d+)") / 1e6
            : number(limit, "^throttled_time (\\d+)") / 1e9,
        io.isEmpty()
            ? number(stat, "^cpu +(?:\\d+ ){4}(\\d+)") / ticks
            : number(io, STALLED_MICROS) / 1e6);
  }

  private static Optional<String> find(String text, String regex) {
    return Pattern.compile(regex, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .findFirst()
        .map(match -> match.group(1));
  }

  private static double number(String text, String regex) {
    return find(text, regex).map(Double::parseDouble).orElse(Double.NaN);
  }

  /** Returns the waits since an earlier moment as shares of that time. */
  Pressure since(MachineWaits earlier, double seconds, double cpuUsed) {
    return new Pressure(
        cpuUsed,
        share(cpu - earlier.cpu, seconds),
        share(steal - earlier.steal, seconds),
        share(throttled - earlier.throttled, seconds),
        share(disk - earlier.disk, seconds));
  }

  private static @Nullable Double share(double part, double seconds) {
    return Double.isNaN(part) ? null : Math.clamp(part / seconds, 0, 1);
  }

  /** Returns why the node gets too little CPU time, if its own load is not the reason. */
  static Optional<Problem> starvation(Pressure pressure) {
    String why = null;
    if (reaches(pressure.throttled(), MUCH_TAKEN)) {
      why = "the CPU limit of its container throttles it";
    } else if (reaches(pressure.steal(), MUCH_TAKEN)) {
      why = "the hypervisor gives its cores to other machines (steal)";
    } else if (reaches(
        pressure.cpuWait(), Math.max(LONG_CPU_WAIT, WAIT_PER_USE * pressure.cpuUsed()))) {
      why = "other processes occupy the cores of its machine";
    }
    return Optional.ofNullable(why)
        .map(it -> Alert.CPU_STARVED.because("this node is short of CPU time: " + it));
  }

  private static boolean reaches(@Nullable Double share, double limit) {
    return share != null && share >= limit;
  }
}
