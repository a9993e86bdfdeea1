package io.quorate.metadata.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The codec of lists.
 *
 * <pre>
 *   list       := count i32 | element*
 *   difference := unchanged at the start i32 | unchanged at the end i32 | count i32 | element*
 * </pre>
 *
 * <p>If the length of the list stays, the elements in between are differences too.
 */
record ListCodec<E>(Codec<E> element) implements Codec<List<E>> {
  @Override
  public void write(DataOutput out, List<E> values) throws IOException {
    writeAll(out, values);
  }

  void writeAll(DataOutput out, Collection<E> values) throws IOException {
    out.writeInt(values.size());
    for (E value : values) {
      element.write(out, value);
    }
  }

  @Override
  public List<E> read(MetadataInput in) throws IOException {
    List<E> values = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      values.add(element.read(in));
    }
    return values;
  }

  @Override
  public void writeDifference(DataOutput out, List<E> before, List<E> after) throws IOException {
    int most = Math.min(before.size(), after.size());
    int start = commonStart(before, after, most);
    int end = commonStart(before.reversed(), after.reversed(), most - start);
    out.writeInt(start);
    out.writeInt(end);
    out.writeInt(after.size() - start - end);
    for (int i = start; i < after.size() - end; i++) {
      if (before.size() == after.size()) {
        element.writeDifference(out, before.get(i), after.get(i));
      } else {
        element.write(out, after.get(i));
      }
    }
  }

  private static <E> int commonStart(List<E> some, List<E> others, int most) {
    int count = 0;
    while (count < most && Objects.equals(some.get(count), others.get(count))) {
      count++;
    }
    return count;
  }

  @Override
  public List<E> readDifference(MetadataInput in, List<E> before) throws IOException {
    int start = in.readInt();
    int end = in.readInt();
    int count = in.readInt();
    if (start < 0 || end < 0 || start > before.size() - end) {
      throw new IOException("a difference does not fit its list");
    }
    boolean isOfSameLength = count == before.size() - start - end;
    List<E> after = new ArrayList<>(before.subList(0, start));
    for (int i = 0; i < count; i++) {
      after.add(
          isOfSameLength ? element.readDifference(in, before.get(start + i)) : element.read(in));
    }
    after.addAll(before.subList(before.size() - end, before.size()));
    return after;
  }
}
