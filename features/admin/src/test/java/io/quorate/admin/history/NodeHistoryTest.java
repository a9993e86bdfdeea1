package io.quorate.admin.history;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import io.quorate.admin.api.HistoryAnswers.Span;
import io.quorate.environment.CheckedFile;
import io.quorate.environment.Endpoint;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If this breaks, charts and events are wrong or lost, or their files stop a node. */
class NodeHistoryTest {
  private static final Path DATA = Path.of("/data");
  private static final Path METRICS = DATA.resolve("history/metrics");
  private static final EventFilter ALL = new EventFilter(null, "", 0, false, 10_000);
  private static final long BEGIN = DAYS.toMillis(20_000);

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedHost host = world.addHost("a", 1);
  private NodeHistory history;
  private long nowMillis = BEGIN;

  @BeforeEach
  void start() throws IOException {
    history = new NodeHistory(host.boot(), DATA, new Endpoint("a", 7000));
    host.disk().createDirectories(DATA);
  }

  private void restartAfterPowerLoss() throws IOException {
    host.crash();
    start();
  }

  private void sample(int count, double value) {
    for (int i = 0; i < count; i++) {
      history.addSample(nowMillis, metric -> value);
      nowMillis += Period.SAMPLE_MILLIS;
      history.save();
      world.runFor(SECONDS.toNanos(10));
    }
  }

  private MetricSeries series(Period period) {
    return history.metrics(period, nowMillis - 1);
  }

  private long stepsWithSamples(Period period) {
    return series(period).nodes().stream().filter(nodes -> nodes > 0).count();
  }

  @Test
  void aDaySurvivesAPowerLossInBoundedSpace() throws IOException {
    sample(2 * 8_640, 7);
    assertThat(host.disk().size(METRICS)).isLessThan(300 * (14 + 4 * Metric.ALL.size()));
    restartAfterPowerLoss();
    for (Period period : Period.values()) {
      assertThat(series(period).metrics().get("hints")).hasSize(period.steps).containsOnly(7.0);
    }
  }

  @Test
  void aLongStepHasTheMeanRateAndTheHighestLatency() throws IOException {
    sample(3, 100);
    restartAfterPowerLoss();
    sample(3, 20);
    assertThat(series(Period.HOUR).metrics().get("requests_per_second")).endsWith(0.0, 60.0);
    assertThat(series(Period.HOUR).metrics().get("read_p99_micros")).endsWith(0.0, 100.0);
  }

  @Test
  void aPowerLossDuringASaveLeavesTheOldOrTheNewSamples() throws IOException {
    for (int operation = 1; operation < 8; operation++) {
      sample(3, 1);
      long before = stepsWithSamples(Period.TEN_MINUTES);
      host.disk().losePowerAt(operation);
      sample(3, 1);
      host.disk().cancelPowerLoss();
      restartAfterPowerLoss();
      assertThat(stepsWithSamples(Period.TEN_MINUTES)).isIn(before, before + 3);
    }
  }

  @Test
  void aClockThatJumpsAndReturnsLeavesOnlyAGap() {
    sample(30, 1);
    for (long jump : List.of(DAYS.toMillis(3_650), -DAYS.toMillis(30_000))) {
      nowMillis += jump;
      sample(3, 2);
      nowMillis -= jump;
      sample(3, 1);
    }
    assertThat(stepsWithSamples(Period.TEN_MINUTES)).isEqualTo(36);
    assertThat(series(Period.DAY).metrics().get("hints")).containsOnly(0.0, 1.0);
  }

  @Test
  void aDamagedFileIsReplacedAndTheOtherOneIsKept() throws IOException {
    history.addOwnEvent(nowMillis, EventKind.NODE, "a starts");
    sample(4, 1);
    host.disk().flipBit(METRICS);
    restartAfterPowerLoss();
    assertThat(stepsWithSamples(Period.TEN_MINUTES)).isZero();
    assertThat(history.events(ALL)).extracting(Event::text).containsExactly("a starts");
    sample(3, 1);
    restartAfterPowerLoss();
    assertThat(stepsWithSamples(Period.TEN_MINUTES)).isEqualTo(3);
  }

  @Test
  void aFullOrFailingDiskDelaysTheSave() throws IOException {
    host.disk().capacity(1 << 20);
    history.addOwnEvent(nowMillis, EventKind.NODE, "a starts");
    sample(4, 1);
    assertThat(host.disk().writtenBytes()).as("the last space is left for rows").isZero();
    host.disk().capacity(Long.MAX_VALUE);
    host.disk().fail(Operation.SYNC, "history");
    sample(3, 1);
    host.disk().heal();
    sample(3, 1);
    restartAfterPowerLoss();
    assertThat(stepsWithSamples(Period.TEN_MINUTES)).isEqualTo(10);
    assertThat(history.events(ALL)).hasSize(1);
  }

