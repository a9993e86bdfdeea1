package io.quorate.metadata.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a Java record. {@link RecordLayout} declares its parts.
 *
 * <pre>
 *   record     := field* | section* | 0 u8      a bare record has only fields
 *   section    := tag u8 | value                in the order of the tags; a boolean has no value
 *   difference := (number u8 | part)* | 0 u8    the number of a field from 1, or 128 + tag
 *   part       := difference                    of a field that is always there
 *               | 0 u8  (null)  |  1 u8 | difference, or the value if it was null
 * </pre>
 */
final class RecordCodec<T> implements Codec<T> {
  /** The numbers of sections in a difference begin above those of all fields. */
  static final int FIRST_SECTION = 128;

  /** The way in which a whole record has a component. */
  enum Form {
    FIELD,
    /** A field that may be null: {@code is present u8 | value, if it is}. */
    OPTIONAL,
    /** A section, which is left out while the component has its usual value. */
    SECTION
  }

  /**
   * One component.
   *
   * @param index its position in the Java record
   * @param number its name in a difference
   * @param usual the value of a section that is left out
   */
  record Part(
      int index,
      int number,
      Form form,
      Method accessor,
      Codec<Object> codec,
      @Nullable Object usual) {}

  private final String name;
  private final Constructor<T> constructor;
  private final List<Part> parts;
  private final boolean isBare;

  RecordCodec(Class<T> type, List<Part> parts, boolean isBare) {
    this.name = type.getSimpleName().replaceFirst("^Stored", "");
    this.parts = List.copyOf(parts);
    this.isBare = isBare;
    Stream<Class<?>> types = Stream.of(type.getRecordComponents()).map(RecordComponent::getType);
    try {
      this.constructor = type.getDeclaredConstructor(types.toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("each record has a canonical constructor", e);
    }
    constructor.setAccessible(true);
  }

  @Override
  public void write(DataOutput out, T record) throws IOException {
    for (Part part : parts) {
      Object value = get(part, record);
      boolean isStored =
          switch (part.form) {
            case FIELD -> true;
            case OPTIONAL -> value != null;
            case SECTION -> !Objects.equals(value, part.usual);
          };
      if (part.form == Form.OPTIONAL) {
        out.writeBoolean(isStored);
      } else if (part.form == Form.SECTION && isStored) {
        out.writeByte(part.number - FIRST_SECTION);
      }
      if (isStored && !(part.usual instanceof Boolean)) {
        part.codec.write(out, Objects.requireNonNull(value));
      }
    }
    if (!isBare) {
      out.writeByte(0);
    }
  }

  @Override
  public T read(MetadataInput in) throws IOException {
    @Nullable Object[] values = new Object[parts.size()];
    for (Part part : parts) {
      boolean isStored =
          switch (part.form) {
            case FIELD -> true;
            case OPTIONAL -> in.readBoolean();
            case SECTION -> in.beginSection(part.number - FIRST_SECTION);
          };
      if (!isStored) {
        values[part.index] = part.usual;
      } else {
        values[part.index] = part.usual instanceof Boolean usual ? !usual : part.codec.read(in);
      }
    }
    if (!isBare) {
      end(in, "section ");
    }
    return create(values);
  }

  @Override
  public void writeDifference(DataOutput out, T before, T after) throws IOException {
    for (Part part : parts) {
      Object earlier = get(part, before);
      Object value = get(part, after);
      if (Objects.equals(earlier, value)) {
        continue;
      }
      out.writeByte(part.number);
      if (part.form != Form.FIELD) {
        out.writeBoolean(value != null);
      }
      if (value != null && earlier != null) {
        part.codec.writeDifference(out, earlier, value);
      } else if (value != null) {
        part.codec.write(out, value);
      }
    }
    out.writeByte(0);
  }

  @Override
  public T readDifference(MetadataInput in, T before) throws IOException {
    @Nullable Object[] values = new Object[parts.size()];
    for (Part part : parts) {
      Object earlier = get(part, before);
      if (!in.beginSection(part.number)) {
        values[part.index] = earlier;
      } else if (part.form == Form.FIELD || in.readBoolean()) {
        values[part.index] =
            earlier == null ? part.codec.read(in) : part.codec.readDifference(in, earlier);
      }
    }
    end(in, "part ");
    return create(values);
  }

  /** An unknown part is never skipped: this node would then have other metadata than the others. */
  private void end(MetadataInput in, String kind) throws IOException {
    int number = in.readUnsignedByte();
    if (number != 0) {
      throw MetadataInput.unknown(kind + number + " of " + name);
    }
  }

  private static @Nullable Object get(Part part, Object record) {
    try {
      return part.accessor.invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + part.accessor, e);
    }
  }

  private T create(@Nullable Object[] values) throws IOException {
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException refused) {
      Throwable why = Objects.requireNonNull(refused.getCause());
      if (why instanceof Error error) {
        throw error;
      }
      throw new IOException("an invalid " + name + ": " + why.getMessage(), refused);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + constructor, e);
    }
  }
}
