package io.quorate.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips the tests of this module on a machine that has no {@link Subnet}, such as a Mac. */
public final class LoopbackCondition implements ExecutionCondition {
  private static final ConditionEvaluationResult RESULT = probe();

  private static ConditionEvaluationResult probe() {
    try (ServerSocket _ = new ServerSocket(0, 1, InetAddress.ofLiteral("127.10.10.1"))) {
      return ConditionEvaluationResult.enabled("all addresses that begin with 127 are local");
    } catch (IOException e) {
      return ConditionEvaluationResult.disabled("needs more loopback addresses than 127.0.0.1");
    }
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return RESULT;
  }
}
