package io.quorate.metadata.codec;

import static java.util.function.Predicate.not;

import io.quorate.metadata.schema.MapDifference;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
    MapDifference<K, V> found = MapDifference.of(before, after);
    new ListCodec<>(key)
        .write(out, found.before().keySet().stream().filter(not(after::containsKey)).toList());
    out.writeInt(found.after().size());
    for (Map.Entry<K, V> entry : found.after().entrySet()) {
      key.write(out, entry.getKey());
      V earlier = found.before().get(entry.getKey());
      if (earlier == null) {
        value.write(out, entry.getValue());
      } else {
        value.writeDifference(out, earlier, entry.getValue());
      }
    }
  }

  @Override
  public SortedMap<K, V> readDifference(MetadataInput in, Map<K, V> before) throws IOException {
    List<K> removed = new ListCodec<>(key).read(in);
    SortedMap<K, V> changed = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      K own = key.read(in);
      V earlier = before.get(own);
      changed.put(own, earlier == null ? value.read(in) : value.readDifference(in, earlier));
    }
    if (before instanceof TreePMap<K, V> persistent) {
      return persistent.minusAll(removed).plusAll(changed);
    }
    SortedMap<K, V> after = new TreeMap<>();
    after.putAll(before);
    removed.forEach(after::remove);
    after.putAll(changed);
    return after;
  }
}
