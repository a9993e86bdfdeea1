package io.quorate.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** If this breaks, the link of the drill {@code congested-link} is not congested. */
class BottleneckTest {
  @Test
  void connectionsShareTheRate() throws Exception {
    Bottleneck link = new Bottleneck();
    link.limit(200_000);
    Callable<Boolean> connection =
        () -> {
          for (int packet = 0; packet < 20; packet++) {
            link.carry(1_000);
          }
          return true;
        };
    long begin = System.nanoTime();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      threads.invokeAll(Collections.nCopies(3, connection));
    }
    assertThat(link.carriedBytes()).isEqualTo(60_000);
    assertThat(System.nanoTime() - begin).isGreaterThan(270_000_000);
  }
}
