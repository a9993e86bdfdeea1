package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** If this breaks, messages between regions are damaged, or a forged one exhausts the heap. */
class PackedMessagesTest {
  private static ByteBuf zeros() {
    return Unpooled.wrappedBuffer(new byte[10_000]);
  }

  @Test
  void aMessageShrinksAndReturns() {
    ByteBuf packed = PackedMessages.pack(zeros());

    assertThat(packed.readableBytes()).isLessThan(100);
    assertThat(PackedMessages.unpack(packed, 10_000)).isEqualTo(zeros());
  }

  @Test
  void aMessageThatDoesNotShrinkStaysAsItIs() {
    byte[] noise = new byte[1_000];
    new Random(1).nextBytes(noise);
    ByteBuf message = Unpooled.wrappedBuffer(noise);

    assertThat(PackedMessages.pack(message)).isSameAs(message);
  }

  @Test
  void aLargeMessageIsCopiedOnlyIfASampleShrinks() {
    byte[] noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    ByteBuf halfNoise = Unpooled.buffer().writeBytes(noise).writeZero(noise.length);
    assertThat(PackedMessages.pack(halfNoise).readableBytes()).isLessThan(noise.length * 11 / 10);

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    PackedMessages.pack(Unpooled.wrappedBuffer(noise));
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(noise.length / 4);
  }

  @Test
  void aWrongLengthIsRefused() {
    for (int length : new int[] {-1, 10_001, 1 << 20, Integer.MAX_VALUE}) {
      ByteBuf packed = PackedMessages.pack(zeros()).setInt(1, length);
      assertThatIllegalArgumentException().isThrownBy(() -> PackedMessages.unpack(packed, 1 << 20));
    }
  }
}
