package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.JavaValues;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates records from rows, as {@link Row#as} describes. The names and types are checked once for
 * the columns of a result, so a mistake shows even if the value is null. Safe for concurrent use.
 */
final class RecordMapper {
  /** The mapper that each record class has used last. The rows of a result share their columns. */
  private static final ClassValue<AtomicReference<RecordMapper>> LAST =
      new ClassValue<>() {
        @Override
        protected AtomicReference<RecordMapper> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  /** Converts a value of {@link Row#value} to the type of a component. */
  private interface Conversion {
    @Nullable Object of(@Nullable Object value);
  }

  private final List<ColumnSpec> columns;
  private final Constructor<?> constructor;

  /** For each component, the position of its column and the conversion of its value. */
  private final int[] positions;

  private final List<Conversion> conversions = new ArrayList<>();

  private RecordMapper(Class<?> type, List<ColumnSpec> columns) {
    this.columns = columns;
    this.constructor = canonicalConstructor(type);
    RecordComponent[] components = type.getRecordComponents();
    this.positions = new int[components.length];
    for (int i = 0; i < components.length; i++) {
      String place = type.getSimpleName() + "." + components[i].getName();
      positions[i] = position(components[i].getName(), place, columns);
      conversions.add(
          conversion(columns.get(positions[i]).type(), components[i].getGenericType(), place));
    }
  }

  static <T extends Record> T map(Row row, Class<T> type) {
    AtomicReference<RecordMapper> last = LAST.get(type);
    RecordMapper mapper = last.get();
    if (mapper == null || !mapper.columns.equals(row.columns())) {
      mapper = new RecordMapper(type, row.columns());
      last.set(mapper);
    }
    return type.cast(mapper.create(row::value));
  }

  private static Constructor<?> canonicalConstructor(Class<?> type) {
    Class<?>[] parameters =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(parameters);
      constructor.setAccessible(true);
      return constructor;
    } catch (NoSuchMethodException | InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          "cannot create " + type.getName() + ": open its package to the driver", e);
    }
  }

  private static int position(String component, String place, List<ColumnSpec> columns) {
    List<String> names = columns.stream().map(ColumnSpec::name).toList();
    String lowerCase = component.toLowerCase(Locale.ROOT);
    String snakeCase = component.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
    return Stream.of(component, snakeCase, lowerCase)
        .filter(names::contains)
        .map(names::indexOf)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                place + " needs a column " + snakeCase + ", but there are " + names));
  }

  private static Conversion conversion(CqlType from, Type to, String place) {
    Type[] arguments =
        to instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    Type erased = to instanceof ParameterizedType generic ? generic.getRawType() : to;
    Class<?> wanted = erased instanceof Class<?> known ? known : Void.class;
    if (wanted == Optional.class && arguments.length == 1) {
      Conversion present = conversion(from, arguments[0], place);
      return value -> Optional.ofNullable(value).map(present::of);
    }
    if (wanted.isRecord() && from instanceof UserType fields) {
      return ofUserType(fields, wanted);
    }
    Class<?> actual = JavaValues.javaType(from);
    boolean hasFields = from instanceof UserType || from instanceof TupleType;
    if (!MethodType.methodType(wanted).wrap().returnType().isAssignableFrom(actual)
        || (hasFields && !fitsAnyField(arguments, from))) {
      throw new IllegalArgumentException(
          place
              + " cannot hold a value of type "
              + from
              + ": use "
              + (from instanceof UserType
                  ? "a record"
                  : from instanceof TupleType ? "List<Object>" : actual.getSimpleName())
              + ", not "
              + to.getTypeName());
    }
    if (!hasFields && !from.parts().isEmpty() && arguments.length == from.parts().size()) {
      return ofCollection(from, arguments, place);
    }
    return value -> {
      if (value == null && wanted.isPrimitive()) {
        throw new IllegalStateException(
            place + " cannot hold null: use " + actual.getSimpleName() + " or an Optional");
      }
      return value;
    };
  }

  /** A tuple is a {@code List<Object>}, and a user type can be a {@code Map<String, Object>}. */
  private static boolean fitsAnyField(Type[] arguments, CqlType from) {
    List<Type> any =
        from instanceof UserType ? List.of(String.class, Object.class) : List.of(Object.class);
    return arguments.length == 0 || List.of(arguments).equals(any);
  }

  private static Conversion ofUserType(UserType from, Class<?> to) {
    List<String> names = from.fieldNames();
    List<ColumnSpec> fields =
        IntStream.range(0, names.size())
            .mapToObj(i ->
                new ColumnSpec(
                    from.keyspace(), from.name(), names.get(i), from.fieldTypes().get(i)))
            .toList();
    RecordMapper mapper = new RecordMapper(to, fields);
    return value ->
        value instanceof Map<?, ?> byName ? mapper.create(i -> byName.get(names.get(i))) : null;
  }

  private static Conversion ofCollection(CqlType from, Type[] arguments, String place) {
    Conversion first = conversion(from.parts().get(0), arguments[0], place);
    if (arguments.length == 2) {
      Conversion second = conversion(from.parts().get(1), arguments[1], place);
      return value -> {
        Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> entries) {
          entries.forEach((key, each) -> converted.put(first.of(key), second.of(each)));
        }
        return converted;
      };
    }
    return value -> {
      Collection<@Nullable Object> converted =
          from instanceof SetType ? new LinkedHashSet<>() : new ArrayList<>();
      if (value instanceof Collection<?> elements) {
        elements.forEach(each -> converted.add(first.of(each)));
      }
      return converted;
    };
  }

  private Object create(IntFunction<@Nullable Object> valueAt) {
    @Nullable Object[] arguments = new Object[positions.length];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = conversions.get(i).of(valueAt.apply(positions[i]));
    }
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      // A constructor that checks its values throws the exception that the application expects.
      throw e.getCause() instanceof RuntimeException refusal
          ? refusal
          : new IllegalStateException("cannot create " + constructor.getName(), e);
    }
  }
}
