package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.TransactionAnswers.ContendedPartition;
import io.quorate.admin.api.TransactionAnswers.TransactionLoad;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the report of a blocked row does not fit into a terminal. */
class TransactionReportTest {
  @Test
  void longNamesAreCut() {
    long day = 86_400_000_000L;
    long many = 1_000_000_000_000L;
    String name = "n".repeat(48);
    ContendedPartition row = new ContendedPartition(name, name, name, 4_096, 999_000, day);
    List<String> pauses = List.of("DROP of " + name + "." + name);

    String report =
        TransactionReport.of(
            new TransactionLoad(
                many, many, 1, many, many, many, many, 1, day, pauses, List.of(row)));

    assertThat(report).contains("paused for DROP", "999 ms", "86,400s");
    assertThat(report.lines()).allMatch(line -> line.length() <= 80);
  }
}
