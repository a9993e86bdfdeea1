/** The replicas of a request, and the counting of their answers. */
@NullMarked
package io.quorate.coordinator.quorum;

import org.jspecify.annotations.NullMarked;
