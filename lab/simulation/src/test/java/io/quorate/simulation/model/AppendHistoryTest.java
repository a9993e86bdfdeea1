package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.model.AppendHistory.ListKey;
import io.quorate.simulation.model.AppendHistory.Request;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, the simulation of transactions overlooks an anomaly, or reports a false one. */
class AppendHistoryTest {
  private static final ListKey X = new ListKey("t", 1, 0);
  private static final ListKey Y = new ListKey("t", 2, 0);
  private static final ListKey ERASABLE = new ListKey("e", 3, 0);

  private final AppendHistory history = new AppendHistory();

  private Request append(ListKey... keys) {
    return history.begin("append", true, List.of(keys));
  }

  private void read(ListKey key, Integer... elements) {
    append().end(Map.of(key, List.of(elements)), false);
  }

  private List<String> anomalies(List<Integer> x, List<Integer> y) {
    return history.anomalies(Map.of(X, x, Y, y)).stream()
        .map(anomaly -> anomaly.split("[:,]")[0])
        .distinct()
        .toList();
  }

  @Test
  void concurrentRequestsMayTakeEffectInAnyOrder() {
    Request first = append(X, Y);
    Request second = append(X, Y);
    append(X, Y);
    read(X, 1);
    first.end(Map.of(X, List.of(1)), true);
    second.end(Map.of(Y, List.of()), true);
    read(Y, 1, 0);
    assertThat(anomalies(List.of(1, 0), List.of(1, 0))).isEmpty();
    assertThat(anomalies(List.of(1, 0, 2), List.of(1, 0, 2))).isEmpty();
  }

  @Test
  void writesInTwoOrdersAreACycle() {
    append(X, Y);
    append(X, Y);
    assertThat(anomalies(List.of(0, 1), List.of(1, 0))).containsExactly("cycle");
  }

  @Test
  void writeSkewIsACycle() {
    Request first = append(X);
    Request second = append(Y);
    first.end(Map.of(Y, List.of()), true);
    second.end(Map.of(X, List.of()), true);
    assertThat(anomalies(List.of(0), List.of(1))).containsExactly("cycle");
  }

  @Test
  void aReadOfHalfATransactionIsACycle() {
    append(X, Y);
    append().end(Map.of(X, List.of(0), Y, List.of()), false);
    assertThat(anomalies(List.of(0), List.of(0))).containsExactly("cycle");
  }

  @Test
  void aReadAtQuorumMayLackOnlyConcurrentElements() {
    Request first = append(X);
    append(X);
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of(1)), false);
    first.end(Map.of(), true);
    assertThat(anomalies(List.of(0, 1), List.of())).isEmpty();
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of(1)), false);
    assertThat(anomalies(List.of(0, 1), List.of())).containsExactly("cycle");
  }

  @Test
  void aStaleReadIsACycle() {
    append(X).end(Map.of(), true);
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of()), false);
    assertThat(anomalies(List.of(0), List.of())).containsExactly("cycle");
  }

  @Test
  void aTimeoutIsFinalOnlyForSerialReads() {
    append(X, Y).timedOut();
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of()), false);
    assertThat(anomalies(List.of(0), List.of(0))).isEmpty();
    read(X);
    assertThat(anomalies(List.of(), List.of())).isEmpty();
    assertThat(anomalies(List.of(0), List.of(0))).containsExactly("cycle");
  }

  @Test
  void anAcknowledgedTransactionIsAppliedCompletelyAndOnce() {
    append(X, Y).end(Map.of(), true);
    assertThat(anomalies(List.of(0), List.of())).containsExactly("half of a transaction");
    assertThat(anomalies(List.of(), List.of())).containsExactly("lost update");
    assertThat(anomalies(List.of(0, 0), List.of(0))).containsExactly("applied twice");
  }

  @Test
  void anAbortedTransactionIsNeverSeen() {
    append(X).end(Map.of(), false);
    assertThat(anomalies(List.of(0), List.of())).containsExactly("wrong answer");
    read(X, 0);
    assertThat(anomalies(List.of(), List.of())).containsExactly("lost version");
  }

  @Test
  void anErasureRemovesExactlyTheEarlierElements() {
    append(ERASABLE).end(Map.of(), true);
    history.beginErasure("TRUNCATE").end(Map.of(), false);
    append(ERASABLE).end(Map.of(), true);
    read(ERASABLE, 1);
    assertThat(anomalies(List.of(), List.of())).isEmpty();
    read(ERASABLE, 0);
    assertThat(anomalies(List.of(), List.of())).containsExactly("erased element", "lost update");
  }

  @Test
  void aTransactionThatWasSeenIsInTheErasableTableToo() {
    append(X, ERASABLE);
    read(ERASABLE);
    read(X, 0);
    assertThat(anomalies(List.of(0), List.of())).isEmpty();
    read(ERASABLE);
    assertThat(anomalies(List.of(0), List.of())).containsExactly("lost update");
  }

  @Test
  void anElementAfterAGapDoesNotVanish() {
    append(X);
    append(X);
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of(1)), false);
    history.begin("quorum read", false, List.of()).end(Map.of(X, List.of()), false);
    assertThat(anomalies(List.of(0, 1), List.of())).containsExactly("lost update");
  }

  @Test
  void aConditionIsFalseOnlyIfItsListMayHaveHadAnotherValue() {
    append(X).end(Map.of(), true);
    append(X);
    Request batch = append(X, Y);
    batch.refute(X, List.of(0));
    batch.end(Map.of(), false);
    assertThat(anomalies(List.of(0, 1), List.of())).isEmpty();
    assertThat(anomalies(List.of(0), List.of())).containsExactly("wrong rejection");
  }

  @Test
  void theHistoryIsExportedForElle() {
    append(X, ERASABLE).end(Map.of(Y, List.of()), true);
    append(Y);
    read(X, 0);
    assertThat(ElleHistory.json(history, key -> !key.equals(ERASABLE)))
        .isEqualTo(
            """
            [{"index":0,"process":0,"type":"invoke","f":"txn","value":[["r",0,null],["append",1,0]]},
            {"index":1,"process":0,"type":"ok","f":"txn","value":[["r",0,[]],["append",1,0]]},
            {"index":2,"process":1,"type":"invoke","f":"txn","value":[["append",0,1]]},
            {"index":3,"process":2,"type":"invoke","f":"txn","value":[["r",1,null]]},
            {"index":4,"process":2,"type":"ok","f":"txn","value":[["r",1,[0]]]},
            {"index":5,"process":1,"type":"info","f":"txn","value":[["append",0,1]]}]
            """);
  }
}
