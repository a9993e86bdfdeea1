/**
 * The change feed. Each node notes the keys that it writes, and a consumer gets the present rows of
 * these keys. The rules F1 to F13 are in {@code docs/internals/change-feed.md}. {@link
 * io.quorate.feed.FeedFeature} connects it to the node.
 *
 * <p>On each node:
 *
 * <ul>
 *   <li>{@link io.quorate.feed.FeedLog}: writes a {@code FeedEntry} for each mutation, and gives it
 *       a stamp.
 *   <li>{@link io.quorate.feed.FeedState}: the floor and the ceiling of these stamps.
 *   <li>{@code FeedSeries}: tells these stamps from those of another copy of the disk.
 *   <li>{@code TailRead}: answers a {@code TailRequest} with a {@code Tail}, the entries after a
 *       position.
 *   <li>{@link io.quorate.feed.FeedConsumers}: the positions that were asked for. {@code
 *       FeedStatus} turns them into metrics and problems.
 *   <li>{@link io.quorate.feed.FeedUpkeep}: stores the state, and removes old and damaged entries.
 * </ul>
 *
 * <p>On the coordinator of a page:
 *
 * <ul>
 *   <li>{@link io.quorate.feed.FeedService}: checks the {@code FeedCursor}, and starts the page.
 *   <li>{@code FirstPage}, {@code OldDeletions}, {@code WideClears}: hide the keys that were
 *       deleted before a grant.
 *   <li>{@code PageCoordination}: collects the tails, and computes the next cursor.
 *   <li>{@code PageEntries}: chooses the entries that fit into the page.
 *   <li>{@code NamedRows}: reads the rows that they name.
 *   <li>{@code PartialRows}: reads more of a large row, if its first cells are not enough.
 *   <li>{@code Coverage}: decides whether the nodes that have answered are enough.
 * </ul>
 *
 * <p>Invariants: a node never gives the same stamp twice, and stores no entry with a stamp below
 * one that it has told a coordinator. A position passes an entry only with the rows of that entry,
 * or when its node counts as lost.
 *
 * <p>Threads: a page and the read of a tail belong to the shard that received the request. The
 * public classes are safe for concurrent use.
 */
@NullMarked
package io.quorate.feed;

import org.jspecify.annotations.NullMarked;
