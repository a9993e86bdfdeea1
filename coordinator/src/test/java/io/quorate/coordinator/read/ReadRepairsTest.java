package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a read is answered twice, or before its replicas are repaired, or it excludes the
 * wrong replica.
 */
class ReadRepairsTest {
  private final List<String> told = new ArrayList<>();
  private final ReadRepairs<String> repairs =
      new ReadRepairs<>(
          Callback.of(
              done -> told.add("done"),
              refused -> told.add(refused.replica() + ": " + refused.why())));

  @Test
  void anEarlyRefusalDoesNotEndOtherRepairs() {
    repairs.of("first").failed(new ReplicaRefusal("its disk is full"));
    Callback<Done, ReplicaRefusal> second = repairs.of("second");
    repairs.allSent();
    assertThat(told).as("the second has not answered").isEmpty();
    second.succeeded(Done.DONE);
    assertThat(told).containsExactly("first: its disk is full");
  }

  @Test
  void severalRefusalsAreReportedOnce() {
    Callback<Done, ReplicaRefusal> first = repairs.of("first");
    Callback<Done, ReplicaRefusal> second = repairs.of("second");
    repairs.allSent();
    first.failed(new ReplicaRefusal("it is busy"));
    assertThat(told).isEmpty();
    second.failed(new ReplicaRefusal("its disk is full"));
    assertThat(told).containsExactly("second: its disk is full");
  }

  @Test
  void withoutRepairsTheAnswerIsImmediate() {
    assertThat(told).isEmpty();
    repairs.allSent();
    assertThat(told).containsExactly("done");
  }
}
