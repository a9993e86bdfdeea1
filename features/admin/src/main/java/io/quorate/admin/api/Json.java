package io.quorate.admin.api;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.environment.Endpoint;
import io.quorate.raft.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to JSON and back. Jackson parses and prints the text. Its own mapping of records
 * is not used, because it reads a missing number as 0.
 *
 * <p>The component {@code loadBytes} has the name {@code load_bytes}. Null is not written. A name
 * that the record does not have is ignored. A missing name is an error, unless its component is
 * {@link Nullable}. So a component that is added after a release must be nullable, and versions
 * work together.
 */
public final class Json {
  /** The components of each record class. Reflection is too slow to repeat for each value. */
  private static final ClassValue<List<Component>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents())
              .filter(component -> !component.isAnnotationPresent(Omitted.class))
              .map(Component::of)
              .toList();
        }
      };

  private record Component(String name, Method accessor, boolean isInline, boolean isNullable) {
    static Component of(RecordComponent component) {
      component.getAccessor().setAccessible(true);
      Named named = component.getAnnotation(Named.class);
      return new Component(
          named != null
              ? named.value()
              : component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT),
          component.getAccessor(),
          component.isAnnotationPresent(Inline.class),
          component.getAnnotatedType().isAnnotationPresent(Nullable.class));
    }

    Class<?> type() {
      return accessor.getReturnType();
    }

    String firstName() {
      return isInline ? COMPONENTS.get(type()).getFirst().firstName() : name;
    }
  }

  private Json() {}

  /**
   * The fields of this component, a record, are part of the enclosing object. The component is null
   * if its first field is missing.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  /** The name of this component in JSON, if it is not the usual one. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Named {
    String value();
  }

  /** This component is not written. Its record cannot be read. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Omitted {}

  /** Returns records, collections, maps and simple values as one line of JSON. */
  public static String write(Object value) {
    return write(value, JSON.std);
  }

  /** Like {@link #write(Object)}, with one field on each line. */
  public static String writeIndented(Object value) {
    return write(value, JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT));
  }

  private static String write(Object value, JSON printer) {
    try {
      return printer.asString(tree(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object tree(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case UUID _, Endpoint _, PeerId _, Enum<?> _ -> value.toString();
      case Collection<?> elements -> elements.stream().map(Json::tree).toList();
      case Map<?, ?> map -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        map.forEach((key, field) -> fields.put(key.toString(), tree(field)));
        yield fields;
      }
      case Record record -> addFields(record, new LinkedHashMap<>());
      default -> value;
    };
  }

  private static Object addFields(Object record, Map<String, @Nullable Object> fields) {
    for (Component component : COMPONENTS.get(record.getClass())) {
      Object value;
      try {
        value = component.accessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
      if (value != null && component.isInline()) {
        addFields(value, fields);
      } else if (value != null) {
        fields.put(component.name(), tree(value));
      }
    }
    return fields;
  }

  /**
   * Parses JSON.
   *
   * @param type a record, or an array of records
   * @throws IOException if the text is not JSON or does not fit the type. Names the field
   */
  public static <T> T read(String text, Class<T> type) throws IOException {
    return convert(JSON.std.anyFrom(text), type);
  }

  /** Like {@link #read}, for the parsed value of a component whose type is {@code Object}. */
  public static <T> T convert(@Nullable Object parsed, Class<T> type) throws IOException {
    return type.cast(convert(parsed, type, ""));
  }

  /**
   * @param path the place of the value, such as {@code .nodes[2].address}
   */
  private static Object convert(@Nullable Object parsed, Type type, String path)
      throws IOException {
    Class<?> raw =
        (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    try {
      return switch (parsed) {
        case null -> throw invalid(path, "is missing");
        case Object _ when type == Object.class -> parsed;
        case Map<?, ?> _ when type == Map.class -> parsed;
        case Boolean _ when raw == boolean.class || raw == Boolean.class -> parsed;
        case Integer _ when raw == int.class || raw == Integer.class -> parsed;
        case Integer _, Long _ when raw == long.class || raw == Long.class ->
            ((Number) parsed).longValue();
        case Number number when raw == double.class || raw == Double.class -> number.doubleValue();
        case String _ when raw == String.class -> parsed;
        case String text when raw.isEnum() ->
            Stream.of(raw.getEnumConstants())
                .filter(constant -> constant.toString().equals(text))
                .findAny()
                .orElseThrow(() -> invalid(path, "has the unknown value " + text));
        case String text when raw == UUID.class -> UUID.fromString(text);
        case String text when raw == Endpoint.class -> Endpoint.parse(text, 0);
        case String text when raw == PeerId.class -> new PeerId(text);
        case List<?> list when raw == List.class -> elements(list, argument(type, 0), path);
        case List<?> list when raw.isArray() ->
            elements(list, raw.componentType(), path)
                .toArray(length -> (Object[]) Array.newInstance(raw.componentType(), length));
        case Map<?, ?> map when raw == Map.class -> {
          Map<Object, Object> entries = new LinkedHashMap<>();
          for (Map.Entry<?, ?> entry : map.entrySet()) {
            String place = path + "." + entry.getKey();
            entries.put(
                convert(entry.getKey(), argument(type, 0), place),
                convert(entry.getValue(), argument(type, 1), place));
          }
          yield entries;
        }
        case Map<?, ?> map when raw.isRecord() -> record(map, raw, path);
        default -> throw invalid(path, "is not of type " + raw.getSimpleName());
      };
    } catch (IllegalArgumentException e) {
      throw invalid(path, "is invalid: " + e.getMessage());
    }
  }

  private static Type argument(Type type, int index) {
    return ((ParameterizedType) type).getActualTypeArguments()[index];
  }

  private static List<Object> elements(List<?> parsed, Type type, String path) throws IOException {
    List<Object> elements = new ArrayList<>();
    for (Object element : parsed) {
      elements.add(convert(element, type, path + "[" + elements.size() + "]"));
    }
    return elements;
  }

  private static Object record(Map<?, ?> fields, Class<?> type, String path) throws IOException {
    List<Component> components = COMPONENTS.get(type);
    List<@Nullable Object> values = new ArrayList<>();
    for (Component each : components) {
      if (each.isNullable() && fields.get(each.firstName()) == null) {
        values.add(null);
      } else if (each.isInline()) {
        values.add(record(fields, each.type(), path));
      } else {
        Type generic = each.accessor().getGenericReturnType();
        values.add(convert(fields.get(each.name()), generic, path + "." + each.name()));
      }
    }
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              components.stream().map(Component::type).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(values.toArray());
    } catch (InvocationTargetException e) {
      throw invalid(path, "is invalid: " + e.getTargetException().getMessage());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static IOException invalid(String path, String why) {
    return new IOException((path.isEmpty() ? "the value" : "'" + path + "'") + " " + why);
  }
}