  @Test
  void aThousandTablesDoNotDisplaceAnElection() throws IOException {
    for (int learned = 0; learned < 2; learned++) {
      history.addRingEvent(BEGIN, EventKind.ELECTION, "a leads", new Span(1, 1));
    }
    for (int i = 1; i <= 1_000; i++) {
      history.addRingEvent(BEGIN + i, EventKind.SCHEMA, "table " + i, new Span(i, i));
    }
    sample(1, 0);
    restartAfterPowerLoss();
    assertThat(history.events(ALL))
        .extracting(Event::text)
        .hasSize(RecentEvents.EVENTS_OF_A_KIND + 1)
        .startsWith("table 1000")
        .endsWith("table 751", "a leads");
  }

  @Test
  void longNamesDoNotMakeTheFileUnreadable() throws IOException {
    for (int i = 1; i <= RecentEvents.EVENTS_OF_A_KIND; i++) {
      history.addRingEvent(
          BEGIN + i, EventKind.SCHEMA, "type " + "x".repeat(60_000), new Span(i, i));
    }
    sample(1, 0);
    restartAfterPowerLoss();
    assertThat(history.events(ALL).size()).isEqualTo(RecentEvents.EVENTS_OF_A_KIND);
  }

  @Test
  void aFileWithARightChecksumAndAWrongBodyIsIgnored() throws IOException {
    sample(3, 1);
    CheckedFile format = new CheckedFile("metrics", 0x5148_4953, 1);
    ByteBuffer body = format.read(host.disk(), METRICS);
    format.write(host.disk(), METRICS, body.limit(body.limit() - 1));
    restartAfterPowerLoss();
    assertThat(stepsWithSamples(Period.TEN_MINUTES)).isZero();
  }

  @Test
  void aFileOfAVersionWithOtherMetricsKeepsTheKnownOnes() throws IOException {
    byte[] names = "later,hints".getBytes(StandardCharsets.US_ASCII);
    ByteBuffer body = ByteBuffer.allocate(100).putShort((short) names.length).put(names);
    body.putShort((short) 7).putLong(1).putInt(1).putFloat(1).putFloat(1); // an unknown period
    body.putShort((short) 10).putLong(BEGIN / 10_000 - 1).putInt(1).putFloat(5).putFloat(7);
    MetricSeries series = MetricLog.decode(body.flip()).series(Period.TEN_MINUTES, BEGIN - 1);
    assertThat(series.metrics().get("hints")).endsWith(0.0, 7.0);
    assertThat(series.metrics().get("connections")).containsOnly(0.0);
  }

  @Test
  void aSumAddsRatesAndHasTheWorstLatency() {
    sample(2, 3);
    MetricSum sum = new MetricSum(Period.TEN_MINUTES, nowMillis - 1);
    for (int node = 0; node < 1_000; node++) {
      sum.add(series(Period.TEN_MINUTES));
    }
    assertThatThrownBy(() -> sum.add(series(Period.DAY))).hasMessageContaining("other steps");
    assertThat(sum.result().nodes()).endsWith(0, 1_000, 1_000);
    assertThat(sum.result().metrics().get("errors_per_second")).endsWith(3_000.0);
    assertThat(sum.result().metrics().get("write_p99_micros")).endsWith(3.0);
  }

  @Test
  void aNodeThatDiesInAStepCountsForItsPartOfTheStep() {
    MetricSum sum = new MetricSum(Period.HOUR, BEGIN);
    sample(3, 30);
    sum.add(series(Period.HOUR));
    sample(3, 60);
    sum.add(series(Period.HOUR));
    assertThat(sum.result().metrics().get("requests_per_second")).endsWith(60.0);
    assertThat(sum.result().nodes()).as("the step lacks a node").endsWith(1);
  }

  private static Event seen(String node, long atMillis, String text, long first, long last) {
    return new Event(atMillis, "", text, new Span(first, last), List.of(new Endpoint(node, 1)));
  }

  @Test
  void aUnionListsEachEventOnce() {
    EventUnion union = new EventUnion(10);
    union.add(
        List.of(
            seen("a", 30, "t is altered", 7, 7),
            seen("a", 20, "c is down", 20, 50),
            seen("a", 1, "c is down", 1, 31)));
    union.add(List.of(seen("b", 90, "t is altered", 9, 9), seen("b", 19, "c is down", 19, 49)));
    union.add(List.of(seen("late", 80, "t is altered", 3, 8)));
    assertThat(union.result())
        .extracting(each -> each.atMillis() + " " + each.text() + " " + each.seenBy())
        .containsExactly(
            "90 t is altered [b:1]",
            "30 t is altered [a:1, late:1]",
            "19 c is down [a:1, b:1]",
            "1 c is down [a:1]");
  }
}
