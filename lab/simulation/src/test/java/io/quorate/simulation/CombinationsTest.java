package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** If this breaks, the seeds avoid a limit of the promises that no page tells users of. */
class CombinationsTest {
  @Test
  void eachLimitOfThePromisesNamesASectionForUsers() throws IOException {
    assertThat(Combinations.LIMITS_OF_THE_PROMISES).isNotEmpty();
    for (Combinations.Limit limit : Combinations.LIMITS_OF_THE_PROMISES) {
      String[] parts = limit.page().split("#", 2);
      List<String> anchors =
          Files.readAllLines(Path.of("../../docs", parts[0])).stream()
              .filter(line -> line.startsWith("##"))
              .map(line -> line.replaceFirst("#+ ", "").replace(' ', '-').toLowerCase(Locale.ROOT))
              .toList();
      assertThat(parts[0]).matches("(guide|cql)/.*");
      assertThat(anchors).as(limit.page()).contains(parts[1]);
    }
  }
}
