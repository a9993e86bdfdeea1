package io.quorate.fuzz;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.protocol.types.BigEndian;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Gets changed inputs past the CRC-32C checksums of any format. {@link #mark} finds the checksums
 * of valid bytes, and lists them in front. {@link #repair} computes them again after a change. The
 * fuzzer changes the list too, so it also tries wrong checksums.
 *
 * <pre>
 * input := count u8 | (start u16 | end u16 | position of the checksum u16)* | bytes
 * </pre>
 */
public final class Checksums {
  private static final int SPAN_BYTES = 6;
  private static final int MAX_SPANS = 255;

  /** Stands for the last four bytes, so that the length of the bytes can change. */
  private static final int LAST = 0xFFFF;

  private record Span(int start, int end, int position) {}

  private Checksums() {}

  public static byte[] mark(byte[] bytes) {
    ByteBuf input = Unpooled.buffer().writeByte(0);
    int count = 0;
    for (int start = 0; start < bytes.length && count < MAX_SPANS; start++) {
      Span span = spanFrom(bytes, start);
      if (span != null) {
        input.writeShort(span.start).writeShort(span.end).writeShort(span.position);
        input.setByte(0, ++count);
        start = span.end + Integer.BYTES - 1;
      }
    }
    return ByteBufUtil.getBytes(input.writeBytes(bytes));
  }

  /** Looks for bytes whose checksum is directly before or behind them. */
  private static @Nullable Span spanFrom(byte[] bytes, int start) {
    CRC32C crc = new CRC32C();
    int last = bytes.length - Integer.BYTES;
    for (int end = start + 1; end <= bytes.length; end++) {
      crc.update(bytes[end - 1]);
      int sum = (int) crc.getValue();
      if (sum == -1) {
        continue; // the checksum of four bytes FF and any zeros, which match by accident
      }
      if (end <= last && BigEndian.readInt(bytes, end) == sum) {
        return end == last ? new Span(start, LAST, LAST) : new Span(start, end, end);
      }
      if (start >= Integer.BYTES && BigEndian.readInt(bytes, start - Integer.BYTES) == sum) {
        return new Span(start, end, start - Integer.BYTES);
      }
    }
    return null;
  }

  public static byte[] repair(byte[] input) {
    int listEnd = Math.min(input.length, 1 + SPAN_BYTES * Inputs.choice(input, MAX_SPANS + 1));
    byte[] bytes = Inputs.after(input, listEnd);
    int last = bytes.length - Integer.BYTES;
    for (int at = 1; at + SPAN_BYTES <= listEnd; at += SPAN_BYTES) {
      int start = BigEndian.readUnsignedShort(input, at);
      int end = BigEndian.readUnsignedShort(input, at + 2);
      int position = Math.min(BigEndian.readUnsignedShort(input, at + 4), last);
      end = end > bytes.length ? last : end;
      if (start <= end && position >= 0) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, end - start);
        ByteBuffer.wrap(bytes).putInt(position, (int) crc.getValue());
      }
    }
    return bytes;
  }
}
