package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.BoundValues;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Limits the CPU time of requests that once took quadratic time, and whose steps a test cannot
 * count. Times depend on the machine, so no build runs this class. The soak does.
 */
class WorstCaseBenchmark {
  private final BoundedWorkTest requests = new BoundedWorkTest();

  @Test
  void batchOfOnePartition() {
    measure("a batch of 40,000 rows", 3, requests::aBatchMayHaveManyRowsOfOnePartition);
  }

  @Test
  void longInList() {
    measure("a filter with 100,000 values", 4, requests::aFilterMayHaveALongInList);
  }

  @Test
  void namedValues() {
    List<String> names = IntStream.range(0, 0xFFFF).mapToObj(i -> "name" + i).toList();
    BoundValues values =
        BoundValues.of(Collections.nCopies(names.size(), new byte[1])).named(names);
    measure("65,535 named values", 2, () -> values.inOrderOf(names.reversed()));
  }

  private static void measure(String name, int limitSeconds, Runnable work) {
    long begunNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    Duration time =
        Duration.ofNanos(
            ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begunNanos);
    System.out.printf("%s: %d ms of CPU time%n", name, time.toMillis());
    assertThat(time).as(name).isLessThan(Duration.ofSeconds(limitSeconds));
  }
}
