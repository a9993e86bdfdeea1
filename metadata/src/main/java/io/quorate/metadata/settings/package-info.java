/**
 * The settings of the whole cluster: the {@link ClusterSettings} that were changed at run time, and
 * the {@link ClusterVersion}.
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.settings;

import org.jspecify.annotations.NullMarked;
