package io.quorate.metadata.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Function;

/**
 * The bytes of one type of value: of a whole value, and of its difference from an earlier one.
 * Immutable.
 */
interface Codec<T> {
  /** Writes one value. */
  interface Writer<T> {
    void write(DataOutput out, T value) throws IOException;
  }

  /** Reads one value. */
  interface Reader<T> {
    T read(MetadataInput in) throws IOException;
  }

  void write(DataOutput out, T value) throws IOException;

  T read(MetadataInput in) throws IOException;

  /** Writes what {@link #readDifference} needs. A value without parts is written whole. */
  default void writeDifference(DataOutput out, T before, T after) throws IOException {
    write(out, after);
  }

  /** Returns the later value. Its unchanged parts are the objects of the earlier one. */
  default T readDifference(MetadataInput in, T before) throws IOException {
    return read(in);
  }

  static <T> Codec<T> of(Writer<T> writer, Reader<T> reader) {
    return new Codec<>() {
      @Override
      public void write(DataOutput out, T value) throws IOException {
        writer.write(out, value);
      }

      @Override
      public T read(MetadataInput in) throws IOException {
        return reader.read(in);
      }
    };
  }

  /** Returns the codec of another type, whose values are stored in the form of this one. */
  default <U> Codec<U> standingFor(Function<U, T> stored, Function<T, U> restored) {
    Codec<T> form = this;
    return new Codec<>() {
      @Override
      public void write(DataOutput out, U value) throws IOException {
        form.write(out, stored.apply(value));
      }

      @Override
      public U read(MetadataInput in) throws IOException {
        return restored.apply(form.read(in));
      }

      @Override
      public void writeDifference(DataOutput out, U before, U after) throws IOException {
        form.writeDifference(out, stored.apply(before), stored.apply(after));
      }

      @Override
      public U readDifference(MetadataInput in, U before) throws IOException {
        return restored.apply(form.readDifference(in, stored.apply(before)));
      }
    };
  }
}
