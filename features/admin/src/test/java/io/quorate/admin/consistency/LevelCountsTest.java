package io.quorate.admin.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.clients.ClientIdentity;
import io.quorate.node.clients.RequestObserver.Answered;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import java.lang.reflect.Proxy;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the only client of a table seems to send only a part of its requests. */
class LevelCountsTest {
  private static final ClientIdentity CLIENT = new ClientIdentity("shop", "", "10.0.0.1");

  /** The counters ask only for the client and the time. */
  private static final Answered REQUEST =
      (Answered)
          Proxy.newProxyInstance(
              Answered.class.getClassLoader(),
              new Class<?>[] {Answered.class},
              (_, method, _) -> method.getName().equals("client") ? CLIENT : 0L);

  @ParameterizedTest
  @ValueSource(ints = {1, 16, 17, 32, 47})
  void theOnlyClientHasAllRequests(int requests) {
    LevelCounts counts = new LevelCounts();
    for (int i = 0; i < requests; i++) {
      counts.add(REQUEST, new Response.Ready(), 0);
    }
    counts.attributeTo("SELECT");

    LevelInUse level = new LevelInUse(ConsistencyLevel.ONE, null, "a");
    TableUsage usage = new TableUsage(new UUID(0, 1), false, false, level);
    assertThat(counts.totals(usage, true, 0).clients())
        .containsExactly(new LevelTotals.ClientCount(CLIENT, requests));
  }
}
