/** The requests that the query language makes of the cluster. */
@NullMarked
package io.quorate.coordinator.request;

import org.jspecify.annotations.NullMarked;
