package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.protocol.ErrorDetails;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the error of a conditional update depends on the node that the client asks. */
class SerialCodecTest {
  @Test
  void theFailureOfAFunctionArrivesWithItsSignature() {
    RequestFailure failure =
        RequestFailure.ofFunction(
            "/ by zero",
            new ErrorDetails.FunctionFailure("system", "_divide", List.of("int", "bigint")));
    assertArrives(failure);
  }

  @Test
  void aReasonDoesNotDependOnTheText() {
    for (ErrorDetails.Reason reason : ErrorDetails.Reason.values()) {
      assertArrives(RequestFailure.invalid("other words").because(reason));
      assertArrives(RequestFailure.overloaded("other words").because(reason));
    }
    assertArrives(RequestFailure.overloaded(RequestFailure.noMemory().message()));
  }

  private static void assertArrives(RequestFailure failure) {
    ByteBuf message = Unpooled.buffer();
    SerialCodec.writeFailure(message, failure);
    List<Object> told = new ArrayList<>();
    SerialCodec.readReply(message).tell(Callback.of(told::add, told::add), told::add);
    assertThat(told).containsExactly(failure);
  }
}
