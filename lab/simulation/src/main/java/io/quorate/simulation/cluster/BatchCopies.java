package io.quorate.simulation.cluster;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that have logged each batch, as their messages show. A node counts if it has asked for
 * a copy of the batch, or has confirmed one. {@code Internode} and {@code BatchEntry} describe the
 * format of the messages.
 */
public final class BatchCopies {
  private static final int BATCH_STORE = 6;
  private static final int REQUEST_ID_OFFSET = 2;

  /** The bytes of a payload before the length of its first mutation. */
  private static final int ENTRY_HEAD_BYTES = 52;

  /** A partition whose key is one {@code int}. */
  private record Row(UUID table, int key) {}

  private record Request(@Nullable UUID sender, long id) {}

  /** The nodes that have logged a batch, by its first mutation, with the time of their copy. */
  private final Map<Row, Map<UUID, Long>> loggers = new HashMap<>();

  private final SimulatedWorld world;

  /** The nodes of the cluster must not have started yet. */
  public BatchCopies(SimulatedCluster cluster) {
    world = cluster.world();
    cluster.filterMessaging((_, real) -> new Tap(real));
  }

  /**
   * Returns the nodes that have logged a batch whose first mutation is for this partition, each
   * with the elapsed nanoseconds at which it did.
   */
  Map<UUID, Long> loggersOf(UUID table, int key) {
    return loggers.getOrDefault(new Row(table, key), Map.of());
  }

  /** Returns the first partition of a batch that a message asks to store; else null. */
  private static @Nullable Row rowOf(ByteBuf message) {
    int start = message.readerIndex();
    if (message.getByte(start) != MessageTap.REQUEST || message.getByte(start + 1) != BATCH_STORE) {
      return null;
    }
    ByteBuf payload = MessageTap.payload(message).skipBytes(ENTRY_HEAD_BYTES);
    Mutation first = Mutation.of(Wire.readBytes32(payload));
    return first.keyLength() == Integer.BYTES
        ? new Row(first.tableId(), ByteBuffer.wrap(first.key()).getInt())
        : null;
  }

  /** Sees the messages of one node. */
  private final class Tap extends MessageTap {
    private final Map<Request, Row> unanswered = new HashMap<>();
    private @Nullable UUID hostId;

    Tap(Messaging real) {
      super(real, (_, _) -> false);
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      hostId = identity.hostId();
      super.start(
          identity,
          (from, message) -> {
            Row row = rowOf(message);
            if (row != null) {
              unanswered.put(request(from, message), row);
            }
            receiver.receive(from, message);
          });
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      Row row = rowOf(message);
      if (message.getByte(0) == RESPONSE && !unanswered.isEmpty()) {
        Row asked = unanswered.remove(request(to, message));
        row = message.getByte(1) == 0 ? asked : null;
      }
      if (row != null) {
        loggers
            .computeIfAbsent(row, _ -> new HashMap<>())
            .putIfAbsent(Objects.requireNonNull(hostId), world.elapsedNanos());
      }
      super.send(to, traffic, message);
    }

    private static Request request(NodeAddress sender, ByteBuf message) {
      return new Request(
          sender.hostId(), message.getLong(message.readerIndex() + REQUEST_ID_OFFSET));
    }
  }
}
