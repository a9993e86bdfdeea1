/**
 * {@link TransactionState} has the tables that may have intents, and each {@link TransactionPause}
 * that a backup or a {@code DROP} needs.
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.transactions;

import org.jspecify.annotations.NullMarked;
