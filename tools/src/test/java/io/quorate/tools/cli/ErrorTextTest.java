package io.quorate.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the shell hides the advice of an error, or its numbers. */
class ErrorTextTest {
  @Test
  void eachWordingKeepsItsAdviceAndItsNumbers() {
    var details = new ErrorDetails.Unavailable(ConsistencyLevel.QUORUM, 2, 1);
    for (String message : List.of("Cannot achieve consistency level QUORUM: add nodes", "other")) {
      assertThat(ErrorText.of(ErrorCode.UNAVAILABLE, message, details))
          .isEqualTo("unavailable: " + message + " (QUORUM: 2 required, 1 alive)");
    }
  }
}
