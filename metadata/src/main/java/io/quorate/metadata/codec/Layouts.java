package io.quorate.metadata.codec;

import io.quorate.environment.Invariant;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the codec of each type. These need no declaration:
 *
 * <pre>
 *   boolean, int, long, double   as in {@link DataOutput}
 *   String                       length u16 | modified UTF-8
 *   UUID                         two i64
 *   an enum                      the name of the constant, so never rename one
 *   List, SortedSet, Map         {@link ListCodec}, {@link SetCodec}, {@link MapCodec}
 *   a Set of an enum             a list, in the order of the names
 *   a record                     its components in their order | 0 u8 ({@link RecordCodec})
 * </pre>
 *
 * <p>A type that differs is declared before its first use. Not thread-safe; the codecs are.
 */
final class Layouts {
  private final Map<Class<?>, Codec<?>> codecs = new HashMap<>();
  private final Map<Type, Function<?, ?>> keys = new HashMap<>();

  Layouts() {
    add(boolean.class, Codec.of(DataOutput::writeBoolean, MetadataInput::readBoolean));
    add(double.class, Codec.of(DataOutput::writeDouble, MetadataInput::readDouble));
    add(Integer.class, add(int.class, Codec.of(DataOutput::writeInt, MetadataInput::readInt)));
    add(Long.class, add(long.class, Codec.of(DataOutput::writeLong, MetadataInput::readLong)));
    add(String.class, Codec.of(DataOutput::writeUTF, in -> in.readUTF()));
    add(UUID.class, Codec.of(Layouts::writeUuid, in -> new UUID(in.readLong(), in.readLong())));
  }

  private static void writeUuid(DataOutput out, UUID id) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  <T> Codec<T> add(Class<T> type, Codec<T> codec) {
    Invariant.check(codecs.put(type, codec) == null, "a type is declared before its first use");
    return codec;
  }

  <T extends Record> RecordLayout<T> record(Class<T> type) {
    return new RecordLayout<>(this, type);
  }

  /** Declares records that have only fields, and no end mark. */
  void bare(Class<?>... types) {
    Stream.of(types).forEach(type -> new RecordLayout<>(this, type).bare());
  }

  /**
   * @param name of the type, for errors
   */
  <T> UnionCodec<T> union(Class<T> type, String name) {
    UnionCodec<T> union = new UnionCodec<>(this, name);
    add(type, union);
    return union;
  }

  /** Declares that the values of a type have the keys by which maps find them. */
  <T> void keyed(Class<T> type, Function<T, ?> key) {
    keys.put(type, key);
  }

  @SuppressWarnings("unchecked") // each codec is stored under its type
  <T> Codec<T> of(Class<T> type) {
    Codec<T> known = (Codec<T>) codecs.get(type);
    if (known != null) {
      return known;
    }
    return type.isEnum() ? add(type, ofEnum(type)) : new RecordLayout<>(this, type).closed();
  }

  private static <T> Codec<T> ofEnum(Class<T> type) {
    Map<String, T> byName = new HashMap<>();
    Stream.of(type.getEnumConstants()).forEach(each -> byName.put(nameOf(each), each));
    return Codec.of(
        (out, constant) -> out.writeUTF(nameOf(constant)),
        in -> {
          String name = in.readUTF();
          T constant = byName.get(name);
          if (constant == null) {
            throw MetadataInput.unknown(type.getSimpleName() + " " + name);
          }
          return constant;
        });
  }

  private static String nameOf(Object constant) {
    return ((Enum<?>) constant).name();
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // reflection has checked the types
  Codec<?> ofType(Type type) {
    if (!(type instanceof ParameterizedType generic)) {
      return of((Class<?>) type);
    }
    Type[] arguments = generic.getActualTypeArguments();
    Codec<Object> first = (Codec<Object>) ofType(arguments[0]);
    ListCodec<Object> list = new ListCodec<>(first);
    if (generic.getRawType() == List.class) {
      return list;
    } else if (generic.getRawType() == SortedSet.class) {
      return new SetCodec(list);
    } else if (generic.getRawType() == Set.class) {
      return list.<Set<Object>>standingFor(
          set -> set.stream().sorted(Comparator.comparing(Layouts::nameOf)).toList(), Set::copyOf);
    }
    return new MapCodec(first, ofType(arguments[1]), keys.get(arguments[1]));
  }
}
