package io.quorate.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.node.state.Alert;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a wrong message of one node hides the figures of the whole cluster. */
class NodeMetricsTest {
  private static final NodeMetrics FIGURES =
      new NodeMetrics(
          "NORMAL",
          "0.1.0",
          12.5,
          0.5,
          new NodeMetrics.Latency(10, 300, 4_000),
          new NodeMetrics.Latency(0, 0, 0),
          1 << 20,
          5L << 30,
          9L << 30,
          3,
          41,
          "10.0.0.1:7000",
          250,
          List.of(new NodeMetrics.OfTable(new UUID(1, 2), 1 << 20, 10, 0.25)),
          List.of(new NodeMetrics.Work("compaction", "shop.orders", true, 5, 10)),
          List.of(Alert.NODE_DOWN.because("10.0.0.3 is down, or cannot be reached")));

  private static byte[] encoded() {
    return encoded(FIGURES);
  }

  private static byte[] encoded(NodeMetrics figures) {
    ByteBuf out = Unpooled.buffer();
    figures.write(out);
    return ByteBufUtil.getBytes(out);
  }

  @Test
  void figuresArriveUnchangedAlsoWithTheFieldsOfALaterVersion() {
    assertThat(NodeMetrics.read(Unpooled.wrappedBuffer(encoded()))).isEqualTo(FIGURES);
    ByteBuf later = Unpooled.wrappedBuffer(encoded(), new byte[] {1, 2, 3});
    assertThat(NodeMetrics.read(later)).isEqualTo(FIGURES);
  }

  @Test
  void truncatedAndChangedMessagesAreRefusedOrRead() {
    byte[] bytes = encoded();
    for (int length = 0; length < bytes.length; length++) {
      ByteBuf part = Unpooled.wrappedBuffer(bytes, 0, length);
      assertThatThrownBy(() -> NodeMetrics.read(part))
          .isInstanceOfAny(IndexOutOfBoundsException.class, IllegalArgumentException.class);
    }
    Random random = new Random(7);
    for (int i = 0; i < 20_000; i++) {
      byte[] changed = bytes.clone();
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      try {
        assertThat(NodeMetrics.read(Unpooled.wrappedBuffer(changed)).requests()).isNotNegative();
      } catch (IndexOutOfBoundsException | IllegalArgumentException refused) {
        assertThat(refused).hasMessageNotContaining("null");
      }
    }
  }

  @Test
  void aProblemWithoutTextIsRefused() {
    NodeMetrics figures =
        new NodeMetrics(
            FIGURES.state(),
            FIGURES.version(),
            0,
            0,
            FIGURES.reads(),
            FIGURES.writes(),
            0,
            0,
            0,
            0,
            0,
            "",
            0,
            List.of(),
            List.of(),
            List.of(Alert.NODE_DOWN.because("")));
    ByteBuf message = Unpooled.wrappedBuffer(encoded(figures));
    assertThatThrownBy(() -> NodeMetrics.read(message)).hasMessage("a problem has no text");
  }
}
