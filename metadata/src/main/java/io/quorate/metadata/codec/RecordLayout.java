package io.quorate.metadata.codec;

import io.quorate.environment.Invariant;
import io.quorate.metadata.codec.RecordCodec.Form;
import io.quorate.metadata.codec.RecordCodec.Part;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares how a Java record differs from the usual layout, in which its components are fields in
 * their order. {@link #closed} or {@link #bare} adds it to the {@link Layouts}. Not thread-safe.
 */
final class RecordLayout<T> {
  private final Layouts layouts;
  private final Class<T> type;
  private final List<RecordComponent> components;
  private final List<String> fields = new ArrayList<>();
  private final Set<String> optional = new HashSet<>();
  private final SortedMap<Integer, Section> sections = new TreeMap<>();
  private final Map<String, Codec<?>> codecs = new HashMap<>();

  private record Section(String component, @Nullable Object usual) {}

  RecordLayout(Layouts layouts, Class<T> type) {
    this.layouts = layouts;
    this.type = type;
    this.components = List.of(type.getRecordComponents());
    components.forEach(component -> fields.add(component.getName()));
  }

  /** Stores some fields before all others, in this order. */
  RecordLayout<T> first(String... names) {
    fields.removeAll(List.of(names));
    fields.addAll(0, List.of(names));
    return this;
  }

  /** Allows null in some fields. */
  RecordLayout<T> optional(String... names) {
    optional.addAll(List.of(names));
    return this;
  }

  /** Stores a component only if it differs from its usual value. Never reuse a tag. */
  RecordLayout<T> section(int tag, String name, @Nullable Object usual) {
    Invariant.check(fields.remove(name), "a section is a component");
    Invariant.check(sections.put(tag, new Section(name, usual)) == null, "a tag is used once");
    return this;
  }

  /** Gives a component another codec than that of its type. */
  RecordLayout<T> with(String name, Codec<?> codec) {
    codecs.put(name, codec);
    return this;
  }

  /** Ends the declaration of a record that can get further sections in later releases. */
  Codec<T> closed() {
    return layouts.add(type, new RecordCodec<>(type, parts(), false));
  }

  /** As {@link #closed()}, for a record that is stored with other values than it has. */
  Codec<T> closed(Function<T, T> stored, Function<T, T> restored) {
    return layouts.add(type, new RecordCodec<>(type, parts(), false).standingFor(stored, restored));
  }

  /** Ends the declaration of a record without an end mark. */
  Codec<T> bare() {
    return layouts.add(type, new RecordCodec<>(type, parts(), true));
  }

  /** Ends the declaration of a record that has this layout only in differences. */
  Codec<T> wholeAs(Codec<T> whole) {
    Codec<T> differences = new RecordCodec<>(type, parts(), false);
    return layouts.add(
        type,
        new Codec<>() {
          @Override
          public void write(DataOutput out, T value) throws IOException {
            whole.write(out, value);
          }

          @Override
          public T read(MetadataInput in) throws IOException {
            return whole.read(in);
          }

          @Override
          public void writeDifference(DataOutput out, T before, T after) throws IOException {
            differences.writeDifference(out, before, after);
          }

          @Override
          public T readDifference(MetadataInput in, T before) throws IOException {
            return differences.readDifference(in, before);
          }
        });
  }

  private List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    for (String name : fields) {
      parts.add(
          part(name, parts.size() + 1, optional.contains(name) ? Form.OPTIONAL : Form.FIELD, null));
    }
    sections.forEach((tag, it) ->
        parts.add(part(it.component, RecordCodec.FIRST_SECTION + tag, Form.SECTION, it.usual)));
    return parts;
  }

  @SuppressWarnings("unchecked") // the codec is that of the component's type
  private Part part(String name, int number, Form form, @Nullable Object usual) {
    int index = components.stream().map(RecordComponent::getName).toList().indexOf(name);
    RecordComponent component = components.get(index);
    Codec<?> own = codecs.get(name);
    Codec<?> codec = own == null ? layouts.ofType(component.getGenericType()) : own;
    component.getAccessor().setAccessible(true);
    return new Part(index, number, form, component.getAccessor(), (Codec<Object>) codec, usual);
  }
}
