package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.RequestFailure;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a change of a list by index or by value is lost, or only partly applied. */
class ReadBeforeWriteTest {
  private final Cql cql = new Cql();

  ReadBeforeWriteTest() {
    cql.run("CREATE TABLE t (k int, c int, l list<int>, PRIMARY KEY (k, c))");
    cql.run("UPDATE t SET l = [1, 2] WHERE k IN (1, 2) AND c IN (1, 2, 3)");
    cql.coordinator.writes = 0;
  }

  @Test
  void aReadThatEndsEarlyIsContinued() {
    cql.coordinator.rowsPerRead = 1;
    cql.run("UPDATE t SET l = l - [1] WHERE k = 1 AND c IN (1, 2, 3)");
    assertThat(cql.coordinator.reads).isGreaterThan(1);
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1")).containsExactly("[2]", "[2]", "[2]");
  }

  @Test
  void nothingIsWrittenIfALaterReadFails() {
    cql.coordinator.onRead = () -> cql.coordinator.failNext = RequestFailure.overloaded("busy");
    assertThat(cql.error("UPDATE t SET l[0] = 9 WHERE k IN (1, 2) AND c = 1")).isEqualTo("busy");
    assertThat(cql.coordinator.writes).isZero();
  }

  @Test
  void theReadsOfARequestShareItsDeadline() {
    cql.coordinator.onRead = () -> cql.wallSeconds += 60;
    assertThat(cql.error("UPDATE t SET l[0] = 9 WHERE k IN (1, 2) AND c = 1"))
        .contains("timed out");
    assertThat(cql.coordinator.writes).isZero();
  }

  @Test
  void manyPartitionsDoNotOverflowTheStack() {
    String keys =
        IntStream.range(0, 10_000).mapToObj(String::valueOf).collect(Collectors.joining(","));
    cql.run("UPDATE t SET l = l - [2] WHERE k IN (" + keys + ") AND c = 1");
    assertThat(cql.rows("SELECT l FROM t WHERE k IN (1, 2) AND c = 1"))
        .containsExactly("[1]", "[1]");
  }

  @Test
  void expiredElementsHaveNoIndex() {
    cql.run("UPDATE t USING TTL 10 SET l = [0] + l WHERE k = 1 AND c = 1");
    cql.wallSeconds += 20;
    cql.run("UPDATE t SET l[0] = 9 WHERE k = 1 AND c = 1");
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1 AND c = 1")).containsExactly("[9, 2]");
  }

  @Test
  void otherChangesOfListsDoNotRead() {
    cql.run("UPDATE t SET l = [0] + l, l = l + [3] WHERE k = 1 AND c = 1");
    assertThat(cql.coordinator.reads).isZero();
  }
}
