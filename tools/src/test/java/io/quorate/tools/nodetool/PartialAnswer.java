package io.quorate.tools.nodetool;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.admin.api.Json;
import io.quorate.environment.Endpoint;
import io.quorate.raft.PeerId;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads an answer of which a test gives only the fields that matter to it. */
public final class PartialAnswer {
  private static final Map<Type, Object> DEFAULTS =
      Map.of(
          String.class,
          "",
          int.class,
          0,
          long.class,
          0,
          double.class,
          0,
          boolean.class,
          false,
          UUID.class,
          new UUID(0, 0).toString(),
          Endpoint.class,
          "host:1",
          PeerId.class,
          "host:1",
          List.class,
          List.of());

  private PartialAnswer() {}

  public static <T> T of(Class<T> type, String json) throws IOException {
    return Json.convert(complete(JSON.std.anyFrom(json), type), type);
  }

  private static Object complete(Object value, Type type) {
    if (value instanceof List<?> list) {
      Type element =
          type instanceof ParameterizedType generic
              ? generic.getActualTypeArguments()[0]
              : ((Class<?>) type).componentType();
      return list.stream().map(each -> complete(each, element)).toList();
    }
    if (!(value instanceof Map<?, ?> given && type instanceof Class<?> record)) {
      return value;
    }
    Map<Object, Object> fields = new HashMap<>(given);
    for (RecordComponent component : record.getRecordComponents()) {
      boolean isRequired = !component.getAnnotatedType().isAnnotationPresent(Nullable.class);
      String name = component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
      if (component.isAnnotationPresent(Json.Inline.class)) {
        if (isRequired) {
          fields.putAll((Map<?, ?>) complete(fields, component.getType()));
        }
      } else if (isRequired || fields.get(name) != null) {
        Object field =
            fields.getOrDefault(name, DEFAULTS.getOrDefault(component.getType(), Map.of()));
        fields.put(name, complete(field, component.getGenericType()));
      }
    }
    return fields;
  }
}
