package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.api.OverviewAnswers.ClusterOverview;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** If this breaks, the figures of the change feed can no longer be measured. */
@ExtendWith(SharedNode.Extension.class)
@Tag("soak")
class FeedBenchCommandTest {
  @Test
  void theConsumerGetsEachRowAndIsShownToOperators() {
    String words =
        "bench feed --writes 300 --turns 1 --seconds 1 --rate 50 -h " + SharedNode.ADDRESS;

    assertThat(Clients.run(0, words.split(" ")))
        .containsPattern("write with cdc +[1-9]")
        .containsPattern("catching up +[1-9]")
        .containsPattern("delay at 50 writes a second: p50 \\d+ ms");

    ClusterOverview overview =
        Clients.admin(SharedNode.ADDRESS).get("/v1/overview", Map.of(), ClusterOverview.class);
    assertThat(overview.feeds())
        .singleElement()
        .matches(feed -> feed.table().equals("bench_followed") && feed.consumers() == 1);

    assertThat(Clients.run(1, (words + " --replication 3").split(" ")))
        .contains("has another replication factor");
  }
}
