package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cql.parser.CqlText;
import io.quorate.tools.copy.CopyCommand;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If this breaks, {@code HELP} shows a statement that does not work. */
class HelpTextTest {
  static List<String> topics() {
    return HelpText.topics();
  }

  @ParameterizedTest
  @MethodSource("topics")
  void theExampleIsCorrect(String topic) {
    String text = HelpText.of(topic);
    String example = text.substring(text.indexOf("Example:\n") + "Example:\n".length());
    StatementSplitter.Split split = StatementSplitter.split(example);
    assertThat(split.isComplete()).isTrue();
    for (String statement : split.statements()) {
      String first = StatementSplitter.firstWord(statement);
      if (first.equals("COPY")) {
        CopyCommand.parse(statement, null);
      } else if (first.equals("DESCRIBE") || !StatementSplitter.COMMANDS.contains(first)) {
        CqlText.parse(statement);
      }
    }
  }

  @Test
  void allTextFitsTheTerminal() {
    assertThat(HelpText.of("").lines()).allMatch(line -> line.length() <= 80);
    assertThat(HelpText.topics().stream().flatMap(topic -> HelpText.of(topic).lines()))
        .allMatch(line -> line.length() <= 80);
  }

  @Test
  void aPartOfANameIsEnough() {
    assertThat(HelpText.of("batch")).isEqualTo(HelpText.of("BEGIN  BATCH"));
    assertThat(HelpText.of("drop"))
        .isEqualTo(
            "HELP DROP KEYSPACE\nHELP DROP TABLE\nHELP DROP INDEX\nHELP DROP MATERIALIZED VIEW\n"
                + "HELP DROP TYPE\nHELP DROP ROLE\n");
    assertThatThrownBy(() -> HelpText.of("x")).hasMessageStartingWith("there is no help for X");
  }
}
