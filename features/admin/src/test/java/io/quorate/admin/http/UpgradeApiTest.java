package io.quorate.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code nodetool upgrade} names the wrong next step. */
class UpgradeApiTest {
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  private String stateAfter(MetadataChange change) {
    metadata = ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
    return UpgradeApi.describe(metadata).state();
  }

  private String stateAfterStart(int number, String version, int clusterVersion) {
    Endpoint address = new Endpoint("n" + number, 1);
    return stateAfter(
        new MetadataChange.RegisterNode(
            new NodeInfo(
                new UUID(0, number),
                address,
                address,
                "dc",
                "rack",
                version,
                List.of((long) number),
                clusterVersion,
                "",
                address.toString())));
  }

  @Test
  void theStateFollowsAnUpgrade() {
    assertThat(stateAfterStart(1, "1.0.0", 511)).isEqualTo("FINAL");
    assertThat(stateAfterStart(2, "1.0.0", 511)).isEqualTo("FINAL");
    assertThat(stateAfterStart(1, "1.0.1", 511)).isEqualTo("MIXED");
    assertThat(stateAfterStart(2, "1.0.1", 511)).as("without new features").isEqualTo("FINAL");
    assertThat(stateAfterStart(1, "2.0.0", 601)).isEqualTo("MIXED");
    assertThat(stateAfterStart(2, "2.0.0", 601)).isEqualTo("UPGRADED");
    assertThat(UpgradeApi.describe(metadata).pendingFeatures()).containsExactly("guarded-totals");
    assertThat(stateAfter(new MetadataChange.RaiseVersion(601))).isEqualTo("FINAL");
  }
}
