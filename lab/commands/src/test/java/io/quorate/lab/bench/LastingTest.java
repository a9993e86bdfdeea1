package io.quorate.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lab.bench.LastingResult.Span;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a lasting run hides a stall, or measures a server that is still cold. */
class LastingTest {
  private static List<Span> seconds(IntUnaryOperator writes) {
    return IntStream.range(0, 100)
        .mapToObj(
            i -> new Span(i, i + 1, writes.applyAsInt(i), 0, 0, 0, writes.applyAsInt(i), 0, 0, 0))
        .toList();
  }

  @Test
  void aStallCountsAlsoIfItSpansTwoIntervals() {
    assertThat(LastingResult.worstShare(seconds(_ -> 7))).isEqualTo(1);
    assertThat(LastingResult.worstShare(seconds(i -> i >= 15 && i < 25 ? 0 : 7))).isZero();
  }

  @Test
  void aBurstOfCompactionDoesNotEndTheWarmUp() {
    assertThat(LastingCommand.hasStoppedFalling(List.of(90.0, 95.0, 99.0))).isFalse();
    assertThat(LastingCommand.hasStoppedFalling(List.of(90.0, 60.0, 70.0, 50.0, 65.0))).isFalse();
    assertThat(LastingCommand.hasStoppedFalling(List.of(90.0, 50.0, 70.0, 49.0, 65.0))).isTrue();
  }

  @Test
  void theTextShrinksLikeProse() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(LastingLoad.text(100_000));
    }
    assertThat(packed.size()).isBetween(25_000, 45_000);
  }

  private static LastingResult step(String server, int offered, int served, long p50Us) {
    Span span = new Span(0, 1, served, 0, p50Us, 0L, 2 * p50Us, 0, 0, 0);
    return new LastingResult(
        server, "", offered, span, span, 1, Map.of(), null, List.of(), List.of());
  }

  @Test
  void aChartOverTheLoadAveragesRepeatedRatesAndMarksSaturation() {
    List<LastingResult> runs =
        List.of(
            step("a", 100, 100, 1_000),
            step("a", 200, 150, 9_000_000),
            step("a", 100, 100, 100_000));

    assertThat(LoadChart.suits(runs)).isTrue();
    assertThat(LoadChart.svg(runs))
        .contains("points='0.0,87.5 350.0,0.0'", "cx='350.0' cy='0.0' r='5' fill='none'")
        .doesNotContain("NaN", "Infinity");
  }

  @Test
  void serversWithOneRateEachAreDrawnOverTime() {
    assertThat(LoadChart.suits(List.of(step("a", 100, 100, 1), step("b", 200, 200, 1)))).isFalse();
  }

  @Test
  void aChartHasGapsWhereNoRequestSucceeded() {
    Span whole = new Span(0, 100, 700, 0, 0, 0, 7, 0, 0, 0);
    LastingResult result =
        new LastingResult(
            "a<b", "", null, whole, whole, 0, Map.of(), null, seconds(i -> i % 3), List.of());
    assertThat(LastingChart.svg(List.of(result)))
        .contains("a&lt;b")
        .doesNotContain("NaN", "Infinity");
  }
}
