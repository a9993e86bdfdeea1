package io.quorate.tools.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.fuzz.Inputs;
import io.quorate.fuzz.Refused;
import io.quorate.fuzz.ValueFuzzing;
import io.quorate.protocol.types.CqlType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** A file of {@code COPY FROM}. An input has a dialect, the type of all values, and the lines. */
public final class CsvFuzzing {
  private static final CopyCommand COMMAND = CopyCommand.parse("COPY k.t FROM STDIN", null);
  private static final CsvValues VALUES = new CsvValues(COMMAND, _ -> {});
  private static final List<CsvFormat> FORMATS =
      Stream.of(CsvFormat.Dialect.values()).map(COMMAND.csv()::as).toList();

  private CsvFuzzing() {}

  public static List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (CsvFormat format : FORMATS) {
      for (byte[] line :
          ValueFuzzing.textSeeds(
              (type, value) -> format.line(Arrays.asList(VALUES.format(type, value), null)))) {
        seeds.add(Inputs.of(FORMATS.indexOf(format), line));
      }
    }
    return seeds;
  }

  public static void parse(byte[] input) throws IOException {
    CqlType type = ValueFuzzing.typeOf(Inputs.after(input, 1));
    InputStream lines = new ByteArrayInputStream(Inputs.after(input, 2));
    TextInput text = new TextInput(TextInput.decode(lines, UTF_8), UTF_8);
    CsvReader reader = new CsvReader(text, Inputs.choice(input, FORMATS), /* isNamed= */ false);
    for (CsvRecord record = reader.read(); record != null; record = reader.read()) {
      if (record.problem() != null || text.wrongEncoding(record.text()) != null) {
        throw new Refused(record.text());
      }
      record.values().forEach(value -> VALUES.parse(type, value));
    }
  }
}
