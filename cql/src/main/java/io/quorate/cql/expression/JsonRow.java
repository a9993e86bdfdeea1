package io.quorate.cql.expression;

import io.quorate.cql.functions.JsonDecoder;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.InvalidValueException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The row of an {@code INSERT JSON}. Immutable.
 *
 * @param text the JSON object, with a member for each column
 * @param keepsOmitted whether omitted columns keep their values ({@code DEFAULT UNSET}). Otherwise
 *     they are deleted
 */
public record JsonRow(TableMetadata table, Expression text, boolean keepsOmitted)
    implements ExecutionContext.EncodedRow {
  private static final int STEPS_PER_BYTE = 4;

  @Override
  public Map<String, byte @Nullable []> decode(ExecutionContext context) {
    JsonDecoder decoder = new JsonDecoder(context);
    Map<String, byte @Nullable []> values = new HashMap<>();
    byte[] json = text.bytes(context);
    context.work().expects(json == null ? 0 : (long) STEPS_PER_BYTE * json.length);
    for (Map.Entry<?, ?> member : members(decoder, json).entrySet()) {
      String name = JsonDecoder.name((String) member.getKey());
      ColumnMetadata column = table.column(name);
      if (column == null) {
        throw RequestException.invalid(
            "JSON values map contains unrecognized column: " + JsonDecoder.shown(name));
      }
      try {
        values.put(name, decoder.decode(column.type(), member.getValue()));
      } catch (InvalidValueException e) {
        throw RequestException.invalid(
            "Error decoding JSON value for " + name + ": " + e.getMessage());
      }
    }
    return values;
  }

  private static Map<?, ?> members(JsonDecoder decoder, byte @Nullable [] text) {
    try {
      Map<?, ?> json =
          text == null ? null : decoder.parseRow(new String(text, StandardCharsets.UTF_8));
      if (json == null) {
        throw RequestException.invalid("Got null for INSERT JSON values");
      }
      return json;
    } catch (InvalidValueException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
