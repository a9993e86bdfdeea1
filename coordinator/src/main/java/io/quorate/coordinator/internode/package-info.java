/** Messages between nodes, and the clock of the cluster. */
@NullMarked
package io.quorate.coordinator.internode;

import org.jspecify.annotations.NullMarked;
