package io.quorate.system;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the JSON that a command prints by name, as the script of a user does. */
public record JsonValue(@Nullable Object value) {

  /** Parses JSON text. */
  public static JsonValue parse(String text) throws IOException {
    return new JsonValue(JSON.std.anyFrom(text));
  }

  /** Returns a field of an object; a JSON null when it is missing. */
  public JsonValue at(String name) {
    return new JsonValue(value instanceof Map<?, ?> map ? map.get(name) : null);
  }

  /** The elements of an array. */
  public List<JsonValue> elements() {
    List<JsonValue> elements = new ArrayList<>();
    if (value instanceof List<?> list) {
      list.forEach(element -> elements.add(new JsonValue(element)));
    }
    return elements;
  }

  /** Returns the fields of an object in document order. */
  public Map<String, JsonValue> fields() {
    Map<String, JsonValue> fields = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((name, field) -> fields.put(String.valueOf(name), new JsonValue(field)));
    }
    return fields;
  }

  public boolean isNull() {
    return value == null;
  }

  public boolean isArray() {
    return value instanceof List;
  }

  /** Returns a scalar as text; empty for null. */
  public String text() {
    return value == null ? "" : value.toString();
  }

  public String text(String name) {
    return at(name).text();
  }

  public long number(String name) {
    return required(name, Number.class).longValue();
  }

  public double real(String name) {
    return required(name, Number.class).doubleValue();
  }

  public boolean bool(String name) {
    return required(name, Boolean.class);
  }

  private <T> T required(String name, Class<T> type) {
    return type.cast(Objects.requireNonNull(at(name).value, name + " is missing"));
  }
}
