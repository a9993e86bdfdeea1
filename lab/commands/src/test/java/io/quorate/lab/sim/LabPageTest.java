package io.quorate.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.Strip;
import io.quorate.simulation.lab.Strip.Second;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the page of the lab draws other results than the run had. */
class LabPageTest {
  private static String html(List<String> broken, Second... seconds) throws IOException {
    Strip strip = new Strip("ONE", "minority", List.of(seconds));
    return new LabPage("title", 7, List.of(strip), broken, "a < b").html();
  }

  @Test
  void theBarOfASecondIsDividedByItsResults() throws IOException {
    String html = html(List.of(), new Second(0, 0, 0, 0, 0), new Second(2, 1, 1, 0, 100_000_000));

    assertThat(html)
        .contains("<rect class=\"refused\" x=\"1\" y=\"0.000\" width=\".92\" height=\"0.250\"/>")
        .contains("<rect class=\"stale\" x=\"1\" y=\"0.250\" width=\".92\" height=\"0.250\"/>")
        .contains("<rect class=\"fresh\" x=\"1\" y=\"0.500\" width=\".92\" height=\"0.500\"/>")
        .as("100 ms are in the middle of the scale")
        .contains("<path d=\"M1 0.500h.92\"/>")
        .doesNotContain("x=\"0\"", "<rect class=\"unknown\"", "Broken promise");
  }

  @Test
  void thePageNamesBrokenPromisesAndLoadsNothing() throws IOException {
    assertThat(html(List.of("QUORUM: 3 stale reads")))
        .contains("Broken promise: QUORUM: 3 stale reads", "a &lt; b", "seed 7")
        .doesNotContain("{{", "<script", "src=", "href=", "url(");
  }
}
