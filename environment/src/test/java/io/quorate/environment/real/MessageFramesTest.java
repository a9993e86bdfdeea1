package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.quorate.environment.Endpoint;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging.Identity;
import io.quorate.environment.TlsMode;
import io.quorate.environment.real.MessageFrames.Decoder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a peer that sends incomplete large messages exhausts the memory of a node. */
class MessageFramesTest {
  private static final int PART_BYTES = 150_000;

  private final MemoryBudget unfinished = new MemoryBudget(500_000);
  private final List<Integer> receivedBytes = new ArrayList<>();

  /**
   * Returns a connection that has received the first part of a message. It is closed if there was
   * no memory for the message.
   */
  private EmbeddedChannel begin() {
    Endpoint peer = new Endpoint("n1", 7000);
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new Decoder(
                "c",
                unfinished.open(),
                (_, _, _) -> true,
                (from, message) -> receivedBytes.add(message.readableBytes())));
    channel.writeInbound(
        MessageFrames.hello(new Identity("c", UUID.randomUUID(), peer, TlsMode.OFF), null, ""));
    ByteBuf message = Unpooled.wrappedBuffer(new byte[2 * PART_BYTES]);
    channel.writeInbound(MessageFrames.header(channel.alloc(), message));
    channel.writeInbound(message.readRetainedSlice(PART_BYTES));
    return channel;
  }

  private void end(EmbeddedChannel channel) {
    receivedBytes.clear();
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[PART_BYTES]));
    assertThat(receivedBytes).containsExactly(2 * PART_BYTES);
  }

  @Test
  void partialMessagesShareAMemoryLimit() {
    EmbeddedChannel first = begin();
    EmbeddedChannel second = begin();
    assertThatThrownBy(this::begin)
        .isInstanceOf(DecoderException.class)
        .hasMessageContaining("take too much memory");
    end(first);
    end(second);
  }

  @Test
  void aMessageOfSeveralBuffersHasTheSameChecksum() {
    ByteBuf parts =
        Unpooled.wrappedBuffer(
            Unpooled.directBuffer().writeInt(1), Unpooled.directBuffer().writeInt(2));

    assertThat(MessageFrames.header(parts.alloc(), parts))
        .isEqualTo(MessageFrames.header(parts.alloc(), Unpooled.copyInt(1, 2)));
    parts.release();
  }

  @Test
  void completedAndClosedMessagesReleaseMemory() {
    for (int i = 0; i < 10; i++) {
      end(begin());
      begin().close();
    }
    assertThat(unfinished.usedBytes()).isZero();
  }
}
