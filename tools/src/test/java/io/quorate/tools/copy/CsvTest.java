package io.quorate.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.copy.CsvFormat.Dialect;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, {@code COPY} changes values, or misreads the files of other programs. */
class CsvTest {
  private static final CsvFormat DEFAULT = new CsvFormat(Dialect.ESCAPED, ',', '"', '\\', "");
  private static final CsvFormat DOUBLED = new CsvFormat(Dialect.CSV, ';', '"', '"', "NULL");
  private static final CsvFormat TEXT = new CsvFormat(Dialect.TEXT, ',', '"', '\\', "NULL");

  private static List<List<@Nullable String>> read(String text, CsvFormat format)
      throws IOException {
    List<List<@Nullable String>> records = new ArrayList<>();
    CsvReader reader = reader(text, format, !format.dialect().isOfCqlsh());
    for (CsvRecord record = reader.read(); record != null; record = reader.read()) {
      assertThat(record.problem()).isNull();
      records.add(record.values());
    }
    return records;
  }

  private static CsvReader reader(String text, CsvFormat format, boolean isNamed)
      throws IOException {
    return new CsvReader(
        new TextInput(new StringReader(text), StandardCharsets.UTF_8), format, isNamed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "",
        "NULL",
        " a ",
        "a,b;c",
        "say \"hi\"",
        "\"",
        "\\",
        "C:\\dir\\",
        "\\\"",
        "two\nlines",
        "\\N",
        "\\.",
        "\\n",
        "\uFEFF",
        "\\\\server",
        "two\r\nlines",
        "ä日😀",
        "{'a': 'b,\"c\"'}"
      })
  void everyValueIsReadBack(String value) throws IOException {
    for (CsvFormat format : List.of(DEFAULT, DOUBLED, TEXT)) {
      List<@Nullable String> row = Arrays.asList(value, null, value);
      String file = format.line(row) + "\n" + format.line(row) + "\r\n";
      assertThat(read(file, format)).as(file).containsExactly(row, row);
    }
    CsvRecord unnamed = reader(DEFAULT.line(List.of(value, "b")), DEFAULT, false).read();
    assertThat(unnamed.values()).containsExactly(value, "b");
  }

  /** MySQL, Hive and others write this text for null. It is no escape. */
  @Test
  void theTextOfNullMayHaveABackslash() throws IOException {
    CsvFormat format = new CsvFormat(Dialect.ESCAPED, ',', '"', '\\', "\\N");
    List<@Nullable String> row = Arrays.asList("C:\\new", null, "\\N", null);
    String file = format.line(row) + "\n";
    assertThat(read(file, format)).containsExactly(row);
    assertThat(reader("a,\\N\n", format, false).read().doubt()).isNull();
    // cqlsh escapes the backslash of null twice.
    assertThat(read("a,\\\\\\\\N\r\n", format.as(Dialect.CQLSH)))
        .containsExactly(Arrays.asList("a", null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b", "\"", "a\nb"})
  void aTextOfNullThatCannotBeReadBackIsRefused(String text) {
    assertThatThrownBy(() -> CopyCommand.parse("COPY k.t TO 'f' WITH NULL = '" + text + "'", null))
        .hasMessageContaining("NULL must not contain");
  }

  @Test
  void linesHaveTheFormOfCqlsh() {
    assertThat(DEFAULT.line(Arrays.asList("a", "say \"hi\"", null, "", "1,5")))
        .isEqualTo("a,\"say \\\"hi\\\"\",,\"\",\"1,5\"");
    assertThat(DOUBLED.line(Arrays.asList("say \"hi\"", null, "NULL", "")))
        .isEqualTo("\"say \"\"hi\"\"\";NULL;\"NULL\";");
  }

  /** The values are those of Python's module csv, with the settings of cqlsh. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      quoteCharacter = '`',
      value = {
        "1,\"pipe of 3\"\",\"steel\" -> 1|pipe of 3\"|steel",
        "2,nuts\\,bolts,brass -> 2|nuts,bolts|brass",
        "3,\"a\"\"b\",c -> 3|a\"b\"|c",
        "4,\"a\"b\"c,d\",e -> 4|ab\"c|d\"|e",
        "5,a\\zb,\"c\\d\" -> 5|azb|cd",
        "6,\"a\"\\,b,c -> 6|a,b|c",
        "7,C:\\\\dir -> 7|C:\\dir"
      })
  void theFormatOfCqlshTakesEachLineThatCqlshLoads(String line, String values) throws IOException {
    CsvRecord record = reader(line, DEFAULT.as(Dialect.CQLSH), true).read();
    assertThat(record.problem()).isNull();
    assertThat(String.join("|", record.values())).isEqualTo(values);
  }

  /** Spreadsheets double quotes, and write a byte order mark. */
  @Test
  void filesOfOtherProgramsAreRead() throws IOException {
    String file = "\uFEFFa,\"say \"\"hi\"\"\"\r\n\r\nC:\\temp,5\" pipe";
    assertThat(read(file, DEFAULT.as(Dialect.CSV)))
        .containsExactly(List.of("a", "say \"hi\""), List.of("C:\\temp", "5\" pipe"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1,\\\\server",
        "1,\"a,\\\",b\"",
        "1,\"a,\\\\b\"",
        "1,\"C:\\new\"",
        "1,\\N",
        "1\t2"
      })
  void aRowThatDialectsReadDifferentlyNeedsAFormat(String row) throws IOException {
    assertThat(reader(row, DEFAULT, false).read().doubt()).contains("line 1", "name the FORMAT");
    assertThat(reader(row, DEFAULT, true).read().doubt()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1,\"say \\\"hi\\\"\"", "1,\"say \"\"hi\"\"\""})
  void quotesWithOneMeaningNeedNoFormat(String row) throws IOException {
    CsvRecord record = reader(row, DEFAULT, false).read();
    assertThat(record.doubt()).isNull();
    assertThat(record.values()).containsExactly("1", "say \"hi\"");
  }

  @Test
  void anOpenQuoteIsReportedWithItsLine() {
    assertThatThrownBy(() -> read("a\nb,\"c\nd\n", DEFAULT))
        .isInstanceOf(CommandFailed.class)
        .hasMessage("the value that begins on line 2 has no closing quote");
  }

  @Test
  void onlyTheBeginOfAFileHasAByteOrderMark() throws IOException {
    assertThat(read("\uFEFFa\n\uFEFFb\n", DEFAULT))
        .containsExactly(List.of("a"), List.of("\uFEFFb"));
  }

  /** A blob of 16 MiB fills a request with the default settings of a node. */
  @Test
  @Tag("soak")
  void theLargestBlobIsRead() throws IOException {
    String blob = "0x" + "ab".repeat(16 << 20);
    assertThat(read(blob, DEFAULT).getFirst().getFirst()).hasSameSizeAs(blob);
  }
}
