package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges fragments of one partition into a canonical fragment, by the rules of {@link RowMerger}.
 * Merging is commutative, associative and idempotent, and equal data gives equal bytes.
 *
 * <pre>
 * byte[] merged = merger.begin().add(one).add(other).merge();
 * </pre>
 *
 * <p>Fragments from the network must be checked by {@link FragmentValidator} before. Reused, not
 * thread-safe.
 */
public final class FragmentMerger {
  private final List<FragmentRows> sources = new ArrayList<>();
  private final FragmentAssembler assembler = new FragmentAssembler();
  private int sourceCount;

  public FragmentMerger begin() {
    sourceCount = 0;
    return this;
  }

  public FragmentMerger add(byte[] fragment) {
    return add(fragment, 0, fragment.length);
  }

  /** Adds a fragment. Its array must not change until the merge. */
  public FragmentMerger add(byte[] bytes, int offset, int length) {
    if (sourceCount == sources.size()) {
      sources.add(new FragmentRows());
    }
    sources.get(sourceCount++).reset(bytes, offset, length);
    return this;
  }

  /** Merges all data. Nothing expires. */
  public byte[] merge() {
    return merge(ReadLimits.all(RowMerger.NEVER_SECONDS)).fragment();
  }

  /** Merges the wanted rows. */
  public ReadResult merge(ReadLimits limits) {
    PartitionMerger partition = new PartitionMerger();
    partition.begin(limits.nowSeconds(), Purge.NONE);
    for (int i = 0; i < sourceCount; i++) {
      FragmentRows source = sources.get(i);
      source.addDeletionsTo(partition);
      partition.addRows(source);
    }
    partition.mergeDeletions();
    try {
      return assembler.assemble(partition, limits);
    } catch (IOException e) {
      throw new Invariant.Broken("fragments in memory failed to read: " + e);
    }
  }
}
