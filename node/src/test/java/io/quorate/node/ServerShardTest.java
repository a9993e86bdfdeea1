package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ServerShard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, drivers send each request to a shard that does not own its row. */
class ServerShardTest {
  @Test
  void driversAndNodesDivideTokensInTheSameWay() {
    Random random = new Random(1);
    for (int count = 1; count <= 65; count++) {
      for (long token : new long[] {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE, random.nextLong()}) {
        assertThat(new ServerShard(0, count, Shards.IGNORED_BITS).ownerOf(token))
            .isEqualTo(Shards.ownerIndex(token, count));
      }
    }
  }

  @Test
  void otherShardingIsIgnored() {
    ServerShard shard = new ServerShard(2, 5, 12);
    assertThat(ServerShard.of(shard.options())).isEqualTo(shard);
    assertThat(ServerShard.of(Map.of())).isNull();
    Map<String, List<String>> changed = new HashMap<>(shard.options());
    changed.put("SCYLLA_SHARDING_IGNORE_MSB", List.of("64"));
    assertThat(ServerShard.of(changed)).isNull();
    assertThat(ServerShard.of(new ServerShard(5, 5, 12).options())).isNull();
    assertThat(ServerShard.of(new ServerShard(0, 1_000_000, 12).options())).isNull();
  }

  /** Release 0.2.0 ignores no bits. */
  @Test
  void aDriverFollowsTheMappingOfEachNode() {
    ServerShard old = ServerShard.of(new ServerShard(0, 4, 0).options());
    assertThat(LongStream.of(Long.MIN_VALUE, -1, 0, Long.MAX_VALUE).mapToInt(old::ownerOf))
        .containsExactly(0, 1, 2, 3);
  }

  @Test
  void theOwnersOfARangeAreThoseOfItsTokens() {
    Shards shards = new SimulatedWorld(1).addHost("node", 7).boot().shards();
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      long step = random.nextLong(1L << 44);
      long first = random.nextLong() >> random.nextInt(1, 16);
      assertThat(shards.owners(first, first + 20 * step))
          .hasSameElementsAs(
              LongStream.rangeClosed(0, 20).mapToObj(n -> shards.owner(first + n * step)).toList());
    }
    assertThat(shards.owners(Long.MIN_VALUE, Long.MAX_VALUE)).isEqualTo(shards.all());
  }
}
