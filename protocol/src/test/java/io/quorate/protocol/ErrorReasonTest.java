package io.quorate.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ErrorDetails.Reason;
import io.quorate.protocol.types.ByteSink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, a new wording of an error changes what the driver does after it. */
class ErrorReasonTest {
  @ParameterizedTest
  @EnumSource
  void aReasonDoesNotDependOnTheText(Reason reason) {
    assertThat(arrived(new Response.Failure(ErrorCode.INVALID, "other words", reason)))
        .isEqualTo(reason);
  }

  @Test
  void unknownBytesAtTheEndAreIgnored() {
    for (int[] end : new int[][] {{7}, {0, 1, 'X'}, {9, 9, 255}}) {
      assertThat(arrived(new Response.Failure(ErrorCode.INVALID, ""), end))
          .isEqualTo(new ErrorDetails.None());
    }
  }

  private static ErrorDetails arrived(Response.Failure failure, int... end) {
    ByteSink out = new ByteSink(64);
    ErrorCodec.encode(failure, ProtocolVersion.V4, out);
    for (int each : end) {
      out.writeByte(each);
    }
    return ErrorCodec.decode(new MessageReader(out.toByteArray()), ProtocolVersion.V4).details();
  }
}
