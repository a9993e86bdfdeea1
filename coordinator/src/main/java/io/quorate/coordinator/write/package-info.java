/** Writes, logged batches and the delivery of hints. */
@NullMarked
package io.quorate.coordinator.write;

import org.jspecify.annotations.NullMarked;
