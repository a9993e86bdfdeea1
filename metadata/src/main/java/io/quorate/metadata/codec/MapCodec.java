package io.quorate.metadata.codec;

import io.quorate.metadata.schema.Persistent;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The codec of maps that are sorted by their keys.
 *
 * <pre>
 *   map        := count i32 | (key | value)*
 *   difference := list of the removed keys | count i32 | (key | value, or its difference)*
 * </pre>
 *
 * @param keyOf finds the key in its value, so that a whole map leaves the keys out; null if the
 *     values do not have them
 */
record MapCodec<K extends Comparable<K>, V>(
    Codec<K> key, Codec<V> value, @Nullable Function<V, K> keyOf) implements Codec<Map<K, V>> {
  @Override
  public void write(DataOutput out, Map<K, V> map) throws IOException {
    out.writeInt(map.size());
    for (Map.Entry<K, V> entry : map.entrySet()) {
      if (keyOf == null) {
        key.write(out, entry.getKey());
      }
      value.write(out, entry.getValue());
    }
  }

  @Override
  public SortedMap<K, V> read(MetadataInput in) throws IOException {
    SortedMap<K, V> map = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      if (keyOf == null) {
        map.put(key.read(in), value.read(in));
      } else {
        V read = value.read(in);
        map.put(keyOf.apply(read), read);
      }
    }
    return map;
  }

  @Override
  public void writeDifference(DataOutput out, Map<K, V> before, Map<K, V> after)
      throws IOException {
    List<Map.Entry<K, V>> changed = new ArrayList<>();
    int kept = 0;
    for (Map.Entry<K, V> entry : after.entrySet()) {
      V earlier = before.get(entry.getKey());
      kept += earlier == null ? 0 : 1;
      if (!Objects.equals(earlier, entry.getValue())) {
        changed.add(entry);
      }
    }
    List<K> removed =
        kept == before.size()
            ? List.of()
            : before.keySet().stream().filter(each -> !after.containsKey(each)).toList();
    new ListCodec<>(key).write(out, removed);
    out.writeInt(changed.size());
    for (Map.Entry<K, V> entry : changed) {
      key.write(out, entry.getKey());
      V earlier = before.get(entry.getKey());
      if (earlier == null) {
        value.write(out, entry.getValue());
      } else {
        value.writeDifference(out, earlier, entry.getValue());
      }
    }
  }

  @Override
  public SortedMap<K, V> readDifference(MetadataInput in, Map<K, V> before) throws IOException {
    TreePMap<K, V> after = Persistent.map(before).minusAll(new ListCodec<>(key).read(in));
    for (int left = in.readInt(); left > 0; left--) {
      K changed = key.read(in);
      V earlier = before.get(changed);
      after =
          after.plus(changed, earlier == null ? value.read(in) : value.readDifference(in, earlier));
    }
    return after;
  }
}
