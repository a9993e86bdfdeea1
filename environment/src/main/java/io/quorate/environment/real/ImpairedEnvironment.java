package io.quorate.environment.real;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shards;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the delays of an {@link Impairment} to a real environment, and follows the changes of its
 * file. This needs neither root nor a further process. Safe for concurrent use.
 */
public final class ImpairedEnvironment implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ImpairedEnvironment.class);
  private static final long POLL_MILLIS = 200;

  private final Path file;
  private final Environment environment;
  private final Thread reader;
  private volatile Impairment impairment;

  /**
   * @throws IOException when the file is malformed, with a message for the user
   */
  public ImpairedEnvironment(Environment real, Path file) throws IOException {
    this.file = file;
    this.impairment = Impairment.read(file);
    this.environment =
        real.withMessaging(new DelayedMessaging(real.messaging(), real.shards()))
            .withFiles(new NioFileSystem(() -> pause(impairment.syncMillis())));
    warn();
    this.reader = Thread.ofPlatform().name("impairment").daemon().start(this::follow);
  }

  public Environment environment() {
    return environment;
  }

  private void warn() {
    log.warn(
        "this node has artificial delays from {}, for experiments only: {}. Remove them from that file to end them",
        file.toAbsolutePath(),
        impairment);
  }

  private void follow() {
    String lastFailure = "";
    while (pause(POLL_MILLIS)) {
      try {
        Impairment found = Impairment.read(file);
        lastFailure = "";
        if (!found.equals(impairment)) {
          impairment = found;
          warn();
        }
      } catch (IOException e) {
        String failure = String.valueOf(e.getMessage());
        if (!failure.equals(lastFailure)) {
          log.warn("{}; the delays stay as they are", failure);
        }
        lastFailure = failure;
      }
    }
  }

  /** Returns false if the thread was interrupted. */
  private static boolean pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Stops following the file. */
  @Override
  public void close() {
    reader.interrupt();
  }

  /** Holds messages on a timer of their shard. They keep their order unless the delay shrinks. */
  private final class DelayedMessaging implements Messaging {
    private final Messaging real;
    private final Shards shards;

    DelayedMessaging(Messaging real, Shards shards) {
      this.real = real;
      this.shards = shards;
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      real.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      delay(to, () -> real.send(to, traffic, message));
    }

    @Override
    public void sendLater(NodeAddress to, ByteBuf message) {
      delay(to, () -> real.sendLater(to, message));
    }

    private void delay(NodeAddress to, Runnable send) {
      Impairment now = impairment;
      if (now.farNodes().contains(to.endpoint().brief())) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(now.roundTripMillis()) / 2;
        shards.currentOrFirst().schedule(nanos, send);
      } else {
        send.run();
      }
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }
}
