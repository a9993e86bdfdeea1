package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, transactions lose money, or the lab no longer shows why they are needed. */
@Tag("soak")
class BankLabTest {
  @Test
  void onlyTransactionsKeepTheTotal() {
    BankReport report = BankLab.run(1, phase -> {});
    System.out.println(report.text());
    assertThat(report.broken()).isEmpty();
    assertThat(report.text().lines()).allMatch(line -> line.length() <= 80);
    LabGuide.assertShows("lab --scenario BANK", report.text());
    // The negative control.
    assertThat(BankReport.of(1, report.transactions(), report.batches(), 0).broken())
        .anyMatch(promise -> promise.contains("wrong total"))
        .anyMatch(promise -> promise.contains("at the end"));
  }
}
