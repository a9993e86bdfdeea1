package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.Network;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** If this breaks, a node continues without a thread that it needs, and requests hang. */
class RealEnvironmentTest {
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final RealEnvironment world = new RealEnvironment(2, failures::add);
  private final Environment environment = world.environment();

  @AfterEach
  void close() {
    world.close();
  }

  private Throwable nextFailure() throws InterruptedException {
    Throwable failure = failures.poll(20, TimeUnit.SECONDS);
    assertThat(failure).isNotNull();
    return failure;
  }

  @Test
  void theEndOfAnEventLoopIsReported() throws InterruptedException {
    EventExecutor loop = ((NettyShard) environment.shards().get(1)).loop();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    assertThat(nextFailure())
        .isInstanceOf(Invariant.Broken.class)
        .hasMessageContaining("an event loop has ended");
  }

  @Test
  void theFailureOfAnEssentialThreadIsReported() throws InterruptedException {
    environment
        .background()
        .essential("commitlog")
        .execute(() -> {
          throw new IllegalStateException("a bug");
        });
    assertThat(nextFailure())
        .isInstanceOf(Invariant.Broken.class)
        .hasMessageContaining("'commitlog' has failed")
        .hasMessageContaining("a bug");
  }

  @Test
  void anExceptionAfterABatchIsReported() throws InterruptedException {
    environment
        .shards()
        .get(0)
        .execute(() ->
            environment
                .shards()
                .get(0)
                .afterCurrentBatch(() -> {
                  throw new IllegalStateException("a bug");
                }));
    assertThat(nextFailure()).hasMessage("a bug");
  }

  @Test
  void closingReportsNoFailure() {
    world.close();
    assertThat(failures).isEmpty();
  }

  /**
   * A test has several nodes in one process. If a node that ends leaves connections open, its peers
   * wait for answers.
   */
  @Test
  void closingClosesTheConnectionsOfBusyLoops() throws Exception {
    CountDownLatch accepted = new CountDownLatch(1);
    Network.Listener listener =
        environment
            .network()
            .listen(
                new Endpoint("127.0.0.1", 0),
                connection -> {
                  accepted.countDown();
                  return new Ignoring();
                });
    try (Socket peer = new Socket(InetAddress.getLoopbackAddress(), listener.port())) {
      accepted.await();
      CountDownLatch busy = new CountDownLatch(2);
      for (int shard = 0; shard < 2; shard++) {
        environment.shards().get(shard).execute(() -> workFor(busy, 100));
      }
      busy.await();
      world.close();
      peer.setSoTimeout(30_000);
      assertThat(peer.getInputStream().read()).isEqualTo(-1);
    }
  }

  private static void workFor(CountDownLatch begun, int millis) {
    begun.countDown();
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static final class Ignoring implements Network.Handler {
    @Override
    public void received(ByteBuf bytes) {}

    @Override
    public void closed() {}
  }
}
