package io.quorate.sstable.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, the collector copies each new memtable while all requests wait. */
class SlabTest {
  private static final int MIB = 1 << 20;

  @Test
  void allButTheFirstChunksFillWholeRegions() {
    Slab slab = new Slab();
    while (slab.memoryBytes() < 48 * MIB) {
      byte[] chunk = slab.chunk(slab.allocate(1_000));
      if (slab.allocatedBytes() > 2.25 * MIB) {
        assertThat(chunk.length + 16).isIn(MIB, 2 * MIB, 4 * MIB);
        assertThat(slab.memoryBytes()).isLessThan(slab.allocatedBytes() * 3 / 2);
      }
    }
  }
}
