package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.simulation.FlawedMessaging.Flaw;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * ScyllaDB issue 7243: nodes join and leave, and two clients both win a conditional update, because
 * the old replicas of the row decide on one and the new replicas on the other.
 */
@Tag("soak")
class LocksWhileNodesJoinTest {
  @Test
  void twoClientsDoNotBothWinWhileARangeMoves() {
    for (long seed : Seeds.of(1)) {
      OwnershipRun run = new OwnershipRun(seed, 3, 3, Flaw.NONE);
      run.registers.change(ConditionalRegisters.creation());
      ConditionalRegisters registers = new ConditionalRegisters(run.cluster);
      registers.begin(8);
      run.world.links().unreliable(0.01, 0.01, 0.02);
      run.join(false);
      run.leave(run.cluster.hosts().get((int) (seed % 3)));
      registers.end();
      run.world.runFor(TimeUnit.SECONDS.toNanos(5));
      assertThat(registers.anomaly()).as("seed %d", seed).isNull();
      assertThat(registers.applied()).isGreaterThan(20);
    }
  }
}
