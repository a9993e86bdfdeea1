package io.quorate.tools.copy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.quorate.protocol.types.InvalidValueException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON object from each line. A value becomes the text that it would have in CSV, where
 * collections can be JSON too. Used by one thread.
 */
final class JsonLinesReader implements RecordReader {
  /** {@link TextInput} limits the length of a line. Python writes NaN without quotes. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  private static final String ONE_ROW_A_LINE =
      "write one object in each line, as with jq -c, or orient='records' and lines=True in pandas";

  private final TextInput in;
  private final ColumnNames names;
  private final List<String> columns;
  private final List<Integer> positions;
  private final List<String> textKeys;

  JsonLinesReader(TextInput in, List<CopyColumn> columns) {
    this.in = in;
    this.columns = columns.stream().map(CopyColumn::name).toList();
    this.names = new ColumnNames(this.columns);
    this.textKeys = columns.stream().filter(CopyColumn::isTextKey).map(CopyColumn::name).toList();
    this.positions = IntStream.range(0, columns.size()).boxed().toList();
  }

  @Override
  public @Nullable CsvRecord read() throws IOException {
    while (in.beginRow(true)) {
      long line = in.line();
      while (in.line() == line && in.peek() >= 0) {
        in.next();
      }
      String text = in.row().toString();
      if (!text.isBlank()) {
        return parse(text, line);
      }
    }
    return null;
  }

  private CsvRecord parse(String text, long line) throws IOException {
    List<@Nullable String> values = Arrays.asList(new String[columns.size()]);
    Set<Integer> absent = new HashSet<>(positions);
    String problem = null;
    String doubt = in.wrongEncoding(text);
    String start = text.strip();
    if (doubt == null && (start.startsWith("[") || start.equals("{"))) {
      doubt = "line " + line + " is no JSON object: " + ONE_ROW_A_LINE;
    }
    try (JsonParser json = JSON.createParser(text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new InvalidValueException("line " + line + " is no JSON object");
      }
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        String name = names.find(key);
        if (name == null) {
          throw new InvalidValueException("there is no column " + ColumnNames.toSkip(key));
        } else if (!absent.remove(columns.indexOf(name))) {
          throw new InvalidValueException("the column " + name + " has two values");
        }
        values.set(columns.indexOf(name), nextValue(json, text));
        if (json.currentToken().isStructEnd() && textKeys.contains(name) && doubt == null) {
          doubt =
              "line %d has several values for the key %s: %s".formatted(line, name, ONE_ROW_A_LINE);
        }
      }
      if (json.nextToken() != null) {
        throw new InvalidValueException("line " + line + " has more than one JSON object");
      }
    } catch (JsonProcessingException e) {
      problem = "line " + line + " is not valid JSON: " + e.getOriginalMessage();
    } catch (InvalidValueException e) {
      problem = e.getMessage();
    }
    return new CsvRecord(values, absent, text, problem, doubt);
  }

  private static @Nullable String nextValue(JsonParser json, String line) throws IOException {
    JsonToken first = json.nextToken();
    if (!first.isStructStart()) {
      return first == JsonToken.VALUE_NULL ? null : json.getText();
    }
    int begin = (int) json.currentTokenLocation().getCharOffset();
    return line.substring(begin, (int) json.skipChildren().currentLocation().getCharOffset());
  }
}
