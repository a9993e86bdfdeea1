package io.quorate.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SettableRing;
import io.quorate.environment.Environment;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.sstable.row.TokenRange;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, no alert comes before a cursor expires, or one comes for a look from a shell. */
class FeedConsumersTest {
  private static final ClusterMetadata METADATA = FeedMetadata.create();

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Environment environment = world.addHost("a", 1).boot();
  private final FeedLog log =
      new FeedLog(
          environment,
          new SettableRing(environment, METADATA),
          new FeedState(1, 0, 0, 1, new TreeSet<>(), FeedSeries.NONE).extended(1, true),
          () -> 0);
  private final FeedConsumers consumers = new FeedConsumers(log);

  private void ask(long consumer) {
    consumers.asked(
        new FeedCursor.Origin(
            consumer, FeedMetadata.TABLE, METADATA.epoch(), "east", TokenRange.ALL),
        log.nextStamp());
  }

  private void runMinutes(int minutes) {
    for (int step = 0; step < 10 * minutes; step++) {
      world.runFor(TimeUnit.SECONDS.toNanos(6));
      log.use(log.state().extended(log.nextStamp(), true));
    }
  }

  private void follow(long consumer, int minutes) {
    ask(consumer);
    runMinutes(minutes);
    ask(consumer);
  }

  @Test
  void aShortLookIsForgotten() {
    follow(1, 5);
    assertThat(consumers.list(METADATA)).hasSize(1);
    runMinutes(2);
    assertThat(consumers.list(METADATA)).isEmpty();
  }

  @Test
  void aConsumerThatHasStoppedIsListedUntilItsCursorExpires() {
    follow(1, 11);
    runMinutes(30);
    assertThat(consumers.list(METADATA))
        .extracting(lag -> TimeUnit.NANOSECONDS.toMinutes(lag.lagNanos()))
        .containsExactly(30L);
    log.use(log.state().withFloor(log.nextStamp()));
    assertThat(consumers.list(METADATA)).isEmpty();
  }

  @Test
  void aSuccessorReplacesAConsumerThatHasStopped() {
    follow(1, 11);
    follow(2, 5);
    assertThat(consumers.list(METADATA)).hasSize(2);
    follow(2, 6);
    assertThat(consumers.list(METADATA)).singleElement().matches(lag -> lag.idleNanos() < 1_000);
  }

  @Test
  void anInvalidCursorIsForgottenAndTheListIsBounded() {
    for (int consumer = 0; consumer < 1_200; consumer++) {
      ask(consumer);
    }
    assertThat(consumers.list(METADATA)).hasSize(1_000);
    MetadataChange truncation = new MetadataChange.TruncateTable(FeedMetadata.TABLE);
    assertThat(consumers.list(FeedMetadata.applied(METADATA, truncation))).isEmpty();
  }
}
