package io.quorate.environment.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, simulations miss the faults of nodes whose disks cannot keep up. */
class DiskBandwidthTest {
  /** A byte takes a microsecond. */
  private final DiskBandwidth disk = new DiskBandwidth(1_000_000);

  @Test
  void aShortWriteGetsHalfOfTheDiskBesideALongOne() {
    assertThat(disk.transferNanos("merge", 5_000, 0, 0)).isEqualTo(5_000_000);
    assertThat(disk.transferNanos("log", 100, 0, 0)).isEqualTo(200_000);
    assertThat(disk.transferNanos("log", 100, 6_000_000, 6_000_000)).isEqualTo(100_000);
  }

  @Test
  void busyThreadsShareTheBandwidthWhateverTheirSteps() {
    int[] stepBytes = {1_000, 30_000, 200_000};
    long[] nanos = new long[3];
    long[] bytes = new long[3];
    while (nanos[0] < 30_000_000_000L) {
      int next = nanos[0] <= Math.min(nanos[1], nanos[2]) ? 0 : nanos[1] <= nanos[2] ? 1 : 2;
      nanos[next] += disk.transferNanos(next, stepBytes[next], nanos[next], nanos[next]);
      bytes[next] += stepBytes[next];
    }
    assertThat(bytes[0] + bytes[1] + bytes[2]).isBetween(27_000_000L, 33_000_000L);
    assertThat(Math.min(bytes[0], bytes[2])).isGreaterThan(7_000_000L);
  }
}
