package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code up --latency} and the drills do not have the delays that they claim. */
class ImpairedEnvironmentTest {
  @TempDir Path directory;

  @AutoClose private final RealEnvironment world = new RealEnvironment(1, failure -> {});

  private Path file() {
    return directory.resolve("impairment");
  }

  @Test
  void messagesToFarHostsWaitAndKeepTheirOrderAndClass() throws Exception {
    BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    Messaging recorder =
        (Messaging)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Messaging.class},
                (_, _, arguments) -> sent.add(arguments[0] + " " + arguments[1]));
    Set<String> far =
        IntStream.range(0, 99).mapToObj(port -> "far:" + port).collect(Collectors.toSet());
    new Impairment(200, far, 0).write(file());
    try (var impaired =
        new ImpairedEnvironment(world.environment().withMessaging(recorder), file())) {
      Environment node = impaired.environment();
      long begin = System.nanoTime();
      node.shards()
          .get(0)
          .execute(() -> {
            for (int i = 0; i < 99; i++) {
              Traffic traffic = Traffic.values()[i % 3];
              node.messaging()
                  .send(NodeAddress.anyAt(new Endpoint("far", i)), traffic, Unpooled.EMPTY_BUFFER);
            }
            node.messaging()
                .send(NodeAddress.anyAt(new Endpoint("near", 1)), Unpooled.EMPTY_BUFFER);
          });
      assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo("near:1 REQUESTS");
      for (int i = 0; i < 99; i++) {
        assertThat(sent.poll(1, TimeUnit.MINUTES))
            .isEqualTo("far:" + i + " " + Traffic.values()[i % 3]);
        assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(100_000_000);
      }
    }
  }

  @Test
  void syncsFollowTheFile() throws Exception {
    try (var impaired = new ImpairedEnvironment(world.environment(), file())) {
      new Impairment(0, Set.of(), 150).write(file());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            long begin = System.nanoTime();
            // Syncs the file and its directory.
            impaired.environment().files().replace(directory.resolve("data"), new byte[1]);
            return System.nanoTime() - begin >= 300_000_000;
          });
    }
  }

  @Test
  void aMalformedLineIsNamed() throws Exception {
    Files.writeString(file(), "far_nodes\n\nsync_ms -1\n");
    assertThatThrownBy(() -> new ImpairedEnvironment(world.environment(), file()))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(file() + ": expected ")
        .hasMessageEndingWith("found 'sync_ms -1'");
  }
}
