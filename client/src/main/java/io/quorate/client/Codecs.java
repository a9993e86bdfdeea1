package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the application's types and the <em>standard</em> Java type of each CQL type
 * ({@link JavaValues}). {@link #standard} is the way to the database and {@link #reader} the way
 * back; a conversion that is added to one belongs in the other too. Immutable.
 */
final class Codecs {
  static final Codecs BUILT_IN = new Codecs(List.of());

  private static final Map<Class<?>, Function<BigDecimal, Object>> INTEGERS =
      Map.of(
          Byte.class, BigDecimal::byteValueExact,
          Short.class, BigDecimal::shortValueExact,
          Integer.class, BigDecimal::intValueExact,
          Long.class, BigDecimal::longValueExact,
          BigInteger.class, BigDecimal::toBigIntegerExact);

  /** Converts a standard value to a type of the application. */
  interface Reader {
    @Nullable Object read(@Nullable Object value);
  }

  /** The arguments of {@link SessionBuilder#codec}. */
  record UserCodec<T, S>(
      Class<T> type, Class<S> storedAs, Function<T, S> encode, Function<S, T> decode) {
    Object write(Object value) {
      try {
        return Objects.requireNonNull(encode.apply(type.cast(value)), "it returned null");
      } catch (RuntimeException e) {
        throw new InvalidValueException(failure(e), e);
      }
    }

    Object read(@Nullable Object stored, String place) {
      try {
        return decode.apply(storedAs.cast(Objects.requireNonNull(stored)));
      } catch (RuntimeException e) {
        throw new InvalidValueException(place + ": " + failure(e), e);
      }
    }

    private String failure(RuntimeException cause) {
      return "the codec for " + type.getSimpleName() + " failed: " + cause;
    }
  }

  private final List<UserCodec<?, ?>> userCodecs;

  private Codecs(List<UserCodec<?, ?>> userCodecs) {
    this.userCodecs = List.copyOf(userCodecs);
  }

  Codecs with(UserCodec<?, ?> added) {
    if (added.type().isPrimitive() || added.storedAs().isPrimitive()) {
      throw new IllegalArgumentException("a codec needs wrapper classes, such as Long for long");
    }
    for (UserCodec<?, ?> codec : userCodecs) {
      // Otherwise one codec could write a value that the other one reads.
      if (codec.type().isAssignableFrom(added.type())
          || added.type().isAssignableFrom(codec.type())) {
        throw new IllegalArgumentException(
            "the codec for %s overlaps the codec for %s"
                .formatted(added.type().getName(), codec.type().getName()));
      }
    }
    List<UserCodec<?, ?>> all = new ArrayList<>(userCodecs);
    all.add(added);
    return new Codecs(all);
  }

  /** Serializes a value for a column. Returns null for null and for an empty Optional. */
  byte @Nullable [] encode(ColumnSpec column, @Nullable Object value) {
    try {
      Object standard = standard(column.type(), value);
      return standard == null ? null : JavaValues.encode(column.type(), standard);
    } catch (InvalidValueException e) {
      throw new InvalidValueException("column " + column.name() + ": " + e.getMessage(), e);
    }
  }

  /** A value without a conversion is left for {@link JavaValues} to convert or reject. */
  private @Nullable Object standard(CqlType type, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    if (value instanceof Optional<?> optional) {
      return standard(type, optional.orElse(null));
    }
    ValueCopier.Copied copy = value instanceof ValueCopier.Copied copied ? copied : null;
    Object original = copy == null ? value : copy.original;
    UserCodec<?, ?> codec =
        JavaValues.javaType(type).isInstance(original) ? null : userCodecOf(original);
    Object contents;
    if (codec == null) {
      contents = copy == null ? value : copy.contents.get();
    } else {
      contents =
          copy == null || copy.converted == null ? codec.write(original) : copy.converted.get();
    }
    Object standard = builtInStandard(type, contents);
    // The error for a record that does not fit names the application's class.
    return standard instanceof RecordMapper.Components unfit ? unfit.record() : standard;
  }

  boolean hasUserCodecs() {
    return !userCodecs.isEmpty();
  }

  @Nullable UserCodec<?, ?> userCodecOf(Object value) {
    for (UserCodec<?, ?> codec : userCodecs) {
      if (codec.type().isInstance(value)) {
        return codec;
      }
    }
    return null;
  }

  private Object builtInStandard(CqlType type, Object value) {
    return switch (type.kind()) {
      case SCALAR ->
          value instanceof Enum<?> constant && JavaValues.javaType(type) == String.class
              ? constant.name()
              : value;
      case LIST, SET, VECTOR -> {
        CqlType element = type.parts().get(0);
        Object all = value instanceof Object[] array ? Arrays.asList(array) : value;
        yield all instanceof Collection<?> elements
            ? convert(elements, each -> standard(element, each))
            : value;
      }
      case MAP -> {
        MapType map = (MapType) type;
        yield value instanceof Map<?, ?> entries
            ? convert(entries, key -> standard(map.key(), key), each -> standard(map.value(), each))
            : value;
      }
      case TUPLE -> standardTuple(((TupleType) type).fieldTypes(), value);
      case USER -> standardUserType((UserType) type, value);
    };
  }

  private Object standardTuple(List<CqlType> types, Object value) {
    List<@Nullable Object> fields = new ArrayList<>();
    if (value instanceof Record record) {
      fields.addAll(RecordMapper.byColumn(record, List.of()).values());
    } else if (value instanceof Row row) {
      fields.addAll(row.byName().values());
    } else if (value instanceof List<?> list) {
      fields.addAll(list);
    } else {
      return value;
    }
    for (int i = 0; i < Math.min(fields.size(), types.size()); i++) {
      fields.set(i, standard(types.get(i), fields.get(i)));
    }
    return fields;
  }

  private Object standardUserType(UserType type, Object value) {
    List<String> names = type.fieldNames();
    Map<@Nullable Object, @Nullable Object> fields = new LinkedHashMap<>();
    if (value instanceof Record record) {
      fields.putAll(RecordMapper.byColumn(record, names));
    } else if (value instanceof Row row) {
      fields.putAll(row.byName());
    } else if (value instanceof Map<?, ?> map) {
      fields.putAll(map);
    } else {
      return value;
    }
    for (int i = 0; i < names.size(); i++) {
      fields.put(names.get(i), standard(type.fieldTypes().get(i), fields.get(names.get(i))));
    }
    return fields;
  }

  static Collection<@Nullable Object> convert(Collection<?> elements, Reader element) {
    Collection<@Nullable Object> converted =
        elements instanceof Set ? new LinkedHashSet<>() : new ArrayList<>(elements.size());
    elements.forEach(each -> converted.add(element.read(each)));
    return converted;
  }

  static Map<@Nullable Object, @Nullable Object> convert(
      Map<?, ?> entries, Reader key, Reader value) {
    Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
    entries.forEach((name, each) -> converted.put(key.read(name), value.read(each)));
    return converted;
  }

  /**
   * Returns the conversion from a CQL type to a Java type.
   *
   * @param place the column or record component, for error messages
   * @throws IllegalArgumentException if there is no such conversion
   */
  Reader reader(CqlType from, Type to, String place) {
    Type[] arguments =
        to instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    Type erased = to instanceof ParameterizedType generic ? generic.getRawType() : to;
    if (!(erased instanceof Class<?> wanted)) {
      throw mismatch(from, to.getTypeName(), place);
    }
    if (wanted == Optional.class && arguments.length == 1) {
      Reader present = reader(from, arguments[0], place);
      return value -> Optional.ofNullable(value).map(present::read);
    }
    if (wanted.isPrimitive()) {
      Class<?> wrapper = MethodType.methodType(wanted).wrap().returnType();
      Reader boxed = reader(from, wrapper, place);
      return value -> {
        if (value == null) {
          throw new IllegalStateException(
              place + " cannot hold null: use " + wrapper.getSimpleName() + " or an Optional");
        }
        return boxed.read(value);
      };
    }
    for (UserCodec<?, ?> codec : userCodecs) {
      if (codec.type().isAssignableFrom(wanted)
          && !wanted.isAssignableFrom(JavaValues.javaType(from))) {
        Reader stored = builtInReader(from, codec.storedAs(), new Type[0], place);
        return unlessNull(value -> codec.read(stored.read(value), place));
      }
    }
    return builtInReader(from, wanted, arguments, place);
  }

  private Reader builtInReader(CqlType from, Class<?> to, Type[] arguments, String place) {
    Class<?> standard = JavaValues.javaType(from);
    if (from instanceof UserType || from instanceof TupleType) {
      return fieldsReader(from, to, arguments, place);
    } else if (to.isAssignableFrom(standard)) {
      return arguments.length > 0 && arguments.length == from.parts().size()
          ? collectionReader(from, arguments, place)
          : value -> value;
    } else if (to.isEnum() && standard == String.class) {
      return enumReader(to, place);
    } else if (to == byte[].class && standard == ByteBuffer.class) {
      return unlessNull(value -> ((ByteBuffer) value).array());
    } else if (to.isArray() && standard == List.class) {
      return arrayReader(from, Objects.requireNonNull(to.getComponentType()), place);
    } else if ((INTEGERS.containsKey(to) && Number.class.isAssignableFrom(standard))
        || (to == Float.class && standard == Double.class)) {
      return unlessNull(value -> exactly((Number) value, to, place));
    }
    throw mismatch(from, to.getSimpleName(), place);
  }

  private static Reader unlessNull(Function<Object, Object> conversion) {
    return value -> value == null ? null : conversion.apply(value);
  }

  private Reader fieldsReader(CqlType from, Class<?> to, Type[] arguments, String place) {
    if (to.isRecord()) {
      List<ColumnSpec> fields = Row.fieldsOf(from);
      RecordMapper mapper = RecordMapper.of(to, fields, this);
      return unlessNull(value ->
          value instanceof List<?> tuple
              ? mapper.create(tuple::get)
              : mapper.create(i -> ((Map<?, ?>) value).get(fields.get(i).name())));
    }
    List<Type> anyField =
        from instanceof UserType ? List.of(String.class, Object.class) : List.of(Object.class);
    if (to.isAssignableFrom(JavaValues.javaType(from))
        && (arguments.length == 0 || List.of(arguments).equals(anyField))) {
      return value -> value;
    }
    throw mismatch(from, to.getSimpleName(), place);
  }

  /** CQL does not distinguish an empty collection from null. It has no empty vector, though. */
  Reader collectionReader(CqlType from, Type[] arguments, String place) {
    Reader first = reader(from.parts().get(0), arguments[0], place);
    if (from instanceof MapType map) {
      Reader second = reader(map.value(), arguments[1], place);
      return value -> convert(value == null ? Map.of() : (Map<?, ?>) value, first, second);
    }
    Collection<?> empty = from instanceof SetType ? Set.of() : List.of();
    return value ->
        value == null && from instanceof VectorType
            ? null
            : convert(value == null ? empty : (Collection<?>) value, first);
  }

  private Reader arrayReader(CqlType from, Class<?> component, String place) {
    Reader list = collectionReader(from, new Type[] {component}, place);
    return value -> {
      if (!(list.read(value) instanceof List<?> elements)) {
        return null;
      }
      Object array = Array.newInstance(component, elements.size());
      for (int i = 0; i < elements.size(); i++) {
        Array.set(array, i, elements.get(i));
      }
      return array;
    };
  }

  private static Reader enumReader(Class<?> to, String place) {
    Object[] constants = Objects.requireNonNull(to.getEnumConstants());
    return unlessNull(name -> {
      for (Object constant : constants) {
        if (((Enum<?>) constant).name().equals(name)) {
          return constant;
        }
      }
      throw new InvalidValueException(
          place + ": " + to.getSimpleName() + " has no constant '" + name + "'");
    });
  }

  private static Object exactly(Number value, Class<?> to, String place) {
    Function<BigDecimal, Object> integer = INTEGERS.get(to);
    try {
      if (integer != null) {
        boolean isBinary = value instanceof Double || value instanceof Float;
        return integer.apply(
            isBinary ? new BigDecimal(value.doubleValue()) : new BigDecimal(value.toString()));
      }
      if (Double.compare(value.floatValue(), value.doubleValue()) != 0) {
        throw new ArithmeticException("it would be rounded");
      }
      return value.floatValue();
    } catch (ArithmeticException | NumberFormatException e) {
      throw new InvalidValueException(
          place + ": " + to.getSimpleName() + " cannot hold " + value, e);
    }
  }

  static IllegalArgumentException mismatch(CqlType from, String to, String place) {
    String standard =
        from instanceof UserType || from instanceof TupleType
            ? "a record"
            : JavaValues.javaType(from).getSimpleName();
    return new IllegalArgumentException(
        place + ": cannot read " + from + " as " + to + "; use " + standard);
  }
}
