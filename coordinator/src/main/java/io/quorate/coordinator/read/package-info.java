/** Reads of partitions and of token ranges. */
@NullMarked
package io.quorate.coordinator.read;

import org.jspecify.annotations.NullMarked;
