package io.quorate.client;

import io.quorate.protocol.types.CqlDuration;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the values of a text, so that the application can change its objects after a call. The
 * values are encoded later, because only the prepared statement knows their CQL types.
 *
 * <p>A statement copies collections, arrays, buffers and records when it is created. Only a session
 * knows the application's codecs. If it has any, it copies the values again when it is called, and
 * runs the codecs. Owned by one call.
 */
final class ValueCopier {
  /** No CQL type is nested so deeply, but an unused component of a record may be. */
  private static final int MAX_DEPTH = 200;

  private static final int OBJECT_BYTES = 32;

  private static final Set<Class<?>> IMMUTABLE =
      Set.of(
          String.class,
          Boolean.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          Instant.class,
          LocalDate.class,
          LocalTime.class);

  private final Codecs codecs;

  /** The copy of each object so far, because objects can form a cycle. Null until it is needed. */
  private @Nullable IdentityHashMap<Object, Object> copies;

  private int depth;
  private long sizeBytes;

  /**
   * The state of an object, with and without its codec. The type of the marker decides between the
   * two. So an exception during the copy is thrown only when that state is used.
   */
  static final class Copied {
    final Object original;
    final Supplier<Object> contents;

    /** The result of the codec; null if none has run. */
    final @Nullable Supplier<Object> converted;

    private Copied(
        Object original, Supplier<Object> contents, @Nullable Supplier<Object> converted) {
      this.original = original;
      this.contents = contents;
      this.converted = converted;
    }
  }

  ValueCopier(Codecs codecs) {
    this.codecs = codecs;
  }

  @Nullable Object[] copyAll(@Nullable Object[] values) {
    @Nullable Object[] all = new @Nullable Object[values.length];
    for (int i = 0; i < all.length; i++) {
      all[i] = copy(values[i]);
    }
    return all;
  }

  /** Estimates the memory of the values so far. */
  long sizeBytes() {
    return sizeBytes;
  }

  private static long sizeOf(@Nullable Object value) {
    if (value instanceof String text) {
      return text.length();
    } else if (value instanceof ByteBuffer buffer) {
      return buffer.remaining();
    } else if (value != null && value.getClass().isArray()) {
      return (long) Array.getLength(value) * (value instanceof byte[] ? 1 : Long.BYTES);
    }
    return 0;
  }

  @Nullable Object copy(@Nullable Object value) {
    sizeBytes += OBJECT_BYTES + sizeOf(value);
    if (value == null
        || IMMUTABLE.contains(value.getClass())
        || Statement.UNSET.equals(value)
        || depth == MAX_DEPTH) {
      return value;
    }
    IdentityHashMap<Object, Object> known = copies == null ? new IdentityHashMap<>(2) : copies;
    copies = known;
    Object copy = known.putIfAbsent(value, value);
    if (copy == null) {
      depth++;
      copy = value instanceof Copied earlier ? withCodec(earlier) : firstCopy(value);
      depth--;
      known.put(value, copy);
    }
    return copy;
  }

  private Object firstCopy(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(this::copy);
    }
    Object flat = flatCopy(value);
    return withCodec(new Copied(flat, () -> flat, null));
  }

  private Copied withCodec(Copied value) {
    Codecs.UserCodec<?, ?> codec = codecs.userCodecOf(value.original);
    return new Copied(
        value.original,
        now(() -> withCopiedParts(value.contents.get())),
        codec == null || value.converted != null
            ? value.converted
            : now(() -> withCopiedParts(flatCopy(codec.write(value.original)))));
  }

  /** Copies a buffer or an array. Returns any other object as it is. */
  private static Object flatCopy(Object value) {
    if (value instanceof ByteBuffer buffer) {
      return ByteBuffer.allocate(buffer.remaining())
          .order(buffer.order())
          .put(buffer.duplicate())
          .flip();
    }
    Class<?> component = value.getClass().getComponentType();
    if (component == null) {
      return value;
    }
    int length = Array.getLength(value);
    Object array = Array.newInstance(component, length);
    System.arraycopy(value, 0, array, 0, length);
    return array;
  }

  private Object withCopiedParts(Object value) {
    if (value instanceof Collection<?> elements) {
      return Codecs.convert(elements, this::copy);
    } else if (value instanceof Map<?, ?> entries) {
      return Codecs.convert(entries, this::copy, this::copy);
    } else if (value instanceof Object[] array) {
      return copyAll(array);
    } else if (value instanceof Record record && !(value instanceof CqlDuration)) {
      return RecordMapper.Components.of(record).copy(this);
    }
    return value;
  }

  private static Supplier<Object> now(Supplier<Object> step) {
    try {
      Object result = step.get();
      return () -> result;
    } catch (RuntimeException e) {
      return () -> {
        throw e;
      };
    }
  }
}
