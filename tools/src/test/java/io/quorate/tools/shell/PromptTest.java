package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.cli.Colour;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, the prompt changes what a person types, or ignores the person's settings. */
class PromptTest {
  @Test
  void onlyATerminalWithoutNoColorGetsColours() {
    assertThat(Colour.areWanted("xterm", Map.of("NO_COLOR", ""))).isTrue();
    assertThat(Colour.areWanted("xterm", Map.of("NO_COLOR", "1"))).isFalse();
    assertThat(Colour.areWanted("dumb", Map.of())).isFalse();
  }

  @Test
  void keywordsAndStringsAreColoured() {
    String typed = "select v1 FROM \"set\" -- from\nWHERE k = 'in 😀";
    assertThat(InputColours.of(typed)).hasToString(typed);
    assertThat(InputColours.of(typed).toAnsi())
        .contains("\u001b[1mselect", " v1 ", " \"set\" ", "\u001b[2m-- from", "\u001b[32m'in 😀");
  }

  @Test
  void theEditorChangesTheText() {
    assertThat(ExternalEditor.command(Map.of("VISUAL", "", "EDITOR", "nano"))).isEqualTo("nano");
    assertThat(ExternalEditor.edit("echo 'FROM t;' >>", "SELECT *")).isEqualTo("SELECT *\nFROM t;");
    assertThatThrownBy(() -> ExternalEditor.edit("false", "")).hasMessageContaining("code 1");
  }
}
