package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Maps records to and from rows, user types and tuples, as {@link Row#as} describes. Names and
 * types are checked once per result, so a mistake shows even if the value is null. Safe for
 * concurrent use.
 */
final class RecordMapper {
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return Shape.of(type);
        }
      };

  /**
   * The reflective view of a record class.
   *
   * @param last its most recent mapper. The rows of a result share their columns
   */
  private record Shape(
      Constructor<?> constructor, List<Component> components, AtomicReference<RecordMapper> last) {
    static Shape of(Class<?> type) {
      List<RecordComponent> components = List.of(type.getRecordComponents());
      try {
        Constructor<?> constructor =
            type.getDeclaredConstructor(
                components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return new Shape(
            constructor, components.stream().map(Component::of).toList(), new AtomicReference<>());
      } catch (NoSuchMethodException | InaccessibleObjectException e) {
        throw new IllegalArgumentException(
            "cannot access " + type.getName() + ": open its package to the driver", e);
      }
    }
  }

  private record Component(String name, String snakeCase, String lowerCase, Method accessor) {
    static Component of(RecordComponent component) {
      String name = component.getName();
      Method accessor = component.getAccessor();
      accessor.setAccessible(true);
      return new Component(
          name,
          name.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toLowerCase(Locale.ROOT),
          name.toLowerCase(Locale.ROOT),
          accessor);
    }

    /** Returns the matching column name, or the name in snake case if there is none. */
    String column(List<String> columns) {
      if (columns.contains(name)) {
        return name;
      }
      return columns.contains(lowerCase) && !columns.contains(snakeCase) ? lowerCase : snakeCase;
    }

    @Nullable Object valueIn(Record record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw unwrapped(e);
      }
    }
  }

  /** The values that the components of a record had at one time. It can stand for that record. */
  record Components(Record record, List<@Nullable Object> values) {
    static Components of(Record record) {
      if (record instanceof Components taken) {
        return taken;
      }
      List<@Nullable Object> values = new ArrayList<>();
      SHAPES.get(record.getClass()).components().forEach(each -> values.add(each.valueIn(record)));
      return new Components(record, values);
    }

    Components copy(ValueCopier copier) {
      List<@Nullable Object> copies = new ArrayList<>(values.size());
      values.forEach(each -> copies.add(copier.copy(each)));
      return new Components(record, copies);
    }
  }

  private final List<ColumnSpec> columns;
  private final Codecs codecs;
  private final Constructor<?> constructor;

  /** For each component, the position of its column and the conversion of its value. */
  private final int[] positions;

  private final List<Codecs.Reader> readers = new ArrayList<>();

  private RecordMapper(Class<?> type, List<ColumnSpec> columns, Codecs codecs) {
    Shape shape = SHAPES.get(type);
    this.columns = columns;
    this.codecs = codecs;
    this.constructor = shape.constructor();
    this.positions = new int[shape.components().size()];
    List<String> names = columns.stream().map(ColumnSpec::name).toList();
    boolean isTuple = Row.isTuple(columns);
    for (int i = 0; i < positions.length; i++) {
      Component component = shape.components().get(i);
      String place = type.getSimpleName() + "." + component.name();
      positions[i] = names.indexOf(isTuple ? Integer.toString(i) : component.column(names));
      if (positions[i] < 0) {
        throw new IllegalArgumentException(place + " matches none of the columns " + names);
      }
      Type wanted = component.accessor().getGenericReturnType();
      readers.add(codecs.reader(columns.get(positions[i]).type(), wanted, place));
    }
  }

  /** The fields of a tuple are matched by position, and other columns by name. */
  @SuppressWarnings("ReferenceEquality") // a session has one instance of its codecs
  static RecordMapper of(Class<?> type, List<ColumnSpec> columns, Codecs codecs) {
    AtomicReference<RecordMapper> last = SHAPES.get(type).last();
    RecordMapper mapper = last.get();
    if (mapper == null || mapper.codecs != codecs || !mapper.columns.equals(columns)) {
      mapper = new RecordMapper(type, columns, codecs);
      last.set(mapper);
    }
    return mapper;
  }

  /** Returns the components of a record in order, each under the name of its column. */
  static Map<String, @Nullable Object> byColumn(Record record, List<String> columns) {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    Components given = Components.of(record);
    List<Component> components = SHAPES.get(given.record().getClass()).components();
    for (int i = 0; i < components.size(); i++) {
      values.put(components.get(i).column(columns), given.values().get(i));
    }
    return values;
  }

  Object create(IntFunction<@Nullable Object> valueAt) {
    @Nullable Object[] arguments = new Object[positions.length];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = readers.get(i).read(valueAt.apply(positions[i]));
    }
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  /** A record that validates its values throws the exception that the application expects. */
  private static RuntimeException unwrapped(ReflectiveOperationException e) {
    return e.getCause() instanceof RuntimeException own ? own : new IllegalStateException(e);
  }
}
