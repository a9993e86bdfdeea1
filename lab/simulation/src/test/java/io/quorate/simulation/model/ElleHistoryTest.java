package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, other checkers cannot read the history of a run, or find errors in a good one.
 */
class ElleHistoryTest {
  @Test
  void updatesAreTransactionsThatReadAndWrite() {
    List<Operation> first =
        List.of(
            new Operation("a", new Action.Swap(0, 5), 10, 30),
            new Operation("b", new Action.Read(5), 20, 50));
    List<Operation> second =
        List.of(
            new Operation("a", new Action.Swap(3, 6), 40, Linearizability.NEVER),
            new Operation("a", new Action.Read(0), 60, 70));
    assertThat(ElleHistory.json(List.of(first, second)))
        .isEqualTo(
            """
            [{"index":0,"process":0,"type":"invoke","f":"txn","value":[["r",0,null],["w",0,5]]},
            {"index":1,"process":2,"type":"invoke","f":"txn","value":[["r",0,null]]},
            {"index":2,"process":0,"type":"ok","f":"txn","value":[["r",0,null],["w",0,5]]},
            {"index":3,"process":0,"type":"invoke","f":"txn","value":[["r",1,null],["w",1,6]]},
            {"index":4,"process":2,"type":"ok","f":"txn","value":[["r",0,5]]},
            {"index":5,"process":1,"type":"invoke","f":"txn","value":[["r",1,null]]},
            {"index":6,"process":1,"type":"ok","f":"txn","value":[["r",1,null]]},
            {"index":7,"process":0,"type":"info","f":"txn","value":[["r",1,null],["w",1,6]]}]
            """);
  }
}
