package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.ProcessLimits;
import io.quorate.environment.Shard;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, many shards fill a small heap, or a proposer forgets a statement too early. */
class LatestArrivalsTest {
  @Test
  void theNumberOfRememberedStatementsFollowsTheHeap() {
    double scale = new ProcessLimits(512L << 20, 96, 96).shardScale();
    Shard shard =
        (Shard)
            Proxy.newProxyInstance(
                Shard.class.getClassLoader(),
                new Class<?>[] {Shard.class},
                (_, _, fullLimit) -> (int) (scale * (int) fullLimit[0]));
    LatestArrivals arrivals = new LatestArrivals(Collections.nCopies(96, shard));
    Random random = new Random(1);
    List<UUID> ids =
        Stream.generate(() -> new UUID(random.nextLong(), random.nextLong()))
            .limit(100_000)
            .toList();
    assertThat(ids).allMatch(id -> arrivals.isFirst(id, false, 1));

    assertThat(ids.subList(50_000, 100_000)).noneMatch(id -> arrivals.isFirst(id, false, 1));
    assertThat(ids.subList(0, 10_000)).allMatch(id -> arrivals.isFirst(id, false, 1));
  }
}
