package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.RunningNode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Sends all messages. Every second write, and one of 50 other messages, is sent again up to 100 s
 * later.
 */
final class LateMessaging implements Messaging {
  private static final int SHARE = 50;
  private static final int MAX_MILLIS = 100_000;

  private final Messaging real;
  private final SimulatedCluster cluster;
  private final SimulatedHost host;

  LateMessaging(Messaging real, SimulatedCluster cluster, SimulatedHost host) {
    this.real = real;
    this.cluster = cluster;
    this.host = host;
  }

  @Override
  public void start(Identity identity, Receiver receiver) throws IOException {
    real.start(identity, receiver);
  }

  @Override
  public void send(Endpoint to, ByteBuf message) {
    SimulatedWorld world = cluster.world();
    if (world.random().nextInt(FlawedMessaging.isMutation(message) ? 2 : SHARE) == 0) {
      byte[] copy = ByteBufUtil.getBytes(message);
      RunningNode sender = cluster.process(host);
      world.after(
          TimeUnit.MILLISECONDS.toNanos(
              world.random().nextInt(MAX_MILLIS >> world.random().nextInt(4))),
          () -> {
            if (sender != null && cluster.process(host) == sender) {
              cluster.shard(host, 0).execute(() -> real.send(to, Unpooled.wrappedBuffer(copy)));
            }
          });
    }
    real.send(to, message);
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
