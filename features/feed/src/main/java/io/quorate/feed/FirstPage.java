package io.quorate.feed;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.sstable.row.ReadLimits;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The first page of a consumer. If its role has just got its permission, the cursor begins after
 * the deletions from before that (F11), which would make it invalid (F12).
 *
 * <p>Owned by the calling shard.
 */
record FirstPage(
    FeedService feed,
    ClusterMetadata metadata,
    ChangeRead read,
    RequestContext context,
    Callback<ChangePage, RequestFailure> answer) {

  /** A deletion after the first page must not seem older because of a small error of a clock. */
  private static final long SKEW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * Returns the first second after the reader's grant; 0 if it may see all deletions. A grant that
   * a wrong clock has dated in the future counts as made now.
   */
  static long permittedSeconds(ClusterMetadata metadata, ChangeRead read, long nowSeconds) {
    Role role = read.reader() == null ? null : metadata.roles().named(read.reader());
    Resource table = Resource.table(read.table().keyspace(), read.table().name());
    long seconds =
        role == null ? 0 : metadata.grantTimes().lastSeconds(metadata.roles(), role, table);
    // Two tolerances lie between this clock and the leader's, and two between that and the grant.
    boolean isMisdated = seconds > nowSeconds + 4 * CheckedClock.TOLERANCE_SECONDS;
    return seconds == 0 ? 0 : (isMisdated ? nowSeconds : seconds) + 1;
  }

  void start(FeedCursor empty) {
    long ageMicros = feed.replicas.clock().wallMicros() - 1_000_000 * empty.permittedSeconds();
    long ageNanos = TimeUnit.MICROSECONDS.toNanos(ageMicros) - SKEW_NANOS;
    if (-ageNanos > (context.deadlineNanos() - feed.replicas.nowNanos()) / 2) {
      refuse(-ageNanos);
    } else if (ageNanos < 0) {
      feed.shards.currentOrFirst().schedule(-ageNanos, () -> ask(empty, feed.marginNanos()));
    } else {
      ask(empty, feed.marginNanos() - ageNanos);
    }
  }

  /**
   * @param youngNanos the time until the first page reaches back no further than the permission
   */
  private void ask(FeedCursor empty, long youngNanos) {
    Callback<ChangePage, RequestFailure> then =
        youngNanos <= 0 || !read.withRows()
            ? answer
            : Callback.of(first -> skipRecent(first, youngNanos), answer::failed);
    new PageCoordination(feed, metadata, read, empty, context, then).start();
  }

  /**
   * Moves a first cursor past the entries that are older than it. Their rows are read and dropped.
   * That brings them to a quorum (F4), so the first scan will find them.
   */
  private void skipRecent(ChangePage firstPage, long youngNanos) {
    FeedCursor first = Objects.requireNonNull(FeedCursor.decode(firstPage.cursor()));
    Consumer<ChangePage> skipped =
        page -> {
          FeedCursor next = Objects.requireNonNull(FeedCursor.decode(page.cursor()));
          if (page.isComplete() && next.isAheadOf(first, feed.marginNanos())) {
            byte[] cursor = next.with(first.scan(), first.permittedSeconds()).encode();
            answer.succeeded(new ChangePage(List.of(), cursor, false));
          } else {
            refuse(youngNanos);
          }
        };
    ReadLimits all = read.limits().withLiveRows(ChangeRead.MAX_ROWS);
    ChangeRead recent =
        new ChangeRead(read.table(), read.tokens(), firstPage.cursor(), false, all, read.reader());
    new PageCoordination(
            feed,
            metadata,
            recent,
            first.with(null, 0),
            context,
            Callback.of(skipped, answer::failed))
        .start();
  }

  private void refuse(long nanos) {
    answer.failed(
        RequestFailure.overloaded(
            ("User %s has just got its permission on %s. The feed still names rows that were deleted"
                    + " before. Retry in %d s")
                .formatted(read.reader(), read.table(), Math.ceilDiv(nanos, 1_000_000_000))));
  }
}
