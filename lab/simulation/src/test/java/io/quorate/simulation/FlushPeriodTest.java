package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a table without durable writes loses more in a crash than it has allowed. */
class FlushPeriodTest {
  @ParameterizedTest
  @CsvSource({"2000, 1", "60000, 0", "0, 0"})
  void aCrashKeepsTheWritesFromBeforeThePeriod(int periodMillis, int keptValues) {
    StoryCluster nodes =
        new StoryCluster(1, cluster -> cluster.settings().memtableMaxAgeMillis = 3_600_000);
    nodes.withTable(1, "WITH memtable_flush_period_in_ms = " + periodMillis);
    nodes.run("ALTER KEYSPACE k WITH durable_writes = false");
    nodes.runFor(5);
    nodes.run("INSERT INTO k.t (k, v) VALUES (1, 1)");
    nodes.runFor(3);

    nodes.first.crash();
    nodes.start(nodes.first);

    assertThat(nodes.values()).isEqualTo(keptValues);
  }
}
