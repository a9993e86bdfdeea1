package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** If this breaks, a command that a user copies from the output of {@code up} fails. */
class UpCommandTest {
  @Test
  void theNextCommandsQuoteADirectoryWithASpace() {
    assertThat(UpCommand.next(Path.of("my cluster")))
        .contains("shell --dir 'my cluster'")
        .contains("nodetool --dir 'my cluster' status")
        .contains("down --dir 'my cluster'");
    assertThat(UpCommand.next(Path.of("anna's"))).contains("shell --dir 'anna'\\''s'");
  }

  @Test
  void aPlainDirectoryHasNoQuotesAndTheDefaultIsLeftOut() {
    assertThat(UpCommand.next(Path.of("clusters/a-1"))).contains("shell --dir clusters/a-1");
    assertThat(UpCommand.next(Contact.DEFAULT_DIRECTORY)).doesNotContain("--dir");
  }
}
