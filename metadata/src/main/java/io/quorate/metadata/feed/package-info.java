/**
 * {@link ChangeFeeds} has the epoch at which each change feed began. {@link PastRings} has the
 * former owners, which have its entries.
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.feed;

import org.jspecify.annotations.NullMarked;
