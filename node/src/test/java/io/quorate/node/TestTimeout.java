package io.quorate.node;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The time limit of tests against hangs. Other work on the machine may stop a node for seconds. */
public final class TestTimeout {
  /** The limit for events that must happen. Only a test that fails waits for so long. */
  public static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("quorate.timeout.seconds", 300));

  public static final int MILLIS = Math.toIntExact(LIMIT.toMillis());

  private TestTimeout() {}

  /** Waits for a condition. It is checked at once, and then less and less often. */
  public static ConditionFactory await() {
    return Awaitility.await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval((count, _) -> Duration.ofMillis(Math.min(10L * count, 500)));
  }
}
