package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.OverviewAnswers.Pressure;
import io.quorate.node.state.Problem;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, a node that gets no CPU time looks idle and healthy. */
class MachineWaitsTest {
  private final Map<String, String> files =
      new HashMap<>(
          Map.of("/proc/stat", "cpu  1 2 3 4 1000 6 7 400 0 0\ncpu0 1\ncpu1 1\nintr 9\n"));

  private MachineWaits read() {
    return MachineWaits.read(name -> files.getOrDefault(name, ""));
  }

  private static String stalled(int seconds) {
    return "some avg10=1.00 avg60=2.00 avg300=3.00 total="
        + seconds
        + "000000\nfull avg10=0.00 total=5\n";
  }

  @Test
  void theNodesOwnControlGroupTakesPrecedence() {
    files.put("/proc/pressure/cpu", stalled(70));
    files.put("/proc/pressure/io", stalled(30));
    assertThat(read()).isEqualTo(new MachineWaits(70, 2, Double.NaN, 30));
    files.put("/proc/self/cgroup", "0::/quorate.service\n");
    files.put("/sys/fs/cgroup/quorate.service/cpu.pressure", stalled(7));
    files.put("/sys/fs/cgroup/quorate.service/io.pressure", stalled(3));
    files.put(
        "/sys/fs/cgroup/quorate.service/cpu.stat", "nr_throttled 9\nthrottled_usec 4000000\n");
    assertThat(read()).isEqualTo(new MachineWaits(7, 2, 4, 3));
  }

  @Test
  void anOlderKernelHasNoPressureAndOtherControlGroups() {
    files.put("/proc/self/cgroup", "3:cpuset:/other\n2:cpu,cpuacct:/box\n");
    files.put("/sys/fs/cgroup/cpu/cpu.stat", "throttled_time 0\n");
    files.put("/sys/fs/cgroup/cpu/box/cpu.stat", "throttled_time 40000000000\n");
    assertThat(read().since(new MachineWaits(Double.NaN, 1, 0, 0), 10, 0.3))
        .isEqualTo(new Pressure(0.3, null, 0.1, 1.0, 0.5));
  }

  @Test
  void aNodeIsStarvedOnlyIfOthersTakeItsTime() {
    assertThat(why(new Pressure(0.04, 0.99, 0.0, null, 0.0))).contains("other processes");
    assertThat(why(new Pressure(0.5, 0.1, 0.3, null, 0.0))).contains("steal");
    assertThat(why(new Pressure(0.9, 0.6, 0.0, 0.5, 0.0))).contains("CPU limit");
    assertThat(why(new Pressure(0.95, 0.99, 0.02, 0.0, 0.9))).as("busy itself").isEmpty();
    assertThat(why(new Pressure(0.01, 0.1, null, null, null))).isEmpty();
  }

  private static String why(Pressure pressure) {
    return MachineWaits.starvation(pressure).map(Problem::what).orElse("");
  }
}
