package io.quorate.tools.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.ValueFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, {@code COPY FROM} refuses collections, or changes them. */
class CollectionParserTest {
  private static String parsed(String type, String text) {
    CqlType parsed = TypeParser.parse(type, TypeParser.UserTypes.NONE);
    CsvValues values = new CsvValues(CopyCommand.parse("COPY ks.t FROM STDIN", null), note -> {});
    return ValueFormat.toCql(parsed, values.parse(parsed, text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "list<int>           | [3, 1, 2]",
        "list<text>          | ['a, b', 'it''s', '']",
        "set<text>           | {'[', ']'}",
        "map<text, boolean>  | {'a: b': true, 'c': false}",
        "map<timestamp, int> | {'2026-12-01 10:00:00.000Z': 1}",
        "tuple<int, text>    | (1, null)",
        "vector<float, 2>    | [1.5, NaN]",
        "list<frozen<map<int, frozen<set<blob>>>>> | [{1: {0xcafe}, 2: {}}]"
      })
  void literalsAreReadBack(String type, String literal) {
    assertThat(parsed(type, literal)).isEqualTo(literal);
  }

  @Test
  void aFieldWithTheTextOfNullIsNull() {
    CqlType type = TypeParser.parse("tuple<text, text, int>", TypeParser.UserTypes.NONE);
    CsvValues values =
        new CsvValues(CopyCommand.parse("COPY k.t FROM STDIN WITH NULL = 'N/A'", null), _ -> {});
    assertThat(ValueFormat.toCql(type, values.parse(type, "(N/A, 'N/A', N/A)")))
        .isEqualTo("(null, 'N/A', null)");
  }

  @Test
  void aZoneIsReadIfItsNameFitsTheDay() {
    assertThat(parsed("list<timestamp>", "[2026-07-01 10:00 CEST, 2026-12-01 10:00 UTC]"))
        .isEqualTo("['2026-07-01 08:00:00.000Z', '2026-12-01 10:00:00.000Z']");
    assertThat(parsed("list<text>", "[\"\\ud83d\\ude00\"]")).isEqualTo("['😀']");
  }

  /** PostgreSQL quotes an element only for the blanks of ASCII. */
  @Test
  void otherBlanksBelongToTheText() {
    assertThat(parsed("list<text>", "{\u3000a\u2003, \037b }"))
        .isEqualTo("['\u3000a\u2003', '\037b']");
  }

  @Test
  void quotesAndSpacesCanBeOmitted() {
    assertThat(parsed("set<text>", "{b,a b}")).isEqualTo("{'a b', 'b'}");
    assertThat(parsed("map<uuid, text>", "{123e4567-e89b-12d3-a456-426614174000:x}"))
        .isEqualTo("{123e4567-e89b-12d3-a456-426614174000: 'x'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "list<int>         | [1, x]     | Unable to make int from 'x'",
        "list<int>         | [1         | Expected ']' at character 3 of '[1'",
        "list<int>         | [1] 2      | Expected the end at character 5 of '[1] 2'",
        "list<int>         | [null]     | null is not supported inside collections",
        "list<text>        | ['a        | Expected a closing quote at character 2 of '['a'",
        "tuple<int>        | (1, 2)     | Expected ')' at character 4 of '(1, 2)'",
        "list<text>        | [a,]       | null is not supported inside collections",
        "vector<int, 2>    | [1]        | A vector<int, 2> cannot be made of 1 elements",
        "float             | 1e39       | 1e39 is out of the range of float",
        "double            | 1e-400     | 1e-400 is out of the range of double",
        "double            | 3d         | Unable to make double from '3d'",
        "date              | 20261201   | '20261201' is not a date such as 2026-12-01",
        "date              | 18991230   | '18991230' is not a date such as 2026-12-01",
        "list<text>        | [\"\\ud800\"] | a string contains an unpaired surrogate",
        "timestamp         | 26-12-01   | the year of '26-12-01' needs four digits",
        "timestamp | 2026-12-01 10:00 IST | the zone IST is ambiguous: write an offset such as +01:00",
        "timestamp | 2026-07-01 10:00 EST | the zone EST is ambiguous: write an offset such as +01:00",
        "timestamp         | 2026-02-30 | there is no day 2026-02-30"
      })
  void errorsNameThePlace(String type, String text, String message) {
    assertThatThrownBy(() -> parsed(type, text))
        .isInstanceOf(InvalidValueException.class)
        .hasMessageStartingWith(message);
  }
}
