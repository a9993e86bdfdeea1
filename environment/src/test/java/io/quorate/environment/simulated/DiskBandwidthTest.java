package io.quorate.environment.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, simulations miss the faults of nodes whose disks cannot keep up. */
class DiskBandwidthTest {
  /** A byte takes a microsecond. */
  private final DiskBandwidth disk = new DiskBandwidth(1_000_000);

  @Test
  void threadsWaitForEachOther() {
    assertThat(disk.transferNanos(2_500, 0, 0, 0)).isEqualTo(2_500_000);
    assertThat(disk.transferNanos(100, 0, 0, 0)).isEqualTo(2_600_000);
    assertThat(disk.transferNanos(100, 5_000_000, 5_000_000, 0)).isEqualTo(100_000);
  }

  @Test
  void aLongTaskLeavesRoomForOthers() {
    assertThat(disk.transferNanos(1_000_000, 0, 0, 0)).isBetween(1_000_000_000L, 2_000_000_000L);
    assertThat(disk.transferNanos(1_000, 50_000_000, 50_000_000, 0))
        .isBetween(2_000_000L, 3_000_000L);
  }

  @Test
  void neitherTheLogNorAFlushWaitsForTheCheckOfALargeFile() {
    assertThat(disk.transferNanos(5_000_000, 0, 0, 0)).isGreaterThan(5_000_000_000L);
    assertThat(disk.transferNanos(50_000, 0, 0, 0)).isLessThanOrEqualTo(75_000_000);
    assertThat(disk.transferNanos(300_000, 0, 0, 0)).isLessThan(1_000_000_000L);
  }
}
