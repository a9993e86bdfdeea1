package io.quorate.environment.real;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.environment.Endpoint;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.TlsMode;
import io.quorate.fuzz.Checksums;
import java.util.List;
import java.util.UUID;

/** The bytes of a connection between nodes. */
public final class MessageFrameFuzzing {
  private static final String CLUSTER = "quorate";

  private MessageFrameFuzzing() {}

  public static List<byte[]> seeds() {
    Endpoint sender = new Endpoint("10.0.0.1", 7000);
    ByteBuf stream =
        MessageFrames.hello(
            new Messaging.Identity(CLUSTER, new UUID(1, 2), sender, TlsMode.OFF),
            new UUID(3, 4),
            "10.0.0.1");
    MessageFrames.writeFrame(stream, Unpooled.copiedBuffer("a message", UTF_8));
    MessageFrames.writeFrame(stream, Unpooled.copiedBuffer("another message", UTF_8));
    return List.of(Checksums.mark(ByteBufUtil.getBytes(stream)));
  }

  public static void parse(byte[] input) {
    MemoryBudget.Account memory = new MemoryBudget(1 << 20).open();
    new EmbeddedChannel(new MessageFrames.Decoder(CLUSTER, memory, (_, _, _) -> true, (_, _) -> {}))
        .writeInbound(Unpooled.wrappedBuffer(Checksums.repair(input)));
  }
}
