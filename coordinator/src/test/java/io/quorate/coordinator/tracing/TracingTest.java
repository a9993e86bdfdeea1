package io.quorate.coordinator.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.TraceLookup;
import io.quorate.environment.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, traces use up the memory of a node, or a node does not find them. */
class TracingTest {
  private static final UUID HOST = new UUID(1, 0x8000_1234_5678_9ABCL);

  private long nanos = 1_000_000_000;
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nanos;
        }

        @Override
        public long wallMicros() {
          return 1_700_000_000_000_000L;
        }
      };
  private long random;
  private final Tracing tracing = new Tracing(HOST, 1, clock, () -> random);

  private Trace ended(String activity, int events) {
    Trace trace = tracing.begin(true, null, "Execute CQL3 query", nanos);
    for (int i = 0; i < events; i++) {
      trace.add(activity);
    }
    tracing.end(trace, "done");
    return trace;
  }

  @Test
  void theOldestTracesAreDroppedWhenThereAreTooMany() {
    Trace first = ended("step", 1);
    Trace second = ended("step", 1);
    for (int i = 1; i < TraceStore.MAX_TRACES; i++) {
      ended("step", 1);
    }
    assertThat(tracing.find(first.id())).isNull();
    assertThat(tracing.find(second.id())).isNotNull();
    assertThat(tracing.latest()).as("a shard must not be busy with them for long").hasSize(1_000);
  }

  /** The events that replicas add after the end are included. */
  @Test
  void theMemoryOfAllTracesIsBounded() {
    List<Trace> all = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      all.add(ended("x".repeat(1_000), 100));
    }
    all.forEach(trace -> {
      for (int i = 0; i < 100; i++) {
        trace.add("x".repeat(1_000));
      }
    });
    long characters =
        all.stream()
            .map(trace -> tracing.find(trace.id()))
            .filter(Objects::nonNull)
            .flatMap(trace -> trace.events().stream())
            .mapToLong(event -> event.activity().length())
            .sum();
    assertThat(characters).isBetween(TraceStore.MAX_BYTES / 2, TraceStore.MAX_BYTES);
    assertThat(tracing.latest()).as("shown together").hasSizeBetween(10, 100);
    assertThat(tracing.latest().getLast().events())
        .extracting(TraceRecord.Event::activity)
        .as("the outcome is kept although the trace is full")
        .contains("no further events are kept of this request", "done");
  }

  @Test
  void aTraceIsForgottenAfterADay() {
    Trace trace = ended("step", 1);
    nanos += TraceStore.MAX_AGE_NANOS - 1;
    assertThat(tracing.find(trace.id())).isNotNull();
    nanos++;
    assertThat(tracing.find(trace.id())).isNull();
  }

  @Test
  void theIdNamesTheNode() {
    UUID id = ended("step", 1).id();
    assertThat(id.version()).isEqualTo(1);
    assertThat(TraceIds.isOf(id, HOST)).isTrue();
    assertThat(TraceIds.isOf(id, new UUID(1, 0x8000_1234_5678_9ABDL))).isFalse();
    assertThat(ended("step", 1).id()).isNotEqualTo(id);
  }

  @Test
  void aShareOfTheRequestsIsChosen() {
    assertThat(tracing.chooses()).isFalse();
    tracing.setProbability(0.25);
    assertThat(tracing.chooses()).isTrue();
    random = 1L << 62; // a quarter of the range
    assertThat(tracing.chooses()).isFalse();
    assertThatThrownBy(() -> tracing.setProbability(1.1)).hasMessageContaining("from 0 to 1");
    assertThatThrownBy(() -> tracing.setProbability(Double.NaN))
        .hasMessageContaining("from 0 to 1");
  }

  @Test
  void aTraceSurvivesItsMessageAndADamagedOneIsRefused() {
    Trace trace = tracing.begin(true, null, "Execute CQL3 query", nanos);
    trace.parameter("query", "SELECT 'ä'");
    nanos += 7_000;
    trace.add("a step");
    tracing.end(trace, "done");
    ByteBuf message = Unpooled.buffer();
    TraceLookup.write(message, trace.record());
    TraceRecord read = TraceLookup.read(message.duplicate());
    assertThat(read).usingRecursiveComparison().isEqualTo(trace.record());
    assertThat(read.events())
        .containsExactly(new TraceRecord.Event(7, "a step"), new TraceRecord.Event(7, "done"));
    for (int length = 0; length < message.readableBytes(); length++) {
      ByteBuf truncated = message.slice(0, length);
      assertThatThrownBy(() -> TraceLookup.read(truncated)).isInstanceOf(RuntimeException.class);
    }
  }
}
