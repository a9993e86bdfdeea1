package io.quorate.migrate.schema;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, a migration copies into a target that purges its tombstones meanwhile. */
class PurgeHoldTest {
  private static void checkTargetWith(String virtualTable) {
    PurgeHold.requireSupport(
        ClusterFacts.FUTURE_TARGET,
        _ -> List.of(new Catalog.Entry(Map.of("table_name", virtualTable))));
  }

  @Test
  void aTargetThatIgnoresTheHoldIsRefused() {
    assertThatThrownBy(() -> checkTargetWith("clients"))
        .isInstanceOf(MigrationRefused.class)
        .hasMessageContaining("0.2.0 or older");
    assertThatNoException().isThrownBy(() -> checkTargetWith("queries"));
  }
}
