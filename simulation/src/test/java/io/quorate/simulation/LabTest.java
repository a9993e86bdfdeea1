package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, the lab reports wrong results, and users choose a wrong consistency level. */
class LabTest {
  @Test
  void theLabShowsTheDifferenceBetweenLevels() {
    for (long seed = 1; seed <= 3; seed++) {
      LabReport report = Lab.run(seed, false, phase -> {});
      System.out.println(report.text());
      assertThat(report.broken()).as("seed " + seed).isEmpty();
      assertThat(report.levels().getFirst().staleReads()).as("ONE is stale").isPositive();
      assertThat(report.metadata().minority().ok()).isZero();
      for (LabReport.Level level : report.levels()) {
        long drawn =
            Stream.of(level.majority(), level.minority())
                .flatMap(side -> side.seconds().stream())
                .mapToLong(Strip.Second::stale)
                .sum();
        assertThat(drawn > 0)
            .as("stale reads in the strips of %s", level.name())
            .isEqualTo(level.staleReads() > 0);
      }
      assertThat(report.expectations().getFirst().violations())
          .as("users without a causal context see older values")
          .isPositive();
    }
  }

  @Test
  void theLabReportsAViolationWhenQuorumIsBroken() {
    assertThat(Lab.run(1, true, phase -> {}).broken())
        .anyMatch(promise -> promise.startsWith("QUORUM"));
  }

  @Test
  void theOutputFitsInto80Columns() {
    assertThat(Lab.run(1, false, phase -> {}).text().lines()).allMatch(line -> line.length() <= 80);
  }
}
