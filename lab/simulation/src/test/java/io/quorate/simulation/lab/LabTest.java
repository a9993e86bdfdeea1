package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the lab reports wrong results, and users choose a wrong consistency level. */
@Tag("soak")
class LabTest {
  private static final LabReport FIRST = Lab.run(1, false, phase -> {});

  @Test
  void theLabShowsTheDifferenceBetweenLevels() {
    check(FIRST);
    LabGuide.assertShows("lab", FIRST.text());
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void otherSeedsShowItToo(long seed) {
    check(Lab.run(seed, false, phase -> {}));
  }

  private static void check(LabReport report) {
    System.out.println(report.text());
    assertThat(report.broken()).isEmpty();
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

  @Test
  void theLabReportsAViolationWhenQuorumIsBroken() {
    assertThat(Lab.run(1, true, phase -> {}).broken())
        .anyMatch(promise -> promise.startsWith("QUORUM"));
  }

  @Test
  void theOutputFitsInto80Columns() {
    assertThat(FIRST.text().lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
  }
}
