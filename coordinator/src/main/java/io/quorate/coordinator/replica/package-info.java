/** This node as a replica. */
@NullMarked
package io.quorate.coordinator.replica;

import org.jspecify.annotations.NullMarked;
