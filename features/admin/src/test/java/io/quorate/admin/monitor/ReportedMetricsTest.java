package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.OverviewAnswers.FeedLag;
import io.quorate.admin.api.OverviewAnswers.Latency;
import io.quorate.admin.api.OverviewAnswers.NodeLoad;
import io.quorate.admin.api.OverviewAnswers.Pressure;
import io.quorate.admin.api.OverviewAnswers.VoterLog;
import io.quorate.admin.api.OverviewAnswers.WaitingHints;
import io.quorate.admin.api.TaskAnswers.Work;
import io.quorate.environment.Endpoint;
import io.quorate.node.state.Alert;
import io.quorate.raft.PeerId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a wrong message of one node hides the metrics of the whole cluster. */
class ReportedMetricsTest {
  private static final ReportedMetrics METRICS =
      new ReportedMetrics(
          "NORMAL",
          false,
          new NodeLoad(
              "0.1.0",
              12.5,
              0.5,
              new Latency(10, 300, 4_000),
              new Latency(0, 0, 0),
              1 << 20,
              1 << 10,
              2,
              5L << 30,
              9L << 30,
              86_400L,
              new Pressure(0.05, 0.9, 0.0, null, 0.1),
              0.75),
          3,
          41,
          42,
          List.of(new VoterLog(new PeerId("10.0.0.1:7000"), 43L)),
          new PeerId("10.0.0.1:7000"),
          250,
          List.of(new ReportedMetrics.OfTable(new UUID(1, 2), 1 << 20, 1 << 10, 10, 0.25)),
          List.of(new Work("compaction", "shop.orders", "RUNNING", 5, 10)),
          List.of(new WaitingHints(new Endpoint("10.0.0.3", 7000), 7, 700, 60)),
          List.of(Alert.NODE_DOWN.because("10.0.0.3 is down or unreachable")),
          List.of(new FeedLag("shop", "orders", 2, 70, 86_400)));

  private static byte[] encoded() {
    ByteBuf out = Unpooled.buffer();
    out.writeCharSequence(Json.write(METRICS), StandardCharsets.UTF_8);
    return ByteBufUtil.getBytes(out);
  }

  @Test
  void metricsArriveUnchangedAlsoWithTheFieldsOfALaterVersion() throws IOException {
    assertThat(read(Unpooled.wrappedBuffer(encoded()))).isEqualTo(METRICS);
    ByteBuf later = changed("\"term\"", "\"later\":[1],\"term\"");
    assertThat(read(later)).isEqualTo(METRICS);
  }

  @Test
  @Tag("soak")
  void truncatedAndChangedMessagesAreRefusedOrRead() {
    byte[] bytes = encoded();
    for (int length = 0; length < bytes.length; length++) {
      ByteBuf part = Unpooled.wrappedBuffer(bytes, 0, length);
      assertThatThrownBy(() -> read(part)).isInstanceOf(IOException.class);
    }
    Random random = new Random(7);
    for (int i = 0; i < 20_000; i++) {
      byte[] changed = bytes.clone();
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      try {
        assertThat(read(Unpooled.wrappedBuffer(changed)).load().requestsPerSecond())
            .isNotNegative();
      } catch (IOException refused) {
        assertThat(refused.getMessage()).isNotBlank().doesNotEndWith("null");
      }
    }
  }

  @Test
  void aProblemWithoutTextIsRefused() {
    ByteBuf message = changed("10.0.0.3 is down or unreachable", "");
    assertThatThrownBy(() -> read(message)).hasMessageEndingWith("a problem has no text");
  }

  @Test
  void negativeMetricsAreRefused() {
    assertThatThrownBy(() -> read(changed("12.5", "-12.5")))
        .hasMessageEndingWith("a metric is -12.5");
  }

  private static ByteBuf changed(String from, String to) {
    return Unpooled.copiedBuffer(
        new String(encoded(), StandardCharsets.UTF_8).replace(from, to), StandardCharsets.UTF_8);
  }

  private static ReportedMetrics read(ByteBuf message) throws IOException {
    return Json.read(message.toString(StandardCharsets.UTF_8), ReportedMetrics.class);
  }
}
