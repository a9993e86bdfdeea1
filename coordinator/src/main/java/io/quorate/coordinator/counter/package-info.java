/** Increments of counters. */
@NullMarked
package io.quorate.coordinator.counter;

import org.jspecify.annotations.NullMarked;
