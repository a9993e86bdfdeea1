package io.quorate.sstable.row;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.row.ReferencePartition.Broken;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, replicas with the same writes give different answers. */
class FragmentMergerTest {
  private static final List<Long> SEEDS = Seeds.of(5_000);

  private final FragmentMerger merger = new FragmentMerger();

  private byte[] merge(byte[]... fragments) {
    merger.begin();
    for (byte[] fragment : fragments) {
      merger.add(fragment);
    }
    return merger.merge();
  }

  @Test
  @Tag("seeded")
  void theOrderOfUpdatesHasNoEffect() {
    for (long seed : SEEDS) {
      RandomFragments random = new RandomFragments(seed, 4);
      byte[] a = random.next();
      byte[] b = random.next();
      byte[] c = random.next();
      byte[] all = merge(a, b, c);
      FragmentValidator.validate(all, 0, all.length);
      assertThat(merge(c, b, a)).as("commutative, seed %d", seed).isEqualTo(all);
      assertThat(merge(merge(a, b), c)).as("associative, seed %d", seed).isEqualTo(all);
      assertThat(merge(a, merge(b, c))).as("associative, seed %d", seed).isEqualTo(all);
      assertThat(merge(all, a, all, b)).as("idempotent, seed %d", seed).isEqualTo(all);
    }
  }

  /** Compares the merger with a simple implementation of the same rules. */
  @Test
  @Tag("seeded")
  void theMergerEqualsASimpleImplementation() {
    for (long seed : SEEDS) {
      assertThat(disagreement(seed, Broken.NOTHING)).as("seed %d", seed).isNull();
    }
  }

  /** Negative control: with one rule broken, the results differ. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NOTHING")
  void theTestDetectsABrokenRule(Broken broken) {
    int foundOut = 0;
    for (long seed = 0; seed < 2_000; seed++) {
      foundOut += disagreement(seed, broken) == null ? 0 : 1;
    }
    assertThat(foundOut).isGreaterThan(20);
  }

  /** Describes the difference between merger and rules for a seed; null when there is none. */
  private @Nullable String disagreement(long seed, Broken broken) {
    RandomFragments random = new RandomFragments(seed, 4);
    List<byte[]> fragments = new ArrayList<>();
    ReferencePartition reference = new ReferencePartition(broken);
    for (int i = 0; i < 1 + seed % 4; i++) {
      byte[] fragment = random.next();
      fragments.add(fragment);
      reference.add(fragment);
    }
    byte[] merged = merge(fragments.toArray(byte[][]::new));
    for (long now = 0; now < 8; now += 3) {
      ReferencePartition read = new ReferencePartition();
      read.add(merged);
      if (!read.visible(now).equals(reference.visible(now))) {
        return "at " + now + " " + read.visible(now) + " and not " + reference.visible(now);
      }
    }
    return null;
  }

  @Test
  @Tag("seeded")
  void aRepairedReplicaIsUpToDate() {
    for (long seed : SEEDS) {
      RandomFragments random = new RandomFragments(seed, 4);
      byte[] shared = random.next();
      byte[] replica = merge(shared, random.next());
      byte[] merged = merge(replica, shared, random.next());
      byte[] missing = FragmentDiff.missing(merged, replica);
      if (missing == null) {
        assertThat(replica).as("seed %d", seed).isEqualTo(merged);
      } else {
        FragmentValidator.validate(missing, 0, missing.length);
        assertThat(merge(replica, missing)).as("seed %d", seed).isEqualTo(merged);
      }
      assertThat(FragmentDiff.missing(merged, merged)).isNull();
    }
  }

  @Test
  @Tag("seeded")
  void aLimitedReadIsAPrefixOfTheFullRead() {
    for (long seed : SEEDS) {
      RandomFragments random = new RandomFragments(seed, 6);
      byte[] a = random.next();
      byte[] b = random.next();
      long now = seed % 8;
      boolean reversed = seed % 2 == 0;
      Slice first = new Slice(RandomFragments.rowKey(0), RandomFragments.rowKey(2));
      Slice second = new Slice(RandomFragments.rowKey(3), RandomFragments.rowKey(6));
      List<Slice> slices = seed % 3 == 0 ? List.of(Slice.ALL) : List.of(first, second);
      int limit = (int) (1 + seed % 4);
      ReadResult result =
          merger.begin().add(a).add(b).merge(new ReadLimits(slices, true, reversed, limit, now));
      FragmentValidator.validate(result.fragment(), 0, result.fragment().length);

      ReferencePartition reference = new ReferencePartition();
      reference.add(a);
      reference.add(b);
      ReferencePartition read = new ReferencePartition();
      read.add(result.fragment());
      assertThat(read.visible(now))
          .as("seed %d", seed)
          .isEqualTo(reference.visible(now, slices, reversed, limit));
      // The result must be canonical, so that merging it again changes nothing.
      assertThat(merge(result.fragment())).as("seed %d", seed).isEqualTo(result.fragment());
      assertThat(result.cut()).isEqualTo(result.liveRows() == limit);
    }
  }

