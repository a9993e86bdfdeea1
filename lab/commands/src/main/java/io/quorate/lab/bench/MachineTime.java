package io.quorate.lab.bench;

import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalDouble;

/**
 * The CPU time of this machine since it started, from {@code /proc/stat}.
 *
 * @param all ticks of all processors; 0 where there is no {@code /proc}
 * @param stolen ticks in which the hypervisor did not run this virtual machine although it had work
 *     ("steal" in proc(5))
 */
record MachineTime(long all, long stolen) {
  /** The columns of {@code /proc/stat} up to {@code steal} (proc(5)). */
  private static final int COLUMNS = 8;

  static MachineTime now() {
    Path stat = Path.of("/proc/stat");
    if (!Files.exists(stat)) {
      return new MachineTime(0, 0);
    }
    try {
      return of(Files.readString(stat));
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + stat, e);
    }
  }

  static MachineTime of(String stat) {
    long[] ticks =
        Arrays.stream(stat.substring(0, stat.indexOf('\n')).trim().split(" +"))
            .skip(1)
            .limit(COLUMNS)
            .mapToLong(Long::parseLong)
            .toArray();
    return new MachineTime(Arrays.stream(ticks).sum(), ticks[COLUMNS - 1]);
  }

  /** Returns the stolen share since an earlier reading, 0 to 1; empty when it is unknown. */
  OptionalDouble stolenShareSince(MachineTime before) {
    return all <= before.all
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) (stolen - before.stolen) / (all - before.all));
  }
}
