package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, deleted rows come back when a node returns after a long time. */
@Tag("soak")
class AbsenceLabTest {
  @Test
  void deletedRowsStayDeletedWhenANodeReturns() {
    AbsenceReport report = AbsenceLab.run(1);
    System.out.println(report.text());
    assertThat(report.broken()).isEmpty();
    assertThat(report.text().lines()).allMatch(line -> line.length() <= 80);
    LabGuide.assertShows("lab --scenario ABSENCE", report.text());
    // The negative control.
    assertThat(report.byAge().deletedRowsBack()).isPositive();
  }
}
