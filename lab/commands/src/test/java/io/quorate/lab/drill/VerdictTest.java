package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.api.Test;

/** If this breaks, a busy machine looks like lost data, or lost data like a busy machine. */
class VerdictTest {
  @Test
  void aMissedSpeedGoalBreaksNoGuarantee() {
    Report report = new Report("drill", new PrintWriter(Writer.nullWriter()));
    report.promise(true, "0 lost");
    report.timeLimit(false, "a new leader in under 2 s");
    assertThat(report.broken()).isEmpty();
    assertThat(report.verdict()).isEqualTo("held, but slow");
    assertThat(report.text()).contains(" ~ too slow: a new leader", "All guarantees held");
    assertThat(report.json()).containsEntry("held", true).containsEntry("fast_enough", false);

    report.promise(false, "1 lost");
    assertThat(report.broken()).containsExactly("1 lost");
    assertThat(report.verdict()).isEqualTo("BROKEN");
    assertThat(report.text()).contains(" ✗ 1 lost").doesNotContain("All guarantees held");
  }
}
