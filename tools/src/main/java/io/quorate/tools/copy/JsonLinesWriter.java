package io.quorate.tools.copy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.client.Row;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Parts;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes each row as a JSON object in a line of its own. Unlike {@code SELECT JSON}, it keeps each
 * value: one that JSON lacks, such as NaN, is a string with its text in CSV.
 */
final class JsonLinesWriter implements RecordWriter {
  private final JsonGenerator json;
  private final CsvValues texts;

  JsonLinesWriter(Writer out, CsvValues texts) throws IOException {
    this.json = new JsonFactory().createGenerator(out).setRootValueSeparator(null);
    this.texts = texts;
  }

  /** Each row has the names. */
  @Override
  public void header(List<String> names) {}

  @Override
  public void row(Row row) throws IOException {
    json.writeStartObject();
    for (int column = 0; column < row.columns().size(); column++) {
      json.writeFieldName(row.columns().get(column).name());
      write(row.columns().get(column).type(), row.bytes(column));
    }
    json.writeEndObject();
    json.writeRaw('\n');
  }

  private void write(CqlType type, byte @Nullable [] value) throws IOException {
    if (value == null) {
      json.writeNull();
      return;
    }
    if (type instanceof Scalar) {
      String text = texts.format(type, value);
      switch (JavaValues.decode(type, value)) {
        case Boolean isTrue -> json.writeBoolean(isTrue);
        case Number number when Double.isFinite(number.doubleValue()) -> json.writeNumber(text);
        case null, default -> json.writeString(text);
      }
      return;
    }
    List<byte @Nullable []> parts = Parts.split(type, value);
    if (type instanceof MapType map) {
      json.writeStartObject();
      for (int i = 0; i < parts.size(); i += 2) {
        json.writeFieldName(texts.format(map.key(), parts.get(i)));
        write(map.value(), parts.get(i + 1));
      }
      json.writeEndObject();
    } else if (type instanceof UserType user) {
      json.writeStartObject();
      for (int i = 0; i < parts.size(); i++) {
        json.writeFieldName(user.fieldNames().get(i));
        write(user.fieldTypes().get(i), parts.get(i));
      }
      json.writeEndObject();
    } else {
      json.writeStartArray();
      for (int i = 0; i < parts.size(); i++) {
        write(type.parts().get(i % type.parts().size()), parts.get(i));
      }
      json.writeEndArray();
    }
  }

  @Override
  public void finish() throws IOException {
    json.flush();
  }
}
