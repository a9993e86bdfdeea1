/** The metrics and the problems of a node. */
@NullMarked
package io.quorate.node.monitor;

import org.jspecify.annotations.NullMarked;
