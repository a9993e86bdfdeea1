package io.quorate.environment.simulated;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.Shards;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Messages over {@link SimulatedLinks}. The name of a host is its address. */
final class SimulatedMessaging implements Messaging {
  /** The header that each message has on a real connection. */
  private static final int FRAME_BYTES = 8;

  private final SimulatedHost host;
  private final Shards shards;
  private @Nullable Identity identity;
  private @Nullable Receiver receiver;

  SimulatedMessaging(SimulatedHost host, Shards shards) {
    this.host = host;
    this.shards = shards;
  }

  @Override
  public void start(Identity ownIdentity, Receiver ownReceiver) throws IOException {
    identity = ownIdentity;
    // A real port is bound by a handed task, which orders the start before each message.
    Runnable bound = host.preemption().handed(() -> {});
    receiver =
        (from, message) -> {
          bound.run();
          ownReceiver.receive(from, message);
        };
  }

  @Override
  public void send(Endpoint to, Traffic traffic, ByteBuf message) {
    byte[] bytes = new byte[message.readableBytes()];
    message.readBytes(bytes);
    message.release();
    Identity own = identity;
    if (own == null) {
      return;
    }
    int lane = shards.currentOrFirst().index();
    SimulatedLinks links = host.world().links();
    links.countSent(bytes.length);
    host.countSent();
    if (links.loses(host.name(), to.host())) {
      links.noteTrouble(host.name(), to.host(), 0);
      return;
    }
    SimulatedPipe pipe = links.pipeBetween(host.name(), to.host());
    if (pipe == null) {
      deliver(own, to, lane, bytes, 0);
    } else {
      pipe.send(
          new Connection(host.name(), lane, to.host(), traffic),
          FRAME_BYTES + bytes.length,
          () -> {
            if (host.messaging() == this) { // the queue is in the memory of the sender
              deliver(own, to, lane, bytes, pipe.delayNanos());
            }
          });
    }
  }

  private record Connection(String from, int shard, String to, Traffic traffic) {}

  private void deliver(Identity own, Endpoint to, int lane, byte[] bytes, long distanceNanos) {
    SimulatedLinks links = host.world().links();
    long delayNanos = distanceNanos + links.delayNanos(host.name(), to.host());
    deliverOnce(own, to, lane, bytes, delayNanos);
    if (links.duplicates()) {
      deliverOnce(own, to, lane, bytes, delayNanos);
    }
  }

  private void deliverOnce(Identity own, Endpoint to, int lane, byte[] bytes, long delayNanos) {
    SimulatedWorld world = host.world();
    long latencyNanos = world.links().latencyNanos();
    if (world.links().isLate(latencyNanos)) {
      world.links().noteTrouble(host.name(), to.host(), delayNanos + latencyNanos);
    }
    world.after(
        delayNanos + latencyNanos,
        bytes.length,
        () -> {
          SimulatedHost target = world.host(world.links().destination(to.host()));
          // A link that breaks while the message is in transit loses the message.
          if (world.links().isCut(host.name(), to.host())) {
            world.links().noteTrouble(host.name(), to.host(), 0);
          } else if (target != null) {
            SimulatedMessaging messaging = target.messaging();
            if (messaging != null) {
              messaging.arrived(own, to.port(), lane, bytes);
            }
          }
        });
  }

  private void arrived(Identity from, int port, int lane, byte[] bytes) {
    Receiver to = receiver;
    Identity own = identity;
    if (to == null
        || own == null
        || own.advertised().port() != port
        || !own.cluster().equals(from.cluster())) {
      return;
    }
    shards
        .get(lane % shards.count())
        .execute(() -> to.receive(from.advertised(), Unpooled.wrappedBuffer(bytes)));
  }

  /** Always 0: simulated messages are lost in the network, not at the sender. */
  @Override
  public long dropped() {
    return 0;
  }

  @Override
  public void stop() {
    receiver = null;
    identity = null;
  }
}
