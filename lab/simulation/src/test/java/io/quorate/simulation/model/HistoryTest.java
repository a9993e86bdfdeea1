package io.quorate.simulation.model;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** If this breaks, the simulator accepts reads that go back in time. */
class HistoryTest {
  /** Checks a write of 1, a read of 1, and a read of 0. */
  private static List<String> anomalies(Outcome ofWrite, boolean hasCrash) {
    History history = new History();
    history.add(new Operation(0, Kind.WRITE, 0, 1, QUORUM, "a", 0, 25, ofWrite));
    history.add(new Operation(1, Kind.READ, 0, 1, QUORUM, "a", 10, 20, Outcome.OK));
    history.add(new Operation(1, Kind.READ, 0, 0, QUORUM, "a", 30, 40, Outcome.OK));
    return history.anomalies(Set.of(QUORUM), (_, _) -> hasCrash).stream()
        .map(anomaly -> anomaly.substring(0, anomaly.indexOf(':')))
        .toList();
  }

  @Test
  void onlyACrashMayTakeBackAValueThatWasRead() {
    assertThat(anomalies(Outcome.UNKNOWN, false)).containsExactly("a read returned an older value");
    assertThat(anomalies(Outcome.UNKNOWN, true)).isEmpty();
  }

  @Test
  void noCrashMayTakeBackAnAcknowledgedWrite() {
    assertThat(anomalies(Outcome.OK, true)).containsExactly("stale read");
  }
}
