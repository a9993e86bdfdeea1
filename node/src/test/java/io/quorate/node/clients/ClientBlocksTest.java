package io.quorate.node.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.simulated.SimulatedWorld;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a block hits the wrong clients, or never ends. */
class ClientBlocksTest {
  private static final ClientIdentity MAILER = new ClientIdentity("mailer", "jobs", "10.1.0.7");

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final ClientBlocks blocks = new ClientBlocks(world.addHost("10.0.0.1", 1).boot().clock());

  @Test
  void aBlockNeedsAllPartsToMatchAndExpires() {
    blocks.add(new ClientFilter("mailer", null, "10.1.0.7"), 60);
    assertThat(blocks.remainingSeconds(MAILER)).isEqualTo(60);
    assertThat(blocks.remainingSeconds(new ClientIdentity("mailer", "jobs", "10.1.0.8"))).isZero();
    assertThat(blocks.remainingSeconds(new ClientIdentity("", "jobs", "10.1.0.7"))).isZero();
    world.runFor(TimeUnit.SECONDS.toNanos(61));
    assertThat(blocks.remainingSeconds(MAILER)).isZero();
  }

  @Test
  void unblockingAnApplicationLeavesTheBlockOfItsRole() {
    blocks.add(new ClientFilter("mailer", "jobs", "10.1.0.7"), 60);
    blocks.add(new ClientFilter(null, "jobs", null), 30);
    assertThat(blocks.lift(new ClientFilter("mailer", null, null))).isOne();
    assertThat(blocks.remainingSeconds(MAILER)).isEqualTo(30);
  }

  @Test
  void blocksAreBounded() {
    ClientFilter jobs = new ClientFilter(null, "jobs", null);
    assertThatThrownBy(() -> new ClientFilter(null, null, null)).hasMessageContaining("name the");
    assertThatThrownBy(() -> blocks.add(jobs, 86_401)).hasMessageContaining("at most a day");
    for (int i = 0; i < ClientBlocks.MAX_BLOCKS; i++) {
      blocks.add(new ClientFilter("app " + i, null, null), 1);
    }
    assertThatThrownBy(() -> blocks.add(jobs, 1)).hasMessageContaining("disconnect --unblock");
  }
}
