package io.quorate.metadata.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The codec of a type with several kinds: {@code code u8 | value}. Never reuse a code. It gets its
 * kinds while the {@link Layouts} are declared, so that a kind can contain the type itself.
 */
final class UnionCodec<T> implements Codec<T> {
  private final Layouts layouts;
  private final String name;
  private final List<Kind<T>> kinds = new ArrayList<>();

  private record Kind<T>(int code, Predicate<T> has, Codec<T> codec) {}

  /**
   * @param name of the type, for errors
   */
  UnionCodec(Layouts layouts, String name) {
    this.layouts = layouts;
    this.name = name;
  }

  <S extends T> UnionCodec<T> kind(int code, Class<S> type) {
    return kind(code, type::isInstance, layouts.of(type).standingFor(type::cast, value -> value));
  }

  /** Adds a kind. A value has the first kind that accepts it. */
  UnionCodec<T> kind(int code, Predicate<T> has, Codec<T> codec) {
    kinds.add(new Kind<>(code, has, codec));
    return this;
  }

  @Override
  public void write(DataOutput out, T value) throws IOException {
    for (Kind<T> kind : kinds) {
      if (kind.has.test(value)) {
        out.writeByte(kind.code);
        kind.codec.write(out, value);
        return;
      }
    }
    throw new IllegalArgumentException(value.getClass() + " has no code");
  }

  @Override
  public T read(MetadataInput in) throws IOException {
    int code = in.readByte();
    for (Kind<T> kind : kinds) {
      if (kind.code == code) {
        return in.readNested(kind.codec);
      }
    }
    throw MetadataInput.unknown("kind " + code + " of " + name);
  }
}
