package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, a large hint never crosses a slow link, or a stranger holds memory for ever. */
class StallCheckTest {
  private static final int SIZE_BYTES = 4 << 20;

  private final StallCheck check = new StallCheck();

  /** Returns the seconds after which a message is given up; -1 if it arrives. */
  private int receive(int sizeBytes, int firstBytes, int bytesPerSecond) {
    for (int seconds = 0; ; seconds += StallCheck.EVERY_SECONDS) {
      int partBytes = firstBytes + seconds * bytesPerSecond;
      if (partBytes >= sizeBytes) {
        return -1;
      } else if (check.isStalled(0, partBytes)) {
        return seconds;
      }
    }
  }

  @Test
  void aLargeMessageArrivesSlowly() {
    assertThat(receive(SIZE_BYTES, 100_000, 32 << 10)).isEqualTo(-1);
  }

  @Test
  void theIdleTimeBeforeAMessageDoesNotCount() {
    for (int i = 0; i < 5; i++) {
      assertThat(check.isStalled(0, 0)).isFalse();
    }
    assertThat(receive(SIZE_BYTES, 100_000, 1 << 20)).isEqualTo(-1);
  }

  @Test
  void aTrickleIsGivenUp() {
    assertThat(receive(SIZE_BYTES, 100_000, 500)).isEqualTo(60);
  }

  @Test
  void noMessageTakesMoreThanAnHour() {
    assertThat(receive(64 << 20, 32 << 20, 3_000)).isEqualTo(3_600);
  }

  @Test
  void anIdleConnectionIsGivenUp() {
    assertThat(receive(SIZE_BYTES, 0, 0)).isEqualTo(4 * TcpMessaging.IDLE_SECONDS);
  }
}
