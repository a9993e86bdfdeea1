package io.quorate.metadata.codec;

import io.quorate.metadata.schema.Persistent;
import java.io.DataOutput;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The codec of sorted sets.
 *
 * <pre>
 *   set        := list
 *   difference := list of the removed elements | list of the added ones
 * </pre>
 */
record SetCodec<E extends Comparable<E>>(ListCodec<E> list) implements Codec<SortedSet<E>> {
  @Override
  public void write(DataOutput out, SortedSet<E> values) throws IOException {
    list.writeAll(out, values);
  }

  @Override
  public SortedSet<E> read(MetadataInput in) throws IOException {
    return new TreeSet<>(list.read(in));
  }

  @Override
  public void writeDifference(DataOutput out, SortedSet<E> before, SortedSet<E> after)
      throws IOException {
    list.write(out, before.stream().filter(each -> !after.contains(each)).toList());
    list.write(out, after.stream().filter(each -> !before.contains(each)).toList());
  }

  @Override
  public SortedSet<E> readDifference(MetadataInput in, SortedSet<E> before) throws IOException {
    return Persistent.set(before).minusAll(list.read(in)).plusAll(list.read(in));
  }
}
