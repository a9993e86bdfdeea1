package io.quorate.feed;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Grants.Grant;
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

  /** Returns the last grant that the reader needs; none if it may see all deletions. */
  static Grant grantOf(ClusterMetadata metadata, ChangeRead read) {
    Role role = read.reader() == null ? null : metadata.roles().named(read.reader());
    return role == null
        ? Grant.NONE
        : metadata.grants().lastOf(metadata.roles(), role, read.table());
  }

  void start(FeedCursor empty) {
    // A grant that a wrong clock has dated in the future counts as made now.
    long ageSeconds = feed.replicas.clock().wallSeconds() - grantOf(metadata, read).seconds() - 1;
    long youngNanos = feed.marginNanos() - TimeUnit.SECONDS.toNanos(Math.max(0, ageSeconds));
    Callback<ChangePage, RequestFailure> then =
        youngNanos <= 0 || !read.withRows()
            ? answer
            : Callback.of(first -> skipRecent(first, youngNanos), answer::failed);
    new PageCoordination(feed, metadata, read, empty, context, then).start();
  }

  /**
   * Moves a first cursor past the entries that are older than it. Their rows are read and dropped.
   * That brings them to a quorum (F4), so the first scan will find them.
   *
   * @param youngNanos the time until the first page reaches back no further than the permission
   */
  private void skipRecent(ChangePage firstPage, long youngNanos) {
    FeedCursor first = Objects.requireNonNull(FeedCursor.decode(firstPage.cursor()));
    Consumer<ChangePage> skipped =
        page -> {
          FeedCursor next = Objects.requireNonNull(FeedCursor.decode(page.cursor()));
          if (page.isComplete() && next.isAheadOf(first, feed.marginNanos())) {
            byte[] cursor = next.with(first.scan(), first.grant()).encode();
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
            ("User %s has just got its permission on %s, or a mask has just been dropped or an"
                    + " upgrade finalized. The feed still names rows that were deleted before."
                    + " Retry in %d s")
                .formatted(read.reader(), read.table(), Math.ceilDiv(nanos, 1_000_000_000))));
  }
}
