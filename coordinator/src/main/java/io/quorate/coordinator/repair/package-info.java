/** Anti-entropy repair, and streaming. */
@NullMarked
package io.quorate.coordinator.repair;

import org.jspecify.annotations.NullMarked;