  @Test
  @Tag("seeded")
  void purgingTombstonesChangesNoVisibleData() {
    for (long seed : SEEDS) {
      RandomFragments random = new RandomFragments(seed, 4);
      byte[] a = random.next();
      byte[] b = random.next();
      byte[] purged = purge(4, 3, a, b);
      ReferencePartition before = new ReferencePartition();
      before.add(a);
      before.add(b);
      ReferencePartition after = new ReferencePartition();
      after.add(purged);
      assertThat(after.visible(4)).as("seed %d", seed).isEqualTo(before.visible(4));
      assertThat(merge(purged, purge(4, 10, purged)))
          .as("a purge adds nothing, seed %d", seed)
          .isEqualTo(merge(purged));
    }
  }

  @Test
  void anOriginalKeyIsPurgedWithTheLastCellOfItsRow() {
    FragmentWriter out = new FragmentWriter().begin().beginRow(RandomFragments.rowKey(1));
    byte[] row =
        out.originalKey(5, new byte[] {7})
            .expiringCell(0, null, 5, 1, 3, new byte[1])
            .endRow()
            .finish();

    assertThat(purge(2, 2, row)).isEqualTo(row);
    assertThat(purge(4, 4, row)).isEqualTo(new FragmentWriter().begin().finish());
  }

  @Test
  void differentFragmentsHaveDifferentDigests() {
    for (long seed = 0; seed < 2_000; seed++) {
      RandomFragments random = new RandomFragments(seed, 4);
      byte[] a = merge(random.next());
      byte[] b = merge(random.next());
      assertThat(Digest.of(a).equals(Digest.of(b)))
          .as("seed %d", seed)
          .isEqualTo(Arrays.equals(a, b));
    }
  }

  /** Merges as compaction does when there is no older data outside it. */
  static byte[] purge(long nowSeconds, long purgeBeforeSeconds, byte[]... fragments) {
    PartitionMerger partition = new PartitionMerger();
    partition.begin(nowSeconds, new Purge(purgeBeforeSeconds, Long.MAX_VALUE));
    for (byte[] fragment : fragments) {
      FragmentRows rows = new FragmentRows().reset(fragment, 0, fragment.length);
      rows.addDeletionsTo(partition);
      partition.addRows(rows);
    }
    partition.mergeDeletions();
    FragmentWriter out = new FragmentWriter().begin();
    Deletion deletion = partition.keptDeletion();
    if (!deletion.isNone()) {
      out.partitionDeletion(deletion.timestampMicros(), deletion.date());
    }
    try {
      List<RangeTombstone> kept = new ArrayList<>();
      for (var range = partition.nextRange(RowKeys.LOWEST);
          range != null;
          range = partition.nextRange(range.end())) {
        if (partition.keeps(range)) {
          kept.add(range);
        }
      }
      List<RangeTombstone> ranges = new ArrayList<>(RangeTombstone.canonical(kept));
      partition.seekAtOrAfter(RowKeys.LOWEST);
      while (partition.next(RowKeys.HIGHEST)) {
        while (!ranges.isEmpty()
            && RowKeys.compare(
                    ranges.getFirst().start(),
                    partition.keyBytes,
                    partition.keyOffset,
                    partition.keyLength)
                <= 0) {
          out.rangeTombstone(ranges.removeFirst());
        }
        RowMerger row = partition.row();
        out.row(
            partition.keyBytes,
            partition.keyOffset,
            partition.keyLength,
            row.bytes,
            row.offset,
            row.length);
      }
      ranges.forEach(out::rangeTombstone);
    } catch (java.io.IOException e) {
      throw new AssertionError(e);
    }
    return out.finish();
  }
}
