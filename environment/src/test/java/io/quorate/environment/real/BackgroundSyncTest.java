package io.quorate.environment.real;

import static io.quorate.environment.real.BackgroundSync.MOST_AHEAD_BYTES;
import static io.quorate.environment.real.BackgroundSync.SYNC_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Linux reports a lost write only once. If a background sync ignored this error, an SSTable could
 * be listed although its bytes are not on disk.
 */
class BackgroundSyncTest {
  private final BackgroundSync behind = new BackgroundSync();
  private final AtomicInteger runs = new AtomicInteger();

  @Test
  void aFailedBackgroundSyncFailsTheNextSync() throws IOException {
    behind.written(
        SYNC_BYTES,
        () -> {
          throw new IOException("Input/output error");
        });
    behind.written(SYNC_BYTES, runs::incrementAndGet);
    assertThatThrownBy(behind::await).hasMessageContaining("Input/output error");
    behind.written(SYNC_BYTES, runs::incrementAndGet);
    assertThatThrownBy(behind::await).hasMessageContaining("Input/output error");
    assertThat(runs).as("nothing is synced behind a failure").hasValue(0);
  }

  /** A writer that is faster than the disk must not create more and more threads. */
  @Test
  void onlyOneSyncRunsAtATime() throws IOException {
    CountDownLatch released = new CountDownLatch(1);
    behind.written(
        SYNC_BYTES,
        () -> {
          try {
            released.await();
          } catch (InterruptedException e) {
            throw new IOException(e);
          }
          runs.incrementAndGet();
        });
    behind.written(SYNC_BYTES, runs::incrementAndGet);
    released.countDown();
    behind.await();
    assertThat(runs).hasValue(1);
    behind.written(SYNC_BYTES, runs::incrementAndGet);
    behind.await();
    assertThat(runs).hasValue(2);
  }

  @Test
  void aLogThatSyncsByItselfGetsNoBackgroundSync() throws IOException {
    for (int i = 0; i < 5; i++) {
      behind.written(SYNC_BYTES - 1, runs::incrementAndGet);
      behind.await();
    }
    assertThat(runs).hasValue(0);
  }

  /** Otherwise a backup to a slow disk fills the memory of a container with dirty pages. */
  @Test
  void aWriterThatIsFarAheadWaitsForTheDisk() throws IOException {
    behind.written(
        SYNC_BYTES,
        () -> {
          LockSupport.parkNanos(50_000_000);
          runs.incrementAndGet();
        });
    behind.written(MOST_AHEAD_BYTES, () -> {});
    assertThat(runs).hasValue(1);
  }

  @Test
  void syncDoesNotWaitWithoutABackgroundSync() throws IOException {
    behind.await();
  }
}
