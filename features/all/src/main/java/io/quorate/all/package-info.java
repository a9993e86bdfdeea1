/**
 * The server of a release: a node with all features.
 *
 * <ul>
 *   <li>{@link io.quorate.all.AllFeatures}: the list of the features.
 *   <li>{@link io.quorate.all.NodeProcess}: the process.
 * </ul>
 */
@NullMarked
package io.quorate.all;

import org.jspecify.annotations.NullMarked;
