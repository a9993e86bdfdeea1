package io.quorate.cql.functions;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.quorate.protocol.types.InvalidValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON from a client into maps, lists, strings, booleans, numbers and null. Limits the
 * number of values in all texts that it parses, because a JSON string can contain JSON again. Used
 * for one document.
 */
public final class JsonReader {
  static final int MAX_VALUES = 100_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(100).build())
          .build();

  /** A number with a fraction or an exponent. It keeps all digits, which a double would lose. */
  record Fraction(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  private int values;

  JsonReader() {}

  /** Returns whether a text is one JSON value. It keeps nothing, so their number has no limit. */
  public static boolean isValid(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      if (parser.nextToken() == null) {
        return false;
      }
      parser.skipChildren();
      return parser.nextToken() == null;
    } catch (JsonProcessingException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException("a string cannot fail to be read", e);
    }
  }

  /**
   * Parses one value. Whole numbers are {@code Integer}, {@code Long} or {@code BigInteger}, the
   * smallest that fits.
   *
   * @param problem the first words of an error
   * @throws InvalidValueException if the text is not JSON, or exceeds a limit
   */
  @Nullable Object parse(String text, String problem) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new InvalidValueException(problem + ": it is empty");
      }
      Object value = value(parser);
      if (parser.nextToken() != null) {
        throw new InvalidValueException(problem + ": it has a second value");
      }
      return value;
    } catch (JsonProcessingException e) {
      // The parser's own message names Java classes.
      throw new InvalidValueException(
          problem
              + (e.getLocation() == null
                  ? ": a value is too long, or nested too deeply"
                  : ": error at line %d, column %d"
                      .formatted(e.getLocation().getLineNr(), e.getLocation().getColumnNr())),
          e);
    } catch (IOException e) {
      throw new UncheckedIOException("a string cannot fail to be read", e);
    }
  }

  private @Nullable Object value(JsonParser parser) throws IOException {
    if (++values > MAX_VALUES) {
      throw new InvalidValueException("JSON must not have more than " + MAX_VALUES + " values");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
          parser.nextToken();
          members.put(name, value(parser));
        }
        yield members;
      }
      case START_ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(value(parser));
        }
        yield elements;
      }
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> parser.getNumberValue();
      case VALUE_NUMBER_FLOAT -> new Fraction(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> null;
    };
  }
}
