package io.quorate.tools.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a script loses statements, names a wrong line, or fills the memory. */
class ScriptTest {
  private static List<String> statements(Script script) throws IOException {
    List<String> found = new ArrayList<>();
    for (Script.Part part = script.next(); part != null; part = script.next()) {
      String plain = StatementSplitter.withoutComments(part.text()).strip();
      if (!plain.isEmpty()) {
        found.add((part.line() + Script.lineEnds(part.text())) + ": " + plain);
      }
    }
    return found;
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void eachKindOfLineEndGivesTheSameStatements(String end) throws IOException {
    String text = "-- note\nUSE shop\nSELECT 'a;b'; // c\n\nSELECT 2;\n".replace("\n", end);
    for (byte[] bytes : List.of(text.getBytes(ISO_8859_1), text.getBytes(UTF_16))) {
      assertThat(statements(Script.of(new ByteArrayInputStream(bytes), "test")))
          .containsExactly("2: USE shop", "3: SELECT 'a;b'", "5: SELECT 2");
    }
  }

  /** The texts have each length, so that each token meets the end of a chunk. */
  @Test
  void aLongScriptIsSplitAsAWhole() throws IOException {
    StringBuilder text = new StringBuilder();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 30_000; i++) {
      String statement = "SELECT $$;$$, '😀" + ";".repeat(i % 7 + (i == 9 ? 200_000 : 0)) + "'";
      text.append("/*;*/").append(statement).append("; --;\r\n");
      expected.add((i + 1) + ": " + statement);
    }
    assertThat(statements(new Script(new StringReader(text.toString()), "test")))
        .isEqualTo(expected);
  }

  @Test
  void theFirstStatementNeedsNoEndOfTheScript() throws IOException {
    Reader endless =
        new Reader() {
          @Override
          public int read(char[] target, int offset, int length) {
            "SELECT 1;".getChars(0, 9, target, offset);
            return 9;
          }

          @Override
          public void close() {}
        };
    assertThat(new Script(endless, "test").next().text()).isEqualTo("SELECT 1");
  }

  @Test
  void theRowsOfACopyEndAtTheirMark() throws IOException {
    String text = "COPY t FROM STDIN;\r\n1,\\.\r\n\\.x\r\n\\.\r\nSELECT 1;";
    assertThat(new Script(new StringReader(text), "test").survey())
        .isEqualTo(new Script.Survey(5, 4));
    Script script = new Script(new StringReader(text), "test");
    script.next();
    script.skipLine();
    try (Reader rows = script.rows()) {
      assertThat(rows.readAllAsString()).isEqualTo("1,\\.\r\n\\.x\r\n");
    }
    assertThat(statements(script)).containsExactly("5: SELECT 1");
  }

  @Test
  void aWrongEncodingIsFoundWithItsLine() {
    byte[] bytes = "SELECT 1;\rSELECT 'café';".getBytes(ISO_8859_1);
    assertThatThrownBy(() -> Script.of(new ByteArrayInputStream(bytes), "a.cql").survey())
        .hasMessageStartingWith("a.cql, line 2: the text is not encoded in UTF-8");
  }
}
