package io.quorate.client;

import java.util.List;

/**
 * One page of a {@link ChangeFeed}.
 *
 * @param changes in the order in which a copy must apply them
 * @param cursor the position after this page, for {@link ChangeFeed#after}
 * @param isComplete true if the consumer now has each write that a quorum had acknowledged before
 *     the page was requested, or a newer value
 */
public record FeedPage(List<Change> changes, byte[] cursor, boolean isComplete) {}
