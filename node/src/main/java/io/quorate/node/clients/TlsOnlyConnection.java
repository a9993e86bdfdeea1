package io.quorate.node.clients;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Network.Handler;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Response;

/**
 * Guards the connection of a CQL client while TLS is required. A client without TLS gets an error
 * for its first message, so that its user learns the reason. Owned by its shard.
 */
final class TlsOnlyConnection implements Handler {
  private static final Response REFUSAL =
      new Response.Failure(
          ErrorCode.PROTOCOL_ERROR,
          "This node requires TLS: enable it in the driver, or pass --ssl to the shell");

  /** A message begins with its version (1 byte), flags (1 byte) and stream id (2 bytes). */
  private static final int HEAD_BYTES = 4;

  private final Connection connection;
  private final Handler guarded;
  private int head;
  private int headBytes;

  TlsOnlyConnection(Connection connection, Handler guarded) {
    this.connection = connection;
    this.guarded = guarded;
  }

  @Override
  public void received(ByteBuf bytes) {
    if (connection.tls() != null) {
      guarded.received(bytes);
      return;
    }
    while (headBytes < HEAD_BYTES && bytes.isReadable()) {
      head = head << 8 | bytes.readUnsignedByte();
      if (++headBytes == HEAD_BYTES) {
        refuse();
      }
    }
  }

  private void refuse() {
    ProtocolVersion spoken = ProtocolVersion.ofNumber(Math.max(3, head >>> 24));
    FrameEncoder encoder = new FrameEncoder();
    encoder.add(spoken == null ? ProtocolVersion.NEWEST : spoken, (short) head, REFUSAL);
    ByteBuf out = Unpooled.buffer();
    encoder.flush(out);
    connection.write(out);
    connection.close();
  }

  @Override
  public void unsent(long bytes) {
    guarded.unsent(bytes);
  }

  @Override
  public void closed() {
    guarded.closed();
  }
}
