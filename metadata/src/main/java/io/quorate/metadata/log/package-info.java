/**
 * The entries of the metadata log, in the ring and in archives.
 *
 * <ul>
 *   <li>{@link MetadataLog}: turns a change into an entry at the leader, and applies entries.
 *   <li>{@link Answers}: the outcome of a change, in the form in which its proposer gets it.
 *   <li>{@link Label}: the words with which operators see an entry.
 * </ul>
 *
 * <p>Invariant: the meaning of a stored entry depends on no rule of {@code metadata.rules}.
 *
 * <p>Threading: everything here is immutable, or belongs to one call.
 */
@NullMarked
package io.quorate.metadata.log;

import org.jspecify.annotations.NullMarked;
